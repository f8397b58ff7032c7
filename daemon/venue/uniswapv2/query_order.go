package uniswapv2

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/venue"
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

// pending returns a status that leaves the intent open. It is also used if the node is unreachable:
// the transaction can be looked up by its hash later, and Account reports the outage.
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

// orderStatus returns the status of the order's transaction.
func (v *Venue) orderStatus(ctx context.Context, o *venue.Order, m *orderTx, resend bool) venue.OrderStatus {
	var (
		chain, nonce hexutil.Uint64
		found        *receipt
		head         *evm.Head
	)
	if err := v.client.Do(ctx, evm.ChainIDCall(&chain), receiptCall(m.tx.Hash(), &found),
		v.nonceCall(evm.Latest, &nonce), evm.HeadCall(evm.Latest, &head)); err != nil {
		return pending("%v", err)
	}
	if err := v.rightChain(chain); err != nil {
		return pending("%v", err)
	}
	switch {
	case head == nil:
		return pending("the node has no newest block")
	case found != nil:
		return v.mined(ctx, o, m, found, head)
	}
	return v.missing(ctx, o, m, head, uint64(nonce), resend)
}

func receiptCall(hash common.Hash, into **receipt) *evm.Call {
	return &evm.Call{Method: "eth_getTransactionReceipt", Args: []any{hash}, Result: into}
}

// final returns the newest block with enough confirmations, or false if there is none yet.
func (v *Venue) final(head *evm.Head) (uint64, bool) {
	depth := uint64(v.config.Confirmations) - 1
	return uint64(head.Number) - depth, uint64(head.Number) >= depth
}

// mined returns the status of an order with a receipt: its outcome, once the receipt is final.
func (v *Venue) mined(ctx context.Context, o *venue.Order, m *orderTx, r *receipt, head *evm.Head) venue.OrderStatus {
	if final, ok := v.final(head); !ok || uint64(r.BlockNumber) > final {
		return pending("in block %d, the newest is %d", r.BlockNumber, head.Number)
	}
	var block *evm.Head
	if err := v.client.Do(ctx, evm.HeadCall(evm.Tag(uint64(r.BlockNumber)), &block)); err != nil {
		return pending("%v", err)
	}
	if block == nil || block.Hash != r.BlockHash {
		return pending("its block %d was replaced", r.BlockNumber)
	}
	gas, err := v.gas(ctx, o, r)
	if err != nil {
		return pending("%v", err)
	}
	v.next = max(v.next, m.nonce+1)
	if r.Status != 1 {
		return venue.OrderStatus{Result: core.Rejected, Gas: gas, Reason: v.whyReverted(m, r, block)}
	}
	if o.Side == core.Burn {
		if err := v.market.burned(m, r); err != nil {
			return ambiguous(err)
		}
		return venue.OrderStatus{Result: core.Filled, Gas: gas}
	}
	f, err := v.market.fill(o, m, r)
	if err != nil {
		return ambiguous(fmt.Errorf("transaction %s: %w", r.TxHash.Hex(), err))
	}
	a := venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{f}, Gas: gas}
	if f.Qty < o.Qty {
		a.Result = core.Partial
		a.Reason = "the remainder is below the token's precision, or the token charges a transfer fee"
	}
	return a
}

// usedUp is the share of the gas limit, in percent, at or above which a revert is treated as out of
// gas.
const usedUp = 95

// whyReverted returns the reason for a revert. If it ran out of gas, it also raises the next gas
// limit.
func (v *Venue) whyReverted(m *orderTx, r *receipt, block *evm.Head) string {
	switch {
	case uint64(r.GasUsed) >= m.gas/100*usedUp: // a 64th is withheld from inner calls and stays unused
		v.need = min(max(v.need, 2*m.gas), maxGas)
		return fmt.Sprintf("reverted: it ran out of gas, %d of %d were used; the next has twice as much",
			r.GasUsed, m.gas)
	case m.deadline != 0 && uint64(block.Time) > m.deadline:
		return fmt.Sprintf("reverted: mined at %d, after its deadline %d", block.Time, m.deadline)
	}
	return "reverted: the price had moved beyond the limit, or the router rejected the swap"
}

// gas returns a receipt's gas cost, in quote units. Without a configured price of the native coin
// it uses the order's reference price, or for a burn, which has none, the pool's spot price.
func (v *Venue) gas(ctx context.Context, o *venue.Order, r *receipt) (fixed.Value, error) {
	cost, err := r.cost()
	if err != nil {
		return 0, err
	}
	price := v.config.NativePrice
	if price == 0 {
		price = o.Reference
	}
	if price == 0 {
		if price, err = v.spot(ctx); err != nil {
			return 0, err
		}
	}
	return inQuote(cost, price)
}

// spot is the pool's price, rounded up.
func (v *Venue) spot(ctx context.Context) (fixed.Value, error) {
	token0 := evm.ContractCall(*v.pair, evm.Token0)
	reserves := evm.ContractCall(*v.pair, evm.GetReserves)
	if err := v.client.Do(ctx, &token0.Call, &reserves.Call); err != nil {
		return 0, err
	}
	first, err := token0.Address()
	if err != nil {
		return 0, err
	}
	values, err := reserves.Values()
	if err != nil {
		return 0, err
	}
	base := values[0].(*big.Int)
	quote := values[1].(*big.Int)
	if first != v.market.base {
		base, quote = quote, base
	}
	if base.Sign() == 0 {
		return 0, errors.New("expected a pool with reserves, found none")
	}
	return v.market.price(quote, base, 1, 1, fixed.Ceil)
}

// missing returns the status of an order without a receipt: pending, no longer executable, or
// unknown to the node.
func (v *Venue) missing(
	ctx context.Context, o *venue.Order, m *orderTx, head *evm.Head, nonce uint64, resend bool,
) venue.OrderStatus {
	final, ok := v.final(head)
	if !ok {
		return pending("the chain is at block %d", head.Number)
	}
	var (
		then      *evm.Head
		nonceThen hexutil.Uint64
		again     *receipt
		known     *struct{}
	)
	if err := v.client.Do(ctx, evm.HeadCall(evm.Tag(final), &then), v.nonceCall(evm.Tag(final), &nonceThen),
		receiptCall(m.tx.Hash(), &again), transactionCall(m, &known)); err != nil {
		return pending("%v", err)
	}
	spent := uint64(nonceThen) > m.nonce
	expired := then != nil && m.deadline != 0 && uint64(then.Time) > m.deadline
	switch {
	case then == nil || again != nil:
		return pending("the chain advanced during the query")
	case spent || expired:
		return v.lapsed(ctx, o, m, final, spent)
	case nonce > m.nonce:
		return pending("another transaction used its nonce %d, and is not final", m.nonce)
	case known != nil:
		v.remember(m)
		return pending("it waits to be mined")
	case !resend || o.Side == core.Buy || m.deadline != 0 && uint64(head.Time) >= m.deadline:
		return pending("the node does not know it; it may be mined until its deadline or until its nonce is used")
	}
	a := v.send(ctx, o, m)
	return pending("the node did not know it, so it was resubmitted: %s: %s", a.Result, a.Reason)
}

// lapsed returns the status of an order that can no longer be executed. A node may know of a block
// before it has the block's receipts. So lapsed also queries the transfers that the order would
// have made.
func (v *Venue) lapsed(ctx context.Context, o *venue.Order, m *orderTx, final uint64, spent bool) venue.OrderStatus {
	hash := m.tx.Hash()
	moved, err := v.moved(ctx, m, final)
	switch {
	case err != nil:
		return pending("%v", err)
	case moved:
		return pending("the node has its transfers and not its receipt")
	}
	delete(v.looked, hash)
	a := venue.OrderStatus{Result: core.NotFound, Reason: fmt.Sprintf("its deadline %d passed without it", m.deadline)}
	if spent {
		v.next = max(v.next, m.nonce+1)
		a.Reason = fmt.Sprintf("another transaction used its nonce %d", m.nonce)
		var ours bool
		a.Gas, ours, err = v.gasOfOthers(ctx, o, m)
		if err != nil {
			return pending("%v", err)
		}
		a.Replay = !ours
	}
	return a
}

// logsAtOnce is the block range of one log query. If the node rejects it, a tenth of the range is
// tried.
const logsAtOnce = 1_000

// moved reports whether the transaction transferred tokens out of the account, in any block from
// its creation up to final. An interrupted scan resumes at the next call.
func (v *Venue) moved(ctx context.Context, m *orderTx, final uint64) (bool, error) {
	hash := m.tx.Hash()
	found := false
	err := v.transfers(ctx, m.spends, max(m.block, v.looked[hash]), final,
		func(tx common.Hash) { found = found || tx == hash }, func(next uint64) {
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
		err := v.client.Do(ctx, &evm.Call{Method: "eth_getLogs", Result: &logs, Args: []any{map[string]any{
			"fromBlock": evm.Tag(from), "toBlock": evm.Tag(to), "address": token,
			"topics": []common.Hash{transferTopic, common.BytesToHash(v.market.account[:])},
		}}})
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

// gasOfOthers returns, once, the gas spent by our abandoned transactions with this nonce, which
// would otherwise never be booked. It returns false if none of them used the nonce.
func (v *Venue) gasOfOthers(ctx context.Context, o *venue.Order, m *orderTx) (sum fixed.Value, ours bool, err error) {
	kept := v.sent[:0:0]
	for _, s := range v.sent {
		if s.nonce != m.nonce {
			kept = append(kept, s)
			continue
		}
		var r *receipt
		if err := v.client.Do(ctx, receiptCall(s.tx.Hash(), &r)); err != nil {
			return 0, false, err
		}
		if r == nil {
			continue
		}
		ours = true
		gas, err := v.gas(ctx, o, r)
		if err != nil {
			return 0, false, err
		}
		if sum, err = sum.Add(gas); err != nil {
			return 0, false, err
		}
	}
	v.sent = kept
	return sum, ours, nil
}
