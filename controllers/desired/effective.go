package desired

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
)

// Bounds of the derived values.
const (
	shortestDeadline = time.Second
	usualDeadline    = 5 * time.Second
	shortestLease    = 30 * time.Second
	longestLease     = 10 * time.Minute
	longestAge       = 24 * time.Hour
)

// Effective returns the values of the optional fields whose defaults depend on other fields. It is
// the only place that derives them, for both the configuration and status.effective.
func Effective(td *v1alpha1.TauDaemon) (e v1alpha1.EffectiveStatus) {
	s := &td.Spec
	e.Tick.Deadline = cmp.Or(s.Tick.Deadline, text(deadline(s)))
	e.Lease.Duration = cmp.Or(s.Lease.Duration, text(min(max(4*e.Tick.Deadline.Value(), shortestLease), longestLease)))

	sources := max(len(s.Oracle.Exchanges)+len(s.Oracle.Sources), 1) // without sources, a simulated one is used
	e.Oracle.MinQuorum = ptr.Deref(s.Oracle.MinQuorum, int32(sources/2+1))
	e.Risk.MaxPositionQuantity = cmp.Or(s.Risk.MaxPositionQuantity, s.Economics.TradeQuantity)
	age, ticks, drawdown := s.Oracle.MaxAge, int32(12), int32(200)
	if ownStrategy(s) {
		// A user's strategy manages its own exits.
		age, ticks, drawdown = text(min(3*age.Value(), longestAge)), 1_000_000, 1000
	}
	e.Oracle.MaxAgeHeld = cmp.Or(s.Oracle.MaxAgeHeld, age)
	e.Risk.MaxPositionTicks = ptr.Deref(s.Risk.MaxPositionTicks, ticks)
	e.Risk.MaxDrawdownBps = ptr.Deref(s.Risk.MaxDrawdownBps, drawdown)
	return e
}

// LeaseDuration returns how long the agent's Lease is valid after its last renewal.
func LeaseDuration(td *v1alpha1.TauDaemon) time.Duration { return Effective(td).Lease.Duration.Value() }

func deadline(s *v1alpha1.TauDaemonSpec) time.Duration {
	d := cmp.Or(needsOf(s).deadline, min(max(s.Tick.Interval.Value(), shortestDeadline), usualDeadline))
	if t := s.Engine.Tau; t != nil {
		return max(d, config.ShortestTick(t.Protocol == v1alpha1.ProtocolFile, t.Runs == v1alpha1.RunsKernel))
	}
	return d
}

// ownStrategy reports whether the strategy is the user's own, and not the built-in signal.
func ownStrategy(s *v1alpha1.TauDaemonSpec) bool {
	return s.Strategy != nil && s.Strategy.Signal == nil
}

// text formats a duration without trailing zero units: 3m, not 3m0s.
func text(d time.Duration) v1alpha1.Duration {
	short := d.String()
	if strings.HasSuffix(short, "m0s") {
		short = strings.TrimSuffix(short, "0s")
	}
	if strings.HasSuffix(short, "h0m") {
		short = strings.TrimSuffix(short, "0m")
	}
	return v1alpha1.Duration(short)
}
