package uniswapv2

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

func TestBidIsTheAveragePriceOfTheSwap(t *testing.T) {
	base := new(big.Int).Mul(big.NewInt(901), evm.Pow10(18))
	quote := big.NewInt(2_000_000e6)
	first := market{base: common.Address{1}, quote: common.Address{2}, baseDecimals: 18, quoteDecimals: 6}
	second := first
	second.base = common.Address{3}
	for m, reserves := range map[*market][2]*big.Int{&first: {base, quote}, &second: {quote, base}} {
		// 99 of the 100 coins remain after the fee, and bring the reserve to 1000.
		base, quote, _ := m.sorted(reserves[0], reserves[1])
		if got, err := m.bid(base, quote, 100*fixed.One, 100); err != nil || got != 2000*fixed.One {
			t.Errorf("base %s: want 2000, got %s, %v", m.base, got, err)
		}
	}
	if _, _, err := first.sorted(new(big.Int), new(big.Int)); err == nil {
		t.Error("an empty pool: want an error, got none")
	}
}
