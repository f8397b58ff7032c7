package backtest_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

type alwaysLong struct{}

func (alwaysLong) WantsHistory() bool { return false }

func (alwaysLong) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: core.Long}
}

// The price falls by 0.1 every 2 s from 100, so it is 85 at the second tick.
func TestStopsActOnTheRowsBetweenTicks(t *testing.T) {
	var csv strings.Builder
	csv.WriteString("ts_ms,price,quantity,taker_side\n")
	for i := range 460 {
		fmt.Fprintf(&csv, "%d,%.1f,1,buy\n", 1_700_000_000_000+2000*i, 100-float64(min(i, 150))/10)
	}
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	if err != nil {
		t.Fatal(err)
	}
	for risk, want := range map[string]string{
		"stopCheckInterval: 0s":                      "stop-loss at 85",
		"stopCheckInterval: 10s":                     "stop-loss at 96.4",
		"stopCheckInterval: 10s, exchangeStop: true": "stop-loss at 96.8",
		"stopCheckInterval: 2m, exchangeStop: true":  "stop-loss at 96.8",
	} {
		t.Run(risk, func(t *testing.T) {
			c := configtest.New(t, config.Machine{}, configtest.Simulated, "tick: {interval: 5m}",
				"oracle: {maxAge: 5s}", "strategy: {http: {url: 'http://127.0.0.1:1/'}}",
				"risk: {stopLossBps: 300, "+risk+"}")
			dir := t.TempDir()
			s, err := backtest.Run(t.Context(), backtest.Options{
				Config:   c,
				Data:     read(t, csv.String()),
				Dir:      dir,
				Specs:    set,
				Strategy: alwaysLong{},
			})
			if err != nil {
				t.Fatal(err)
			}
			if len(s.Trades) != 1 || fmt.Sprint(s.Trades[0].Reason, " at ", s.Trades[0].Exit) != want ||
				s.RejectedOrders != 0 {
				t.Errorf("expected one trade that ends by %s and no rejection, found %+v and %d",
					want, s.Trades, s.RejectedOrders)
			}
			if _, err := replay.Ledger(dir, nil); err != nil {
				t.Error(err)
			}
		})
	}
}

// The candles begin at 00:00, the buy is at 01:00, and the hours end a quarter into the next candle.
func TestTradingHoursThatEndWithinACandleSellThere(t *testing.T) {
	const hours = "risk: {tradingHours: {from: '00:00', to: '02:15', timeZone: UTC}}"
	d := hourly(t, "100,100,100,100", "100,100,100,100", "100,108,98,108", "108,108,108,108", "108,108,108,108")
	for name, c := range map[string]struct{ onStop, risk, want string }{
		"kept":                 {"Keep", "", "open"},
		"sold":                 {"Flatten", "", "1@100 to 2@102 flatten"},
		"between stop checks":  {"Flatten", "stopLossBps: 500", "1@100 to 2@102 flatten"},
		"the stop comes first": {"Flatten", "stopLossBps: 100", "1@100 to 2@99 stop-loss"},
		"so does the exchange's": {
			"Flatten", "stopLossBps: 100, exchangeStop: true, stopCheckInterval: 0s", "1@100 to 2@99 stop-loss",
		},
	} {
		s, asked := scripted(t, d, "L", "tick: {interval: 1h}", hours, "onStop: "+c.onStop, "risk: {"+c.risk+"}")
		if got := story(s); got != c.want || len(asked) != 5 || s.Ticks != 5 {
			t.Errorf("%s: expected %q after 5 requests and ticks, found %q after %d and %d",
				name, c.want, got, len(asked), s.Ticks)
		}
	}
}
