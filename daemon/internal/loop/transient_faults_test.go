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
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// hiccups returns the kinds of disruption that do not endanger a position.
func (l *life) hiccups() map[string]disruption {
	each := func(change func(*guard.Quote)) disruption {
		return disruption{quotes: func(quotes []guard.Quote) {
			for i := range quotes {
				change(&quotes[i])
			}
		}}
	}
	noBid := func(float64) (float64, error) { return 0, errors.New("down") }
	return map[string]disruption{
		"one source fails":     l.times(0, 1, 1),
		"two sources fail":     l.times(0, 0, 1),
		"all sources fail":     l.times(0, 0, 0),
		"the sources differ":   l.times(0.994, 1, 1.006),
		"one source lies":      l.times(0.01, 1, 1),
		"the last source lies": l.times(0, 0, 0.01),
		"the price spikes":     l.times(1.08, 1.08, 1.08),
		"the quotes are old":   each(func(q *guard.Quote) { q.Published -= 24 * 60 * 60 * 1000 }),
		"the clocks differ": each(func(q *guard.Quote) {
			q.Asked = q.Received
			q.Server = q.Received + 60_000
		}),
		"the venue has no bid":    {bid: noBid},
		"the venue has a wick":    {bid: func(price float64) (float64, error) { return price * 0.13, nil }},
		"the balances are absent": {account: noBalances},
		"the market is paused": {account: func(a *core.Account) {
			a.MarketStatus = "cancel_only"
			a.SellsRejected = true
		}},
		"the network is down": {quotes: l.times(0, 0, 0).quotes, bid: noBid, account: noBalances},
		"the clock is set":    {account: func(*core.Account) { l.clockStep = 5*time.Second - l.clockStep }},
		"a reply is slow":     {account: func(*core.Account) { l.now += time.Minute }},
	}
}

// TestNoHiccupSellsAPosition holds a position at a calm price, through restarts and every kind of
// hiccup. Each ends within maxAgeHeld.
func TestNoHiccupSellsAPosition(t *testing.T) {
	lives := tier.Size(t, 3, 1000/daysPerLife)
	born := newLives(t)
	seen := map[string]int{}
	for seed := range lives {
		born(seed).holdThroughHiccups(seen)
	}
	t.Logf("%d days: %v", lives*daysPerLife, seen)
}

func TestNoHiccupSellsAPositionLong(t *testing.T) {
	tier.Long(t)
	TestNoHiccupSellsAPosition(t)
}

func (l *life) holdThroughHiccups(seen map[string]int) {
	const maxAgeHeld = 5 // slots
	every := []int{6, 1, 24}[l.seed%3]
	p := &l.config.Params
	l.config.Tick.Interval = time.Duration(every) * slot
	l.config.Tick.StopCheck = slot
	l.price = 100
	l.temper = 4
	l.base = foreignCoins
	l.quote = 1000 * fixed.One
	p.Outage.GraceMS = (maxAgeHeld * slot).Milliseconds()
	p.MaxMoveBps = 500
	p.Freshness.MaxSkewMS = 2000
	p.Risk.Stops.LossBps = 300
	p.Budget = core.Amounts{PerDay: 30 * fixed.One, Total: 150 * fixed.One}
	l.boot()

	hiccups := l.hiccups()
	names := slices.Sorted(maps.Keys(hiccups))
	name := ""
	ends := 0
	for at := range daysPerLife * slotsPerDay {
		l.now = time.Duration(at) * slot
		l.price = 100 + math.Sin(float64(at)/50)
		switch {
		case at == ends:
			l.disruption = disruption{}
		case at > ends && at%every == 0 && l.one(20):
			name = "a restart"
			l.boot()
			seen[name]++
		case at > ends && l.one(3):
			name = pick(l, names...)
			ends = at + 1 + l.rng.IntN(maxAgeHeld-1)
			l.disruption = hiccups[name]
			seen[name]++
		}
		if at%every == 0 {
			l.must(l.loop.Tick(l.t.Context()))
		}
		l.idle()
		if s := l.loop.Status().State; l.tally.Fills != 1 || s.Quarantine.Active || s.Exit != "" {
			l.t.Fatalf("seed %d at %v, after %q: expected the first buy to be held, found %d fills, exit %q and %+v",
				l.seed, l.now, name, l.tally.Fills, s.Exit, s.Quarantine)
		}
	}
}
