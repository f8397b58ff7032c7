package proposal

import (
	"cmp"
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// This file holds the rule for a sampled bar whose response is late or fails, because the next bar
// may be a day away. It applies to every request about a bar that is longer than RequestLife. With
// shorter bars, it applies only to the first request of a run if the strategy's pod does not listen
// yet, because that pod starts together with the daemon's.
//
//  1. The request stays open and is repeated as for a live candle (see live_candle_requests.go), until
//     the next bar is due.
//  2. It counts as a missed response only after RequestLife.
//  3. A late long buys for as long as that of a live candle, and never buys back a position that
//     was sold meanwhile.

// askAboutLongBar sends the tick's request, which stays open if the tick gets no valid response.
func (c *Collector) askAboutLongBar(ctx context.Context, obs *core.Observation, facts *core.Facts) {
	o := c.openBar(obs, c.Clock.Boot())
	c.send(ctx, obs, facts)
	c.waitForCall(ctx)
	if o.response != nil {
		c.takeResponse()
	} else {
		c.proposal = core.Proposal{Missing: cmp.Or(o.failure, notYet)}
		obs.Response.Awaited = true
	}
	c.propose(obs, facts)
}

// awaitPod begins the repeats if the first request, which this tick sent at the given time, found that
// the strategy's pod does not listen.
func (c *Collector) awaitPod(obs *core.Observation, sent time.Duration, wait Wait) {
	first := !c.health.responded && c.health.failures == 1
	if !first || c.Candles != nil || wait != WaitForLate || c.lastFailure() != strategy.NotListening {
		return
	}
	c.Bars.Resend(c.request.Missed + 1)
	o := c.openBar(obs, sent)
	o.sendAt = c.Clock.Boot() + connectPause
	o.failure = c.proposal.Missing
	c.startOver()
	obs.Response.Awaited = true
}

// openBar begins the wait for the response to the tick's bar.
func (c *Collector) openBar(obs *core.Observation, since time.Duration) *openCandle {
	c.open = &openCandle{since: since}
	if !c.State.Holds() {
		c.open.buyUntilMS = obs.MS + c.lateBuyMS()
	}
	return c.open
}

// takeResponse makes the open bar's valid response the tick's proposal.
func (c *Collector) takeResponse() {
	c.proposal = *c.open.response
	c.open = nil
	c.health.respond()
}

// startOver makes the next request a first one, because the strategy may have counted a bar that is
// sent again.
func (c *Collector) startOver() {
	if s, ok := c.Strategy.(remote); ok {
		s.StartOver()
	}
}

// takeRepeat gives the result of the repeats to a tick that has no bar of its own.
func (c *Collector) takeRepeat(obs *core.Observation, facts *core.Facts) {
	c.Collect()
	switch o := c.open; {
	case o.response != nil:
		c.takeResponse()
		obs.Response = core.Response{Late: true, Stale: obs.MS > o.buyUntilMS}
	case !o.recordedOverdue && c.Clock.Boot() >= c.overdueAt():
		c.proposal = core.Proposal{Missing: cmp.Or(o.failure, notYet)}
		o.recordedOverdue = true
	default:
		return
	}
	c.propose(obs, facts)
}

// endRepeats frees the Strategy for the request of the next bar.
func (c *Collector) endRepeats() {
	if c.open == nil {
		return
	}
	c.Close()
	c.Collect()
	if c.open.response == nil {
		c.startOver()
	}
	c.open = nil
}
