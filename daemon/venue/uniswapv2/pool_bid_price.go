package uniswapv2

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

var _ venue.Bidder = (*Venue)(nil)

// Bid implements venue.Bidder, from the pool's reserves at the newest block.
func (v *Venue) Bid(ctx context.Context, qty fixed.Value) (fixed.Value, error) {
	if err := v.ready(ctx); err != nil {
		return 0, err
	}
	reserves := evm.ContractCall(*v.pair, evm.GetReserves)
	_ = v.client.Do(ctx, &reserves.Call) // Values has the error
	values, err := reserves.Values()
	if err != nil {
		return 0, fmt.Errorf("reserves: %w", err)
	}
	return v.market.bid(values[0].(*big.Int), values[1].(*big.Int), qty, v.config.FeeBpsSell)
}

// bid returns the average price of selling qty into a pool. Like an order's limit, it is the price
// before the fee: the quote reserve, divided by the base reserve plus the input net of the fee.
func (m *market) bid(reserve0, reserve1 *big.Int, qty fixed.Value, feeBps int64) (fixed.Value, error) {
	base := reserve0
	quote := reserve1
	if m.base.Cmp(m.quote) > 0 { // a pair sorts its tokens by address
		base, quote = quote, base
	}
	if base.Sign() == 0 {
		return 0, errors.New("the pool is empty")
	}
	in, err := evm.ToUnits(qty, m.baseDecimals, fixed.Floor)
	if err != nil {
		return 0, err
	}
	in = evm.MulDiv(fixed.Ceil, []*big.Int{in, big.NewInt(bpsScale - feeBps)}, []*big.Int{big.NewInt(bpsScale)})
	return m.price(quote, in.Add(in, base), 1, 1, fixed.Floor)
}
