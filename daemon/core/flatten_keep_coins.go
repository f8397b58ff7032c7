package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for flatten --keep-coins, with which the owner ends a position
// without a sale. The owner wants to keep the coins, has sold them manually, or has lost the account.
//
//  1. The command names one position, and is refused for any other. A later flatten replaces it
//     while it waits.
//  2. The exchange stop is cancelled. A command record states the cancel before it is sent. Until
//     the stop's status is final, the request waits and no order is submitted: see
//     execution.Executor.HoldOrders.
//  3. A second command record writes the position off at its mark, which is usually the venue's bid.
//     The price is capped as in reconcile_write_off.go, so a loss counts against the limits, and a gain does not.
//  4. The agent is then flattened, and buys nothing until a resume. The specs learn of the position's
//     end as they do of a manual sale.
//
// A gain that the owner keeps is no drawdown, so peak equity shrinks in proportion. Otherwise keeping a
// good position would breach the drawdown limit.

// PositionID returns the ID of the position, or "" if there is none. The IDs of its sells end with it.
func (s *State) PositionID() controlcmd.Position { return controlcmd.Position(s.tag()) }

// KeepCoins returns the command that writes the position off. mark is its current price, or 0 if that
// is unknown. No order may be open.
func (s *State) KeepCoins(mark fixed.Value) Command {
	mark = cmp.Or(mark, s.LastPrice)
	price := min(mark, s.Position.breakEven())
	if missing := s.Position.Missing; missing.Qty > 0 { // a later rise must not undo their loss
		price = min(price, cmp.Or(missing.Price, price))
	}
	return Command{Control: controlcmd.KeepCoins, WriteOff: Fill{Qty: s.Position.Qty, Price: price}, Mark: mark}
}

// KeepsCoins reports whether the command is a flatten --keep-coins that was not refused.
func (c *Command) KeepsCoins() bool { return c.Control == controlcmd.KeepCoins && c.WriteOff.Qty > 0 }

// keepCoins prepares the state for the write-off of the command c.
func (s *State) keepCoins(c *Command) {
	s.stopOut(breachOf(reason.SoldByHand), c.MS)
	var m math
	booked := m.add(s.Cash, m.mul(c.WriteOff.Qty, c.WriteOff.Price, fixed.Floor))
	worth := m.keep(s.Equity(min(c.Mark, s.LastPrice))) // the peak knows of no higher price
	if m.err != nil || booked <= 0 || worth <= booked {
		return
	}
	if peak, err := fixed.MulDiv(s.Peak, booked, worth, fixed.Ceil); err == nil {
		s.Peak = max(peak, booked)
	}
}
