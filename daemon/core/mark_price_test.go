package core_test

import (
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// holder returns a world that has bought one unit at 100 for its own strategy.
func holder(t *testing.T, p core.Params) *world {
	t.Helper()
	w := newWorld(t, p)
	w.long("100")
	w.settle(core.Filled, one)
	return w
}

// The stop is at 97, so the floor is 95.06 while the market is above it.
func TestMarkAndTheLimit(t *testing.T) {
	for _, c := range []struct {
		name, market, bid string
		pool, flatten     bool
		mark, limit       string // limit is empty if nothing is sold
		warnings          string
	}{
		{name: "all agree", market: "96", bid: "96", mark: "96", limit: "95.06"},
		{name: "the venue slides", market: "100", bid: "96.5", mark: "96.5", limit: "95.06"},
		{name: "the venue pays more", market: "100", bid: "103", mark: "100"},
		{name: "the venue has a wick", market: "100", bid: "13", mark: "100", warnings: "BidBelowFloor "},
		{
			name:     "flatten follows the venue",
			market:   "100",
			bid:      "90",
			flatten:  true,
			mark:     "100",
			limit:    "89.91",
			warnings: "BidBelowFloor ",
		},
		{
			name:     "but not into a wick",
			market:   "100",
			bid:      "13",
			flatten:  true,
			mark:     "100",
			limit:    "95.06",
			warnings: "BidBelowFloor ",
		},
		{name: "the venue leads a crash", market: "96", bid: "90", mark: "90", limit: "88.2"},
		{name: "the sources share a fault", market: "1", bid: "100", mark: "1", limit: "0.98"},
		{name: "the venue's quote is frozen", market: "90", bid: "100", mark: "90", limit: "88.2"},
		{name: "no source responds", bid: "90", mark: "90", limit: "88.2"},
		{name: "nothing responds", bid: "0", mark: "100", limit: "85"},
		{name: "an attacker holds the pool down", market: "100", bid: "96", pool: true, mark: "100"},
		{name: "a pool without sources", bid: "90", pool: true, mark: "90", limit: "88.2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := ownStrategy()
			p.Risk.Stops.LossBps = 300
			p.Pool = c.pool
			w := holder(t, p)
			o := w.observe(c.market)
			o.Account.Bid = fixed.MustParse(c.bid)
			o.Flatten = c.flatten
			d := w.tick(o)
			limit := ""
			if d.Action != nil {
				limit = d.Action.Limit.String()
			}
			if d.Facts.Price.String() != c.mark || limit != c.limit || codes(d.Facts.Warnings) != c.warnings {
				t.Errorf("expected mark %s, limit %q and %q, found %s, %q and %v",
					c.mark, c.limit, c.warnings, d.Facts.Price, limit, d.Facts.Warnings)
			}
		})
	}
}

// Equity is 100000, of which 100 is in one unit.
func TestStopPriceIsTheHighestOfAllLimits(t *testing.T) {
	for want, edit := range map[string]func(*guard.RiskLimits){
		"0": func(*guard.RiskLimits) {},
		"97": func(r *guard.RiskLimits) {
			r.Stops.LossBps = 300
			r.Stops.TrailingBps = 400
		},
		"96": func(r *guard.RiskLimits) {
			r.Stops.LossBps = 500
			r.Stops.TrailingBps = 400
		},
		"95": func(r *guard.RiskLimits) {
			r.Stops.LossBps = 500
			r.Stops.TrailingBps = 400
			r.TrailingStartBps = 100
		},
		"80": func(r *guard.RiskLimits) {
			r.MaxDrawdownBps = 2
		},
	} {
		p := ownStrategy()
		edit(&p.Risk)
		if got := holder(t, p).state.StopPrice(&p); got.String() != want {
			t.Errorf("%+v: expected %s, found %s", p.Risk, want, got)
		}
	}
}

func TestBuyNeedsItsOwnQuorum(t *testing.T) {
	w := newWorld(t, ownStrategy())
	last := w.observe("100")
	w.tick(last)
	o := w.observe("")
	o.Proposal = wants(core.Long)
	w.params.Outage = core.OutageParams{GraceMS: 1000}
	if d := w.tick(o); d.Action != nil || d.Facts.Fresh.OK || !d.Healthy {
		t.Fatalf("expected stale prices that only block the buy, found %+v", d)
	}
}

func TestWarningBlocksABuyAndSellsNothing(t *testing.T) {
	warnings := slices.DeleteFunc(core.Codes(), func(c core.AnomalyCode) bool { return !c.Warning() })
	want := []core.AnomalyCode{
		core.PriceMove, core.ClockSkew, core.VenueUnreachable, core.ClockStep, core.TickOverrun, core.DiskLow,
		core.BidBelowFloor,
	}
	if !slices.Equal(warnings, want) {
		t.Fatalf("expected the warnings %v, found %v", want, warnings)
	}
	for _, code := range warnings {
		for held, w := range map[bool]*world{false: newWorld(t, ownStrategy()), true: holder(t, ownStrategy())} {
			o := w.observe("100")
			o.Proposal = wants(core.Long)
			o.Events = []core.Anomaly{{Code: code}}
			d := w.tick(o)
			buys := !held && code == core.TickOverrun
			if (d.Action != nil) != buys || !d.Healthy || d.Facts.Echo || w.state.Quarantine.Active {
				t.Errorf("%s, held %t: expected an order: %t, found %+v", code, held, buys, d)
			}
		}
	}
}

// Each step is a tick whose strategy responds long with these levels. Only the last one may sell.
func TestStrategysLevels(t *testing.T) {
	type step struct{ price, stop, target fixed.Value }
	for name, c := range map[string]struct {
		steps []step
		exit  reason.Code
	}{
		"a stop lasts":              {[]step{{100, 98, 0}, {99, 0, 0}, {98, 0, 0}}, reason.StopLoss},
		"a stop rises":              {[]step{{100, 96, 0}, {101, 99, 0}, {99, 0, 0}}, reason.StopLoss},
		"a stop never falls":        {[]step{{100, 98, 0}, {99, 96, 0}, {98, 96, 0}}, reason.StopLoss},
		"the manifest's stop stays": {[]step{{100, 80, 0}, {96, 80, 0}, {95, 80, 0}}, reason.StopLoss},
		"a target lasts":            {[]step{{100, 0, 104}, {103, 0, 0}, {104, 0, 0}}, reason.TakeProfit},
		"a target moves up and down": {[]step{{100, 0, 104}, {103, 0, 110}, {105, 0, 106}, {106, 0, 0}},
			reason.TakeProfit},
	} {
		t.Run(name, func(t *testing.T) {
			p := ownStrategy()
			p.Risk.Stops.LossBps = 500
			p.HoldIsProgress = true
			w := newWorld(t, p)
			for i, s := range c.steps {
				o := w.observe((s.price * one).String())
				o.Proposal = &core.Proposal{Want: core.Long, Stop: s.stop * one, Target: s.target * one}
				switch d := w.tick(o); {
				case i == 0:
					w.settle(core.Filled, one)
				case i == len(c.steps)-1:
					wantAction(t, d, core.Sell, c.exit == reason.StopLoss, c.exit)
				case d.Action != nil:
					t.Fatalf("tick %d: expected no order, found %+v", i+1, d.Action)
				}
			}
		})
	}
}

func TestLongBeyondItsOwnLevelBuysNothing(t *testing.T) {
	for _, proposal := range []core.Proposal{{Want: core.Long, Stop: 99 * one}, {Want: core.Long, Target: 100 * one}} {
		w := newWorld(t, ownStrategy())
		o := w.observe("100")
		o.Proposal = &proposal
		o.Account.Bid = 99 * one
		if d := w.tick(o); d.Action != nil || d.Facts.WantWhy != reason.LevelReached {
			t.Errorf("%+v: expected LevelReached, found %+v", proposal, d)
		}
	}
}

func TestNothingIsBoughtIfTheVenueWouldRejectItsStop(t *testing.T) {
	for name, c := range map[string]struct {
		account core.Account
		stop    fixed.Value // the strategy's
		want    reason.Code
		widest  int64
	}{
		"the stop fits": {account: core.Account{StopBandBps: 1200}},
		"it is too far away": {
			account: core.Account{StopBandBps: 999},
			want:    reason.StopTooWide,
			widest:  999,
		},
		"the strategy's stop is closer": {account: core.Account{StopBandBps: 999}, stop: 95 * one},
		"it has just the minimum size":  {account: core.Account{Lot: core.Lot{Step: one / 2, MinQty: one / 2}}},
		"it is worth too little to rest": {
			account: core.Account{Lot: core.Lot{MinNotional: 90 * one}},
			want:    reason.StopTooSmall,
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := ownStrategy()
			p.Risk.Stops.LossBps = 1000
			p.StopStepBps = 100
			w := newWorld(t, p)
			o := w.observe("100")
			o.Account = c.account
			o.Proposal = &core.Proposal{Want: core.Long, Stop: c.stop}
			o.Account.Quote = w.quote
			d := w.tick(o)
			if (d.Action == nil) != (c.want != "") || d.Facts.Risk.NoEntry != c.want ||
				d.Facts.WidestStopBps != c.widest {
				t.Errorf("expected %q and %d bps, found %+v, %q and %d",
					c.want, c.widest, d.Action, d.Facts.Risk.NoEntry, d.Facts.WidestStopBps)
			}
		})
	}
}

// The market is at 100, and the stop would be at 97.
func TestNothingIsBoughtWhileTheVenuesBidIsBelowItsStop(t *testing.T) {
	for _, c := range []struct {
		stopBps int64
		bid     fixed.Value
		buys    bool
	}{{300, 103, true}, {300, 98, true}, {300, 97, false}, {0, 85, true}, {0, 84, false}} {
		p := ownStrategy()
		p.Risk.Stops.LossBps = c.stopBps
		w := newWorld(t, p)
		o := w.observe("100")
		o.Proposal = wants(core.Long)
		o.Account.Bid = c.bid * one
		if d := w.tick(o); (d.Action != nil) != c.buys {
			t.Errorf("%+v: found %+v and %q", c, d.Action, d.Facts.Risk.NoEntry)
		}
	}
}

func TestFallbackExitsLimitAndPriceBandFollowTheMark(t *testing.T) {
	w := holder(t, ownStrategy())
	w.state.Fallback = &core.FallbackExit{Qty: one}
	w.long("150")
	if e := w.state.Fallback; e.Limit != 147*one || e.Best != 165*one {
		t.Errorf("expected a limit of 147 and fills booked up to 165, found %+v", e)
	}
}
