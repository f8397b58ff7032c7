package explain_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestLossLimitRefusesOnlyABuyThatWasWanted(t *testing.T) {
	for want, sentence := range map[core.Want]string{
		core.Long: "tick 0: The strategy wanted to buy. " +
			"Not buying, because the daily loss limit has too little left for a buy (MaxDailyLoss).",
		core.Flat: "tick 0: The strategy wanted no position. Nothing is held.",
		core.Keep: "tick 0: The strategy requested no change. Nothing is held.",
	} {
		facts := core.Facts{Want: want, Affordable: true, Cut: true}
		facts.Fresh.OK = true
		facts.Risk.OK = true
		obs := core.Observation{Proposal: &core.Proposal{Want: want}}
		tick := core.Tick{Obs: &obs, Facts: &facts, Blocked: reason.MaxDailyLoss}
		if got := explain.Tick(&tick); got != sentence || (explain.Refusal(&tick) != "") != (want == core.Long) {
			t.Errorf("expected %q, found %q and the refusal %q", sentence, got, explain.Refusal(&tick))
		}
	}
}

func TestCooldownDoesNotHideALimitThatOutlastsIt(t *testing.T) {
	facts := core.Facts{Want: core.Long, CooldownLeft: 3}
	facts.Risk.NoEntry = reason.Paused
	obs := core.Observation{Proposal: &core.Proposal{Want: core.Long}}
	tick := core.Tick{Obs: &obs, Facts: &facts, Blocked: reason.Cooldown}
	const want = "the agent is paused"
	if got := explain.Refusal(&tick); got != want {
		t.Errorf("want the refusal %q, got %q", want, got)
	}
	if got := explain.Tick(&tick); !strings.Contains(got, want) {
		t.Errorf("want an explanation with %q, got %q", want, got)
	}
}

func TestLongThatMCPDeniedIsShownAsABlockedBuy(t *testing.T) {
	const asked = "tick 0: The strategy asked to buy while buying was blocked, and was denied at once. "
	const limit = "the daily loss limit has too little left for a buy"
	const denied = explain.DeniedAtOnce + "1"
	for name, c := range map[string]struct {
		id            string
		blocked       reason.Code
		text, refusal string
	}{
		"the block lasts": {
			denied, reason.MaxDailyLoss, asked + "Not buying, because " + limit + " (MaxDailyLoss).", limit,
		},
		"the block has ended": {denied, "", asked + "Nothing is held.", ""},
		"an ordinary keep": {
			"1", reason.MaxDailyLoss, "tick 0: The strategy requested no change. Nothing is held.", "",
		},
	} {
		facts := core.Facts{Want: core.Keep, Counted: c.id, Affordable: true}
		facts.Fresh.OK = true
		facts.Risk.OK = true
		obs := core.Observation{Pushed: []core.Proposal{{Want: core.Keep, ID: c.id}}}
		tick := core.Tick{Obs: &obs, Facts: &facts, Blocked: c.blocked}
		if got := explain.Tick(&tick); got != c.text {
			t.Errorf("%s: want %q, got %q", name, c.text, got)
		}
		if got := explain.Refusal(&tick); got != c.refusal {
			t.Errorf("%s: want the refusal %q, got %q", name, c.refusal, got)
		}
	}
}

func TestQuarantineIsNotBlamedForABuyThatWasNotWanted(t *testing.T) {
	for want, sentence := range map[core.Want]string{
		core.Long: "The strategy wanted to buy. Not buying, because the agent is quarantined",
		core.Flat: "The strategy wanted no position. Nothing is held. A buy would be blocked, " +
			"because the agent is quarantined",
	} {
		obs := core.Observation{Proposal: &core.Proposal{Want: want}}
		tick := core.Tick{Obs: &obs, Facts: &core.Facts{Want: want}, Blocked: reason.Quarantined}
		tick.Quarantine.Active = true
		if got := explain.Tick(&tick); !strings.Contains(got, sentence) {
			t.Errorf("expected %q, found %q", sentence, got)
		}
	}
}

func TestBuyThatWasCutSaysToWhat(t *testing.T) {
	buy := core.Action{Side: core.Buy, Qty: fixed.MustParse("0.23"), Limit: 2000 * fixed.One}
	buy.Reserve.Amount = fixed.MustParse("29.99")
	const ordered = "Ordered a buy of 0.23 ETH at up to 2,000 USD"
	for want, c := range map[string]struct {
		cut  bool
		size fixed.Value
	}{
		ordered: {false, 0},
		"reduced to 460 USD so that its possible loss of 29.99 USD fits the loss limits": {true, 0},
		"worth 460 USD, which is the requested share of what the loss limits allow":      {true, fixed.One / 2},
	} {
		obs := core.Observation{Proposal: &core.Proposal{Want: core.Long, Size: c.size}}
		tick := core.Tick{Obs: &obs, Facts: &core.Facts{Cut: c.cut}, Act: &buy}
		if got := explain.UnitsOf("ETH/USD").Tick(&tick).Text(); !strings.HasSuffix(got, want+".") {
			t.Errorf("expected a sentence that ends in %q, found %q", want, got)
		}
	}
}

func TestSourceExplainsWhyAPriceIsExcluded(t *testing.T) {
	const now = 1_700_000_000_000
	limits := guard.FreshnessLimits{MaxAgeMS: []int64{1500}, MaxSkewMS: 2000}
	for want, q := range map[string]guard.Quote{
		"":                       {Price: 1, Published: now - 1500},
		"the reply was HTTP 500": {Err: "status: the reply was HTTP 500"},
		"no price":               {Published: now},

		"its price is 1.501 s old, and the limit is 1.5 s": {Price: 1, Published: now - 1501},
		"its price is dated 1.501 s ahead of our clock, and the limit is 1.5 s": {
			Price: 1, Published: now + 1501, Received: now,
		},
		"it responded too late, 1.9 s after the tick began, and the limit is 1.5 s": {
			Price: 1, Published: now + 1900, Received: now + 2000,
		},
		"its clock is 2.5 s ahead of ours, and the limit is 2 s": {
			Price: 1, Published: now, Server: now + 2500, Asked: now, Received: now,
		},
	} {
		var got string
		if faults := (explain.Units{}).SourceFaults(&limits, []guard.Quote{q}, now); faults != nil {
			got = faults[0].Failure
		}
		if got != want {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}

func TestAmountsAreRoundedForDisplay(t *testing.T) {
	for exact, want := range map[string]string{
		"0":                     "0",
		"100":                   "100",
		"100.1":                 "100.1",
		"100.803210432":         "100.803",
		"9598.21544":            "9,598.22",
		"999.9999":              "1,000",
		"1234567.891":           "1,234,567.89",
		"-0.000123456":          "-0.000123456",
		"0.123456789":           "0.123457",
		"-9223372036.854775807": "-9,223,372,036.85",
	} {
		a := core.Anomaly{Code: core.SlippageExceeded, Args: core.Args{Side: core.Buy, Price: fixed.MustParse(exact)}}
		if got := explain.Anomaly(&a); got != "a buy was filled at "+want+", beyond its limit of 0" {
			t.Errorf("%s: expected %s, found %q", exact, want, got)
		}
	}
}

func TestUnknownCodeIsShownAsItIs(t *testing.T) {
	r := explain.Reason("New")
	m := explain.Meaning("New")
	if r != "New" || m != "New" {
		t.Errorf("expected the code itself, found %q and %q", r, m)
	}
}

func TestTickNamesItsWarnings(t *testing.T) {
	facts := core.Facts{Want: core.Keep, Warnings: []core.Anomaly{{Code: core.DiskLow, Detail: "3 MiB free"}}}
	tick := core.Tick{Obs: &core.Observation{}, Facts: &facts, Position: fixed.One}
	why := explain.Tick(&tick)
	want := "Holding 1. Warning DiskLow: the ledger's disk is nearly full or does not respond (3 MiB free)."
	if !strings.HasSuffix(why, want) {
		t.Errorf("expected a sentence that ends in %q, found %q", want, why)
	}
}

func TestLongOnAnOldCandleIsARefusalThatNamesTheNextChance(t *testing.T) {
	tick := core.Tick{Obs: &core.Observation{}, Facts: &core.Facts{Want: core.Keep, WantWhy: reason.StaleCandle}}
	if got := explain.Refusal(&tick); !strings.HasSuffix(got, "the next candle is the next chance") {
		t.Errorf("want the next chance, got %q", got)
	}
}

// MCP explains an outcome without its reason, which is untrusted.
func TestUnsentBuyIsNotBlamedOnItsLimitPrice(t *testing.T) {
	got := explain.Units{}.Outcome(&core.Outcome{Side: core.Buy, Result: core.Cancelled, NotSent: true})
	if want := "The buy ended unfilled."; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestTickCodeIgnoresAmountsButNotCauses(t *testing.T) {
	code := func(change func(*core.Tick)) string {
		tick := &core.Tick{
			Obs:     &core.Observation{Proposal: &core.Proposal{Want: core.Long, Why: "rsi 30"}},
			Facts:   &core.Facts{Want: core.Long, CooldownLeft: 2},
			Blocked: "Cooldown",
		}
		change(tick)
		return explain.Units{}.Tick(tick).Code
	}
	first := code(func(*core.Tick) {})
	for name, c := range map[string]struct {
		change func(*core.Tick)
		same   bool
	}{
		"a singular":     {func(k *core.Tick) { k.Facts.CooldownLeft = 1 }, true},
		"another figure": {func(k *core.Tick) { k.Obs.Proposal.Why = "rsi 29.5" }, true},
		"another reason": {func(k *core.Tick) { k.Obs.Proposal.Why = "news" }, false},
		"another block":  {func(k *core.Tick) { k.Blocked = "Paused" }, false},
		"a warning":      {func(k *core.Tick) { k.Facts.Warnings = []core.Anomaly{{Code: core.DiskLow}} }, false},
	} {
		if got := code(c.change); (got == first) != c.same {
			t.Errorf("%s: want the same code: %t, got %q and %q", name, c.same, first, got)
		}
	}
}

func TestSaleAfterSilenceIsNotAttributedToTheStrategy(t *testing.T) {
	for why, want := range map[reason.Code]string{
		"":                    "because the strategy asked to sell",
		reason.StrategySilent: "because the strategy missed too many responses in a row",
	} {
		tick := core.Tick{
			Obs:   &core.Observation{},
			Facts: &core.Facts{Want: core.Flat, WantWhy: why},
			Act:   &core.Action{Side: core.Sell, Reason: reason.StrategyFlat},
		}
		if got := explain.Tick(&tick); !strings.Contains(got, want) {
			t.Errorf("want an explanation with %q, got %q", want, got)
		}
	}
}

func TestTickThatBuysSaysThatTheSignalWantedTo(t *testing.T) {
	var facts core.Facts
	facts.Fresh.OK = true
	facts.Market.Warm = true
	facts.Market.BelowBand = true
	facts.Market.TrendUp = true
	facts.Market.VolumeHigh = true
	buy := core.Action{Side: core.Buy, Qty: fixed.One, Limit: 100 * fixed.One}
	const want = "tick 0: The signal wanted to buy. Ordered a buy of 1 at up to 100."
	for _, position := range []fixed.Value{0, fixed.One} {
		tick := core.Tick{Obs: &core.Observation{}, Facts: &facts, Act: &buy, Position: position}
		if got := explain.Tick(&tick); got != want {
			t.Errorf("with a position of %s: expected %q, found %q", position, want, got)
		}
	}
}
