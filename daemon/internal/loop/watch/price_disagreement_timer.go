package watch

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file times a tie between the sources and the venue's bid. Core decides what follows: see
// core.State.Tied.
//
// Two ties that are a day apart may be two dips. So while a tie lasts, the prices are read every
// tiePause, whatever the intervals of the ticks and the stop checks are.

const tiePause = 10_000 * millisecond

// Tie is the timer of a tie. Create one with NewTie.
type Tie struct {
	timer  Timer
	readAt Time
}

// NewTie returns a Tie for a daemon whose readings may be delayed by up to longestDelay. It takes a
// longer delay for sleep, which does not count.
func NewTie(longestDelay Time) Tie { return Tie{timer: Timer{LongestGap: tiePause + longestDelay}} }

// SetLongestDelay replaces the longestDelay of NewTie.
func (t *Tie) SetLongestDelay(d Time) { t.timer.LongestGap = tiePause + d }

// Note takes a polled reading that began at now, and returns its core.Reading.TieMS. A reading
// without a bid neither begins nor ends a tie. If a tie ended then, a venue that often fails to
// respond would never be sold on. market is the reading's guard.Consensus.ExitPrice.
func (t *Tie) Note(now Time, p *core.Params, s *core.State, r core.Reading, market fixed.Value) int64 {
	if r.Bid > 0 || s.Position.Qty == 0 {
		t.timer.Note(now, s.Tied(p, r, market))
	}
	t.readAt = now + tiePause
	if limit := t.timer.Reaches(core.TieLimitMS); limit > now {
		t.readAt = min(t.readAt, limit)
	}
	return t.timer.MS()
}

// Decided reports whether the tie has lasted long enough for the venue's bid to be the market.
func (t *Tie) Decided() bool { return t.timer.MS() >= core.TieLimitMS }

// ReadAt returns when the prices must be read to time the tie, or Never if there is no tie.
func (t *Tie) ReadAt() Time {
	if t.timer.Lasted == 0 {
		return Never
	}
	return t.readAt
}

// Postpone delays the next reading until the given time.
func (t *Tie) Postpone(until Time) { t.readAt = until }
