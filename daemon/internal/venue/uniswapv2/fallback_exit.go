package uniswapv2

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math/big"
	"sort"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// fallbackGas is added to the gas limit of a fallback exit. So its transaction differs from that of
// any other order with the same quantity, limit and deadline.
const fallbackGas = 1

// fallbackTipShare: a fallback exit tips at least this part of the highest price. That is about the
// third offer of another sale, because no higher offer can follow.
const fallbackTipShare = 10

// Next implements venue.ResendTokens. It returns the ticket for a fallback exit submitted after o,
// without contacting the node. The ticket offers nearly the maximum gas price allowed, because it is
// used in an emergency at an unknown time. It has one offer, because the daemon halts after sending it.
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
	next.most = nil
	next.time = 0
	// At the cap itself, a stuck exit could never be replaced, and would block every later sale.
	next.price = evm.MulDiv(fixed.Floor, []*big.Int{v.maxGasPrice(), big.NewInt(9)}, []*big.Int{big.NewInt(10)})
	leastTip := new(big.Int).Quo(v.maxGasPrice(), big.NewInt(fallbackTipShare))
	next.tip = smaller(larger(raised(cmp.Or(v.waiting(t), t).tip), leastTip), next.price)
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
		chain, nonce hexutil.Uint64
		head         *evm.Head
	)
	if err := v.client.Do(ctx, evm.ChainIDCall(&chain), v.nonceCall(evm.Latest, &nonce),
		evm.HeadCall(evm.Latest, &head)); err != nil {
		return v.nodeFailed(err)
	}
	if err := v.rightChain(chain); err != nil {
		return v.nodeFailed(err)
	}
	switch {
	case head == nil:
		return v.nodeFailed(errors.New("the node has no newest block"))
	case uint64(nonce) > t.nonce:
		return v.findFallback(ctx, o, t, head)
	}
	// An exit that still waits does not hold up the next sale, because that has the same nonce.
	return venue.OrderStatus{Result: core.NotFound, Reason: "its nonce is not used"}
}

// sentTx is a transaction as the node describes it.
type sentTx struct {
	Hash  common.Hash    `json:"hash"`
	Nonce hexutil.Uint64 `json:"nonce"`
	Input hexutil.Bytes  `json:"input"`
}

// findFallback looks for the transaction that used the nonce.
func (v *Venue) findFallback(ctx context.Context, o *venue.Order, t *ticket, head *evm.Head) venue.OrderStatus {
	final, ok := v.final(head, true)
	var nonceThen hexutil.Uint64
	if ok && final >= t.block {
		if err := v.client.Do(ctx, v.nonceCall(evm.Tag(final), &nonceThen)); err != nil {
			return v.nodeFailed(err)
		}
	}
	if uint64(nonceThen) <= t.nonce {
		return pending("its nonce %d is used, in a block that is not final", t.nonce)
	}
	candidates, err := v.salesWith(ctx, t, final)
	if err != nil {
		return v.nodeFailed(err)
	}
	if len(candidates) == 0 {
		candidates = v.blockOfNonce(ctx, t, final)
	}
	for _, tx := range candidates {
		exit := *o
		if m, ok := v.exitIn(&exit, t, tx); ok {
			return v.orderStatus(ctx, &exit, m, false)
		}
	}
	return venue.OrderStatus{Result: core.NotFound, Reason: "another transaction used its nonce"}
}

// salesWith returns the transactions with the ticket's nonce that have spent the base token, up to the
// block final.
func (v *Venue) salesWith(ctx context.Context, t *ticket, final uint64) (found []sentTx, err error) {
	var hashes []common.Hash
	if err := v.transfers(ctx, v.market.base, t.block, final, func(tx common.Hash) { hashes = append(hashes, tx) },
		func(uint64) {}); err != nil {
		return nil, err
	}
	for _, hash := range hashes {
		var tx *sentTx
		if err := v.client.Do(ctx,
			&evm.Call{Method: "eth_getTransactionByHash", Args: []any{hash}, Result: &tx}); err != nil {
			return nil, err
		}
		if tx != nil && uint64(tx.Nonce) == t.nonce {
			found = append(found, *tx)
		}
	}
	return found, nil
}

// blockOfNonce returns the transactions with the ticket's nonce in the block that used it, which is at most
// final. An exit that has reverted leaves no log, so only this finds its gas. It returns nil if the node
// no longer has that block's state, or fails: the search must not hold up the next sale.
func (v *Venue) blockOfNonce(ctx context.Context, t *ticket, final uint64) []sentTx {
	blocksAfter := sort.Search(int(final-t.block), func(i int) bool {
		var nonce hexutil.Uint64
		err := v.client.Do(ctx, v.nonceCall(evm.Tag(t.block+uint64(i)), &nonce))
		return err == nil && uint64(nonce) > t.nonce
	})
	var block struct {
		Transactions withNonce `json:"transactions"`
	}
	block.Transactions.nonce = t.nonce
	number := evm.Tag(t.block + uint64(blocksAfter))
	call := evm.Call{Method: "eth_getBlockByNumber", Args: []any{number, true}, Result: &block, WholeBlock: true}
	if v.client.Do(ctx, &call) != nil {
		return nil
	}
	return block.Transactions.found
}

// withNonce decodes a block's transactions one by one, and keeps only the calls that have a nonce. So a
// response of many tiny ones can't use up the daemon's memory.
type withNonce struct {
	nonce uint64
	found []sentTx
}

// UnmarshalJSON implements json.Unmarshaler. It fails if a transaction is unreadable.
func (w *withNonce) UnmarshalJSON(list []byte) error {
	d := json.NewDecoder(bytes.NewReader(list))
	_, err := d.Token()
	for err == nil && d.More() {
		var tx sentTx
		if err = d.Decode(&tx); uint64(tx.Nonce) == w.nonce && len(tx.Input) >= common.HashLength {
			w.found = append(w.found, tx)
		}
	}
	return err
}

// exitIn reports whether a transaction is the fallback exit o, and
// returns it. Only the ticket must be o's. The account may have held less than o's quantity, and
// the ledger may have a later limit than the one that the exit was submitted with. So exitIn signs
// the data with the ticket, and compares the hashes. It sets o's quantity and expiry to those in
// the data.
func (v *Venue) exitIn(o *venue.Order, t *ticket, tx sentTx) (*orderTx, bool) {
	args, err := sellMethod.Arguments(tx.Input)
	if err != nil || uint64(tx.Nonce) != t.nonce {
		return nil, false
	}
	m := &orderTx{ticket: t, spends: v.market.base, maxIn: args[0].(*big.Int), minOut: args[1].(*big.Int)}
	m.deadline = args[4].(*big.Int).Uint64()
	m.tx, err = v.market.sign(v.key, t, v.market.router, tx.Input)
	if err != nil || m.tx.Hash() != tx.Hash {
		return nil, false
	}
	o.Expires = (int64(m.deadline) - int64(t.ahead)) * 1000
	o.Qty, err = evm.FromUnits(m.maxIn, v.market.baseDecimals, fixed.Ceil)
	return m, err == nil
}
