package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file writes the inputs. Every price is simulated, so that no case contacts an exchange.

const (
	inboxToken  = "0f1e2d3c4b5a69788796a5b4c3d2e1f00f1e2d3c4b5a69788796a5b4c3d2e1f0"
	ticksPerDay = 24 * 60 * 4
	// agentLedger is where the agent of oneMarket has its ledger.
	agentLedger = "data/m0/paper-M0-USD/ledger"
)

// oneMarket buys the dips of writeCandles with the built-in signal.
const oneMarket = `apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: m0}
spec:
  market: M0/USD
  tick: {interval: 15s}
  oracle: {maxAge: 1m}
  economics: {capital: "100000", tradeQuantity: "1", feeBpsBuy: 5, feeBpsSell: 5}
  risk: {stopLossBps: 300, maxDrawdownBps: 5000}
  strategy: {signal: {bandWindow: 20, bandBps: 60, targetBps: 40}}
`

// pushedMarket has the number of a market, the seed of its prices, and further risk settings. Its ticks are
// rare, so that they add little to the daemon's CPU time in a measurement.
const pushedMarket = `---
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: m%[1]d}
spec:
  market: M%[1]d/USD
  tick: {interval: 1m}
  oracle:
    sources:
    - {name: simulated, simulated: {seed: %[2]d, stepBps: 5}}
  economics: {capital: "10000", tradeQuantity: "10", feeBpsBuy: 5, feeBpsSell: 5}
  risk: {stopLossBps: 500, maxDrawdownBps: 5000, maxLossPerDay: "500", maxTotalLoss: "2000"%[3]s}
  strategy: {inbox: {secretRef: {name: inbox}}}
`

// parity is a spec with a state.
const parity = `ia : sbf := in file("a.in").
oodd : sbf := out file("odd.out").
always (oodd[t] = oodd[t-1] ^ ia[t]) && (oodd[0] = 0).
`

func (s *site) random() *rand.Rand { return rand.New(rand.NewPCG(s.seed, 0)) }

// write creates a file of the site. It streams, because this process must stay smaller than those it measures.
func (s *site) write(name string, fill func(io.Writer)) error {
	path := filepath.Join(s.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	fill(w)
	return errors.Join(w.Flush(), file.Close())
}

func (s *site) writeText(name, text string) error {
	return s.write(name, func(w io.Writer) { fmt.Fprint(w, text) })
}

// writeMarkets writes a portfolio whose agents take webhooks. The buys of m1 and m2 need approval.
func writeMarkets(_ context.Context, s *site) error {
	draw := s.random()
	err := s.write("agent.yaml", func(w io.Writer) {
		for i := range s.size {
			risk := ""
			if i == 1 || i == 2 {
				risk = ", approval: {}"
			}
			fmt.Fprintf(w, pushedMarket, i, 1+draw.IntN(1_000_000), risk)
		}
	})
	return errors.Join(err, s.writeText("secrets/inbox/token", inboxToken))
}

// markets returns the value of --markets for the site's size.
func (s *site) markets() string {
	var all []string
	for i := range s.size {
		all = append(all, fmt.Sprintf("M%d/USD", i))
	}
	return strings.Join(all, ",")
}

func writeUnknownKeys(_ context.Context, s *site) error {
	draw := s.random()
	return s.write("agent.yaml", func(w io.Writer) {
		fmt.Fprint(w, oneMarket)
		for range s.size {
			fmt.Fprintf(w, "  key%x: 1\n", draw.Uint64())
		}
	})
}

// writeCandles writes oneMarket, and candles of 15 s up to now. They wander around 2000, and fall by 1 %
// about five times a day.
func (s *site) writeCandles(count int) error {
	draw := s.random()
	first := time.Now().Truncate(time.Minute).UnixMilli() - int64(count)*15_000
	err := s.write("candles.csv", func(w io.Writer) {
		fmt.Fprintln(w, "ts_ms,open,high,low,close,volume")
		open := 2000.0
		for i := range int64(count) {
			last := open + (2000-open)/20 + draw.NormFloat64()/2
			if draw.IntN(ticksPerDay/5) == 0 {
				last -= 20
			}
			fmt.Fprintf(w, "%d,%.2f,%.2f,%.2f,%.2f,%.4f\n", first+i*15_000,
				open, max(open, last)+draw.Float64(), min(open, last)-draw.Float64(), last, 1+9*draw.Float64())
			open = last
		}
	})
	return errors.Join(err, s.writeText("agent.yaml", oneMarket))
}

// writeLedger writes the sealed ledger "ledger" with a backtest, and gives the agent a copy of it.
func writeLedger(ctx context.Context, s *site) error {
	if err := s.writeCandles(s.size * ticksPerDay); err != nil {
		return err
	}
	if _, err := s.output(ctx, "backtest --data candles.csv --ledger ledger"); err != nil {
		return err
	}
	dir := filepath.Join(s.dir, "ledger")
	sealing, _, err := ledger.Open(dir, ledger.Options{})
	if err != nil {
		return err
	}
	if err := errors.Join(sealing.Close(), sealing.SealError()); err != nil {
		return err
	}
	return os.CopyFS(filepath.Join(s.dir, agentLedger), os.DirFS(dir))
}

func writeSpecInputs(_ context.Context, s *site) error {
	draw := s.random()
	err := s.write("inputs.csv", func(w io.Writer) {
		fmt.Fprintln(w, "ia")
		for range s.size {
			fmt.Fprintln(w, draw.IntN(2))
		}
	})
	return errors.Join(err, s.writeText("parity.tau", parity))
}
