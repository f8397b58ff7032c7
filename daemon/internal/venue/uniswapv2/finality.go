package uniswapv2

import (
	"context"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// This file holds the rule for when an outcome is final, and the check that it has stayed so.
//
// An open order blocks the stop. So an outcome that leaves coins in the wallet, which is a filled buy or
// a failed sale, needs only exposedConfirmations. Any other outcome waits for the configured number,
// because nothing is at risk meanwhile. A sale must not be booked sooner: if a reorganisation undid it,
// the agent would buy a second position.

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

// returnBlocks is how many blocks after its first one an undone buy may take to be mined again.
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
	// A buy is booked early, and a node puts it back into its mempool. An undone sale gets no such time,
	// because the agent could buy again meanwhile.
	bought := was.Base != "0" && !strings.HasPrefix(was.Base, "-")
	if found == nil && waits != nil && bought && uint64(head.Number) <= was.Block+returnBlocks {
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
