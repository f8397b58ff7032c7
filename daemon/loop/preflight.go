package loop

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/logging"
	"github.com/taudaemon/taudaemon/daemon/preflight"
)

// This file holds the rule for when the preflight runs:
//
//  1. It runs just before a tick, so that tick may already buy. It has a deadline of its own.
//  2. It never runs while a position is held or an order may be open. So no exit waits for it, or
//     competes with it for the venue's rate limit.
//  3. Buys are blocked until it has passed. A failure is repeated with exponential backoff.
//  4. After it has passed, it runs again only if a fill pays more than the configured fee.

const (
	// The backoff keeps repeated preflights within the lowest rate limit of Kraken.
	firstPreflightPause = 10 * time.Second
	maxPreflightPause   = time.Minute
)

// preflightState is the progress of the preflight.
type preflightState struct {
	result preflight.Result
	// feePaid is the warning about the last fill that paid too much, if there was one.
	feePaid preflight.Result
	passed  bool
	// retryAt is by Clock.Boot.
	retryAt, pause time.Duration
}

// runPreflight runs the preflight if it is due.
func (l *Loop) runPreflight(ctx context.Context) {
	p := &l.preflight
	if !l.Preflight || p.passed || l.Executor.Exposed() || l.Executor.Reconciling() != "" || l.Clock.Boot() < p.retryAt {
		return
	}
	if len(p.result) > 0 && (l.obs.Account.Err != "" || !l.facts.Fresh.OK) {
		return // the last tick shows that it would fail again, and an outage must not lengthen the backoff
	}
	if l.Leadership.Margin() <= 0 || l.Leadership.Commands().Halt != "" {
		return // the key may be another daemon's by now
	}
	agent := preflight.Agent{Params: &l.boot.Params, State: &l.state, MS: l.Clock.Wall().UnixMilli()}
	priceCtx, cancel := l.Clock.WithTimeout(ctx, l.inputTime())
	agent.Quotes = l.Check(priceCtx, agent.MS, make([]bool, len(l.Config.Oracle.Sources)))
	cancel()
	l.Leadership.Progress()
	venueCtx, cancel := l.Clock.WithTimeout(ctx, l.Config.Tick.Deadline)
	defer cancel()
	result := append(preflight.Live(venueCtx, agent, l.Executor.Venue), p.feePaid...)
	l.Leadership.Progress()
	if ctx.Err() != nil {
		return // the daemon is stopping
	}
	l.logPreflight(result)
	p.result, p.passed = result, result.Passed()
	p.retryAt, p.pause = l.Clock.Boot()+p.pause, min(max(2*p.pause, firstPreflightPause), maxPreflightPause)
}

// logPreflight logs a result, unless its verdicts are those of the last one.
func (l *Loop) logPreflight(r preflight.Result) {
	switch {
	case slices.EqualFunc(r, l.preflight.result, func(a, b preflight.Check) bool { return a.Name == b.Name && a.Verdict == b.Verdict }):
	case !r.Passed():
		logging.Warn(l.Log, "the preflight failed; buys are denied until it passes", "findings", r.Summary())
	case r.Has(preflight.Warn):
		logging.Warn(l.Log, "the preflight passed with warnings", "findings", r.Summary())
	default:
		l.Log.Info("the preflight passed", "findings", r.Summary())
	}
}

// checkFee warns about a fill that paid more than the configured fee. The account's fee may have
// risen, so the next buy waits for another preflight.
func (l *Loop) checkFee(side core.Side, f core.Fill) {
	warning, tooHigh := preflight.FillFee(l.boot.Params.Costs, side, f)
	if !tooHigh {
		return
	}
	logging.Warn(l.Log, warning.Text)
	if l.Preflight {
		l.preflight = preflightState{result: preflight.Result{warning}, feePaid: preflight.Result{warning}}
	}
}
