package controllers

import (
	"hash/fnv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// memories is what the operator remembers between passes, by resource. After a restart the operator
// finds all of it out anew.
type memories struct {
	mu sync.Mutex
	of map[types.NamespacedName]memory
}

// memory is what the operator remembers of one resource.
type memory struct {
	uid types.UID
	// report is a hash of the last report annotation, and reportSeen the time when it was first
	// seen.
	report     uint64
	reportSeen time.Time
	// waited counts the reports in a row that lacked the proof that was asked for. counted tells
	// whether the present report is among them.
	waited  int
	counted bool
	// flattenSince is when the operator first ordered to sell the position before a stop, or zero.
	flattenSince time.Time
	// inPlace is a hash of the children when all of them were as wanted, or 0.
	inPlace uint64
	// ungrown says why the volume can't grow, as tried when the claim had that resource version.
	ungrown, ungrownAt string
	// specs are the user's own, as last read.
	specs userSpecs
	// imageVolume is the last dry run of a template with an image volume.
	imageVolume imageVolumeCheck
}

func (m *memories) get(key types.NamespacedName, uid types.UID) memory {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known, found := m.of[key]; found && known.uid == uid {
		return known
	}
	return memory{uid: uid}
}

func (m *memories) put(key types.NamespacedName, v memory) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.of == nil {
		m.of = map[types.NamespacedName]memory{}
	}
	m.of[key] = v
}

func (m *memories) forget(key types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.of, key)
}

// remember keeps what the next pass needs.
func (r *Reconciler) remember(o *observed, p *plan) {
	m := o.memory
	switch {
	case p.Flattening && m.flattenSince.IsZero():
		m.flattenSince = o.Now
	case !p.Commands.Flatten:
		m.flattenSince = time.Time{}
	}
	r.memories.put(client.ObjectKeyFromObject(o.TauDaemon), m)
}

// sees notes the report annotation, and reports whether it is another one than before.
//
// After a restart the operator can't know how long the report has been there, so it believes the
// report's own time. Otherwise a daemon that died while the operator was away would look alive for
// one more limit. If the daemon's clock is wrong, its next report corrects that.
func (m *memory) sees(s leaseReport, now time.Time) (another bool) {
	sum := hash(s.encoded)
	switch {
	case m.reportSeen.IsZero():
		m.reportSeen = now
		if s.report != nil && s.report.Time().Time.Before(now) {
			m.reportSeen = s.report.Time().Time
		}
	case sum != m.report:
		m.reportSeen = now
	}
	another = sum != m.report
	m.report = sum
	return another
}

// hash returns a hash of the texts, and of where each one ends.
func hash(texts ...string) uint64 {
	h := fnv.New64a()
	for _, text := range texts {
		_, _ = h.Write([]byte(text))
		_, _ = h.Write([]byte{0})
	}
	return h.Sum64()
}
