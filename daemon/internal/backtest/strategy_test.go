package backtest_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/invariants"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

const strategySpec = configtest.Simulated + `
oracle: {minQuorum: 1}
economics: {feeBpsBuy: 1, feeBpsSell: 1}
risk: {cooldownTicks: 3, maxTradesPerDay: 2000, stopLossBps: 100, trailingStopBps: 150, maxDrawdownBps: 10000}
strategy: {signal: {}, history: 100}
`

// excused passes every fault off as an exit, so that a run with RestartStrategy goes on as a live agent does.
type excused struct{ *strategy.Exec }

func (excused) Ended() string { return "it misbehaved" }

// traded runs a strategy of config/samples/strategies over a random walk with so many ticks. It
// returns the ledger's folder.
func traded(t testing.TB, file string, ticks int, timeout time.Duration) (*backtest.Summary, string) {
	t.Helper()
	python := tier.Program(t, "python3")
	file, err := filepath.Abs(filepath.Join("../../../config/samples/strategies", file))
	if err != nil {
		t.Fatal(err)
	}
	c := configtest.New(t, config.Machine{}, strategySpec, configtest.Program(python, file))
	var csv strings.Builder
	csv.WriteString("ts_ms,price,quantity,taker_side\n")
	random := rand.New(rand.NewPCG(1, 2))
	price := 100_000
	for i := range ticks {
		price = max(price+random.IntN(401)-200, 10_000)
		if random.IntN(1000) > 2 { // now and then no price comes for some seconds
			fmt.Fprintf(&csv, "%d,%d.%03d,1,buy\n", 1_700_000_000_000+1000*i, price/1000, price%1000)
		}
	}
	data := read(t, csv.String())
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	if err != nil {
		t.Fatal(err)
	}
	program := strategy.NewExec(strategy.Program{
		Command: []string{python, file},
		Dir:     t.TempDir(),
		Timeout: timeout,
		Log:     logr.Discard(),
	})
	dir := t.TempDir()
	s, err := backtest.Run(t.Context(),
		backtest.Options{
			Config:          c,
			Data:            data,
			Dir:             dir,
			Version:         "test",
			Specs:           set,
			Strategy:        excused{program},
			RestartStrategy: true,
		})
	if err := program.Close(); err != nil {
		t.Error(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s, dir
}

// TestHostileStrategyBreaksNoDisciplineLong checks that no proposal bypasses a guard or disables a
// stop. It lets hostile.py trade for 100,000 ticks. Then it reads the ledger, and replays it
// without the strategy.
func TestHostileStrategyBreaksNoDisciplineLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	ticks := tier.Extent(25_000, 100_000)
	_, dir := traded(t, "hostile.py", ticks, 50*time.Millisecond)
	seen := invariants.Check(t, dir)
	if seen.Buys < ticks/1000 || seen.Stops == 0 {
		t.Errorf("expected a strategy that trades and is stopped, found %+v", seen)
	}
	found, err := replay.Ledger(dir, nil)
	if err != nil || found.Ticks < uint64(ticks)*99/100 {
		t.Fatalf("replay without the strategy: %+v, %v", found, err)
	}
	t.Logf("%d ticks, %d buys, %d ticks at a stop: no discipline broke", found.Ticks, seen.Buys, seen.Stops)
}

func TestSampleStrategyTrades(t *testing.T) {
	s, dir := traded(t, "ema.py", 3_000, time.Minute)
	if seen := invariants.Check(t, dir); seen.Buys == 0 || len(s.Trades) == 0 {
		t.Errorf("expected trades, found %d buys, %d trades", seen.Buys, len(s.Trades))
	}
	for _, trade := range s.Trades {
		switch trade.Reason {
		case "strategy", "stale prices", "stop-loss", "trailing stop", "failure echo", "drawdown limit":
		default:
			t.Errorf("a trade that ended by %q", trade.Reason)
		}
	}
}
