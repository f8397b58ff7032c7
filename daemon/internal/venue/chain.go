package venue

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Chain is a venue whose orders are transactions in blocks.
type Chain interface {
	// Follow lets the venue read the ledger, which it does only within its own methods. booked returns
	// the earlier transactions. hasPosition reports whether the agent holds coins or is buying them, so that
	// its next order is a sale. The wallet can't show that, because anyone can send coins to it.
	Follow(booked func() core.ChainState, hasPosition func() bool)
	// Reorganized describes how the chain has undone or changed the last booked transaction. It returns
	// "" if the transaction stands, or if the node can't tell.
	Reorganized(ctx context.Context) string
	// UnrecordedSince returns the wallet's swaps that the ledger lacks. It uses the wallet as it was last read,
	// and ok is false if that read has failed.
	UnrecordedSince(ctx context.Context, seen Seen) (found UnrecordedSwaps, ok bool)
	// BlockTime returns the average time between blocks, or 0 while that is unknown. It makes no request.
	BlockTime() time.Duration
	// CheckWallet brings Obstacles up to date. held is the position in base units, or 0.
	CheckWallet(ctx context.Context, held fixed.Value)
	// Obstacles returns what would prevent the sale of held, or the next buy if held is 0, according
	// to the latest responses. It makes no request.
	Obstacles(held fixed.Value) Obstacles
}

// Seen is what a ledger knows of its wallet's transactions, besides the booked ones.
type Seen struct {
	// Ticket is the resend token of a recent tick. It is "" for a new ledger, which lacks every swap.
	Ticket string
	// Open is the open order and Exit the fallback exit. Each may be nil.
	Open *core.Intent
	Exit *core.FallbackExit
}

// UnrecordedSwaps are the swaps of a wallet that a ledger lacks.
type UnrecordedSwaps struct {
	// Block is the first block that may have one, or 0 if there are none.
	Block uint64
	// Executions has those between the agent's two tokens, oldest first. Their Cash includes the pool's fee
	// and the gas.
	Executions []Execution
	// Partial is true if the node has not completed the search.
	Partial bool
}

// Obstacles describes each thing that would prevent a swap, or has "" for it. Amounts are in gwei and in
// whole tokens, and no text quotes the node.
type Obstacles struct {
	// Node is why the node does not serve the agent. NodeFor is how long it has had no new block, if that is
	// the reason.
	Node    string
	NodeFor time.Duration
	// Unread is true if the wallet's present state is unknown. The fields below are then empty,
	// which does not mean that their obstacles have ended.
	Unread bool
	// GasPrice is set while the base fee is above the configured maximum.
	GasPrice string
	// GasBalance is set if the wallet has too little of the native coin.
	GasBalance string
	// Allowance is set if the router may spend too little of a token.
	Allowance string
	// Coins is set if the wallet holds less than the position.
	Coins string
	// Revert is why a sale would fail at any price, if nothing above explains that.
	Revert string
}

// ChainFacts is the part of Facts that only a chain has.
type ChainFacts struct {
	// BlockTime is the average time between the latest blocks.
	BlockTime time.Duration
	// GasPrice is as in Obstacles.
	GasPrice string
	// Spot is the pool's price, and Ask the average price of the whole probe. Both are without the
	// pool's fee. Ask is 0 if the pool is too small for the probe, or if there is no probe.
	Spot, Ask fixed.Value
	// SwapCost is what the probe's gas costs now, and MaxSwapCost what it costs at its fee cap. Both are
	// in quote units, and 0 if the node could not simulate the probe.
	SwapCost, MaxSwapCost fixed.Value
	// Burn is why a burn would fail, or "".
	Burn Fact[string]
	// BurnsItself is true if a burn calls the quote token's own function, for lack of a burn address.
	BurnsItself bool
}
