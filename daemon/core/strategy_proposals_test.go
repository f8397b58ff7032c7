package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// ownStrategy returns settings with a strategy of the user's own.
func ownStrategy() core.Params {
	p := testParams()
	p.Strategy = core.StrategyParams{Kind: "exec"}
	p.CooldownTicks = 0
	return p
}

// wants returns a response to a request.
func wants(w core.Want) *core.Proposal { return &core.Proposal{Want: w} }

// pushed returns a proposal that was pushed under an ID.
func pushed(w core.Want, id string) *core.Proposal { return &core.Proposal{Want: w, ID: id} }

func TestProposalBecomesATargetPosition(t *testing.T) {
	silence := &core.Proposal{Missing: "no response within 1s"}
	type step struct {
		proposal *core.Proposal // with an ID it was pushed
		price    string
		want     core.Want
	}
	for name, c := range map[string]struct {
		silent uint64
		held   bool
		steps  []step
	}{
		"a response counts at its own tick only": {
			steps: []step{{wants(core.Long), "100", core.Long}, {nil, "100", core.Keep}},
		},
		"silence is no signal": {
			held:  true,
			steps: []step{{silence, "100", core.Keep}, {silence, "100", core.Keep}},
		},
		"long silence sells": {
			silent: 2,
			held:   true,
			steps:  []step{{silence, "100", core.Keep}, {silence, "100", core.Flat}},
		},
		"a response ends silence": {silent: 2, held: true, steps: []step{
			{silence, "100", core.Keep}, {wants(core.Keep), "100", core.Keep}, {silence, "100", core.Keep},
			{silence, "100", core.Flat},
		}},
		"the same ID is the same proposal": {steps: []step{{pushed(core.Long, "a"), "100", core.Long},
			{pushed(core.Long, "a"), "100", core.Keep}}},
		"after a stop, long must be let go first": {held: true, steps: []step{
			{wants(core.Long), "89", core.Keep}, {wants(core.Long), "100", core.Keep}, {silence, "100", core.Keep},
			{wants(core.Long), "100", core.Keep},
			{wants(core.Keep), "100", core.Keep}, {wants(core.Long), "100", core.Long},
		}},
		"after a stop, a new ID is a new signal": {held: true,
			steps: []step{{wants(core.Long), "89", core.Keep}, {pushed(core.Long, "b"), "100", core.Long}}},
	} {
		t.Run(name, func(t *testing.T) {
			p := ownStrategy()
			p.Strategy.SilentTicks = c.silent
			p.Risk.Stops.LossBps = 1000
			var s core.State
			if c.held {
				s.Position = core.Position{Qty: one, Entry: fixed.MustParse("100"), Cost: fixed.MustParse("100")}
			}
			w := newWorld(t, p)
			for i, step := range c.steps {
				o := w.observe(step.price)
				o.Proposal = step.proposal
				if o.Proposal != nil && o.Proposal.ID != "" {
					o.Pushed = []core.Proposal{*o.Proposal}
					o.Proposal = nil
				}
				f := core.Assess(&p, &s, &o)
				if f.Want != step.want {
					t.Fatalf("step %d: expected the proposal to count as %q, found %q (%s)",
						i+1, step.want, f.Want, f.WantWhy)
				}
				s, _ = core.Decide(&p, s, &o, f, &core.Verdicts{Err: "not asked here"})
				s.Exit = "" // The missing verdict must not begin a sale.
			}
		})
	}
}

func TestLongBuysAndAFlatSells(t *testing.T) {
	w := newWorld(t, ownStrategy())
	propose := func(p *core.Proposal) core.Decision {
		o := w.observe("100")
		o.Proposal = p
		return w.tick(o)
	}
	if d := propose(wants(core.Keep)); d.Action != nil {
		t.Fatalf("without a signal, %+v was submitted", d.Action)
	}
	if d := propose(wants(core.Long)); d.Action == nil || d.Action.Side != core.Buy {
		t.Fatalf("expected a buy, found %+v, denied %q", d.Action, d.Denied)
	}
	w.settle(core.Filled, one)
	d := propose(wants(core.Flat))
	if d.Action == nil || d.Action.Side != core.Sell || d.Action.Reason != reason.StrategyFlat {
		t.Fatalf("expected a sell by the strategy, found %+v, denied %q", d.Action, d.Denied)
	}
}

// TestNoProposalPassesAGuard lets the strategy want to buy at every tick, while one guard after the
// other blocks it.
func TestNoProposalPassesAGuard(t *testing.T) {
	for name, block := range map[string]func(*core.Params, *core.Observation){
		"stale prices": func(_ *core.Params, o *core.Observation) {
			for i := range o.Quotes {
				o.Quotes[i].Published -= 5000
			}
		},
		"no funds":         func(_ *core.Params, o *core.Observation) { o.Account.Quote = one },
		"a lost Lease":     func(_ *core.Params, o *core.Observation) { o.Lease = core.LeaseLost },
		"flatten":          func(_ *core.Params, o *core.Observation) { o.Flatten = true },
		"an unknown order": func(_ *core.Params, o *core.Observation) { o.Reconciling = "exit a" },
		"an anomaly": func(_ *core.Params, o *core.Observation) {
			o.Events = []core.Anomaly{{Code: core.DiskLow}}
		},
		"a limit of 0 trades": func(p *core.Params, _ *core.Observation) {
			p.Risk = guard.RiskLimits{MaxPositionTicks: 1, MaxDrawdownBps: 1}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, ownStrategy())
			for range 5 {
				o := w.observe("100")
				o.Proposal = wants(core.Long)
				block(&w.params, &o)
				if d := w.tick(o); d.Action != nil {
					t.Fatalf("expected no action, found %+v", d.Action)
				}
			}
		})
	}
}

func TestTradesOfADayAreLimited(t *testing.T) {
	p := ownStrategy()
	p.Risk.MaxTradesPerDay = 2
	w := newWorld(t, p)
	w.ms = 1_700_000_000_000
	buys := func() (n int) {
		for i := range 30 {
			o := w.observe("100")
			o.Proposal = wants(core.Long)
			if i%2 == 1 {
				o.Proposal = wants(core.Flat)
			}
			if d := w.tick(o); d.Action != nil {
				if d.Action.Side == core.Buy {
					n++
				}
				w.settle(core.Filled, one)
			}
		}
		return n
	}
	if n := buys(); n != 2 || w.state.Position.Qty != 0 {
		t.Fatalf("expected 2 trades and nothing held, found %d, holding %s", n, w.state.Position.Qty)
	}
	w.ms -= day
	if n := buys(); n != 0 {
		t.Fatalf("the clock is set back: expected no trade, found %d", n)
	}
	w.ms += day
	if n := buys(); n != 2 {
		t.Fatalf("the next day: expected 2 trades, found %d", n)
	}
}

const day = 24 * 60 * 60 * 1000 // in milliseconds

func TestEachTickIsExplained(t *testing.T) {
	p := ownStrategy()
	p.CooldownTicks = 4
	w := newWorld(t, p)
	var lines []string
	for _, c := range []*core.Proposal{
		wants(core.Keep), {Want: core.Long, Why: "ema crossed"}, wants(core.Keep), wants(core.Flat), wants(core.Long),
		{Missing: "no response within 1s"},
	} {
		o := w.observe("100")
		o.Proposal = c
		d := w.tick(o)
		tick := core.NewTick(&o, &w.verdicts, &w.state, &d)
		lines = append(lines, explain.Tick(&tick))
		if d.Action != nil {
			w.settle(core.Filled, one)
		}
	}
	for i, want := range []string{
		"tick 1: The strategy requested no change. Nothing is held.",
		"tick 2: The strategy wanted to buy (“ema crossed”). Ordered a buy of 1 at up to 100.1.",
		"tick 3: The strategy requested no change. Holding 1.",
		"tick 4: The strategy wanted no position. " +
			"Ordered a sell of 1 at 99.9 or more, because the strategy asked to sell.",
		"tick 5: The strategy wanted to buy. " +
			"Not buying, because the cooldown after the last sale has 4 ticks left (Cooldown).",
		"tick 6: There was no proposal (no response within 1s). Nothing is held.",
	} {
		if lines[i] != want {
			t.Errorf("expected %q,\nfound    %q", want, lines[i])
		}
	}
}

// TestPushedProposalsHaveOneWinner gives the core what came between two ticks.
func TestPushedProposalsHaveOneWinner(t *testing.T) {
	for name, c := range map[string]struct {
		pushed  []core.Proposal
		want    core.Want
		counted string
	}{
		"the newest": {[]core.Proposal{*pushed(core.Keep, "a"), *pushed(core.Long, "b")},
			core.Long, "b"},
		"a newer keep takes nothing": {[]core.Proposal{*pushed(core.Long, "a"), *pushed(core.Keep, "b")},
			core.Long, "a"},
		"a flat before a long": {[]core.Proposal{*pushed(core.Flat, "a"), *pushed(core.Long, "b")},
			core.Flat, "a"},
		"a flat before a keep": {[]core.Proposal{*pushed(core.Flat, "a"), *pushed(core.Keep, "b")},
			core.Flat, "a"},
		"a flat after a long": {[]core.Proposal{*pushed(core.Long, "a"), *pushed(core.Flat, "b")},
			core.Flat, "b"},
		"none that was taken up": {[]core.Proposal{*pushed(core.Long, "old"), *pushed(core.Flat, "older")},
			core.Keep, ""},
		"a new one before an old": {[]core.Proposal{*pushed(core.Long, "a"), *pushed(core.Flat, "old")},
			core.Long, "a"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, ownStrategy())
			o := w.observe("100")
			o.Pushed = []core.Proposal{*pushed(core.Keep, "older"), *pushed(core.Keep, "old")}
			w.tick(o)
			o = w.observe("100")
			o.Pushed = c.pushed
			if f := core.Assess(&w.params, &w.state, &o); f.Want != c.want || f.Counted != c.counted {
				t.Errorf("expected %s by %q, found %s by %q (%s)", c.want, c.counted, f.Want, f.Counted, f.WantWhy)
			}
		})
	}
}

// TestFlatThatComesWhileAnOrderIsOpenIsNotLost: an alert comes once.
func TestFlatThatComesWhileAnOrderIsOpenIsNotLost(t *testing.T) {
	w := newWorld(t, ownStrategy())
	push := func(all ...core.Proposal) core.Decision {
		o := w.observe("100")
		o.Pushed = all
		return w.tick(o)
	}
	if d := push(*pushed(core.Long, "a")); d.Action == nil || d.Action.Side != core.Buy {
		t.Fatalf("expected a buy, found %+v, denied %q", d.Action, d.Denied)
	}
	push(*pushed(core.Flat, "b"))
	push()
	w.settle(core.Filled, one)
	if d := push(*pushed(core.Keep, "c")); d.Facts.Want != core.Flat || d.Action == nil || d.Action.Side != core.Sell {
		t.Fatalf("expected the sell that the flat asked for, found the target %s, %+v, denied %q",
			d.Facts.Want, d.Action, d.Denied)
	}
	w.settle(core.Filled, one)
	if push(); w.state.Strategy.Exiting {
		t.Error("nothing is held, and the flat still counts")
	}
}

// An inbox is silent at most ticks. The program that replaces it must not inherit that count.
func TestMissedResponsesOutliveARestartButNotAnEdit(t *testing.T) {
	before := core.State{Config: "inbox", Strategy: core.StrategyState{Silent: 500}}
	for config, want := range map[string]uint64{"inbox": 500, "program": 0} {
		after := core.ApplyBoot(before, &core.Boot{Config: config, Params: ownStrategy()})
		if after.Strategy.Silent != want {
			t.Errorf("%s: expected %d missed responses, found %d", config, want, after.Strategy.Silent)
		}
	}
}

func TestBuiltInSignalLastsWhileItsBuyAwaitsApproval(t *testing.T) {
	p := testParams()
	p.Approval.TimeoutMS = 60_000
	w := newWorld(t, p)
	for leftMS, want := range map[int64]bool{1: true, 0: false} {
		o := w.observe("100")
		w.state.Request = &core.BuyRequest{ID: "a", Qty: one, Ask: 100 * one, Expires: o.MS + leftMS}
		if f, _ := w.assess(&o); f.WantsEntry() != want {
			t.Errorf("%d ms before the expiry: want the signal to be %t, got %+v", leftMS, want, f.Market)
		}
	}
}

// A strategy may repeat its signal at every tick, but each pushed long is a new decision.
func TestDenialSilencesARepeatedSignalButNoPushedOne(t *testing.T) {
	for _, pushed := range []bool{false, true} {
		w := newWorld(t, ownStrategy())
		w.params.Approval.TimeoutMS = 60_000
		w.tick(w.observe("100"))
		o := w.observe("100")
		o.RequestID = "0123456789ab"
		w.state.DeniedUntil = o.MS + 60_000
		if pushed {
			o.Pushed = []core.Proposal{{Want: core.Long, ID: "new"}}
		} else {
			o.Proposal = &core.Proposal{Want: core.Long}
		}
		w.tick(o)
		if asks := w.state.Request != nil; asks != pushed {
			t.Errorf("pushed %t: want a request to be %t, got %+v", pushed, pushed, w.state.Request)
		}
	}
}
