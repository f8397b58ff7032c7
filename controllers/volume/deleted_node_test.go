package volume_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/volume"
)

func TestOnlyAVolumeThatIsPinnedToADeletedNodeIsLost(t *testing.T) {
	term := func(key, operator, values string) string {
		return "{matchExpressions: [{key: " + key + ", operator: " + operator + ", values: [" + values + "]}]}"
	}
	on := func(hosts string) string { return term(corev1.LabelHostname, "In", hosts) }
	for _, c := range []struct {
		name, selected, ranOn, terms string
		node                         string
		deleted                      bool
	}{
		{"a deleted node", "gone", "", on("gone"), "gone", true},
		{"a static volume", "", "gone", on("gone"), "gone", true},
		{"a driver's own label", "gone", "", term("topology.topolvm.io/node", "In", "gone"), "gone", true},
		{"a node that exists", "here", "gone", on("here"), "here", false},
		{"a hostname that is not the node's name", "here", "here", on("gone"), "", false},
		{"a name that no node is known to have had", "", "", on("gone"), "", false},
		{"a zone", "gone", "gone", term(corev1.LabelTopologyZone, "In", "eu-1a"), "", false},
		{"two nodes", "gone", "gone", on("gone, here"), "", false},
		{"two alternatives", "gone", "gone", on("gone") + "," + on("here"), "", false},
		{"any other node", "gone", "gone", term(corev1.LabelHostname, "NotIn", "gone"), "", false},
		{"no affinity", "gone", "gone", "", "", false},
	} {
		pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv"}}
		if c.terms != "" {
			affinity := "required: {nodeSelectorTerms: [" + c.terms + "]}"
			if err := yaml.UnmarshalStrict([]byte(affinity), &pv.Spec.NodeAffinity); err != nil {
				t.Fatal(err)
			}
		}
		claim := &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{VolumeName: "pv"}}
		claim.Annotations = map[string]string{"volume.kubernetes.io/selected-node": c.selected}
		td := &v1alpha1.TauDaemon{Status: v1alpha1.TauDaemonStatus{Daemon: &v1alpha1.DaemonStatus{Node: c.ranOn}}}
		cluster := fake.NewFakeClient(pv, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "here"}})
		node, deleted, err := volume.Node(t.Context(), cluster, td, claim)
		if node != c.node || deleted != c.deleted || err != nil {
			t.Errorf("%s: expected %q, %t, found %q, %t, %v", c.name, c.node, c.deleted, node, deleted, err)
		}
	}
}
