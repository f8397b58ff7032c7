package simulation

import (
	"bytes"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/uniswaptest"
)

const (
	chainVenue  = "uniswap"
	nodeHost    = "api.uniswap.example"
	nativePrice = 2000
	// poolCoins makes the pool so deep that no buy of the tests moves its price by a basis point.
	poolCoins  = 100_000
	poolFeeBps = 30

	routerAddress = "0x1000000000000000000000000000000000000001"
	baseAddress   = "0x2000000000000000000000000000000000000002"
	quoteAddress  = "0x3000000000000000000000000000000000000003"
	burnAddress   = "0x000000000000000000000000000000000000dEaD"
	walletAddress = "0x7E5F4552091A69125d5DfCb7b8C2659029395Bdf" // of the private key 1
)

// blockTimes are those of Ethereum, of Base and of Arbitrum.
var blockTimes = []time.Duration{12 * time.Second, 2 * time.Second, 250 * time.Millisecond}

// blockTraits has the trait of a script for each of them.
var blockTraits = map[time.Duration]string{2 * time.Second: "blocks2s", 250 * time.Millisecond: "blocks250ms"}

var chainVenueSpec = fmt.Sprintf(`{uniswapV2: {secretRef: {name: exchange}, rpcURL: "https://%s", chainID: 1, `+
	`router: %q, base: %q, quote: %q, account: %q, burnAddress: %q, nativePrice: "%d", maxGasPriceGwei: 50}}`,
	nodeHost, routerAddress, baseAddress, quoteAddress, walletAddress, burnAddress, nativePrice)

// chainSpec is the venue's part of a manifest. A swap's gas costs 0.44 at the usual fees.
var chainSpec = `market: ETH/USD
economics: {feeBpsBuy: 30, feeBpsSell: 30, gasUnitCost: "2"}
venue: ` + chainVenueSpec

// chainTimes replaces the short deadline and Lease of baseSpec with a chain's defaults. Short ticks get
// the deadline that taud check advises.
func chainTimes(interval time.Duration) string {
	if interval < 48*time.Second {
		return "tick: {deadline: 48s}\nlease: {duration: 192.1s}"
	}
	return "tick: {deadline: 30s}\nlease: {duration: 120.1s}"
}

// chainKinds are the events of a chain. Fees are in gwei, and amounts in whole tokens.
var chainKinds = []kind{
	chainKind("basefee", func(c *chain, fee string) { c.BaseFee = inWei(fee) }),
	chainKind("leasttip", func(c *chain, tip string) { c.LeastTip = inWei(tip) }),
	chainKind("suggest", func(c *chain, tip string) { c.SuggestedTip = inWei(tip) }),
	chainKind("fees", (*chain).setFees),
	// Each transaction misses that many blocks.
	chainKind("misses", func(c *chain, blocks string) { c.Delay = time.Duration(number(blocks)) * c.blockTime }),
	chainKind("behind", func(c *chain, blocks string) { c.Lag = int(number(blocks)) }),
	chainKind("private", func(c *chain, _ string) { c.Private = true }),
	chainKind("unindexed", func(c *chain, blocks string) { c.IndexLag = int(number(blocks)) }),
	chainKind("droptx", func(c *chain, _ string) { c.Drop() }),
	chainKind("frontrun", func(c *chain, swaps string) { c.frontRuns = number(swaps) }),
	chainKind("reorg", (*chain).reorganise),
	chainKind("gasbalance", func(c *chain, coins string) { c.Head().Native = inUnits(fixed.MustParse(coins), 18) }),
	chainKind("allow", func(c *chain, cash string) { c.Head().QuoteAllowed = inUnits(fixed.MustParse(cash), 6) }),
}

func chainKind(name string, apply func(*chain, string)) kind {
	return kind{name: name, undrawn: true, chain: true, apply: func(w *world, arg string) { apply(w.chain(), arg) }}
}

// chain is a pool that follows the market at each block. Its books list only mined transactions.
type chain struct {
	*uniswaptest.Node
	blockTime time.Duration
	deposit   fixed.Value
	logf      func(format string, args ...any)
	bid       fixed.Value
	// frontRuns is how many more swaps meet a price that is 5 % worse.
	frontRuns int64
	// stalled keeps the node from getting new blocks.
	stalled bool
	// Builders want crashTip, if it is set, once the bid is crashBps below highestBid.
	crashTip   *big.Int
	highestBid fixed.Value
}

// crashBps is the fall that fills the blocks.
const crashBps = 150

// setFees takes a calm day's base fee and the tip that builders want in a crash, such as 0.05/1. Neither
// the base fee nor the node's suggestion follows that tip.
func (c *chain) setFees(fees string) {
	baseFee, crashTip, _ := strings.Cut(fees, "/")
	c.BaseFee = inWei(baseFee)
	c.Head().BaseFee = c.BaseFee
	c.SuggestedTip = inWei("0.001")
	c.crashTip = inWei(crashTip)
}

// drawFees returns an argument of setFees.
func drawFees(r *rand.Rand) string {
	return pick(r, "0.005", "0.005", "0.05", "0.05", "0.5", "2") + "/" + pick(r, "0", "0.5", "1", "3")
}

func (w *world) chain() *chain { return w.exchange.(*chain) }

func inUnits(v fixed.Value, decimals uint8) *big.Int {
	return must(evm.ToUnits(v, decimals, fixed.Floor))
}

func ofUnits(n *big.Int, decimals uint8) fixed.Value {
	return must(evm.FromUnits(n, decimals, fixed.Floor))
}

func inWei(gwei string) *big.Int { return inUnits(fixed.MustParse(gwei), 9) }

// writeWallet writes the wallet's Secret below the folder home.
func writeWallet(home string) {
	check(os.MkdirAll(home+"/secrets/exchange", 0o700))
	for name, text := range map[string]string{
		credential.Key: fmt.Sprintf("%064x", 1), credential.AllowedHosts: nodeHost, credential.AllowedChain: "1",
		credential.AllowedRouter: routerAddress, credential.AllowedMarkets: baseAddress + "/" + quoteAddress,
		credential.MaxOrder: "10000000 " + quoteAddress, credential.TokenDecimals: "6 " + quoteAddress,
		credential.AllowedBurnAddress: burnAddress,
	} {
		check(os.WriteFile(home+"/secrets/exchange/"+name, []byte(text), 0o600))
	}
}

// newChain returns the script's chain, and writes its wallet.
func (w *world) newChain() *chain {
	blockTime := blockTimes[0]
	for d, trait := range blockTraits {
		if w.has(trait) {
			blockTime = d
		}
	}
	writeWallet(w.dir)
	return newChain(blockTime, deposit, w.price, w.logf)
}

// newChain returns a chain with 80 blocks, whose wallet has cash, and one native coin for gas.
func newChain(blockTime time.Duration, cash, price fixed.Value, logf func(string, ...any)) *chain {
	genesis := uniswaptest.Block{Time: time.Now().Add(-80 * blockTime), BaseFee: inWei("2")}
	genesis.State = uniswaptest.State{Base: new(big.Int), Quote: inUnits(cash, 6)}
	c := &chain{blockTime: blockTime, deposit: cash, logf: logf, Node: &uniswaptest.Node{
		ChainID: 1, Router: common.HexToAddress(routerAddress), Pair: common.Address{4},
		Base: common.HexToAddress(baseAddress), Quote: common.HexToAddress(quoteAddress),
		Wallet: common.HexToAddress(walletAddress), Now: time.Now, Blocks: []uniswaptest.Block{genesis},
	}}
	c.Arbitrage = func(s *uniswaptest.State) {
		s.PoolBase = inUnits(poolCoins*fixed.One, 18)
		s.PoolQuote = new(big.Int).Mul(inUnits(c.bid, 6), big.NewInt(poolCoins))
	}
	c.repair()
	c.quote(price, 0, "")
	return c
}

// repair ends every fault of the node and of the builders, and fills the wallet's gas and allowances.
func (c *chain) repair() {
	c.BaseFee = inWei("2")
	c.LeastTip = inWei("0")
	c.SuggestedTip = inWei("0.1")
	c.crashTip = nil
	c.Delay = 0
	c.Private = false
	c.Lag = 0
	c.IndexLag = 0
	c.frontRuns = 0
	c.stalled = false
	s := &c.Head().State
	s.Native = inUnits(fixed.One, 18)
	s.BaseAllowed = evm.Pow10(30)
	s.QuoteAllowed = evm.Pow10(30)
	s.Frozen = false
}

func (*chain) lag(time.Duration)     {}
func (*chain) freeLag(time.Duration) {}
func (*chain) cancelStops()          {}
func (*chain) placeBid()             {}
func (*chain) refuse(bool)           {}
func (*chain) rateLimited() int      { return 0 }

// ServeHTTP first makes the blocks that are due, because they may be shorter than the world's steps.
func (c *chain) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	c.quote(c.bid, 0, "")
	c.Node.ServeHTTP(rw, r)
}

// quote sets the market's price, and makes the blocks that are due.
func (c *chain) quote(bid, _ fixed.Value, _ string) {
	c.bid = bid
	c.highestBid = max(c.highestBid, bid)
	if c.crashTip != nil && bid <= scale(c.highestBid, -crashBps) {
		c.LeastTip = c.crashTip
		c.crashTip = nil
	}
	for at := c.Head().Time.Add(c.blockTime); !at.After(time.Now()) && !c.stalled; at = at.Add(c.blockTime) {
		before := len(c.Mined)
		c.Mine(at)
		if len(c.Mined) > before && c.frontRuns > 0 {
			c.frontRun(c.Mined[before].Side)
		}
		for _, r := range c.Mined[before:] {
			c.logf("MINED %s with nonce %d at %s gwei %s", r.Side, r.Tx.Nonce(), ofUnits(r.GasPrice, 9), r.Revert)
		}
	}
}

// frontRun makes the newest block again, with a price that is worse for that side during its swaps.
func (c *chain) frontRun(side core.Side) {
	c.frontRuns--
	at := c.Head().Time
	bid := c.bid
	c.Undo(1)
	c.bid = scale(bid, map[core.Side]int64{core.Buy: 500, core.Sell: -500}[side])
	c.Mine(at)
	c.bid = bid
	c.Arbitrage(&c.Head().State)
}

// reorganise replaces the blocks from the wallet's last transaction on. That transaction is dropped,
// waits until 25 s later, or is mined again at once with the pool so many basis points away.
func (c *chain) reorganise(fate string) {
	if len(c.Mined) == 0 {
		return
	}
	c.Undo(len(c.Blocks) - c.Mined[len(c.Mined)-1].Block)
	switch fate {
	case "drop":
		c.Drop()
		fate = "0"
	case "later":
		c.Delay = time.Since(c.Head().Time) + 25*time.Second
		fate = "0"
	}
	bid := c.bid
	c.bid = scale(bid, number(fate))
	c.Mine(c.Head().Time.Add(c.blockTime))
	c.quote(bid, 0, "")
}

// swapID is the same for transactions that differ only in their fees.
func swapID(tx *types.Transaction) string {
	return fmt.Sprintf("%d/%x", tx.Nonce(), crypto.Keccak256(tx.Data())[:4])
}

// classifyCall is classify for a request to the node.
func classifyCall(body []byte) (class string, s *submission) {
	switch tx := uniswaptest.Submitted(body); {
	case tx != nil:
		side, _ := uniswaptest.Decode(tx.Data())
		return "order", &submission{id: swapID(tx), side: side}
	case bytes.Contains(body, []byte("Receipt")):
		return "query", nil
	}
	return "read", nil
}

// swapDeadline returns the deadline of the swap that a request sends. A burn has none, and gives the
// zero time.
func swapDeadline(body []byte) time.Time {
	side, args := uniswaptest.Decode(uniswaptest.Submitted(body).Data())
	if side == core.Burn {
		return time.Time{}
	}
	return time.Unix(args[4].(*big.Int).Int64(), 0)
}

func (c *chain) books() books {
	b := books{coins: ofUnits(c.Head().Base, 18), cash: ofUnits(c.Head().Quote, 6) - c.deposit}
	for _, r := range c.Mined {
		o := order{submission: submission{id: swapID(r.Tx), side: r.Side}}
		o.gas = fixed.Value(r.GasPrice.Uint64()*r.Gas/1e9) * nativePrice
		b.cash -= o.gas
		switch {
		case r.Out == nil:
		case r.Side == core.Buy:
			o.cost = must(ofUnits(r.In, 6).MulBps(10_000-poolFeeBps, fixed.Floor))
			o.total = core.Fill{Qty: ofUnits(r.Out, 18), Fee: ofUnits(r.In, 6) - o.cost}
		default:
			o.cost = must(fixed.MulDiv(ofUnits(r.Out, 6), 10_000, 10_000-poolFeeBps, fixed.Floor))
			o.total = core.Fill{Qty: ofUnits(r.In, 18), Fee: o.cost - ofUnits(r.Out, 6)}
		}
		b.orders = append(b.orders, o)
	}
	return b
}

// history lists the mined transactions, such as "buy (sell) sell". Those in brackets have reverted.
func (c *chain) history() string {
	var all []string
	for _, r := range c.Mined {
		if r.Revert == "" {
			all = append(all, string(r.Side))
		} else {
			all = append(all, "("+string(r.Side)+")")
		}
	}
	return strings.Join(all, " ")
}
