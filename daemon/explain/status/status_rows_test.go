package status_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

func TestRows(t *testing.T) {
	type position = v1alpha1.PositionReport
	now := time.Date(2026, 12, 17, 13, 0, 0, 0, time.UTC)
	noStop := &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone}
	order := &v1alpha1.UnresolvedOrder{ID: "3f9c", Side: "buy", Quantity: "2", Since: metav1.NewTime(now)}
	stop := &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking, OrderID: "3f9c"}
	quarantine := func(reason string, release v1alpha1.ReleasePolicy) *v1alpha1.QuarantineStatus {
		return &v1alpha1.QuarantineStatus{Incident: "q7", Reason: reason, Release: release, SinceTick: 7}
	}
	request := func(expires time.Time, approved bool) *v1alpha1.BuyRequest {
		return &v1alpha1.BuyRequest{ID: "a1", Expires: metav1.NewTime(expires), Approved: approved}
	}
	const unguarded = "exchange stop  none: nothing guards the position while taud is down"
	for _, c := range []struct {
		name  string
		agent status.Agent
		line  string
		shown bool
	}{
		{"a pending exit", status.Agent{Position: position{ExitPending: true}},
			"exit pending   the agent keeps trying until the position is sold", true},
		{"a rule file", status.Agent{Specs: &v1alpha1.SpecsReport{
			RuleFileCount: new(int32(1)), RuleFiles: []v1alpha1.RuleFile{{Name: "a.tau", SHA256: "3f9c"}},
		}}, "rule file      a.tau sha256:3f9c", true},
		{"unreported rule files", status.Agent{Specs: &v1alpha1.SpecsReport{}}, "rule files     unknown", true},
		{"a dropped list", status.Agent{Specs: &v1alpha1.SpecsReport{RuleFileCount: new(int32(2))}},
			"rule files     unknown", true},
		{"no rule files", status.Agent{Specs: &v1alpha1.SpecsReport{RuleFileCount: new(int32)}}, "rule file", false},
		{"no rule files, in detail",
			status.Agent{Specs: &v1alpha1.SpecsReport{RuleFileCount: new(int32)}, Details: true},
			"rule files     none", true},
		{"no archive", status.Agent{}, "archive", false},
		{"an archive that has caught up", status.Agent{Archive: &v1alpha1.ArchiveReport{}},
			"archive        no record is waiting", true},
		{"an archive that lags", status.Agent{
			Archive: &v1alpha1.ArchiveReport{PendingRecords: 3, PendingSince: metav1.NewTime(now.Add(-time.Minute))},
		}, "archive        records waiting: 3, the oldest for 60 s", true},
		{"an archive that fails", status.Agent{Archive: &v1alpha1.ArchiveReport{Error: "no such bucket"}},
			"failing, so nothing is bought (no such bucket)", true},
		{"no pending exit", status.Agent{}, "exit pending", false},
		{"equity", status.Agent{Capital: "1000", Position: position{PnL: "-4.2"}}, "equity         995.80 USD", true},
		{"equity after a burn", status.Agent{Capital: "1000", Position: position{PnL: "12", Burned: "5"}},
			"equity         1,007 USD", true},
		{"equity without a PnL", status.Agent{Capital: "1000"}, "equity", false},
		{"equity without a capital", status.Agent{Position: position{PnL: "1"}}, "equity", false},
		{"a position without its stop", status.Agent{ExchangeStop: noStop, Position: position{Quantity: "1"}},
			unguarded, true},
		{"flat without a stop", status.Agent{ExchangeStop: noStop, Position: position{Quantity: "0"}},
			unguarded, false},
		{"last known as flat",
			status.Agent{ExchangeStop: noStop, Position: position{Quantity: "unknown", LastKnownQuantity: "0"}},
			unguarded, false},
		{"a confirmed stop", status.Agent{
			ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking, OrderID: "3f9c"},
			Position:     position{StopConfirmTime: metav1.NewTime(now.Add(-7 * time.Second))},
		}, "order 3f9c; confirmed 7 s ago", true},
		{"a remainder", status.Agent{Position: position{Remainder: "0.009"}}, "0.009 ETH, too little", true},
		{"no stop is configured", status.Agent{Position: position{Quantity: "1"}}, unguarded, false},
		{"an unresolved order", status.Agent{UnresolvedOrder: order}, "then run tool resolve 3f9c", true},
		{"an unresolved stop", status.Agent{UnresolvedOrder: order, ExchangeStop: stop}, "In place", false},
		{"an unresolved stop is named", status.Agent{UnresolvedOrder: order, ExchangeStop: stop},
			"unresolved     the exchange stop of 2 ETH", true},
		{"a slow exchange", status.Agent{
			UnresolvedOrder: order, Problems: []v1alpha1.Problem{{Code: string(fault.VenueSlow)}},
		}, "resolve 3f9c", false},
		{"a wrong key", status.Agent{UnresolvedOrder: order, AnotherAccount: true}, "resolve 3f9c", false},
		{"a request", status.Agent{BuyRequest: request(now.Add(time.Second), false)}, "tool approve a1", true},
		{"an approved request", status.Agent{BuyRequest: request(now.Add(time.Second), true)}, "tool approve", false},
		{"an expired request", status.Agent{BuyRequest: request(now, false)}, "request", false},
		{"a quarantine in words", status.Agent{Quarantine: quarantine("MaxDrawdown", "Manual"), Details: true},
			"quarantine     because the drawdown limit is reached (MaxDrawdown, at tick 7)", true},
		{"a manual release", status.Agent{Quarantine: quarantine("MaxDrawdown", "Manual")},
			"tool resume --incident q7 ends it", true},
		{"missing coins", status.Agent{Quarantine: quarantine("PositionGone", "Manual")},
			"tool resume --incident q7 ends it, and writes off any coins still missing", true},
		{"an ambiguous order", status.Agent{Quarantine: quarantine("OrderAmbiguous", "Manual"), UnresolvedOrder: order},
			"it cannot end until the order has a final status", true},
		{"an order that was ambiguous", status.Agent{Quarantine: quarantine("OrderAmbiguous", "Manual")},
			"tool resume --incident q7 ends it", true},
		{"an automatic release",
			status.Agent{Quarantine: quarantine("OracleStale", "Auto")},
			"it ends automatically once the fault is over", true},
		{"an incident", status.Agent{Incident: "m3"}, "until you run tool resume (the ID of this pause is m3)", true},
		{"a forged row", status.Agent{Decision: "x\n  position"}, `last decision  x\n  position`, true},
	} {
		c.agent.Market = "ETH/USD"
		c.agent.Command = func(name string, args ...string) string {
			return strings.Join(append([]string{"tool", name}, args...), " ")
		}
		rows := status.Rows(&c.agent, now)
		shown := slices.ContainsFunc(rows, func(r status.Row) bool { return strings.Contains(r.String(), c.line) })
		if shown != c.shown {
			t.Errorf("%s: expected %q to be shown: %t, found %q", c.name, c.line, c.shown, rows)
		}
	}
}
