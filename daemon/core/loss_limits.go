package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for risk.maxLossPerDay and risk.maxTotalLoss: a buy reserves its
// worst case, and is cut until that fits into what is left of both. Package budget has the formulas.
//
//   - The day's loss is how far realized PnL is below its highest value of the last 24 hours. The
//     total loss is what was burned, less realized PnL. A resume can add to both: see
//     loss_unrecorded_trades.go.
//   - The worst case is a sale at the reserved floor: the stop price less the emergency slippage.
//     Without a stop of the manifest, that floor is 0, so the whole position is reserved.
//   - A buy that would be cut is denied while less than half of a day's amount is left, or if the
//     losses leave too little for the venue's minimum order. A buy that fits is never denied.
//   - The amounts never sell. No sell has a limit below the reserved floor while the mark is at or
//     above it, except in a fall on a chain: see exit_pool_price.go. A position keeps the stop and
//     the emergency slippage of its buy, unless an edit tightens them.
//   - Only a tick whose time is confirmed dates a loss, or forgets one. Nothing else gives room back,
//     except a gain and an edit of the amounts.

// Amounts are the daily and the total loss limit, in quote units. Both are 0 if there are none.
type Amounts struct {
	PerDay fixed.Value `json:"per_day"`
	Total  fixed.Value `json:"total"`
}

// IsSet reports whether the agent has a daily and a total loss limit.
func (a Amounts) IsSet() bool { return a.PerDay > 0 }

// FullRoom returns the most that a buy may put at risk while nothing has been lost.
func (a Amounts) FullRoom() fixed.Value { return min(a.PerDay, a.Total) }

// leastRoom returns the remaining loss budget below which a buy is denied instead of made smaller.
func (a Amounts) leastRoom() fixed.Value { return a.FullRoom() / 2 }

// Reserve is the worst-case loss that a buy took from the loss budget, in quote units, with the
// stop distance and emergency slippage that it assumed. StopBps is 0 if the whole position may be
// lost. Reserve is zero for an agent without loss limits.
type Reserve struct {
	Amount       fixed.Value `json:"amount"`
	StopBps      int64       `json:"stop_bps,omitzero"`
	EmergencyBps int64       `json:"emergency_bps"`
}

// clockToleranceMS is how far our clock may differ from those of the sources and the venue at a
// tick that lets a loss expire. oracle.maxSkew can't be used for this, because it is off by
// default.
const clockToleranceMS = 60_000

// ClockContradicted reports whether our clock disagrees with the venue's, or with those of most
// sources that report a time.
func (o *Observation) ClockContradicted() bool {
	return !guard.Skew(clockToleranceMS, o.Quotes, o.Account.Clock()).OK
}

// advanceLosses carries the recent losses of s over to this tick, without those that are 24 hours
// old.
func (f *Facts) advanceLosses(s *State, o *Observation) {
	f.losses = s.Losses
	responded := f.Fresh.OK && o.Account.Err == ""
	if f.losses[0].Amount > 0 && responded && !o.betweenTicks && !o.ClockContradicted() {
		f.losses.Advance(o.MS)
	}
}

// realize books a realized gain or loss. Nothing else changes RealizedPnL.
func (s *State) realize(m *math, result fixed.Value) {
	s.RealizedPnL = m.add(s.RealizedPnL, result)
	s.Losses.Book(result)
}

// SizingStopBps returns the distance of the stop that a buy's size relies on, or 0 if there is none.
// It is the tighter of the stop-loss and a trailing stop that applies from the first fill. A
// strategy's own stop does not count, because the strategy is not trusted.
func (p *Params) SizingStopBps() int64 {
	stops := p.Risk.Stops
	if stops.TrailingBps == 0 || p.Risk.TrailingStartBps > 0 {
		return stops.LossBps
	}
	return min(cmp.Or(stops.LossBps, stops.TrailingBps), stops.TrailingBps)
}

func num(v fixed.Value) budget.Num { return budget.Num{V: v} }

func share(bps int64) budget.Num { return num(fixed.Value(bps) * (fixed.One / fixed.BpsScale)) }

// floorTerms returns the settings that determine the lowest sale price that a buy budgets for.
// stopBps is 0 for no stop.
func floorTerms(stopBps, emergencyBps int64) budget.Terms[budget.Num] {
	return budget.Terms[budget.Num]{Stop: share(cmp.Or(stopBps, fixed.BpsScale)), Emergency: share(emergencyBps)}
}

// budgetTerms returns the costs and the stop from which a buy's worst-case loss is computed. dust
// is the most that the venue leaves unsold.
func (p *Params) budgetTerms(dust fixed.Value) budget.Terms[budget.Num] {
	t := floorTerms(p.SizingStopBps(), p.EmergencySlippageBps)
	t.FeeBuy = share(p.Costs.FeeBpsBuy)
	t.FeeSell = share(p.Costs.FeeBpsSell)
	t.Gas = num(p.Costs.Gas)
	t.Step = num(dust)
	return t
}

// Dust is Precision.Dust for the account's venue.
func (a *Account) Dust() fixed.Value { return a.precision().Dust() }

// Cut reduces a buy of qty until its worst-case loss fits into room, the remaining loss budget in
// quote units. dust is the most that the venue leaves unsold. Without loss limits, or without an
// ask, the result is qty. It is 0 on an overflow.
func (p *Params) Cut(qty, ask, dust, room fixed.Value) fixed.Value {
	if !p.Budget.IsSet() || ask <= 0 {
		return qty
	}
	price, err := guard.LimitAbove(ask, p.Costs.SlippageBps)
	fit := p.budgetTerms(dust).Cut(num(qty), budget.Num{V: price, Err: err}, num(room))
	if fit.Err != nil {
		return 0
	}
	return max(fit.V, 0)
}

// WorstCase returns the worst-case loss of a buy of qty, in quote units. dust is the most that the
// venue leaves unsold. The result is 0 without loss limits, and on an overflow.
func (p *Params) WorstCase(qty, ask, dust fixed.Value) fixed.Value {
	limit, err := guard.LimitAbove(ask, p.Costs.SlippageBps)
	if err != nil {
		return 0
	}
	return p.reserve(qty, limit, dust).Amount
}

// LostInAll returns the realized loss since the ledger's first record, with that of the unrecorded
// trades that a resume has counted. Profit that was burned does not offset it.
func (a *Accounts) LostInAll() fixed.Value {
	return a.Burned - a.RealizedPnL + a.UnrecordedLosses.Counted
}

// room returns the loss budget that is left for a buy, given the day's loss. It is 0 on an
// overflow.
func (s *State) room(a Amounts, lostInDay fixed.Value) fixed.Value {
	// The gain is capped, so that adding it to a huge total limit can't overflow.
	lostInAll := max(s.LostInAll(), a.Total-fixed.Max)
	room := budget.Room(num(a.PerDay), num(lostInDay), num(a.Total), num(lostInAll))
	if room.Err != nil {
		return 0
	}
	return room.V
}

// Room returns the loss budget that is left for a buy, in quote units. It is negative if a loss has
// exceeded a limit.
func (s *State) Room(p *Params) fixed.Value { return s.room(p.Budget, s.Losses.Lost()) }

// cutBuy reduces a full-size buy to what the loss limits allow. It notes in f whether they reduced
// the buy, or deny it.
func (f *Facts) cutBuy(p *Params, s *State, a *Account, full fixed.Value) fixed.Value {
	if !p.Budget.IsSet() || s.Position.Qty > 0 {
		return full
	}
	room := s.room(p.Budget, f.losses.Lost())
	fit := p.Cut(full, f.Ask(), a.Dust(), room)
	f.Cut = fit < full
	if !f.Cut {
		return full
	}
	tradable := func(room fixed.Value) bool {
		return a.Lot.MeetsMinimum(a.Lot.RoundDown(p.Cut(full, f.Ask(), a.Dust(), room)), f.Price)
	}
	// If the buy would be too small for the venue even with the whole loss budget, it is denied as
	// BelowMinimum, not for its budget.
	denies := func(room fixed.Value) bool {
		return room < p.Budget.leastRoom() || !tradable(room) && tradable(p.Budget.FullRoom())
	}
	switch {
	case !denies(room):
	case denies(s.room(p.Budget, 0)):
		f.overBudget = reason.MaxTotalLoss
	default:
		f.overBudget = reason.MaxDailyLoss
	}
	return fit
}

// reserve returns what a buy of qty at the limit price takes from the loss budget.
func (p *Params) reserve(qty, limit, dust fixed.Value) Reserve {
	if !p.Budget.IsSet() {
		return Reserve{}
	}
	// An overflow gives 0, and the pre-trade check then denies the buy.
	worst := p.budgetTerms(dust).Worst(num(qty), num(limit))
	return Reserve{Amount: worst.V, StopBps: p.SizingStopBps(), EmergencyBps: p.EmergencySlippageBps}
}

// withinBudget is the pre-trade check that a buy's worst-case loss fits the loss limits. It
// computes that loss again, from the order and the cash, without the formulas that sized the buy. s
// must be flat.
func (s *State) withinBudget(p *Params, buy *Action) bool {
	var m math
	costs := p.Costs
	costs.SlippageBps = 0 // The order's limit price already includes the slippage.
	cost := m.keep(guard.BuyCost(costs, buy.Qty, buy.Limit))
	if p.TradeShareBps == 0 && buy.Qty > p.TradeQty {
		return false
	}
	if p.TradeShareBps > 0 && cost > m.keep(s.Cash.MulBps(p.TradeShareBps, fixed.Floor)) {
		return false
	}
	if !p.Budget.IsSet() {
		return m.err == nil
	}
	stop := guard.HighestStop(p.Risk.StopsAt(0, buy.Limit, buy.Limit), buy.Limit, buy.Limit)
	floor := below(stop, p.EmergencySlippageBps)
	worst := m.sub(cost, m.keep(guard.SellProceeds(costs, buy.Qty, floor)))
	kept := Position{Entry: buy.Limit, Reserve: buy.Reserve}
	reserved := buy.Reserve.Amount
	fitsDay := m.add(s.Losses.Lost(), reserved) <= p.Budget.PerDay
	fitsTotal := m.add(m.sub(s.Capital, s.Cash), m.add(s.UnrecordedLosses.Counted, reserved)) <= p.Budget.Total
	return m.err == nil && kept.ReservedFloor() == floor && worst <= reserved && fitsDay && fitsTotal
}

// ReservedFloor returns the lowest sale price that keeps the loss within what the buy budgeted for.
// It is 0 if the buy budgeted for a total loss, or had no budget.
func (h *Position) ReservedFloor() fixed.Value {
	return floorTerms(h.Reserve.StopBps, h.Reserve.EmergencyBps).Floor(num(h.Entry)).V
}

// emergencyBps returns the emergency slippage of the position: the configured one, but at most that
// of its buy.
func (s *State) emergencyBps(p *Params) int64 {
	if r := &s.Position.Reserve; r.Amount > 0 {
		return min(p.EmergencySlippageBps, r.EmergencyBps)
	}
	return p.EmergencySlippageBps
}

// BudgetStatus is what users are shown of the daily and the total loss limit. All values but the
// time are in quote units. No decision depends on it.
type BudgetStatus struct {
	Amounts
	// LostInDay is the loss of the last 24 hours. LostInAll is the loss since the first record, and is
	// negative after a net gain.
	LostInDay, LostInAll fixed.Value
	// Reserved is what the position, or the open buy, loses at the lowest sale price that it
	// budgeted for. It is 0 while coins are missing, because no stop bounds their loss.
	Reserved fixed.Value
	// Left is what remains of the tighter loss limit after losses and Reserved. It is at least 0.
	Left fixed.Value
	// BuyNeeds is how much of both limits must be unused for a buy, at the last price.
	BuyNeeds fixed.Value
	// Overcommitted is true if the position may lose more than the loss limits have left, for
	// example because a limit was lowered after the buy.
	Overcommitted bool
	// RoomBackMS is when old losses expire and free up loss budget, in Unix milliseconds. If buys
	// are denied now, it is when enough for a reduced buy is free. A tick with fresh prices must
	// confirm it. It is 0 if waiting frees nothing.
	RoomBackMS int64
}

// BudgetStatus returns the state of the daily and the total loss limit at the Unix time nowMS, or
// nil if there are none.
func (s *State) BudgetStatus(p *Params, nowMS int64) *BudgetStatus {
	if !p.Budget.IsSet() {
		return nil
	}
	b := &BudgetStatus{Amounts: p.Budget, LostInDay: s.Losses.Lost(), LostInAll: s.LostInAll()}
	if held := &s.Position; s.Open != nil && s.Open.Side == Buy {
		b.Reserved = s.Open.Reserve.Amount
	} else if held.Qty > 0 && held.Missing.Qty == 0 {
		costs := p.Costs
		costs.SlippageBps = 0
		// An overflow counts as no proceeds.
		proceeds, _ := guard.SellProceeds(costs, held.Qty, held.ReservedFloor())
		b.Reserved = max(held.Cost-proceeds, 0)
	}
	room := s.Room(p)
	b.Left = max(room-b.Reserved, 0)
	b.Overcommitted = b.Reserved > max(room, 0)
	b.BuyNeeds = s.roomForABuy(p)
	wanted := max(room+1, b.BuyNeeds)
	if wanted <= s.room(p.Budget, 0) {
		b.RoomBackMS = s.Losses.BelowAt(p.Budget.PerDay-wanted, nowMS)
	}
	return b
}

// roomForABuy returns the loss budget below which cutBuy denies a buy at the last price.
func (s *State) roomForABuy(p *Params) fixed.Value {
	needed := p.Budget.leastRoom()
	// As in cutBuy, ignore the venue's minimum order if even the full loss budget can't cover it.
	if least := s.roomForMinimumOrder(p); least <= p.Budget.FullRoom() {
		needed = max(needed, least)
	}
	equity, _ := s.Equity(s.LastPrice) // after an overflow, no full buy fits
	full, _ := p.FullEntry(equity, equity, s.LastPrice)
	if worst := p.WorstCase(full, s.LastPrice, s.Precision.Dust()); worst > 0 && s.LastPrice > 0 {
		return min(needed, worst) // a buy that fits is never denied
	}
	return needed
}

// roomForMinimumOrder returns the worst-case loss of the venue's minimum order at the last price. It
// is 0 without a price.
func (s *State) roomForMinimumOrder(p *Params) fixed.Value {
	lot := &s.StopTerms.Lot
	qty, err := lot.MinNotional.Div(s.LastPrice, fixed.Ceil)
	if err != nil {
		return 0
	}
	qty = max(qty, lot.MinQty)
	if down := lot.RoundDown(qty); down < qty {
		qty = down + lot.Step
	}
	return p.WorstCase(qty, s.LastPrice, s.Precision.Dust())
}
