package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a long whose buy has ended without a fill.
//
//   - The long waits again, as in entry_pending_signal.go, and has three tries in all. Each try decides afresh, with
//     its own prices, order ID and approval. The strategy is not asked again, because it must see each
//     candle only once.
//   - A long that has waited before keeps its expiry. Any other long ends with its candle, or without
//     candles LongLifeMS after its buy.
//   - If the venue has executed none of the three tries, that is an anomaly.
//   - A newer long takes over the remaining tries, unless it is pushed with a price. Otherwise a strategy
//     that repeats its long would never reach the third try.
//   - The built-in signal is computed again at each tick, so its waiting long only counts the tries.
//   - A backtest has a single try. It runs no extra ticks, so another try would come much later than in
//     a real run.

const maxTries = 3

// Missed describes the buys of one long that have ended without a fill.
type Missed struct {
	// Tries is the number of those buys.
	Tries int `json:"tries"`
	// Limit is that of the last buy that no offer met, or 0 if none reached the order book.
	Limit fixed.Value `json:"limit,omitzero"`
	// Failures counts the buys that a fault of the venue or the network has ended.
	Failures int `json:"failures,omitzero"`
}

// prepareRetry stores what another try needs, at a tick that buys.
func (t *tickContext) prepareRetry() {
	own := &t.next.Strategy
	long := &own.Opened
	if t.p.SingleTry {
		return
	}
	long.MS = t.o.MS
	if w := t.Facts.Waiting; w.Waits(t.o.MS) {
		long.ID = w.ID
		long.Missed = w.Missed
		long.Expires = w.Expires
		return
	}
	if t.Facts.Approved != "" {
		long.ID = t.before.Request.Long
		long.Missed = t.before.Request.Missed
	}
	long.Expires = t.o.MS + LongLifeMS
	if nextClose := own.CandleMS + 2*own.CandleLengthMS; nextClose > t.o.MS {
		long.Expires = nextClose
	}
}

// endTries denies another try to the buy that is under way, if there is one and why is not "".
func (s *State) endTries(why reason.Code) {
	if s.Holds() && s.Position.Qty == 0 {
		s.Strategy.Opened.Ended = cmp.Or(s.Strategy.Opened.Ended, why)
	}
}

// waitAgain turns the long of a buy that has ended unfilled into a waiting long.
func (s *State) waitAgain(buy *Intent, out *Outcome) {
	own := &s.Strategy
	long := &own.Opened
	if long.Expires == 0 { // No retry was prepared.
		return
	}
	w := &WaitingLong{Expires: long.Expires, Due: true, Missed: long.Missed, Ended: long.Ended}
	w.Proposal = Proposal{
		Want: Long, ID: long.ID, Why: long.Why, Size: long.Size, Amount: long.Amount, Below: long.Below,
		Stop: own.Stop, Target: own.Target, ValidMS: max(long.Expires-long.MS, 0),
	}
	w.Missed.Tries++
	if out.FoundNoOffer() {
		w.Missed.Limit = buy.Limit
	}
	if out.Transient {
		w.Missed.Failures++
	}
	switch {
	case w.Missed.Failures >= maxTries:
		s.OutcomeAnomalies = withAnomaly(s.OutcomeAnomalies, Anomaly{
			Code: OrderRejected, Args: Args{Side: Buy, Qty: buy.Qty},
			Detail: Clip("it is the third buy of one signal that the venue did not execute: " + out.Reason),
		})
		w = w.end(reason.Quarantined)
	case w.Missed.Tries >= maxTries:
		w = w.end(reason.NotFilled)
	}
	own.Waiting = w
}
