package simulation

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/controllers/status"
)

const reconcileInterval = 10 * time.Second

// operatorView computes the resource's status from the Lease of a real daemon, with the operator's pure
// packages. It carries their memory and the status from one reconcile to the next.
type operatorView struct {
	observed *plan.Observed
	// head replaces the reported one, because no command asks the daemon for a proof.
	head *v1alpha1.LedgerReport
	// warnings has the reason of each warning Event.
	warnings []string
	// intervention describes the last plan that would sell, or restart the daemon.
	intervention string
	// replaced is the boot ID of the daemon before an upgrade. Its last report frees no rollout slot.
	replaced string
}

func newOperatorView(t *testing.T, hasArchive bool) *operatorView {
	scene := plantest.New(t)
	if hasArchive {
		scene = plantest.Silent(t)
	}
	scene.Live()
	scene.TD.Status.Daemon = nil
	scene.TD.Status.Position = nil
	return &operatorView{observed: scene.Observed(), head: scene.Report.Ledger}
}

func (v *operatorView) status() *v1alpha1.TauDaemonStatus { return &v.observed.TauDaemon.Status }

func (v *operatorView) reconcile(lease *coordinationv1.Lease) {
	o := v.observed
	o.Now = time.Now()
	o.Lease = lease.DeepCopy()
	var r v1alpha1.Report
	if json.Unmarshal([]byte(lease.Annotations[v1alpha1.AnnotationReport]), &r) == nil {
		r.Ledger = v.head
		o.Lease.Annotations[v1alpha1.AnnotationReport] = string(must(json.Marshal(r)))
	}
	o.Memory.ReportSeen = r.Time().Time
	o.ObserveReport()
	o.ObserveOutages()
	o.ObserveHead(true)
	decided := plan.Decide(o)
	if c := decided.Commands; c.Flatten || c.Halt != "" || decided.DeletePod != "" || decided.Replicas == 0 {
		v.intervention = fmt.Sprintf("%+v", decided)
	}
	next := status.Compute(o, decided, status.Result{})
	for _, event := range status.Transitions(o.TauDaemon.Name, v.status(), next) {
		if event.Type == corev1.EventTypeWarning {
			v.warnings = append(v.warnings, event.Reason)
		}
	}
	if r.BootID == v.replaced { // A real upgrade has another pod, for which that report does not count.
		next.Rollout = v.status().Rollout
	}
	*v.status() = *next
}

// upgrade makes the next daemon a new version, so that any fault of that daemon counts against the release.
func (v *operatorView) upgrade() {
	v.status().Rollout.Phase = v1alpha1.RolloutUpdating
	v.replaced = v.observed.ReportState.Current().BootID
}

// passesOldFault reports whether the agent would have lost its rollout slot, if the daemon before it had had the
// same problems.
func (v *operatorView) passesOldFault() bool {
	o := *v.observed
	o.TauDaemon = o.TauDaemon.DeepCopy()
	r := o.ReportState.Current()
	before := v1alpha1.RolloutStatus{Phase: v1alpha1.RolloutUpdating, WasUnhealthy: !r.Healthy}
	for _, p := range r.Problems {
		before.FaultsBefore = append(before.FaultsBefore, p.Code)
	}
	if r.Phase == v1alpha1.PhaseHalted {
		before.FaultsBefore = append(before.FaultsBefore, v1alpha1.ReasonHalted)
	}
	o.TauDaemon.Status.Rollout = before
	return status.Compute(&o, plan.Decide(&o), status.Result{}).Rollout.Phase == ""
}

func (v *operatorView) is(condition string) bool {
	return meta.IsStatusConditionTrue(v.status().Conditions, condition)
}

// screen returns what the conditions Ready and Healthy show.
func (v *operatorView) screen() statusScreen {
	s := statusScreen{name: "the resource", state: v.status().State}
	for _, condition := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionHealthy} {
		if !v.is(condition) {
			s.alarm = true
			s.text += meta.FindStatusCondition(v.status().Conditions, condition).Message + " | "
		}
	}
	return s
}

// explanation is the part of a report that says what the agent does, and why.
type explanation struct {
	MS       int64
	Decision string
	Blocks   []v1alpha1.Block
	Losses   *v1alpha1.LossReport
}

// advanceComparingReports advances by one reconcile, and checks that the Lease has the daemon's own
// explanation. The Lease lags, so the daemon's status is read often enough to see each of its reports.
func (r *dependencyRun) advanceComparingReports() error {
	const step = 500 * time.Millisecond
	own := map[int64]explanation{}
	r.quote()
	for range reconcileInterval / step {
		r.sleep(step)
		var s struct{ Report explanation }
		if json.Unmarshal(r.callDaemon(http.MethodGet, pageAddress+"/statusz", ""), &s) == nil {
			own[s.Report.MS] = s.Report
		}
	}
	r.operator.reconcile(r.cluster.lease)

	var sent explanation
	check(json.Unmarshal([]byte(r.cluster.lease.Annotations[v1alpha1.AnnotationReport]), &sent))
	want, seen := own[sent.MS]
	r.logf("THE LEASE'S REPORT WAS SEEN IN THE STATUS: %t", seen)
	if !seen { // The daemon is down, or replaced that report within one step.
		return nil
	}
	diff := cmp.Diff(want, sent)
	return expect(diff == "", "expected the daemon's own status on the Lease, found (-own +Lease):\n%s", diff)
}
