package proposal

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a signal whose buy ended without a fill.
//
//   - A signal has three tries, whether no offer met the buy's limit or the buy certainly did not
//     reach the venue. If the venue executed none of the three, that is an anomaly. Otherwise the
//     owner is told, and no quarantine follows.
//   - A kept signal counts at the first tick at which the kernel can buy again, unless that tick has
//     a newer one. The tick decides afresh, with its own prices, order ID and approval. The strategy
//     is not asked again, because it must see each candle only once.
//   - A pushed keep adds its stop and target to a kept signal, and does not delay it.
//   - A long that is pushed before the kernel can buy again takes over the remaining tries. The
//     kept signal would otherwise buy with a size and a stop that its sender has since changed.
//   - A signal ends with its candle, or without candles after signalLifeMS. The owner is told of
//     that too. It keeps its count of tries while it waits for its price or its approval again.
//   - A signal also ends when the strategy wants to be flat, or to wait for a price, and with a
//     pause, a flatten, a halt or the end of the process.

const (
	maxTries = 3
	// signalLifeMS is how long a signal without a candle is kept after its first buy, in milliseconds.
	signalLifeMS = 5 * 60_000
)

// MissedBuy describes a signal whose buys have all ended without a fill.
type MissedBuy struct {
	// Tries is the number of those buys.
	Tries int
	// Limit is that of the last buy that no offer met, or 0 if none reached the order book.
	Limit fixed.Value
	// Ask is the venue's own ask when the signal was given up, or 0 if that is unknown.
	Ask fixed.Value
}

// retry is the signal behind the last buy.
type retry struct {
	// long is not used with the built-in signal, which each tick computes again.
	long core.Proposal
	// ms is the Unix time in milliseconds of the signal's first buy, or of the last tick at which
	// it waited again. It is 0 if there is no signal.
	ms int64
	// expires is when a long that waited for its price expires, in Unix milliseconds.
	expires int64
	// incidents is the count of pauses, flattens and halts at the last buy.
	incidents uint64
	// missed describes the signal's buys so far.
	missed MissedBuy
	// onlyFailures is true if a fault of the venue or the network has ended each of them.
	onlyFailures bool
	// due is true while the signal waits for a tick.
	due bool
}

// Retries reports whether a kept signal waits for a tick.
func (c *Collector) Retries() bool { return c.retry.due }

// Retry adds a kept signal to obs and facts, if it is due. calm is false if the tick has trouble that
// blocks buys. Call it at every tick, after Ask.
func (c *Collector) Retry(obs *core.Observation, facts *core.Facts, calm bool) {
	r := &c.retry
	if r.ms == 0 {
		return
	}
	mayBuy := calm && !c.State.Kernel.Holding && !c.State.Kernel.Sell && !obs.Unlock
	pushed := core.Fold(obs.Pushed, c.State.Strategy.Seen, c.State.Holds())
	r.long.AddLevels(&pushed.Keeps)
	if r.due && pushed.Want == core.Long {
		r.long = core.Proposal{Want: core.Long, Size: pushed.Size, Amount: pushed.Amount, Why: pushed.Why}
		r.long.AddLevels(&pushed.Proposal)
		r.expires = 0
	}
	replaced := pushed.Want == core.Long && (mayBuy || pushed.Below > 0)
	switch {
	case replaced, r.due && c.State.Latch.Incidents != r.incidents:
		*r = retry{}
	case c.waitsAgain(obs, facts):
		r.ms = obs.MS
	case c.signalExpired(obs):
		if r.due && facts.Want == core.Keep && facts.Waiting == nil {
			c.missed = r.missed
		}
		*r = retry{}
	case facts.Waiting != nil:
		r.due = false
	}
	if !r.due || !mayBuy {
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

// waitsAgain reports whether the signal's next try has begun, and awaits its price or its approval.
func (c *Collector) waitsAgain(obs *core.Observation, facts *core.Facts) bool {
	awaitsPrice := facts.Waiting.Waits(obs.MS) && facts.Waiting.Expires == c.retry.expires
	return !c.retry.due && (awaitsPrice || c.State.RequestAt(obs.MS) != nil)
}

// signalExpired reports whether the signal is too old for another try.
func (c *Collector) signalExpired(obs *core.Observation) bool {
	r := &c.retry
	switch {
	case r.expires > 0 && obs.MS >= r.expires:
		return true
	case c.Candles != nil:
		return !sameCandle(obs)
	}
	return obs.MS < r.ms || obs.MS-r.ms > signalLifeMS
}

// TakeMissed returns the signal that was given up since the last call, or else the zero value.
func (c *Collector) TakeMissed() MissedBuy {
	missed := c.missed
	c.missed = MissedBuy{}
	return missed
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

// NoteOutcome takes an outcome that is applied to the state, and its order's limit. It reports
// whether the venue has now failed to execute every try of a signal.
func (c *Collector) NoteOutcome(out *core.Outcome, limit fixed.Value) (failed bool) {
	if out.Side != core.Buy || !out.Result.Final() {
		return false
	}
	r := &c.retry
	if !c.State.BuyUnfilled || c.wantsFlat {
		*r = retry{}
		return false
	}
	r.onlyFailures = out.Transient && (r.onlyFailures || r.missed.Tries == 0)
	r.missed.Tries++
	if out.FoundNoOffer() {
		r.missed.Limit = limit
	}
	if r.missed.Tries == maxTries {
		failed = r.onlyFailures
		if !failed {
			c.missed = r.missed
		}
		*r = retry{}
		return failed
	}
	r.due = true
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
