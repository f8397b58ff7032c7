package dashboard

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// LatestCandles returns up to count of the candles that have closed by now, oldest first.
type LatestCandles func(ctx context.Context, now time.Time, count int) ([]candle.Candle, error)

// Viewers need no token, so they must not use up the exchange's rate limit, which exits need too.
const (
	// portfolioPause is the shortest time between two requests for hourly candles.
	portfolioPause = 2 * time.Second
	// marketPause is that time for one market.
	marketPause = 15 * time.Minute
)

// lastDay has the hourly candles of a portfolio's markets, for the column "24 hours". The ledger
// can't fill that column, because a daily agent records one price a day.
type lastDay struct {
	mu      sync.Mutex
	asked   time.Time
	markets map[string]*marketDay
}

type marketDay struct {
	asked   time.Time
	candles []candle.Candle
}

// closes returns the known hourly closes of the 24 hours before now. If newer ones are due, it
// fetches them in the background.
func (d *lastDay) closes(market string, hourly LatestCandles, now time.Time) (closes []fixed.Value) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.markets == nil {
		d.markets = map[string]*marketDay{}
	}
	if d.markets[market] == nil {
		d.markets[market] = &marketDay{}
	}
	m := d.markets[market]
	if hourly != nil && now.Sub(d.asked) >= portfolioPause && now.Sub(m.asked) >= marketPause {
		d.asked = now
		m.asked = now
		task.Go(task.Crash, func() { d.fetch(m, hourly, now) })
	}
	for c := range slices.Values(m.candles) {
		if closed := time.UnixMilli(c.MS).Add(time.Hour); now.Sub(closed) <= 24*time.Hour {
			closes = append(closes, c.Close)
		}
	}
	return closes
}

func (d *lastDay) fetch(m *marketDay, hourly LatestCandles, now time.Time) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	candles, err := hourly(ctx, now, sparkPoints)
	if err != nil {
		return // The row keeps its earlier closes, or draws the ledger's prices.
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	m.candles = candles
}
