package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The market is at calmPrice until it drops to fallPrice. From there it loses fallRate each second.
const (
	calmPrice = 3000
	fallPrice = 2900
	fallRate  = 5
)

// fall is a holder with a chain of its own, whose pool follows the market at the top of each block.
type fall struct {
	holder
	market *market
	// begins is the Unix time in nanoseconds of the drop, or 0.
	begins atomic.Int64
}

func (f *fall) price() float64 {
	begins := f.begins.Load()
	elapsed := time.Since(time.Unix(0, begins))
	if begins == 0 || elapsed < 0 {
		return calmPrice
	}
	return fallPrice - fallRate*elapsed.Seconds()
}

func (f *fall) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	hangs := r.URL.Path == "/failing" && f.failing.Load()
	if r.URL.Path == "/strategy" || hangs {
		f.holder.ServeHTTP(w, r)
		return
	}
	fmt.Fprintf(w, `{"price": %.2f}`, f.price())
}

// balance returns an account's whole tokens, or 0 if the node does not respond.
func (f *fall) balance(token, account common.Address) float64 {
	units, err := f.market.read(f.ctx, token, evm.BalanceOf, account).Uint()
	if err != nil {
		return 0
	}
	amount, _ := units.Float64()
	return amount / math.Pow10(decimals)
}

// worth returns the wallet's cash and its coins for gas, in quote units.
func (f *fall) worth() float64 {
	var native hexutil.Big
	_ = f.market.call(f.ctx, &native, "eth_getBalance", f.market.wallet, "latest") // A failure shows as a huge loss.
	gas, _ := native.ToInt().Float64()
	return f.balance(f.market.quote, f.market.wallet) + gas/math.Pow10(decimals)*calmPrice
}

// mine makes a block whose first swap moves the pool to the market's price.
func (f *fall) mine() error {
	m := f.market
	base, quote := f.balance(m.base, m.pair), f.balance(m.quote, m.pair)
	ratio := math.Sqrt(f.price() * base / quote)
	amount, path := quote*(ratio-1), []common.Address{m.quote, m.base}
	if ratio < 1 {
		amount, path = base*(1/ratio-1), []common.Address{m.base, m.quote}
	}
	units, _ := big.NewFloat((amount + 0.001) * math.Pow10(decimals)).Int(nil)
	tx := map[string]any{
		"from": m.owner, "to": m.router, "gas": hexutil.Uint64(gasLimit),
		"input": hexutil.Bytes(swap.Pack(units, common.Big1, path, m.owner, noDeadline)),
	}
	// The swap must outbid a sale. A high price in other blocks would raise the tip that the node suggests.
	var mined, usual hexutil.Uint64
	if err := errors.Join(m.call(f.ctx, &mined, "eth_getTransactionCount", f.wallet, "latest"),
		m.call(f.ctx, &usual, "eth_gasPrice")); err != nil {
		return err
	}
	if f.begins.Load() != 0 && f.transactions() > mined {
		tx["gasPrice"] = 2*usual + 5e9
	}
	return errors.Join(m.call(f.ctx, nil, "eth_sendTransaction", tx), m.call(f.ctx, nil, "evm_mine", time.Now().Unix()))
}

// start starts the chain, and writes the agent.
func (f *fall) start(modules string, blockTime time.Duration) error {
	n, err := startNode(f.ctx, modules, freePort(f.T), blockTime)
	if err != nil {
		return err
	}
	f.Cleanup(n.stop)
	if f.market, err = openMarket(f.ctx, n, modules); err != nil {
		return err
	}
	m := f.market
	server := httptest.NewServer(f)
	f.Cleanup(server.Close)
	if err := m.writeAgent(f.ctx, f.dir, blockTime); err != nil {
		return err
	}
	f.chain = n
	f.wallet = m.wallet
	text := fmt.Sprintf(threeSources, server.URL, n.url, chainID, m.router, m.base, m.quote, m.wallet)
	return errors.Join(os.WriteFile(filepath.Join(f.dir, "agent.yaml"), []byte(text), 0o600),
		n.startBlocks(f.ctx, blockTime), n.call(f.ctx, nil, "evm_setIntervalMining", 0))
}

// loss runs the agent, and returns what the wallet has lost in a fall that begins that long after a block.
func (f *fall) loss(blockTime, offset time.Duration) (float64, error) {
	first := time.Now()
	go func() {
		for blocks := time.Tick(blockTime); f.ctx.Err() == nil; <-blocks {
			_ = f.mine() // Without blocks, the test times out.
		}
	}()
	allowance := f.command("../bin/taud allowance --config agent.yaml --base 200 --quote 400000")
	allowance.Stderr = f.Output()
	if err := allowance.Run(); err != nil {
		return 0, err
	}
	before := f.worth()
	agent := f.command("../bin/taud run --config agent.yaml")
	agent.Stderr = f.Output()
	if err := agent.Start(); err != nil {
		return 0, err
	}
	f.Cleanup(func() { _ = agent.Wait() }) // The end of ctx stops it.
	if err := await(f.ctx, 5*time.Minute, func() bool { return f.ticked.Load() != 0 }); err != nil {
		return 0, fmt.Errorf("waiting for a tick with a position: %w", err)
	}
	sent := f.transactions()
	f.failing.Store(f.hangs)
	f.begins.Store(first.Add(time.Since(first).Truncate(blockTime) + blockTime + offset).UnixNano())
	err := await(f.ctx, 3*time.Minute, func() bool { return f.balance(f.market.base, f.wallet) == 0 })
	loss := before - f.worth()
	f.Logf("%v after a block, hung source: %t; sold at %.0f with %d transactions, and lost %.2f",
		offset, f.hangs, f.price(), f.transactions()-sent, loss)
	return loss, err
}

// TestSteadyFallStaysWithinTheDailyLimitLong runs five agents against anvil, with Ethereum's blocks. Each fall
// begins at another time within a block.
func TestSteadyFallStaysWithinTheDailyLimitLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	tier.Program(t, "npm")
	const blockTime, dailyLimit = 12 * time.Second, 150
	dir := t.TempDir()
	tier.Build(t, dir+"/bin/", "../../../cmd/taud")
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	modules, err := installPackages(ctx)
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	for i, seconds := range []int{1, 4, 6, 8, 11} {
		offset := time.Duration(seconds) * time.Second
		f := new(fall)
		f.rehearsal = rehearsal{t, filepath.Join(dir, fmt.Sprint(i)), ctx}
		f.hangs = i%2 == 1
		if err := f.start(modules, blockTime); err != nil {
			t.Fatal(err)
		}
		running.Go(func() {
			if loss, err := f.loss(blockTime, offset); err != nil || loss >= dailyLimit {
				t.Errorf("%v after a block: want a loss below %d, got %.2f and %v", offset, dailyLimit, loss, err)
			}
		})
	}
}
