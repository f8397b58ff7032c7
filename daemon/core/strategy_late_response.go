package core

import "cmp"

// This file holds what core decides about a live candle that the strategy did not answer within the
// candle's own tick. When the strategy is asked again is up to proposal.Collector.askLive.
//
//   - The candle stays unanswered until a valid response or the next candle arrives, also across a
//     restart.
//   - A late response counts like any other, except that a long does not buy if it is too late, or if
//     a position was held since the candle's tick. So a candle never buys back what a stop or a
//     take-profit has sold.
//   - The candle counts once towards StrategyParams.SilentTicks, however often its request fails.
//   - A candle that the exchange has not delivered does not count, because the strategy was not asked.

// Response describes how Observation.Proposal relates to the newest live candle. It is zero if the
// strategy answered the candle within the candle's own tick.
type Response struct {
	// Late is true if the proposal is for the candle of an earlier tick.
	Late bool `json:"late,omitempty"`
	// Stale is true if the time in which that candle could buy is over.
	Stale bool `json:"stale,omitempty"`
	// Awaited is true if the proposal is missing, and a later tick can still take it.
	Awaited bool `json:"awaited,omitempty"`
	// Overdue is true if the awaited proposal has been missing for too long. At a tick with a new
	// candle, it refers to the candle before.
	Overdue bool `json:"overdue,omitempty"`
	// NoCandle is true if the proposal is missing because the exchange is late with the candle.
	NoCandle bool `json:"no_candle,omitempty"`
}

// Unanswered describes the live candles that still lack a response. It is zero if there are none.
type Unanswered struct {
	// FromMS is the open time of the oldest such candle, in Unix milliseconds.
	FromMS int64 `json:"from,omitzero"`
	// Counted is true once the newest candle can no longer count as a missed response.
	Counted bool `json:"counted,omitempty"`
	// Held is true if a position was held at or after the newest candle's tick.
	Held bool `json:"held,omitempty"`
}

// Awaits reports whether the newest candle still lacks the strategy's response.
func (s *StrategyState) Awaits() bool { return s.Unanswered.FromMS != 0 }

// LastSeen returns the open time of the newest candle that a tick has seen, or 0 if there is none.
// intervalMS is the present length of a candle. If that length was edited, the result is the last
// candle of the new length that had closed by then, so that the edit skips no candle. All times are in
// Unix milliseconds.
func (s *StrategyState) LastSeen(intervalMS int64) int64 {
	if s.CandleLengthMS == 0 || s.CandleLengthMS == intervalMS {
		return s.CandleMS
	}
	return lastClosedBy(s.CandleMS+s.CandleLengthMS, intervalMS)
}

// LastAnswered is like LastSeen, but leaves out the candles that still lack a response.
func (s *StrategyState) LastAnswered(intervalMS int64) int64 {
	if !s.Awaits() {
		return s.LastSeen(intervalMS)
	}
	return lastClosedBy(s.Unanswered.FromMS, intervalMS)
}

// lastClosedBy returns the open time of the newest candle that had closed by the Unix time ms.
func lastClosedBy(ms, intervalMS int64) int64 { return ms - ms%intervalMS - intervalMS }

// trackCandle records the tick's candle, and whether the strategy has answered the newest one.
func (f *Facts) trackCandle(s *State, o *Observation) {
	own := &f.strategy
	if o.Candles != nil {
		own.CandleMS = o.Candles.MS
		own.CandleLengthMS = o.Candles.LengthMS
	}
	switch r := o.Response; {
	case r.Awaited && o.Candles != nil:
		fromMS := cmp.Or(own.Unanswered.FromMS, o.Candles.oldestMS())
		own.Unanswered = Unanswered{FromMS: fromMS, Counted: f.heldInOutage()}
	case r.Awaited:
		// An outage of the prices excuses the candle for good, because it may be that of the network.
		own.Unanswered.Counted = own.Unanswered.Counted || r.Overdue || f.heldInOutage()
	case r.Late, o.Candles != nil:
		own.Unanswered = Unanswered{}
	}
	own.Unanswered.Held = own.Awaits() && (own.Unanswered.Held || s.heldLately())
}

// heldLately reports whether a position is held, or was held after the last tick.
func (s *State) heldLately() bool { return s.Holds() || s.Kernel.Holding }

// excusesWait reports whether an awaited candle or response does not count as missed at this tick.
func (s *StrategyState) excusesWait(o *Observation) bool {
	return o.Response.NoCandle || o.Response.Awaited && (!o.Response.Overdue || s.Unanswered.Counted)
}

// tooLateToBuy reports whether the tick's proposal is for a candle that may no longer open a position.
func (s *State) tooLateToBuy(o *Observation) bool {
	if o.Candles != nil {
		return o.Candles.Stale
	}
	return o.Response.Late && !s.Holds() && (o.Response.Stale || s.Strategy.Unanswered.Held || s.heldLately())
}
