package loop

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/preflight"
)

// Status is the loop's current state. It is valid until the loop continues, and must not be
// modified.
type Status struct {
	State *core.State
	// Boot is the current boot record.
	Boot *core.Boot
	// Step is the last execution step since the last tick, or nil. Its quotes are not valid.
	Step *core.Step
	// Flatten is set while the operator's command to flatten is in force.
	Flatten bool
	// Unresolved is the order whose final status is awaited, or nil. Reconciling is set until
	// startup reconciliation is complete. With either, the position may differ from State's.
	Unresolved  *core.UnresolvedOrder
	Reconciling bool
	// DiskLow is set if free space was unknown or below the warning threshold at the last tick.
	DiskLow bool
	// Fault is the result of Parts.GuardOnly at the last tick.
	Fault error
	// Preflight holds the last preflight's checks. PreflightDue is set while buys wait for one that
	// passes. Both are zero without Parts.Preflight.
	Preflight    preflight.Result
	PreflightDue bool
	// Policy is nil without Parts.Policy.
	Policy *PolicyStatus
}

// TickEvent describes a completed tick. A subscriber must not modify it. The next tick overwrites
// the event and the structs that it points to, so a subscriber copies those that it keeps: Obs with
// Clone.
type TickEvent struct {
	// Status is the state after the tick's order.
	Status
	Obs      *core.Observation
	Verdicts core.Verdicts
	Decision *core.Decision
	// Took is the tick's duration.
	Took time.Duration
}

// Metrics counts commits, orders and fills. They are not part of a TickEvent, because they also occur
// between ticks and after the last one.
type Metrics interface {
	LedgerCommit(took time.Duration)
	Order(side, result string)
	Fill(core.Fill)
}

// Status returns the current state. It must not be called concurrently with Run or Drive.
func (l *Loop) Status() Status {
	s := Status{State: &l.state, Boot: &l.boot, Step: l.due.step, Flatten: l.flatten, DiskLow: l.diskLow, Fault: l.fault, Policy: l.policyStatus()}
	s.Preflight, s.PreflightDue = l.preflight.result, l.Preflight && !l.preflight.passed
	if l.Executor != nil {
		s.Unresolved, s.Reconciling = l.Executor.Unresolved(), l.Executor.Reconciling() != ""
	}
	return s
}

// State returns Status().State, at a fraction of the cost.
func (l *Loop) State() *core.State { return &l.state }

// emit completes a tick: it queues TickOverrun if the tick missed its deadline, allows the Lease to
// be renewed, and calls the subscribers.
func (l *Loop) emit(obs *core.Observation, d *core.Decision, took time.Duration) {
	if took > l.Config.Tick.Deadline {
		l.raise(core.TickOverrun,
			fmt.Sprintf("tick %d took %v, at most %v expected", l.state.Tick, took.Round(time.Millisecond), l.Config.Tick.Deadline))
	}
	l.Leadership.Progress()
	e := &l.last
	e.Status, e.Obs, e.Decision, e.Took = l.Status(), obs, d, took
	if l.OnTick != nil {
		l.OnTick(e)
	}
}

// heartbeat allows the Lease to be renewed between ticks, and passes on the current status.
func (l *Loop) heartbeat() {
	l.Leadership.Progress()
	if l.OnIdle != nil {
		l.OnIdle(l.Status())
	}
}

func (l *Loop) countOrder(side core.Side, result core.Result) {
	if l.Metrics != nil {
		l.Metrics.Order(string(side), string(result))
	}
}
