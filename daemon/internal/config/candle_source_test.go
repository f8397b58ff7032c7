package config_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestSourceOfCandles(t *testing.T) {
	for _, c := range []struct{ interval, strategy, effective, symbol string }{
		{"5m", "program: {image: a}", "Coinbase", "BTC-USD"},
		{"240m", "program: {image: a}", "Kraken", "XBTUSD"},
		{"2h", "program: {image: a}", "Sampled", ""},
		{"2h", "program: {image: a}, candles: Bitstamp", "Bitstamp", "btcusd"},
		{"5m", "program: {image: a}, candles: Sampled", "Sampled", ""},
		{"5m", "program: {image: a}, every: 2", "Sampled", ""},
		{"5m", "signal: {}", "", ""},
		{"5m", "inbox: {secretRef: {name: a}}", "", ""},
	} {
		//nolint:lll // a raw string can't be wrapped
		td := configtest.Resource(
			`{metadata: {name: a}, spec: {market: BTC/USD, economics: {tradeQuantity: "1"}, oracle: {exchanges: [Coinbase, Kraken]},
  tick: {interval: ` + c.interval + `}, strategy: {` + c.strategy + `}}}`)
		cfg, err := config.New(td, config.Machine{}.WithDefaults(t.TempDir()), agentspec.Origin{})
		if err != nil {
			t.Fatal(err)
		}
		effective := agentspec.Effective(&td.Spec).Strategy.Candles
		symbol := ""
		if s := cfg.Strategy.Candles; s != nil {
			symbol = s.Symbol
		}
		if string(effective) != c.effective || symbol != c.symbol {
			t.Errorf("%+v: got %q and %q", c, effective, symbol)
		}
		td.Spec.Strategy.Candles = effective
		if config.Digest(td) != cfg.Digest {
			t.Errorf("%+v: want the same digest with the effective value in the spec", c)
		}
	}
}

func TestSeriesWithATickOfZeroIsAnErrorAndNoPanic(t *testing.T) {
	got := rejection(config.Machine{}, quantity, `
market: ETH/USD
tick: {interval: 0s}
oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
strategy: {http: {url: "http://127.0.0.1:1/"}, candles: Kraken, series: [{name: daily, interval: 24h, history: 5}]}
`)
	if want := "tick.interval"; !strings.Contains(got, want) {
		t.Errorf("want an error about %s, got %s", want, got)
	}
}
