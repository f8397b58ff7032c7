package gate

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

// This file holds the rule for when the preflight runs:
//
//  1. It runs just before a tick, so that tick may already buy. Each request has its own timeout.
//  2. It never runs while a position is held or an order may be open. So no exit waits for it, or
//     competes with it for the venue's rate limit.
//  3. Buys are blocked until it has passed. A failure is repeated with exponential backoff, also
//     between ticks. A repetition gives way to a command.
//  4. After it has passed, it runs again only if a fill pays more than the configured fee, or if the
//     exchange refuses the key for a buy.

const (
	// The backoff keeps repeated preflights within the lowest rate limit of Kraken. Its cap
	// unblocks buys within a minute after the cause is fixed.
	firstPreflightPause = 10 * time.Second
	maxPreflightPause   = 45 * time.Second
	// marginToWait is how long the Lease must remain valid for a preflight to wait for the rate
	// limit. The Lease is not renewed during that wait.
	marginToWait = time.Minute
)

// Preflight is the gate that blocks a Live agent's buys until the preflight checks of its venue
// account have passed.
type Preflight struct {
	deps     *loop.Deps
	venue    venue.Venue
	siblings preflight.Siblings
	// required is true in mode Live. Without it, the gate only warns about fees.
	required bool
	// outage is true if the last tick lacked the balances, an open market or fresh prices.
	outage bool
	progress
}

// progress is the state of the preflight's attempts. Rule 4 resets it.
type progress struct {
	result preflight.Result
	// feePaid is the warning about the last fill that paid too much, if there was one.
	feePaid preflight.Result
	passed  bool
	// retryAt is the earliest time of the next attempt, on Clock.Boot. pause is the current
	// backoff.
	retryAt, pause time.Duration
}

// newPreflight returns the gate. It hooks into deps to obtain the venue, and to observe ticks and
// fills.
func newPreflight(deps *loop.Deps, siblings preflight.Siblings) *Preflight {
	p := &Preflight{deps: deps, siblings: siblings, required: deps.Config.Mode == config.ModeLive}
	newVenue := deps.NewVenue
	deps.NewVenue = func(s *core.State) (_ venue.Venue, err error) {
		p.venue, err = newVenue(s)
		return p.venue, err
	}
	// The gate's observer runs first, so that the other observers report its latest result.
	deps.Observers = slices.Insert(deps.Observers, 0, loop.Observer{Tick: p.noteTick, Outcome: p.noteOutcome})
	return p
}

var _ loop.SlowGate = (*Preflight)(nil)

// Result returns the last preflight's checks, and whether buys wait for one that passes.
func (p *Preflight) Result() (checks preflight.Result, due bool) {
	return p.result, p.required && !p.passed
}

// Block returns a reason not to buy until the preflight has passed.
func (p *Preflight) Block() core.Block {
	if _, due := p.Result(); !due {
		return core.Block{}
	}
	// The operator stops a rollout for this code, as it does for the test sell of an open position.
	if i := slices.IndexFunc(p.result, func(c preflight.Check) bool { return c.CannotSell }); i >= 0 {
		return core.Block{Code: reason.SellNotPermitted, Detail: core.Clip(p.result[i].Text)}
	}
	return core.Block{Code: reason.PreflightNotPassed}
}

func (p *Preflight) noteTick(e *loop.TickEvent) {
	p.result = p.result.WithBalance(e.Obs.Account.Quote)
	outage := e.Obs.Account.Err != "" || e.Obs.Account.MarketStatus != "" || !e.Decision.Facts.Fresh.OK
	if p.outage && !outage { // It may have been the only cause of the backoff.
		p.retryAt = 0
	}
	p.outage = outage
}

// Prepare runs the preflight before a tick, if it is due.
func (p *Preflight) Prepare(ctx context.Context, s loop.RunStatus) {
	defer p.awaitRoom(ctx, false) // the tick may buy
	if !p.required || p.passed || p.deps.Clock.Boot() < p.retryAt {
		return
	}
	if len(p.result) > 0 && p.outage {
		return // During an outage the preflight would fail, and lengthen its backoff for nothing.
	}
	p.Retry(ctx, s)
}

// RetryAt implements loop.SlowGate. A preflight that has never run is due too: a position or an unknown
// order may have prevented it before the last tick, and the next tick may be a day away.
func (p *Preflight) RetryAt() time.Duration {
	if _, due := p.Result(); due {
		return p.retryAt
	}
	return loop.Never
}

// Retry runs the preflight, even if the last tick saw an outage, because the outage may be over.
func (p *Preflight) Retry(ctx context.Context, s loop.RunStatus) {
	deps := p.deps
	if deps.Leadership.Margin() <= 0 || deps.Leadership.Commands().Halt != "" {
		// Make no request without the Lease or during a halt: another daemon may be using the API
		// key by now.
		return
	}
	givesWay := func() bool { return p.result.Has(preflight.Fail) && s.CommandWaits() }
	if givesWay() {
		return
	}
	ctx, abandon := context.WithCancel(ctx)
	defer abandon()
	if deps.Leadership.Margin() > marginToWait {
		p.awaitRoom(ctx, true)
	}
	agent := preflight.Agent{Params: &s.Boot.Params, State: s.State, MS: deps.Clock.Wall().UnixMilli()}
	agent.Market = deps.Config.Venue.Symbol()
	agent.Timing = TimingOf(&deps.Config.Tick, deps.Specs.LongHold())
	agent.Ended = s.OrderEnded
	agent.Siblings = p.siblings
	agent.RequireExchangeStop = deps.Policy != nil && deps.Policy.Latest().Policy.RequiresExchangeStop()
	priceCtx, cancel := deps.Clock.WithTimeout(ctx, deps.InputTime())
	agent.Quotes = deps.Check(priceCtx, agent.MS)
	cancel()
	agent.Boot = deps.Clock.Boot
	agent.Timeout = func(ctx context.Context) (context.Context, context.CancelFunc) {
		deps.Leadership.Progress()
		if givesWay() {
			abandon()
		}
		return deps.Clock.WithTimeout(ctx, min(deps.Config.Tick.Deadline, deps.Leadership.Margin()))
	}
	result := append(preflight.Live(ctx, agent, p.venue), p.feePaid...)
	deps.Leadership.Progress()
	if ctx.Err() != nil {
		return // The daemon is stopping or has a command, so the result is discarded.
	}
	p.log(result)
	p.result = result
	p.passed = result.Passed()
	p.retryAt = deps.Clock.Boot() + p.pause
	p.pause = min(max(2*p.pause, firstPreflightPause), maxPreflightPause)
}

func (p *Preflight) awaitRoom(ctx context.Context, forPreflight bool) {
	if v, ok := p.venue.(venue.Pacer); ok {
		v.AwaitRoom(ctx, forPreflight)
	}
}

// log logs a preflight's result, unless each check came out as it did the last time.
func (p *Preflight) log(r preflight.Result) {
	switch {
	case slices.EqualFunc(r, p.result, func(a, b preflight.Check) bool {
		return a.Name == b.Name && a.Verdict == b.Verdict
	}):
	case !r.Passed():
		logging.Warn(p.deps.Log, "the check of the exchange account failed, so the agent buys nothing until it passes",
			"findings", r.Summary())
	case r.Has(preflight.Warn):
		logging.Warn(p.deps.Log, "the check of the exchange account passed with warnings", "findings", r.Summary())
	case r.Has(preflight.Unknown):
		p.deps.Log.Info("the check of the exchange account passed", "findings", r.Summary())
	default:
		p.deps.Log.Info("the check of the exchange account passed")
	}
}

func (p *Preflight) noteOutcome(order venue.Order, out *core.Outcome) {
	p.checkFees(order, out)
	if out.Side == core.Buy && out.Result == core.Rejected && p.keyRefused() {
		// A flat agent makes no other request that needs the permission to trade, so it would look
		// healthy until its next buy.
		p.progress = progress{feePaid: p.feePaid}
	}
}

func (p *Preflight) keyRefused() bool {
	prober, ok := p.venue.(venue.Prober)
	return ok && prober.Access().Refusal != ""
}

// checkFees warns about a fill that paid more than the configured fee. The account's fee may have
// risen, so the next buy waits for another preflight.
func (p *Preflight) checkFees(_ venue.Order, out *core.Outcome) {
	if out.Manual { // the exchange's app may have other fees
		return
	}
	for _, f := range out.Fills {
		warning, tooHigh := preflight.FillFee(p.deps.Config.Params.Costs, out.Side, f)
		if !tooHigh {
			continue
		}
		logging.Warn(p.deps.Log, warning.Text)
		if p.required {
			p.progress = progress{result: preflight.Result{warning}, feePaid: preflight.Result{warning}}
		}
	}
}

// TimingOf returns the times of an agent for its preflight. longHold is true if its kernel has no timer.
func TimingOf(t *config.Tick, longHold bool) preflight.Timing {
	return preflight.Timing{Interval: t.Interval, Deadline: t.Deadline, OrderLife: t.OrderLife(), ShortHold: !longHold}
}
