package desired_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

func TestReplacementClaimInheritsOnlyWhatIsStillTrue(t *testing.T) {
	for key, want := range map[string]bool{
		"team":                                          true,
		"resize.topolvm.io/threshold":                   true,
		"app.kubernetes.io/part-of":                     true,
		"argocd.argoproj.io/sync-options":               true,
		"notkubernetes.io/x":                            true,
		"already":                                       false,
		"pv.kubernetes.io/bind-completed":               false,
		"volume.kubernetes.io/selected-node":            false,
		"volume.beta.kubernetes.io/storage-provisioner": false,
		"topology.kubernetes.io/zone":                   false,
		"snapshot.storage.k8s.io/x":                     false,
		"app.kubernetes.io/instance":                    false,
		"argocd.argoproj.io/tracking-id":                false,
		desired.AnnotationAnchors:                       false,
		desired.AnnotationLostHead:                      false,
	} {
		_, got := desired.Inherited(map[string]string{key: "old"}, map[string]string{"already": "new"})[key]
		if got != want {
			t.Errorf("%s: want inherited: %t, got %t", key, want, got)
		}
	}
}
