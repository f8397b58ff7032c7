package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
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

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// threeSources is the manifest of the Uniswap guide, with the default ticks and three HTTP sources.
const threeSources = `
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: pool}
spec:
  mode: Live
  market: ETH/USD
  oracle:
    sources:
    - {name: a, http: {url: "%[1]s/a", price: $.price}}
    - {name: b, http: {url: "%[1]s/b", price: $.price}}
    - {name: c, http: {url: "%[1]s/failing", price: $.price}}
  economics:
    {capital: "5000", tradeQuantity: "0.5", feeBpsBuy: 30, feeBpsSell: 30, slippageBpsLimit: 50, gasUnitCost: "15"}
  risk: {maxLossPerDay: "150", maxTotalLoss: "750", maxDrawdownBps: 3000, stopLossBps: 300}
  strategy: {http: {url: "%[1]s/strategy"}}
  venue:
    uniswapV2:
      secretRef: {name: wallet}
      confirmations: 2
      rpcURL: %s
      chainID: %d
      router: "%s"
      base: "%s"
      quote: "%s"
      account: "%s"
`

// holder is an agent on the chain. It serves its own strategy and price sources.
type holder struct {
	rehearsal
	chain  *node
	wallet common.Address
	// hangs says how the failing source fails. The exit is a flatten, or else the stop.
	hangs, flattens bool

	failing, fallen atomic.Bool
	// ticked is the Unix time in nanoseconds of the strategy's last request, if that had a position.
	ticked atomic.Int64
}

func (h *holder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	fails := r.URL.Path == "/failing" && h.failing.Load()
	switch {
	case r.URL.Path == "/strategy":
		var request struct {
			Tick     uint64
			Position any
		}
		_ = json.NewDecoder(r.Body).Decode(&request) // The agent rejects a response without its tick.
		if request.Position != nil {
			h.ticked.Store(time.Now().UnixNano())
		}
		fmt.Fprintf(w, `{"tick": %d, "want": "long"}`, request.Tick)
	case fails && h.hangs:
		<-r.Context().Done()
	case fails:
		w.WriteHeader(http.StatusServiceUnavailable)
	case h.fallen.Load():
		fmt.Fprintf(w, `{"price": %d}`, firstPrice*96/100)
	default:
		fmt.Fprintf(w, `{"price": %d}`, firstPrice)
	}
}

// transactions returns how many transactions the agent has sent, or 0 if the node does not respond.
func (h *holder) transactions() (n hexutil.Uint64) {
	_ = h.chain.call(h.ctx, &n, "eth_getTransactionCount", h.wallet, "pending")
	return n
}

// timeExit returns how long the agent takes to send its sale. The source fails just before a tick, and the exit
// is due two seconds into that tick.
func (h *holder) timeExit() (time.Duration, error) {
	if err := await(h.ctx, 5*time.Minute, func() bool { return h.ticked.Load() != 0 }); err != nil {
		return 0, fmt.Errorf("waiting for a tick with a position: %w", err)
	}
	nextTick := time.Unix(0, h.ticked.Load()).Add(time.Minute)
	time.Sleep(time.Until(nextTick) - 2*time.Second)
	h.failing.Store(true)
	before := h.transactions()
	time.Sleep(time.Until(nextTick) + 2*time.Second)
	due := time.Now()
	h.fallen.Store(!h.flattens)
	if h.flattens {
		flatten := h.command("../bin/taud flatten --config agent.yaml")
		if err := flatten.Start(); err != nil {
			return 0, err
		}
		defer flatten.Wait()
		defer flatten.Process.Kill() // It would wait for the confirmations.
	}
	err := await(h.ctx, 2*time.Minute, func() bool { return h.transactions() > before })
	return time.Since(due), err
}

// TestHungSourceDelaysNoExitLong runs four agents against anvil, with Ethereum's blocks. For each exit, one
// agent has a source that responds with 503, and its twin has a source that hangs.
func TestHungSourceDelaysNoExitLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	tier.Program(t, "npm")
	const blockTime = 12 * time.Second
	dir := t.TempDir()
	tier.Build(t, dir+"/bin/", "../../../cmd/taud")
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	modules, err := installPackages(ctx)
	check(err)
	n, err := startNode(ctx, modules, freePort(t), blockTime)
	check(err)
	defer n.stop()
	m, err := openMarket(ctx, n, modules)
	check(err)

	holders := []*holder{{}, {hangs: true}, {flattens: true}, {flattens: true, hangs: true}}
	for i, h := range holders {
		h.rehearsal = rehearsal{t, filepath.Join(dir, fmt.Sprint(i)), ctx}
		check(m.writeAgent(ctx, h.dir, blockTime))
		h.chain = n
		h.wallet = m.wallet
		server := httptest.NewServer(h)
		t.Cleanup(server.Close)
		text := fmt.Sprintf(threeSources, server.URL, n.url, chainID, m.router, m.base, m.quote, m.wallet)
		check(os.WriteFile(filepath.Join(h.dir, "agent.yaml"), []byte(text), 0o600))
	}
	check(n.startBlocks(ctx, blockTime))
	errs := make([]error, len(holders))
	var running sync.WaitGroup
	for i, h := range holders {
		allowance := h.command("../bin/taud allowance --config agent.yaml --base 200 --quote 400000")
		allowance.Stderr = t.Output()
		running.Go(func() { errs[i] = allowance.Run() })
	}
	running.Wait()
	check(errors.Join(errs...))

	took := make([]time.Duration, len(holders))
	for i, h := range holders {
		agent := h.command("../bin/taud run --config agent.yaml")
		agent.Stderr = t.Output()
		check(agent.Start())
		t.Cleanup(func() { _ = agent.Wait() }) // The end of ctx stops it.
		running.Go(func() { took[i], errs[i] = h.timeExit() })
	}
	running.Wait()
	check(errors.Join(errs...))
	for i, exit := range []string{"stop", "flatten"} {
		down, hung := took[2*i], took[2*i+1]
		t.Logf("%s: the sale is sent after %v with a 503, and after %v with a hung source", exit, down, hung)
		if hung > down+3*time.Second {
			t.Errorf("%s: want a delay of at most 3 s, got %v", exit, hung-down)
		}
	}
}
