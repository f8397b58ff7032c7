package evm

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestInspectReportsThePoolGasAndAllowances(t *testing.T) {
	v := startUniswap(t).trading(nil)
	v.sends(v.trader, v.quote, approve.Pack(v.router, common.Big0)) // it changes an allowance only from 0
	v.sends(v.trader, v.quote,
		approve.Pack(v.router, new(big.Int).Sub(new(big.Int).Lsh(common.Big1, 256), common.Big1)))
	v.sends(v.trader, v.base, approve.Pack(v.router, big.NewInt(5)))
	nonce := v.nonce(v.trader)
	facts := v.v.Inspect(v.ctx, v.order(core.Buy, "1", "101"))
	if !facts.Market.Value.Open || facts.Fee.Known || len(facts.Reserves) != 3 || v.nonce(v.trader) != nonce {
		t.Fatalf("expected an open market, an unknown fee, three reserves and no transaction, found %+v", facts)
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
