package report

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// policyReport returns the RiskPolicy that is in force, or nil if none can apply to the agent. A
// change appears only once it is recorded, so after a report of a kill switch nothing is bought.
func policyReport(status loop.RunStatus) *v1alpha1.PolicyReport {
	if status.Policy == nil {
		return nil
	}
	s := status.State
	out := &v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyAbsent}
	out.KillSwitch = v1alpha1.KillSwitch(s.Switch.Position)
	out.Incident = s.Switch.Incident
	out.Sells = s.PolicyExit() != ""
	if p := s.Policy; p != nil {
		out.UID = types.UID(p.UID)
		out.Generation = p.Generation
		out.Verdict = v1alpha1.PolicyVerdict(p.Verdict)
		out.Message = clipped(status.Policy.Violation)
	}
	if status.Policy.Unreadable || out.Verdict == "" {
		out.Verdict = v1alpha1.PolicyUnreadable
		out.Message = "no recent response from the API server"
		if err := status.Policy.Err; err != nil {
			out.Message = clipped(err.Error())
		}
	}
	return out
}
