package uniswapv2

import (
	"cmp"
	"context"
	"errors"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file reads the wallet's past swaps. It goes back from the newest block, so that a search that runs out of
// time has at least the swaps that matter for the daily limit.

// swapSearch selects transactions that have spent one of the two tokens from the wallet.
type swapSearch struct {
	// from and to are the first and the last block.
	from, to uint64
	// splits allows many requests, if the node refuses to search all blocks at once.
	splits  bool
	matches func(*sentTx) bool
}

// minedTx is a transaction with its receipt and its block. Each is nil if the node lacks it.
type minedTx struct {
	tx      *sentTx
	receipt *receipt
	block   *evm.Head
}

// findSwaps returns the transactions that match, as far as the node has shown them when ctx ends.
func (v *Venue) findSwaps(ctx context.Context, s swapSearch) (found venue.UnrecordedSwaps) {
	var swaps []minedTx
	err := v.eachPayment(ctx, s, func(m minedTx) {
		if s.matches(m.tx) {
			swaps = append(swaps, m)
		}
	})
	slices.SortFunc(swaps, func(a, b minedTx) int { return cmp.Compare(a.tx.Nonce, b.tx.Nonce) })
	for _, m := range swaps {
		found.Block = cmp.Or(found.Block, uint64(m.receipt.BlockNumber))
		x, unreadable := v.executionOf(m)
		if err = cmp.Or(err, unreadable); unreadable == nil && x.Qty > 0 {
			found.Executions = append(found.Executions, x)
		}
	}
	if err != nil {
		found.Block = s.from
		found.Partial = true
	}
	return found
}

// transactionsAtOnce is how many transactions one batch of requests reads.
const transactionsAtOnce = 25

// eachPayment calls each once for every transaction of the search's blocks that has spent one of the tokens.
func (v *Venue) eachPayment(ctx context.Context, s swapSearch, each func(minedTx)) error {
	span := s.to + 1
	for end := s.to + 1; end > s.from; {
		span = min(span, end-s.from)
		var buys, sales []logEntry
		err := v.client.Do(ctx, v.paymentsCall(v.market.quote, end-span, end-1, &buys),
			v.paymentsCall(v.market.base, end-span, end-1, &sales))
		if evm.Refused(err) && s.splits && span > 1 {
			span = max(span/10, 1)
			continue
		}
		if err != nil {
			return err
		}
		for hashes := range slices.Chunk(newestFirst(append(buys, sales...)), transactionsAtOnce) {
			all, err := v.readMined(ctx, hashes)
			if err != nil {
				return err
			}
			for _, m := range all {
				each(m)
			}
		}
		end -= span
	}
	return nil
}

// newestFirst returns the transactions of the logs, each once.
func newestFirst(logs []logEntry) (hashes []common.Hash) {
	slices.SortFunc(logs, func(a, b logEntry) int {
		return cmp.Or(cmp.Compare(b.BlockNumber, a.BlockNumber), a.TxHash.Cmp(b.TxHash))
	})
	for _, l := range logs {
		hashes = append(hashes, l.TxHash)
	}
	return slices.Compact(hashes)
}

var errNotIndexed = errors.New("the node lacks the transaction")

// readMined returns the transactions. It fails unless the node has all of each.
func (v *Venue) readMined(ctx context.Context, hashes []common.Hash) ([]minedTx, error) {
	all := make([]minedTx, len(hashes))
	var calls, blockCalls []*evm.Call
	for i, hash := range hashes {
		calls = append(calls, receiptCall(hash, &all[i].receipt),
			&evm.Call{Method: "eth_getTransactionByHash", Args: []any{hash}, Result: &all[i].tx})
	}
	if err := v.client.Do(ctx, calls...); err != nil {
		return nil, err
	}
	for i, m := range all {
		if m.tx == nil || m.receipt == nil {
			return nil, errNotIndexed
		}
		blockCalls = append(blockCalls, evm.HeadCall(evm.Tag(uint64(m.receipt.BlockNumber)), &all[i].block))
	}
	err := v.client.Do(ctx, blockCalls...)
	if err == nil && slices.ContainsFunc(all, func(m minedTx) bool { return m.block == nil }) {
		err = errNotIndexed
	}
	return all, err
}

// executionOf returns what a swap has traded. Its Qty is 0 unless it has exchanged one of the two tokens for the
// other.
func (v *Venue) executionOf(m minedTx) (venue.Execution, error) {
	base := m.receipt.gained(v.market.base, v.market.account)
	quote := m.receipt.gained(v.market.quote, v.market.account)
	if base.Sign()*quote.Sign() >= 0 {
		return venue.Execution{}, nil
	}
	qty, qtyErr := evm.FromUnits(new(big.Int).Abs(base), v.market.baseDecimals, fixed.Floor)
	cash, cashErr := evm.FromUnits(new(big.Int).Abs(quote), v.market.quoteDecimals, fixed.Floor)
	native, costErr := m.receipt.cost()
	if err := errors.Join(qtyErr, cashErr, costErr); err != nil || qty == 0 {
		return venue.Execution{}, err
	}
	price, priceErr := cash.Div(qty, fixed.Ceil)
	gas, gasErr := inQuote(native, cmp.Or(v.config.NativePrice, price))
	x := venue.Execution{MS: int64(m.block.Time) * 1000, Side: core.Buy, Qty: qty}
	if base.Sign() < 0 {
		x.Side = core.Sell
		gas = -gas
	}
	var err error
	x.Cash, err = cash.Add(gas)
	return x, errors.Join(priceErr, gasErr, err)
}
