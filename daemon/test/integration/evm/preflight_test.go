package evm

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
)

func TestInspectReportsThePoolGasAndAllowances(t *testing.T) {
	v := startUniswap(t).trading(nil)
	v.sends(v.trader, v.quote, approve.Pack(v.router, common.Big0)) // it changes an allowance only from 0
	v.sends(v.trader, v.quote,
		approve.Pack(v.router, new(big.Int).Sub(new(big.Int).Lsh(common.Big1, 256), common.Big1)))
	v.sends(v.trader, v.base, approve.Pack(v.router, big.NewInt(5)))
	nonce := v.nonce(v.trader)
	facts := v.v.Inspect(v.ctx, v.order(core.Buy, "1", "101"))
	if !facts.Market.Value.Open || facts.Fee.Value.Buy != val("0.003") || len(facts.Reserves) != 3 ||
		v.nonce(v.trader) != nonce {
		t.Fatalf("expected an open market, a fee of 0.3 %%, three reserves and no transaction, found %+v", facts)
	}
	for _, r := range facts.Reserves {
		if enough := r.Have.Value >= r.Need; !r.Have.Known || r.Need <= 0 || enough == (r.Name == "base allowance") {
			t.Errorf("expected only the base allowance to be too small, found %+v", r)
		}
	}
	if err := v.v.TryExitReads(v.ctx, v.order(core.Buy, "1", "101")); err != nil || facts.Rejection.Value != "" {
		t.Errorf("expected every read of an exit to work, and no rejection, found %v and %q",
			err, facts.Rejection.Value)
	}
	if facts := v.v.Inspect(v.ctx, v.order(core.Buy, "1000000000", "1")); facts.Market.Value.Open {
		t.Errorf("expected a pool that can't fill the buy, found %+v", facts.Market)
	}
}

func TestInspectSimulatesABuyAndABurn(t *testing.T) {
	c := startUniswap(t)
	c.sends(c.owner, c.base, transfer.Pack(addressOf(c.trader), ether))
	facts := c.trading(nil).inspect()
	if f := facts.Chain; facts.Rejection != venue.Known("") || f.SwapCost <= 0 || f.MaxSwapCost <= f.SwapCost ||
		f.Spot != val("100") || f.Ask != val("100.100100101") || f.Burn != venue.Known("") {
		t.Errorf("expected a buy and a burn that work, with their costs and prices, found %+v and %+v",
			facts.Rejection, f)
	}

	for quote, want := range map[common.Address]string{
		c.base:  "", // It has the function burn.
		c.quote: "it reverts without a reason",
	} {
		v := c.trading(func(s *uniswapv2.Config) {
			s.BurnAddress = ""
			if quote != c.quote {
				s.Base = c.quote.Hex()
				s.Quote = quote.Hex()
			}
		})
		if got := v.inspect().Chain.Burn; got != venue.Known(want) {
			t.Errorf("a burn by token %s itself: expected %q, found %+v", quote, want, got)
		}
	}
}

func (c *trades) inspect() venue.Facts { return c.v.Inspect(c.ctx, c.order(core.Buy, "1", "101")) }
