package proposal

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds the complete rule for a signal whose buy ended without a fill.
//
//   - If the buy certainly did not reach the venue, the signal is kept. The third such failure of a
//     signal is an anomaly, and ends it.
//   - If no offer met the buy's limit, a candle's signal is kept once.
//   - A kept signal counts at the first tick at which the kernel can buy again, unless that tick has
//     a newer one. The tick decides afresh, with its own prices, order ID and approval. The strategy
//     is not asked again, because it must see each candle only once.
//   - A signal ends with its candle, or without candles after signalLifeMS. It also ends when the
//     strategy wants to be flat, or to wait for a price, and with a pause, a flatten or a halt.

const (
	maxFailures = 3
	// signalLifeMS is how long a signal without a candle is kept after its first buy, in milliseconds.
	signalLifeMS = 5 * 60_000
)

// retry is the signal behind the last buy.
type retry struct {
	// long is not used with the built-in signal, which each tick computes again.
	long core.Proposal
	// ms is the Unix time in milliseconds of the signal's first buy, or 0 if there is no signal.
	ms int64
	// expires is when a long that waited for its price expires, in Unix milliseconds.
	expires int64
	// incidents is the count of pauses, flattens and halts at the last buy.
	incidents uint64
	// failures counts the signal's buys that did not reach the venue, and misses those that no offer met.
	failures, misses int
	// due is true while the signal waits for a tick.
	due bool
}

// Retries reports whether a kept signal waits for a tick.
func (c *Collector) Retries() bool { return c.retry.due }

// Retry adds a kept signal to obs and facts, if it is due. calm is false if the tick has trouble that
// blocks buys. Call it at every tick, after Ask.
func (c *Collector) Retry(obs *core.Observation, facts *core.Facts, calm bool) {
	r := &c.retry
	age := obs.MS - r.ms
	ended := c.Candles != nil && !sameCandle(obs) || c.Candles == nil && (age < 0 || age > signalLifeMS)
	withdrawn := r.due && (facts.Waiting != nil || c.State.Latch.Incidents != r.incidents)
	if ended || withdrawn {
		*r = retry{}
	}
	mayBuy := calm && !c.State.Kernel.Holding && !c.State.Kernel.Sell && !obs.Unlock
	if !r.due || !mayBuy || len(obs.Pushed) > 0 {
		return
	}
	r.due = false
	if facts.Want == core.Keep {
		c.proposal = r.long
		c.proposal.ValidMS = max(r.expires-obs.MS, 0)
		obs.Proposal = &c.proposal
		facts.Propose(c.Params, c.State, obs)
	}
}

// NoteWant takes the target position that a tick has acted on.
func (c *Collector) NoteWant(want core.Want) {
	if want == core.Long || want == core.Flat {
		c.wantsFlat = want == core.Flat
	}
	if c.wantsFlat {
		c.retry = retry{}
	}
}

// NoteOutcome takes an outcome that is applied to the state. It reports whether that was the last
// failure that a signal may have.
func (c *Collector) NoteOutcome(out *core.Outcome) (gaveUp bool) {
	if out.Side != core.Buy || !out.Result.Final() {
		return false
	}
	r := &c.retry
	switch {
	case !c.State.BuyUnfilled || c.wantsFlat:
		r.due = false
	case out.Transient:
		r.failures++
		gaveUp = r.failures == maxFailures
		r.due = !gaveUp
	default:
		r.misses++
		r.due = c.Candles != nil && r.misses == 1
	}
	if !r.due {
		*r = retry{}
		return gaveUp
	}
	own := &c.State.Strategy
	r.long = core.Proposal{
		Want:   core.Long,
		Size:   own.Opened.Size,
		Amount: own.Opened.Amount,
		Below:  own.Opened.Below,
		Stop:   own.Stop,
		Target: own.Target,
		Why:    own.Opened.Why,
	}
	r.expires = own.Opened.Expires
	r.incidents = c.State.Latch.Incidents
	r.ms = cmp.Or(r.ms, own.Opened.MS, out.MS)
	return false
}
