package status

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// This file holds the rule by which a screen tells a problem once. One fault can be an anomaly, a
// problem, a condition and several blocks. A screen shows the first of them, and leaves out those
// that have the same subject or follow from it. A code that is in neither table is always shown.

// subjects has the codes that are another name for a reason code.
var subjects = map[string]reason.Code{
	string(core.OracleStale):      reason.StalePrices,
	"NoQuorum":                    reason.StalePrices,
	string(core.OrderAmbiguous):   reason.OrderUnresolved,
	string(core.BalanceLow):       reason.CoinsMissing,
	string(core.PositionGone):     reason.CoinsMissing,
	string(core.VenueUnreachable): reason.BalancesUnknown,
	string(reason.Flatten):        reason.Paused,
	v1alpha1.ReasonArchiveFailing: reason.NotArchived,
}

func subjectOf(code string) string { return cmp.Or(string(subjects[code]), code) }

// consequences has the blocks that follow from a subject, besides explain.BlocksExplainedBy.
var consequences = map[reason.Code][]reason.Code{
	reason.Quarantined:              {reason.AnomalyDetected, reason.FailureEcho, reason.RiskLimit},
	reason.MaxTotalLoss:             {reason.MaxDailyLoss},
	reason.AnotherAccount:           {reason.BalancesUnknown, reason.SellNotPermitted},
	reason.SellNotPermitted:         {reason.BalancesUnknown},
	v1alpha1.ReasonVenueUnavailable: {reason.BalancesUnknown, reason.MarketClosed},
	v1alpha1.ReasonVenueSlow:        {reason.BalancesUnknown},
	v1alpha1.ReasonEditHeld:         {reason.ReduceOnly},
}

// Told lists the codes of what a screen has already told.
type Told []string

// Has reports whether the subject of the code has been told.
func (t Told) Has(code reason.Code) bool {
	return slices.ContainsFunc(t, func(told string) bool { return subjectOf(told) == subjectOf(string(code)) })
}

// explains reports whether a block has been told, or follows from something that has.
func (t Told) explains(code reason.Code) bool {
	isCause := func(told string) bool {
		return slices.Contains(consequences[reason.Code(told)], reason.Code(subjectOf(string(code)))) ||
			slices.Contains(explain.BlocksExplainedBy(told), code)
	}
	return t.Has(code) || slices.ContainsFunc(t, isCause)
}

// With returns t and the codes of the problems.
func (t Told) With(problems []v1alpha1.Problem) Told {
	t = slices.Clone(t)
	for _, p := range problems {
		t = append(t, p.Code)
	}
	return t
}

// Problems returns those that have not been told.
func (t Told) Problems(all []v1alpha1.Problem) []v1alpha1.Problem {
	return slices.DeleteFunc(slices.Clone(all), func(p v1alpha1.Problem) bool { return t.Has(reason.Code(p.Code)) })
}

// Blocks returns the blocks of r that neither t nor an earlier block explains. A cooldown counts
// only if nothing else blocks buys, because its end would not let the agent buy.
func (t Told) Blocks(r *v1alpha1.Report) (untold []v1alpha1.Block) {
	t = slices.Clone(t)
	for _, b := range r.Blocks {
		code := blockSubject(r, b)
		outlasted := code == reason.Cooldown && r.Blocked().Code != ""
		if !outlasted && !t.explains(code) {
			untold = append(untold, b)
		}
		t = append(t, string(code))
	}
	return untold
}

// blockSubject returns the code of a block, or that of the warning behind it.
func blockSubject(r *v1alpha1.Report, b v1alpha1.Block) reason.Code {
	if b.Code == string(reason.Warning) && r.Anomaly != nil {
		return reason.Code(r.Anomaly.Code)
	}
	return reason.Code(b.Code)
}

// Told returns what the verdict of [Judge] tells.
func (s *Situation) Told() Told {
	v := s.ofTopic()
	if p := s.leadingProblem(v); p != nil {
		return Told{p.Code}
	}
	switch TopicOf(s.Report, s.NotReady) {
	case TopicHalted:
		if v.Command != "" { // A manual halt has the ID of a pause.
			return Told{v1alpha1.ReasonHalted, string(reason.Paused)}
		}
		return Told{v1alpha1.ReasonHalted}
	case TopicOrderUnknown:
		return Told{string(reason.OrderUnresolved)}
	case TopicUnguarded:
		return Told{string(reason.CoinsMissing), v1alpha1.ReasonExitPending}
	case TopicSelling:
		return Told{v1alpha1.ReasonExitPending}
	case TopicNotBuying:
		return s.toldOfBlocks(v)
	default:
		return nil
	}
}

func (s *Situation) toldOfBlocks(v Verdict) Told {
	switch b := s.leadingBlock(); {
	case v.Level != s.blocked(b).Level: // an alarm has replaced the block's verdict
		return nil
	case b.Code == string(reason.Quarantined):
		return Told{b.Code, s.Report.Quarantine.Reason}
	default:
		return Told{string(blockSubject(s.Report, b))}
	}
}
