package simulated

import (
	"math"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestReadinessProbeThatMayAlwaysFailKeepsAContainerReady(t *testing.T) {
	for _, c := range []struct {
		failures       int32
		wasReady, want bool
	}{
		{math.MaxInt32, true, true},
		{math.MaxInt32, false, false},
		{3, true, false},
	} {
		// The container declares no port, so the probe fails.
		probe := &corev1.Probe{FailureThreshold: c.failures}
		probe.TCPSocket = &corev1.TCPSocketAction{}
		w := &worker{pod: &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{ReadinessProbe: probe}}}}}
		w.status.Ready = c.wasReady
		if got := w.probe(t.Context()); got != c.want {
			t.Errorf("with %d failures allowed, ready before: %t: expected ready: %t, found %t",
				c.failures, c.wasReady, c.want, got)
		}
	}
}
