package page

import (
	"cmp"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/report"
	words "github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func TestTheHeadlineIsGreenOnlyWhileAllIsKnownToBeWell(t *testing.T) {
	held := v1alpha1.PositionReport{Quantity: "2"}
	for want, r := range map[string]v1alpha1.Report{
		"good Trading. Holding 2 ETH.":               {Healthy: true, Position: held},
		"wait Starting. Waiting for the first tick.": {Tick: 7, Position: held},
		"warn Buy 200 USD of ETH?": {
			Healthy: true, BuyRequest: &v1alpha1.BuyRequest{ID: "3f9c", Quantity: "2", Price: "100", WorstPrice: "101"},
		},
		"warn In quarantine and not buying, because the drawdown limit is reached.": {
			Quarantine: v1alpha1.QuarantineReport{Active: true, Reason: "RiskHalted"},
			Blocks:     []v1alpha1.Block{{Code: "Quarantined", Kind: v1alpha1.BlockPause}},
		},
		"good Trading. No position.": {
			Healthy: true, Position: v1alpha1.PositionReport{Quantity: "0"},
		},
		"good Trading. Waiting for the result of an order.": {Healthy: true, OpenIntent: true},

		"wait Stopped.": {Phase: v1alpha1.PhaseStopped},
		"wait Approved. The price has moved, so it buys only if the price comes back.": {
			BuyRequest: &v1alpha1.BuyRequest{Approved: true},
		},
		"bad Halted, so it neither buys nor sells (write: disk: full).": {
			Phase: v1alpha1.PhaseHalted, Message: "write: disk: full",
		},
		"warn The strategy is down. It missed 3 responses in a row (dial: refused).": {
			StrategyOutage: &v1alpha1.StrategyOutage{Missed: 3, Detail: "dial: refused"},
		},
		"warn Not buying. It has lost 28.40 of its 30 USD for the day.": {
			Losses: &v1alpha1.LossReport{MaxLossPerDay: "30", LostInDay: "28.4"},
			Blocks: []v1alpha1.Block{{Code: "MaxDailyLoss", Kind: v1alpha1.BlockLimit}},
		},
		"warn Selling. It keeps trying until the position is sold.": {
			Healthy: true, Position: v1alpha1.PositionReport{Quantity: "2", ExitPending: true},
			Blocks: []v1alpha1.Block{{Code: "Flatten", Kind: v1alpha1.BlockPause}},
		},
	} {
		r.Phase = cmp.Or(r.Phase, v1alpha1.PhaseRunning)
		level, text := state(explain.UnitsOf("ETH/USD"), &report.Status{Report: &r})
		words.Check(t, text)
		if level+" "+text != want {
			t.Errorf("expected %q, found %s %q", want, level, text)
		}
	}
}

func TestNoEntryCheckPassesBeforeTheFirstTick(t *testing.T) {
	earlier := &core.Tick{Facts: &core.Facts{}, Obs: &core.Observation{}} // read from the ledger
	for _, c := range guards(explain.Units{}, earlier, &v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Tick: 7}) {
		if c.OK {
			t.Errorf("expected no check to pass, found %+v", c)
		}
	}
}

func TestThePageShowsCurrenciesAndRealMoney(t *testing.T) {
	for _, test := range []struct {
		options Options
		cards   []string
	}{
		{Options{Market: "ETH/USD", RealMoney: true}, []string{"unknown", "0 ETH", "0 USD"}},
		{Options{}, []string{"unknown", "0", "0"}},
	} {
		p := New(test.options)
		p.last = &core.Tick{Facts: &core.Facts{}, Obs: &core.Observation{}}
		c := p.contents(&report.Status{})
		var cards []string
		for _, card := range c.Cards {
			cards = append(cards, card.Value)
		}
		if !slices.Equal(cards, test.cards) || c.RealMoney != test.options.RealMoney {
			t.Errorf("expected %q and real money %t, found %q and %t",
				test.cards, test.options.RealMoney, cards, c.RealMoney)
		}
	}
}

func TestARefusalStaysOnThePageAndNamesItsLimitOrRule(t *testing.T) {
	p := New(Options{})
	tick := func(blocked reason.Code, f core.Facts) {
		p.tick(&core.Tick{Facts: &f, Obs: &core.Observation{}, Blocked: blocked})
	}
	daily := core.Facts{Want: core.Long}
	tick(reason.MaxDailyLoss, daily)
	tick(reason.OwnerRule, core.Facts{Want: core.Long, Rules: []rules.Verdict{{Name: "two-losses"}}})
	tick(reason.MaxDailyLoss, daily)
	tick(reason.Cooldown, core.Facts{Want: core.Long})
	tick(reason.Paused, core.Facts{Want: core.Keep})
	tick("", core.Facts{Want: core.Long})
	const tooLittle = "too little is left of the day's loss limit"
	want := []refusal{
		{tooLittle, 2, "1 Jan 00:00:00 UTC", "MaxDailyLoss"},
		{"rule two-losses fired at 1970-01-01 00:00 UTC", 1, "1 Jan 00:00:00 UTC", "OwnerRule/two-losses"},
	}
	if got := p.contents(&report.Status{}).Refusals; !slices.Equal(got, want) {
		t.Errorf("expected %v, found %v", want, got)
	}
}

func TestAPriceWithoutAQuorumIsUnknown(t *testing.T) {
	price := cards(explain.Units{}, &core.Tick{Facts: &core.Facts{}, Obs: &core.Observation{}}, nil)[0]
	if price.Value != "unknown" {
		t.Errorf("expected an unknown price, found %+v", price)
	}
}

func TestABuyThatWaitsForApprovalIsBlocked(t *testing.T) {
	r := &v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Healthy: true, BuyRequest: &v1alpha1.BuyRequest{ID: "3f9c"}}
	all := guards(explain.Units{}, &core.Tick{Facts: &core.Facts{}, Obs: &core.Observation{}}, r)
	if len(all) != 2 || all[0].Name != "Approval" || all[0].OK {
		t.Errorf("expected the approval to block, and the strategy's verdict, found %+v", all)
	}
}

func TestTheBarsShowWhatIsLostAndReserved(t *testing.T) {
	report := func(day, total, reserved string, blocks ...v1alpha1.Block) *v1alpha1.Report {
		return &v1alpha1.Report{Blocks: blocks, Losses: &v1alpha1.LossReport{
			MaxLossPerDay: "30", MaxTotalLoss: "150", LostInDay: day, LostInTotal: total, Reserved: reserved, Left: "0",
		}}
	}
	for _, c := range []struct {
		report *v1alpha1.Report
		want   []bar
	}{
		{nil, nil},
		{report("15", "75", "30"), []bar{
			{"15 of 30 lost in 24 hours", 50, 50, false}, {"75 of 150 lost in total", 50, 20, false},
		}},
		{report("45", "0", "0", v1alpha1.Block{Code: "MaxDailyLoss"}), []bar{
			{"45 of 30 lost in 24 hours", 100, 0, true}, {"0 of 150 lost in total", 0, 0, false},
		}},
	} {
		if got := lossesOf(explain.Units{}, c.report).Bars; !slices.Equal(got, c.want) {
			t.Errorf("expected %v, found %v", c.want, got)
		}
	}
}
