package uniswapv2

import (
	"context"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for when an outcome is final, and the check that it has stayed so.
//
// An open order blocks the stop. So an outcome that leaves coins in the wallet, which is a filled buy or
// a failed sale, needs only exposedConfirmations. Any other outcome waits for the configured number,
// because nothing is at risk meanwhile. A sale must not be booked sooner: if a reorganisation undid it,
// the agent would buy a second position.
//
// A sale that has reverted is booked at once, so that the next one reaches the next block. A
// reorganisation could then execute both, or make the agent take other coins for its position. So this
// applies only if the wallet holds nothing of the token but the coins of that sale.

const exposedConfirmations = 2

// required returns the confirmations that an outcome needs. exposed is true if it leaves coins in the
// wallet.
func (v *Venue) required(exposed bool) uint64 {
	if exposed {
		return min(uint64(v.config.Confirmations), exposedConfirmations)
	}
	return uint64(v.config.Confirmations)
}

// final returns the newest block that has the required confirmations, or false if there is none yet.
func (v *Venue) final(head *evm.Head, exposed bool) (uint64, bool) {
	depth := v.required(exposed) - 1
	return uint64(head.Number) - depth, uint64(head.Number) >= depth
}

// holdsOnly reports whether the wallet is known to hold exactly the coins of the sale. It ignores amounts
// that are too small for the books, because no order can sell those.
func (v *Venue) holdsOnly(ctx context.Context, sale *venue.Order) bool {
	read := evm.ContractCall(v.market.base, evm.BalanceOf, v.market.account)
	_ = v.client.Do(ctx, &read.Call) // Uint has the error
	units, err := read.Uint()
	if err != nil {
		return false
	}
	held, err := evm.FromUnits(units, v.market.baseDecimals, fixed.Floor)
	return err == nil && held == sale.Qty
}

// Follow implements venue.Chain.
func (v *Venue) Follow(booked func() core.ChainState, hasPosition func() bool) {
	v.booked = booked
	v.hasPosition = hasPosition
}

// forLedger returns what the ledger keeps of a receipt.
func (m *market) forLedger(r *receipt) core.Receipt {
	return core.Receipt{
		Tx:        r.TxHash.Hex(),
		Block:     uint64(r.BlockNumber),
		BlockHash: r.BlockHash.Hex(),
		Base:      r.gained(m.base, m.account).String(),
		Quote:     r.gained(m.quote, m.account).String(),
	}
}

// returnBlocks is how many blocks after its first one an undone buy or revert may take to be mined again.
const returnBlocks = 5

// Reorganized implements venue.Chain. Only a replaced block counts, because a node that lags or prunes
// may lack the receipt.
func (v *Venue) Reorganized(ctx context.Context) string {
	was := v.booked().Receipt
	if was.Tx == "" {
		return ""
	}
	if v.minedAgain.Tx == was.Tx {
		was = v.minedAgain
	}
	var (
		chain hexutil.Uint64
		block *evm.Head
		found *receipt
		head  *evm.Head
		waits *struct{}
	)
	err := v.client.Do(ctx, evm.HeadCall(evm.Tag(was.Block), &block))
	if err != nil || block == nil || block.Hash.Hex() == was.BlockHash {
		return ""
	}
	hash := common.HexToHash(was.Tx)
	err = v.client.Do(ctx, evm.ChainIDCall(&chain), receiptCall(hash, &found), evm.HeadCall(evm.Latest, &head),
		transactionCall(hash, &waits))
	if err != nil || v.rightChain(chain) != nil || head == nil {
		return ""
	}
	// A buy and a revert are booked early, and a node puts them back into its mempool. An undone sale gets
	// no such time, because the agent could buy again meanwhile.
	bought := was.Base != "0" && !strings.HasPrefix(was.Base, "-")
	reverted := was.Base == "0" && was.Quote == "0"
	mayReturn := (bought || reverted) && waits != nil && uint64(head.Number) <= was.Block+returnBlocks
	if found == nil && mayReturn {
		return ""
	}
	if found == nil {
		return fmt.Sprintf("transaction %s is no longer in block %d", was.Tx, was.Block)
	}
	now := v.market.forLedger(found)
	if now.Base != was.Base || now.Quote != was.Quote {
		return fmt.Sprintf("transaction %s was mined again in block %d, with other amounts", was.Tx, now.Block)
	}
	v.minedAgain = now
	return ""
}
