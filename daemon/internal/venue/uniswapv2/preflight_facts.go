package uniswapv2

import (
	"cmp"
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

var (
	_ venue.Inspector  = (*Venue)(nil)
	_ venue.ExitReader = (*Venue)(nil)
)

// Inspect implements venue.Inspector. Account has verified the chain ID and found the pool. Nothing is
// signed.
func (v *Venue) Inspect(ctx context.Context, probe venue.Order) venue.Facts {
	f := venue.Facts{MayWithdraw: venue.Known(true)}
	var pending hexutil.Uint64
	waiting := v.nonceCall("pending", &pending)
	w, err := v.readWallet(ctx, waiting)
	if err != nil {
		f.Market = venue.Failed[venue.MarketStatus](err)
		return f
	}
	if waiting.Err == nil && uint64(pending) == w.nonce { // a pending transaction may or may not be an order
		f.OpenOrders = venue.Known([]venue.OpenOrder(nil))
	}
	m := &v.market
	buy := buyTerms{qty: m.baseUnits(probe.Qty)}
	buy.cost = m.worth(buy.qty, probe.Limit, bpsScale, bpsScale-v.config.FeeBpsBuy, fixed.Ceil)
	if probe.Qty > 0 {
		v.lastBuy = buy
		f.Denial = v.spendLimit().Fits(amountOf(buy.cost, m.quoteDecimals), fixed.One)
	}
	_, price := fees(w.baseFee(), w.suggestedTip, v.maxGasPrice(), nil)
	n := v.needsOfBuy(buy, price)
	short := v.shortfalls(w, n)
	f.Reserves = v.reservesOf(w, n)

	v.measureBlockTime(ctx, w.head)
	f.Chain = &venue.ChainFacts{BlockTime: v.blockTime, GasPrice: short.GasPrice, BurnsItself: m.burnTo == nil}
	f.Chain.Burn = v.simulateBurn(ctx, w)
	f.Fee = v.routerFee(ctx)
	f.Market = v.inspectPool(ctx, buy.qty, f.Chain)
	if err := v.checkDecimals(); err != nil {
		f.Rejection = venue.Known(err.Error())
	} else if probe.Qty > 0 && f.Chain.Ask > 0 && short.Allowance == "" {
		f.Rejection = v.simulateBuy(ctx, &probe, w, f.Chain)
	}
	return f
}

var amountOutMethod = evm.NewMethod("getAmountOut(uint256,uint256,uint256)", "uint256")

// routerFee returns the fee that the router computes with. It asks what one whole unit would bring from
// a pool whose price is 1, and which is too deep to move. A fork that lacks this function has an unknown
// fee.
func (v *Venue) routerFee(ctx context.Context) venue.Fact[venue.Fee] {
	deep := evm.Pow10(30)
	read := evm.ContractCall(v.market.router, amountOutMethod, big.NewInt(fixed.Scale), deep, deep)
	_ = v.client.Do(ctx, &read.Call) // Uint has the error
	out, err := read.Uint()
	if err != nil || out.Cmp(big.NewInt(fixed.Scale)) >= 0 {
		return venue.Fact[venue.Fee]{}
	}
	fee := fixed.One - fixed.Value(out.Int64()) - 1 // The router rounds the output down.
	return venue.Known(venue.Fee{Buy: fee, Sell: fee})
}

// suggestedTrades is for how many trades the advice to raise an allowance provides.
const suggestedTrades = 20

// reservesOf compares the wallet with the needs of a buy.
func (v *Venue) reservesOf(w *wallet, n needs) []venue.Reserve {
	m := &v.market
	allowance := func(token string, have, need *big.Int, decimals uint8) venue.Reserve {
		enough := evm.MulDiv(fixed.Ceil, []*big.Int{need, big.NewInt(suggestedTrades)}, []*big.Int{evm.Pow10(decimals)})
		return venue.Reserve{
			Name:   token + " allowance",
			Have:   venue.Known(amountOf(have, decimals)),
			Need:   amountOf(need, decimals),
			Remedy: fmt.Sprintf("for at least %d trades, run: taud allowance --%s %s", suggestedTrades, token, enough),
		}
	}
	return []venue.Reserve{
		{
			Name:   "gas balance",
			Have:   venue.Known(amountOf(w.native, nativeDecimals)),
			Need:   amountOf(n.gas, nativeDecimals),
			Remedy: "send the chain's own coin to the wallet, or lower spec.venue.uniswapV2.maxGasPriceGwei",
		},
		allowance("quote", w.quoteAllowed, n.quoteAllowed, m.quoteDecimals),
		allowance("base", w.baseAllowed, n.baseAllowed, m.baseDecimals),
	}
}

// inspectPool returns the pool's status, and sets its prices for a buy of qty in facts.
func (v *Venue) inspectPool(ctx context.Context, qty *big.Int, facts *venue.ChainFacts) venue.Fact[venue.MarketStatus] {
	base, quote, err := v.reserves(ctx)
	if err != nil {
		return venue.Failed[venue.MarketStatus](err)
	}
	if base.Cmp(qty) <= 0 {
		status := "illiquid: the pool holds " + inTokens(base, v.market.baseDecimals) + " of the base token"
		return venue.Known(venue.MarketStatus{Status: status})
	}
	// A price beyond the fixed point stays 0, which is unknown.
	facts.Spot, _ = v.market.price(quote, base, 1, 1, fixed.Ceil)
	if qty.Sign() > 0 {
		facts.Ask, _ = v.market.price(quote, new(big.Int).Sub(base, qty), 1, 1, fixed.Ceil)
	}
	status := fmt.Sprintf("pool %s on chain %d", v.pair.Hex(), v.config.ChainID)
	return venue.Known(venue.MarketStatus{Open: true, Status: status})
}

// simulateBuy returns why the probe would fail at any price, and sets its costs in facts.
func (v *Venue) simulateBuy(
	ctx context.Context, probe *venue.Order, w *wallet, facts *venue.ChainFacts,
) venue.Fact[string] {
	m := &v.market
	path := []common.Address{m.quote, m.base}
	data := buyMethod.Pack(m.baseUnits(probe.Qty), w.quote, path, m.account, noDeadline)
	gas, err := v.estimate(ctx, m.router, data)
	if err != nil {
		return simulated(err)
	}
	tip, price := fees(w.baseFee(), w.suggestedTip, v.maxGasPrice(), nil)
	native := cmp.Or(v.config.NativePrice, probe.Reference)
	paid := smaller(new(big.Int).Add(w.baseFee(), tip), price)
	// A cost beyond the fixed point stays 0, which is unknown.
	facts.SwapCost, _ = inQuote(gasCost(gas, paid), native)
	facts.MaxSwapCost, _ = inQuote(gasCost(gas, price), native)
	return venue.Known("")
}

// simulateBurn returns why a burn of the quote token's smallest unit would fail. That is unknown for an
// empty wallet.
func (v *Venue) simulateBurn(ctx context.Context, w *wallet) venue.Fact[string] {
	if w.quote.Sign() == 0 {
		return venue.Fact[string]{}
	}
	m := &v.market
	if _, err := v.estimate(ctx, m.quote, m.burnData(common.Big1)); err != nil || m.burnTo != nil {
		return simulated(err)
	}
	// A token such as WETH accepts any call that it does not know. A real burn fails above the balance.
	_, err := v.estimate(ctx, m.quote, m.burnData(new(big.Int).Add(w.quote, common.Big1)))
	switch {
	case err == nil:
		return venue.Known("the token ignores it")
	case revertOf(err) == "":
		return venue.Failed[string](err)
	}
	return venue.Known("")
}

// simulated returns why a simulated call has reverted, or "" if err is nil.
func simulated(err error) venue.Fact[string] {
	if err != nil && revertOf(err) == "" {
		return venue.Failed[string](err)
	}
	return venue.Known(revertOf(err))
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
	final, ok := v.final(head, false)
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
