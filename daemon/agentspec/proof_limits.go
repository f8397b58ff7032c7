package agentspec

import (
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
)

// ProofLimits returns the limits for which the operator proves a spec's own Tau specs. They equal
// prove.LimitsOf of the daemon's parameters, or else the daemon would not accept the proof.
func ProofLimits(s *v1alpha1.TauDaemonSpec) proof.Limits {
	risk := Effective(s).Risk
	return proof.Limits{
		FailHoldTicks:    uint64(s.Quarantine.FailHoldTicks),
		ClearTicks:       uint64(s.Quarantine.ClearTicks),
		CooldownTicks:    uint64(risk.CooldownTicks),
		MaxPositionTicks: uint64(risk.MaxPositionTicks),
		ManualRelease:    s.Quarantine.Release == v1alpha1.ReleaseManual,
		HoldIsProgress:   OwnStrategy(s),
		Share:            ptr.Deref(s.Economics.TradeShareBps, 0) > 0,
	}
}
