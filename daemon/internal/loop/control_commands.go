package loop

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Commands have two sources. Operator commands are desired state, stored on the Lease. Manual
// requests are the user's, and package control handles them.

// takeCommands applies new commands from both sources. A manual request, and a change of
// flatten or of the RiskPolicy each get a command record before the tick's record. Blocks and
// trading hours appear only in the tick's record.
func (l *Loop) takeCommands(obs *core.Observation) error {
	if err := asHalt(l.control.Take(obs.MS)); err != nil {
		return err
	}
	policy := l.policy.Latest()
	if err := l.recordPolicy(obs.MS, policy); err != nil {
		return err
	}
	c := l.Leadership.Commands()
	obs.Flatten = c.Flatten || l.state.Latch.Flattened
	obs.Resume = l.control.Resumed()
	obs.Blocks = l.blocks(policy, &c)
	if h := l.Config.Hours; h != nil {
		obs.Closed = h.Closed(time.UnixMilli(obs.MS))
		obs.Flatten = obs.Flatten || obs.Closed != "" && l.sellsAfterHours()
	}
	if c.Flatten == l.flatten {
		return nil
	}
	l.flatten = c.Flatten
	l.Log.Info("command", "flatten", c.Flatten)
	return l.command(obs.MS, &core.Command{})
}

// sellsAfterHours reports whether the agent has trading hours and onStop: Flatten.
func (d *Deps) sellsAfterHours() bool {
	h := d.Config.Hours
	return h != nil && (h.Flatten || d.Leadership.Commands().FlattenAfterHours)
}

// EndOfHours returns the tick that sells at the end of the trading hours. Its time is Never if there is
// nothing to sell. Without it, an agent whose daily ticks all lie within its hours would never sell.
func (l *Loop) EndOfHours() Task {
	if !l.sellsAfterHours() || l.obs.Flatten || !l.state.Holds() {
		return Task{EndHours, Never}
	}
	if l.Leadership.Err() != nil || l.Leadership.Commands().Halt != "" { // The next tick ends the loop.
		return Task{EndHours, Never}
	}
	now := l.Clock.Wall()
	left := l.Config.Hours.End(now).Sub(now)
	if left == 0 { // The time must not advance with the clock, or the task would never be due.
		return Task{EndHours, l.lastTick.boot}
	}
	return Task{EndHours, l.Clock.Boot() + left}
}

// Delivers reports whether the operator's commands c include a control command that is not recorded yet.
// A halted daemon then restarts its loop to apply it.
func (l *Loop) Delivers(c v1alpha1.Commands) bool { return l.control.NewCommand(c).Serial != 0 }

// checkPosition raises PositionGone for coins that stay missing from the account or can't be sold,
// or writes them off if the user has released that incident. See core.Shortfall.
func (l *Loop) checkPosition(obs *core.Observation) error {
	lost, why := l.prices.watch.Gone(watch.Time(l.Clock.Boot()), obs)
	switch {
	case lost.Qty == 0:
	case l.state.Quarantine.WrittenOffBy(obs.Resume) && l.control.Halt() == "":
		l.Log.Info("coins that can't be sold are written off", "qty", lost.Qty.String(), "price", lost.Price.String())
		return l.command(obs.MS, &core.Command{Incidents: obs.Resume, WriteOff: lost})
	case why != "":
		l.raise(core.PositionGone, why+", or resume this incident by its name to write them off")
	}
	return nil
}

// command commits a command record and applies it.
func (l *Loop) command(ms int64, c *core.Command) error {
	c.Clip()
	c.MS = ms
	c.OperatorFlatten = l.flatten
	next := core.ApplyCommand(l.state, c)
	receipt, err := l.records.commit(ledger.KindCommand, ms, *c, core.ChangedBooks(&l.state, &next))
	if err != nil {
		return err
	}
	l.state = next.Named(receipt.Seq, core.OrderID(receipt.Leaf))
	for i := range l.Observers {
		if tell := l.Observers[i].Command; tell != nil {
			tell(c)
		}
	}
	return nil
}

// operatorHalt returns a *HaltError if the operator has ordered a halt, which it does when the
// ledger fails verification. No order is queried or settled, and the command record is the last one
// written.
func (l *Loop) operatorHalt() error {
	why := l.Leadership.Commands().Halt
	if why == "" {
		return nil
	}
	halted := &HaltError{fault.HaltOrdered, errors.New(why)}
	if err := l.command(l.Clock.Wall().UnixMilli(), &core.Command{Halt: why}); err != nil {
		// Keep the reason HaltOrdered. Reporting a failed ledger write instead could trigger the
		// fallback exit, and an ordered halt must not sell.
		halted.Err = fmt.Errorf("%s; the halt was not recorded: %w", why, err)
	}
	return halted
}

// protectAtHalt places a missing exchange stop when the user halts a running agent. The user counts on that
// order during the halt, and can't know that the halt has come just after a buy. No stop is placed if the
// daemon has halted itself, because its position may be wrong. Nor is a stop replaced that the user has
// cancelled, perhaps to sell the coins manually. wasProtected is true if a stop rested when the tick began.
func (l *Loop) protectAtHalt(ctx context.Context, wasProtected bool) error {
	if !l.state.Latch.ManualHalt || wasProtected || l.state.Position.Cancel.MS != 0 {
		return nil
	}
	return asHalt(l.Executor.Protect(ctx))
}

// haltAsRecorded shuts down gracefully after a halt of the user, or of the daemon itself. The position is kept.
func (l *Loop) haltAsRecorded(ctx context.Context, why string) error {
	if err := l.shutdown(ctx, "halted: "+why); err != nil {
		return err
	}
	l.control.AfterHalt()
	return haltOf(&l.state, why)
}

// commandsWait reports whether a command has not been applied yet, in which case the next tick
// starts immediately.
func (l *Loop) commandsWait() bool {
	c := l.Leadership.Commands()
	return l.control.Due() || l.Executor.Unrecorded().ID != "" ||
		c.Halt != "" || c.Flatten != l.flatten
}

// recordPolicy writes the RiskPolicy in c to the ledger, unless it is in force already.
func (l *Loop) recordPolicy(ms int64, c riskpolicy.Copy) error {
	if !l.policy.Unrecorded(c) {
		return nil
	}
	p := c.Policy
	l.Log.Info("the RiskPolicy has changed", "generation", p.Generation, "killSwitch", string(p.KillSwitch),
		"verdict", string(p.Verdict), "violation", c.Violation)
	return l.command(ms, &core.Command{Policy: p, Violation: c.Violation})
}

// policyDue reports whether a changed policy is due to be recorded between ticks.
func (l *Loop) policyDue() bool {
	return l.policy.Pending() && l.Leadership.Err() == nil && l.Leadership.Commands().Halt == ""
}

// takePolicy records a changed policy between ticks, and schedules the execution step that it may
// require.
func (l *Loop) takePolicy() error {
	if err := l.recordPolicy(l.Clock.Wall().UnixMilli(), l.policy.Latest()); err != nil {
		return err
	}
	if l.state.PolicyExit() != "" {
		l.due.pause = firstPause
		l.due.retryAt = l.Clock.Boot()
	}
	l.heartbeat()
	return nil
}
