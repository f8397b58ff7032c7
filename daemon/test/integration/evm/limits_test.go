package evm

import (
	"context"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// buysAgain is a strategy that holds, and gives a new signal after every exit.
type buysAgain struct{}

func (buysAgain) WantsHistory() bool { return false }

func (buysAgain) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if q.Position == nil && q.Tick%2 == 0 {
		return core.Proposal{Want: core.Flat}
	}
	return core.Proposal{Want: core.Long}
}

// The buy is cut to about 480. Its first sale reverts, and the second fills just above the floor of
// 95.5. The loss is what the account lacks on the chain, gas included.
func TestStopLossWithAFailedSaleKeepsTheDaysAmount(t *testing.T) {
	a := newTrader(startUniswap(t))
	a.Spec += `
strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}
economics: {tradeQuantity: "20", feeBpsBuy: 30, feeBpsSell: 30, gasUnitCost: "1"}
risk: {maxLossPerDay: "30", maxTotalLoss: "150", stopLossBps: 300, emergencySlippageBps: 200}
`
	a.Strategy = buysAgain{}
	a.sends(a.owner, a.base, approve.Pack(a.router, times(1_000, ether)))
	a.sends(a.owner, a.quote, approve.Pack(a.router, times(20_000, pow6)))
	swap := func(in *big.Int, path ...common.Address) []byte {
		return swapIn.Pack(in, one, path, addressOf(a.owner), forever)
	}
	before := a.books()
	native := a.native()
	a.Start()
	a.until("a position", 2, a.Holding)

	a.sends(a.owner, a.router, swap(times(21, ether), a.base, a.quote))
	a.Price = agenttest.At("96.5")
	a.until("a sell", 0, func() bool { return a.State().Open != nil })
	front := a.sign(a.owner, a.nonce(a.owner), 50, &a.router, nil, swap(times(200, ether), a.base, a.quote))
	a.must(a.Client().SendTransaction(t.Context(), front))
	a.blocks(2)
	a.ticks(3, 2) // the pool is far below the floor, and the market is not
	a.sends(a.owner, a.router, swap(times(15_960, pow6), a.quote, a.base))
	a.until("the exit", 2, a.Flat)
	a.until("a denied buy", 2, func() bool { return a.LastTick().Blocked == reason.MaxDailyLoss })

	after := a.books()
	gas := inQuote(native.Sub(native, a.native()))
	loss := before.Quote - after.Quote + gas
	t.Logf("lost %s, of which %s is gas", loss, gas)
	if loss < val("22") || loss > val("30") || after.Base != before.Base {
		t.Errorf("expected a loss of 22 to 30 and no coins, found %s and %s", loss, after.Base-before.Base)
	}
	a.settled(3)
}
