package loop

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the rule for the unlock tick. The kernel cannot buy in the tick after it sells.
// With one tick for each candle, that would skip an entry on the next candle, even without a
// cooldown. So an agent on candles runs an extra tick as soon as it is flat: see core.State.Locked.
// After an exit between ticks it runs two, because the kernel must first register the sale.
//
// The tick reuses the sale's quotes, takes no candle, asks no strategy and never buys. If the
// quotes have gone stale it is skipped. The next request to the strategy then gives the lock as the
// reason why it may not buy, in the field may.why.

// unlock runs the extra tick that resets the kernel after a sale, so that the next candle can buy.
// It does nothing if the sale's quotes have gone stale.
func (l *Loop) unlock(ctx context.Context) error {
	sale := core.Reading{MS: l.Clock.Wall().UnixMilli(), Quotes: l.due.sale}
	l.due.sale = nil
	if !core.CheckReading(&l.boot.Params, &l.state, sale).Fresh.OK {
		return nil
	}
	return l.tick(ctx, tickReason{sale: sale})
}
