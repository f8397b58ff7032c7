package uniswapv2

import (
	"context"
	"errors"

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

// UnrecordedSince implements venue.Chain.
func (v *Venue) UnrecordedSince(ctx context.Context, seen venue.Seen) (block uint64, ok bool) {
	w := v.wallet
	if w == nil {
		return 0, false
	}
	last, err := parseTicket(seen.Ticket)
	if err != nil || last.venue != v.market.fingerprint() { // The ticket may be of another wallet.
		return 0, true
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
		return 0, true
	}
	isUnrecorded := func(tx *sentTx) bool {
		return uint64(tx.Nonce) >= next && tx.isSwap() && !v.isExit(tx, seen.Exit)
	}
	for _, token := range []common.Address{v.market.quote, v.market.base} {
		if found, err := v.hasPaid(ctx, token, from, uint64(w.head.Number), isUnrecorded); found || err != nil {
			return from, true
		}
	}
	return 0, true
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

// hasPaid reports whether a matching transaction in these blocks has spent the token from the account.
func (v *Venue) hasPaid(
	ctx context.Context, token common.Address, from, to uint64, matches func(*sentTx) bool,
) (bool, error) {
	var hashes []common.Hash
	err := v.transfers(ctx, token, from, to, func(tx common.Hash) { hashes = append(hashes, tx) }, func(uint64) {})
	if err != nil {
		return false, err
	}
	for _, hash := range hashes {
		if tx, err := v.sentTx(ctx, hash); err != nil || matches(tx) {
			return err == nil, err
		}
	}
	return false, nil
}

// sentTx returns a transaction. It fails if the node does not know it.
func (v *Venue) sentTx(ctx context.Context, hash common.Hash) (tx *sentTx, err error) {
	err = v.client.Do(ctx, &evm.Call{Method: "eth_getTransactionByHash", Args: []any{hash}, Result: &tx})
	if err == nil && tx == nil {
		err = errors.New("the node lacks the transaction")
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
