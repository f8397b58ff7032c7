package core

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the whole rule of the fallback exit. It says when the exit is authorised, under
// which order ID and at which limit, and how its outcome is booked. loop/fallback.go says when it
// is sent.

// FallbackExit is an exit that an outcome authorises in advance. It is the one order that may leave
// when the ledger can't be written while a position is held. It sells at most the position that the
// outcome left.
//
// The outcome's record is durable before the exit leaves, unless the ledger fails at that very
// record. The next process can still ask the venue about the exit, because FallbackID needs only
// the order before it.
type FallbackExit struct {
	// Seq is the sequence number of the outcome record that authorises the exit. That record itself
	// can't contain it.
	Seq uint64 `json:"seq,omitempty"`
	// ID is the client order ID of the exit.
	ID string `json:"id"`
	// Qty is the largest quantity to sell, in base units.
	Qty fixed.Value `json:"qty"`
	// Limit is the worst price allowed: the emergency slippage below Reference. Both follow the
	// price at each fresh tick while the position is held.
	Limit     fixed.Value `json:"limit"`
	Reference fixed.Value `json:"ref"`
	// Best is the best price that its fills are booked at; 0 for no bound. It follows the price too.
	Best fixed.Value `json:"best,omitzero"`
	// ResendToken is what the venue needs to make the order; empty for most venues.
	ResendToken string `json:"ticket,omitempty"`
}

// OrderID returns the client order ID of the intent in a record: the first 16 bytes of the record's
// leaf hash, in hex. The hash covers epoch and sequence number, so no ID is used twice.
func OrderID(leaf [32]byte) string { return hex.EncodeToString(leaf[:16]) }

// FallbackID returns the ID of the fallback exit that an outcome of order id authorises. It is
// derived from id, so it is known after a crash even if the outcome's record was lost.
func FallbackID(id string) string {
	h := sha256.Sum256([]byte("exit " + id))
	return hex.EncodeToString(h[:16])
}

// AuthorizeExit returns the fallback exit that out authorises, or nil if out leaves no position.
// before and after are the states around out.
//
// A fallback exit that was never sent keeps its ID. So does one that the venue says it never got.
// If that order is still on its way, the venue carries out only one of two with the same ID.
// Otherwise a new ID is derived from out.ID.
func AuthorizeExit(p *Params, before, after *State, out *Outcome, resendToken string) (*FallbackExit, error) {
	if after.Position.Qty <= 0 {
		return nil, nil
	}
	e := &FallbackExit{Qty: after.Position.Qty, ResendToken: resendToken}
	if old := before.Fallback; old != nil && old.ID != out.ID {
		e.ID = old.ID
	} else {
		e.ID = FallbackID(out.ID)
	}
	price := after.LastPrice
	if price == 0 {
		price = after.Position.Entry
	}
	if err := e.moveLimit(p, price); err != nil {
		return nil, fmt.Errorf("limit of the fallback exit: %w", err)
	}
	return e, nil
}

// Action returns the exit as an order.
func (e *FallbackExit) Action() Action {
	return Action{
		Side: Sell, Qty: e.Qty, Limit: e.Limit, Reference: e.Reference, Best: e.Best, Forced: true, ResendToken: e.ResendToken,
		Reason: "the ledger failed",
	}
}

// moveLimit sets the limit and the best price for a price.
func (e *FallbackExit) moveLimit(p *Params, price fixed.Value) (err error) {
	e.Reference, e.Best = price, p.bestPrice(Sell, price)
	e.Limit, err = guard.LimitBelow(price, max(p.Costs.SlippageBps, p.EmergencySlippageBps))
	return err
}

// moveFallbackLimit keeps the limit of the fallback exit at the price of a fresh tick.
func (t *step) moveFallbackLimit() {
	before := t.next.Fallback
	if before == nil || !t.Facts.Fresh.OK || t.Facts.Price == before.Reference {
		return
	}
	moved := *before
	if err := moved.moveLimit(t.p, t.Facts.Price); err != nil {
		t.note(GuardError, "limit of the fallback exit: "+err.Error())
		return
	}
	t.next.Fallback = &moved
}

// applyFallback books an outcome of the fallback exit, which a process sent whose ledger had
// failed. Such an outcome is final.
func (s *State) applyFallback(out *Outcome) error {
	if !out.Result.Final() {
		return fmt.Errorf("expected a final outcome of the fallback exit, found %s", out.Result)
	}
	e := *s.Fallback
	a := e.Action()
	s.flag(&Intent{Action: a, Seq: e.Seq, ID: e.ID}, out)
	return s.book(&a, out)
}
