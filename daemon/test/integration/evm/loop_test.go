package evm

import (
	"context"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
)

// agentConfig configures the daemon on the chain. A tick takes a minute, so an order has a minute
// to be mined.
const agentConfig = configtest.Simulated + configtest.Eager + `
tick: {interval: 1m, deadline: 10s}
quarantine: {clearTicks: 3}
oracle: {maxAge: 1m}
economics: {capital: "10000", tradeQuantity: "2", slippageBpsLimit: 100, burnShareBps: 5000}
risk: {emergencySlippageBps: 500}
lease: {duration: 1m}
`

// trader is an agent on the chain, whose clock is that of the newest block. Only the test makes
// blocks.
type trader struct {
	*agenttest.Agent
	*chain
	// change, if set, changes the venue's settings.
	change func(*uniswapv2.Config)
}

func newTrader(c *chain) *trader {
	a := &trader{Agent: agenttest.New(c.t), chain: c}
	wall := func() time.Time { return time.Unix(int64(c.head().Time), 0) }
	a.Spec = agentConfig
	a.Wait = func() {}
	a.Time = loop.Clock{Wall: wall, Boot: func() time.Duration { return time.Duration(wall().UnixNano()) }}
	a.NewVenue = func(*config.Config, *core.State) (venue.Venue, error) {
		s := c.settings()
		if a.change != nil {
			a.change(&s)
		}
		return uniswapv2.New(s)
	}
	return a
}

// ticks runs n ticks, with blocks after each. With two, an order is final before the next tick.
func (a *trader) ticks(n, blocks int) {
	a.t.Helper()
	for range n {
		a.Tick(1)
		a.blocks(blocks)
	}
}

// until runs 1 to 20 ticks, with blocks after each, until the condition holds.
func (a *trader) until(what string, blocks int, holds func() bool) {
	a.t.Helper()
	a.Tick(1)
	a.Until(what, 19, func() bool { a.blocks(blocks); return holds() })
}

// books reads the trader's swaps and balances from the chain.
func (a *trader) books() venuetest.Books {
	a.t.Helper()
	amount := func(units *big.Int, decimals uint8) fixed.Value {
		v, err := evm.FromUnits(units, decimals, fixed.Floor)
		a.must(err)
		return v
	}
	b := venuetest.Books{
		Base:      amount(a.balance(a.base, a.trader), a.baseDecimals),
		Quote:     amount(a.balance(a.quote, a.trader), a.quoteDecimals),
		NativeGas: true,
	}
	transfers, err := a.Client().FilterLogs(a.t.Context(), ethereum.FilterQuery{
		FromBlock: new(big.Int), Addresses: []common.Address{a.base},
		Topics: [][]common.Hash{{crypto.Keccak256Hash([]byte("Transfer(address,address,uint256)"))}},
	})
	a.must(err)
	for _, transfer := range transfers {
		qty := amount(new(big.Int).SetBytes(transfer.Data), a.baseDecimals)
		switch common.BytesToHash(addressOf(a.trader).Bytes()) {
		case transfer.Topics[1]:
			b.Orders = append(b.Orders, venuetest.Order{Side: core.Sell, Executed: qty})
		case transfer.Topics[2]:
			b.Orders = append(b.Orders, venuetest.Order{Side: core.Buy, Executed: qty})
		}
	}
	return b
}

const (
	exact        = "a token has one exact balance for every address"
	noRules      = "a pool has no minimum, tick size or status, and is never removed"
	poolFee      = "the pool's fee is fixed, and part of the swap's price"
	notCorrected = "not corrected: an old block cannot tell a wrong clock from a stalled node"
)

// TestConformance checks that the venue survives lost responses, and crashes around an order.
func TestConformance(t *testing.T) {
	venuetest.Run(t, func(t *testing.T) *venuetest.Venue {
		a := newTrader(startUniswap(t))
		p := newProxy(t, a.url)
		a.change = func(s *uniswapv2.Config) { s.RPCURL = p.URL }
		a.Wait = func() {
			a.blocks(2)
			if open := a.State().Open; open != nil && a.Ledger.Head().Size > open.Seq+4 { // it was never sent
				a.expire()
			}
		}
		return &venuetest.Venue{
			Agent: a.Agent, Books: a.books, Heal: func() { p.on(pass) },
			Inject: map[venuetest.Fault]func(core.Action){
				venuetest.LostReply: func(core.Action) { p.on(loseReply, "eth_sendRawTransaction") },
				venuetest.Rejection: func(core.Action) { p.on(refuse, "eth_sendRawTransaction") },
				venuetest.Outage:    func(core.Action) { p.on(cut) },

				venuetest.FailedBalanceRead: func(core.Action) { p.refuseNext.Store(http.StatusBadGateway) },
				venuetest.Throttled:         func(core.Action) { p.refuseNext.Store(http.StatusTooManyRequests) },
				venuetest.SharedKey: func(core.Action) {
					a.sends(a.trader, a.quote, approve.Pack(addressOf(a.owner), one))
				},
			},
		}
	}, map[venuetest.Fault]string{
		venuetest.PartialFill: "a swap is atomic: it fills completely or reverts",
		venuetest.StopTrigger: "a pool has no stop orders",

		venuetest.EarnBalance:     exact,
		venuetest.RoundedBalance:  exact,
		venuetest.EmptyAccount:    exact,
		venuetest.RaisedMinimum:   noRules,
		venuetest.CoarserTick:     noRules,
		venuetest.MarketClosed:    noRules,
		venuetest.Delisted:        noRules,
		venuetest.FeeInCoins:      poolFee,
		venuetest.HigherFee:       poolFee,
		venuetest.ClockAhead:      "the agent's clock is the chain's here: see TestDeadlineIsCountedOnTheChainsClock",
		venuetest.ClockBehind:     notCorrected,
		venuetest.FailedClockRead: "the newest block comes in one batch with the balances",
		venuetest.HugeBalance:     "not simulated on the chain: venue.Balance caps it, and has its own test",
		venuetest.UnknownError:    "a node's message is never quoted, because the key in its URL may be of any form",
	})
}

// settled checks at the end of a test that ledger and chain agree. Every intent was sent at most
// once and reported once. Position and cash are those of the account, and the records replay to
// the same bytes.
func (a *trader) settled(transactions uint64) {
	a.t.Helper()
	a.ticks(1, 0)
	a.Crash()
	a.CheckReplay()
	acc := a.LastTick().Obs.Account
	if acc.Base != a.State().Position.Qty {
		a.t.Fatalf("the account has %s base, the ledger %s", acc.Base, a.State().Position.Qty)
	}
	// Gas is paid in the native coin. So the quote balance is the ledger's cash and what the ledger
	// booked for gas.
	var gas fixed.Value
	for _, o := range a.Outcomes() {
		gas += o.Gas
	}
	// The ledger books a burn as ordered. The transfer leaves out what the token cannot represent,
	// which is less than a unit of its six decimals.
	dust := acc.Quote - a.State().Cash - gas
	if dust < 0 || dust >= val("0.000001") || dust > 0 && a.State().Burned == 0 {
		a.t.Fatalf("the account has %s quote, the ledger %s and %s of gas", acc.Quote, a.State().Cash, gas)
	}
	if n := a.nonce(a.trader); n != 2+transactions {
		a.t.Fatalf("expected %d transactions after the two approvals, found %d", transactions, n-2)
	}
}

// pump lets another trader buy, so that the pool's price rises.
func (a *trader) pump() {
	a.t.Helper()
	a.sends(a.owner, a.quote, approve.Pack(a.router, times(10_000, pow6)))
	a.sends(a.owner, a.router, swapIn.Pack(times(10_000, pow6), one, []common.Address{a.quote, a.base},
		addressOf(a.owner), forever))
}

func TestRoundTripAndItsBurnOnTheChain(t *testing.T) {
	a := newTrader(startUniswap(t))
	a.Start()
	a.until("a buy", 2, func() bool { return a.State().Open != nil })
	if a.Holding() {
		t.Fatal("a fill was told before its transaction was final")
	}
	a.until("its fill", 2, a.Holding)
	a.pump() // the pool's price rises by 21 %
	a.Price = agenttest.At("120")
	a.until("a burn", 1, func() bool { return a.LastTick().Act != nil && a.LastTick().Act.Side == core.Burn })
	if !soldAndFinal(a) {
		t.Fatalf("burned before the sell was final: %+v", a.Outcomes())
	}
	a.Price = agenttest.At("") // no other trade begins
	a.until("its end", 1, a.Flat)
	var sides []string
	for _, o := range a.Outcomes() {
		sides = append(sides, fmt.Sprintf("%s %s", o.Side, o.Result))
	}
	got := strings.Join(sides, ", ")
	if !strings.Contains(got, "buy filled") || !strings.Contains(got, "sell filled") ||
		!strings.HasSuffix(got, "burn filled") {
		t.Fatalf("found %s", got)
	}
	if dust := a.State().Burned - a.burntOnChain(); a.State().Burned <= 0 || dust < 0 || dust >= val("0.000001") {
		t.Fatalf("the ledger burned %s, the chain %s", a.State().Burned, a.burntOnChain())
	}
	a.settled(3)
}

// soldAndFinal reports whether the last outcome is that of a sell, filled in full.
func soldAndFinal(a *trader) bool {
	all := a.Outcomes()
	for i := len(all) - 1; i >= 0; i-- {
		if all[i].Side == core.Sell {
			return all[i].Result == core.Filled
		}
	}
	return false
}

// TestCrashAroundEachSendLosesNothingAndSendsNothingTwice kills the process before or after each
// of the three kinds of order is sent.
func TestCrashAroundEachSendLosesNothingAndSendsNothingTwice(t *testing.T) {
	for _, side := range []core.Side{core.Buy, core.Sell, core.Burn} {
		for _, at := range []agenttest.CrashPoint{agenttest.BeforeSend, agenttest.AfterSend} {
			t.Run(fmt.Sprintf("%s, %s", side, at), func(t *testing.T) {
				a := newTrader(startUniswap(t))
				before := at == agenttest.BeforeSend
				a.Start()
				if side != core.Buy {
					a.until("a position", 2, a.Holding)
					a.pump()
					a.Price = agenttest.At("120")
				}
				a.Wait = func() { a.blocks(2) }
				a.CrashAtOrder(side, at)
				a.Wait = func() {}
				if before || side != core.Burn {
					a.blocks(2)
				}
				a.Start()
				a.Price = agenttest.At("") // the exit of this trade, and no other trade
				sent := uint64(map[core.Side]int{core.Buy: 1, core.Sell: 2, core.Burn: 3}[side])
				switch {
				case side == core.Buy && before: // the order is not sent any more, and ends by its deadline
					a.ticks(1, 0)
					if a.State().Open == nil {
						t.Fatalf("expected the intent open until its deadline, found %+v", a.Outcomes())
					}
					a.expire()
					a.ticks(1, 2)
					if out := a.Outcomes(); out[len(out)-1].Result != core.Cancelled || a.Holding() {
						t.Fatalf("found %+v", out)
					}
					sent = 0
				case side == core.Buy: // the buy was filled; the kernel saw no tick of it, so the shell makes it sell
					a.until("its fill", 2, a.Holding)
					a.until("the exit", 2, a.Flat)
					sent = 2
				default:
					a.until("the end of the trade", 2, func() bool { return a.Flat() && a.State().Burned > 0 })
					sent = 3
				}
				a.settled(sent)
				count := map[string]int{}
				for _, o := range a.Outcomes() {
					if o.Result.Final() {
						count[o.ID]++
					}
				}
				for id, n := range count {
					if n != 1 {
						t.Fatalf("%d final outcomes of %s", n, id)
					}
				}
			})
		}
	}
}

func TestLostReplyIsNoAnomalyAndTheFillIsKept(t *testing.T) {
	c := startUniswap(t)
	p := newProxy(t, c.url)
	a := newTrader(c)
	a.change = func(s *uniswapv2.Config) { s.RPCURL = p.URL }
	p.on(loseReply, "eth_sendRawTransaction")
	a.Start()
	a.until("a buy", 0, func() bool { return a.State().Open != nil })
	p.on(pass)
	a.blocks(2)
	a.ticks(1, 2)
	if found := a.Anomalies(0); !a.Holding() || len(found) > 0 || a.Outcomes()[0].Result != core.Ambiguous {
		t.Fatalf("expected an ambiguous buy, its fill and no anomaly, found %+v and %v", a.Outcomes(), found)
	}
	a.until("the exit", 2, a.Flat)
	a.Price = agenttest.At("") // no further trade
	if n := p.count("eth_sendRawTransaction"); n != 2 {
		t.Fatalf("expected a buy and a sell sent, found %d", n)
	}
	a.settled(2)
}

func TestSellThatRevertsIsTriedAgainUntilThePositionIsFlat(t *testing.T) {
	c := startUniswap(t)
	a := newTrader(c)
	a.Start()
	a.until("a position", 2, a.Holding)
	a.sends(a.owner, a.base, approve.Pack(a.router, times(1_000, ether)))
	a.until("a sell", 0, func() bool { return a.State().Open != nil && a.State().Open.Side == core.Sell })
	// Another trader sells much in the same block, before the agent.
	front := a.sign(a.owner, a.nonce(a.owner), 50, &a.router, nil,
		swapIn.Pack(times(200, ether), one, []common.Address{a.base, a.quote}, addressOf(a.owner), forever))
	a.must(a.Client().SendTransaction(context.Background(), front))
	a.blocks(2)
	a.Price = agenttest.At("69") // the pool's price now
	a.ticks(1, 0)
	a.CheckQuarantine(core.PositionMismatch) // as after any unfilled sale that a tick finds
	out := a.Outcomes()
	if !slices.ContainsFunc(out, func(o core.Outcome) bool { return o.Result == core.Cancelled && o.Gas > 0 }) ||
		!a.Holding() {
		t.Fatalf("found %+v", out)
	}
	a.blocks(2)
	a.until("the exit", 2, a.Flat)
	a.settled(3)
}
