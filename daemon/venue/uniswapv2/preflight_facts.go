package uniswapv2

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

var (
	_ venue.Inspector  = (*Venue)(nil)
	_ venue.ExitReader = (*Venue)(nil)
)

// Inspect implements venue.Inspector. Account has verified the chain ID and found the pool. A
// pool's fee is in its bytecode, so it is unknown. Nothing is signed.
func (v *Venue) Inspect(ctx context.Context, probe venue.Order) venue.Facts {
	m := &v.market
	var (
		native         hexutil.Big
		nonce, pending hexutil.Uint64
	)
	gas := &evm.Call{Method: "eth_getBalance", Args: []any{m.account, evm.Latest}, Result: &native}
	mined := v.nonceCall(evm.Latest, &nonce)
	waiting := v.nonceCall("pending", &pending)
	base := v.allowanceCall(m.base)
	quote := v.allowanceCall(m.quote)
	pool := evm.ContractCall(m.base, evm.BalanceOf, *v.pair)
	_ = v.client.Do(ctx, gas, mined, waiting, &base.Call, &quote.Call, &pool.Call) // each call has its error

	f := venue.Facts{MayWithdraw: venue.Known(true)}
	switch coins := amountOf(pool.Uint, m.baseDecimals); {
	case !coins.Known:
		f.Market.Err = coins.Err
	case coins.Value <= probe.Qty:
		f.Market = venue.Known(venue.MarketStatus{
			Status: fmt.Sprintf("illiquid: the pool holds %s of the base token", coins.Value),
		})
	default:
		f.Market = venue.Known(venue.MarketStatus{
			Open:   true,
			Status: fmt.Sprintf("pool %s on chain %d", v.pair.Hex(), v.config.ChainID),
		})
	}
	if err := v.checkDecimals(); err != nil {
		f.Rejection = venue.Known(err.Error())
	}
	if mined.Err == nil && waiting.Err == nil && pending == nonce { // a pending transaction may or may not be an order
		f.OpenOrders = venue.Known([]venue.OpenOrder(nil))
	}

	// Budget gas as the function enough does: the buy at today's price, and its exit at the
	// maximum.
	wei := new(big.Int).Mul(new(big.Int).SetUint64(v.need+fallbackGas), v.maxGasPrice())
	wei.Add(wei, new(big.Int).Mul(new(big.Int).SetUint64(v.need), v.last.price))
	needGas := amountOf(func() (*big.Int, error) { return wei, nil }, nativeDecimals).Value
	value, _ := probe.Qty.Mul(probe.Limit, fixed.Ceil) // the preflight has computed the larger cost
	needQuote, _ := fixed.MulDiv(value, bpsScale, fixed.Value(bpsScale-v.config.FeeBpsBuy), fixed.Ceil)
	if probe.Qty > 0 {
		f.Denial = v.spendLimit().Fits(needQuote, fixed.One)
	}
	f.Reserves = []venue.Reserve{
		{
			Name:   "gas balance",
			Have:   amountOf(func() (*big.Int, error) { return native.ToInt(), gas.Err }, nativeDecimals),
			Need:   needGas,
			Remedy: "send the native coin to the account, or lower spec.venue.uniswapV2.maxGasPriceGwei",
		},
		{
			Name:   "quote allowance",
			Have:   amountOf(quote.Uint, m.quoteDecimals),
			Need:   needQuote,
			Remedy: "run taud allowance --quote AMOUNT",
		},
		{
			Name:   "base allowance",
			Have:   amountOf(base.Uint, m.baseDecimals),
			Need:   probe.Qty,
			Remedy: "run taud allowance --base AMOUNT",
		},
	}
	return f
}

// probeBlocks is the block range of the preflight's log query. It exceeds some providers' limit of
// 10, to test the retry with a smaller range.
const probeBlocks = 20

// TryExitReads implements venue.ExitReader. Its RPC batch is as large as a sell's, to detect a node
// that limits batch sizes.
func (v *Venue) TryExitReads(ctx context.Context, probe venue.Order) error {
	var head *evm.Head
	if err := v.client.Do(ctx, evm.HeadCall(evm.Latest, &head)); err != nil {
		return err
	}
	if err := v.current(head); err != nil {
		return err
	}
	final, ok := v.final(head)
	if !ok {
		return fmt.Errorf("expected a block with %d confirmations, found the chain at block %d",
			v.config.Confirmations, head.Number)
	}
	m := &v.market
	unknown := common.Hash{1}
	number := func() *hexutil.Uint64 { return new(hexutil.Uint64) }
	if err := v.client.Do(ctx,
		evm.ChainIDCall(number()), evm.HeadCall(evm.Tag(final), new(*evm.Head)),
		v.nonceCall(evm.Tag(final), number()), v.nonceCall("pending", number()),
		receiptCall(unknown, new(*receipt)), &evm.Call{
			Method: "eth_getTransactionByHash",
			Args:   []any{unknown},
			Result: new(*struct{}),
		},
		&evm.ContractCall(*v.pair, evm.Token0).Call, &v.allowanceCall(m.base).Call,
		v.estimateCall(m.base, evm.BalanceOf.Pack(m.account), number()),
	); err != nil {
		return err
	}
	from := final - min(final, probeBlocks-1)
	if err := v.transfers(ctx, m.base, from, final, func(common.Hash) {}, func(uint64) {}); err != nil {
		return err
	}
	_, err := v.Bid(ctx, probe.Qty)
	return err
}

// amountOf converts what read returns from a token's units. An amount beyond the fixed point, such
// as an unlimited allowance, covers any need, and is fixed.Max.
func amountOf(read func() (*big.Int, error), decimals uint8) venue.Fact[fixed.Value] {
	units, err := read()
	if err != nil {
		return venue.Failed[fixed.Value](err)
	}
	amount, err := evm.FromUnits(units, decimals, fixed.Floor)
	if err != nil {
		return venue.Known(fixed.Max)
	}
	return venue.Known(amount)
}
