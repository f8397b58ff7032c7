package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the rules for the limit of a sale to a liquidity pool. A pool pays more than the
// market when its quote token has lost its peg, because the sources still quote dollars.
//
//   - The limit of an exit's first sale is the pool's bid less the slippage, if that is higher. Anyone
//     who trades ahead of a swap can take all that lies above its limit.
//   - Every retry has the market's limit. So an attacker who raises the pool makes only one sale fail.
//   - The pool's bid widens the price band of every sale, so that an honest fill is booked as it is.
//
// A swap executes only in the next block. In a steady fall, a limit that suits the present price
// would make it revert, and the same would happen to every retry.
//
//   - The stop's floor is no limit if the price will be below it by then. The slippage still is.
//   - A retry also accepts the price that is expected by then, if the slippage is too small for that.
//     Only the sources measure the fall, so an attacker who moves the pool can't lower this limit.

// expectedFall returns how much the price is expected to lose until a sale executes.
func (s *State) expectedFall(r Reading) fixed.Value {
	if s.sourcesUntrusted() {
		return 0
	}
	return max(r.Fall, 0)
}

// mostPoolPremiumBps is how far a pool's bid can raise the basis of the price band. The node reports
// both that bid and the fill, so without a bound it could invent any profit, and have it burned.
const mostPoolPremiumBps = 2000

// poolLimit returns the limit that the pool's bid sets for the next sale, or 0 if it sets none.
func (s *State) poolLimit(p *Params, r Reading, market fixed.Value, slippageBps int64) fixed.Value {
	if !p.Pool || s.SellTried {
		return 0
	}
	limit := below(r.Bid, slippageBps)
	// A pool follows a sudden fall only in the next block. A limit from its old price would make the
	// first sale of every crash revert.
	if marketFell := market < below(r.RecentHigh, slippageBps); marketFell && limit <= r.RecentHigh {
		return 0
	}
	return limit
}

// withPoolPremium returns the basis of a sale's price band, given the one that other venues have.
func (p *Params) withPoolPremium(basis, bid fixed.Value) fixed.Value {
	most, err := guard.LimitAbove(basis, mostPoolPremiumBps)
	if !p.Pool || err != nil {
		return basis
	}
	return max(basis, min(bid, most))
}
