package replay

import (
	"cmp"
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Before returns a Replayer just before a tick of the ledger in dir, and the sequence number of that tick. It is
// the first tick from the record seq on before which no order was in flight. An exchange stop may rest.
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
		if rec.Seq >= seq && rec.Kind == ledger.KindTick && settled {
			return r, rec.Seq, nil
		}
		if err := r.Apply(rec); err != nil { //nolint:contextcheck // one record is quick
			return nil, 0, err
		}
	}
	return nil, 0, fmt.Errorf("expected a tick without an open order from record %d on, found none", seq)
}
