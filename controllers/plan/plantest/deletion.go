package plantest

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/controllers/plan"
)

// Delete deletes the resource, which its finalizer keeps.
func (s *Scene) Delete() {
	s.TD.DeletionTimestamp = &metav1.Time{Time: s.Now}
	s.TD.Finalizers = []string{plan.Finalizer}
}
