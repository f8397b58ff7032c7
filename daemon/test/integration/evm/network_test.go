package evm

import (
	"context"
	"fmt"
	"math/big"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/integration/network"
)

// Faults of the network, by toxiproxy's names.
var (
	cutResponse = func(l *network.Link) { l.Poison("reset_peer", network.FromServer, network.Attributes{"timeout": 0}) }
	noResponse  = func(l *network.Link) { l.Poison("timeout", network.FromServer, network.Attributes{"timeout": 0}) }
	lateReply   = func(l *network.Link) {
		l.Poison("latency", network.FromServer, network.Attributes{"latency": 10_000})
	}
	trickle = func(l *network.Link) {
		l.Poison("slicer", network.FromServer, network.Attributes{"average_size": 1, "delay": 100_000})
	}
	halfReply   = func(l *network.Link) { l.Poison("limit_data", network.FromServer, network.Attributes{"bytes": 40}) }
	lateRequest = func(l *network.Link) { l.Poison("latency", network.ToServer, network.Attributes{"latency": 10_000}) }
	cutRequest  = func(l *network.Link) { l.Poison("reset_peer", network.ToServer, network.Attributes{"timeout": 0}) }
)

// disruption is one fault of the network during one transaction.
type disruption struct {
	name string
	// accepted happens when the node has the transaction, before its reply. leaving happens after
	// the responses to all earlier requests. before happens before the first request.
	// Exactly one is set.
	accepted, leaving, before func(l *network.Link)
	reason                    core.AnomalyCode
	message                   string
	// arrives means that the node gets the transaction later, and mines it.
	arrives bool
}

var disruptions = []disruption{
	{
		name:     "the reply is cut off after the node had it",
		accepted: cutResponse,
		reason:   core.OrderAmbiguous,
		message:  "the response was truncated",
	},
	{name: "the reply never comes", accepted: noResponse, reason: core.OrderAmbiguous, message: "deadline exceeded"},
	{
		name:     "the reply takes ten seconds",
		accepted: lateReply,
		reason:   core.OrderAmbiguous,
		message:  "deadline exceeded",
	},
	{name: "the reply trickles", accepted: trickle, reason: core.OrderAmbiguous, message: "deadline exceeded"},
	{
		name:     "the reply ends in the middle",
		accepted: halfReply,
		reason:   core.OrderAmbiguous,
		message:  "the response was truncated",
	},
	{name: "the transaction takes ten seconds", leaving: lateRequest, arrives: true, reason: core.OrderAmbiguous,
		message: "deadline exceeded"},
	{
		name:    "the connection breaks under it",
		leaving: cutRequest,
		reason:  core.OrderAmbiguous,
		message: "the response was truncated",
	},
	{name: "nobody listens any more", before: (*network.Link).Down, reason: core.OrderRejected, message: "not sent: "},
	{
		name:    "the node's name is gone",
		before:  (*network.Link).Forget,
		reason:  core.OrderRejected,
		message: "not sent: ",
	},
}

// TestTransactionIsNeitherSentTwiceNorLostOnABadNetwork tries each fault at a buy
// and at a sell. The test moves the chain's time; calls take the machine's time.
func TestTransactionIsNeitherSentTwiceNorLostOnABadNetwork(t *testing.T) {
	for _, tr := range disruptions {
		for _, side := range []core.Side{core.Buy, core.Sell} {
			t.Run(fmt.Sprintf("%s, %s", tr.name, side), func(t *testing.T) {
				t.Parallel()
				tr.happen(t, side)
			})
		}
	}
}

func (tr *disruption) happen(t *testing.T, side core.Side) {
	c := startUniswap(t)
	// A block gets the machine's time, unless the chain is ahead of that. On a slow machine, the order's
	// deadline would then pass while the test waits for the network. Each block moves the chain a second.
	c.blocks(90)
	p := standing(t, c.url)
	l := network.Serve(t, "node", p)
	a := newTrader(c)
	a.Spec += "tick: {deadline: 5s}\n"
	a.change = func(s *uniswapv2.Config) {
		s.RPCURL = l.URL
		address, err := url.Parse(l.URL)
		c.must(err)
		c.must(os.WriteFile(filepath.Join(filepath.Dir(string(s.KeyFile)), credential.AllowedHosts),
			[]byte(address.Hostname()), 0o600))
	}
	a.Start()
	if side == core.Sell {
		a.until("a position", 2, a.Holding)
	}
	told := len(a.Outcomes())
	sent := p.count("eth_sendRawTransaction")
	switch {
	case tr.accepted != nil:
		p.after("eth_sendRawTransaction", func() { tr.accepted(l) })
	case tr.leaving != nil:
		p.after("eth_estimateGas", func() { tr.leaving(l) })
	default:
		a.OnNextOrder(side, func(core.Action) { tr.before(l) })
	}
	if side == core.Sell {
		a.Price = agenttest.At("120") // another trader pays more, so the agent sells
		a.pump()
	}
	a.until("an outcome", 0, func() bool { return len(a.Outcomes()) > told })
	first := a.Outcomes()[told]
	if first.Side != side || first.Result.Final() != (tr.reason == core.OrderRejected) ||
		!strings.Contains(first.Reason, tr.message) {
		t.Fatalf("expected a %s, and %q, found %+v", side, tr.message, first)
	}
	if tr.accepted != nil {
		a.blocks(1)
	}
	a.ticks(1, 0)
	unsent := tr.reason == core.OrderRejected
	if unsent && !first.Transient || !unsent && (first.Result != core.Ambiguous || a.State().Quarantine.Active) {
		t.Fatalf("expected an outage, or an ambiguous order and no quarantine before its expiry, found %+v and %+v",
			first, a.State().Quarantine)
	}
	if tr.arrives {
		for end := time.Now().Add(time.Minute); p.count("eth_sendRawTransaction") == sent && time.Now().Before(end); {
			time.Sleep(100 * time.Millisecond)
		}
		a.blocks(1)
	}
	l.Heal()
	arrived := tr.accepted != nil || tr.arrives
	if n := p.count("eth_sendRawTransaction") - sent; arrived != (n == 1) || n > 1 {
		t.Fatalf("expected that the node got it: %t, found it %d times", arrived, n)
	}
	a.blocks(2)
	if !arrived && side == core.Buy {
		a.expire()
	}
	a.until("the chain's word", 2, func() bool { return a.State().Open == nil })
	if side == core.Buy && arrived != slices.ContainsFunc(a.Outcomes(),
		func(o core.Outcome) bool { return o.ID == first.ID && len(o.Fills) > 0 }) {
		t.Fatalf("expected its fill: %t, found %+v", arrived, a.Outcomes())
	}
	a.until("a flat account", 2, a.Flat)
	a.until("another trade", 2, func() bool { return !a.State().Quarantine.Active && a.Holding() })
	a.Price = agenttest.At("")
	a.until("its end", 2, a.Flat)
	mined := a.mined()
	if mined < 2 {
		t.Fatalf("expected a round trip, found %d transactions, %+v", mined, a.Outcomes())
	}
	a.settled(mined)
}

// mined returns how many transactions the ledger's outcomes name. Each has paid for its gas.
func (a *trader) mined() (n uint64) {
	a.t.Helper()
	paid := map[string]bool{}
	for _, o := range a.Outcomes() {
		if o.Gas > 0 && !paid[o.ID] {
			paid[o.ID] = true
			n++
		}
	}
	return n
}

// TestChainSourceReportsABadNetworkAndRecovers polls a Chainlink feed and a
// pair. Their node is behind a broken network.
func TestChainSourceReportsABadNetworkAndRecovers(t *testing.T) {
	for _, c := range []struct {
		name string
		do   func(l *network.Link)
		want string
	}{
		{"the response takes ten seconds", lateReply, "deadline"},
		{"the response never comes", noResponse, "deadline"},
		{"the response trickles", trickle, "deadline"},
		{"the response ends in the middle", halfReply, "connect: the response was truncated"},
		{"the connection breaks", cutRequest, "connect: the "},
		{"nobody listens any more", (*network.Link).Down, "connect: no connection: connection refused"},
		{"the name is gone", (*network.Link).Forget, "connect: the host's name is not resolved"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			chain := startUniswap(t)
			feed := chain.deploy("Aggregator", word(uint8(8)))
			now := big.NewInt(int64(chain.head().Time))
			chain.sends(chain.owner, feed, setRound.Pack(one, big.NewInt(100_00000000), now, now, one))
			l := network.Serve(t, "node", standing(t, chain.url))
			sources, err := oracle.New([]config.Source{
				{
					Name:      "feed",
					Chainlink: &config.ChainlinkSource{RPCURL: l.URL, ChainID: simulatedChainID, Feed: feed.Hex()},
				},
				{
					Name: "pair",
					UniswapV2: &config.UniswapV2Source{RPCURL: l.URL, ChainID: simulatedChainID, Pair: chain.pair.Hex(),
						Base: chain.base.Hex()},
				},
			})
			chain.must(err)
			poll := func() []oracle.Quote {
				ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
				defer cancel()
				return oracle.Gather(ctx, sources, 1, int64(chain.head().Time)*1000)
			}
			well := func(q oracle.Quote) bool { return q.Err == "" && q.Price == val("100") }
			if quotes := poll(); !well(quotes[0]) || !well(quotes[1]) {
				t.Fatalf("expected 100 of both, found %+v", quotes)
			}
			c.do(l)
			for _, q := range poll() {
				if !strings.HasPrefix(q.Err, c.want) || q.Price != 0 {
					t.Errorf("expected %q, found %+v", c.want, q)
				}
			}
			l.Heal()
			var quotes []oracle.Quote
			for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
				if quotes = poll(); well(quotes[0]) && well(quotes[1]) {
					return
				}
			}
			t.Errorf("when the network is well: expected 100 of both, found %+v", quotes)
		})
	}
}
