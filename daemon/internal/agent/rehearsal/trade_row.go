package rehearsal

import (
	"fmt"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// saveTrade stores the fills so far for taud trades, if the buy has any. note says what is unusual, or is "".
func (j *journal) saveTrade(dir, note string) error {
	buy := &j.Orders[0]
	if buy.Booked.Qty == 0 {
		return nil
	}
	t := &trades.Trade{
		Status:    trades.Rehearsal,
		EntryMS:   buy.Expires - orderLife.Milliseconds(),
		Qty:       buy.Booked.Qty,
		Cost:      buy.Booked.Notional,
		BuyOrders: buy.ID,
		Left:      j.Books.Position.Qty,
		Reason:    "rehearsal",
		Note:      note,
	}
	var sells []string
	for _, o := range j.Orders {
		b := o.Booked
		if b.Qty == 0 {
			continue
		}
		inCoins, _ := fixed.MulDiv(b.BaseFee, b.Notional, b.Qty, fixed.Ceil) // It is a share of the value.
		t.Fees += b.Fee + b.OtherFee
		t.BaseFees += b.BaseFee
		t.BaseFeesValue += inCoins
		if o.Side == core.Sell {
			t.Sold += b.Qty
			t.Proceeds += b.Notional
			sells = append(sells, o.ID)
		}
	}
	t.Entry, _ = t.Cost.Div(t.Qty, fixed.Floor) // An average lies between the prices of the fills.
	if t.Sold > 0 {
		t.Exit, _ = t.Proceeds.Div(t.Sold, fixed.Floor)
		t.ExitMS = time.Now().UnixMilli()
		t.SellOrders = strings.Join(sells, " ")
	}
	t.Gross = t.Proceeds - t.Cost
	t.Net = t.Gross - t.Fees // Coins that are left count as 0, as an agent's dust does.
	if err := trades.SaveRehearsal(dir, t); err != nil {
		return fmt.Errorf("saving the trade for taud trades: %w", err)
	}
	return nil
}
