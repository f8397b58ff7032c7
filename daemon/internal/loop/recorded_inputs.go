package loop

import (
	"cmp"
	"context"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

// This file lets a backtest give the loop what came from outside while a ledger was written. The loop
// decides again, and its own venue fills the orders. A running agent uses none of this: see Deps.Repeats.
// Errors are sticky, as for Tick.

// RepeatTick runs a tick with the inputs of a recorded one. Deps.Gather must return the recorded quotes.
// The caller sets Resume to the incident of this loop's quarantine, and Flatten to the operator's command.
func (l *Loop) RepeatTick(ctx context.Context, recorded *core.Observation) error {
	why := tickReason{extra: recorded.Extra, recorded: recorded}
	if recorded.Unlock {
		if !l.state.Locked(&l.boot.Params) { // This loop has not sold, or has already reset its kernel.
			return l.ended
		}
		why.sale = recorded.Reading()
	}
	return l.tickOn(ctx, why)
}

// RepeatCommand applies a recorded command.
func (l *Loop) RepeatCommand(c *core.Command) error {
	return l.repeat(func() error { return l.commitCommand(c) })
}

// RepeatBoot applies a further boot record of the same process, as when the Tau binary has started.
func (l *Loop) RepeatBoot() error {
	return l.repeat(func() error { return l.commitBoot(l.Clock.Wall().UnixMilli()) })
}

// RepeatStep runs execution steps with the readings of a recorded one, which may have none. It sells if both
// readings breach a stop of this loop.
func (l *Loop) RepeatStep(ctx context.Context, first, latest core.Reading) error {
	return l.repeat(func() error {
		if !l.Executor.Resolved() { // A response that ends the search for an order may have no record.
			if err := l.Executor.Poll(ctx); err != nil {
				return err
			}
		}
		for _, r := range []core.Reading{first, latest} {
			if !r.IsZero() {
				l.prices.simulate(r, r.Consensus(&l.boot.Params))
			}
		}
		if first.IsZero() || !holdsPosition(&l.state) {
			return l.execute(core.StepObservation{Reading: latest}) //nolint:contextcheck // orders have own deadlines
		}
		return l.stopOut(watch.Breach{First: first, Latest: latest}) //nolint:contextcheck // as above
	})
}

// RepeatPoll asks the venue about the open order, as the agent did when it recorded an outcome.
func (l *Loop) RepeatPoll(ctx context.Context) error {
	return l.repeat(func() error {
		if l.state.Protected() {
			return l.queryStop(ctx)
		}
		return l.Executor.Poll(ctx)
	})
}

func (l *Loop) repeat(work func() error) error {
	if l.ended == nil {
		l.ended = asHalt(work())
	}
	return l.ended
}

// takeRecorded replaces the inputs that do not follow from the agent's own orders. recorded may be nil.
func (l *Loop) takeRecorded(obs, recorded *core.Observation) {
	if recorded == nil {
		return
	}
	obs.Extra = recorded.Extra
	obs.Lease = recorded.Lease
	obs.Blocks = slices.Clip(recorded.Blocks)
	obs.Resume = recorded.Resume
	obs.Flatten = obs.Flatten || recorded.Flatten
	obs.SourcesUnconfirmed = recorded.SourcesUnconfirmed
	obs.ClockStepMS = recorded.ClockStepMS
	if obs.RequestID != "" { // A recorded approval names this ID.
		obs.RequestID = cmp.Or(recorded.RequestID, obs.RequestID)
	}
	obs.Events = slices.DeleteFunc(obs.Events, fromOutside)
	for _, event := range recorded.Events {
		if fromOutside(event) {
			obs.Events = append(obs.Events, event)
		}
	}
	if !l.state.Holds() {
		obs.Reconciling = cmp.Or(obs.Reconciling, recorded.Reconciling)
	}
	l.takeRecordedAccount(&obs.Account, &recorded.Account)
	if l.Strategy == nil && l.boot.Params.Strategy.Kind != "" { // The recorded signals stand in for the strategy.
		obs.Proposal = recorded.Proposal
		obs.Pushed = recorded.Pushed
		obs.Candles = recorded.Candles
		obs.Response = recorded.Response
	}
}

// takeRecordedAccount takes the state of the recorded venue. The balances stay those of the loop's own venue.
func (l *Loop) takeRecordedAccount(own, recorded *core.Account) {
	own.Err = recorded.Err
	own.Lot = recorded.Lot
	own.MarketStatus = recorded.MarketStatus
	own.StopBandBps = recorded.StopBandBps
	own.Server = recorded.Server
	own.Asked = recorded.Asked
	own.Received = recorded.Received
	if l.state.Holds() {
		own.Bid = cmp.Or(recorded.Bid, own.Bid)
	}
}

// fromOutside reports whether the machine has caused an anomaly, and not an order.
func fromOutside(a core.Anomaly) bool {
	switch a.Code {
	case core.ClockStep, core.TickOverrun, core.DiskLow, core.LedgerDamaged, core.EngineDisagreement, core.NoVerdict:
		return true
	}
	return false
}

// takeRecordedMemory completes an assessed tick with what the agent remembered of its readings between ticks,
// such as the start of an outage. The ledger lacks those readings. recorded may be nil.
func (l *Loop) takeRecordedMemory(obs, recorded *core.Observation, facts *core.Facts) {
	if recorded == nil || !l.state.Holds() {
		return
	}
	if recorded.StaleMS == 0 && recorded.TieMS == 0 && recorded.RecentHigh == 0 {
		return
	}
	if obs.StaleMS > 0 && recorded.StaleMS > 0 {
		obs.StaleMS = recorded.StaleMS
		obs.LastMark = recorded.LastMark
	}
	obs.TieMS = recorded.TieMS
	obs.RecentHigh = recorded.RecentHigh
	obs.Fall = recorded.Fall
	*facts = core.Assess(&l.boot.Params, &l.state, obs)
}
