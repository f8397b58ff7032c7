package execution

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// SetPrice gives a simulated venue the market's bid, and how far the ask is above it. A bid of 0 is
// unknown.
func (e *Executor) SetPrice(bid, spread fixed.Value) {
	if v, ok := e.Venue.(venue.Simulator); ok {
		v.SetPrice(bid, bid+spread)
	}
}

// SetOwnBid is venue.Simulator.SetOwnBid, and does nothing at a real venue.
func (e *Executor) SetOwnBid(bid fixed.Value) {
	if v, ok := e.Venue.(venue.Simulator); ok {
		v.SetOwnBid(bid)
	}
}

// simulatedLatency returns how long a simulated venue takes for an order. It is 0 at a real venue.
func (e *Executor) simulatedLatency() time.Duration {
	if _, ok := e.Venue.(venue.Simulator); ok {
		return e.PaperLatency
	}
	return 0
}

// UpdateGap brings an account that was read before SetPrice up to date. A tick reads the account and the prices
// together, so it would otherwise learn of a gap's start and end one reading late.
func (e *Executor) UpdateGap(a *core.Account) {
	v, ok := e.Venue.(venue.Simulator)
	if !ok {
		return
	}
	if gap := v.Gap(); gap != a.Gap {
		a.Gap = gap
		a.SellsRejected = gap.RefusesSells()
	}
}

// CatchingUp is venue.Simulator.CatchingUp, and false at a real venue.
func (e *Executor) CatchingUp() bool {
	v, ok := e.Venue.(venue.Simulator)
	return ok && v.CatchingUp()
}
