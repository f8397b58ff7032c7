package uniswapv2

import (
	"context"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// fallbackGas is added to the gas limit of a fallback exit. So its transaction differs from that of
// any other order with the same quantity, limit and deadline.
const fallbackGas = 1

// Next implements venue.ResendTokens. It returns the ticket for a fallback exit submitted after o,
// without contacting the node. The ticket offers the maximum gas price allowed, because it is used
// in an emergency at an unknown time.
func (v *Venue) Next(o venue.Order, _ venue.OrderStatus) string {
	t := v.last
	if parsed, err := parseTicket(o.ResendToken); err == nil {
		t = parsed
	}
	if t == nil || v.pair == nil {
		return ""
	}
	next := *t
	// Reuse the nonce of a transaction that is not known to be mined, so that at most one of the
	// two executes.
	next.nonce = max(next.nonce, v.next)
	next.tip = raised(t.tip)
	next.price = v.maxGasPrice()
	next.tip = smaller(next.tip, next.price)
	next.gas = v.need + fallbackGas
	next.feeBuy = v.config.FeeBpsBuy
	next.feeSell = v.config.FeeBpsSell
	next.venue = v.market.fingerprint()
	return next.String()
}

// queryFallback returns the status of a fallback exit. Whether it was submitted is unknown, and so
// is its hash. It is found by its nonce: see exitIn.
func (v *Venue) queryFallback(ctx context.Context, o *venue.Order) venue.OrderStatus {
	if err := v.ready(ctx); err != nil {
		return pending("%v", err)
	}
	t, err := parseTicket(o.ResendToken)
	switch {
	case err != nil:
		return venue.OrderStatus{Result: core.NotFound, Reason: "never sent: " + err.Error()}
	case t.venue != v.market.fingerprint():
		return ambiguous(errOtherSettings)
	}
	var (
		chain, nonce, waiting hexutil.Uint64
		head                  *evm.Head
	)
	if err := v.client.Do(ctx, evm.ChainIDCall(&chain), v.nonceCall(evm.Latest, &nonce),
		v.nonceCall("pending", &waiting), evm.HeadCall(evm.Latest, &head)); err != nil {
		return pending("%v", err)
	}
	if err := v.rightChain(chain); err != nil {
		return pending("%v", err)
	}
	switch {
	case head == nil:
		return pending("the node has no newest block")
	case uint64(nonce) > t.nonce:
		return v.findFallback(ctx, o, t, head)
	case uint64(waiting) > t.nonce:
		return pending("a transaction with its nonce %d waits to be mined", t.nonce)
	}
	return venue.OrderStatus{Result: core.NotFound, Reason: "its nonce is not used"}
}

// findFallback looks for the transaction that used the nonce, among those that spent the base
// token.
func (v *Venue) findFallback(ctx context.Context, o *venue.Order, t *ticket, head *evm.Head) venue.OrderStatus {
	final, ok := v.final(head)
	if !ok || final < t.block {
		return pending("its nonce %d is used, in a block that is not final", t.nonce)
	}
	var nonceThen hexutil.Uint64
	if err := v.client.Do(ctx, v.nonceCall(evm.Tag(final), &nonceThen)); err != nil {
		return pending("%v", err)
	}
	if uint64(nonceThen) <= t.nonce {
		return pending("its nonce %d is used, in a block that is not final", t.nonce)
	}
	var hashes []common.Hash
	if err := v.transfers(ctx, v.market.base, t.block, final, func(tx common.Hash) { hashes = append(hashes, tx) },
		func(uint64) {}); err != nil {
		return pending("%v", err)
	}
	for _, hash := range hashes {
		var tx *struct {
			Nonce hexutil.Uint64 `json:"nonce"`
			Input hexutil.Bytes  `json:"input"`
		}
		if err := v.client.Do(ctx,
			&evm.Call{Method: "eth_getTransactionByHash", Args: []any{hash}, Result: &tx}); err != nil {
			return pending("%v", err)
		}
		if tx == nil || uint64(tx.Nonce) != t.nonce {
			continue
		}
		exit := *o
		if m, ok := v.exitIn(&exit, t, hash, tx.Input); ok {
			return v.orderStatus(ctx, &exit, m, false)
		}
	}
	return venue.OrderStatus{Result: core.NotFound, Reason: "another transaction used its nonce"}
}

// exitIn reports whether the transaction with this hash and data is the fallback exit o, and
// returns it. Only the ticket must be o's. The account may have held less than o's quantity, and
// the ledger may have a later limit than the one that the exit was submitted with. So exitIn signs
// the data with the ticket, and compares the hashes. It sets o's quantity and expiry to those in
// the data.
func (v *Venue) exitIn(o *venue.Order, t *ticket, hash common.Hash, data []byte) (*orderTx, bool) {
	args, err := sellMethod.Arguments(data)
	if err != nil {
		return nil, false
	}
	m := &orderTx{ticket: t, spends: v.market.base, maxIn: args[0].(*big.Int), minOut: args[1].(*big.Int)}
	m.deadline = args[4].(*big.Int).Uint64()
	m.tx, err = v.market.sign(v.key, t, v.market.router, data)
	if err != nil || m.tx.Hash() != hash {
		return nil, false
	}
	o.Expires = (int64(m.deadline) - int64(t.ahead)) * 1000
	o.Qty, err = evm.FromUnits(m.maxIn, v.market.baseDecimals, fixed.Ceil)
	return m, err == nil
}
