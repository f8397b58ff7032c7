package core

import (
	"cmp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a position that is missing from the account, for example
// because the user converted or withdrew it at the exchange. The daemon can never sell such a
// position.
//
//  1. The available balance is less than the position, and no manual sale explains that: see
//     reconcile_manual_sale.go. That raises BalanceLow, so an exit becomes pending and sells the available balance.
//     If there is none, the whole position is offered, and the venue decides.
//  2. Coins that stay missing for GoneAfterMS raise PositionGone, which starts a new incident that
//     requires a manual release. Coins that reappear are sold. Coins in another order count as
//     missing.
//  3. A release that names this incident writes off whatever is missing at that moment, in a
//     command record. No other release writes anything off.
//
// The actual proceeds are unknown, so the coins are booked as sold at the price when they were first
// missed. That price is capped at the entry price and at their cost, so that a write-off never frees
// room in a loss limit. Nothing is burned for that trade. What the price does while coins are missing
// is the owner's gain or loss, so it does not change the agent's equity.
//
// The same incident is raised for coins that can't be sold, because their market stays closed while
// the exit is pending: see UnsellableAfterMS. They stay in the account, and are written off at
// zero.

// Shortfall is the part of a position that the available balance lacked at the last tick that could
// tell, less what has been booked since.
type Shortfall struct {
	// Qty is in base units. Price is that of the first tick that missed the coins.
	Qty   fixed.Value `json:"qty"`
	Price fixed.Value `json:"px"`
}

// GoneAfterMS is how long coins must be missing before PositionGone is raised, in milliseconds. A
// venue's balances can lag a buy by several seconds.
const GoneAfterMS = 60_000

// UnsellableAfterMS returns how long an exit must be pending in the account's closed market before
// PositionGone is raised, in milliseconds. It is an hour unless the market is delisted, so that
// short maintenance needs no manual release.
func (a *Account) UnsellableAfterMS() int64 {
	if a.MarketStatus == Delisted {
		return GoneAfterMS
	}
	return 60 * 60_000
}

// Unsellable returns the fill that would write off the whole position, if its exit is pending and
// its market is closed. Otherwise, or if that is unknown, it returns the zero Fill.
func Unsellable(s *State, o *Observation) Fill {
	if s.Exit == "" || unresolved(s, o) || o.Account.Err != "" || o.Account.MarketStatus == "" {
		return Fill{}
	}
	return Fill{Qty: s.Position.Qty}
}

// Missing returns the fill that would write off the part of the position that the account lacks, if
// an exit is pending. It returns the zero Fill if nothing is missing, or if that is unknown.
func Missing(s *State, o *Observation) Fill {
	there := o.Account.Base
	if s.Exit == "" || unresolved(s, o) || o.Account.Err != "" || there >= s.Position.Qty {
		return Fill{}
	}
	if !o.Account.suffices(s.LastPrice) { // a rest that can't be sold would start another quarantine
		there = 0
	}
	held := &s.Position
	return Fill{Qty: held.Qty - there, Price: min(cmp.Or(held.Missing.Price, s.LastPrice), held.breakEven())}
}

// breakEven returns the highest price at which coins of the position may be written off.
func (p *Position) breakEven() fixed.Value {
	unitCost, _ := p.Cost.Div(p.Qty, fixed.Floor) // 0 on an overflow
	return min(p.Entry, unitCost)
}

// Lacks reports whether the account is known to be short of the position. a may be nil.
func (s *State) Lacks(a *Account) bool { return a.lacks(s.Position.Qty) }

// awaitsCoins reports whether the position is reported as gone, and the account still has nothing to
// sell. Only ticks offer the position to the venue then.
func (s *State) awaitsCoins(a *Account) bool {
	return s.Quarantine.ReportsGone() && s.Lacks(a) && !a.suffices(s.LastPrice)
}

// suffices reports whether the available coins are enough for an order at this price.
func (a *Account) suffices(price fixed.Value) bool {
	qty := a.Lot.RoundDown(a.Base)
	return qty > 0 && a.Lot.MeetsMinimum(qty, price)
}

// ReportsGone reports whether PositionGone is among the quarantine's reasons.
func (q *Quarantine) ReportsGone() bool {
	return slices.Contains(strings.Fields(q.ManualReasons), string(PositionGone))
}

// WrittenOffBy reports whether releasing incident writes off the missing coins.
func (q *Quarantine) WrittenOffBy(incident string) bool {
	return q.Reason == PositionGone && q.Incident == incident
}

// writeOff returns the state with the missing coins written off. It returns s unchanged if the fill
// is invalid for the position.
func (s State) writeOff(missing Fill) State {
	next := s
	if err := next.bookFill(Sell, missing); err != nil {
		return s
	}
	next.Position.Missing = Shortfall{}
	next.BurnArmed = false
	next.forgetRejections()
	next.closeIfFlat()
	return next
}

// forgetRejections drops the anomalies from rejected sells of missing coins, or they would start
// another quarantine.
func (s *State) forgetRejections() {
	s.OutcomeAnomalies = slices.DeleteFunc(slices.Clone(s.OutcomeAnomalies),
		func(a Anomaly) bool { return a.Code == OrderRejected })
}
