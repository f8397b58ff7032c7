package core

import (
	"cmp"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the rules for two changes of the balances that no list of orders shows. Both compare the
// account with what it had beyond the ledger before the change.
//
//   - A conversion. After someone else has cancelled the exchange stop, coins have left, and the cash has
//     risen by at least nine tenths of their value. That counts as a sale: see reconcile_sale_after_cancel.go.
//   - A split. The balance has at least doubled, and the price has fallen by about the same factor. A sale
//     would book a loss that nobody has had. So the position ends as by flatten --keep-coins, and the agent pauses.

// Spare is what an account has beyond the ledger's position and cash. The agent's own trades don't change it.
type Spare struct {
	// Coins is in base units, and Cash in quote units. Cash may be negative.
	Coins fixed.Value `json:"coins,omitzero"`
	Cash  fixed.Value `json:"cash,omitzero"`
	Known bool        `json:"known,omitempty"`
	// MS is the Unix time of the reading in milliseconds. Covered.Spare leaves it to Covered.MS.
	MS int64 `json:"ms,omitzero"`
}

// datedSpare returns c.Spare with its time.
func (c *Covered) datedSpare() Spare {
	spare := c.Spare
	if spare.Known {
		spare.MS = c.MS
	}
	return spare
}

func (s *State) spare(a *Account) Spare {
	var m math
	spare := Spare{Coins: m.sub(max(a.Total(), 0), s.Position.Qty), Cash: m.sub(a.Quote, s.Cash), Known: true}
	if m.err != nil {
		return Spare{}
	}
	return spare
}

// Conversion returns the Adoption that books a conversion at the venue's Unix time ms, or nil if the balances a
// show none. bid is the venue's, or 0. Call it only if the venue lists no trade since
// StopCancel.Before, because a sale of the owner's just before the cancel looks the same.
func (p *Params) Conversion(s *State, a *Account, bid fixed.Value, ms int64) *Adoption {
	before := s.Position.Cancel.Before
	now := s.spare(a)
	watched := s.Covered.MS <= s.Position.Cancel.LastMS+SaleWindowMS
	if !before.Known || !now.Known || !watched || s.Covered.Stop != "" { // A hidden stop may have sold the coins.
		return nil
	}
	var m math
	gone := m.sub(before.Coins, now.Coins)
	price, err := m.sub(now.Cash, before.Cash).Div(gone, fixed.Floor)
	bid = cmp.Or(bid, s.LastPrice)
	if m.err != nil || err != nil || s.TooLittle(gone, bid) || price < below(min(bid, s.LastPrice), 1000) {
		return nil
	}
	// More cash has arrived, which is no profit. But the market may have fallen since the conversion.
	if below(price, 1000) > max(bid, s.LastPrice, s.Position.Entry) {
		price = bid
	}
	sale := Sale{MS: ms, EndMS: ms, Qty: gone, Price: price}
	adoption := p.SaleAdoption(s, "unlisted-"+strconv.FormatInt(ms, 10), sale, min(gone, s.Position.Qty))
	if adoption != nil {
		adoption.AfterCancel = true
		adoption.Unfinished = a.Held > 0
	}
	return adoption
}

// Split returns the command that ends the position after a split, or nil if the balances a show none. It calls
// bid, which may return 0, only if the balance has doubled.
func (s *State) Split(a *Account, bid func() fixed.Value) *Command {
	// An exchange cancels all orders for a split. Later ticks may see the new balance before the new price.
	before := cmp.Or(s.Position.Cancel.Before, s.Covered.Spare)
	held := before.Coins + s.Position.Qty
	if a == nil || a.Err != "" || !before.Known || s.Position.Qty == 0 || a.Total()/19 < held/10 {
		return nil
	}
	// An owner who buys in a crash doubles the balance too, but pays for that, and needs no cancel.
	price := bid()
	added, _ := (a.Total() - held).Mul(price, fixed.Floor) // 0 on an overflow
	if s.Protected() && s.Position.Cancel.MS == 0 || s.spare(a).Cash < before.Cash-added/2 {
		return nil
	}
	oldCoin, err := fixed.MulDiv(price, a.Total(), held, fixed.Floor)
	for _, last := range []fixed.Value{s.LastPrice, s.Position.Entry} {
		if err == nil && price <= below(last, 4000) && oldCoin >= below(last, 3000) && below(oldCoin, 3000) <= last {
			c := s.KeepCoins(oldCoin)
			c.Split = true
			return &c
		}
	}
	return nil
}
