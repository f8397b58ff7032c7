package core_test

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

var someRules, _ = rules.Compile([]rules.Source{
	{Name: "held", When: "holding", For: "1h"},
	{Name: "loser", When: "gain <= -1%", Exit: true},
	{Name: "old", When: "held >= 3s", Exit: true},
}, &rules.Agent{TickMS: 1000})

func TestRuleOrdersAnExitAndIsNamed(t *testing.T) {
	p := testParams()
	p.OwnerRules = someRules[:2]
	w := newWorld(t, p)
	w.enter()
	if d := w.tick(w.observe("99.01")); d.Action != nil {
		t.Fatalf("want no order above -1 %%, got %+v", d.Action)
	}
	if found := core.CheckReading(&p, &w.state, new(w.observe("99")).Reading()); found.Breach {
		t.Error("want no rule to run between ticks")
	}
	d := w.tick(w.observe("99"))
	wantAction(t, d, core.Sell, false, reason.OwnerRule)
	if d.Action.Rule != "loser" {
		t.Errorf("want the rule loser, got %q", d.Action.Rule)
	}
	w.settle(core.Filled, one)
	for range 10 {
		d = w.tick(w.observe("99"))
	}
	if d.Blocked != reason.OwnerRule || d.Facts.Rules[0].Name != "held" {
		t.Errorf("want the rule held to block, got %q and %+v", d.Blocked, d.Facts.Rules)
	}
}

func TestNoRuleDelaysAnExit(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		p := testParams()
		p.Risk.Stops.LossBps = 200
		plain := newWorld(t, p)
		plain.enter()
		ruled := *plain
		ruled.specs = newWorld(t, p).specs
		if err := ruled.specs.Restore(ruled.state.Words); err != nil {
			r.Fatal(err)
		}
		ruled.params.OwnerRules = rapid.SliceOfN(rapid.SampledFrom(someRules), 1, 3).Draw(r, "rules")
		for plain.state.Exit == "" && ruled.state.Exit == "" {
			o := plain.observe(rapid.SampledFrom([]string{"100", "99.5", "99", "97", "102", ""}).Draw(r, "price"))
			want := plain.tick(o).Action
			got := ruled.tick(o).Action
			if want != nil && (got == nil || got.Qty != want.Qty || got.Limit > want.Limit) {
				r.Fatalf("want %+v, got %+v", want, got)
			}
		}
	})
}

func TestJournalHasOneEventForEachEndOfATrade(t *testing.T) {
	s := open(core.Buy, "2", "100")
	book := func(ms int64, side core.Side, result core.Result, f core.Fill) {
		out := outcomeOf(side, result, "0", f)
		out.MS = ms
		var err error
		s, err = core.ApplyOutcome(s, out)
		if err != nil {
			t.Fatal(err)
		}
	}
	book(10, core.Buy, core.Pending, fill("1", "100", "0"))
	book(20, core.Buy, core.Filled, fill("1", "100", "0"))
	s.Open = open(core.Sell, "2", "90").Open
	s.Open.Trigger = 95 * one
	s.Open.Reason = reason.StopLoss
	book(30, core.Sell, core.Pending, fill("1.5", "94", "0"))
	book(40, core.Sell, core.Filled, fill("0.5", "98", "0"))
	want := []rules.Event{
		{MS: 10, Kind: rules.Bought},
		{MS: 40, Kind: rules.Lost | rules.Stopped, Profit: -10 * one, Gain: fixed.MustParse("-0.05")},
	}
	if !reflect.DeepEqual(s.Journal.Events, want) {
		t.Errorf("want %+v, got %+v", want, s.Journal.Events)
	}
}

func TestPriceFallSellsOnlyAtAPriceWithAQuorum(t *testing.T) {
	p := testParams()
	p.Outage.GraceMS = 60_000
	p.OwnerRules, _ = rules.Compile([]rules.Source{{Name: "fell", When: "fall(price, 24h) >= 5%", Exit: true}},
		&rules.Agent{TickMS: 1000})
	for name, c := range map[string]struct {
		prices [3]fixed.Value
		edited bool
		want   reason.Code
	}{
		"a quorum":              {prices: [3]fixed.Value{94, 94, 100}, want: reason.OwnerRule},
		"one low source":        {prices: [3]fixed.Value{90, 100, 100}},
		"one high source":       {prices: [3]fixed.Value{200, 100, 100}},
		"one low source alone":  {prices: [3]fixed.Value{90}},
		"one high source alone": {prices: [3]fixed.Value{200}},
		"no source":             {},
		"unconfirmed sources":   {prices: [3]fixed.Value{94, 94, 94}, edited: true},
	} {
		w := newWorld(t, p)
		w.enter()
		o := w.observe("100")
		o.SourcesUnconfirmed = c.edited
		for i, price := range c.prices {
			o.Quotes[i].Price = price * one
		}
		w.tick(o)
		w.tick(w.observe("100"))
		if w.state.Exit != c.want {
			t.Errorf("%s: want the exit %q, got %q", name, c.want, w.state.Exit)
		}
	}
}

func TestPriceRuleSellsDespiteAStrictQuorum(t *testing.T) {
	p := ownStrategy()
	p.Outage.GraceMS = 1 << 40
	falls := rules.Source{Name: "falls", When: "fall(price, 1h) >= 1%", Exit: true}
	p.OwnerRules, _ = rules.Compile([]rules.Source{falls}, &rules.Agent{TickMS: 1000})
	for _, c := range []struct {
		prices, bid string
		sells       bool
	}{
		{"99 99 99", "99", true},
		{"99 99 -", "99", true},
		{"99 - -", "99", false},
		{"90 100 -", "100", false},
		{"100 100 -", "99", false},
	} {
		w := holder(t, p)
		w.tick(w.observe("100"))
		if got := w.tick(w.observeSources(3, c.prices, c.bid)).Action; (got != nil) != c.sells {
			t.Errorf("%+v: got the order %+v", c, got)
		}
	}
}
