package core

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// This file holds the rule for a buy that was given up, because the exchange showed no trace of it. An
// overloaded exchange may execute or show such an order later still.
//
//   - The books remember the latest of these buys.
//   - If the exchange reports a fill after all, a command record adopts the buy as the open intent
//     again. Its outcome is then booked as any other.
//   - The position is then sold, with the reason LateBuy. No spec wants these coins any more, and
//     together with a newer position they would exceed the loss limits.

// maxLostBuys is how many lost buys the books remember. One signal can have that many.
const maxLostBuys = maxTries

// LostBuy is a buy that was given up, with its client order ID.
type LostBuy struct {
	ID string `json:"id"`
	Action
}

// rememberLostBuy notes a buy whose outcome has Lost.
func (s *State) rememberLostBuy(buy *Intent) {
	newest := s.LostBuys[max(len(s.LostBuys)+1-maxLostBuys, 0):]
	s.LostBuys = append(slices.Clone(newest), LostBuy{ID: buy.ID, Action: buy.Action})
}

// adoptLostBuy makes a lost buy the open intent again at the Unix time ms, unless another order is open.
func (s *State) adoptLostBuy(a *Adoption, ms int64) {
	i := slices.Index(s.LostBuys, LostBuy{ID: a.ID, Action: a.Action})
	if i < 0 || s.Open != nil {
		return
	}
	s.LostBuys = slices.Delete(slices.Clone(s.LostBuys), i, i+1)
	s.Open = &Intent{Action: a.Action, ID: a.ID, Tick: s.Tick}
	s.stopOut(breachOf(reason.LateBuy), ms)
}
