package backtest_test

import (
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// The candle of the buy falls through the stop, and the next one has recovered.
func TestLatencyDoesNotTurnAStopIntoAWin(t *testing.T) {
	const candles = `time,open,high,low,close,volume
1704067200,100,100,100,100,1
1704070800,100,100,90,105,1
1704074400,105,105,105,105,1
`
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	if err != nil {
		t.Fatal(err)
	}
	risks := []string{"exchangeStop: false", "exchangeStop: true", "exchangeStop: true, stopCheckInterval: 0s"}
	for _, risk := range risks {
		for _, latency := range []string{"0s", "6s", "10s", "10m"} {
			c := configtest.New(t, config.Machine{}, configtest.Simulated, "tick: {interval: 1h}",
				"strategy: {http: {url: 'http://127.0.0.1:1/'}}", "venue: {paper: {latency: "+latency+"}}",
				"risk: {stopLossBps: 300, "+risk+"}")
			s, err := backtest.Run(t.Context(), backtest.Options{
				Config: c, Data: read(t, candles), Specs: set, Strategy: alwaysLong{},
			})
			if err != nil {
				t.Fatal(err)
			}
			if len(s.Trades) == 0 || fmt.Sprint(s.Trades[0].Reason, " at ", s.Trades[0].Exit) != "stop-loss at 97" {
				t.Errorf("%s, latency %s: want a stop-loss at 97, got %+v", risk, latency, s.Trades)
			}
		}
	}
}
