package replay

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Before returns a Replayer just before a tick of the ledger in dir, and the sequence number of that tick. It is
// the first tick from the record seq on before which no order was in flight, not even one that a crashed process
// may have placed. An exchange stop may rest.
//
// Before begins with the last snapshot, and fails as [Recover] does. It also fails if there is no such tick.
func Before(ctx context.Context, dir string, seq uint64) (*Replayer, uint64, error) {
	snapshot, err := ledger.Newest(dir, ledger.KindSnapshot, func(rec *ledger.Record) bool { return rec.Seq < seq })
	if err != nil {
		return nil, 0, err
	}
	r := &Replayer{}
	from := uint64(0)
	if snapshot != nil {
		if err := r.restore(dir, snapshot); err != nil {
			return nil, 0, err
		}
		from = snapshot.Seq + 1
	}
	for rec, err := range ledger.Scan(dir, from) {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, 0, err
		}
		settled := r.State.Open == nil || r.State.Stop() != nil
		if rec.Seq >= seq && rec.Kind == ledger.KindTick && settled && !r.reconciles(rec) {
			return r, rec.Seq, nil
		}
		if err := r.Apply(rec); err != nil { //nolint:contextcheck // one record is quick
			return nil, 0, err
		}
	}
	return nil, 0, fmt.Errorf("expected a tick without an open order from record %d on, found none", seq)
}

// reconciles reports whether the next tick depends on a start's search for the orders of the last process: that
// search is unfinished, or a sale has waited for it. No text in the record can match, as its quotes are escaped.
func (r *Replayer) reconciles(tick *ledger.Record) bool {
	return bytes.Contains(tick.Line, []byte(`"reconciling":"`)) ||
		r.State.Exit != "" && bytes.Contains(tick.Line, []byte(`"reconciled":true`))
}
