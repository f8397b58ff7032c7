package uniswapv2

import (
	"context"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for a ledger that lacks swaps, as an old copy does. Each tick records a ticket, and
// so the wallet's nonce at some block. The ledger also accounts for the nonces of its own later orders.
//
// If the wallet's nonce is no higher, nothing is missing. That is the usual case, and it needs no search.
// Otherwise the wallet's payments since that block are searched for a swap as an agent makes it. So an
// approval or a transfer by the owner changes nothing. If the node can't complete the search, the
// transactions count as swaps.
//
// A new ledger searches the last venue.LookBack. If the node can't do that, it pauses unless the wallet looks
// unused, because most nodes limit such a search, and every first start would pause.

// approvals is how many transactions a wallet has sent before its first buy: one approval for each token.
const approvals = 2

// UnrecordedSince implements venue.Chain.
func (v *Venue) UnrecordedSince(ctx context.Context, seen venue.Seen) (found venue.UnrecordedSwaps, ok bool) {
	w := v.wallet
	switch {
	case w == nil:
		return found, false
	case seen.Ticket == "":
		return v.earlierSwaps(ctx, w), true
	}
	last, err := parseTicket(seen.Ticket)
	if err != nil || last.venue != v.market.fingerprint() { // The ticket may be of another wallet.
		return found, true
	}
	next := max(last.nonce, nonceAfter(seen.Open))
	booked := v.booked().Receipt
	if w.nonce > next && booked.Block > last.block {
		// If the node lacks this transaction, the search still begins after it.
		if tx, err := v.sentTx(ctx, common.HexToHash(booked.Tx)); err == nil {
			next = max(next, uint64(tx.Nonce)+1)
		}
	}
	from := max(last.block, booked.Block) + 1
	if w.nonce <= next {
		return found, true
	}
	search := swapSearch{from: from, to: uint64(w.head.Number), splits: true, matches: func(tx *sentTx) bool {
		return uint64(tx.Nonce) >= next && tx.isSwap() && !v.isExit(tx, seen.Exit)
	}}
	return v.findSwaps(ctx, search), true
}

// earlierSwaps is UnrecordedSince for a new ledger.
func (v *Venue) earlierSwaps(ctx context.Context, w *wallet) venue.UnrecordedSwaps {
	if w.nonce == 0 {
		return venue.UnrecordedSwaps{}
	}
	head := uint64(w.head.Number)
	blocks := uint64(venue.LookBack / max(v.blockTime, time.Millisecond))
	used := w.nonce > approvals || w.base.Sign() > 0
	search := swapSearch{from: head - min(blocks, head) + 1, to: head, splits: used, matches: (*sentTx).isSwap}
	found := v.findSwaps(ctx, search)
	if !used && len(found.Executions) == 0 {
		return venue.UnrecordedSwaps{}
	}
	return found
}

// nonceAfter returns the first nonce that an open order does not account for, or 0 if open is nil. A buy
// accounts for two, because a fallback exit follows it if its outcome can't be recorded.
func nonceAfter(open *core.Intent) uint64 {
	if open == nil {
		return 0
	}
	t, err := parseTicket(open.ResendToken)
	switch {
	case err != nil:
		return 0
	case open.Side == core.Buy:
		return t.nonce + 2
	}
	return t.nonce + 1
}

// sentTx returns a transaction. It fails if the node does not know it.
func (v *Venue) sentTx(ctx context.Context, hash common.Hash) (tx *sentTx, err error) {
	err = v.client.Do(ctx, &evm.Call{Method: "eth_getTransactionByHash", Args: []any{hash}, Result: &tx})
	if err == nil && tx == nil {
		err = errNotIndexed
	}
	return tx, err
}

// isSwap reports whether the transaction calls a method with which an agent buys or sells.
func (tx *sentTx) isSwap() bool {
	_, notBuy := buyMethod.Arguments(tx.Input)
	_, notSale := sellMethod.Arguments(tx.Input)
	return notBuy == nil || notSale == nil
}

// isExit reports whether the transaction is the fallback exit, which may be nil. Startup reconciliation
// books that one.
func (v *Venue) isExit(tx *sentTx, exit *core.FallbackExit) bool {
	if exit == nil {
		return false
	}
	t, err := parseTicket(exit.ResendToken)
	if err != nil {
		return false
	}
	_, is := v.exitIn(&venue.Order{}, t, *tx)
	return is
}
