package core

import (
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the rule for a sell that the venue lists, and whose record was lost. A command
// record adopts it as the open intent, and its outcomes are then booked as any others.
// execution.Executor.listOrders finds such sells.
//
//   - The client order ID of every sell ends with the position's tag. That derives from the ID of the
//     position's buy, which is never lost. So a sell of the owner or of another agent does not have it.
//   - A sell fits if it has the tag, no order is open, and it is for the whole position, as the
//     venue rounds that. A plain sell for less is a partial exit, and begins no full exit: see exit_partial.go.
//   - Its reason was lost with its record, so it is Recovered. That counts as a stop for the
//     strategy and the owner's rules.
//   - A plain sell shows that an exit had begun. That exit is pending again, even if nothing filled.
//     So does a stop that has been changed into the sale.
//   - An adopted exchange stop is never lowered, because lost ticks may have raised the stop price.

// tagLength is the number of hex digits at the end of a sell's order ID that identify the position.
// The 72 bits after the mark come from the record's hash.
const tagLength = 8

// tag returns the order ID suffix that marks this position's sells. It is the end of the fallback
// exit's ID, or "" without one.
func (s *State) tag() string {
	if s.Fallback == nil {
		return ""
	}
	id := s.Fallback.ID
	return id[max(len(id)-tagLength, 0):]
}

// Tagged returns the client order ID of the action, given the OrderID of its record.
func (a *Action) Tagged(id string) string {
	if len(id) <= len(a.Tag) {
		return id
	}
	return id[:len(id)-len(a.Tag)] + a.Tag
}

// Adoption is a sell found at the venue that the ledger takes over: either the agent's own, whose
// record was lost, or the owner's manual sale. It may also be a [LostBuy].
type Adoption struct {
	// ID is the client order ID. For a manual sale, it is the venue's own.
	ID string `json:"id"`
	Action
	// Selling is true for an exchange stop that has been changed into the sale, and still rests.
	Selling bool `json:"selling,omitempty"`
	// AfterCancel is true for a sale that only a cancel ties to the position: see reconcile_sale_after_cancel.go.
	AfterCancel bool `json:"after_cancel,omitempty"`
	// Unfinished is true if such a sale may be the first fills of an order that the venue lists when it ends.
	Unfinished bool `json:"unfinished,omitempty"`
}

// Adoption builds the Adoption for a sell that the venue lists. It returns nil unless the sell has
// the position's tag, fits its size, and no order is open.
func (p *Params) Adoption(s *State, id string, listed *Action) *Adoption {
	unsold := s.Position.Qty - listed.Qty
	if listed.Qty <= 0 || unsold < 0 {
		return nil
	}
	a := &Adoption{ID: id, Action: Action{
		Side:      listed.Side,
		Qty:       s.Position.Qty,
		Limit:     listed.Limit,
		Reference: max(listed.Trigger, listed.Limit),
		Trigger:   listed.Trigger,
		// The price band is based on the ledger's prices, so that the venue can't widen it.
		Best:   p.bestPrice(Sell, max(s.LastPrice, s.Position.Entry)),
		Reason: reason.Recovered,
	}}
	if unsold >= max(s.Precision.Dust(), fixed.Value(1)) {
		a.Qty = listed.Qty
		a.Reason = s.Strategy.ScaleOut.reason()
	}
	if !s.canAdopt(a) {
		return nil
	}
	return a
}

// IsOwnSell reports whether a client order ID has the tag of this position's sells.
func (s *State) IsOwnSell(id string) bool { return s.tag() != "" && strings.HasSuffix(id, s.tag()) }

func (s *State) canAdopt(a *Adoption) bool {
	fits := a.Qty == s.Position.Qty
	if a.IsPartialExit() {
		fits = a.Qty < s.Position.Qty && a.Trigger == 0
	}
	return s.IsOwnSell(a.ID) && s.Open == nil && a.Side == Sell && a.Qty > 0 && fits
}

// adopt makes the sell the open intent at the Unix time ms, if it matches the position.
func (s *State) adopt(a *Adoption, ms int64) {
	if a.ManualSale.Qty > 0 {
		s.adoptSale(a, ms)
		return
	}
	if a.Side == Buy {
		s.adoptLostBuy(a, ms)
		return
	}
	if !s.canAdopt(a) {
		return
	}
	s.Open = &Intent{Action: a.Action, ID: a.ID, Tick: s.Tick}
	switch {
	case a.Trigger > 0 && a.Selling:
		s.Open.Stop = StopStatus{State: StopPendingNew, SellingMS: ms}
	case a.Trigger > 0:
		s.Open.Stop.State = StopPendingNew
		return
	case a.IsPartialExit():
		s.adoptPartialExit(a.Qty, ms)
		return
	}
	s.stopOut(breachOf(reason.Recovered), ms)
	s.SellTried = true
}
