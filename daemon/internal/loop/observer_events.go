package loop

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// RunStatus is the loop's current state. It is valid until the loop continues, and must not be
// modified.
type RunStatus struct {
	State *core.State
	// Boot is the current boot record.
	Boot *core.Boot
	// Step is the last execution step since the last tick, or nil. Its quotes are not valid.
	Step *core.Step
	// Flatten is set while the operator's command to flatten is in force.
	Flatten bool
	// Control reports the incidents in force, and the response to the last pause, flatten, halt or
	// resume that came with a serial number.
	Control v1alpha1.ControlReport
	// Request is the buy that waits for approval, or nil. Unlike State.Request, it has not expired.
	// Approval is the response to the last approval.
	Request  *core.BuyRequest
	Approval v1alpha1.ApprovalReport
	// Unresolved is the order whose final status is awaited, or nil. Reconciling is set until
	// startup reconciliation is complete. With either, the position may differ from State's.
	Unresolved  *core.UnresolvedOrder
	Reconciling bool
	// DiskLow is set if free space was unknown or below the warning threshold at the last tick.
	DiskLow bool
	// Price is the latest price that this process has read, at or between ticks. Mark equals Price
	// while a position is held, and is otherwise zero.
	Price, Mark watch.Mark
	// BidUnknown is set if the venue quotes its own bid, but Mark had to be computed without it.
	BidUnknown bool
	// Blocks are the last tick's reasons not to buy.
	Blocks []core.Block
	// StopConfirmed is when the venue last showed an exchange stop as open, or the zero time.
	StopConfirmed time.Time
	// EngineFailure is why the Tau binary does not work; nil if it works, or during its first start.
	// EngineNeverWorked is true until the binary has kept up with a tick of this daemon.
	EngineFailure     error
	EngineNeverWorked bool
	// SourcesUnconfirmed is set while edited price sources have not agreed with the venue. WrongSources
	// is why they can't be used, or nil.
	SourcesUnconfirmed bool
	WrongSources       error
	// Strategy says whether the user's strategy responds.
	Strategy proposal.Health
	// Policy is nil without Deps.Policy.
	Policy *riskpolicy.Compliance

	loop *Loop
}

// PnL returns the PnL at the latest price, and is the source for every display. Until this process
// has read a price, it uses the ledger's last price.
func (s *RunStatus) PnL() (core.PnL, error) {
	return s.State.PnL(cmp.Or(s.Price.Price, s.State.LastPrice))
}

// Engine returns a clause that says which engine runs the specs. Call it on the loop's goroutine.
func (s *RunStatus) Engine() string {
	if s.loop == nil {
		return s.Boot.Engine
	}
	return s.loop.Specs.Description()
}

// PausedByRecovery reports whether the pause in force is known to have begun with a lost or restored ledger.
func (s *RunStatus) PausedByRecovery() bool {
	return s.loop != nil && s.loop.recoveryPause != "" && s.loop.recoveryPause == s.State.Incident()
}

// NextCandle returns the close time of the strategy's next candle. It is zero if the strategy uses
// no exchange candles, or has not received one yet.
func (s *RunStatus) NextCandle() time.Time {
	if s.loop == nil || s.loop.Candles == nil || s.State.Strategy.CandleMS == 0 {
		return time.Time{}
	}
	interval := s.loop.Config.Tick.Interval
	return time.UnixMilli(s.State.Strategy.LastSeen(interval.Milliseconds())).Add(2 * interval).UTC()
}

// TickEvent describes a completed tick. An observer must not modify it. The next tick overwrites
// the event and the structs that it points to, so an observer copies those that it keeps: Obs with
// Clone.
type TickEvent struct {
	// RunStatus is the state after the tick's order.
	RunStatus
	Obs      *core.Observation
	Verdicts core.Verdicts
	Decision *core.Decision
	// Took is the tick's duration, and GuardsTook the part in which the guards were computed.
	Took, GuardsTook time.Duration
	// MissedBuy is the signal that was given up at this tick, or zero.
	MissedBuy MissedBuy
}

// Observer is told what the loop has done, and changes none of it. Any of its functions may be nil.
// They run on the loop's goroutine, so they must not wait.
type Observer struct {
	// Commit is called with the duration of each commit. To see the records, wrap Deps.Ledger.
	Commit func(took time.Duration)
	// Outcome is called for each recorded outcome. It is also called, without fills, for the fallback
	// exit, which has no record until the ledger is reopened.
	Outcome func(venue.Order, *core.Outcome)
	// Command is called for each recorded command.
	Command func(*core.Command)
	// Left is called once for each order that may still be open, and is no longer tracked.
	Left func(execution.LeftOrder)
	// Tick is called at the end of every tick.
	Tick func(*TickEvent)
	// Idle is called between ticks: at each heartbeat, after an order, and when a command changes.
	Idle func(RunStatus)
}

// Status returns the current state. It must not be called concurrently with Run or Drive.
func (l *Loop) Status() RunStatus {
	s := RunStatus{
		State:   &l.state,
		Boot:    &l.boot,
		Step:    l.due.step,
		Flatten: l.flatten,
		DiskLow: l.maintenance.DiskLow(),
		Blocks:  l.obs.Blocks,
		Policy:  l.policy.Status(),
	}
	s.EngineFailure = l.Specs.Failure()
	s.EngineNeverWorked = l.Specs.NeverWorked()
	s.Strategy = l.proposals.Health()
	s.SourcesUnconfirmed = l.prices.edited.Unconfirmed
	s.WrongSources = l.wrongSources()
	s.Control = l.control.ControlReport()
	s.loop = l
	s.Request = l.control.OpenRequest()
	s.Approval = l.control.LastApproval()
	s.Price = l.prices.watch.Mark()
	if l.state.Position.Qty > 0 {
		s.Mark = s.Price
	}
	s.Reconciling = l.reconciling
	if l.Executor != nil {
		s.StopConfirmed = l.Executor.StopConfirmed()
		s.Unresolved = l.Executor.Unresolved()
		s.Reconciling = l.Executor.Reconciling() != ""
		s.BidUnknown = s.Mark.Price > 0 && s.Mark.Bid == 0 && l.Executor.HasBid()
	}
	return s
}

// State returns Status().State, at a fraction of the cost.
func (l *Loop) State() *core.State { return &l.state }

// emit completes a tick: it queues TickOverrun if the tick missed its deadline, allows the Lease to
// be renewed, and calls the observers.
func (l *Loop) emit(obs *core.Observation, d *core.Decision, took time.Duration) {
	if took > l.Config.Tick.Deadline {
		l.raise(core.TickOverrun,
			fmt.Sprintf("tick %d took %v, at most %v expected",
				l.state.Tick, took.Round(time.Millisecond), l.Config.Tick.Deadline))
	}
	l.Leadership.Progress()
	e := &l.last
	e.RunStatus = l.Status()
	e.Obs = obs
	e.Decision = d
	e.Took = took
	for i := range l.Observers {
		if tell := l.Observers[i].Tick; tell != nil {
			tell(e)
		}
	}
}

// NowMS returns the Unix time in milliseconds on the clock of the loop's ticks. It is 0 for a
// RunStatus that no loop has made.
func (s *RunStatus) NowMS() int64 {
	if s.loop == nil {
		return 0
	}
	return s.loop.Clock.Wall().UnixMilli()
}

// MissedBuy describes a signal whose buys have all ended without a fill.
type MissedBuy struct {
	// Tries and Limit are those of core.Missed.
	Tries int
	Limit fixed.Value
	// Ask is the venue's own ask when the signal was given up, or 0 if that is unknown.
	Ask fixed.Value
	// PriceRose is true if the signal was given up because the price has risen since its first try.
	PriceRose bool
}

// missedBuy returns the signal that this tick gave up, with the venue's ask. Call it
// once the tick's duration is measured, so that a slow response starts no quarantine.
func (l *Loop) missedBuy(ctx context.Context) (missed MissedBuy) {
	w := l.decision.Facts.Long.IfWaiting()
	if w == nil || w.Missed.Tries == 0 {
		return missed
	}
	expired := w.Ended == reason.LongExpired && !l.decision.Facts.WantsEntry()
	missed.PriceRose = w.Ended == reason.PriceRoseTooFar
	if !expired && !missed.PriceRose && w.Ended != reason.NotFilled {
		return missed
	}
	missed.Tries = w.Missed.Tries
	missed.Limit = w.Missed.Limit
	if missed.Limit > 0 {
		missed.Ask = l.Executor.Ask(ctx)
	}
	logging.Narrated(l.Log).Info("gave up a buy that did not fill",
		"tries", missed.Tries, "limit", missed.Limit.String(), "ask", missed.Ask.String())
	return missed
}

// heartbeat allows the Lease to be renewed between ticks, and passes on the current status.
func (l *Loop) heartbeat() {
	l.Leadership.Progress()
	if l.due.pause == 0 || l.ended != nil { // No tick has ended yet, or the caller shows a halt.
		return
	}
	for i := range l.Observers {
		if tell := l.Observers[i].Idle; tell != nil {
			tell(l.Status())
		}
	}
}

// OrderEnded is execution.Executor.OrderEnded. Call it on the loop's goroutine.
func (s RunStatus) OrderEnded(id string) bool {
	return s.loop != nil && s.loop.Executor != nil && s.loop.Executor.OrderEnded(id)
}

// noteOutcome passes an outcome to the outage timer and the observers.
func (l *Loop) noteOutcome(o venue.Order, out *core.Outcome) {
	stopCancelled := out.Stop && (out.External || out.Result == core.Cancelled)
	if stopCancelled && l.state.OutageHold(&l.boot.Params) == core.HoldWithStop {
		l.prices.outage.Restart(watch.Time(l.Clock.Boot()))
	}
	for i := range l.Observers {
		if tell := l.Observers[i].Outcome; tell != nil {
			tell(o, out)
		}
	}
}

// noteLeft passes an order that is no longer tracked to the observers.
func (l *Loop) noteLeft(order execution.LeftOrder) {
	for i := range l.Observers {
		if tell := l.Observers[i].Left; tell != nil {
			tell(order)
		}
	}
}
