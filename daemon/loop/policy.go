package loop

import (
	"math"
	"reflect"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the rule for when a RiskPolicy takes effect:
//
//  1. A changed policy is recorded at once, and at the latest before the next tick's record. If it
//     requires an exit, an execution step follows without waiting for a tick.
//  2. A tick buys only if the copy of the policy is valid for minPolicyLife more.
//  3. A buy expires no later than that copy. It is dropped before submission if the copy has
//     expired, or if the policy has changed since it was recorded.
//
// Nothing here waits for the API server, so no exit does.

// minPolicyLife leaves a buy enough time to live that a venue accepts it.
const minPolicyLife = 5 * time.Second

// PolicyCopy is the result of the latest successful read of the RiskPolicy.
type PolicyCopy struct {
	// Policy is clipped, and nil until a read has succeeded.
	Policy *core.Policy
	// Violation is as in core.Command.
	Violation string
	// Expires is the time, by Clock.Boot, from which the copy permits no buy.
	Expires time.Duration
	// Err is why the latest read failed, or nil.
	Err error
}

// Policy delivers the RiskPolicy. Its methods must not block.
type Policy interface {
	Latest() PolicyCopy
	// Changed signals a single reader when Latest has another Policy. Signals may be coalesced.
	Changed() <-chan struct{}
}

// noPolicy is the copy of an agent to which no policy can apply.
var noPolicy = PolicyCopy{Policy: &core.Policy{Verdict: core.PolicyAbsent}, Expires: math.MaxInt64}

func (l *Loop) latestPolicy() PolicyCopy {
	if l.Policy == nil {
		return noPolicy
	}
	return l.Policy.Latest()
}

// policyChanged returns Policy.Changed, or nil without a Policy.
func (l *Loop) policyChanged() <-chan struct{} {
	if l.Policy == nil {
		return nil
	}
	return l.Policy.Changed()
}

// unrecorded reports whether c has a policy other than the one in force.
func (l *Loop) unrecorded(c PolicyCopy) bool {
	switch {
	case c.Policy == nil:
		return false
	case l.state.Policy == nil:
		return c.Policy.Verdict != core.PolicyAbsent
	}
	return !reflect.DeepEqual(c.Policy, l.state.Policy)
}

// unreadable reports whether c is too old for a buy.
func (l *Loop) unreadable(c PolicyCopy) bool {
	return l.Policy != nil && (c.Policy == nil || c.Expires-l.Clock.Boot() < minPolicyLife)
}

// recordPolicy commits the policy of c, unless it is in force already.
func (l *Loop) recordPolicy(ms int64, c PolicyCopy) error {
	if !l.unrecorded(c) {
		return nil
	}
	p := c.Policy
	l.Log.Info("the RiskPolicy has changed", "generation", p.Generation, "killSwitch", string(p.KillSwitch), "verdict", string(p.Verdict),
		"violation", c.Violation)
	return l.command(ms, &core.Command{Flatten: l.flatten, Policy: p, Violation: c.Violation})
}

// policyWanted reports whether a changed policy is due to be recorded between ticks.
func (l *Loop) policyWanted() bool {
	return l.Policy != nil && l.unrecorded(l.Policy.Latest()) && l.Leadership.Err() == nil && l.Leadership.Commands().Halt == ""
}

// takePolicy records a changed policy between ticks, and schedules the step that may follow.
func (l *Loop) takePolicy() error {
	if err := l.recordPolicy(l.Clock.Wall().UnixMilli(), l.latestPolicy()); err != nil {
		return err
	}
	if l.state.PolicyExit() != "" {
		l.due.pause, l.due.retryAt = firstPause, l.Clock.Boot()
	}
	l.heartbeat()
	return nil
}

// buyTime returns for how long the policy in force still permits a buy to execute.
func (l *Loop) buyTime() time.Duration {
	if l.Policy == nil {
		return math.MaxInt64
	}
	c := l.Policy.Latest()
	if c.Policy == nil || l.unrecorded(c) {
		return 0
	}
	return max(c.Expires-l.Clock.Boot(), 0)
}

// PolicyStatus is what a Live daemon in a cluster knows of the RiskPolicy, besides State.Policy.
type PolicyStatus struct {
	// Unreadable is set while there is no valid copy. Err is why the latest read failed, or nil.
	Unreadable bool
	Err        error
	// Violation is that of the latest copy.
	Violation string
}

func (l *Loop) policyStatus() *PolicyStatus {
	if l.Policy == nil {
		return nil
	}
	c := l.Policy.Latest()
	return &PolicyStatus{Unreadable: l.unreadable(c), Err: c.Err, Violation: c.Violation}
}
