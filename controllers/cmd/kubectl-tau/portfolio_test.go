package main

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestStatusTotalsEachModeAndCurrency(t *testing.T) {
	agent := func(name string, market v1alpha1.Market, age time.Duration) *v1alpha1.TauDaemon {
		td := live(name, age)
		td.Spec.Market = market
		td.Status.Position = &v1alpha1.PositionReport{Quantity: "1", Cost: "59", Value: "60", PnLToday: "-4", PnL: "3"}
		td.Status.Losses = &v1alpha1.LossReport{MaxLossPerDay: "30", LostInDay: "5"}
		return td
	}
	paper := agent("paper", "ETH/USD", 0)
	paper.Status.Mode = v1alpha1.ModePaper
	unsure := agent("unsure", "ETH/GBP", 0)
	unsure.Status.Position.Quantity = v1alpha1.QuantityUnknown
	suspended := agent("btc", "BTC/USD", time.Hour)
	suspended.Status.Conditions = nil
	p := clusterOf(t, interceptor.Funcs{}, suspended, agent("eth", "ETH/USD", 0), paper, unsure,
		agent("ada", "ADA/EUR", 0), agent("stale", "SOL/EUR", time.Hour))
	out, err := execute(t, p, "status")
	const want = `TOTAL      EQUITY   HELD     OPEN PNL  TODAY    PNL      DAILY LIMIT USED
Live EUR   unknown  60 EUR*  +1 EUR*   -4 EUR*  +3 EUR*  5 of 30 EUR*
Live GBP   unknown  unknown  unknown   unknown  unknown  unknown of 30 GBP
Live USD   unknown  120 USD  +2 USD    -8 USD   +6 USD   10 of 60 USD
Paper USD  unknown  60 USD   +1 USD    -4 USD   +3 USD   5 of 30 USD
* Live EUR leaves out the unknown figures of stale.
`
	_, got, _ := strings.Cut(out, "\n\n")
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Error(diff, err)
	}
}

func TestTradesAndDashboardTakeAllAgents(t *testing.T) {
	p := withPod(t, live("eth", 0), func(string) string {
		return `{"mode":"live","base":"ETH","quote":"USD","realized_pnl":"3.25"}`
	})
	create := func(o client.Object) {
		if err := p.client.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	create(live("slow", 0))
	expect(t, *p, "trades", false, "3.25", "(without slow)", "the trades of slow are missing")
	expect(t, *p, "dashboard --port=1", false, "expected one agent with --port, found 2")
	if out, _ := execute(t, *p, "dashboard"); !strings.Contains(out, "slow FAILED: slow has no pod") {
		t.Errorf("expected a line for each agent, found %s", out)
	}
	create(&corev1.Pod{ObjectMeta: named("slow-taud-0")})
	expect(t, *p, "trades", true, "ETH/USD (eth)", "ETH/USD (slow)", "6.50")
	expect(t, *p, "trades eth -l a=b", false, "found both")
}

func TestFlattenReachesAllNamespaces(t *testing.T) {
	other := live("eth", 0)
	other.Namespace = "other"
	p := clusterOf(t, interceptor.Funcs{}, live("eth", 0), other)
	expect(t, p, "flatten eth -A", false, "expected NAME or -A")
	expect(t, p, "flatten --all -A --wait=0", true, "agents/eth: command submitted", "other/eth: command submitted")
	err := p.client.Get(t.Context(), client.ObjectKeyFromObject(other), other)
	got := other.Annotations[v1alpha1.AnnotationVerb]
	if err != nil || !strings.HasSuffix(got, " flatten unless-halted") {
		t.Errorf("expected a flatten in the other namespace, found %q, %v", got, err)
	}
}

func TestStallHidesNoQuarantineAndIsShownByOpen(t *testing.T) {
	td := live("eth", 0)
	td.Status = stalledAgent().Status
	td.Status.Quarantine = quarantined().Status.Quarantine
	p := clusterOf(t, interceptor.Funcs{}, td)
	expect(t, p, "status", true, "a is 0",
		"also quarantined (the drawdown limit is reached); kubectl tau resume eth --incident q4709")
	var warning strings.Builder
	open := dashboardCommand(&p)
	open.SetErr(&warning)
	open.SetContext(t.Context())
	err := p.open(open, []string{"eth"}, 0)
	if want := "eth is Stalled, which its dashboard may not show. A is 0.\n"; warning.String() != want {
		t.Errorf("want %q, got %q, %v", want, &warning, err)
	}
}

func TestNextStepComesFromTheFault(t *testing.T) {
	resume := &v1alpha1.HaltReport{By: v1alpha1.HaltByUser, EndsWith: v1alpha1.HaltEndsWithResume}
	restart := &v1alpha1.HaltReport{By: v1alpha1.HaltByDaemon, EndsWith: v1alpha1.HaltEndsWithRestart}
	for _, c := range []struct {
		state  v1alpha1.State
		reason string
		report v1alpha1.Report
		want   string
	}{
		{"Halted", "Halted", v1alpha1.Report{Phase: "Halted", Reason: "HaltOrdered", Halt: resume},
			"Make sure that it is safe to trade, and then resume the agent: kubectl tau resume model"},
		{"Halted", "Halted", v1alpha1.Report{Phase: "Halted", Reason: "LedgerLocked", Halt: restart},
			"Stop that daemon. Then restart the daemon: kubectl tau restart model"},
		{"Pending", "AnotherAccount", v1alpha1.Report{}, "Put the right API key back"},
		{"Pending", "WaitingForPod", v1alpha1.Report{}, "If the cause names a missing Secret"},
		{"Pending", "Rolling", v1alpha1.Report{}, "Wait."},
		{"Stalled", "NameTaken", v1alpha1.Report{}, "Correct the cause."},
	} {
		v := &view{TauDaemon: stalledAgent(), report: c.report}
		v.Status.State = c.state
		meta.FindStatusCondition(v.Status.Conditions, v1alpha1.ConditionReady).Reason = c.reason
		rows := causeRows(v)
		if got := rows[len(rows)-1].Text; !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: want %q, got %q", c.reason, c.want, got)
		}
	}
}
