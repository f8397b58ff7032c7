package uniswapv2

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

var _ venue.Bidder = (*Venue)(nil)

// Bid implements venue.Bidder, from the pool's reserves at the newest block.
func (v *Venue) Bid(ctx context.Context, qty fixed.Value) (fixed.Value, error) {
	if err := v.ready(ctx); err != nil {
		return 0, err
	}
	base, quote, err := v.reserves(ctx)
	if err != nil {
		return 0, err
	}
	return v.market.bid(base, quote, qty, v.config.FeeBpsSell)
}

// reserves returns the pool's reserves at the newest block. It fails if the pool is empty.
func (v *Venue) reserves(ctx context.Context) (base, quote *big.Int, err error) {
	read := evm.ContractCall(*v.pair, evm.GetReserves)
	_ = v.client.Do(ctx, &read.Call) // Values has the error
	values, err := read.Values()
	if err != nil {
		return nil, nil, fmt.Errorf("reserves: %w", err)
	}
	return v.market.sorted(values[0].(*big.Int), values[1].(*big.Int))
}

// sorted tells a pair's reserves apart, which it sorts by the addresses of their tokens.
func (m *market) sorted(reserve0, reserve1 *big.Int) (base, quote *big.Int, err error) {
	switch {
	case reserve0.Sign() == 0 || reserve1.Sign() == 0:
		return nil, nil, errors.New("the pool is empty")
	case m.base.Cmp(m.quote) > 0:
		return reserve1, reserve0, nil
	}
	return reserve0, reserve1, nil
}

// bid returns the average price of selling qty into a pool with these reserves. Like an order's limit,
// it is the price before the fee: the quote reserve, divided by the base reserve plus the input net of
// the fee.
func (m *market) bid(base, quote *big.Int, qty fixed.Value, feeBps int64) (fixed.Value, error) {
	in, err := evm.ToUnits(qty, m.baseDecimals, fixed.Floor)
	if err != nil {
		return 0, err
	}
	in = evm.MulDiv(fixed.Ceil, []*big.Int{in, big.NewInt(bpsScale - feeBps)}, []*big.Int{big.NewInt(bpsScale)})
	return m.price(quote, in.Add(in, base), 1, 1, fixed.Floor)
}
