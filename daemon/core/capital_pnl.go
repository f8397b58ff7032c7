package core

import (
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for capital. An agent trades Params.Capital plus its own gains
// and losses. The account's balance can block a buy, but deposits and withdrawals never move a loss
// limit.
//
// A change of capital moves cash, peak equity and the day's start by the same amount. So it neither
// resets a loss nor counts as one, though the same loss is a larger share of a smaller capital.
// An open position keeps the capital of its buy: see keepEarlierCapital in package agent.

// CashWith returns the cash that the state has after a boot with this capital.
func (s *State) CashWith(capital fixed.Value) fixed.Value { return s.Cash + capital - s.Capital }

// applyCapital applies the capital of a boot.
func (s *State) applyCapital(capital fixed.Value) {
	change := capital - s.Capital
	s.Cash = s.CashWith(capital)
	s.Capital = capital
	s.Peak += change
	s.DayStart.Equity += change
	s.DayStart.Last += change
}

// PnL is the agent's result at one price, in quote units. It includes unrealized gains and losses and
// all costs. Burns and changes of capital do not count.
type PnL struct {
	// Total is the PnL since the start of the ledger. Today is the PnL since the start of the last
	// tick's UTC day.
	Total, Today fixed.Value
	// Equity is cash plus Exposure. That is the value of the position, and the most that a price gap
	// can add to a loss.
	Equity, Exposure fixed.Value
}

// PnL returns the result so far, with the position valued at price. The only error is
// [fixed.ErrOverflow].
func (s *State) PnL(price fixed.Value) (PnL, error) {
	var m math
	equity := m.keep(s.Equity(price))
	r := PnL{
		Total:    m.sub(m.add(equity, s.Burned), s.Capital),
		Today:    m.sub(equity, m.sub(s.DayStart.Equity, s.DayStart.AboveOpen)),
		Equity:   equity,
		Exposure: m.sub(equity, s.Cash),
	}
	return r, m.err
}
