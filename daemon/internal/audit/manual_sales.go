package audit

import "fmt"

// manualSales is what the audit remembers to notice a manual sale that is booked twice. It
// misses a second booking of up to about the venue's smallest order, and one whose first record
// was pruned or lies before an upgrade.
type manualSales struct {
	// lot and price are those of the last tick that knew the account.
	lot   lot
	price number
	// unbooked has the ID of each booked sale, and a bound on how much of it may be left. The daemon
	// books a sale if the balance agrees within the smallest order, and may book that sliver later.
	unbooked map[string]number
}

// smallestOrder returns a quantity from which the venue takes an order, both at the price of a sale
// and at that of the last tick.
func (s *manualSales) smallestOrder(price number) number {
	if s.price.positive() {
		price = lower(price, s.price)
	}
	if !price.positive() {
		return zero
	}
	return higher(s.lot.MinQty, s.lot.MinNotional.div(price))
}

// adoptManualSale makes the owner's manual sale the open order.
func (a *Auditor) adoptManualSale(o *order) error {
	s := &a.manualSales
	if s.unbooked == nil {
		s.unbooked = map[string]number{}
	}
	sale := o.ManualSale
	switch left, again := s.unbooked[o.ID]; {
	case !again:
		s.unbooked[o.ID] = s.smallestOrder(sale.Px).add(a.own.Precision.dust())
	case sale.Qty.below(left):
		s.unbooked[o.ID] = left.sub(sale.Qty)
	default:
		return fmt.Errorf("adopt: expected each manual sale once, found %s again", o.ID)
	}
	a.own.Open = o
	a.report.Orders++
	return atMost("adopt.by_hand.qty", sale.Qty, "the position", a.own.Position.Qty)
}
