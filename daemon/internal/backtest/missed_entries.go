package backtest

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// The reasons for a missed entry that only a backtest reports.
const (
	buyNotFilled reason.Code = "BuyNotFilled"
	dataEnded    reason.Code = "DataEnded"
)

// missedWording has the text for reasons whose usual message is missing, or has one tick's figures.
var missedWording = map[reason.Code]string{
	buyNotFilled:               "the buy was not filled",
	dataEnded:                  "the data ended before the buy was filled",
	reason.FailureEcho:         "the wait after a fault",
	reason.NonceSet:            "the last order had only just ended",
	reason.Cooldown:            "the cooldown after a sale",
	reason.Quarantined:         "the agent was quarantined",
	reason.OutsideTradingHours: "outside trading hours",
	reason.RiskLimit:           "a risk limit is breached",
	reason.InsufficientCapital: "insufficient capital",
	reason.InsufficientFunds:   "insufficient funds",
	reason.BelowMinimum:        "the buy is below the exchange's minimum",
	reason.Reconciling:         "the agent was checking its orders after a start",
	reason.StopTooWide:         "the exchange accepts no stop order that far below the price",
	reason.StopTooSmall:        "the exchange stop would be below the exchange's minimum order",
	reason.BalancesUnknown:     "the balances were unknown",
	reason.MarketClosed:        "the market was not open",
	reason.Kernel:              "the Tau specs, which make the final decision, declined the buy",
}

// missedEntries counts the buy signals that came while flat but opened no position. A run has only
// a few obstacles, so a list is faster than a map.
type missedEntries []missedEntry

type missedEntry struct {
	obstacle
	buys, ticks int
	signal      uint64 // the last one in buys: see trades.RuleCounter.Signal
}

// obstacle is why an entry was missed. rule is set if code is OwnerRule, and breach if it is
// RiskLimit.
type obstacle struct {
	code, breach reason.Code
	rule         string
}

// obstacleOf adds the details of a tick to a code. Of several rules, it names the first.
func obstacleOf(code reason.Code, f *core.Facts) obstacle {
	o := obstacle{code: code}
	switch {
	case code == reason.OwnerRule && len(f.Rules) > 0:
		o.rule = f.Rules[0].Name
	case code == reason.RiskLimit:
		o.breach = f.Risk.Reason
	}
	return o
}

// of returns the counts of an obstacle.
func (m *missedEntries) of(o obstacle) *missedEntry {
	for i := range *m {
		if e := &(*m)[i]; e.obstacle == o {
			return e
		}
	}
	*m = append(*m, missedEntry{obstacle: o})
	return &(*m)[len(*m)-1]
}

// addOrders counts n buy orders that have opened no position.
func (m *missedEntries) addOrders(code reason.Code, n int) {
	if n > 0 {
		*m = append(*m, missedEntry{obstacle: obstacle{code: code}, buys: n, ticks: n})
	}
}

// tick counts a buy signal that led to no order at n equal ticks. s is the state after them.
func (m *missedEntries) tick(o *core.Observation, d *core.Decision, s *core.State, signal uint64, n int) {
	code := whyMissed(o, d, s)
	if code == "" {
		return
	}
	e := m.of(obstacleOf(code, &d.Facts))
	e.ticks += n
	if e.buys == 0 || e.signal != signal {
		e.buys++
	}
	e.signal = signal
}

// whyMissed returns why a tick's buy signal led to no order, or "" if the tick has missed none.
func whyMissed(o *core.Observation, d *core.Decision, s *core.State) reason.Code {
	f := &d.Facts
	if w := f.Long; w != nil && w.Ended != reason.NewerLong { // it is missed only once it ends
		return w.Ended
	}
	asks := o.Proposal != nil && o.Proposal.Want == core.Long
	if f.Want == "" { // The built-in signal stays on while its own buy is open.
		asks = f.WantsEntry() && d.Blocked != reason.OrderUnresolved
	}
	held := f.BeganWithPosition() || s.Position.Qty > 0 // Facts that were read from a ledger can't tell.
	switch {
	case !asks || held:
	case d.Action == nil:
		blocked := f.Decisive(d.Blocked)
		if blocked == reason.OwnerRule { // within the cooldown, a rule makes no difference
			blocked = d.Blocked
		}
		return cmp.Or(f.WantWhy, blocked, reason.Kernel)
	case d.Action.Side == core.Burn:
		return reason.BurnPending
	}
	return ""
}

// sorted returns the counts, the commonest reason first.
func (m *missedEntries) sorted() (all []MissedEntries) {
	for _, e := range *m {
		text := cmp.Or(missedWording[e.code], explain.ByRule(e.code, e.rule))
		if e.breach != "" {
			text += ": " + explain.Reason(e.breach)
		}
		all = append(all, MissedEntries{Code: e.code, Reason: text, Buys: e.buys, Signals: e.ticks, breach: e.breach})
	}
	slices.SortFunc(all, byBuys)
	return all
}

func byBuys(x, y MissedEntries) int {
	return cmp.Or(cmp.Compare(y.Buys, x.Buys), cmp.Compare(y.Signals, x.Signals),
		cmp.Compare(x.Code, y.Code), cmp.Compare(x.Reason, y.Reason))
}

// String returns the counts and their reason as one line.
func (m MissedEntries) String() string {
	count := explain.Count(m.Buys)
	if m.Signals > m.Buys {
		count += ", asked for at " + counted(m.Signals, "tick")
	}
	return count + " (" + withSetting(m.Reason, m.Setting) + ")"
}
