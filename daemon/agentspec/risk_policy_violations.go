package agentspec

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// EnvRequirePolicy names the variable by which the operator tells a Live daemon to buy nothing while
// its namespace has no RiskPolicy.
const EnvRequirePolicy = "TAUD_REQUIRE_POLICY"

// Bound reports whether a policy binds an agent: a Live one always, and a Paper one if it has an
// allocation. An agent that waits to switch from Live to Paper counts as Live.
func Bound(td *v1alpha1.TauDaemon, policy *v1alpha1.RiskPolicySpec) bool {
	return IsLive(td) || policy.Allocation(td.Name) != nil
}

// IsLive reports whether an agent is in mode Live, or is to be. Every policy binds such an agent.
func IsLive(td *v1alpha1.TauDaemon) bool {
	return td.Spec.Mode == v1alpha1.ModeLive || td.Status.Mode == v1alpha1.ModeLive
}

// Violations returns every way in which an agent is outside a RiskPolicy, in a fixed order. An
// agent that is not [Bound] has none. The result is the same for td and for ForDaemon(td), so the
// operator and the daemon agree.
//
// ownSpecs is set if any of the agent's Tau specs differs from the bundled one.
func Violations(td *v1alpha1.TauDaemon, ownSpecs bool, policy *v1alpha1.RiskPolicySpec) Problems {
	s := &td.Spec
	// An agent that is switching from Live to Paper has no violations, because they would block the
	// switch.
	leavesLive := IsLive(td) && s.Mode != v1alpha1.ModeLive
	if leavesLive || !Bound(td, policy) {
		return nil
	}
	var j judgement
	j.checkAllocation(td.Name, s, policy.Allocation(td.Name))
	j.checkCeilings(s, &policy.Limits)
	j.checkSources(s, &policy.Limits)
	j.checkAges(s, &policy.Limits)
	// The configuration's digest omits the archive, so removing it does not count as an edit and
	// sells no position.
	if policy.Limits.RequireArchive && !s.Ledger.Archive.Enabled() {
		j.expect("spec.ledger.archive", "an archive", none)
	}
	// Custom specs are a violation, because they could suppress the exits that the policy requires.
	if ownSpecs {
		j.expect("spec.engine.specs", "the bundled specs", "others")
	}
	if s.Engine.Type == v1alpha1.EngineTau {
		j.expect("spec.engine.type", "Embedded or Both", s.Engine.Type)
	}
	return j.Problems
}

// none stands for an absent value in a violation.
const none = "none"

// judgement collects violations.
type judgement struct{ Problems }

func (j *judgement) expect(path string, expected, found any) {
	j.Add(path, "the RiskPolicy requires %v, but the agent has %v", expected, found)
}

func (j *judgement) checkAllocation(name string, s *v1alpha1.TauDaemonSpec, a *v1alpha1.Allocation) {
	if a == nil {
		j.expect("metadata.name", "a name with an allocation in its spec.allocations", "the name "+name)
		return
	}
	if s.Market != a.Market {
		j.expect("spec.market", a.Market, cmp.Or(s.Market, none))
	}
	if s.Mode == v1alpha1.ModeLive {
		j.checkVenue(&s.Venue, a.SecretRef.Name)
	}
	j.amountAtMost("spec.economics.capital", Effective(s).Economics.Capital, a.Capital)
	if a.MaxLossPerDay != "" {
		j.amountAtMost("spec.risk.maxLossPerDay", s.Risk.MaxLossPerDay, a.MaxLossPerDay)
	}
	if a.MaxTotalLoss != "" {
		j.amountAtMost("spec.risk.maxTotalLoss", s.Risk.MaxTotalLoss, a.MaxTotalLoss)
	}
}

// checkVenue checks a Live agent's venue. allowed is the allocation's Secret, or "" for any.
func (j *judgement) checkVenue(v *v1alpha1.VenueSpec, allowed string) {
	if field, secret := venueSecret(v); allowed != "" && secret != allowed {
		j.expect(field, allowed, cmp.Or(secret, none))
	}
	// A demo or testnet has its own ledger, so it must not reach the real exchange through a custom
	// URL.
	if e := v.Exchange(); e != nil && e.Sandbox != "" && e.URL != "https://"+e.Host {
		j.expect("spec.venue."+e.Field+".url", "the "+e.Sandbox.Lower()+"'s own URL", e.URL)
	}
}

// amountAtMost requires an amount that is set, and at most its ceiling.
func (j *judgement) amountAtMost(path string, value, ceiling v1alpha1.Decimal) {
	most, _ := fixed.Parse(string(ceiling)) // 0 if it is malformed, which allows nothing
	if amount, err := fixed.Parse(string(value)); err != nil {
		j.expect(path, "at most "+most.String(), cmp.Or(value, none))
	} else if amount > most {
		j.expect(path, "at most "+most.String(), amount)
	}
}

// venueSecret returns the path and the value of the name of the venue's Secret.
func venueSecret(v *v1alpha1.VenueSpec) (path, name string) {
	if e := v.Exchange(); e != nil && e.SecretRef != nil {
		return "spec.venue." + e.Field + ".secretRef.name", e.SecretRef.Name
	}
	if u := v.UniswapV2; u != nil && u.SecretRef != nil {
		return "spec.venue.uniswapV2.secretRef.name", u.SecretRef.Name
	}
	return "spec.venue", ""
}

func (j *judgement) checkCeilings(s *v1alpha1.TauDaemonSpec, l *v1alpha1.PolicyLimits) {
	stop := s.Risk.StopLossBps
	trailing := s.Risk.TrailingStopBps
	if s.Risk.TrailingStartBps != nil { // it may never start
		trailing = nil
	}
	earlier := len(j.Problems)
	// A trailing stop is never below a fixed stop of the same distance, so the tighter one counts.
	if trailing != nil && (stop == nil || *trailing < *stop) {
		j.atMost("spec.risk.trailingStopBps", trailing, l.StopLossBps)
	} else {
		j.atMost("spec.risk.stopLossBps", stop, l.StopLossBps)
	}
	if len(j.Problems) > earlier && StopLooksLikePercent(l) {
		j.Problems[earlier].Message += " (limits.stopLossBps is in basis points, so write 500 for 5 %)"
	}
	if slippage := Effective(s).Economics.SlippageBpsLimit; !SlippageFollowsPolicy(s) {
		j.atMost("spec.economics.slippageBpsLimit", &slippage, l.SlippageBpsLimit)
	}
	j.atMost("spec.risk.emergencySlippageBps", s.Risk.EmergencySlippageBps, l.EmergencySlippageBps)
	if l.RequireExchangeStop && !Effective(s).Risk.ExchangeStop {
		j.expect("spec.risk.exchangeStop", "an exchange stop", none)
	}
}

// StopLooksLikePercent reports whether limits.stopLossBps is so small that it may be meant in percent.
func StopLooksLikePercent(l *v1alpha1.PolicyLimits) bool {
	return l.StopLossBps != nil && *l.StopLossBps <= MostMistypedBps
}

func (j *judgement) atMost(path string, value, ceiling *int32) {
	switch {
	case ceiling == nil:
	case value == nil:
		j.expect(path, fmt.Sprint("at most ", *ceiling), none)
	case *value > *ceiling:
		j.expect(path, fmt.Sprint("at most ", *ceiling), *value)
	}
}

// TrustsPrices reports whether the limits allow the agent's price sources.
func TrustsPrices(s *v1alpha1.TauDaemonSpec, l *v1alpha1.PolicyLimits) bool {
	var j judgement
	j.checkSources(s, l)
	return len(j.Problems) == 0
}

// checkSources checks that prices come from exactly the policy's exchanges. A source with fake
// prices could keep a stop from triggering, or a sell from filling.
func (j *judgement) checkSources(s *v1alpha1.TauDaemonSpec, l *v1alpha1.PolicyLimits) {
	if len(l.Exchanges) == 0 {
		return
	}
	want := slices.Sorted(slices.Values(l.Exchanges))
	got := slices.Sorted(slices.Values(s.Oracle.Exchanges))
	if !slices.Equal(want, got) {
		j.expect("spec.oracle.exchanges", want, got)
	}
	if len(s.Oracle.Sources) > 0 {
		j.expect("spec.oracle.sources", none, s.Oracle.Sources[0].Name)
	}
}

// checkAges checks how old prices may be, because a frozen price would never trigger a stop or
// limit.
func (j *judgement) checkAges(s *v1alpha1.TauDaemonSpec, l *v1alpha1.PolicyLimits) {
	if l.MaxPriceAge == "" {
		return
	}
	age := func(path string, d v1alpha1.Duration) {
		if d.Value() > l.MaxPriceAge.Value() {
			j.expect(path, "at most "+text(l.MaxPriceAge.Value()), text(d.Value()))
		}
	}
	if s.Risk.StopCheckInterval.Value() > 0 {
		age("spec.risk.stopCheckInterval", s.Risk.StopCheckInterval)
	} else {
		age("spec.tick.interval", s.Tick.Interval)
	}
	age("spec.oracle.maxAge", s.Oracle.MaxAge)
	age("spec.oracle.maxAgeHeld", Effective(s).Oracle.MaxAgeHeld)
	for i, source := range s.Oracle.Sources {
		age(fmt.Sprintf("spec.oracle.sources[%d].maxAge", i), source.MaxAge)
	}
}
