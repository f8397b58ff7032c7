package proposal

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/strategy"
)

// This file holds the rule for repeating a failed request about a sampled bar, because the next bar
// may be a day away. It applies to the first request of a run if the strategy's pod does not listen
// yet, because that pod starts together with the daemon's. It also applies to any request of a flat
// agent with long bars, except after a timeout: a repeat restarts a program, so one that loads slowly
// would never be ready.
//
//  1. The request is repeated as for a live candle (see live_candle_requests.go), until the next bar is due.
//  2. It counts as a missed response only after RequestLife.
//  3. A late long buys for as long as that of a live candle, and never buys back a position that
//     was sold meanwhile.

// beginRepeats begins the repeats, if they apply to the request that this tick sent at the given time.
func (c *Collector) beginRepeats(obs *core.Observation, sent time.Duration, wait Wait) {
	if c.proposal.Missing == "" || c.Candles != nil || wait != WaitForLate {
		return
	}
	failure := c.lastFailure()
	podStarts := !c.health.responded && c.health.failures == 1 && failure == strategy.NotListening
	mayMissBuy := c.LongBars && !c.State.Holds() && failure != strategy.TimedOut
	if !podStarts && !mayMissBuy {
		return
	}
	c.Bars.Resend(c.request.Missed + 1)
	c.open = &openCandle{since: sent, sendAt: c.Clock.Boot() + connectPause, failure: c.proposal.Missing}
	if failure != strategy.NotListening {
		c.open.pause = firstRepeat
		c.open.sendAt = c.Clock.Boot() + firstRepeat
	}
	if s, ok := c.Strategy.(remote); ok {
		s.StartOver() // The strategy may have counted the bar already.
	}
	if !c.State.Holds() {
		c.open.buyUntilMS = obs.MS + c.lateBuyMS()
	}
	obs.Response.Awaited = true
}

// takeRepeat gives the result of the repeats to a tick that has no bar of its own.
func (c *Collector) takeRepeat(obs *core.Observation, facts *core.Facts) {
	c.Collect()
	switch o := c.open; {
	case o.response != nil:
		c.proposal = *o.response
		c.open = nil
		c.health.respond()
		obs.Response = core.Response{Late: true, Stale: obs.MS > o.buyUntilMS}
	case !o.recordedOverdue && c.Clock.Boot() >= c.overdueAt():
		c.proposal = core.Proposal{Missing: o.failure}
		o.recordedOverdue = true
	default:
		return
	}
	c.propose(obs, facts)
}

// endRepeats frees the Strategy for the request of the next bar.
func (c *Collector) endRepeats() {
	if c.open != nil {
		c.Close()
		c.Collect()
		c.open = nil
	}
}
