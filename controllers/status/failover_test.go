package status_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/controllers/status"
)

func TestStatusOfADeadNodeSaysWhatComesNext(t *testing.T) {
	keeps := func(claims int, age time.Duration) func(*plan.Observed) {
		return func(o *plan.Observed) {
			o.Instance = claims
			for n := range claims {
				claim := &corev1.PersistentVolumeClaim{}
				claim.Name = desired.InstanceName(plantest.Name, n)
				claim.CreationTimestamp.Time = o.Now.Add(-age)
				o.Others[n] = plan.Instance{Claim: claim}
			}
		}
	}
	halts := func(o *plan.Observed) {
		o.Others[1] = plan.Instance{Set: o.StatefulSet, Pod: o.Pod}
		o.ReportState.Last.Phase = v1alpha1.PhaseHalted
		o.ReportState.Last.Reason = "ArchiveUnusable"
	}
	retries := func(o *plan.Observed) {
		halts(o)
		o.ReportState.Last.Retrying = true
	}
	for text, c := range map[string]struct {
		change func(*plan.Observed)
		want   v1alpha1.State
	}{
		"worker-1 has stopped reporting. The standby pod eth-usd-taud-5": {keeps(4, time.Hour),
			v1alpha1.StatePending},
		"pod eth-usd-taud-6-0 is about to be created": {keeps(5, 24*time.Hour),
			v1alpha1.StatePending},
		"pvc --wait=false -n trading eth-usd-taud eth-usd-t": {keeps(5, 23*time.Hour),
			v1alpha1.StateStalled},
		"pod eth-usd-taud-1-0 is halted": {retries, v1alpha1.StatePending},
		"is halted (ArchiveUnusable)":    {halts, v1alpha1.StateStalled},
		"pod eth-usd-taud-1-0 ": {
			func(o *plan.Observed) { o.Now = o.Now.Add(9 * time.Minute) }, v1alpha1.StateStalled,
		},
		"run kubectl delete node worker-1": {
			func(o *plan.Observed) { o.TauDaemon.Status.Archive = nil }, v1alpha1.StateUnknown,
		},
	} {
		s := plantest.Silent(t)
		s.Now = s.Now.Add(40 * time.Second)
		s.Pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
		o := s.Observed()
		o.Pod = plan.SlimPod(o.Pod)
		o.Others = map[int]plan.Instance{}
		c.change(o)
		got := status.Compute(o, plan.Decide(o), status.Result{})
		ready := meta.FindStatusCondition(got.Conditions, v1alpha1.ConditionReady)
		if got.State != c.want || !strings.Contains(ready.Message, text) {
			t.Errorf("expected %s with %q, found %s: %s", c.want, text, got.State, ready.Message)
		}
	}
}

func TestStatusNamesAMovedPodBeforeItsFirstReport(t *testing.T) {
	o := plantest.Silent(t).Observed()
	o.TauDaemon.Status = v1alpha1.TauDaemonStatus{}
	o.ReportState = plan.ReportState{}
	o.Instance = 2
	if got := status.Compute(o, plan.Decide(o), status.Result{}).Daemon; got == nil || got.Pod != "eth-usd-taud-2-0" {
		t.Errorf("expected the pod eth-usd-taud-2-0, found %+v", got)
	}
}
