package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/control"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// tickReason is why a tick runs. It is zero for a regular one.
type tickReason struct {
	extra bool
	// unscheduled is set for the tick of a start, a push or a command. It is regular only if one is due.
	unscheduled bool
	// sale is set for the tick that resets the kernel after a sale, which reuses that sale's prices.
	sale core.Reading
	// recorded is set for a tick that repeats one of a ledger: see recorded_inputs.go.
	recorded *core.Observation
}

// tick runs the nine steps of one tick. An error stops the loop: the ledger is unwritable or
// inconsistent, or a halt was ordered.
func (l *Loop) tick(ctx context.Context, why tickReason) error {
	if err := l.operatorHalt(); err != nil {
		return err
	}
	if err := l.keepCoins(ctx); err != nil {
		return err
	}
	begun := l.Clock.Boot()
	// A tick always runs to completion, even during shutdown. The deadline bounds its calls.
	running := ctx
	if ctx.Done() != nil {
		ctx = context.WithoutCancel(ctx)
	}
	ctx, cancel := l.Clock.WithTimeout(ctx, l.Config.Tick.Deadline)
	defer cancel()
	obs := &l.obs
	facts := &l.facts
	verdicts := &l.last.Verdicts
	decision := &l.decision
	var agreed guard.Consensus

	// 1. Gather order statuses, prices, balances, commands and the Lease's state.
	wasProtected := l.state.Protected()
	if err := l.gather(ctx, obs, &agreed, begun, why); err != nil {
		return err
	}
	if l.control.Halt() != "" {
		if err := l.protectAtHalt(context.WithoutCancel(running), wasProtected); err != nil {
			return err
		}
		return l.haltAsRecorded(ctx, l.control.Halt())
	}
	if err := l.chooseEngine(obs); err != nil { //nolint:contextcheck // a Tau process outlives the tick
		return err
	}
	l.control.DrawRequestID(obs)
	l.takeRecorded(obs, why.recorded)
	l.countSkipped(obs)
	l.proposals.TakePushed(obs)
	l.takeCandles(obs, agreed)
	obs.Clip()

	// 2. Compute the guards and the buy or sell signal. A user's strategy sees the guards' results,
	// and provides the signal.
	gathered := l.Clock.Boot()
	l.prices.assess(obs, agreed, facts, begun)
	l.takeRecordedMemory(obs, why.recorded, facts)
	l.last.GuardsTook = l.Clock.Boot() - gathered
	l.prices.notePrices(obs, facts)
	l.proposals.Ask(ctx, obs, facts, begun+l.InputTime(), l.responseWait())

	// 3. Cross-check the guards with the witness specs.
	// 4. Derive the kernel's inputs with the adapter specs.
	// 5. Run the kernel, which decides to buy, hold or sell.
	// 6. Check the kernel with the monitor specs. The prover shares these four: see core.Consult.
	*verdicts = l.consult(ctx, obs, facts)
	verdicts.Clip()

	// 7. Decide on health, quarantine and the action.
	timedFrom := begun
	if verdicts.Out.Buy && l.idle() {
		timedFrom += l.Executor.PrepareBuy(ctx, running, obs.Quotes)
	}
	obs.Expires = l.orderExpiry(verdicts)
	core.DecideInto(&l.next, decision, &l.boot.Params, &l.state, obs, facts, verdicts)

	// 8. Commit the tick's record, which contains the intent, before the order is submitted.
	if err := l.commitTick(); err != nil {
		return err
	}
	l.control.AfterCommit()

	// 9. Submit the order, or cancel one that blocks an exit, and record the outcome.
	hadStop := l.state.Stop() != nil
	if err := l.act(timedFrom); err != nil { //nolint:contextcheck // an order has a deadline of its own
		return asHalt(err)
	}
	took := l.Clock.Boot() - timedFrom

	// Execution steps follow at once, to place the exchange stop after a buy, or to sell after a
	// cancel.
	if err := l.afterTick(obs, decision, begun, hadStop); err != nil { //nolint:contextcheck // each has a deadline of its own
		return err
	}
	l.control.AfterOrder(control.Tick{Obs: obs, Verdicts: verdicts, Next: &l.next, Decision: decision})
	if err := l.snapshot(); err != nil {
		return err
	}
	l.proposals.ExpectPushed(obs)
	l.last.MissedBuy = l.missedBuy(ctx)
	l.emit(obs, decision, took)
	return nil
}

// orderExpiry returns the expiry of the tick's order, in Unix milliseconds. The time to live starts
// only after the specs have run, so that no earlier step consumes it. It is extended by the duration
// of the last commit, to allow for the next one.
func (l *Loop) orderExpiry(verdicts *core.Verdicts) int64 {
	life := l.Config.Tick.OrderLife()
	if l.state.Position.Qty > 0 {
		life = l.Executor.SellLife(life)
	}
	life += l.records.took
	if verdicts.Out.Buy && l.state.Position.Qty == 0 {
		life = min(life, l.policy.BuyTime())
	}
	return l.Executor.Expires(life)
}

// commitTick commits the tick's record. Only then does the state after the tick take effect.
func (l *Loop) commitTick() error {
	var body *core.Tick
	var books *core.Books
	if !l.Unrecorded {
		body = new(core.NewTick(&l.obs, &l.last.Verdicts, &l.next, &l.decision))
		books = core.ChangedBooks(&l.state, &l.next)
	}
	record, err := l.records.commit(ledger.KindTick, l.obs.MS, body, books)
	if err != nil {
		return err
	}
	l.state = l.next
	if l.decision.Action != nil {
		l.state.Open.Name(record.Seq, core.OrderID(record.Leaf)) // This tick has made the intent.
	}
	return nil
}

// act carries out the tick's decision. Its deadline counts from timedFrom, by Clock.Boot.
func (l *Loop) act(timedFrom time.Duration) error {
	switch {
	case l.decision.Action != nil:
		return l.Executor.Submit(timedFrom)
	case l.decision.Cancel != "":
		return l.Executor.Cancel()
	}
	return nil
}
