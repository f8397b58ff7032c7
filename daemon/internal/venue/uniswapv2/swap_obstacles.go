package uniswapv2

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds what a swap needs of the wallet. The same texts explain an order that is not sent, and
// a problem in the status.

// needs is what a swap takes, in the smallest units of each coin or token. Unneeded amounts are nil.
type needs struct {
	// gas is an amount of the native coin, and purpose says what it pays for.
	gas     *big.Int
	purpose string
	// baseAllowed and quoteAllowed are the router's allowances.
	baseAllowed, quoteAllowed *big.Int
}

// buyTerms are the quantity of a buy and the most that it pays, in the tokens' smallest units.
type buyTerms struct{ qty, cost *big.Int }

// needsOfBuy includes the gas and the allowance of the sale. That gas is budgeted at the cap, which no
// offer exceeds. price is the buy's own fee cap.
func (v *Venue) needsOfBuy(buy buyTerms, price *big.Int) needs {
	gas := new(big.Int).Add(gasCost(v.need, price), gasCost(v.need+fallbackGas, v.maxGasPrice()))
	return needs{gas: gas, purpose: "a buy and its sale", baseAllowed: buy.qty, quoteAllowed: buy.cost}
}

// shortfalls returns the obstacles that follow from the wallet alone.
func (v *Venue) shortfalls(w *wallet, n needs) (found venue.Obstacles) {
	m := &v.market
	if w.baseFee().Cmp(v.maxGasPrice()) > 0 {
		found.GasPrice = fmt.Sprintf("gas costs %s gwei, and maxGasPriceGwei is %d",
			inGwei(w.baseFee()), v.config.MaxGasPriceGwei)
	}
	if lacks(w.native, n.gas) {
		found.GasBalance = fmt.Sprintf("the wallet has %s of the chain's own coin, and needs %s for the gas of %s",
			inTokens(w.native, nativeDecimals), inTokens(n.gas, nativeDecimals), n.purpose)
	}
	const text = "the router may spend %s of the %s token, and needs %s; run taud allowance --%[2]s AMOUNT"
	switch {
	case lacks(w.baseAllowed, n.baseAllowed):
		found.Allowance = fmt.Sprintf(text,
			inTokens(w.baseAllowed, m.baseDecimals), "base", inTokens(n.baseAllowed, m.baseDecimals))
	case lacks(w.quoteAllowed, n.quoteAllowed):
		found.Allowance = fmt.Sprintf(text,
			inTokens(w.quoteAllowed, m.quoteDecimals), "quote", inTokens(n.quoteAllowed, m.quoteDecimals))
	}
	return found
}

func lacks(have, need *big.Int) bool { return need != nil && have.Cmp(need) < 0 }

// Obstacles implements venue.Chain. The next buy is taken to be as large as the last one that was
// checked or ordered.
func (v *Venue) Obstacles(held fixed.Value) venue.Obstacles {
	w := v.wallet
	switch {
	case v.nodeErr != nil:
		found := venue.Obstacles{Node: v.nodeErr.Error(), Unread: true}
		if stalled, ok := errors.AsType[*stalledError](v.nodeErr); ok {
			found.NodeFor = stalled.age
		}
		return found
	case w == nil:
		return venue.Obstacles{Unread: true}
	case held == 0 && v.lastBuy.qty == nil:
		return venue.Obstacles{}
	case held == 0:
		_, price := fees(w.baseFee(), w.suggestedTip, v.maxGasPrice(), nil)
		return v.shortfalls(w, v.needsOfBuy(v.lastBuy, price))
	}
	qty := v.market.baseUnits(held)
	gas := gasCost(v.saleGas+calldataGas, smaller(w.gasPrice(), v.maxGasPrice()))
	found := v.shortfalls(w, needs{gas: gas, purpose: "a sale", baseAllowed: qty})
	if t := v.last; t != nil && found.GasBalance == "" && v.limitedByBalance(t) && v.waiting(t) != nil {
		found.GasBalance = fmt.Sprintf("no block has taken a sale at %s gwei, which is all that the wallet can pay",
			inGwei(t.most))
	}
	if lacks(w.base, qty) {
		found.Coins = fmt.Sprintf("the wallet holds %s, and the position is %s",
			inTokens(w.base, v.market.baseDecimals), inTokens(qty, v.market.baseDecimals))
	}
	if found.Coins == "" && found.Allowance == "" {
		found.Revert = v.saleRevert
	}
	return found
}

// CheckWallet implements venue.Chain.
func (v *Venue) CheckWallet(ctx context.Context, held fixed.Value) {
	known := v.wallet != nil && (held == 0 || v.saleGas > 0)
	if known && v.Obstacles(held) == (venue.Obstacles{}) && v.stillWell(ctx, held) {
		return
	}
	if _, err := v.readWallet(ctx); err == nil && held > 0 {
		v.noteSale(v.estimateSale(ctx, v.market.baseUnits(held)))
	}
}

// stillWell reads only what can prevent the next swap, and reports whether all of those calls have
// succeeded. Providers count each call towards a quota, and a quota that is used up prevents the sale. A
// simulated sale covers both the coins and their allowance.
func (v *Venue) stillWell(ctx context.Context, held fixed.Value) bool {
	var (
		w      = *v.wallet
		native hexutil.Big
		gas    hexutil.Uint64
		err    error
	)
	w.head = nil
	w.native = native.ToInt()
	calls := []*evm.Call{evm.HeadCall(evm.Latest, &w.head), v.nativeCall(&native)}
	if held > 0 {
		sale := v.estimateCall(v.market.router, v.market.testSale(v.market.baseUnits(held)), &gas)
		err = v.client.Do(ctx, append(calls, sale)...)
	} else {
		base := v.allowanceCall(v.market.base)
		quote := v.allowanceCall(v.market.quote)
		var errBase, errQuote error
		err = v.client.Do(ctx, append(calls, &base.Call, &quote.Call)...)
		w.baseAllowed, errBase = base.Uint()
		w.quoteAllowed, errQuote = quote.Uint()
		err = cmp.Or(err, errBase, errQuote)
	}
	if err != nil || v.current(w.head) != nil {
		return false
	}
	v.wallet = &w
	return true
}

// noteSale keeps the result of a simulated sale for Obstacles. A failure of the node leaves the
// last result.
func (v *Venue) noteSale(gas uint64, err error) {
	switch revert := revertOf(err); {
	case err == nil:
		v.saleGas = gas
		v.saleRevert = ""
	case revert != "":
		v.saleRevert = revert
	default:
		v.nodeErr = err
	}
}

// baseUnits converts a quantity of the base token that is not negative.
func (m *market) baseUnits(qty fixed.Value) *big.Int {
	units, _ := evm.ToUnits(qty, m.baseDecimals, fixed.Floor) // ready has checked the decimals
	return units
}

// inTokens formats an amount for people, in whole tokens.
func inTokens(units *big.Int, decimals uint8) string {
	return explain.Units{}.Quantity(amountOf(units, decimals).String())
}

func inGwei(wei *big.Int) string { return inTokens(wei, gweiDecimals) }

// amountOf converts from a token's smallest units. An amount beyond the fixed point, such as an
// unlimited allowance, covers any need, and is fixed.Max.
func amountOf(units *big.Int, decimals uint8) fixed.Value {
	amount, err := evm.FromUnits(units, decimals, fixed.Floor)
	if err != nil {
		return fixed.Max
	}
	return amount
}
