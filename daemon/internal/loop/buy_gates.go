package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
)

// Gate can forbid buys, and nothing else. It knows neither the tick's prices nor its signal. A rule
// that needs them, or that must survive a restart, belongs in core.
type Gate interface {
	// Block returns why this tick must not buy, or the zero Block. It must not wait.
	Block() core.Block
}

// GateFunc is a function that serves as a Gate.
type GateFunc func() core.Block

// Block calls f.
func (f GateFunc) Block() core.Block { return f() }

// SlowGate is a Gate that needs I/O.
type SlowGate interface {
	Gate
	// Prepare runs on the loop's goroutine just before a tick, and sets its own deadlines. It is never
	// called while a position is held or an order may be open, so no exit waits for it.
	Prepare(ctx context.Context, s RunStatus)
	// RetryAt returns the earliest time, on Clock.Boot, at which a Prepare that has failed or was
	// skipped may be retried, or Never.
	RetryAt() time.Duration
	// Retry repeats such a Prepare between ticks. The same rules apply as for Prepare.
	Retry(ctx context.Context, s RunStatus)
}

// gatePause is the minimum time from a tick or a Retry to the next Retry. With a shorter tick
// interval, Retry is never called.
const gatePause = 15 * time.Second

// nextGate returns the gate whose Retry is due first, and when. That is Never if there is none.
func (l *Loop) nextGate() (next SlowGate, at time.Duration) {
	at = Never
	for _, g := range l.Gates {
		if slow, ok := g.(SlowGate); ok && slow.RetryAt() < at && l.idle() {
			next = slow
			at = slow.RetryAt()
		}
	}
	return next, max(at, l.due.gateAt)
}

// retryGate repeats the I/O of the gate that is due, and publishes the result.
func (l *Loop) retryGate(ctx context.Context) {
	g, _ := l.nextGate()
	g.Retry(ctx, l.Status())
	l.due.gateAt = l.Clock.Boot() + gatePause
	l.heartbeat()
}

// prepareGates lets the checks that can block buys, such as the preflight, do their I/O before a
// tick.
func (l *Loop) prepareGates(ctx context.Context) {
	for _, g := range l.Gates {
		if slow, ok := g.(SlowGate); ok && l.idle() {
			slow.Prepare(ctx, l.Status())
		}
	}
}

// buyConfirmation returns execution.Deps.ConfirmBuy.
func (l *Loop) buyConfirmation() func(context.Context) error {
	if l.ConfirmBuy == nil {
		return nil
	}
	return func(ctx context.Context) error { return l.ConfirmBuy(ctx, l.Status()) }
}

// idle reports whether there is neither a position nor an order that may be open.
func (l *Loop) idle() bool { return !l.Executor.Exposed() && l.Executor.Reconciling() == "" }

// blocks returns the tick's reasons not to buy, the most important first.
func (l *Loop) blocks(policy riskpolicy.Copy, c *v1alpha1.Commands) (all []core.Block) {
	if l.Executor != nil && l.Executor.AnotherAccount() {
		all = append(all, core.Block{Code: reason.AnotherAccount})
	}
	if l.Leadership.Margin() < buyMargin(l.Config) {
		all = append(all, core.Block{Code: reason.LeaseAtRisk})
	}
	if l.policy.Unreadable(policy) {
		all = append(all, core.Block{Code: reason.PolicyUnreadable})
	}
	if c.ReduceOnly {
		all = append(all, core.Block{Code: reason.ReduceOnly})
	}
	if err := l.wrongSources(); err != nil {
		all = append(all, core.Block{Code: reason.ReduceOnly, Detail: err.Error()})
	}
	for _, g := range l.Gates {
		if b := g.Block(); b.Code != "" {
			all = append(all, b)
		}
	}
	if why := l.validation.rejection; why != "" {
		all = append(all, core.Block{Code: reason.SellNotPermitted, Detail: why})
	}
	// Block buys if the user's command can't be parsed: it may be a mistyped pause or halt.
	if _, err := l.control.ParseControl(c); err != nil {
		all = append(all, core.Block{Code: reason.Paused, Detail: err.Error()})
	}
	return all
}

// CommandWaits reports whether a command waits for the loop. Call it on the loop's goroutine.
func (s RunStatus) CommandWaits() bool { return s.loop != nil && s.loop.commandsWait() }

// IsNewCommand reports whether a value of v1alpha1.AnnotationVerb is a control command that the ledger lacks.
// A malformed one counts too, because it may be a mistyped pause. Call it on the loop's goroutine.
func (s RunStatus) IsNewCommand(value string) bool {
	if s.loop == nil {
		return false
	}
	c := v1alpha1.Commands{Verb: agentspec.ClipCommand(value)}
	_, err := s.loop.control.ParseControl(&c)
	return err != nil || s.loop.Delivers(c)
}

// CurrentBlocks returns the reasons not to buy that a tick would find now. RunStatus.Blocks is
// from the last tick, which may be hours old.
func (s RunStatus) CurrentBlocks() []core.Block {
	l := s.loop
	if l == nil {
		return s.Blocks
	}
	all := l.blocks(l.policy.Latest(), new(l.Leadership.Commands()))
	if block, blocked := l.Specs.Block(); blocked {
		all = append(all, block)
	}
	return all
}
