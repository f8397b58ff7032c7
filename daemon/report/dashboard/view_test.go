package dashboard

import (
	"cmp"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/report"
	words "github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func TestVerdictIsAnAlarmOnlyIfTheUserMustAct(t *testing.T) {
	held := v1alpha1.PositionReport{Quantity: "2"}
	daily := v1alpha1.Block{Code: "MaxDailyLoss", Kind: v1alpha1.BlockLimit}
	stale := v1alpha1.Block{Code: "StalePrices", Kind: v1alpha1.BlockLimit, Message: "no price", Remedy: "check it"}
	losses := &v1alpha1.LossReport{MaxLossPerDay: "30", MaxTotalLoss: "150", LostInDay: "28.4", LostInTotal: "140"}
	const atDailyLimit = "Not buying. Its closed trades are 28.40 USD below their best of the last 24 hours, " +
		"and a buy needs half of the 30 USD to be free."
	for want, r := range map[verdict]v1alpha1.Report{
		{good, "Trading. Holding 2 ETH.", nothingToDo}:      {Healthy: true, Position: held},
		{wait, "Starting. Waiting for the first tick.", ""}: {Tick: 7, Position: held},
		{warn, "Buy 200 USD of ETH?", "Approve or deny the buy."}: {
			Healthy: true, BuyRequest: &v1alpha1.BuyRequest{ID: "3f9c", Quantity: "2", Price: "100", WorstPrice: "101"},
		},
		{warn, "In quarantine and not buying, because the drawdown limit is reached.", "Review it."}: {
			Quarantine: v1alpha1.QuarantineReport{Active: true, Reason: "RiskHalted"},
			Blocks:     []v1alpha1.Block{{Code: "Quarantined", Kind: v1alpha1.BlockPause, Remedy: "review it"}},
		},
		{good, "Trading. No position.", nothingToDo}: {
			Healthy: true, Position: v1alpha1.PositionReport{Quantity: "0"},
		},
		{good, "Trading. No position.", "Read the warnings under “Checks before live trading”."}: {
			Healthy: true, Position: v1alpha1.PositionReport{Quantity: "0"}, Preflight: v1alpha1.PreflightWarning,
		},
		{good, "Trading. Waiting for the result of an order.", nothingToDo}: {Healthy: true, OpenIntent: true},
		{warn, "Holding 2 ETH without a stop at the exchange.",
			"Keep the daemon running, because only it guards the position now."}: {
			Healthy: true, Position: held, ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone},
		},
		{parked, "Not buying, because it is paused.", "To trade again, run taud resume."}: {
			Blocks: []v1alpha1.Block{{Code: "Paused", Kind: v1alpha1.BlockPause, Message: "it is paused"}},
		},
		{parked, "Stopped.", "Start the daemon to trade again."}: {Phase: v1alpha1.PhaseStopped},
		{wait, "Approved. The price has moved, so it buys only if the price comes back.", nothingToDo}: {
			BuyRequest: &v1alpha1.BuyRequest{Approved: true},
		},
		{bad, "Halted, so it neither buys nor sells (write: disk: full).",
			"Correct the cause. If you halted it, run taud resume."}: {
			Phase: v1alpha1.PhaseHalted, Message: "write: disk: full",
		},
		{warn, "The strategy is down. It missed 3 responses in a row (dial: refused).", "See the daemon's log."}: {
			StrategyOutage: &v1alpha1.StrategyOutage{Missed: 3, Detail: "dial: refused"},
		},
		{warn, "The strategy is down. It missed 4 responses in a row (exit 1).", seeLog}: {
			StrategyOutage: &v1alpha1.StrategyOutage{Missed: 4, Detail: "exit 1"}, Blocks: []v1alpha1.Block{daily},
		},
		{warn, "The exchange does not confirm the stop order, so the position is unknown.",
			"If that lasts, check the network, and look the order up at the exchange."}: {
			ExchangeStop:    &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking, OrderID: "3f9c"},
			UnresolvedOrder: &v1alpha1.UnresolvedOrder{ID: "3f9c", LastError: "status 503"},
		},
		{good, atDailyLimit, nothingToDo}:                 {Losses: losses, Blocks: []v1alpha1.Block{daily}},
		{warn, atDailyLimit, "Also, no price. Check it."}: {Losses: losses, Blocks: []v1alpha1.Block{daily, stale}},
		{parked, "Not buying. It has lost 140 of its 150 USD in total, which leaves too little for a buy.",
			"Raise it."}: {
			Losses: losses,
			Blocks: []v1alpha1.Block{{Code: "MaxTotalLoss", Kind: v1alpha1.BlockLimit, Remedy: "raise it"}},
		},
		{warn, "Selling. It keeps trying until the position is sold.", "If that lasts, run taud status."}: {
			Healthy: true, Position: v1alpha1.PositionReport{Quantity: "2", ExitPending: true},
			Blocks: []v1alpha1.Block{{Code: "Flatten", Kind: v1alpha1.BlockPause}},
		},
	} {
		r.Phase = cmp.Or(r.Phase, v1alpha1.PhaseRunning)
		got := verdictOf(explain.UnitsOf("ETH/USD"), &report.Status{Report: &r})
		words.Check(t, got.State+"\n"+got.Todo)
		if got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

var noon = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)

// holding returns an agent that paid 148 USD for coins that were worth 141 USD some time ago.
func holding(age time.Duration) report.Status {
	return report.Status{
		Name: "eth", Market: "ETH/USD", Equity: "488", Price: report.Price{Value: "2256", Time: noon.Add(-age)},
		Report: &v1alpha1.Report{
			Phase: v1alpha1.PhaseRunning, Healthy: true,
			Position: v1alpha1.PositionReport{
				Quantity: "0.0625", Cost: "148", Value: "141", PnL: "-12", PnLToday: "-9",
				MarkTime: metav1.NewTime(noon.Add(-age)),
			},
			Losses: &v1alpha1.LossReport{
				MaxLossPerDay: "20", MaxTotalLoss: "100", LostInDay: "2", LostInTotal: "5", Reserved: "12", Left: "6",
			},
		},
	}
}

func TestMoneyIsAtTheMarkAndNamesItsAge(t *testing.T) {
	want := &money{
		Equity: "488 USD",
		Old:    "Valued at a price that is 5 min old.",
		Facts: []fact{
			{"Today", "-9 USD", ""}, {"In total", "-12 USD", ""},
			{"Open trade", "-7 USD (-4.73 %)", "0.0625 ETH, worth 141 USD"}, {"Price", "2,256 USD", "5 min old"},
		},
		Risk:     "11 USD",
		RiskNote: "within the daily limit, and 88 USD within the total limit",
		Bars: []bar{
			{"2 of 20 USD lost in 24 hours, from the best result in that time", 10, 60},
			{"5 of 100 USD lost in total", 5, 12},
		},
		Gap: "What is open reserves 12 USD (hatched), and stands at -7 USD. " +
			"If the price gaps, all 141 USD can be lost.",
	}
	p := New(Options{Market: "ETH/USD"})
	if diff := gocmp.Diff(want, p.contents(new(holding(5*time.Minute)), noon).Money); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if got := p.contents(new(holding(time.Minute)), noon).Money; got.Old != "" || got.Facts[3].Small != "" {
		t.Errorf("want no age up to a minute, got %+v", got)
	}
}

func TestMoneyOfAnAgentThatIsNotReadyIsUnknown(t *testing.T) {
	s := holding(0)
	s.NotReady.Code = status.Halted
	got := New(Options{Market: "ETH/USD"}).contents(&s, noon).Money
	if got.Equity != "unknown" || got.Risk != "unknown" || got.Facts[2].Value != "unknown" || got.Bars != nil {
		t.Errorf("want unknown amounts and no bars, got %+v", got)
	}
}

func TestBarsNeverExceedTheirLimit(t *testing.T) {
	for want, got := range map[bar]bar{
		{"", 50, 50}: barOf("", "15", "30", "30"),
		{"", 100, 0}: barOf("", "45", "3", "30"),
		{"", 0, 10}:  barOf("", "-45", "3", "30"),
	} {
		if got != want {
			t.Errorf("want %v, got %v", want, got)
		}
	}
}
