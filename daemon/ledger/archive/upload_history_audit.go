package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Audited is a fetched ledger, and what the store's own clock and history show about it.
type Audited struct {
	Fetched
	Arrivals
	// Inconclusive is why the store can't vouch for the whole history although nothing contradicts that
	// history, or "". An honest agent can cause each such case, but a forger could hide behind it.
	Inconclusive string
}

// Arrivals describes when the store received the records. It leaves out the records of a base.
type Arrivals struct {
	// First and Last are the arrivals of the first and the last record, or zero if there is none.
	First, Last time.Time
	// Record is the largest difference, in either direction, between a record's own time and its
	// arrival. Order is the same for the records of orders and their outcomes, if HasOrders is set.
	Record, Order time.Duration
	HasOrders     bool
	// Silence is the longest time between two arrivals.
	Silence time.Duration
}

// add notes the next record, and the time at which its object was stored. A record has arrived only
// once all earlier records have, because until then the owner can still abandon it.
func (a *Arrivals) add(r *ledger.Record, stored time.Time) {
	if a.First.IsZero() {
		a.First = stored
		a.Last = stored
	}
	if stored.After(a.Last) {
		a.Silence = max(a.Silence, stored.Sub(a.Last))
		a.Last = stored
	}
	delay := a.Last.Sub(time.UnixMilli(r.UnixMilli)).Abs()
	a.Record = max(a.Record, delay)
	// A replay accepts no other spelling of the member.
	if r.Kind == ledger.KindOutcome || bytes.Contains(r.Line, []byte(`"act":`)) {
		a.HasOrders = true
		a.Order = max(a.Order, delay)
	}
}

// Audit is [Archive.Fetch] for an auditor who owns the bucket. It lists the objects' versions once,
// and reads exactly those, so an upload during the audit changes nothing. While it lists, it calls
// progress with a total of 0. progress must not be nil.
//
// It fails as Fetch does. A log object that was replaced or deleted is a [*BrokenError] too. A
// bucket without versions is only a [*RefusedError].
func (a *Archive) Audit(ctx context.Context, dir string, progress Progress) (Audited, error) {
	all, err := a.store.histories(ctx, func(n int) { progress(n, 0) })
	if err != nil {
		return Audited{}, err
	}
	if err := all.checkDeletions(); err != nil {
		return Audited{}, err
	}
	var result Audited
	d := a.newDownload(dir, progress)
	d.read = func(ctx context.Context, name string) (*object, error) { return a.readHistory(ctx, name, all[name]) }
	d.visit = func(o *object, r *ledger.Record) {
		result.add(r, all[o.Name].stored)
		switch {
		case result.Inconclusive != "":
		case all[o.Name].unversioned():
			result.Inconclusive = o.Name +
				" was stored while the bucket kept no versions, so it may have replaced another"
		case setsBooks(r):
			result.Inconclusive = fmt.Sprintf("record %d sets new balances, as after a lost ledger, "+
				"and no replay can check them", r.Seq)
		}
	}
	result.Fetched, err = d.all(ctx, all.live(baseFolder), all.live(logFolder))
	if result.Base > 0 {
		result.Inconclusive = fmt.Sprintf("the archive has no history of the first %d records, "+
			"which were pruned, have expired or were deleted", result.Base)
	}
	return result, err
}

// checkDeletions fails if a log object was deleted, unless a lifecycle rule can explain that. Such
// a rule deletes the oldest objects, and leaves a base after them.
func (all histories) checkDeletions() error {
	_, expiredBefore := firstBase(all.live(baseFolder), all.live(logFolder))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name].deleted && strings.HasPrefix(name, logFolder) && name >= expiredBefore {
			return broken("%s was deleted", name)
		}
	}
	return nil
}

// readHistory reads every version of an object. All must state the same, as they do after an upload
// that was retried. Their ETags can't show that, because an owner can make two objects with one
// MD5.
func (a *Archive) readHistory(ctx context.Context, name string, h *history) (o *object, _ error) {
	for _, id := range h.ids {
		version, err := a.readVersion(ctx, name, id)
		if err != nil {
			return nil, err
		}
		if o != nil && !o.statesTheSameAs(version) {
			return nil, broken("%s was replaced by an object with other content", name)
		}
		o = version
	}
	// Amazon S3 dates a multipart upload by its beginning, and its content may come days later.
	if h.multipart && !o.Base {
		return nil, broken("%s was uploaded in parts, which no agent does and which can backdate it", name)
	}
	return o, nil
}

func (o *object) statesTheSameAs(other *object) bool {
	return o.Head == other.Head && o.SHA256 == other.SHA256 && o.Base == other.Base && o.signer == other.signer
}

// setsBooks reports whether r replaces the balances by ones that a replay has to trust. It decodes
// the record as the replay does, which also accepts the member's name in capitals.
func setsBooks(r *ledger.Record) bool {
	var command struct{ Opening *json.RawMessage }
	return r.Kind == ledger.KindCommand && json.Unmarshal(r.Line, &command) == nil && command.Opening != nil
}
