package controllers

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func liveWithStopInPercent(s *v1alpha1.TauDaemonSpec) {
	plantest.OnKraken("first-start")(s)
	s.Risk.StopLossBps = new(int32(5))
}

func TestNewLiveAgentWithAStopInPercentStartsOnlyIfItIsForced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(liveWithStopInPercent)
	w.settle()
	w.expectStalled(v1alpha1.ReasonInvalidConfig, "For 3 %, write 300. If you meant that, run kubectl annotate")
	w.expectNoStatefulSet("with a stop in percent")

	w.annotate(v1alpha1.AnnotationAcceptLimits, "stopLossBps=5")
	w.settle()
	if got := *w.set().Spec.Replicas; got != 1 {
		t.Errorf("want 1 replica after the limit was forced, got %d", got)
	}
}

func TestNewLiveAgentWithAnArchiveStartsBecauseItMayHoldAPosition(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		liveWithStopInPercent(s)
		s.Ledger.Archive.SecretRef.Name = "archive"
	})
	w.settle()
	if got := *w.set().Spec.Replicas; got != 1 {
		t.Errorf("want 1 replica, got %d", got)
	}
}

func TestLimitInPercentIsHeldBackWithOrWithoutATrial(t *testing.T) {
	t.Parallel()
	for name, given := range map[string]func(*world){
		"running":   func(w *world) { w.liveHolder() },
		"suspended": (*world).stoppedFlat,
		"crashing": func(w *world) {
			pod := w.liveHolder()
			waiting := &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}
			pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: waiting}
			w.must(w.c.Status().Update(w.ctx, pod))
		},
		"without its ConfigMap": func(w *world) {
			w.liveHolder()
			cm := &corev1.ConfigMap{}
			w.must(w.c.Get(w.ctx, w.key(w.configMap()), cm))
			w.must(w.c.Delete(w.ctx, cm))
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			given(w)
			before := w.configMap()
			w.annotate(v1alpha1.AnnotationAcceptLimits, "stopLossBps=30")
			w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.StopLossBps = new(int32(3)) })
			w.settle()
			w.expectStalled(v1alpha1.ReasonInvalidConfig, "taudaemon.io/accept-limits=stopLossBps=3")
			if got := w.configMap(); got != before {
				t.Errorf("want the earlier configuration %s, got %s", before, got)
			}
			w.annotate(v1alpha1.AnnotationAcceptLimits, "stopLossBps=3")
			w.settle()
			if w.configMap() == before {
				t.Error("want the accepted limit, got the earlier configuration")
			}
		})
	}
}

func TestSmallLimitInForceHoldsBackNoOtherEdit(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(liveWithStopInPercent)
	w.annotate(v1alpha1.AnnotationAcceptLimits, "stopLossBps=5")
	w.settle()
	w.reportHolding(w.startPod(), "2", v1alpha1.PhaseRunning)
	w.annotate(v1alpha1.AnnotationAcceptLimits, "")
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Risk.TakeProfitBps = new(int32(900)) })
	w.expectReplaced("after an edit of another limit", true)
}
