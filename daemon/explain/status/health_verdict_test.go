package status_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func TestVerdictIsAnAlarmOnlyIfTheUserMustAct(t *testing.T) {
	held := v1alpha1.PositionReport{Quantity: "2"}
	blocks := func(codes ...string) (all []v1alpha1.Block) {
		for _, code := range codes {
			all = append(all, v1alpha1.Block{Code: code, Kind: v1alpha1.BlockLimit, Message: "why", Remedy: "fix it"})
		}
		return all
	}
	soon := metav1.NewTime(noon.Add(time.Hour))
	lost := losses("28.4", "140", "0", "1.6", time.Hour)
	// Each key is the beginning of the level, the headline, the action and the text.
	for want, r := range map[string]v1alpha1.Report{
		"ok|Holding 2 ETH|Nothing to do|":       {Position: held},
		"ok|No position|Nothing to do|":         {},
		"ok|No position|Read the warnings":      {Preflight: v1alpha1.PreflightWarning},
		"ok|Waiting for the result of an order": {OpenIntent: true},
		"ok|Approved|Nothing to do|":            {BuyRequest: &v1alpha1.BuyRequest{Approved: true}},
		"ask|Buy 200 USD of ETH?|Your approval is needed by 14:00 CET: approve 3f9c|": {
			BuyRequest: &v1alpha1.BuyRequest{ID: "3f9c", Quantity: "2", Price: "100", WorstPrice: "101", Expires: soon},
		},
		"held|Not buying|Fix it: resume|Why (Paused).":            {Blocks: blocks("Paused")},
		"held|Not buying|Nothing to do|Why (KillSwitch). Fix it.": {Blocks: blocks("KillSwitch")},
		"held|No buys for now|":                                   {Blocks: blocks("MaxTradesPerDay")},
		"held|Not running|":                                       {Phase: v1alpha1.PhaseStopped},
		"held|No buys until 14:00 CET|Nothing to do|28.40 of 30 USD of the daily loss limit is used (MaxDailyLoss). " +
			"That leaves 1.60 USD, too little for another trade. Earlier gains do not raise the limit.": {
			Losses: lost, Blocks: blocks("MaxDailyLoss"),
			Position: v1alpha1.PositionReport{PnLToday: "1"},
		},
		"bad|Total loss limit reached|Trading has stopped. Review the trades: trades|140 USD lost": {
			Losses: lost, Blocks: blocks("MaxTotalLoss"),
		},
		"bad|Holding a position with too few price sources|Fix it|Why (StalePrices). It is kept.": {
			Position: held, Blocks: blocks("StalePrices"), OutagePlan: "it is kept",
		},
		"held|Not buying|Fix it: resume|Why (Paused). The position is still sold if the price falls to 95 USD.": {
			Position: v1alpha1.PositionReport{Quantity: "2", StopPrice: "95"}, Blocks: blocks("Paused"),
		},
		"ok|Waiting after a sale|Nothing to do|An hour (Cooldown).": {
			Blocks: []v1alpha1.Block{{Code: "Cooldown", Kind: v1alpha1.BlockTrade, Message: "an hour"}},
		},
		"bad|Not buying|Fix it|Why (StalePrices).": {Losses: lost, Blocks: blocks("MaxDailyLoss", "StalePrices")},
		"bad|The agent gets no trading signals, because its strategy gets no candles": {
			Problems: []v1alpha1.Problem{{Code: "NoCandles"}},
		},
		"idle|Starting|":    {StrategyStarting: true},
		"warn|Starting|":    {StrategyStarting: true, StrategyWarning: "it exited"},
		"warn|No position|": {StrategyWarning: "it exited"},
		"bad|The agent gets no trading signals, because its strategy gives no valid response|Check the strategy": {
			Losses: lost, Blocks: blocks("MaxDailyLoss"), Problems: []v1alpha1.Problem{{Code: "StrategyDown"}},
		},
		"bad|Quarantined until you release the agent|Review the trades. Then release the agent: resume --incident q6": {
			Quarantine: v1alpha1.QuarantineReport{
				Active: true, Reason: "RiskHalted", Incident: "q6", Release: v1alpha1.ReleaseManual,
			},
			Blocks: blocks("Quarantined"),
		},
		"bad|Not buying after a fault|If this lasts, check those price sources": {
			Quarantine: v1alpha1.QuarantineReport{Active: true, Reason: "OracleStale"}, Blocks: blocks("Quarantined"),
		},
		"bad|No stop at the exchange|": {
			Position: held, ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone},
		},
		"bad|The position is unknown|If this lasts, check the network": {
			ExchangeStop:    &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking, OrderID: "3f9c"},
			UnresolvedOrder: &v1alpha1.UnresolvedOrder{ID: "3f9c", LastError: "status 503"},
		},
		"bad|The agent neither": {Phase: v1alpha1.PhaseHalted, Message: "the disk is full"},
		"bad|Trying to sell|":   {Position: v1alpha1.PositionReport{Quantity: "2", ExitPending: true}},
	} {
		r.Healthy = true
		r.Phase = cmp.Or(r.Phase, v1alpha1.PhaseRunning)
		r.Position.Quantity = cmp.Or(r.Position.Quantity, "0")
		v := status.Judge(&status.Situation{
			Units: explain.UnitsOf("ETH/USD"), Report: &r, Now: noon.In(time.FixedZone("CET", 3600)),
			Command: func(name string, args ...string) string {
				return strings.Join(append([]string{name}, args...), " ")
			},
		})
		plain.Check(t, v.Headline+"\n"+v.Action+"\n"+v.Text)
		got := fmt.Sprintf("%s|%s|%s|%s", v.Level, v.Headline, v.NextStep(), v.Text)
		if !strings.HasPrefix(got, want) || v.MustAct() != (v.Level == "bad" || v.Level == "ask") {
			t.Errorf("want %s, got %s", want, got)
		}
	}
}

func TestOutageShowsBeforeTheNextTick(t *testing.T) {
	r := &v1alpha1.Report{
		Phase: v1alpha1.PhaseRunning, Healthy: true, OracleFresh: true,
		OutagePlan: "the agent sells the position at once",
		Position:   v1alpha1.PositionReport{Quantity: "1"},
	}
	if got := status.Judge(&status.Situation{Report: r}); !got.MustAct() || !strings.Contains(got.Text, "sells") {
		t.Errorf("want an alarm that announces the sale, got %+v", got)
	}
}
