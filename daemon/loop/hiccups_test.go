package loop_test

import (
	"errors"
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// hiccups returns the kinds of trouble that do not endanger a position.
func (l *life) hiccups() map[string]trouble {
	each := func(change func(*guard.Quote)) trouble {
		return trouble{quotes: func(quotes []guard.Quote) {
			for i := range quotes {
				change(&quotes[i])
			}
		}}
	}
	noBid := func(float64) (float64, error) { return 0, errors.New("down") }
	return map[string]trouble{
		"one source fails":        l.times(0, 1, 1),
		"two sources fail":        l.times(0, 0, 1),
		"all sources fail":        l.times(0, 0, 0),
		"the sources differ":      l.times(0.994, 1, 1.006),
		"one source lies":         l.times(0.01, 1, 1),
		"the last source lies":    l.times(0, 0, 0.01),
		"the price spikes":        l.times(1.08, 1.08, 1.08),
		"the quotes are old":      each(func(q *guard.Quote) { q.Published -= 24 * 60 * 60 * 1000 }),
		"the clocks differ":       each(func(q *guard.Quote) { q.Asked, q.Server = q.Received, q.Received+60_000 }),
		"the venue has no bid":    {bid: noBid},
		"the venue has a wick":    {bid: func(price float64) (float64, error) { return price * 0.13, nil }},
		"the balances are absent": {account: noBalances},
		"the market is paused":    {account: func(a *core.Account) { a.MarketStatus, a.SellsRejected = "cancel_only", true }},
		"the network is down":     {quotes: l.times(0, 0, 0).quotes, bid: noBid, account: noBalances},
		"the clock is set":        {account: func(*core.Account) { l.clockStep = 5*time.Second - l.clockStep }},
		"a reply is slow":         {account: func(*core.Account) { l.now += time.Minute }},
	}
}

// TestNoHiccupSellsAPosition holds a position at a calm price, through restarts and every kind of
// hiccup. Each ends before the last quorum is maxAgeHeld old.
func TestNoHiccupSellsAPosition(t *testing.T) {
	lives := 1000 / daysPerLife
	if testing.Short() {
		lives = 3
	}
	born, seen := newLives(t), map[string]int{}
	for seed := range lives {
		born(seed).holdThroughHiccups(seen)
	}
	t.Logf("%d days: %v", lives*daysPerLife, seen)
}

func (l *life) holdThroughHiccups(seen map[string]int) {
	const maxAgeHeld = 5 // slots
	every, p := []int{6, 1, 24}[l.seed%3], &l.config.Params
	l.config.Tick.Interval, l.config.Tick.StopCheck = time.Duration(every)*slot, slot
	l.price, l.temper, l.base, l.quote = 100, 4, foreignCoins, 1000*fixed.One
	p.HeldMaxAgeMS = slices.Repeat([]int64{(maxAgeHeld * slot).Milliseconds()}, 3)
	p.MaxMoveBps, p.Freshness.MaxSkewMS, p.Risk.Stops.LossBps, p.Risk.MaxDailyLossBps = 500, 2000, 300, 500
	l.boot()

	hiccups := l.hiccups()
	names, name, ends := slices.Sorted(maps.Keys(hiccups)), "", 0
	for at := range daysPerLife * slotsPerDay {
		l.now, l.price = time.Duration(at)*slot, 100+math.Sin(float64(at)/50)
		switch {
		case at == ends:
			l.trouble = trouble{}
		case at > ends && at%every == 0 && l.one(20):
			name = "a restart"
			l.boot()
			seen[name]++
		case at > ends && l.one(3):
			name, ends = pick(l, names...), at+1+l.rng.IntN(maxAgeHeld-1)
			l.trouble = hiccups[name]
			seen[name]++
		}
		if at%every == 0 {
			l.must(l.loop.Tick(l.t.Context()))
		}
		l.idle()
		if s := l.loop.Status().State; l.tally.Fills != 1 || s.Quarantine.Active || s.Exit != "" {
			l.t.Fatalf("seed %d at %v, after %q: expected the first buy to be held, found %d fills, exit %q and %+v", l.seed, l.now, name,
				l.tally.Fills, s.Exit, s.Quarantine)
		}
	}
}
