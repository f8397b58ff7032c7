package uniswapv2

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Query implements venue.Venue.
func (v *Venue) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if o.Side == core.Sell && o.Expires == 0 {
		return v.queryFallback(ctx, &o)
	}
	return v.query(ctx, &o, o.Resend)
}

// Cancel implements venue.Venue. A submitted transaction cannot be withdrawn, so Cancel only
// returns its status. The transaction expires at its deadline.
func (v *Venue) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	return v.query(ctx, &o, false)
}

// pending returns a status that leaves the intent open, because something is wrong. That includes a node
// that is unreachable, because the transaction can be looked up by its hash later.
func pending(format string, args ...any) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Pending, Reason: fmt.Sprintf(format, args...)}
}

func ambiguous(err error) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Ambiguous, Reason: err.Error()}
}

func (v *Venue) query(ctx context.Context, o *venue.Order, resend bool) venue.OrderStatus {
	m, err := v.build(ctx, o)
	switch {
	case errors.Is(err, errOtherSettings):
		return ambiguous(err)
	case errors.Is(err, errImpossible):
		return venue.OrderStatus{Result: core.NotFound, Reason: "never sent: " + err.Error()}
	case err != nil:
		return pending("%v", err)
	}
	return v.orderStatus(ctx, o, m, resend)
}

// nodeFailed is pending for a failed request, which it keeps for Obstacles.
func (v *Venue) nodeFailed(err error) venue.OrderStatus {
	v.nodeErr = err
	return pending("%v", err)
}

// orderStatus returns the status of the order whose first transaction is m.
func (v *Venue) orderStatus(ctx context.Context, o *venue.Order, m *orderTx, resend bool) venue.OrderStatus {
	var (
		chain, nonce hexutil.Uint64
		found        receipts
		head         *evm.Head
	)
	all, err := v.offersOf(o, m)
	if err != nil {
		return ambiguous(err)
	}
	calls := append(found.calls(all), evm.ChainIDCall(&chain), v.nonceCall(evm.Latest, &nonce),
		evm.HeadCall(evm.Latest, &head))
	if err := v.client.Do(ctx, calls...); err != nil {
		return v.nodeFailed(err)
	}
	if err := v.rightChain(chain); err != nil {
		return v.nodeFailed(err)
	}
	if head == nil {
		return v.nodeFailed(errors.New("the node has no newest block"))
	}
	v.nodeErr = nil
	var status venue.OrderStatus
	if i := found.mined(); i >= 0 {
		status = v.mined(ctx, o, all[i], found[i], head)
	} else {
		status = v.missing(ctx, o, all, head, uint64(nonce), resend)
	}
	// A node that has stalled would otherwise show a healthy wait for ever.
	if err := v.current(head); err != nil && status.Result == core.Pending {
		return v.nodeFailed(err)
	}
	return status
}

func receiptCall(hash common.Hash, into **receipt) *evm.Call {
	return &evm.Call{Method: "eth_getTransactionReceipt", Args: []any{hash}, Result: into}
}

// mined returns the status of an order with a receipt: its outcome, once the receipt is final.
func (v *Venue) mined(ctx context.Context, o *venue.Order, m *orderTx, r *receipt, head *evm.Head) venue.OrderStatus {
	succeeded := r.Status == 1
	exposed := o.Side == core.Buy && succeeded || o.Side == core.Sell && !succeeded
	final, ok := v.final(head, exposed)
	confirmed := ok && uint64(r.BlockNumber) <= final
	if !confirmed && (o.Side != core.Sell || succeeded || !v.holdsOnly(ctx, o)) {
		tx := core.Transaction{Hash: m.tx.Hash().Hex(), State: core.TransactionReverted, Block: uint64(r.BlockNumber)}
		if succeeded {
			tx.State = core.TransactionMined
		}
		tx.Confirmations = uint64(max(head.Number, r.BlockNumber)-r.BlockNumber) + 1
		tx.Required = v.required(exposed)
		return venue.OrderStatus{Result: core.Pending, Transaction: tx}
	}
	var block *evm.Head
	if err := v.client.Do(ctx, evm.HeadCall(evm.Tag(uint64(r.BlockNumber)), &block)); err != nil {
		return v.nodeFailed(err)
	}
	if block == nil || block.Hash != r.BlockHash {
		return pending("its block %d was replaced", r.BlockNumber)
	}
	late, err := v.abandonedReceipts(ctx)
	if err != nil {
		return v.nodeFailed(err)
	}
	late = slices.DeleteFunc(late, func(other *receipt) bool { return other.TxHash == r.TxHash })
	gas, err := v.gas(ctx, o, append(late, r))
	if err != nil {
		return v.nodeFailed(err)
	}
	v.next = max(v.next, m.nonce+1)
	v.wallet = nil
	v.revertedSale = nil
	if o.Side == core.Sell && !succeeded {
		v.revertedSale = m.ticket
	}
	status := v.outcome(o, m, r, block)
	if status.Result.Final() {
		status.Gas = gas
		status.Chain.Receipt = v.market.forLedger(r)
	}
	return status
}

// outcome returns the result and the fill of a final receipt in that block. A swap that has missed its
// limit or its deadline ends as an order that meets no offer at an exchange does.
func (v *Venue) outcome(o *venue.Order, m *orderTx, r *receipt, block *evm.Head) venue.OrderStatus {
	switch {
	case r.Status != 1 && (o.Side == core.Burn || ranOutOfGas(m, r)):
		return venue.OrderStatus{Result: core.Rejected, Reason: v.whyReverted(m, r, block)}
	case r.Status != 1:
		return venue.OrderStatus{Result: core.Cancelled, Reason: v.whyReverted(m, r, block)}
	case o.Side == core.Burn:
		if err := v.market.burned(m, r); err != nil {
			return ambiguous(err)
		}
		return venue.OrderStatus{Result: core.Filled}
	}
	f, err := v.market.fill(o, m, r)
	if err != nil {
		return ambiguous(fmt.Errorf("transaction %s: %w", r.TxHash.Hex(), err))
	}
	status := venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{f}}
	if f.Qty < o.Qty {
		status.Result = core.Partial
		status.Reason = "the remainder is below the token's precision, or the token charges a transfer fee"
	}
	return status
}

// usedUp is the share of the gas limit, in percent, at or above which a revert is treated as out of
// gas.
const usedUp = 95

// ranOutOfGas allows for the 64th of the gas that is withheld from inner calls, and stays unused.
func ranOutOfGas(m *orderTx, r *receipt) bool { return uint64(r.GasUsed) >= m.gas/100*usedUp }

// whyReverted returns the reason for a revert. If it ran out of gas, it also raises the next gas
// limit.
func (v *Venue) whyReverted(m *orderTx, r *receipt, block *evm.Head) string {
	switch {
	case ranOutOfGas(m, r):
		v.need = min(max(v.need, 2*m.gas), maxGas)
		return fmt.Sprintf("reverted: it ran out of gas, %d of %d were used; the next has twice as much",
			r.GasUsed, m.gas)
	case m.deadline == 0:
		return "reverted: the token refused the burn"
	case uint64(block.Time) > m.deadline:
		return fmt.Sprintf("reverted: it was mined %d s after its deadline", uint64(block.Time)-m.deadline)
	}
	return "reverted: the price had moved beyond the limit, or the router rejected the swap"
}

// gas returns the gas cost of the receipts, in quote units. Without a configured price of the native coin
// it uses the order's reference price, or for a burn, which has none, the pool's spot price.
func (v *Venue) gas(ctx context.Context, o *venue.Order, all []*receipt) (fixed.Value, error) {
	sum := new(big.Int)
	for _, r := range all {
		cost, err := r.cost()
		if err != nil {
			return 0, err
		}
		sum.Add(sum, cost)
	}
	if price := cmp.Or(v.config.NativePrice, o.Reference); price > 0 {
		return inQuote(sum, price)
	}
	base, quote, err := v.reserves(ctx)
	if err != nil {
		return 0, err
	}
	spot, err := v.market.price(quote, base, 1, 1, fixed.Ceil)
	if err != nil {
		return 0, err
	}
	return inQuote(sum, spot)
}

// abandonedReceipts returns the receipts of the ledger's abandoned transactions. Each has reverted after
// its order ended, so its gas is booked with the next transaction.
func (v *Venue) abandonedReceipts(ctx context.Context) ([]*receipt, error) {
	hashes := v.booked().Abandoned.All()
	if len(hashes) == 0 {
		return nil, nil
	}
	found := make([]*receipt, len(hashes))
	var calls []*evm.Call
	for i, hash := range hashes {
		calls = append(calls, receiptCall(common.HexToHash(hash), &found[i]))
	}
	err := v.client.Do(ctx, calls...)
	return slices.DeleteFunc(found, func(r *receipt) bool { return r == nil }), err
}

// stuckAfter is for how many seconds of the chain's time a sale or a burn may wait before that is a fault.
// By then, each offer has had its chance.
const stuckAfter = (maxOffers + 1) * fairChance

// missing returns the status of an order without a receipt. nonce is the account's at head.
func (v *Venue) missing(
	ctx context.Context, o *venue.Order, all offers, head *evm.Head, nonce uint64, resend bool,
) venue.OrderStatus {
	m := all.due(head)
	// If the nonce is used and the coins are gone, the node may only lack the receipt.
	final, ok := v.final(head, o.Side == core.Sell && (nonce <= m.nonce || v.holds(ctx, m)))
	if !ok {
		return waitsForBlock(m)
	}
	var (
		then      *evm.Head
		nonceThen hexutil.Uint64
		again     receipts
		known     *struct{}
	)
	calls := append(again.calls(all), evm.HeadCall(evm.Tag(final), &then), v.nonceCall(evm.Tag(final), &nonceThen),
		transactionCall(m.tx.Hash(), &known))
	if err := v.client.Do(ctx, calls...); err != nil {
		return v.nodeFailed(err)
	}
	spent := uint64(nonceThen) > m.nonce
	switch {
	case then == nil || again.mined() >= 0: // The chain has advanced during the query.
		return waitsForBlock(m)
	case spent || m.expiredAt(then):
		v.remember(m) // An earlier process may have sent it, and the next order must outbid it.
		return v.lapsed(ctx, o, all, final, spent)
	case nonce > m.nonce:
		return pending("the wallet has used its nonce %d, and the node has no receipt of it", m.nonce)
	case m.expiredAt(head):
		status := waitsForBlock(m)
		status.Transaction.State = core.TransactionExpired
		return status
	}
	status := waitsForBlock(m)
	// A private node shows no waiting transaction, so it gets the same one again.
	if known == nil && resend && o.Side != core.Buy {
		if sent := v.send(ctx, o, m); sent.Result != core.Pending {
			status.Reason = "it could not be sent again: " + sent.Reason
		}
	}
	if o.Side != core.Buy && uint64(head.Time) >= m.time+stuckAfter && status.Reason == "" && head.BaseFee != nil {
		status.Reason = fmt.Sprintf("no block takes its offer of %s gwei with a tip of %s, at a base fee of %s",
			inGwei(m.price), inGwei(m.tip), inGwei(head.BaseFee.ToInt()))
		if v.limitedByBalance(m.ticket) {
			status.Reason += "; the wallet has too little gas to offer more"
		}
	}
	return status
}

// expiredAt reports whether a block is past the deadline, so that no later block can execute the swap.
func (m *orderTx) expiredAt(block *evm.Head) bool {
	return m.deadline != 0 && uint64(block.Time) > m.deadline
}

// holds reports whether the wallet is known to have what the transaction spends.
func (v *Venue) holds(ctx context.Context, m *orderTx) bool {
	read := evm.ContractCall(m.spends, evm.BalanceOf, v.market.account)
	_ = v.client.Do(ctx, &read.Call) // Uint has the error
	held, err := read.Uint()
	return err == nil && !lacks(held, m.maxIn)
}

// lapsed returns the status of an order that can no longer be executed. spent is true if its nonce is
// used. A node may know of a block before it has the block's receipts. So lapsed also queries the
// transfers that the order would have made.
func (v *Venue) lapsed(ctx context.Context, o *venue.Order, all offers, final uint64, spent bool) venue.OrderStatus {
	m := all[0]
	moved, err := v.moved(ctx, all, final)
	switch {
	case err != nil:
		return v.nodeFailed(err)
	case moved:
		return pending("the node has its transfers and not its receipt")
	}
	delete(v.looked, m.tx.Hash())
	status := venue.OrderStatus{Result: core.NotFound, Reason: "no block took it before its deadline"}
	if spent {
		status = v.displaced(ctx, o, m)
	}
	// Even if the nonce is used, an offer may have reverted in a block whose receipts the node still lacks.
	if status.Result.Final() && status.Chain.Receipt.Tx == "" {
		status.Chain.Abandoned = all.hashes()
	}
	// The next try follows at once. NotFound would start a quarantine, as for an exchange that lost an order.
	if o.Side == core.Sell && status.Result == core.NotFound && !status.Replay {
		status.Result = core.Cancelled
	}
	return status
}

// displaced returns the status of an order whose nonce another transaction has used. Unless that is an
// abandoned one of ours, another client is using the account.
func (v *Venue) displaced(ctx context.Context, o *venue.Order, m *orderTx) venue.OrderStatus {
	late, err := v.abandonedReceipts(ctx)
	if err != nil {
		return v.nodeFailed(err)
	}
	v.next = max(v.next, m.nonce+1)
	status := venue.OrderStatus{Result: core.NotFound}
	status.Reason = fmt.Sprintf("another transaction used its nonce %d", m.nonce)
	ours := slices.IndexFunc(late, func(r *receipt) bool { return uint64(r.BlockNumber) > m.block })
	if ours < 0 {
		status.Replay = true
		return status
	}
	if status.Gas, err = v.gas(ctx, o, late); err != nil {
		return v.nodeFailed(err)
	}
	status.Chain.Receipt = v.market.forLedger(late[ours])
	return status
}

// logsAtOnce is the block range of one log query. If the node rejects it, a tenth of the range is
// tried.
const logsAtOnce = 1_000

// moved reports whether an offer has transferred tokens out of the account, in any block from its
// creation up to final. An interrupted scan resumes at the next call.
func (v *Venue) moved(ctx context.Context, all offers, final uint64) (bool, error) {
	m := all[0]
	hash := m.tx.Hash()
	found := false
	err := v.transfers(ctx, m.spends, max(m.block, v.looked[hash]), final,
		func(tx common.Hash) { found = found || all.has(tx) }, func(next uint64) {
			if !found {
				v.looked[hash] = next
			}
		})
	return found, err
}

// transfers calls each for every transaction in these blocks that spent the token from the account.
// After each batch it calls upTo with the block at which to resume.
func (v *Venue) transfers(ctx context.Context, token common.Address, from, final uint64, each func(tx common.Hash),
	upTo func(next uint64)) error {
	for span := uint64(logsAtOnce); from <= final; {
		to := min(from+span-1, final)
		var logs []logEntry
		err := v.client.Do(ctx, v.paymentsCall(token, from, to, &logs))
		if evm.Refused(err) && span > 1 {
			span /= 10
			continue
		}
		if err != nil {
			return err
		}
		for _, l := range logs {
			each(l.TxHash)
		}
		from = to + 1
		upTo(from)
	}
	return nil
}

// paymentsCall lists the transfers of the token from the account in these blocks.
func (v *Venue) paymentsCall(token common.Address, from, to uint64, into *[]logEntry) *evm.Call {
	return &evm.Call{Method: "eth_getLogs", Result: into, Args: []any{map[string]any{
		"fromBlock": evm.Tag(from), "toBlock": evm.Tag(to), "address": token,
		"topics": []common.Hash{transferTopic, common.BytesToHash(v.market.account[:])},
	}}}
}
