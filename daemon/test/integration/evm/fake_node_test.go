package evm

import (
	"math/big"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/core/types"
	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
	"github.com/taudaemon/taudaemon/daemon/test/fake/uniswaptest"
)

// twinNodes is a real node, and a fake one that began in the same state.
type twinNodes struct {
	*trades
	fake    *uniswaptest.Node
	fakeURL string
	onFake  *uniswapv2.Venue
}

func startTwinNodes(t *testing.T) *twinNodes {
	c := startUniswap(t).trading(nil)
	fake := &uniswaptest.Node{
		ChainID: simulatedChainID, Router: c.router, Pair: c.pair, Base: c.base, Quote: c.quote,
		Wallet: addressOf(c.trader), LeastTip: one, SuggestedTip: one, Now: func() time.Time { return time.Time{} },
		Blocks: []uniswaptest.Block{{State: uniswaptest.State{
			Base: new(big.Int), Quote: c.balance(c.quote, c.trader), Native: c.native(), Nonce: c.nonce(c.trader),
			PoolBase: times(1_000, ether), PoolQuote: times(100_000, pow6),
			BaseAllowed: times(1_000_000, ether), QuoteAllowed: times(1_000_000, pow6),
		}}},
	}
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	n := &twinNodes{c, fake, server.URL, c.trading(func(s *uniswapv2.Config) { s.RPCURL = server.URL }).v}
	n.mine(0)
	return n
}

// mine makes blocks on the real node. The fake one catches up, with the same times and base fees.
func (n *twinNodes) mine(blocks int) {
	n.blocks(blocks)
	for i := int64(len(n.fake.Blocks)); i <= n.head().Number.Int64(); i++ {
		h, err := n.Client().HeaderByNumber(n.ctx, big.NewInt(i))
		n.must(err)
		n.fake.BaseFee = h.BaseFee
		n.fake.Mine(time.Unix(int64(h.Time), 0))
	}
}

// agree compares all but the amount of gas. Both must have the result want.
func (n *twinNodes) agree(want core.Result, ask func(*uniswapv2.Venue) venue.OrderStatus) {
	n.t.Helper()
	var seen []any
	for _, v := range []*uniswapv2.Venue{n.v, n.onFake} {
		status := n.want(ask(v), want, "")
		status.Gas = min(status.Gas, 1)
		if receipt := status.Chain.Receipt; receipt.Tx != "" {
			booked := func() core.ChainState { return core.ChainState{Receipt: receipt} }
			v.Follow(booked, func() bool { return false })
		}
		status.Chain.Receipt.BlockHash = ""
		account := v.Account(n.ctx)
		bid, err := v.Bid(n.ctx, val("1"))
		seen = append(seen, []any{status, account.Base, account.Quote, account.Err, bid, err})
	}
	if diff := cmp.Diff(seen[0], seen[1]); diff != "" {
		n.t.Fatalf("the fake node differs (-real +fake):\n%s", diff)
	}
}

func (n *twinNodes) do(o venue.Order, want core.Result) {
	n.t.Helper()
	n.agree(want, func(v *uniswapv2.Venue) venue.OrderStatus { return v.Do(n.ctx, o) })
}

func (n *twinNodes) query(o venue.Order, want core.Result) {
	n.t.Helper()
	n.agree(want, func(v *uniswapv2.Venue) venue.OrderStatus { return v.Query(n.ctx, o) })
}

func (n *twinNodes) send(tx *types.Transaction, refusal string) {
	n.t.Helper()
	for _, url := range []string{n.url, n.fakeURL} {
		client, err := evm.Dial(url, "")
		n.must(err)
		err = client.Send(n.ctx, tx)
		if (err == nil) != (refusal == "") || evm.MatchMessage(err, refusal) != refusal {
			n.t.Fatalf("%s: expected %q, found %v", url, refusal, err)
		}
	}
}

func (n *twinNodes) drop() {
	n.Rollback()
	n.fake.Drop()
}

func TestFakeNodeAgreesWithTheRealOne(t *testing.T) {
	n := startTwinNodes(t)
	for _, o := range [][3]string{{"buy", "7", "102"}, {"sell", "1.234567", "98"}, {"burn", "3", "0"}} {
		order := n.order(core.Side(o[0]), o[1], o[2])
		n.do(order, core.Pending)
		for range 2 {
			n.query(order, core.Pending)
			n.mine(1)
		}
		n.query(order, core.Filled)
	}
	n.do(n.order(core.Buy, "1", "90"), core.Cancelled)
	n.do(n.order(core.Sell, "1", "110"), core.Cancelled)

	n.do(n.order(core.Sell, "100", "1"), core.Rejected)

	// A sale misses ten seconds of blocks, and its second offer replaces the first.
	sale := n.order(core.Sell, "1", "98")
	sale.Resend = true
	n.mine(10)
	n.do(sale, core.Pending)
	n.query(sale, core.Pending)
	n.mine(2)
	n.query(sale, core.Filled)

	// A sale expires, is mined nevertheless, and is reorganised away.
	late := n.order(core.Sell, "1", "98")
	tx := n.does(late)
	n.drop()
	n.expire()
	n.mine(0)
	n.query(late, core.Cancelled)
	parent := n.head().Hash()
	n.send(tx, "")
	n.send(tx, "already known")
	n.mine(2)
	n.query(late, core.Cancelled)
	n.send(tx, "nonce too low")
	n.must(n.Fork(parent))
	n.fake.Undo(2)
	n.drop()
	n.mine(3)
	n.query(late, core.Cancelled)
	if want, found := n.v.Reorganized(n.ctx), n.onFake.Reorganized(n.ctx); found == "" || found != want {
		t.Errorf("expected the reorganisation %q, found %q", want, found)
	}

	for _, c := range []struct {
		tip, price int64
		refusal    string
	}{{100, 200, ""}, {109, 300, "underpriced"}, {200, 219, "underpriced"}, {110, 220, ""}} {
		n.send(types.MustSignNewTx(n.trader, types.NewLondonSigner(tx.ChainId()), &types.DynamicFeeTx{
			ChainID: tx.ChainId(), Nonce: tx.Nonce(), Gas: tx.Gas(), To: tx.To(),
			GasTipCap: big.NewInt(c.tip * 1e8), GasFeeCap: big.NewInt(c.price * 1e8),
		}), c.refusal)
	}
}
