package core

import (
	"cmp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a sale by hand. loop/execution/byhand.go finds such sales.
//
//   - The exchange stop locks the position. So what the owner sells while it rests is their own.
//   - The position is unlocked from an external cancel of its stop until all of it has a stop
//     again. The owner's sells that were placed in that time are adopted at their fills, up to the
//     position.
//   - That time is short. So a later sell is adopted too if it has the position's size, give or
//     take 2 %.
//   - Until such a sell is adopted, its coins are offered. The agent's stop and its exits are for
//     the rest. If the sell ends unfilled, the stop covers them again.
//   - A stop is cancelled before a sale is adopted, and the rest of the position gets a new one. A
//     sale that leaves too little for an order counts as a stop for the strategy and the owner's
//     rules.
//   - If the free balance falls by the position's size after such a cancel, and no sale is listed,
//     the coins that are left are the owner's. The agent then submits no order, until the sale is
//     listed, the coins are back, or the owner writes the position off: see writeoff.go.

// ByHand tracks the owner's manual sales of a position after its exchange stop was cancelled
// externally.
type ByHand struct {
	// UnlockedMS is the Unix time in milliseconds of that cancel, on the venue's clock. LockedMS is
	// when the next stop for the whole position was placed, or 0.
	UnlockedMS int64 `json:"unlocked_ms"`
	LockedMS   int64 `json:"locked_ms,omitzero"`
	// Offered is how much of the position is in the owner's sell orders that are not adopted yet.
	Offered fixed.Value `json:"offered,omitzero"`
	// Adopted is a space-separated list of the adopted sales' IDs.
	Adopted string `json:"adopted,omitempty"`
	// Gone is true if, at the last balance check, the position seemed to have been sold manually:
	// see State.SoldByHand.
	Gone bool `json:"gone,omitempty"`
}

// Possible reports whether the exchange stop was cancelled externally, so that the owner could sell
// the position manually.
func (h *ByHand) Possible() bool { return h.UnlockedMS != 0 }

// Unlocked reports whether the exchange stop was cancelled externally, and no new stop covers the
// whole position yet.
func (h *ByHand) Unlocked() bool { return h.Possible() && h.LockedMS == 0 }

// noteUnlocking records when the exchange stop was cancelled externally, and when a new stop
// covered the whole position again.
func (s *State) noteUnlocking(stop *Intent, out *Outcome) {
	h := &s.ByHand
	ms := max(cmp.Or(out.VenueMS, out.MS), 1)
	switch {
	case h.Unlocked() && out.Result == Pending && stop.Qty >= s.Position.Qty:
		h.LockedMS = ms
	case h.Unlocked():
	case out.External, out.Result == Cancelled && stop.Stop.State == StopWorking:
		h.LockedMS = 0
		if h.Offered == 0 { // otherwise those sells would no longer count
			h.UnlockedMS = ms
		}
	}
}

// Guarded returns how much of the position the agent may sell itself, in base units: the part
// outside the owner's sell orders. It is 0 if those leave too little for an order.
func (s *State) Guarded() fixed.Value {
	rest := s.Position.Qty - s.ByHand.Offered
	if s.ByHand.Offered > 0 && s.tooLittle(rest, s.LastPrice) {
		return 0
	}
	return rest
}

// tooLittle reports whether the venue takes no sell of qty at that price.
func (s *State) tooLittle(qty, price fixed.Value) bool {
	lot := &s.StopTerms.Lot
	return qty < s.Precision.Dust() || !lot.MeetsMinimum(lot.RoundDown(qty), price)
}

// offer records how much of the position is in the owner's manual sell orders.
func (s *State) offer(qty fixed.Value) {
	if s.ByHand.Possible() && qty >= 0 {
		s.ByHand.Offered = qty
		s.ByHand.Gone = s.ByHand.Gone && qty == 0
	}
}

// StopOnOwnersCoins reports whether the exchange stop would sell coins that are not the agent's to
// sell.
func (s *State) StopOnOwnersCoins() bool {
	stop := s.Stop()
	return stop != nil && (s.ByHand.Gone || s.ByHand.Offered > 0 && stop.Qty > s.Guarded())
}

// Sale is a finished sell order that the owner placed manually, with its fills merged into one.
type Sale struct {
	// MS is the Unix time in milliseconds at which it was placed, on the venue's clock. EndMS is
	// when it ended, or 0 if that is unknown.
	MS    int64 `json:"ms"`
	EndMS int64 `json:"end_ms,omitzero"`
	Fill
}

// sizeTolerance returns how far a quantity may differ from the position's size and still count as
// equal.
func (s *State) sizeTolerance() fixed.Value { return max(s.Position.Qty/50, s.Precision.Dust()) }

// OwnsSale reports whether the owner's manual sale with that ID sold the position's coins, and is
// not booked yet. It judges by the sale's time and quantity.
func (s *State) OwnsSale(id string, sale Sale) bool {
	h := &s.ByHand
	if !h.Possible() || sale.MS < h.UnlockedMS || slices.Contains(strings.Fields(h.Adopted), id) {
		return false
	}
	if len(h.Adopted)+len(id) >= maxText { // a snapshot has room for at least 20 sales
		return false
	}
	left := s.Position.Qty - sale.Qty
	return h.Unlocked() || sale.MS <= h.LockedMS || max(left, -left) <= s.sizeTolerance()
}

// SaleAdoption returns the Adoption for the part of a manual sale that belongs to the position, or
// nil. It sets no price band, because the ledger's last price may be days older than the sale.
func (s *State) SaleAdoption(id string, sale Sale) *Adoption {
	if sale.invalid() || !s.OwnsSale(id, sale) {
		return nil
	}
	if held := s.Position.Qty; sale.Qty > held {
		for _, fee := range []*fixed.Value{&sale.Fee, &sale.BaseFee, &sale.OtherFee} {
			*fee, _ = fixed.MulDiv(*fee, held, sale.Qty, fixed.Floor) // it shrinks, so it can't overflow
		}
		sale.Qty = held
	}
	action := Action{Side: Sell, Qty: sale.Qty, Reference: sale.Price, ByHand: sale, Reason: reason.SoldByHand}
	return &Adoption{ID: id, Action: action}
}

// adoptSale makes the owner's manual sale the open intent at the Unix time ms, if it matches the
// position and no order is open.
func (s *State) adoptSale(a *Adoption, ms int64) {
	if fit := s.SaleAdoption(a.ID, a.ByHand); s.Open != nil || fit == nil || *fit != *a {
		return
	}
	s.Open = &Intent{Action: a.Action, ID: a.ID, Tick: s.Tick}
	s.ByHand.Adopted = strings.TrimSpace(s.ByHand.Adopted + " " + a.ID)
	s.ByHand.Offered = max(s.ByHand.Offered-a.Qty, 0)
	s.ByHand.Gone = false
	s.BurnArmed = false
	if s.tooLittle(s.Position.Qty-a.Qty-a.ByHand.BaseFee, a.Reference) {
		s.stopOut(guard.RiskResult{Reason: reason.SoldByHand, Stop: reason.SoldByHand}, ms)
	}
}

// SoldByHand reports whether the balance suggests a manual sale that the venue has not listed yet:
// the position's coins are gone, and only the owner's remain. If a is nil or unknown, it returns
// the previous result.
func (s *State) SoldByHand(a *Account) bool {
	known := a != nil && a.Err == ""
	if !known || !s.ByHand.Possible() || s.Foreign.Qty == 0 || s.ByHand.Offered > 0 {
		return s.ByHand.Gone
	}
	left := a.Base - s.Foreign.Qty // of the position
	tolerance := min(s.sizeTolerance(), s.Position.Qty/2)
	if s.ByHand.Gone {
		return left < s.Position.Qty-tolerance
	}
	return max(left, -left) <= tolerance
}

// LacksUnlocked reports whether the account lacks coins of a position whose stop was cancelled
// externally. a may be nil.
func (s *State) LacksUnlocked(a *Account) bool {
	return s.SoldByHand(a) || s.ByHand.Unlocked() && a.lacks(s.Guarded())
}
