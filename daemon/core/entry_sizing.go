package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for the size of a buy:
//
//  1. A full entry is Params.TradeQty. With Params.TradeShareBps, it is what that share of equity
//     pays for, including fee, slippage and gas, up to the account's balance and the position
//     limit.
//  2. The loss limits cut it: see loss_limits.go. Then the size in a strategy's proposal scales it, and
//     its amount caps the cost. An open request for approval caps it at the requested quantity.
//  3. The result is rounded down to the venue's step.
//  4. Nothing is bought if the result is below the venue's minimum, or if cash or the account
//     cannot pay for it.

// Lot holds the venue's rules for the quantity of a buy. A zero means no such rule.
type Lot struct {
	// Step is the increment of a quantity, and MinQty its minimum, in base units.
	Step   fixed.Value `json:"step,omitzero"`
	MinQty fixed.Value `json:"min_qty,omitzero"`
	// MinNotional is the minimum value of an order, in quote units.
	MinNotional fixed.Value `json:"min_notional,omitzero"`
}

// RoundDown returns the largest multiple of Step that is at most qty.
func (l *Lot) RoundDown(qty fixed.Value) fixed.Value {
	if l.Step > 0 {
		return qty - qty%l.Step
	}
	return qty
}

// MeetsMinimum reports whether an order meets the minimums.
func (l *Lot) MeetsMinimum(qty, price fixed.Value) bool {
	notional, err := qty.Mul(price, fixed.Floor)
	return qty > 0 && qty >= l.MinQty && (err != nil || notional >= l.MinNotional)
}

// FullEntry returns the quantity of a buy before it is scaled and rounded. funds is the most that a
// buy can spend. With TradeShareBps, the result is 0 if there is no price. It returns
// [fixed.ErrOverflow] if the share of equity is out of range, and any error of [solver.Affordable].
func (p *Params) FullEntry(equity, funds, price fixed.Value) (fixed.Value, error) {
	if p.TradeShareBps == 0 || price <= 0 {
		return p.TradeQty, nil
	}
	spend, err := equity.MulBps(p.TradeShareBps, fixed.Floor)
	if err != nil {
		return 0, err
	}
	return solver.Affordable(p.Costs, price, min(spend, funds), p.Risk.MaxPositionQty)
}

// sizeBuy computes the buy's quantity, and whether it meets the venue's minimum and can be paid
// for. long is zero for a full-size buy. held is the buy that awaits approval, or nil.
func (f *Facts) sizeBuy(p *Params, s *State, o *Observation, long *Proposal, held *BuyRequest) error {
	var m math
	funds := min(s.Cash, o.Account.Quote)
	lot := &o.Account.Lot
	full := m.keep(p.FullEntry(f.Equity, funds, f.Ask()))
	f.BuyQty = m.mul(f.cutBuy(p, s, &o.Account, full), min(cmp.Or(long.Size, fixed.One), fixed.One), fixed.Floor)
	if long.Amount > 0 && f.Ask() > 0 {
		allowed := f.BuyQty
		f.BuyQty = m.keep(solver.Affordable(p.Costs, f.Ask(), long.Amount, allowed))
		f.Cut = f.Cut && f.BuyQty == allowed
	}
	if held != nil {
		f.BuyQty = min(f.BuyQty, held.Qty)
	}
	f.BuyQty = lot.RoundDown(f.BuyQty)
	cost := m.keep(guard.BuyCost(p.Costs, f.BuyQty, f.Ask()))
	f.BelowMinimum = f.Price > 0 && !lot.MeetsMinimum(f.BuyQty, f.Price)
	if f.BelowMinimum { // the funds may have cut it
		cost = max(cost, lot.MinNotional, m.keep(guard.BuyCost(p.Costs, lot.MinQty, f.Ask())))
	}
	f.Affordable = m.err == nil && o.Account.Err == "" && funds >= cost && (full > 0 || f.Price == 0)
	return m.err
}
