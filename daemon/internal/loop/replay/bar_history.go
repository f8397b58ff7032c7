package replay

import (
	"context"
	"math"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// maxPastTicks is the maximum number of past ticks read from the ledger to build the first
// request's history.
const maxPastTicks = 100_000

// ReadBars aggregates the most recent ticks of the ledger in dir into bars, so that a strategy's
// first request includes history from before the daemon started. size is the ledger's size. There
// are no bars if no history is configured, or if an exchange supplies it. The result also has the range
// of the position's bars. It is nil if the agent sends no requests to a strategy.
//
// It fails as [records.Read] does. A tick that can't be decoded is only logged and left out, because a
// daemon that does not start can't sell.
func ReadBars(
	ctx context.Context, dir string, size uint64, cfg *config.Config, log logr.Logger,
) (*strategy.Bars, error) {
	c := &cfg.Strategy
	if c.Kind() == "" || c.Inbox != nil {
		return nil, nil
	}
	bars := strategy.NewBars(max(c.Every, 1), c.History)
	var followed core.PriceRange
	if last, err := records.ReadTick(ctx, dir, math.MaxUint64); err != nil {
		logging.Warn(log, "the last tick can't be read, so the position's price range begins again", "err", err)
	} else if last != nil {
		followed = last.Obs.Range
	}
	bars.FollowRange(followed)
	if c.History == 0 || c.Candles != nil {
		return bars, nil
	}
	// One further record for each tick allows for an order's outcome.
	past := (cfg.Tick.RecordsPerTick() + 1) * uint64(min((c.History+1)*c.Every, maxPastTicks))
	warned := false
	start := records.Start{Seq: size - min(size, past), Bare: true}
	err := records.Read(ctx, dir, start, func(r *records.Record) error {
		if r.Kind != ledger.KindTick {
			return nil
		}
		t, err := r.Glance()
		if err == nil {
			addTick(bars, t)
		} else if !warned {
			warned = true
			logging.Warn(log, "the strategy's history leaves out the ticks that can't be decoded", "err", err)
		}
		return nil
	})
	bars.EndHistory()
	return bars, err
}

func addTick(bars *strategy.Bars, t *core.Tick) {
	price := t.Facts.Price
	if !t.Facts.Fresh.OK && !t.Facts.ExitQuorum {
		price = 0
	}
	bars.Add(t.Tick, t.Obs.MS, bars.Sampled(price, t.Obs.Extra), t.Facts.Fresh.Volume)
}
