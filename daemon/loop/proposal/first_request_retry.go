package proposal

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/strategy"
)

// This file holds the rule for the only request with sampled bars that is repeated: the first of a
// run, if the strategy's pod does not listen yet. That pod starts together with the daemon's, and
// the next bar may be a day away.
//
//  1. The request is repeated as for a live candle (see live_candle_requests.go), until the next bar is due.
//  2. It counts as a missed response only after RequestLife.
//  3. A late long buys for as long as that of a live candle, and never buys back a position that
//     was sold meanwhile.

// awaitPod begins the repeats, if they apply to the request that this tick sent at the given time.
func (c *Collector) awaitPod(obs *core.Observation, sent time.Duration, wait Wait) {
	first := !c.health.responded && c.health.failures == 1
	if !first || c.Candles != nil || wait != WaitForLate || c.lastFailure() != strategy.NotListening {
		return
	}
	c.Bars.Resend(1)
	c.open = &openCandle{since: sent, sendAt: c.Clock.Boot() + connectPause, failure: c.proposal.Missing}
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
