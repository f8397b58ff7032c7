package agentspec

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file finds limits that were probably written in percent instead of basis points. taud check
// warns of them. A Live agent does not trade with one that is new, whether an edit or its first start
// brings it. The operator enforces that in a cluster, and package portfolio on a host.

// These are the limits of spec.risk that can sell a position at once if the user writes percent in
// place of basis points.
const (
	StopLossBps     = "stopLossBps"
	TrailingStopBps = "trailingStopBps"
	TakeProfitBps   = "takeProfitBps"
	MaxDrawdownBps  = "maxDrawdownBps"
	AgedProfitBps   = "takeProfitAfter.bps"
)

// MostMistypedBps is the highest value of a limit that is taken for a percentage. So a deliberate
// stop of 1 % applies whatever the fees are.
const MostMistypedBps = 50

// EditedLimits returns which of the limits above an edit sets to a new value. A limit that the edit
// removes is not among them. Of takeProfitAfter, only values up to MostMistypedBps count, so that a
// small value which is already in force does not hold back an edit of another row. A switch to mode
// Live sets every limit, because none was in force for real money.
func EditedLimits(before, after *v1alpha1.TauDaemonSpec) (fields []string) {
	if before.Mode != v1alpha1.ModeLive && after.Mode == v1alpha1.ModeLive {
		before = &v1alpha1.TauDaemonSpec{}
	}
	compare := func(field string, was, is *int32) {
		if is != nil && !ptr.Equal(was, is) {
			fields = append(fields, field)
		}
	}
	compare(StopLossBps, before.Risk.StopLossBps, after.Risk.StopLossBps)
	compare(TrailingStopBps, before.Risk.TrailingStopBps, after.Risk.TrailingStopBps)
	compare(TakeProfitBps, before.Risk.TakeProfitBps, after.Risk.TakeProfitBps)
	compare(MaxDrawdownBps, before.Risk.MaxDrawdownBps, after.Risk.MaxDrawdownBps)
	for _, row := range after.Risk.TakeProfitAfter {
		sameGain := func(was v1alpha1.AgedProfit) bool { return was.Bps == row.Bps }
		if row.Bps <= MostMistypedBps && !slices.ContainsFunc(before.Risk.TakeProfitAfter, sameGain) {
			return append(fields, AgedProfitBps)
		}
	}
	return fields
}

// Limit is a limit whose value is suspiciously small.
type Limit struct {
	// Field is the limit's name in spec.risk, and Bps is its value.
	Field string
	Bps   int32
	// context continues the sentence "3 is only 0.03 %".
	context string
}

// Limits are the suspiciously small limits of one agent.
type Limits []Limit

// Warnings returns one line for each limit.
func (all Limits) Warnings() (lines []string) {
	for _, l := range all {
		lines = append(lines, fmt.Sprintf("spec.risk.%s: %d is only %d.%02d %%%s. For 3 %%, write 300",
			l.Field, l.Bps, l.Bps/100, l.Bps%100, l.context))
	}
	return lines
}

// Err returns the warnings as one error, or nil if there are none.
func (all Limits) Err() error {
	if len(all) == 0 {
		return nil
	}
	return errors.New(strings.Join(all.Warnings(), "; "))
}

// Settings returns the text with which the user accepts the limits, such as
// "stopLossBps=30,maxDrawdownBps=50".
func (all Limits) Settings() string {
	var settings []string
	for _, l := range all {
		settings = append(settings, l.setting())
	}
	return strings.Join(settings, ",")
}

// AcceptedBy reports whether the user's settings list all limits. A setting names its value, so that
// it lets no later typo through if it stays in a manifest or in a service's command line.
func (all Limits) AcceptedBy(settings []string) bool {
	return !slices.ContainsFunc(all, func(l Limit) bool { return !slices.Contains(settings, l.setting()) })
}

func (l Limit) setting() string { return fmt.Sprintf("%s=%d", l.Field, l.Bps) }

// TinyLimits returns each risk limit below half the cost of a round trip, because trading costs
// alone can trigger such a limit. It also returns a Live agent's drawdown limit of 50 basis points
// or less. worth is a buy's notional within the loss limits.
func TinyLimits(s *v1alpha1.TauDaemonSpec, worth fixed.Value) (tiny Limits) {
	e := Effective(s)
	// The costs are in hundredths of a basis point, and 0 if they are unknown.
	ofPrice, _ := solver.RoundTrip(guard.Costs{
		FeeBpsBuy:   int64(e.Economics.FeeBpsBuy),
		FeeBpsSell:  int64(e.Economics.FeeBpsSell),
		SlippageBps: int64(e.Economics.SlippageBpsLimit),
	})
	ofEquity := ofPrice
	if capital, err := fixed.Parse(string(e.Economics.Capital)); err == nil && worth < capital {
		scaled, _ := fixed.MulDiv(fixed.Value(ofPrice), worth, capital, fixed.Floor) // less than ofPrice
		ofEquity = int64(scaled)
	}
	check := func(field string, bps int32, cost int64, of string) {
		if bps > 0 && 100*int64(bps) < cost/2 {
			percent := fixed.Value((cost + 50) / 100 * (fixed.Scale / 100))
			context := fmt.Sprintf(", and a round trip costs up to %s %% of %s", percent, of)
			tiny = append(tiny, Limit{field, bps, context})
		}
	}
	check(StopLossBps, ptr.Deref(s.Risk.StopLossBps, 0), ofPrice, "the price")
	check(TrailingStopBps, ptr.Deref(s.Risk.TrailingStopBps, 0), ofPrice, "the price")
	check(TakeProfitBps, ptr.Deref(s.Risk.TakeProfitBps, 0), ofPrice, "the price")
	for _, row := range s.Risk.TakeProfitAfter {
		// A row that just pays the fees is a usual way to leave an old position.
		if row.Bps < e.Economics.FeeBpsBuy+e.Economics.FeeBpsSell {
			check(AgedProfitBps, row.Bps, ofPrice, "the price")
		}
	}
	drawdown := e.Risk.MaxDrawdownBps
	if s.Mode == v1alpha1.ModeLive && drawdown <= MostMistypedBps {
		// Earlier losses count towards this limit, so it can sell however little a round trip
		// costs.
		return append(tiny, Limit{MaxDrawdownBps, drawdown, " of equity"})
	}
	check(MaxDrawdownBps, drawdown, ofEquity, "equity")
	return tiny
}

// MistypedLimits returns the limits that hold back an edit to s. edited is the result of
// EditedLimits. Other limits don't count, so that a small value which is already in force
// blocks neither an upgrade nor an edit of the fees.
func MistypedLimits(s *v1alpha1.TauDaemonSpec, edited []string) Limits {
	if s.Mode != v1alpha1.ModeLive {
		return nil
	}
	// The size of a buy matters only for a drawdown limit above MostMistypedBps.
	return slices.DeleteFunc(TinyLimits(s, fixed.Max), func(l Limit) bool {
		return l.Bps > MostMistypedBps || !slices.Contains(edited, l.Field)
	})
}

// MistypedAtFirstStart returns the limits that hold back a Live agent that has never run. All of its
// limits are new.
func MistypedAtFirstStart(s *v1alpha1.TauDaemonSpec) Limits {
	return MistypedLimits(s, EditedLimits(&v1alpha1.TauDaemonSpec{}, s))
}
