package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const unknownAmount = v1alpha1.QuantityUnknown

// outsidePolicy: the daemon found itself outside the RiskPolicy, whatever the spec is now.
func outsidePolicy(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || r.Policy == nil || r.Policy.Verdict != v1alpha1.PolicyViolated {
		return "", "", false
	}
	return v1alpha1.ReasonPolicyViolated,
		"the agent buys nothing, because its settings break the namespace's RiskPolicy (" + r.Policy.Message +
			"). Correct the manifest, or ask the policy's owner to allow it", true
}

// member is an agent name that a RiskPolicy covers. Its TauDaemon may not exist.
type member struct {
	// td is nil unless the policy binds a TauDaemon of the name.
	td *v1alpha1.TauDaemon
	// paper: td neither runs Live nor is switching to Live.
	paper bool
	// current: td's status shows a current report of a tick.
	current bool
}

// OfPolicy returns the status of a RiskPolicy. It is a pure function of the policy, with its previous
// status, and of the TauDaemons of its namespace.
func OfPolicy(policy *v1alpha1.RiskPolicy, agents []v1alpha1.TauDaemon, now time.Time) v1alpha1.RiskPolicyStatus {
	members := map[string]member{}
	var capitals []string
	for _, a := range policy.Spec.Allocations {
		members[a.Name] = member{}
		capitals = append(capitals, string(a.Capital))
	}
	for i := range agents {
		td := &agents[i]
		paper := !agentspec.IsLive(td)
		hidesLiveFigures := paper && hasLiveFigures(policy, td.Name)
		if agentspec.Bound(td, &policy.Spec) && !hidesLiveFigures {
			members[td.Name] = member{td: td, paper: paper, current: ticking(td)}
		}
	}
	paperCounts := !hasLiveMember(policy, members)

	s := v1alpha1.RiskPolicyStatus{
		ObservedGeneration: policy.Generation, Allocated: sum(capitals),
		Conditions: slices.Clone(policy.Status.Conditions),
	}
	s.KillSwitch, s.Incident = switchInForce(policy, members)
	var unguarded, unsold, notSeen, exposure, pnl, today []string
	var losses []v1alpha1.LossReport
	for _, name := range slices.Sorted(maps.Keys(members)) {
		m := members[name]
		a := m.entry(policy, name, now)
		s.Agents = append(s.Agents, a)
		switch exposed := a.Exposure != "" && a.Exposure != "0"; {
		case exposed && (!m.current || desired.MarketOf(m.td) != a.Market):
			unguarded = append(unguarded,
				fmt.Sprintf("the agent %s is %s, so its position in %q may be unprotected (last known value: %s)",
					name, a.State, a.Market, a.Exposure))
		case m.mayTrade() &&
			(!m.current || !m.td.Status.Policy.Saw(policy) || m.td.Status.Policy.KillSwitch != s.KillSwitch):
			notSeen = append(notSeen, fmt.Sprintf("the agent %s is %s, and has not confirmed that it follows the "+
				"current policy", name, a.State))
		case exposed && m.mustSell():
			unsold = append(unsold, fmt.Sprintf("the agent %s has yet to sell its position in %q (value: %s)",
				name, a.Market, a.Exposure))
		}
		if m.paper && !paperCounts {
			continue
		}
		f := a.PolicyFigures
		if a.ReportTime == nil && m.mayTrade() || a.ReportTime != nil && !inBudgetCurrency(policy, a.Market) {
			f = v1alpha1.PolicyFigures{
				Exposure: unknownAmount,
				PnL:      unknownAmount,
				PnLToday: unknownAmount,
				Losses:   unknownLosses(),
			}
		}
		exposure = append(exposure, f.Exposure)
		pnl = append(pnl, f.PnL)
		today = append(today, f.PnLToday)
		losses = append(losses, f.Losses)
	}
	s.PolicyFigures = v1alpha1.PolicyFigures{
		Exposure: rounded(sum(exposure)),
		PnL:      rounded(sum(pnl)),
		PnLToday: rounded(sum(today)),
		Losses:   sumLosses(losses),
	}

	c := enforced(policy, unguarded, unsold, notSeen)
	c.Message = "the kill switch is set to " + switchName(&s) + "; " + c.Message
	c.ObservedGeneration = policy.Generation
	c.LastTransitionTime = metav1.NewTime(now.Truncate(time.Second))
	meta.SetStatusCondition(&s.Conditions, c)
	return s
}

// hasLiveMember reports whether a member is Live, or the policy's status still has its amounts from
// an earlier Live run.
func hasLiveMember(policy *v1alpha1.RiskPolicy, members map[string]member) bool {
	for name, m := range members {
		if m.td != nil && !m.paper || hasLiveFigures(policy, name) {
			return true
		}
	}
	return false
}

func hasLiveFigures(policy *v1alpha1.RiskPolicy, name string) bool {
	a := liveEntry(policy, name)
	return a.ReportTime != nil || a.Books != nil
}

// liveEntry returns the agent's previous entry in status.agents, or an empty entry if it has none
// or was paper trading.
func liveEntry(policy *v1alpha1.RiskPolicy, name string) v1alpha1.PolicyAgent {
	for i := range policy.Status.Agents {
		if a := &policy.Status.Agents[i]; a.Name == name && !a.Paper {
			return *a
		}
	}
	return v1alpha1.PolicyAgent{Name: name}
}

// switchInForce returns the kill switch from the policy's annotation, or from a later incident that
// an agent has latched. So a risk officer still sees the incident if the annotation is lost.
func switchInForce(policy *v1alpha1.RiskPolicy, members map[string]member) (v1alpha1.KillSwitch, int64) {
	position, incident := policy.KillSwitch()
	flatten := position == v1alpha1.KillSwitchFlatten
	for _, name := range slices.Sorted(maps.Keys(members)) {
		td := members[name].td
		if td == nil || td.Status.Policy == nil || td.Status.Policy.Incident <= incident {
			continue
		}
		incident = td.Status.Policy.Incident
		if !flatten {
			position = td.Status.Policy.KillSwitch
		}
	}
	if position == "" || position == v1alpha1.KillSwitchOff {
		return "", 0
	}
	return position, incident
}

func switchName(s *v1alpha1.RiskPolicyStatus) string {
	if s.Incident == 0 {
		return string(cmp.Or(s.KillSwitch, v1alpha1.KillSwitchOff))
	}
	return fmt.Sprintf("%s (incident %d)", s.KillSwitch, s.Incident)
}

// SwitchEvent returns the Event of a policy whose kill switch was set or lifted, or nil.
func SwitchEvent(before, after *v1alpha1.RiskPolicyStatus) *Event {
	switch after.KillSwitch {
	case before.KillSwitch:
		return nil
	case "":
		return &Event{
			Type:    corev1.EventTypeNormal,
			Reason:  EventKillSwitchLifted,
			Action:  "Lift",
			Message: "the kill switch is lifted, and no longer blocks buys. It was set to " + switchName(before),
		}
	}
	effect := "stop buying, but may still sell"
	if after.KillSwitch == v1alpha1.KillSwitchFlatten {
		effect = "sell their positions and stop buying"
	}
	return &Event{
		Type:    corev1.EventTypeWarning,
		Reason:  EventKillSwitchSet,
		Action:  "Set",
		Message: "the kill switch is set to " + switchName(after) + ", so the agents under this policy " + effect,
	}
}

// enforced returns the Enforced condition. Its message describes the first few agents that make it
// False.
func enforced(policy *v1alpha1.RiskPolicy, unguarded, unsold, notSeen []string) metav1.Condition {
	if policy.Undecoded.Spec != "" {
		return undecodedPolicy(policy)
	}
	const shown = 5
	all := slices.Concat(unguarded, unsold, notSeen)
	if len(all) == 0 {
		return metav1.Condition{
			Type:    v1alpha1.ConditionEnforced,
			Status:  metav1.ConditionTrue,
			Reason:  v1alpha1.ReasonEnforced,
			Message: "every agent that this policy covers has confirmed that it follows the policy",
		}
	}
	if len(all) > shown {
		all = append(all[:shown], fmt.Sprintf("and %d more", len(all)-shown))
	}
	c := metav1.Condition{
		Type:    v1alpha1.ConditionEnforced,
		Status:  metav1.ConditionFalse,
		Reason:  v1alpha1.ReasonNotSeen,
		Message: strings.Join(all, "; "),
	}
	if len(unguarded) > 0 {
		c.Reason = v1alpha1.ReasonUnguarded
	} else if len(unsold) > 0 {
		c.Reason = v1alpha1.ReasonUnsold
	}
	return c
}

// entry returns the member's entry in status.agents. Deleting an agent, or recreating it on paper or
// in another market, neither sells its position nor undoes its loss. So the previous Live figures stay.
func (m member) entry(policy *v1alpha1.RiskPolicy, name string, now time.Time) v1alpha1.PolicyAgent {
	a := liveEntry(policy, name)
	a.Paper = m.paper
	allocation := policy.Spec.Allocation(name)
	mayHaveBought := false
	td := m.td
	// If the agent has stopped reporting, keep its last exposure, which is more useful to a risk
	// officer than "unknown".
	keeps := td != nil && !m.current && plan.LastHeld(td.Status.Position) != "" &&
		td.Status.Position.Quantity == unknownAmount && a.Exposure != "" && a.Exposure != "0"
	if !keeps && td != nil && started(td) && td.Status.Position != nil &&
		td.Status.Daemon != nil &&
		(a.ReportTime == nil || desired.MarketOf(td) == a.Market ||
			allocation != nil && desired.MarketOf(td) == string(allocation.Market)) {
		a.Market = desired.MarketOf(td)
		a.PolicyFigures = figures(&td.Status)
		a.ReportTime = td.Status.Daemon.ReportTime.DeepCopy()
	} else if a.State == v1alpha1.StateRunning || td == nil && !buysNothing(a.State, policy.Status.KillSwitch) {
		mayHaveBought = true // after its last report
	}
	if m.td != nil && allocation != nil {
		if books := m.td.Status.Books; books != nil && books.Ledger == desired.LiveFolder(allocation.Market) {
			a.Books = books.DeepCopy()
		}
	}
	if mayHaveBought && a.Exposure == "0" {
		a.Exposure = unknownAmount
		a.PnLToday = unknownAmount
		a.Losses = *a.Losses.Unconfirmed()
	}
	a.State = v1alpha1.StateAbsent
	if m.td != nil {
		a.State = cmp.Or(m.td.Status.State, v1alpha1.StateUnknown)
	}
	const day = 24 * time.Hour
	if a.ReportTime != nil && a.ReportTime.Truncate(day).Before(now.Truncate(day)) {
		a.PnLToday = unknownAmount
		if a.Exposure == "0" {
			a.PnLToday = "0"
		}
	}
	return a
}

// buysNothing reports whether an agent in this state stays flat until the operator or a risk officer
// acts. A Stalled one, for example, may still trade with its earlier configuration.
func buysNothing(s v1alpha1.State, killSwitch v1alpha1.KillSwitch) bool {
	if s == v1alpha1.StatePaused || s == v1alpha1.StateQuarantined {
		return killSwitch != "" // any other pause may end without them
	}
	return s == v1alpha1.StateSuspended || s == v1alpha1.StateDeleting || s == v1alpha1.StateAbsent
}

// figures returns the amounts of an agent that has reported a position.
func figures(s *v1alpha1.TauDaemonStatus) v1alpha1.PolicyFigures {
	shown := func(amount string) string {
		if v, err := fixed.Parse(amount); err == nil {
			return v.Rounded().String()
		}
		return unknownAmount
	}
	p := s.Position
	f := v1alpha1.PolicyFigures{
		Exposure: shown(p.Value),
		PnL:      shown(p.PnL),
		PnLToday: shown(p.PnLToday),
		Losses:   ptr.Deref(s.Losses, unknownLosses()),
	}
	if p.Quantity == "0" {
		f.Exposure = "0"
	} else if f.Exposure == "0" || p.Quantity == unknownAmount { // a position that has no price yet
		f.Exposure = unknownAmount
	}
	return f
}

// mayTrade reports whether the member's daemon runs or is about to. A suspended agent, or one that
// the operator refuses to start, does not count: it will read the policy before its first buy.
func (m member) mayTrade() bool {
	if m.td == nil {
		return false
	}
	s := &m.td.Status
	return s.State != v1alpha1.StateSuspended && (started(m.td) || s.State != v1alpha1.StateStalled)
}

// mustSell reports whether the daemon knows that the policy requires a sale. That does not mean it
// will sell: the agent's editor may have chosen settings under which no sell fills.
func (m member) mustSell() bool {
	r := m.td.Status.Policy
	return r != nil && (r.KillSwitch == v1alpha1.KillSwitchFlatten || r.Sells)
}

// started reports whether the status describes a daemon that has started. A Paper daemon does not
// count if the agent is switching to Live.
func started(td *v1alpha1.TauDaemon) bool {
	return td.Status.Mode == v1alpha1.ModeLive || td.Status.Mode == v1alpha1.ModePaper && !agentspec.IsLive(td)
}

// ticking reports whether the status shows that this daemon ticks. Otherwise Healthy is Unknown.
func ticking(td *v1alpha1.TauDaemon) bool {
	c := meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionHealthy)
	return started(td) && c != nil && c.Status != metav1.ConditionUnknown
}

// inBudgetCurrency reports whether the amounts of a market can be added to those of the allocations.
func inBudgetCurrency(policy *v1alpha1.RiskPolicy, market string) bool {
	if len(policy.Spec.Allocations) == 0 {
		return true
	}
	_, quote, _ := strings.Cut(market, "/")
	return strings.HasSuffix(string(policy.Spec.Allocations[0].Market), "/"+quote)
}

// sum adds the amounts that are not empty. It is unknown if one of them is, or after an overflow.
func sum(amounts []string) string {
	var total fixed.Value
	for _, amount := range amounts {
		v, err := fixed.Parse(cmp.Or(amount, "0"))
		if err == nil {
			total, err = total.Add(v)
		}
		if err != nil {
			return unknownAmount
		}
	}
	return total.String()
}

func unknownLosses() v1alpha1.LossReport { return *(*v1alpha1.LossReport)(nil).Unconfirmed() }

// sumLosses adds up each amount, and takes the earliest time at which some loss budget is freed.
func sumLosses(all []v1alpha1.LossReport) (total v1alpha1.LossReport) {
	for i, amount := range total.Amounts() {
		var terms []string
		for j := range all {
			terms = append(terms, *all[j].Amounts()[i])
		}
		*amount = sum(terms)
	}
	for _, each := range all {
		total.Overcommitted = total.Overcommitted || each.Overcommitted
		if !each.RoomBack.IsZero() && (total.RoomBack.IsZero() || each.RoomBack.Before(&total.RoomBack)) {
			total.RoomBack = each.RoomBack
		}
	}
	return total
}

// ConcernsPolicy reports whether a change of an agent must show in the status of its policy at once.
// Amounts that only follow the price can wait.
func ConcernsPolicy(before, after *v1alpha1.TauDaemon) bool {
	facts := func(td *v1alpha1.TauDaemon) [6]any {
		s := &td.Status
		return [...]any{td.Generation, s.State, s.Mode, ticking(td), ptr.Deref(s.Policy, v1alpha1.PolicyReport{}),
			ptr.Deref(s.Position, v1alpha1.PositionReport{}).Quantity}
	}
	return facts(before) != facts(after)
}
