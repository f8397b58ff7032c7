package evm

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// The chain's own faults, through the loop.

func TestBuyWhoseBlockIsReorganisedAwayIsBookedOnceWhenItIsFinal(t *testing.T) {
	a := newTrader(startUniswap(t))
	a.change = func(s *uniswapv2.Config) { s.Confirmations = 3 }
	a.Start()
	a.until("a buy", 0, func() bool { return a.State().Open != nil })
	parent := a.head().Hash()
	told := a.Outcomes()[0]
	tx, _, err := a.Client().TransactionByHash(t.Context(),
		common.HexToHash(strings.TrimPrefix(told.Reason, "sent as ")))
	a.must(err)
	open := func(when string) {
		t.Helper()
		if a.ticks(1, 0); a.Holding() || a.State().Open == nil {
			t.Fatalf("%s: expected it open, found %+v of %+v", when, a.State().Position, a.Outcomes())
		}
	}
	a.blocks(1)
	open("in a block that is not deep enough")
	a.must(a.Fork(parent)) // a longer branch without the transaction
	a.Rollback()
	a.blocks(4)
	open("in no block any more")
	a.must(a.Client().SendTransaction(t.Context(), tx)) // the network still knows the transaction
	a.blocks(3)
	a.ticks(1, 3) // the kernel sells at the third tick, so a buy must be final by then
	if !a.Holding() || a.State().Position.Qty != val("2") || a.State().Quarantine.Active {
		t.Fatalf("expected its fill and no anomaly, found %+v, %+v of %+v",
			a.State().Position, a.Outcomes(), a.LastTick().Anomalies)
	}
	a.Price = agenttest.At("")
	a.until("the exit", 3, a.Flat)
	a.settled(a.mined())
}

func TestSellWhoseGasWasEstimatedTooLowIsTriedAgainWithMore(t *testing.T) {
	a := newTrader(startUniswap(t))
	a.Start()
	a.until("a position", 2, a.Holding)
	a.pump()
	a.Price = agenttest.At("120")
	// The node estimates gas at the newest block. After that block the token needs 1,200,000 more.
	a.sends(a.owner, a.base, greedyAfter.Pack(new(big.Int).Add(a.head().Number, one)))
	a.until("a sell", 0, func() bool { return a.State().Open != nil && a.State().Open.Side == core.Sell })
	a.blocks(2)
	a.ticks(1, 0)
	a.CheckQuarantine(core.OrderRejected)
	ranOut := func(o core.Outcome) bool {
		return o.Side == core.Sell && o.Result == core.Rejected && o.Gas > 0 &&
			strings.Contains(o.Reason, "it ran out of gas")
	}
	if !slices.ContainsFunc(a.Outcomes(), ranOut) || !a.Holding() {
		t.Fatalf("expected a sell that ran out of gas, and its gas booked, found %+v", a.Outcomes())
	}
	a.blocks(2)
	a.until("the exit", 2, func() bool { return a.State().Position.Qty == 0 })
	a.Price = agenttest.At("")
	a.until("its end", 2, a.Flat)
	a.settled(a.mined())
}

// TestFeedThatStandsStillIsAQuarantineAndAnExit trades by a Chainlink feed and the pair. Both
// are needed for a quorum.
func TestFeedThatStandsStillIsAQuarantineAndAnExit(t *testing.T) {
	a := newTrader(startUniswap(t))
	feed := a.deploy("Aggregator", word(uint8(8)))
	round := int64(0)
	update := func() {
		t.Helper()
		round++
		now := big.NewInt(int64(a.head().Time))
		a.sends(a.owner, feed, setRound.Pack(big.NewInt(round), big.NewInt(100_00000000), now, now, big.NewInt(round)))
	}
	a.Spec += fmt.Sprintf(`
oracle:
  toleranceBps: 500 # the agent's own trades move the pair's price
  sources:
  - {name: feed, chainlink: {rpcURL: %[1]q, chainID: %[2]d, feed: %[3]q}}
  - {name: pair, uniswapV2: {rpcURL: %[1]q, chainID: %[2]d, pair: %[4]q, base: %[5]q}}
`, a.url, simulatedChainID, feed.Hex(), a.pair.Hex(), a.base.Hex())
	feeds, err := oracle.New(configtest.New(t, a.Machine, a.Spec).Oracle.Sources)
	a.must(err)
	a.Sources = func(ctx context.Context, tick uint64, ms int64) []guard.Quote {
		return oracle.Gather(ctx, feeds, tick, ms)
	}
	update()
	a.Start()
	a.until("a position", 2, a.Holding)
	a.pass(61 * time.Second) // maxAge is 1m, and the feed has no new round
	a.blocks(1)
	a.ticks(1, 2)
	a.CheckQuarantine(core.OracleStale)
	q := a.LastTick().Obs.Quotes
	if q[0].Err != "" || q[1].Err != "" || a.LastTick().Act == nil || !a.LastTick().Act.Forced ||
		a.LastTick().Act.Side != core.Sell {
		t.Fatalf("expected a forced exit because of the feed's age, found %+v of %+v", a.LastTick().Act, q)
	}
	a.until("the exit", 2, a.Flat)
	for range 3 {
		if a.ticks(1, 1); a.LastTick().Facts.Fresh.OK || !a.Flat() || a.State().Open != nil {
			t.Fatalf("expected nothing while the feed stands still, found %+v, %+v", a.State().Position, a.State().Open)
		}
	}
	update()
	a.until("another position", 2, func() bool { update(); return a.Holding() && !a.State().Quarantine.Active })
	a.pass(61 * time.Second)
	a.blocks(1)
	a.until("another exit", 2, a.Flat)
	a.settled(a.mined())
}
