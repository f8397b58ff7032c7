package core_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// funded returns an agent with a capital of 1000 and a stop-loss of 4 %, on an account that holds
// 100000. It buys 5 at a time.
func funded(t testing.TB, edits ...func(*core.Params)) *world {
	t.Helper()
	p := ownStrategy()
	p.Capital = 1000 * one
	p.TradeQty = 5 * one
	p.Risk.MaxPositionQty = fixed.Max
	p.Risk.Stops.LossBps = 400
	p.CooldownTicks = 0
	for _, edit := range edits {
		edit(&p)
	}
	w := newWorld(t, p)
	w.ms = 1_700_000_000_000
	return w
}

func share(bps int64) func(*core.Params) {
	return func(p *core.Params) {
		p.TradeQty = 0
		p.TradeShareBps = bps
	}
}

// trade runs a tick that must submit an order, and fills it.
func (w *world) trade(price string, side core.Side) core.Tick {
	w.t.Helper()
	tick := w.long(price)
	if tick.Act == nil || tick.Act.Side != side {
		w.t.Fatalf("expected a %s, found %s", side, explain.Tick(&tick))
	}
	w.settle(core.Filled, tick.Act.Qty)
	return tick
}

func (w *world) setCapital(capital fixed.Value) {
	w.params.Capital = capital
	w.restart(core.Account{Quote: w.quote})
}

func (w *world) pnl() core.PnL {
	w.t.Helper()
	pnl, err := w.state.PnL(w.state.LastPrice)
	if err != nil {
		w.t.Fatal(err)
	}
	return pnl
}

func TestNoChangeOfCapitalResetsALossOrLooksLikeOne(t *testing.T) {
	w := funded(t)
	w.trade("100", core.Buy)
	w.trade("96", core.Sell)
	for _, capital := range []fixed.Value{1000, 500, 1000, 2000, 1000} {
		w.setCapital(capital * one)
		w.tick(w.observe("96"))
		pnl := w.pnl()
		lost := w.state.Losses.Lost()
		if pnl.Today != -20*one || pnl.Total != -20*one || lost != 20*one || w.state.Peak != capital*one {
			t.Fatalf("capital %d: expected a loss of 20, found %+v, %s in 24 hours, and the peak %s",
				capital, pnl, lost, w.state.Peak)
		}
	}
}

func TestGasAboveItsEstimateDoesNotSellAFullPosition(t *testing.T) {
	w := funded(t, share(10_000))
	w.setCapital(900 * one)
	w.trade("100", core.Buy)
	w.state.Cash = -one
	if tick := w.long("100"); tick.Act != nil {
		t.Fatalf("expected no order, found %s", explain.Tick(&tick))
	}
}

func TestWithAnEquityOfZeroOrLessNothingIsBought(t *testing.T) {
	w := funded(t, func(p *core.Params) { p.Risk.MaxDrawdownBps = 10_000 })
	w.trade("100", core.Buy)
	w.trade("96", core.Sell)
	w.setCapital(20 * one)
	w.state.Peak = 0 // as after a release
	flat := w.observe("1")
	flat.Proposal = wants(core.Flat) // ends the lockout after the stop
	w.tick(flat)
	const want = "Not buying, because nothing is left of economics.capital (RiskLimit)."
	if tick := w.long("1"); !strings.HasSuffix(explain.Tick(&tick), want) {
		t.Fatalf("expected %q, found %q", want, explain.Tick(&tick))
	}
}

func TestSizeOfABuy(t *testing.T) {
	fixedQty := func(*core.Params) {}
	cent := one / 100
	for name, c := range map[string]struct {
		edit    func(*core.Params)
		size    fixed.Value
		account core.Account
		want    string
	}{
		"a quantity":         {edit: fixedQty, want: "a buy of 5 at"},
		"scaled and rounded": {fixedQty, one / 3, core.Account{Lot: core.Lot{Step: cent}}, "a buy of 1.66 at"},
		"a share":            {share(5000), 0, core.Account{Lot: core.Lot{Step: cent}}, "a buy of 4.99 at"},
		"a scaled share":     {share(5000), one / 2, core.Account{Lot: core.Lot{Step: cent}}, "a buy of 2.49 at"},
		"a share, less funds": {share(5000), 0, core.Account{Quote: 201 * one, Lot: core.Lot{Step: one}},
			"a buy of 2 at"},
		"a capped share": {
			edit: func(p *core.Params) { share(5000)(p); p.Risk.MaxPositionQty = 3 * one }, want: "a buy of 3 at",
		},
		"at the minimums": {fixedQty, one / 5, core.Account{Lot: core.Lot{MinQty: one, MinNotional: 100 * one}},
			"a buy of 1 at"},
		"below the step": {
			fixedQty, cent, core.Account{Lot: core.Lot{Step: one}},
			"a buy of 0 is below the exchange's minimum order size of 1",
		},
		"below the minimum size": {
			fixedQty, one / 5, core.Account{Lot: core.Lot{MinQty: 2 * one}},
			"a buy of 1 is below the exchange's minimum order size of 2",
		},
		"below the minimum value": {
			share(1), 0, core.Account{Lot: core.Lot{MinNotional: 5 * one}},
			"is below the exchange's minimum order value of 5",
		},
		"more than the account": {fixedQty, 0, core.Account{Quote: 500 * one},
			"the account's balance of 500 can't pay for a buy"},
		"half fits the account": {fixedQty, one / 2, core.Account{Quote: 500 * one}, "a buy of 2.5 at"},
		"more than the capital": {
			edit: func(p *core.Params) { p.TradeQty = 10 * one },
			want: "the agent's equity of 1,000 can't pay for a buy",
		},
	} {
		for _, pushed := range []bool{false, true} {
			w := funded(t, c.edit)
			o := w.observe("100")
			o.Account = c.account
			if o.Account.Quote == 0 {
				o.Account.Quote = w.quote
			}
			o.Proposal = (&core.Proposal{Want: core.Long, Size: c.size})
			if pushed {
				o.Proposal = nil
				o.Pushed = []core.Proposal{
					{Want: core.Long, ID: "a", Size: cent},
					{Want: core.Long, ID: "b", Size: c.size},
				}
			}
			d := w.tick(o)
			got := explain.Tick(new(core.NewTick(&o, &w.verdicts, &w.state, &d)))
			if !strings.Contains(got, c.want) || !d.Healthy {
				t.Errorf("%s: expected a healthy tick with %q, found %q, anomalies %+v", name, c.want, got, d.Anomalies)
			}
		}
	}
}

func TestShareCompoundsAndNeverAddsToAPosition(t *testing.T) {
	w := funded(t, share(10_000), func(p *core.Params) {
		p.Costs = guard.Costs{}
		p.Risk.Stops.ProfitBps = 5000
		p.BurnShareBps = 0
	})
	w.trade("100", core.Buy)
	if tick := w.long("120"); tick.Act != nil {
		t.Fatalf("expected no order while a position is held, found %s", explain.Tick(&tick))
	}
	w.trade("200", core.Sell)
	o := w.observe("100")
	o.Proposal = wants(core.Flat)
	w.tick(o)
	if tick := w.trade("100", core.Buy); tick.Act.Qty != 20*one {
		t.Fatalf("expected a buy of 20 after equity doubled, found %s", explain.Tick(&tick))
	}
}

func TestWholeEquityBuysAsMuchAsItPaysFor(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string, least, most fixed.Value) fixed.Value {
			return fixed.Value(rapid.Int64Range(int64(least), int64(most)).Draw(t, name))
		}
		p := ownStrategy()
		p.TradeQty = 0
		p.TradeShareBps = 10_000
		p.Risk.MaxPositionQty = fixed.Max
		p.Capital = draw("capital", 100*one, 1_000_000*one)
		p.Costs = guard.Costs{
			FeeBpsBuy:   int64(draw("fee", 0, 5000)),
			SlippageBps: int64(draw("slippage", 0, 5000)),
			Gas:         draw("gas", 0, 50*one),
		}
		price := draw("price", one/100, 100_000*one)
		s := core.ApplyBoot(core.State{}, &core.Boot{Params: p})
		o := (&world{quote: p.Capital}).observe(price.String())
		f := core.Assess(&p, &s, &o)
		cost, _ := guard.BuyCost(p.Costs, f.BuyQty, price)
		more, _ := guard.BuyCost(p.Costs, f.BuyQty+1, price)
		if !f.Affordable || cost > p.Capital || more <= p.Capital {
			t.Fatalf("expected the largest affordable buy, found %s for %s, affordable %t",
				f.BuyQty, cost, f.Affordable)
		}
	})
}
