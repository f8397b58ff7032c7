package evm

import (
	"context"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	ethereum "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
)

func callMsg(to common.Address, data []byte) ethereum.CallMsg {
	return ethereum.CallMsg{To: &to, Data: data}
}

func val(s string) fixed.Value { return fixed.MustParse(s) }

const dead = "0x000000000000000000000000000000000000dEaD"

// settings returns the venue's configuration on the chain. A transaction is final after two
// blocks.
func (c *chain) settings() uniswapv2.Config {
	return uniswapv2.Config{
		RPCURL:          c.url,
		ChainID:         simulatedChainID,
		Router:          c.router.Hex(),
		Base:            c.base.Hex(),
		Quote:           c.quote.Hex(),
		Account:         addressOf(c.trader).Hex(),
		BurnAddress:     dead,
		KeyFile:         c.keyFile(c.trader),
		FeeBpsBuy:       30,
		FeeBpsSell:      30,
		Confirmations:   2,
		GasMarginBps:    2_000,
		MaxGasPriceGwei: 100,
		NativePrice:     val("2000"),
		Now:             func() time.Time { return time.Unix(int64(c.head().Time), 0) },
	}
}

// trades is a venue with its chain and the orders of a test.
type trades struct {
	*chain
	v   *uniswapv2.Venue
	ctx context.Context
	// booked stands for the ledger.
	booked core.ChainState
}

// trading returns a venue with the settings, after change has changed them.
func (c *chain) trading(change func(*uniswapv2.Config)) *trades {
	c.t.Helper()
	s := c.settings()
	if change != nil {
		change(&s)
	}
	v, err := uniswapv2.New(s)
	c.must(err)
	t := &trades{chain: c, v: v, ctx: context.Background()}
	v.Follow(func() core.ChainState { return t.booked }, func() bool { return false })
	return t
}

// order returns an order that is made now and expires a minute after the newest block.
func (c *trades) order(side core.Side, qty, limit string) venue.Order {
	c.t.Helper()
	a := c.v.Account(c.ctx)
	if a.Err != "" {
		c.t.Fatal(a.Err)
	}
	return venue.Order{ID: "test", Action: core.Action{
		Side:        side,
		Qty:         val(qty),
		Limit:       val(limit),
		Reference:   val("100"),
		Expires:     int64(c.head().Time+60) * 1000,
		ResendToken: a.ResendToken,
	}}
}

// want fails unless the status has this result and a reason that contains the text.
func (c *trades) want(a venue.OrderStatus, result core.Result, text string) venue.OrderStatus {
	c.t.Helper()
	if a.Result != result || !strings.Contains(a.Reason, text) {
		c.t.Fatalf("expected %s: %s, found %+v", result, text, a)
	}
	return a
}

// pending fails unless the status shows a transaction in that state, with nothing wrong.
func (c *trades) pending(a venue.OrderStatus, state core.TransactionState) venue.OrderStatus {
	c.t.Helper()
	if a.Result != core.Pending || a.Transaction.State != state || a.Reason != "" {
		c.t.Fatalf("expected a transaction that is %s, found %+v", state, a)
	}
	return a
}

// does sends the order and returns its transaction from the node.
func (c *trades) does(o venue.Order) *types.Transaction {
	c.t.Helper()
	a := c.pending(c.v.Do(c.ctx, o), core.TransactionWaiting)
	tx, _, err := c.Client().TransactionByHash(c.ctx, common.HexToHash(a.Transaction.Hash))
	c.must(err)
	return tx
}

// fills sends the order and mines it until it is final.
func (c *trades) fills(o venue.Order) core.Fill {
	c.t.Helper()
	c.does(o)
	c.blocks(2)
	return c.filled(c.v.Query(c.ctx, o))
}

func (c *trades) filled(a venue.OrderStatus) core.Fill {
	c.t.Helper()
	c.want(a, core.Filled, "")
	if len(a.Fills) != 1 || a.Gas <= 0 {
		c.t.Fatalf("expected one fill and gas, found %+v", a)
	}
	return a.Fills[0]
}

// expire lets two minutes of the chain's time pass.
func (c *chain) expire() {
	c.t.Helper()
	c.pass(2 * time.Minute)
	c.blocks(3)
}

// native returns the trader's balance of the native coin.
func (c *chain) native() *big.Int {
	c.t.Helper()
	b, err := c.Client().BalanceAt(context.Background(), addressOf(c.trader), nil)
	c.must(err)
	return b
}

// inQuote returns an amount of the native coin in quote units at a price of 2000, rounded up.
func inQuote(native *big.Int) fixed.Value {
	n := evm.MulDiv(fixed.Ceil, []*big.Int{native, big.NewInt(2000)}, []*big.Int{big.NewInt(1e9)})
	return fixed.Value(n.Int64())
}

func TestBuyASellAndABurnThroughTheRealRouter(t *testing.T) {
	c := startUniswap(t).trading(nil)
	before := c.v.Account(c.ctx)
	native := c.native()
	if before.Err != "" || before.Base != 0 || before.Quote != val("10000") ||
		!strings.Contains(before.ResendToken, "nonce=2 ") {
		t.Fatalf("found %+v", before)
	}

	buy := c.order(core.Buy, "2", "101")
	c.does(buy)
	c.pending(c.v.Query(c.ctx, buy), core.TransactionWaiting)
	// The same order again is a query, and is not sent again.
	c.pending(c.v.Do(c.ctx, buy), core.TransactionWaiting)
	c.Commit()
	c.pending(c.v.Query(c.ctx, buy), core.TransactionMined)
	c.pending(c.v.Cancel(c.ctx, buy), core.TransactionMined)
	c.Commit()
	status := c.v.Query(c.ctx, buy)
	fill := c.filled(status)
	after := c.v.Account(c.ctx)
	// The price is 100, and the slippage that of 2 out of 1,000. x*y=k gives 200.4008..., and 0.3 %
	// of the payment goes to the pool.
	if after.Base != val("2") || fill.Qty != val("2") || fill.Price < val("100.2") || fill.Price > val("100.21") {
		t.Fatalf("found %+v and %+v", fill, after)
	}
	cost, _ := fill.Qty.Mul(fill.Price, fixed.Ceil)
	if cost+fill.Fee != before.Quote-after.Quote {
		t.Fatalf("expected %s paid, found %+v", before.Quote-after.Quote, fill)
	}
	if spent := new(big.Int).Sub(native, c.native()); status.Gas != inQuote(spent) {
		t.Fatalf("expected gas worth %s, found %s", inQuote(spent), status.Gas)
	}

	before = after
	fill = c.fills(c.order(core.Sell, "2", "99"))
	after = c.v.Account(c.ctx)
	worth, _ := fill.Qty.Mul(fill.Price, fixed.Floor)
	if worth-fill.Fee != after.Quote-before.Quote || after.Base != 0 || fill.Price < val("99") {
		t.Fatalf("expected %s got, found %+v", after.Quote-before.Quote, fill)
	}

	before = after
	burn := c.order(core.Burn, "1.5", "0")
	c.does(burn)
	c.blocks(2)
	if a := c.want(c.v.Query(c.ctx, burn), core.Filled, ""); a.Gas <= 0 || len(a.Fills) != 0 {
		t.Fatalf("found %+v", a)
	}
	got := new(big.Int).SetBytes(c.call(c.quote, evm.BalanceOf.Pack(common.HexToAddress(dead))))
	if after = c.v.Account(c.ctx); before.Quote-after.Quote != val("1.5") || got.Int64() != 1_500_000 {
		t.Fatalf("expected 1.5 burned, found %s less and %s at the burn address", before.Quote-after.Quote, got)
	}
}

// This test trades the wrapped native coin as base, whose price books the gas. The
// quote token has 18 decimals and a burn function.
func TestWrappedCoinForATokenThatBurnsItself(t *testing.T) {
	c := startNode(t)
	c.weth = c.deploy("WETH")
	c.factory = c.deploy("Factory", word(addressOf(c.owner)))
	c.router = c.deploy("Router", word(c.factory), word(c.weth))
	c.base = c.weth
	c.quote = c.deploy("Token", word(uint8(18)), word(times(1_000_000_000, ether)))
	c.quoteDecimals = 18
	c.mines(c.owner, &c.weth, times(500, ether), deposit.Pack())
	c.pool(times(500, ether), times(1_000_000, ether)) // a price of 2000
	c.sends(c.owner, c.quote, transfer.Pack(addressOf(c.trader), times(10_000, ether)))
	v := c.trading(func(s *uniswapv2.Config) {
		s.NativePrice = 0
		s.BurnAddress = ""
	})

	var progress []string
	tenThousand := val("10000")
	ten := val("10")
	approving := make(chan error, 1)
	go func() {
		approving <- v.v.Approve(v.ctx, &ten, &tenThousand, func(s string) { progress = append(progress, s) })
	}()
	for waiting := true; waiting; {
		select {
		case err := <-approving:
			c.must(err)
			waiting = false
		case <-time.After(50 * time.Millisecond):
			c.Commit()
		}
	}
	if len(progress) != 4 || !strings.Contains(progress[1], "base: the allowance is 10") {
		t.Fatalf("found %q", progress)
	}

	o := v.order(core.Buy, "0.5", "2020")
	o.Reference = val("2000")
	native := c.native()
	v.does(o)
	c.blocks(2)
	a := v.v.Query(v.ctx, o)
	v.filled(a)
	if spent := new(big.Int).Sub(native, c.native()); a.Gas != inQuote(spent) {
		t.Fatalf("expected gas at the order's reference, %s, found %s", inQuote(spent), a.Gas)
	}
	supply := func() *big.Int {
		return new(big.Int).SetBytes(c.call(c.quote, evm.NewMethod("totalSupply()", "uint256").Pack()))
	}
	before := supply()
	burn := v.order(core.Burn, "3", "0")
	burn.Reference = 0
	v.does(burn)
	c.blocks(2)
	if a := v.want(v.v.Query(v.ctx, burn), core.Filled, ""); a.Gas <= 0 { // gas is booked at the pool's price
		t.Fatalf("found %+v", a)
	}
	if burned := new(big.Int).Sub(before, supply()); burned.Cmp(times(3, ether)) != 0 {
		t.Fatalf("expected 3 burned, found %s", burned)
	}
}

func TestReplyThatIsLostIsAmbiguousAndThenFound(t *testing.T) {
	c := startUniswap(t)
	p := newProxy(t, c.url)
	v := c.trading(func(s *uniswapv2.Config) { s.RPCURL = p.URL })
	for _, f := range []fault{loseReply, cut, gateway} {
		o := v.order(core.Buy, "2", "103")
		sent := p.count("eth_sendRawTransaction")
		p.on(f, "eth_sendRawTransaction")
		v.want(v.v.Do(v.ctx, o), core.Ambiguous, "no response")
		p.on(pass)
		if n := p.count("eth_sendRawTransaction") - sent; n != 1 {
			t.Fatalf("expected one try, found %d", n)
		}
		if f != loseReply { // a buy that never arrived is not sent again
			o.Resend = true
			v.pending(v.v.Query(v.ctx, o), core.TransactionWaiting)
			c.expire()
			a := v.want(v.v.Query(v.ctx, o), core.NotFound, "its deadline")
			if a.Replay || a.Gas != 0 {
				t.Fatalf("found %+v", a)
			}
			continue
		}
		v.pending(v.v.Query(v.ctx, o), core.TransactionWaiting)
		c.blocks(2)
		v.filled(v.v.Query(v.ctx, o))
	}
	p.on(cut) // the node does not respond
	if a := v.v.Account(v.ctx); !strings.Contains(a.Err, "the response was truncated") || a.ResendToken != "" {
		t.Fatalf("found %+v", a)
	}
}

func TestTransactionThatIsDroppedIsResubmittedUnchanged(t *testing.T) {
	c := startUniswap(t).trading(nil)
	c.fills(c.order(core.Buy, "2", "101"))
	sell := c.order(core.Sell, "2", "98")
	c.does(sell)
	c.Rollback()
	c.pending(c.v.Query(c.ctx, sell), core.TransactionWaiting)
	sell.Resend = true
	c.pending(c.v.Query(c.ctx, sell), core.TransactionWaiting)
	c.pending(c.v.Query(c.ctx, sell), core.TransactionWaiting)
	c.blocks(2)
	c.filled(c.v.Query(c.ctx, sell))
	if a := c.v.Account(c.ctx); a.Base != 0 {
		t.Fatalf("found %+v", a)
	}
}

func TestBlockThatIsReorganisedAwayTakesItsFillsBackAndLosesNone(t *testing.T) {
	c := startUniswap(t).trading(func(s *uniswapv2.Config) { s.Confirmations = 3 })
	buy := c.order(core.Buy, "2", "101")
	parent := c.head().Hash()
	tx := c.does(buy)
	c.blocks(1)
	c.pending(c.v.Query(c.ctx, buy), core.TransactionMined)
	// A longer branch without the transaction.
	c.must(c.Fork(parent))
	c.Rollback()
	c.blocks(4)
	c.pending(c.v.Query(c.ctx, buy), core.TransactionWaiting)
	if a := c.v.Account(c.ctx); a.Base != 0 {
		t.Fatalf("found %+v", a)
	}
	// A branch in which the transaction is mined once.
	c.must(c.Client().SendTransaction(c.ctx, tx))
	c.blocks(1)
	c.pending(c.v.Query(c.ctx, buy), core.TransactionMined)
	c.Commit()
	c.filled(c.v.Query(c.ctx, buy))
	if a := c.v.Account(c.ctx); a.Base != val("2") {
		t.Fatalf("found %+v", a)
	}
}

func TestOrderThatCannotBeExecutedAnyMoreIsNotFound(t *testing.T) {
	c := startUniswap(t).trading(nil)
	c.fills(c.order(core.Buy, "2", "101"))

	// Another wallet uses the same key and nonce, and pays more.
	sell := c.order(core.Sell, "2", "98")
	c.does(sell)
	to := addressOf(c.owner)
	other := c.sign(c.trader, c.nonce(c.trader), 50, &to, big.NewInt(1), nil)
	c.must(c.Client().SendTransaction(c.ctx, other))
	c.Commit()
	c.want(c.v.Query(c.ctx, sell), core.Pending, "its nonce 3")
	c.Commit()
	if a := c.want(c.v.Query(c.ctx, sell), core.NotFound,
		"another transaction used its nonce 3"); !a.Replay || a.Gas != 0 {
		t.Fatalf("found %+v", a)
	}
	// If the order was not sent yet, it is rejected.
	late := c.order(core.Sell, "2", "98")
	c.mines(c.trader, &to, big.NewInt(1), nil)
	if a := c.want(c.v.Do(c.ctx, late), core.Rejected,
		"not sent: expected the account's next nonce to be the ticket's 4, found 5"); !a.Replay {
		t.Fatalf("found %+v", a)
	}

	// A sell that is not mined in time is given up. The next one has the same nonce and a higher
	// price. If the old one is then resubmitted, it reverts. Its gas is booked with the sell
	// that it made impossible.
	first := c.order(core.Sell, "2", "98")
	old := c.does(first)
	c.Rollback()
	c.expire()
	c.booked = c.want(c.v.Query(c.ctx, first), core.Cancelled, "no block took it").Chain
	second := c.order(core.Sell, "2", "98")
	c.does(second)
	c.Rollback()
	native := c.native()
	c.must(c.Client().SendTransaction(c.ctx, old))
	c.blocks(2)
	a := c.want(c.v.Query(c.ctx, second), core.Cancelled, "another transaction used its nonce 5")
	if spent := new(big.Int).Sub(native, c.native()); a.Replay || a.Gas != inQuote(spent) {
		t.Fatalf("expected gas of %s, found %+v", inQuote(spent), a)
	}
	c.fills(c.order(core.Sell, "2", "98"))
}

func TestRevertIsAnUnfilledOrderWithItsGas(t *testing.T) {
	c := startUniswap(t).trading(nil)
	c.fills(c.order(core.Buy, "2", "101"))

	// The node finds that the transaction would revert, so nothing is sent.
	tight := c.order(core.Sell, "2", "100.5")
	c.want(c.v.Do(c.ctx, tight), core.Cancelled, "beyond the order's limit")

	// The node does not know of a larger sell that comes first in the same block.
	c.sends(c.owner, c.base, approve.Pack(c.router, times(100, ether)))
	sell := c.order(core.Sell, "2", "99")
	native := c.native()
	c.does(sell)
	path := []common.Address{c.base, c.quote}
	front := c.sign(c.owner, c.nonce(c.owner), 50, &c.router, nil,
		swapIn.Pack(times(50, ether), big.NewInt(1), path, addressOf(c.owner), forever))
	c.must(c.Client().SendTransaction(c.ctx, front))
	c.blocks(2)
	a := c.want(c.v.Query(c.ctx, sell), core.Cancelled, "reverted: the price had moved beyond the limit")
	if spent := new(big.Int).Sub(native, c.native()); a.Gas != inQuote(spent) || len(a.Fills) != 0 {
		t.Fatalf("expected gas of %s, found %+v", inQuote(spent), a)
	}
	if a := c.v.Account(c.ctx); a.Base != val("2") {
		t.Fatalf("found %+v", a)
	}
}

func TestGasThatWasEstimatedTooLowIsARejectionAndTheNextHasMore(t *testing.T) {
	c := startUniswap(t).trading(nil)
	c.fills(c.order(core.Buy, "2", "101"))
	c.sends(c.owner, c.base, greedyAfter.Pack(c.head().Number.Add(c.head().Number, big.NewInt(1))))
	sell := c.order(core.Sell, "2", "98")
	// The node estimates gas at the newest block. After that block the token needs 1,200,000 more.
	c.does(sell)
	c.blocks(2)
	if a := c.want(c.v.Query(c.ctx, sell), core.Rejected, "reverted: it ran out of gas, 118"); a.Gas <= 0 {
		t.Fatalf("found %+v", a)
	}
	c.fills(c.order(core.Sell, "2", "98"))

	// A new process does not know this yet. It sees the estimate before it sends anything.
	c.fills(c.order(core.Buy, "2", "101"))
	fresh := c.trading(nil)
	fresh.want(fresh.v.Do(fresh.ctx, fresh.order(core.Sell, "2", "98")), core.Rejected,
		"not sent: expected a gas limit of at least")
	fresh.fills(fresh.order(core.Sell, "2", "98"))
}

func TestTransactionThatCannotSucceedIsNotSent(t *testing.T) {
	c := startUniswap(t)
	for _, test := range []struct {
		name   string
		before func(*trades)
		change func(*venue.Order)
		result core.Result
		want   string
	}{
		{"more than the account has", nil, func(o *venue.Order) {
			o.Qty = val("200")
			o.Limit = val("200")
		},
			core.Rejected, "the order needs 40,120.36 of a token, and the wallet holds 10,000"},
		{"a deadline that no block can meet", nil, func(o *venue.Order) { o.Expires = int64(c.head().Time) * 1000 },
			core.Rejected, "it would expire 1 s before the next block"},
		{"an allowance that is too small for the exit",
			func(v *trades) { v.sends(v.trader, v.base, approve.Pack(v.router, big.NewInt(5))) }, func(*venue.Order) {},
			core.Cancelled, "the router may spend 0 of the base token, and needs 2"},
	} {
		t.Run(test.name, func(t *testing.T) {
			v := c.trading(nil)
			v.t = t
			if test.before != nil {
				test.before(v)
			}
			nonce := c.nonce(c.trader)
			o := v.order(core.Buy, "2", "101")
			test.change(&o)
			v.want(v.v.Do(v.ctx, o), test.result, "not sent: "+test.want)
			c.Commit()
			if n := c.nonce(c.trader); n != nonce {
				t.Fatalf("expected nothing sent, found nonce %d after %d", n, nonce)
			}
		})
	}
}

// TestBuyNeedsTheGasOfItsExitAtTheHighestPrice: the base fee may rise until the exit is sent, and
// the sale's last offer may reach the highest price.
func TestBuyNeedsTheGasOfItsExitAtTheHighestPrice(t *testing.T) {
	c := startUniswap(t).trading(func(s *uniswapv2.Config) { s.MaxGasPriceGwei = 10_000 }) // 12 coins for 1,200,000 gas
	owner := addressOf(c.owner)
	c.mines(c.trader, &owner, times(990, ether), nil)
	c.want(c.v.Do(c.ctx, c.order(core.Buy, "2", "101")), core.Cancelled,
		"and needs 12.0019 for the gas of a buy and its sale")
	trader := addressOf(c.trader)
	c.mines(c.owner, &trader, times(3, ether), nil)
	c.does(c.order(core.Buy, "2", "101"))
}

func TestWalletThatCanJustPayForASaleSendsIt(t *testing.T) {
	c := startUniswap(t).trading(nil)
	c.fills(c.order(core.Buy, "2", "101"))
	keep := times(200_000, c.head().BaseFee)
	gas := times(21_000, times(2, c.head().BaseFee))
	owner := addressOf(c.owner)
	c.must(c.Client().SendTransaction(c.ctx, types.MustSignNewTx(c.trader,
		types.LatestSignerForChainID(big.NewInt(simulatedChainID)), &types.LegacyTx{
			Nonce: c.nonce(c.trader), To: &owner, Gas: 21_000, GasPrice: times(2, c.head().BaseFee),
			Value: new(big.Int).Sub(c.native(), new(big.Int).Add(keep, gas)),
		})))
	c.Commit()
	if left := c.native(); left.Cmp(keep) != 0 {
		t.Fatalf("expected %s wei left, found %s", keep, left)
	}
	c.fills(c.order(core.Sell, "2", "98"))
}

// A daemon can't sell while the allowance is 0. The quote token of these tests demands that step, as USDT does.
func TestAllowanceIsResetOnlyIfTheTokenDemandsIt(t *testing.T) {
	c := startUniswap(t).trading(nil)
	var progress []string
	approving := make(chan error)
	go func() {
		note := func(line string) { progress = append(progress, line) }
		approving <- c.v.Approve(t.Context(), new(val("20")), new(val("30")), note)
	}()
	for end := time.After(60 * time.Second); ; {
		select {
		case err := <-approving:
			got := regexp.MustCompile(`\w+: an allowance of \d+`).FindAllString(strings.Join(progress, "\n"), -1)
			want := []string{"base: an allowance of 20", "quote: an allowance of 0", "quote: an allowance of 30"}
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("expected %q, found %q and %v", want, got, err)
			}
			return
		case <-end:
			t.Fatal("the allowances took over a minute")
		case <-time.After(50 * time.Millisecond):
			c.Commit()
		}
	}
}

func TestSettingsThatDoNotFitTheChainAreReported(t *testing.T) {
	c := startUniswap(t)
	for _, test := range []struct {
		name   string
		change func(*uniswapv2.Config)
		want   string
	}{
		{"another chain", func(s *uniswapv2.Config) { s.ChainID = 1 },
			"expected a node of chain 1, found one of chain 1337"},
		{"a router that is none", func(s *uniswapv2.Config) { s.Router = addressOf(c.owner).Hex() },
			"factory: expected return data, found none"},
		{"a router that is another contract", func(s *uniswapv2.Config) { s.Router = c.base.Hex() },
			"router " + c.base.Hex()},
		{"a token that is none", func(s *uniswapv2.Config) { s.Quote = addressOf(c.owner).Hex() },
			"quote token: decimals: expected return data, found none"},
		{"tokens without a pair", func(s *uniswapv2.Config) { s.Quote = c.weth.Hex() }, "expected a pair of"},
		{"no price of the native coin", func(s *uniswapv2.Config) { s.NativePrice = 0 },
			"expected a native price, or the wrapped native coin " + c.weth.Hex()},
		{"a node that stands still", func(s *uniswapv2.Config) {
			now := s.Now
			s.Now = func() time.Time { return now().Add(time.Hour) }
		}, "expected a newest block at most"},
	} {
		t.Run(test.name, func(t *testing.T) {
			v := c.trading(test.change)
			if a := v.v.Account(v.ctx); !strings.Contains(a.Err, test.want) || a.ResendToken != "" {
				t.Fatalf("expected %q, found %+v", test.want, a)
			}
			o := venue.Order{
				Action: core.Action{Side: core.Buy, Qty: val("2"), Limit: val("101"), Expires: 1, ResendToken: "x"},
			}
			if a := v.v.Do(v.ctx, o); a.Result != core.Rejected || !strings.Contains(a.Reason, "not sent") {
				t.Fatalf("found %+v", a)
			}
			if a := v.v.Query(v.ctx, o); a.Result != core.Pending && a.Result != core.Ambiguous {
				t.Fatalf("found %+v", a)
			}
		})
	}
}

// TestExitThatIsAuthorisedInAdvanceIsFoundByItsNonce queries an exit without knowing whether
// and when it was submitted.
func TestExitThatIsAuthorisedInAdvanceIsFoundByItsNonce(t *testing.T) {
	c := startUniswap(t).trading(nil)
	buy := c.order(core.Buy, "2", "101")
	c.does(buy)
	c.blocks(2)
	status := c.v.Query(c.ctx, buy)
	c.filled(status)
	exit := venue.Order{
		ID: "exit",
		Action: core.Action{Side: core.Sell, Qty: val("2"), Limit: val("98"), Reference: val("100"),
			ResendToken: c.v.Next(buy, status)},
	}
	queried := exit // the deadline is made when the order is submitted
	c.want(c.v.Query(c.ctx, queried), core.NotFound, "its nonce is not used")

	exit.Expires = int64(c.head().Time+60) * 1000
	c.does(exit)
	again := c.trading(nil)                                                           // another process
	again.want(again.v.Query(c.ctx, queried), core.NotFound, "its nonce is not used") // final only after its expiry
	c.Commit()
	again.want(again.v.Query(c.ctx, queried), core.Pending, "in a block that is not final")
	c.Commit()
	again.filled(again.v.Query(c.ctx, queried))

	// Something else uses the nonce of another exit.
	c.fills(c.order(core.Buy, "2", "102"))
	next := c.order(core.Sell, "2", "98")
	queried.ResendToken = c.v.Next(next, venue.OrderStatus{})
	c.fills(next)
	again.want(again.v.Query(c.ctx, queried), core.NotFound, "another transaction used its nonce")
}

// TestExitIsFoundAsItWasSubmitted: a ledger that fails may have kept the last tick, which moved
// the exit's limit. The exit was then submitted with the earlier limit. It also sells no more than
// the account held.
func TestExitIsFoundAsItWasSubmitted(t *testing.T) {
	c := startUniswap(t).trading(nil)
	for _, test := range []struct{ name, limit, qty string }{
		{"another limit", "97", "2"},
		{"a smaller quantity", "98", "1.5"},
	} {
		c.fills(c.order(core.Buy, "2", "105"))
		exit := c.order(core.Sell, "2", "98")
		exit.ResendToken = c.v.Next(exit, venue.OrderStatus{})
		queried := exit
		queried.Expires = 0
		exit.Limit = val(test.limit)
		exit.Qty = val(test.qty)
		c.does(exit)
		c.blocks(2)
		again := c.trading(nil) // another process
		if fill := again.filled(again.v.Query(again.ctx, queried)); fill.Qty != exit.Qty {
			t.Errorf("%s: expected a fill of %s, found %+v", test.name, exit.Qty, fill)
		}
	}
}
