package core

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the rule for a manual sale on an account that has coins of the owner's too. No
// shortfall shows such a sale. Package execution looks for it: see Executor.SaleCheckAt there.
//
// The owner needs no cancel to sell their own coins. So a sale is the position's if all of these hold:
//
//   - Someone else has cancelled the exchange stop.
//   - The venue lists sells that ended after that cancel, and within SaleWindowMS of the last such cancel. Or
//     it lists no trade, and the balances show a conversion: see reconcile_unlisted_change.go.
//   - The balance has fallen by at least the venue's smallest order.
//
// Such sales count up to the position's quantity. What they leave gets a new stop.
//
// If the owner has few coins, an early part of the sale leaves a shortfall, which reconcile_manual_sale.go books.
// That part still counts towards the sum, and only the rest of the sale is booked here.
//
// The sells are booked at their own prices. No list tells whose coins the owner meant, so the agent also
// pauses. One command record does both, and a crash can't leave one without the other.

// SaleWindowMS is for how long after a cancel a manual sale counts as the position's, in milliseconds.
const SaleWindowMS = 10 * 60_000

// StopCancel describes someone else's cancels of the position's exchange stop. Its zero value means none.
type StopCancel struct {
	// MS is the time from which a sale counts, and LastMS that of the latest cancel. Both are in Unix
	// milliseconds on the venue's clock.
	MS     int64 `json:"ms"`
	LastMS int64 `json:"last_ms"`
	// Surplus is the highest balance beyond the position since just before the cancel, in base units.
	Surplus fixed.Value `json:"spare,omitzero"`
	// Booked is how much of the sells since MS has been booked for a shortfall, or before their
	// order had ended, in base units.
	Booked fixed.Value `json:"booked,omitzero"`
	// Before is what the last tick before the first cancel found.
	Before Spare `json:"before,omitzero"`
}

// Counts reports whether a sell that ended at the venue's Unix time ms may be the position's.
func (c StopCancel) Counts(ms int64) bool { return c.MS <= ms && ms <= c.LastMS+SaleWindowMS }

// noteCancel notes an outcome of the exchange stop, if it shows someone else's cancel.
func (s *State) noteCancel(out *Outcome) {
	if !out.External || out.VenueMS == 0 || out.Result != Cancelled && out.Result != Partial {
		return
	}
	c := &s.Position.Cancel
	if !c.Counts(out.VenueMS) {
		*c = StopCancel{}
	}
	if c.MS == 0 && s.Covered.Earlier > s.Covered.Surplus {
		c.Before = s.Covered.EarlierSpare
	} else if c.MS == 0 {
		c.Before = s.Covered.datedSpare()
	}
	c.MS = cmp.Or(c.MS, out.VenueMS)
	c.LastMS = out.VenueMS
	c.Surplus = max(c.Surplus, s.Covered.Surplus, s.Covered.Earlier)
}

// noteSurplus raises StopCancel.Surplus to what the account shows. a may be nil.
func (s *State) noteSurplus(a *Account) {
	if c := &s.Position.Cancel; c.MS != 0 && a != nil && a.Err == "" {
		c.Surplus = max(c.Surplus, max(a.Total(), 0)-s.Position.Qty)
	}
}

// HeldAtCancel returns the position's quantity, with what has been booked of a sale after a cancel.
func (s *State) HeldAtCancel() fixed.Value { return s.Position.Qty + s.Position.Cancel.Booked }

// AboutThePosition reports whether qty is HeldAtCancel, give or take a tenth.
func (s *State) AboutThePosition(qty fixed.Value) bool {
	held := s.HeldAtCancel()
	return max(qty-held, held-qty) <= held/10
}

// SaleAfterCancel returns the Adoption that books the sales as one, under the venue's order ID id. It
// returns nil if a fill is invalid. sales must not be empty, and are oldest first.
func (p *Params) SaleAfterCancel(s *State, id string, sales []Sale) *Adoption {
	all := sales[len(sales)-1]
	if fills := s.Position.Cancel.unbooked(sales); len(fills) == 1 {
		all.Fill = fills[0]
	} else {
		all.Fill = mergeFills(Sell, fills)
	}
	if slices.ContainsFunc(sales, func(sale Sale) bool { return sale.Estimated }) {
		all.Estimated = true
		all.MS = cmp.Or(sales[0].EndMS, sales[0].MS)
		all.EndMS = cmp.Or(all.EndMS, sales[len(sales)-1].MS)
	}
	a := p.SaleAdoption(s, id, all, min(all.Qty, s.Position.Qty))
	if a != nil {
		a.AfterCancel = true
	}
	return a
}

// unbooked returns the fills of the sales without the quantity c.Booked. A shortfall has booked the coins that
// were sold after the owner's.
func (c StopCancel) unbooked(sales []Sale) (fills []Fill) {
	var sum fixed.Value
	for _, sale := range sales {
		sum += sale.Qty
	}
	booked := c.Booked
	owners := min(c.Surplus, max(sum-booked, 0))
	for _, sale := range sales {
		first := min(sale.Qty, owners)
		skipped := min(sale.Qty-first, booked)
		owners -= first
		booked -= skipped
		if skipped < sale.Qty {
			fills = append(fills, sale.part(sale.Qty-skipped))
		}
	}
	return fills
}

// noteAdoptedSale keeps a booked manual sale from counting again, and pauses after one that this file's rule
// has found.
func (s *State) noteAdoptedSale(a *Adoption) {
	ended := max(a.ManualSale.MS, a.ManualSale.EndMS)
	switch c := &s.Position.Cancel; {
	case c.MS == 0:
	case c.Counts(ended) && (!a.AfterCancel || a.Unfinished):
		c.Booked += a.Qty
	default:
		c.MS = max(c.MS, ended+1)
		c.Booked = 0
	}
	if !a.AfterCancel {
		return
	}
	s.Latch.ManualSale = true
	if s.Incident() == "" {
		s.Latch.Incidents++
		s.Latch.Paused = true
	}
}
