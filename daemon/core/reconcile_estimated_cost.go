package core

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the rule for a fill that was booked at an estimated cost, so that its coins could
// be guarded or sold without waiting for the venue's report. Package execution estimates, and its
// Executor.CorrectCost asks again.
//
// The state remembers the order as it does a manual resolution. A command record then replaces the estimate:
//
//   - The cash changes by the difference.
//   - If the position of a buy is still held, it gets the true entry price, and its share of the difference
//     goes into its cost.
//   - The rest of the difference is realized. No quantity changes.

// Correction replaces the estimated cost of an order with the venue's report.
type Correction struct {
	// ID is the client order ID.
	ID   string `json:"id"`
	Side Side   `json:"side"`
	// Estimate has the totals that the ledger has booked, and Reported the order's true fills as one.
	// Reported is zero if the estimate stands, because the venue reports another quantity.
	Estimate Booked `json:"estimate"`
	Reported Fill   `json:"reported,omitzero"`
}

// Estimates returns the orders whose estimated cost awaits its correction, oldest first.
func (s *State) Estimates() (all []ResolvedOrder) {
	for _, r := range s.Resolved {
		if r.Estimated {
			all = append(all, r)
		}
	}
	return all
}

// Correction returns the correction for the venue's report of the order. As for any fill, the price band
// bounds the price.
func (r *ResolvedOrder) Correction(reported Fill) *Correction {
	c := &Correction{ID: r.ID, Side: r.Action.Side, Estimate: r.Booked}
	if reported.Qty != r.Booked.Qty || reported.invalid() {
		return c
	}
	if r.Action.outsidePriceBand(reported) {
		reported.Price = r.Action.Best
	}
	c.Reported = reported
	return c
}

// Totals returns the totals that replace c.Estimate. The only error is an overflow.
func (c *Correction) Totals() (Booked, error) {
	if c.Reported.Qty == 0 {
		return c.Estimate, nil
	}
	return Booked{}.with(c.Side, []Fill{c.Reported})
}

// corrected returns the state after the correction, or s if that fits none of its estimates.
func (s State) corrected(c *Correction) State {
	i := slices.IndexFunc(s.Resolved, func(r ResolvedOrder) bool { return r.Estimated && r.ID == c.ID })
	if i < 0 || *s.Resolved[i].Correction(c.Reported) != *c {
		return s
	}
	sameTrade := s.Position.Qty > 0 && s.Position.EntryTick == s.Resolved[i].EntryTick
	// Copy the list, because the previous state shares it.
	s.Resolved = append(slices.Clone(s.Resolved[:i]), s.Resolved[i+1:]...)
	reported, err := c.Totals()
	if err != nil || c.Reported.Qty == 0 {
		return s
	}

	var m math
	next := s
	gain := m.sub(m.cashFlow(c.Side, &reported), m.cashFlow(c.Side, &c.Estimate))
	next.Cash = m.add(s.Cash, gain)
	if sameTrade && c.Side == Buy {
		unrealized := m.mulDiv(gain, min(s.Position.Qty, reported.Qty), reported.Qty, fixed.Floor)
		next.Position.Cost = m.sub(s.Position.Cost, unrealized)
		next.Position.Entry = c.Reported.Price
		gain = m.sub(gain, unrealized)
	}
	if sameTrade {
		next.TradePnL = m.add(s.TradePnL, gain)
	}
	next.realize(&m, gain)
	if m.err != nil {
		return s
	}
	return next
}
