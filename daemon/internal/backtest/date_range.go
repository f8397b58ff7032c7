package backtest

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// Between returns the rows before the time to. Those before from only warm up the strategy. A
// candle counts by its open time, and a zero time is no limit.
func (d *Data) Between(from, to time.Time) (*Data, error) {
	first := 0
	end := len(d.Rows)
	if !from.IsZero() {
		first = d.rowsBefore(from)
	}
	if !to.IsZero() {
		end = d.rowsBefore(to)
	}
	if first >= end {
		return nil, fmt.Errorf("expected a period within the data, which is from %s to %s",
			moment(d.openMS(0)), moment(d.openMS(len(d.Rows)-1)))
	}
	part := d.slice(0, end)
	part.LeadIn = first
	return part, nil
}

// slice returns the rows from i to before j, without a lead-in.
func (d *Data) slice(i, j int) *Data {
	part := *d
	part.Rows = d.Rows[i:j]
	part.LeadIn = 0
	if d.Kind == Candles {
		part.Candles = d.Candles[i:j]
	}
	if d.Kind == Ticks {
		part.seqs = d.seqs[i : j+1]
	}
	return &part
}

// openMS returns the time of a trade, or the open time of a candle.
func (d *Data) openMS(row int) int64 {
	if d.Kind == Candles {
		return d.Candles[row].MS
	}
	return d.Rows[row].MS
}

func (d *Data) rowsBefore(t time.Time) int {
	return sort.Search(len(d.Rows), func(i int) bool { return d.openMS(i) >= t.UnixMilli() })
}

// rowAt returns the newest row that a tick at ms knows.
func (d *Data) rowAt(ms int64) int {
	return sort.Search(len(d.Rows), func(i int) bool { return d.Rows[i].MS > ms }) - 1
}

// period finds the part of a run that is measured, for the strategy and for buy-and-hold alike. It
// begins after the lead-in, at the first tick at which the strategy is warm, and ends with the run.
type period struct {
	data    *Data
	clock   loop.Clock
	history int64
	builtIn bool

	requests        int64
	warm, begun     bool
	warmUpTicks     uint64 // after the lead-in
	firstMS, lastMS int64  // of its ticks
}

func newPeriod(c *config.Config, o *Options, clock loop.Clock) *period {
	return &period{data: o.Data, clock: clock, history: c.Strategy.History, builtIn: o.Strategy == nil}
}

// inLeadIn reports whether the first row after the lead-in is still unknown at ms.
func (p *period) inLeadIn(ms int64) bool { return ms < p.data.Rows[p.data.LeadIn].MS }

// leadInBlock prevents buys in the lead-in. In a ledger, it marks the ticks that are not measured.
var leadInBlock = core.Block{Code: reason.ReduceOnly, Detail: "the backtest's period has not begun"}

// Block implements loop.Gate: nothing is bought in the lead-in.
func (p *period) Block() core.Block {
	if p.data.LeadIn > 0 && p.inLeadIn(p.clock.Wall().UnixMilli()) {
		return leadInBlock
	}
	return core.Block{}
}

// tick follows the run, and reports whether a tick lies after the lead-in. A user's strategy is warm
// from its first signal other than keep, and at the latest when it has seen strategy.history bars.
func (p *period) tick(e *loop.TickEvent) bool {
	signalled := false
	if proposal := e.Obs.Proposal; proposal != nil {
		p.requests++
		signalled = proposal.Want == core.Long || proposal.Want == core.Flat || p.requests > p.history
	}
	bandIsFull := p.builtIn && e.Decision.Facts.Market.Warm
	p.warm = p.warm || signalled || bandIsFull || e.Decision.Action != nil
	p.lastMS = e.Obs.MS
	switch {
	case p.inLeadIn(e.Obs.MS):
		return false
	case !p.warm && !e.Obs.Unlock && !e.Obs.Extra:
		p.warmUpTicks++
	case p.warm && !p.begun:
		p.begun = true
		p.firstMS = e.Obs.MS
	}
	return true
}

// alike returns how many ticks with the same signal, from the one at the Unix time ms on, can't begin the period,
// and the time before which those ticks must lie.
func (p *period) alike(ms int64) (ticks int, untilMS int64) {
	switch {
	case p.inLeadIn(ms):
		return math.MaxInt, p.data.Rows[p.data.LeadIn].MS
	case p.begun:
		return math.MaxInt, math.MaxInt64
	case p.warm:
		return 0, math.MaxInt64
	}
	return int(p.history - p.requests), math.MaxInt64
}

// pass is tick for that many ticks that are alike, and have the signal of a tick that it has seen. The last of
// them is at the Unix time ms.
func (p *period) pass(ms int64, ticks int) bool {
	p.requests += int64(ticks)
	if p.inLeadIn(ms) {
		return false
	}
	if !p.warm {
		p.warmUpTicks += uint64(ticks)
	}
	return true
}

// measure limits s to the period, and returns the period's rows. If the strategy never got warm,
// the period is all that follows the lead-in. held counts the ticks with a position.
func (p *period) measure(s *Summary, held uint64) *Data {
	d := p.data
	first := d.LeadIn
	last := len(d.Rows) - 1
	if p.begun {
		first = d.rowAt(p.firstMS)
		s.ExposureBps = int64(held * 10_000 / max(s.Ticks-p.warmUpTicks, 1))
	}
	if s.Ended != "" && d.Kind == Candles {
		last = min(d.rowAt(p.lastMS)+1, last) // the run has booked the candle after its last tick
	} else if s.Ended != "" {
		last = d.rowAt(p.lastMS)
	}
	first = min(first, last)
	s.Period = Period{FromMS: d.openMS(first), ToMS: d.Rows[last].MS}
	skipped, _ := slices.BinarySearchFunc(s.Curve, s.Period.FromMS, func(p Point, ms int64) int {
		return cmp.Compare(p.MS, ms)
	})
	s.Curve = s.Curve[skipped:]
	// A daily curve keeps only each day's last point, so restore the period's first point.
	if d.Kind == Candles && len(s.Curve) > 0 && s.Curve[0].MS > s.Period.FromMS {
		s.Curve = slices.Insert(s.Curve, 0, Point{Candle: &d.Candles[first], Equity: s.EquityStart})
	}
	return d.slice(first, last+1)
}
