package main

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

func TestStatusOfANewAgentWithoutItsSecretGivesTheCommandOnce(t *testing.T) {
	for _, age := range []time.Duration{time.Second, time.Hour} {
		// A real kubelet gives no message, but the demo's node does.
		for _, message := range []string{"", "the key allowed-inbox is missing"} {
			scene := plantest.New(t)
			scene.Report = nil
			scene.Holder = ""
			scene.TD.Status.Ledger = nil
			scene.Now = scene.Now.Add(age)
			scene.Pod.Status.ContainerStatuses[0].State = corev1.ContainerState{
				Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating", Message: message},
			}
			secret := &corev1.SecretProjection{Items: []corev1.KeyToPath{{Key: "allowed-inbox"}, {Key: "token"}}}
			secret.Name = "btc-inbox"
			volume := corev1.Volume{Name: desired.SecretsVolume}
			volume.Projected = &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{{Secret: secret}}}
			scene.Pod.Spec.Volumes = []corev1.Volume{volume}

			out := statusOf(t, scene, false)
			const command = "kubectl create secret generic btc-inbox -n trading --from-file=secrets/btc-inbox"
			if strings.Count(out, command) != 1 || strings.Contains(out, "open position") {
				t.Errorf("after %s: want %q once, and no warning about a position, got\n%s", age, command, out)
			}
		}
	}
}

func TestStatusShowsTheCounterexampleOnlyWithDetails(t *testing.T) {
	td := quarantined()
	td.Status.Proof = &v1alpha1.ProofStatus{Outcome: "Refuted", Detail: "refuted: freshness\n1  the first boot\n"}
	td.Status.Conditions = append(td.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionSpecsProven, Status: metav1.ConditionFalse, Reason: "Refuted", Message: "unsafe",
	})
	for flag, want := range map[string]int{"--details=false": 0, "--details": 1} {
		out, err := run(t, nil, []client.Object{td}, "status", "eth", flag)
		if err != nil || strings.Count(out, "the first boot") != want {
			t.Errorf("%s: want the trace %d times, got %v and\n%s", flag, want, err, out)
		}
	}
}
