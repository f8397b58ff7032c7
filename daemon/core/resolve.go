package core

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the terms of a manual resolution: the user states the outcome of an order whose
// status the venue does not report. loop/execution/unresolved.go decides which order may be resolved.
//
//  1. The statement is validated against the order, and recorded as its final outcome, with the
//     user's name. Nothing is burned for a trade whose proceeds only the user has stated.
//  2. The state remembers the statement, and the venue is queried until it reports a final status.
//  3. If that status differs, ResolutionContradicted starts a manual quarantine. The difference is
//     not booked: other orders may have followed, so only the user can settle it at the exchange.

// UnresolvedOrder is an order that has no final status, other than a stop that is known to rest.
type UnresolvedOrder struct {
	ID   string `json:"id"`
	Side Side   `json:"side"`
	// Qty is the order's whole quantity.
	Qty fixed.Value `json:"qty"`
	// Since is the Unix time in milliseconds since which the status has been awaited.
	Since int64 `json:"since"`
	// Err is the venue's last explanation for the missing status; empty if it gave none.
	Err string `json:"err,omitempty"`
}

// Resolution is the user's statement of an order's outcome.
type Resolution struct {
	// ID is the client order ID, and By names the user. The name is not authenticated.
	ID string `json:"id"`
	By string `json:"by"`
	// Total has the order's whole filled quantity, its average price and all its fees, including
	// fills that are already booked. It is zero for an order that was not executed.
	Total Fill `json:"total,omitzero"`
}

// ResolvedOrder is an order that the user has resolved.
type ResolvedOrder struct {
	Resolution
	// Action has the order's whole quantity.
	Action Action `json:"action"`
	// Verified is true once the venue has reported a final status, whether or not it agrees.
	Verified bool `json:"verified,omitempty"`
}

// maxResolved is the number of manual resolutions that the state remembers.
const maxResolved = 8

// Outcome returns the result and the new fills that r states for the order. The error names the
// first value that the order cannot have produced.
func (r *Resolution) Outcome(order *Intent) (Result, []Fill, error) {
	total, booked, whole := r.Total, order.Booked, order.Qty+order.Booked.Qty
	switch {
	case total == Fill{} && booked.Qty == 0:
		return Cancelled, nil, nil
	case total.Qty < max(booked.Qty, 1) || total.Qty > whole:
		return "", nil, fmt.Errorf("quantity must be above 0, at least the %s already booked, and at most the order's %s, got %s",
			booked.Qty, whole, total.Qty)
	case order.Side == Burn && total != Fill{Qty: whole}:
		return "", nil, fmt.Errorf("a burn must have the quantity %s, and a price and fee of 0, got %s at %s, fee %s",
			whole, total.Qty, total.Price, total.Fee)
	case order.Side == Burn:
		return Filled, nil, nil
	}
	if low, high := order.priceRange(); total.Price < low || total.Price > high {
		return "", nil, fmt.Errorf("price must be %s to %s, by the order's limit and price band, got %s", low, high, total.Price)
	}
	stated, err := Booked{}.with(order.Side, []Fill{total})
	if err != nil {
		return "", nil, fmt.Errorf("quantity times price: %w", err)
	}
	if total.Fee < booked.Fee || total.Fee > stated.Notional {
		return "", nil, fmt.Errorf("fee must be %s to %s in quote units, got %s", booked.Fee, stated.Notional, total.Fee)
	}
	result, rest := Partial, Fill{Qty: total.Qty - booked.Qty, Price: total.Price, Fee: total.Fee - booked.Fee}
	if total.Qty == whole {
		result = Filled
	}
	if rest.Qty == 0 {
		return result, nil, nil
	}
	if booked.Qty > 0 {
		if rest.Price, err = fixed.MulDiv(stated.Notional-booked.Notional, fixed.One, rest.Qty, fixed.Floor); err != nil || rest.Price <= 0 {
			return "", nil, fmt.Errorf("price must be the average of all fills, of which %s for %s are booked, got %s",
				booked.Qty, booked.Notional, total.Price)
		}
	}
	return result, []Fill{rest}, nil
}

// priceRange returns the lowest and the highest price at which a fill of the order is plausible. A
// stop has no limit, and does not sell for twice its trigger.
func (a *Action) priceRange() (low, high fixed.Value) {
	switch {
	case a.Side == Buy:
		return max(a.Best, 1), a.Limit
	case a.Trigger > 0:
		return 1, 2 * min(a.Trigger, fixed.Max/2)
	case a.Best > 0:
		return max(a.Limit, 1), a.Best
	}
	return max(a.Limit, 1), fixed.Max
}

// Contradiction compares the venue's final report of the whole order with the user's statement. It
// describes the difference, or returns "". The value may differ by 1 %, because users round prices.
func (r *ResolvedOrder) Contradiction(result Result, fills []Fill) string {
	found, err := Booked{}.with(r.Action.Side, fills)
	if r.Action.Side == Burn && result == Filled {
		found.Qty = r.Action.Qty
	}
	stated, _ := Booked{}.with(r.Action.Side, []Fill{r.Total}) // Outcome has checked it for overflow
	if diff := found.Notional - stated.Notional; err == nil && found.Qty == stated.Qty && max(diff, -diff) <= stated.Notional/100 {
		return ""
	}
	return fmt.Sprintf("the venue reports that %s %s executed %s for %s, but %s stated %s for %s", r.Action.Side, r.ID, found.Qty,
		found.Notional, r.By, stated.Qty, stated.Notional)
}

// rememberResolution notes the manual resolution in an outcome of the order, if it has one.
func (s *State) rememberResolution(order *Intent, out *Outcome) {
	if out.Resolution == nil {
		return
	}
	r := ResolvedOrder{Resolution: *out.Resolution, Action: order.Action}
	r.Action.Qty += order.Booked.Qty
	s.Resolved = append(slices.Clone(s.Resolved[max(0, len(s.Resolved)+1-maxResolved):]), r)
	s.BurnArmed = s.BurnArmed && len(out.Fills) == 0
}

// markVerified notes that the venue has reported the final status of a manually resolved order.
func (s *State) markVerified(id string) {
	if i := slices.IndexFunc(s.Resolved, func(r ResolvedOrder) bool { return r.ID == id }); i >= 0 {
		s.Resolved = slices.Clone(s.Resolved) // do not mutate the previous state
		s.Resolved[i].Verified = true
	}
}
