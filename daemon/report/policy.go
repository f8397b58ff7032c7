package report

import (
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

// policyReport returns the RiskPolicy that is in force, or nil if none can apply to the agent. A
// change appears only once it is recorded, so after a report of a kill switch nothing is bought.
func policyReport(status loop.Status) *v1alpha1.PolicyReport {
	if status.Policy == nil {
		return nil
	}
	s, out := status.State, &v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyAbsent}
	out.KillSwitch, out.Incident, out.Sells = v1alpha1.KillSwitch(s.Switch.Position), s.Switch.Incident, s.PolicyExit() != ""
	if p := s.Policy; p != nil {
		out.UID, out.Generation = types.UID(p.UID), p.Generation
		out.Verdict, out.Message = v1alpha1.PolicyVerdict(p.Verdict), clip(status.Policy.Violation)
	}
	switch equity, err := s.Equity(s.LastPrice); {
	case status.Policy.Unreadable || out.Verdict == "":
		out.Verdict, out.Message = v1alpha1.PolicyUnreadable, "no recent response from the API server"
		if err := status.Policy.Err; err != nil {
			out.Message = clip(err.Error())
		}
	case out.Verdict == v1alpha1.PolicyCompliant && err == nil && s.TotalLossReached(equity):
		out.Verdict, out.Sells = v1alpha1.PolicyViolated, s.Position.Qty > 0
		out.Message = fmt.Sprintf("limits.maxTotalLossBps: expected a loss below %d bps of %s by RiskPolicy %s, found %s",
			*s.Policy.Limits.MaxTotalLossBps, explain.Amount(s.Policy.Allocation.Capital.String()), v1alpha1.RiskPolicyName,
			explain.Amount((s.Capital - s.Burned - equity).String()))
	}
	return out
}
