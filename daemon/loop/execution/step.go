package execution

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// Execute runs execution steps until one does nothing or leaves an order open: see core.Execute.
// So a cancel, its final status and the next order follow each other without waiting for a tick.
// It tries at most one sell and one new exchange stop. o holds the readings and the commands, and
// Execute adds the rest. It reports whether it recorded a step.
func (e *Executor) Execute(o core.StepObservation) (acted bool, err error) {
	if o.First.IsZero() && !e.State.NeedsStep(e.Params) {
		return false, nil
	}
	for {
		next, step := e.decide(o)
		if step.Idle() {
			return acted, nil
		}
		seq, id, err := e.CommitStep(&step, &next)
		if err != nil {
			return acted, err
		}
		*e.State, acted, o.First = next.Named(seq, id), true, core.Reading{}
		switch {
		case step.Act != nil:
			o.NoStop, o.NoSell = o.NoStop || step.Act.Trigger > 0, o.NoSell || step.Act.Trigger == 0
			err = e.Submit(e.Clock.Boot())
		case step.Cancel != "":
			o.Unforced = step.Began && step.Exit == reason.TakeProfit
			err = e.Cancel()
		}
		if err != nil || e.State.Open != nil {
			return true, err
		}
	}
}

// decide completes the observation and returns core's decision. It requests the balances only for
// an order of an exit, which needs them as they are after the previous order.
func (e *Executor) decide(o core.StepObservation) (core.State, core.Step) {
	if e.State.Exit == "" && e.State.PolicyExit() == "" && o.First.IsZero() {
		o.Reading = core.Reading{} // it decides nothing, so it is not recorded
	}
	for {
		o.Lease, o.Reconciling, o.Expires = e.Lease(), e.Reconciling(), e.Expires(e.OrderLife()+e.CommitTook())
		o.Clip()
		next, step := core.Execute(e.Params, *e.State, &o)
		if step.Act == nil || step.Exit == "" || o.Account != nil {
			return next, step
		}
		ctx, cancel := e.Clock.WithTimeout(context.Background(), min(e.orderTime(), e.Margin()/2))
		o.Account = new(e.Venue.Account(ctx))
		cancel()
		if fresh, _ := core.Check(e.Params, e.State, o.Reading); e.State.NeedsBid(fresh.OK) && step.Act.Trigger == 0 {
			o.Account.Bid = e.Bid()
		}
	}
}
