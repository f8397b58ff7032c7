package status

import (
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// Pruned reports whether the API server has dropped fields of the status that the operator sent. It
// does so without an error if its CRD is older than the operator, which may not read CRDs.
func Pruned(sent, stored *v1alpha1.TauDaemonStatus) bool {
	return newFieldsIn(sent) != newFieldsIn(stored)
}

// newFieldsIn returns which of the fields that an older CRD lacks are present in s. It ignores their
// values, because the API server may store a time or a text in another form.
func newFieldsIn(s *v1alpha1.TauDaemonStatus) [11]bool {
	return [...]bool{
		!equality.Semantic.DeepEqual(s.Internal, v1alpha1.Internal{}),
		len(s.Problems) > 0,
		s.Rollout.Phase != "",
		!s.Rollout.WantedSince.IsZero(),
		s.Specs != nil && s.Specs.RuleFileCount != nil,
		len(s.Rollout.FaultsBefore) > 0,
		s.Rollout.WaitsFor != "",
		s.RecordedEvents.BuyRequest != "",
		s.RecordedEvents.SettingWarnings != "",
		len(s.Needs) > 0,
		s.LastQuarantine != nil,
	}
}

// outdatedCRD: the last status was pruned.
func outdatedCRD(v view) (string, string, bool) {
	return plan.OutdatedCRD.Reason, plan.OutdatedCRD.Message, v.o.Memory.Pruned
}
