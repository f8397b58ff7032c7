package loop

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file ties a trade to its account. spot.Venue.CheckKeys has the rule for a changed API key.

// tradeAccount identifies the account on which the agent last traded.
type tradeAccount struct {
	state *core.State
	// lastFilled is the client order ID of the last order that had a fill.
	lastFilled string
	// key is the digest of the API key with which that fill was read, or "" if that is unknown.
	key string
}

// checkKeys makes the venue check each API key that is not known to be of the trade's account. last is
// the previous boot record, or nil. A position does not rely on that record's key, because the previous
// process may have run with the same wrong key. current is Deps.KeyDigest.
func (a *tradeAccount) checkKeys(v venue.Venue, current func() string, last *core.Boot) {
	checker, ok := v.(venue.KeyChecker)
	if !ok || current == nil {
		return
	}
	proven := a.key
	if a.state.Position.Qty == 0 && last != nil { // an open buy may never have reached the account
		proven = last.KeyDigest
	}
	checker.CheckKeys(venue.KeyCheck{Proven: proven, Current: current, Orders: a.ordersOfTrade})
}

// ordersOfTrade returns the IDs of the orders by which the trade's account is recognized, beginning
// with the one that is the cheapest to find. There are none between two trades.
func (a *tradeAccount) ordersOfTrade() (ids []string) {
	open := a.state.Open
	if open == nil && a.state.Position.Qty == 0 {
		return nil
	}
	if a.lastFilled != "" {
		ids = append(ids, a.lastFilled)
	}
	if open != nil {
		ids = append(ids, open.ID)
	}
	if a.state.Protected() {
		slices.Reverse(ids)
	}
	return ids
}

// noteFill remembers the account of an outcome that has fills, and adds its key to the outcome.
func (a *tradeAccount) noteFill(v venue.Venue, out *core.Outcome) {
	if checker, ok := v.(venue.KeyChecker); ok {
		out.Key = checker.ProvenKey()
	}
	a.lastFilled = out.ID
	a.key = out.Key
}
