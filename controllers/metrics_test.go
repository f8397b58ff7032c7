package controllers

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// TestMetricsShowEveryAgentsStatus names the metrics and labels that the alerts ask for.
func TestMetricsShowEveryAgentsStatus(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	halted := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "eth"}}
	halted.Status = v1alpha1.TauDaemonStatus{State: v1alpha1.StateHalted, RejectedHead: &v1alpha1.RejectedHead{},
		Daemon: &v1alpha1.DaemonStatus{ReportTime: &metav1.Time{Time: time.Unix(1_700_000_000, 0)}}}
	running := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: "b", Name: "eth"}}
	running.Status.State = v1alpha1.StateRunning
	for td, state := range map[*v1alpha1.TauDaemon]v1alpha1.ExchangeStopState{
		halted: v1alpha1.ExchangeStopWorking, running: v1alpha1.ExchangeStopPendingNew,
	} {
		td.Status.Position = &v1alpha1.PositionReport{Quantity: "2"}
		td.Status.ExchangeStop = &v1alpha1.ExchangeStopReport{State: state}
	}
	unseen := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: "c", Name: "eth"}}
	foreign := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: "d", Name: "eth"}}
	foreign.Status = v1alpha1.TauDaemonStatus{State: v1alpha1.StateRunning, Operator: "theirs"}
	running.Status.Operator = "ours"
	running.Finalizers = []string{Finalizer}
	running.DeletionTimestamp = &metav1.Time{Time: time.Unix(1_600_000_000, 0)}
	cache := fake.NewClientBuilder().WithScheme(scheme).WithObjects(halted, running, unseen, foreign).Build()

	//nolint:lll // a raw string can't be wrapped
	const expected = `
# HELP taudaemon_deletion_timestamp_seconds Unix time at which the agent was deleted. It is present only while the deletion waits for a position.
# TYPE taudaemon_deletion_timestamp_seconds gauge
taudaemon_deletion_timestamp_seconds{name="eth",namespace="b"} 1.6e+09
# HELP taudaemon_exchange_stop_missing 1 while an open position should have a stop order at the exchange, but the daemon last reported none in place.
# TYPE taudaemon_exchange_stop_missing gauge
taudaemon_exchange_stop_missing{name="eth",namespace="a"} 0
taudaemon_exchange_stop_missing{name="eth",namespace="b"} 1
# HELP taudaemon_ledger_rejected 1 while the operator can't verify that the daemon's ledger continues the ledger that it saw before.
# TYPE taudaemon_ledger_rejected gauge
taudaemon_ledger_rejected{name="eth",namespace="a"} 1
taudaemon_ledger_rejected{name="eth",namespace="b"} 0
# HELP taudaemon_operator_working 1 while this pod is the leader, has synced its whole cache and can read the agents from it. A standby has 0.
# TYPE taudaemon_operator_working gauge
taudaemon_operator_working 1
# HELP taudaemon_other_operator 1 for an agent that this operator leaves alone, because the operator in the label manages it.
# TYPE taudaemon_other_operator gauge
taudaemon_other_operator{name="eth",namespace="d",operator="theirs"} 1
# HELP taudaemon_position_unguarded 1 while the agent may hold a position, and no daemon is known to be checking its stops.
# TYPE taudaemon_position_unguarded gauge
taudaemon_position_unguarded{name="eth",namespace="a"} 0
taudaemon_position_unguarded{name="eth",namespace="b"} 0
# HELP taudaemon_report_timestamp_seconds Unix time of the daemon's latest report in the resource's status, which is refreshed once a minute.
# TYPE taudaemon_report_timestamp_seconds gauge
taudaemon_report_timestamp_seconds{name="eth",namespace="a"} 1.7e+09
# HELP taudaemon_state Always 1; the state label is status.state.
# TYPE taudaemon_state gauge
taudaemon_state{name="eth",namespace="a",state="Halted"} 1
taudaemon_state{name="eth",namespace="b",state="Running"} 1
`
	collector := statuses{cache, "ours", func() bool { return true }}
	if err := testutil.CollectAndCompare(collector, strings.NewReader(expected)); err != nil {
		t.Error(err)
	}
	if problems, err := testutil.CollectAndLint(collector); err != nil || len(problems) > 0 {
		t.Errorf("expected metrics as Prometheus' guide wants them, found %v, %v", problems, err)
	}
}

func TestLeaderThatCannotReadItsCacheIsNotWorking(t *testing.T) {
	stuck := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return context.DeadlineExceeded
		},
	}).Build()
	if found := testutil.ToFloat64(statuses{stuck, "ours", func() bool { return true }}); found != 0 {
		t.Errorf("taudaemon_operator_working: expected 0, found %v", found)
	}
}

func TestPositionWithoutADaemonIsUnguardedUnlessItsPaperAgentIsStopped(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	holding := w.goodReport(w.running(nil))
	holding.Position.Quantity = "2"
	for _, step := range []struct {
		name     string
		do       func()
		expected bool
	}{
		{"the daemon ticks", func() { w.report(holding) }, false},
		{"the pod is gone", w.endPod, true},
		{"stopped with Keep", func() { w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true }) }, false},
	} {
		step.do()
		w.settle()
		if found := unguarded(w.resource()); found != step.expected {
			t.Errorf("%s: expected unguarded to be %v, found %v", step.name, step.expected, found)
		}
	}
}
