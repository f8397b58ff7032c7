package riskpolicy

import (
	"math"
	"reflect"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// minValidity is how long the policy's copy must remain valid for a tick to buy. The order expires
// no later than the copy, and a venue may reject one with too short a time to live.
const minValidity = 5 * time.Second

// Copy is the result of the latest successful read of the RiskPolicy.
type Copy struct {
	// Policy is nil until a read has succeeded. Its texts are already shortened by Policy.Clip.
	Policy *core.Policy
	// Violation describes which of the agent's settings are outside the policy, if any.
	Violation string
	// Expires is the time on the boot clock from which this copy of the policy is too old to permit
	// a buy.
	Expires time.Duration
	// Err is why the latest read failed, or nil.
	Err error
	// Unbound is set if the policy does not apply: the agent is in Paper mode, and the last
	// successful read, if any, found no allocation for it.
	Unbound bool
}

// Source delivers the RiskPolicy. Its methods must not block.
type Source interface {
	Latest() Copy
	// Changed signals a single reader when Latest has another Policy. Signals may be coalesced.
	Changed() <-chan struct{}
}

// Compliance describes whether an agent that is subject to a RiskPolicy can read it, and complies
// with it.
type Compliance struct {
	// Unreadable is set while there is no valid copy. Err is why the latest read failed, or nil.
	Unreadable bool
	Err        error
	// Violation describes which of the agent's settings are outside the latest copy, if any.
	Violation string
}

// absent stands in for the policy if none can apply to the agent. It never expires.
var absent = Copy{Policy: &core.Policy{Verdict: core.PolicyAbsent}, Expires: math.MaxInt64}

// Tracker follows a Source for one agent.
type Tracker struct {
	// Source is nil if no policy can apply to the agent.
	Source Source
	// State has the policy in force. It is only read.
	State *core.State
	// Now reads the boot clock.
	Now func() time.Duration
}

// Latest returns the most recently read copy of the RiskPolicy.
func (t *Tracker) Latest() Copy {
	if t.Source == nil {
		return absent
	}
	return t.Source.Latest()
}

// Changed returns a channel that fires when the RiskPolicy changes, or nil if no policy can apply.
func (t *Tracker) Changed() <-chan struct{} {
	if t.Source == nil {
		return nil
	}
	return t.Source.Changed()
}

// Unrecorded reports whether c has a policy other than the one in force.
func (t *Tracker) Unrecorded(c Copy) bool {
	switch {
	case c.Policy == nil:
		return false
	case t.State.Policy == nil:
		// A kill switch stays latched after a Paper agent loses its allocation, so a policy that
		// turns it Off must still be recorded.
		latched := t.State.Switch
		lifts := latched.Position != "" && c.Policy.KillSwitch == core.KillSwitchOff &&
			c.Policy.Incident >= latched.Incident
		return c.Policy.Verdict != core.PolicyAbsent || lifts
	}
	return !reflect.DeepEqual(c.Policy, t.State.Policy)
}

// Pending reports whether the Source has a policy that is not in force yet.
func (t *Tracker) Pending() bool { return t.Source != nil && t.Unrecorded(t.Source.Latest()) }

// binds reports whether a buy needs a valid copy of the RiskPolicy. For a restarted Paper agent,
// the policy in the ledger decides that until the first read succeeds.
func (t *Tracker) binds(c Copy) bool {
	return t.Source != nil && (!c.Unbound || t.State.Policy != nil)
}

// Unreadable reports whether c is too old for a buy.
func (t *Tracker) Unreadable(c Copy) bool {
	return t.binds(c) && (c.Policy == nil || c.Expires-t.Now() < minValidity)
}

// BuyTime returns for how long the policy in force still permits a buy to execute.
func (t *Tracker) BuyTime() time.Duration {
	c := t.Latest()
	if !t.binds(c) {
		return math.MaxInt64
	}
	if c.Policy == nil || t.Unrecorded(c) {
		return 0
	}
	return max(c.Expires-t.Now(), 0)
}

// Status describes the most recently read copy of the RiskPolicy. It returns nil if no policy
// applies to the agent, and no kill switch is latched.
func (t *Tracker) Status() *Compliance {
	c := t.Latest()
	if !t.binds(c) && t.State.Switch.Position == "" {
		return nil
	}
	return &Compliance{Unreadable: t.Unreadable(c), Err: c.Err, Violation: c.Violation}
}
