package backtest

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Comparison sets the trades of a run on a ledger beside the recorded ones. Amounts are in quote units.
type Comparison struct {
	// Live is true if the recorded orders were real.
	Live bool `json:"live"`
	// Changed says how the tested settings differ from the last recorded ones; empty if they don't.
	Changed  string `json:"changed,omitempty"`
	Recorded Side   `json:"recorded"`
	Backtest Side   `json:"backtest"`
	// Same counts the trades that agree in their ticks, and in their amounts to the last digit.
	Same int `json:"same"`
	// Differences are the other trades, oldest first.
	Differences []Difference `json:"differences"`
	// Notes name each limit of a rerun that applies to this ledger.
	Notes []string `json:"notes"`

	units explain.Units
}

// Side sums up the trades of the recorded agent, or those of the backtest. An open trade counts with what it has
// realized. Fees include those taken in coins.
type Side struct {
	Trades int         `json:"trades"`
	Net    fixed.Value `json:"net"`
	trades.Costs
	// Traded is the value of all buys and sells.
	Traded fixed.Value `json:"traded"`
}

// Difference is a trade that differs. Both of its sides have the ledger's tick numbers, and one may be nil.
type Difference struct {
	Kind DifferenceKind `json:"kind"`
	// Why explains the difference in whole sentences. It may quote a strategy, and so is untrusted text.
	Why string `json:"why"`
	// Limit is the limit of a rerun that applied at the time, if any. A note then names the trade's tick.
	Limit    Limit         `json:"limit,omitempty"`
	Recorded *trades.Trade `json:"recorded,omitempty"`
	Backtest *trades.Trade `json:"backtest,omitempty"`
}

// DifferenceKind is the way in which a trade differs.
type DifferenceKind string

// The kinds of differences. The first four are other decisions.
const (
	NotMade    DifferenceKind = "not made"
	NewTrade   DifferenceKind = "new"
	OtherEntry DifferenceKind = "other entry"
	OtherExit  DifferenceKind = "other exit"
	OtherSize  DifferenceKind = "other size"
	OtherFill  DifferenceKind = "other fill"
)

// Tick returns the tick at which the recorded trade began, or else that of the backtest.
func (d *Difference) Tick() uint64 { return cmp.Or(d.Recorded, d.Backtest).EntryTick }

func (d *Difference) decidedOtherwise() bool { return d.Kind != OtherFill && d.Kind != OtherSize }

// realFillMS is how much later a real order may fill, and still be the same decision.
const realFillMS = 2500

func (r *rerun) compare() *Comparison {
	c := &Comparison{
		Live: r.boot.Mode == string(config.ModeLive), Changed: r.findings.changed, Differences: []Difference{},
		units: explain.UnitsAt(r.boot),
	}
	recorded := c.Recorded.add(r.recorded.Rows())
	own := c.Backtest.add(r.accounts.journal.Rows())
	for len(recorded)+len(own) > 0 {
		var d Difference
		switch {
		case len(recorded) > 0 && len(own) > 0 && paired(recorded, own):
			d = Difference{Recorded: &recorded[0], Backtest: &own[0]}
			recorded = recorded[1:]
			own = own[1:]
		case len(own) == 0 || len(recorded) > 0 && recorded[0].EntryTick < own[0].EntryTick:
			d.Recorded = &recorded[0]
			recorded = recorded[1:]
		default:
			d.Backtest = &own[0]
			own = own[1:]
		}
		if d.Kind = c.kindOf(d.Recorded, d.Backtest); d.Kind == "" {
			c.Same++
			continue
		}
		d.Why = r.findings.why(c.units, &d)
		d.Limit = r.findings.limitOf(&d, c.Differences)
		c.Differences = append(c.Differences, d)
	}
	c.Notes = r.notes(c.Differences)
	return c
}

// add sums up the rows that are positions, and returns them.
func (s *Side) add(rows []trades.Trade) []trades.Trade {
	rows = slices.DeleteFunc(rows, func(t trades.Trade) bool { return t.Qty == 0 })
	for i := range rows { // The journal has reported any overflow of these sums.
		t := &rows[i]
		s.Trades++
		s.Net += t.Net
		s.Fees += t.AllFees()
		s.Slippage += t.Slippage
		s.Gas += t.Gas
		s.Traded += min(t.Cost, fixed.Max-s.Traded)
		s.Traded += min(t.Proceeds, fixed.Max-s.Traded)
	}
	return rows
}

// paired reports whether the first trades of two lists belong together. They do if they began at the same
// tick. They also do if one began while the other was open, and has no better partner.
func paired(a, b []trades.Trade) bool {
	if a[0].EntryTick > b[0].EntryTick {
		a, b = b, a
	}
	later := b[0].EntryTick
	overlap := a[0].Status == trades.Open || later < a[0].ExitTick
	return a[0].EntryTick == later || overlap && (len(a) == 1 || a[1].EntryTick != later)
}

// kindOf returns how two trades differ, or "" if they don't. One may be nil.
func (c *Comparison) kindOf(was, is *trades.Trade) DifferenceKind {
	sameTime := func(wasTick, isTick uint64, lateMS int64) bool {
		return wasTick == isTick || c.Live && lateMS >= 0 && lateMS <= realFillMS
	}
	switch {
	case is == nil:
		return NotMade
	case was == nil:
		return NewTrade
	case !sameTime(was.EntryTick, is.EntryTick, was.EntryMS-is.EntryMS):
		return OtherEntry
	case was.Status != is.Status, was.Reason != is.Reason, !sameTime(was.ExitTick, is.ExitTick, was.ExitMS-is.ExitMS):
		return OtherExit
	case !samePrice(was.Entry, is.Entry) || !samePrice(was.Exit, is.Exit):
		return OtherFill
	case was.Qty != is.Qty || was.Sold != is.Sold:
		return OtherSize
	case was.Net != is.Net || was.AllFees() != is.AllFees():
		return OtherFill
	}
	return ""
}

// samePrice allows for the rounding of an average price, which depends on the quantity.
func samePrice(a, b fixed.Value) bool { return max(a-b, b-a) <= a/1_000_000 }
