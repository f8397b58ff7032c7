package audit

import (
	"errors"
	"fmt"
	"slices"
)

// This file follows the buys that were given up. An exchange may execute such a buy later, and a
// command then adopts it. The adoption repeats no check of the buy, so it must be that very order.

// noteLostBuy remembers the order o if an outcome gives it up. checkFits has made sure that it is
// an unfilled buy.
func (a *Auditor) noteLostBuy(o *order, out *outcomeRecord) {
	if out.Lost {
		a.own.LostBuys = append(slices.Clip(a.own.LostBuys), o)
	}
}

// isSame reports whether two orders have the same ID and the same terms.
func (o *order) isSame(other *order) bool { return o.ID == other.ID && o.hasTermsOf(other) }

// adoptLostBuy makes a buy that was given up the open order again.
func (a *Auditor) adoptLostBuy(adopted *order) error {
	i := slices.IndexFunc(a.own.LostBuys, adopted.isSame)
	if i < 0 {
		return fmt.Errorf("adopt: expected a buy that has ended as lost, found %.40q with %s",
			adopted.ID, adopted.describe())
	}
	a.own.Open = new(*a.own.LostBuys[i])
	a.own.LostBuys = slices.Delete(slices.Clone(a.own.LostBuys), i, i+1)
	// The buy was sized for the loss limits of its own time, and for no other position beside it.
	a.trade.fail(boughtLate, "the venue executed the buy %s after it was given up", adopted.ID)
	a.trade.sellTried = a.trade.sellTried && a.own.Position.Qty.positive()
	return nil
}

// compareLostBuys returns an error if the stated books list a buy that has not ended as lost. They
// may forget one, as they do with the oldest, and as an older logic version does with all. The
// audit then forgets it too.
func (a *Auditor) compareLostBuys() error {
	var kept []*order
	for _, stated := range a.stated.LostBuys {
		if stated == nil {
			return errors.New("books.lost_buys: expected buys, found null")
		}
		i := slices.IndexFunc(a.own.LostBuys, stated.isSame)
		if i < 0 || slices.Contains(kept, a.own.LostBuys[i]) {
			return fmt.Errorf("books.lost_buys: expected each buy that has ended as lost at most once, "+
				"found %.40q with %s", stated.ID, stated.describe())
		}
		kept = append(kept, a.own.LostBuys[i])
	}
	a.own.LostBuys = kept
	return nil
}
