package replay

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Recover returns a Replayer at the ledger's head. It begins with the newest snapshot, and replays
// all later records.
func Recover(dir string, found *ledger.Recovery) (*Replayer, error) {
	r := &Replayer{}
	if found.Last == nil {
		return r, nil
	}
	from := uint64(0)
	if found.Snapshot != nil {
		if err := r.restore(dir, found.Snapshot); err != nil {
			return nil, err
		}
		from = found.Snapshot.Seq + 1
	}
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil {
			return nil, err
		}
		if err := r.Apply(rec); err != nil {
			return nil, err
		}
	}
	r.noteEarlierOrders(dir, found.Last.Seq)
	return r, nil
}

// earlierRecords is how far back noteEarlierOrders reads: an hour of the shortest ticks.
const earlierRecords = 15_000

// noteEarlierOrders adds the order IDs of the recent records, up to sequence number last, to
// OrderIDs. Startup reconciliation may compare them with the venue's order list. If a clock was
// wrong, that list can reach back before SettledMS, and so before the snapshot. Damaged records are
// left for the scrubber to report, because they must not stop the daemon from guarding its
// position.
func (r *Replayer) noteEarlierOrders(dir string, last uint64) {
	for from := last - min(last, earlierRecords); ; {
		gap, pruned := errors.AsType[*ledger.PrunedError](r.noteOrdersFrom(dir, from))
		if !pruned {
			return
		}
		from = gap.To
	}
}

func (r *Replayer) noteOrdersFrom(dir string, from uint64) error {
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil {
			return err
		}
		if rec.Kind != ledger.KindOutcome {
			continue
		}
		var out struct{ ID string }
		if err := decode(rec, &out); err != nil {
			return err
		}
		if !slices.Contains(r.OrderIDs, out.ID) {
			r.OrderIDs = append(r.OrderIDs, out.ID)
		}
	}
	return nil
}

// restore loads the state from a snapshot, and the parameters and specs from the boot record that
// the snapshot refers to.
func (r *Replayer) restore(dir string, at *ledger.Record) error {
	var snap struct {
		Boot uint64 `json:"boot"`
	}
	if err := decode(at, &snap); err != nil {
		return err
	}
	for rec, err := range ledger.Scan(dir, snap.Boot) {
		if err != nil {
			return err
		}
		if rec.Kind != ledger.KindBoot || rec.Seq >= at.Seq {
			return &DivergedError{at.Seq, "boot", "the sequence number of an earlier boot record",
				fmt.Sprintf("%d (%s)", rec.Seq, rec.Kind)}
		}
		if err := r.useBoot(rec); err != nil {
			return err
		}
		if r.Follows() {
			if _, err := r.decoder.Take(rec); err != nil {
				return err
			}
		}
		return r.restoreState(at)
	}
	return &DivergedError{at.Seq, "boot", "the sequence number of an earlier boot record",
		strconv.FormatUint(snap.Boot, 10)}
}

func (r *Replayer) restoreState(snapshot *ledger.Record) error {
	r.SettledMS = snapshot.UnixMilli
	defer r.noteOrders()
	if err := r.noteFill(snapshot); err != nil {
		return err
	}
	if r.Follows() {
		return r.follow(snapshot)
	}
	var whole core.Snapshot
	if err := decode(snapshot, &whole); err != nil {
		return err
	}
	r.State = whole.State
	return r.specs.Restore(r.State.Words)
}
