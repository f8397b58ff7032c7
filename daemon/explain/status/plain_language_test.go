package status_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

// These inputs break the rules of package plain, unless a sentence rounds them or sets them apart.
const rawError = "get: dial tcp: refused"

var (
	eth      = explain.UnitsOf("ETH/USD")
	quantity = fixed.MustParse("1.828136555")
	price    = fixed.MustParse("2977.9")
	sum      = fixed.MustParse("0.183742")
)

// list collects distinct lines.
type list []string

func (l *list) add(lines ...string) {
	for _, line := range lines {
		if !slices.Contains(*l, line) {
			*l = append(*l, line)
		}
	}
}

func TestEverySentenceIsPlain(t *testing.T) {
	var l list
	l.addReasons(t)
	l.addAnomalies()
	l.addTicks()
	l.addOrders()
	l.addStatus()
	text := strings.Join(l, "\n")[1:] + "\n"
	plain.Check(t, text)
	golden.Compare(t, "testdata/sentences.txt", text)
}

// longTick returns a tick whose strategy wants to buy, with the arguments of the reason codes.
func longTick() *core.Tick {
	t := &core.Tick{
		Tick:  7,
		Obs:   &core.Observation{Proposal: &core.Proposal{Want: core.Long}, Reconciling: "exit 5e1f"},
		Facts: &core.Facts{Want: core.Long, CooldownLeft: 4, EchoLeft: 1, Equity: sum, BuyQty: quantity},
	}
	t.Obs.Account = core.Account{Quote: sum, Lot: core.Lot{MinQty: 2 * fixed.One}}
	t.Facts.WidestStopBps = 400
	t.Facts.StopSource = core.FromStopLoss
	t.Facts.Affordable = true
	t.Facts.Fresh.OK = true
	t.Facts.Risk.OK = true
	return t
}

func anomaly(code core.AnomalyCode, cause reason.Code) *core.Anomaly {
	return &core.Anomaly{Code: code, Reason: cause, Detail: rawError, Args: core.Args{
		Name: "03", Exit: reason.StopLoss, Side: core.Buy, Qty: quantity, Found: fixed.One, Price: price,
		Reference: price / 2, Limit: price - fixed.One, Count: 1, Total: 3, Measured: 2500, Threshold: 2,
	}}
}

// addReasons reads the codes from the source, so that a new one cannot be left out.
func (l *list) addReasons(t *testing.T) {
	t.Helper()
	source, err := os.ReadFile("../../core/reason/reason.go")
	if err != nil {
		t.Fatal(err)
	}
	tick := longTick()
	tick.Quarantine = core.Quarantine{Active: true, Reason: core.PriceMove}
	tick.Obs.Closed = "outside trading hours, which begin at 07:00"
	tick.Obs.Account.Err = rawError
	tick.Obs.Account.MarketStatus = "cancel_only"
	tick.Obs.Pushed = []core.Proposal{{ID: "a"}}
	tick.Facts.Risk.Reason = reason.NoEquity
	declaration := regexp.MustCompile(`Code = "(\w+)"`)
	l.add("\n# Reason codes")
	for group := range strings.SplitSeq(string(source), "\n)") {
		for _, found := range declaration.FindAllStringSubmatch(group, -1) {
			code := reason.Code(found[1])
			text := eth.InTick(code, tick)
			if strings.Contains(group, "checks failed") || strings.Contains(group, "several possible causes") {
				a := anomaly(core.SettlementMismatch, code) // its message is that of its cause
				a.Detail = "timeout"
				text = eth.Anomaly(a)
			}
			l.add(fmt.Sprintf("(%s) %s", code, text))
		}
	}
}

func (l *list) addAnomalies() {
	causes := map[core.AnomalyCode]reason.Code{
		core.ClockSkew:           reason.VenueClockSkew,
		core.GuardError:          reason.Overflow,
		core.WitnessDisagreement: reason.GuardPassedSpecFailed,
		core.InvariantBroken:     reason.ExitIgnored,
		core.PreTradeDenied:      reason.Cooldown,
		core.SettlementMismatch:  reason.OutsidePriceBand,
		core.ReplayAlert:         reason.DuplicateOrder,
		core.PositionMismatch:    reason.KernelNotHolding,
	}
	l.add("\n# Anomalies")
	for _, code := range core.Codes() {
		l.add(fmt.Sprintf("(%s) %s", code, explain.Meaning(code)), "  "+eth.Anomaly(anomaly(code, causes[code])))
	}
}

func (l *list) addTicks() {
	order := func(side core.Side, cause reason.Code) *core.Action {
		a := &core.Action{Side: side, Qty: quantity, Limit: price, Reason: cause}
		a.Reserve.Amount = sum
		return a
	}
	ms := noon.UnixMilli()
	rule := func(v rules.Verdict) func(*core.Tick) {
		return func(t *core.Tick) { t.Blocked = reason.OwnerRule; t.Facts.Rules = []rules.Verdict{v} }
	}
	proposal := func(p core.Proposal) func(*core.Tick) {
		return func(t *core.Tick) { t.Facts.Want = core.Keep; t.Obs.Proposal = &p }
	}
	overLimit := func(limit, first reason.Code) func(*core.Tick) {
		return func(t *core.Tick) {
			t.Facts.Want = core.Flat
			t.Facts.WantWhy = reason.StoppedOut
			t.Facts.Risk.NoEntry = limit
			t.Blocked = first
		}
	}
	spent := describe(losses("28.4", "140", "0", "1.6", 125*time.Minute))
	l.add("\n# Ticks")
	for _, edit := range []func(*core.Tick){
		func(*core.Tick) {},
		proposal(core.Proposal{Missing: core.NothingPushed}),
		proposal(core.Proposal{Missing: rawError}),
		proposal(core.Proposal{Want: core.Keep, Stop: price, Why: "rsi: 70", Ignored: "size: no buy"}),
		func(t *core.Tick) { t.Obs.Proposal = nil; t.Position = quantity },
		func(t *core.Tick) { t.Obs.Unlock = true; t.Facts.Want = core.Keep },
		func(t *core.Tick) { t.Facts.Want = "" },
		func(t *core.Tick) { t.Facts.Want = ""; t.Facts.Market.Warm = true },
		func(t *core.Tick) { t.Facts.Want = ""; t.Position = quantity },
		func(t *core.Tick) { t.Act = order(core.Buy, ""); t.Facts.Cut = true },
		func(t *core.Tick) { t.Act = order(core.Buy, ""); t.Facts.Approved = "f370f75ab1f6" },
		func(t *core.Tick) { t.Act = order(core.Sell, reason.StopLoss) },
		func(t *core.Tick) { t.Act = order(core.Sell, reason.FailureEcho) },
		func(t *core.Tick) {
			t.Act = order(core.Sell, reason.FailureEcho)
			t.Anomalies = []core.Anomaly{*anomaly(core.BalanceLow, "")}
		},
		func(t *core.Tick) { t.Act = order(core.Burn, "") },
		func(t *core.Tick) { t.Cancel = "3f9c" },
		func(t *core.Tick) { t.Cancel = "3f9c"; t.Exit = reason.TakeProfit },
		func(t *core.Tick) { t.Position = quantity; t.Exit = reason.StopLoss; t.Denied = reason.BidTooLow },
		func(t *core.Tick) { t.Position = quantity; t.Obs.Account.Err = rawError },
		func(t *core.Tick) {
			t.Obs.Unresolved = &core.UnresolvedOrder{Side: core.Buy, ID: "3f9c", Err: rawError}
		},
		func(t *core.Tick) { t.Request = &core.BuyRequest{Qty: quantity, Ask: price, Expires: ms} },
		func(t *core.Tick) { t.Request = &core.BuyRequest{Ask: price, Expires: ms, Approved: true} },
		func(t *core.Tick) { t.Facts.DeniedUntil = ms },
		func(t *core.Tick) { t.NoVerdict = rawError },
		func(t *core.Tick) {
			t.Blocked = reason.Warning
			t.Facts.Warnings = []core.Anomaly{*anomaly(core.DiskLow, "")}
		},
		func(t *core.Tick) {
			t.Blocked = reason.StalePrices
			t.Facts.Fresh = guard.FreshnessResult{Reason: reason.NoFreshSource}
			t.Obs.Quotes = []guard.Quote{{Source: "kraken", Err: rawError}}
		},
		overLimit(reason.MaxDailyLoss, reason.Cooldown),
		overLimit(reason.MaxTotalLoss, reason.MaxTotalLoss),
		overLimit(reason.MaxDailyLoss, reason.LeaseAtRisk),
		rule(rules.Verdict{Name: "two-losses", Since: ms, Until: ms + 3_600_000, Because: "lost"}),
		rule(rules.Verdict{Name: "two-losses", Blind: true, Until: ms}),
		rule(rules.Verdict{Name: "two-losses", Blind: true}),
	} {
		t := longTick()
		edit(t)
		l.add(eth.TickWithLosses(t, spent.NotBuying).String())
	}
	for _, s := range []core.Step{
		{Act: &core.Action{Qty: quantity, Trigger: price}},
		{Began: true, Price: price, Act: order(core.Sell, reason.TrailingStop)},
		{Cancel: "3f9c"},
		{Cancel: "3f9c", Exit: reason.Flatten},
		{Position: quantity, Exit: reason.StalePrices},
	} {
		l.add(eth.Step(&s).String())
	}
}

func (l *list) addOrders() {
	fills := []core.Fill{{Qty: quantity, Price: price}}
	l.add("\n# Orders")
	for _, o := range []core.Outcome{
		{Side: core.Buy, Result: core.Partial, Fills: fills},
		{Side: core.Buy, Result: core.Cancelled, Reason: "expired"},
		{Side: core.Buy, Result: core.Cancelled, Reason: "not sent: not archived", NotSent: true},
		{Side: core.Buy, Result: core.Rejected, Reason: rawError},
		{Side: core.Buy, Result: core.Ambiguous, Reason: rawError},
		{Side: core.Buy, Result: core.NotFound},
		{Side: core.Sell, Result: core.Dust},
		{Side: core.Sell, Result: core.Pending, Stop: true},
		{Side: core.Sell, Result: core.Cancelled, Stop: true},
		{Side: core.Sell, Result: core.Filled, Stop: true, Fills: fills},
	} {
		l.add(eth.Outcome(&o))
	}
}

func (l *list) addStatus() {
	l.add("\n# Status")
	qty := quantity.String()
	at := price.String()
	past := metav1.NewTime(noon.Add(-time.Minute))
	soon := metav1.NewTime(noon.Add(time.Minute))
	for _, a := range []status.Agent{
		{
			Position: v1alpha1.PositionReport{
				Quantity: qty, Cost: "5444.0078", Value: "5443.4", StopPrice: at, ExitPending: true,
				PnL: "-0.6", PnLToday: "-0.6", RealizedPnL: "0.183742", MarkTime: past,
			},
			Mark: v1alpha1.MarkReport{Price: at, IgnoredBid: "390"},
			ExchangeStop: &v1alpha1.ExchangeStopReport{
				State: v1alpha1.ExchangeStopWorking, Quantity: qty, Trigger: at, OrderID: "3f9c",
			},
			Capital: "6000",
			Losses:  losses("0.1", "-0.456", "29.72379", "0.17621", time.Hour),
		},
		{
			Position:     v1alpha1.PositionReport{Quantity: v1alpha1.QuantityUnknown, LastKnownQuantity: qty},
			ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone},
			UnresolvedOrder: &v1alpha1.UnresolvedOrder{
				ID: "3f9c", Side: "buy", Quantity: qty, Since: past, LastError: rawError,
			},
			Quarantine: &v1alpha1.QuarantineStatus{Incident: "q7", Reason: "RiskHalted", Release: "Manual"},
			Archive:    &v1alpha1.ArchiveReport{PendingRecords: 3, PendingSince: past, Error: rawError},
			Incident:   "m3",
		},
		{BuyRequest: &v1alpha1.BuyRequest{
			ID: "a1", Quantity: qty, Price: at, WorstPrice: "2990", Expires: soon, Reason: "court ruling tomorrow",
		}},
	} {
		a.Market = "ETH/USD"
		a.Command = func(name string, args ...string) string {
			return strings.Join(append([]string{"taud", name}, args...), " ")
		}
		l.add("Running" + a.Caveat())
		for _, row := range status.Rows(&a, noon) {
			l.add(row.String())
		}
	}
}
