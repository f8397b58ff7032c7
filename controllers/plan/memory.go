package plan

import (
	"hash/fnv"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Memory is what the operator remembers of one resource.
type Memory struct {
	UID types.UID
	// report is a hash of the last report annotation, and reportSeen the time when it was first
	// seen.
	report     uint64
	ReportSeen time.Time
	// waited counts the reports in a row that lacked the proof that was asked for. counted tells
	// whether the present report is among them.
	waited  int
	counted bool
	// FlattenSince is when the operator first ordered to sell the position before a stop, or zero.
	FlattenSince time.Time
	// InPlace is a hash of the children when all of them were as wanted, or 0.
	InPlace uint64
	// Ungrown says why the volume can't grow, as tried when the claim had that resource version.
	Ungrown, UngrownAt string
	// Specs are the user's own, as last read.
	Specs UserSpecs
	// ImageVolume is the last dry run of a template with an image volume.
	ImageVolume ImageVolumeCheck
}

// Remember returns what the next pass needs.
func Remember(o *Observed, p *Plan) Memory {
	m := o.Memory
	switch {
	case p.Flattening && m.FlattenSince.IsZero():
		m.FlattenSince = o.Now
	case !p.Commands.Flatten:
		m.FlattenSince = time.Time{}
	}
	return m
}

// sees notes the report annotation, and reports whether it is another one than before.
//
// After a restart the operator can't know how long the report has been there, so it believes the
// report's own time. Otherwise a daemon that died while the operator was away would look alive for
// one more limit. If the daemon's clock is wrong, its next report corrects that.
func (m *Memory) sees(s leaseReport, now time.Time) (another bool) {
	sum := Hash(s.encoded)
	switch {
	case m.ReportSeen.IsZero():
		m.ReportSeen = now
		if s.report != nil && s.report.Time().Time.Before(now) {
			m.ReportSeen = s.report.Time().Time
		}
	case sum != m.report:
		m.ReportSeen = now
	}
	another = sum != m.report
	m.report = sum
	return another
}

// The ConfigMap with a user's specs has no label of ours, and a watch on every ConfigMap would fill
// the cache. So the operator reads it at once when the resource changed, and else every
// specsRefresh. While something is wrong with the ConfigMap, a person or a GitOps tool is probably
// mending it, and specsRetry applies.
const (
	SpecsRefresh = time.Minute
	SpecsRetry   = 10 * time.Second
)

// UserSpecs is what the ConfigMap of spec.engine.specs held at the last read.
type UserSpecs struct {
	// Generation of the resource at that time.
	Generation int64
	Read       time.Time

	UID             types.UID
	ResourceVersion string
	// Own is a hash of the ConfigMap's data.
	Own uint64
	// Set holds the user's specs and the bundled ones that they don't replace. It is nil if Err is
	// set.
	Set map[string]string
	Err error
}

// Expires returns when the ConfigMap has to be read again.
func (u *UserSpecs) Expires() time.Time {
	if u.Err != nil {
		return u.Read.Add(SpecsRetry)
	}
	return u.Read.Add(SpecsRefresh)
}

// ImageVolumeRetry is how long a failed imageVolumeCheck is cached. No watch event reports that a
// feature gate was enabled.
const ImageVolumeRetry = 30 * time.Second

// ImageVolumeCheck is the cached result of the dry run of one pod template.
type ImageVolumeCheck struct {
	Digest string
	At     time.Time
	Err    error
}

// Hash returns a hash of the texts, and of where each one ends.
func Hash(texts ...string) uint64 {
	h := fnv.New64a()
	for _, text := range texts {
		_, _ = h.Write([]byte(text))
		_, _ = h.Write([]byte{0})
	}
	return h.Sum64()
}
