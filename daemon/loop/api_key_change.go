package loop

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// This file ties a trade to its account. venue/spot/api_key_change.go has the rule for a changed API key.

// lastFill identifies the account on which the agent last traded.
type lastFill struct {
	// id is the client order ID of the last order that had a fill.
	id string
	// key is the digest of the API key with which that fill was read, or "" if that is unknown.
	key string
}

// checkKeys makes the venue check each API key that is not known to be of the trade's account. last is
// the previous boot record, or nil. A position does not rely on that record's key, because the previous
// process may have run with the same wrong key.
func (l *Loop) checkKeys(v venue.Venue, last *core.Boot) {
	checker, ok := v.(venue.KeyChecker)
	if !ok || l.KeyDigest == nil {
		return
	}
	proven := l.lastFill.key
	if l.state.Position.Qty == 0 && last != nil { // an open buy may never have reached the account
		proven = last.KeyDigest
	}
	checker.CheckKeys(venue.KeyCheck{Proven: proven, Current: l.KeyDigest, Orders: l.ordersOfTrade})
}

// ordersOfTrade returns the IDs of the orders by which the trade's account is recognized, beginning
// with the one that is the cheapest to find. There are none between two trades.
func (l *Loop) ordersOfTrade() (ids []string) {
	open := l.state.Open
	if open == nil && l.state.Position.Qty == 0 {
		return nil
	}
	if l.lastFill.id != "" {
		ids = append(ids, l.lastFill.id)
	}
	if open != nil {
		ids = append(ids, open.ID)
	}
	if l.state.Protected() {
		slices.Reverse(ids)
	}
	return ids
}

// noteFill remembers the account of an outcome that has fills, and adds its key to the outcome.
func (l *Loop) noteFill(out *core.Outcome) {
	if checker, ok := l.Executor.Venue.(venue.KeyChecker); ok {
		out.Key = checker.ProvenKey()
	}
	l.lastFill = lastFill{id: out.ID, key: out.Key}
}
