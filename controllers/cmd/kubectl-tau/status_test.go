package main

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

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
