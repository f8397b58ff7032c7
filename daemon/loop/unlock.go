package loop

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the rule for the unlock tick. The kernel cannot buy in the tick after its sale. If
// a tick is a candle, that would drop an entry on the next candle, although no cooldown is set. So an
// agent on candles runs that tick as soon as it is flat: see core.State.Locked. After an exit between
// ticks it runs two, because the kernel must sell first.
//
// The tick reuses the sale's quotes, takes no candle, asks no strategy and never buys. If the quotes
// have gone stale it is left out, and the next request's may.why names the lock.

// unlock runs the unlock tick, or gives it up.
func (l *Loop) unlock(ctx context.Context) error {
	sale := core.Reading{MS: l.Clock.Wall().UnixMilli(), Quotes: l.due.sale}
	l.due.sale = nil
	if !core.Check(&l.boot.Params, &l.state, sale).Fresh.OK {
		return nil
	}
	return l.tick(ctx, sale)
}
