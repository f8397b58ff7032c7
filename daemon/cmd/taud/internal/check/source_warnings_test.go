package check

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestSourceWarnings(t *testing.T) {
	const (
		live = "mode: Live\nvenue: {kraken: {secretRef: {name: kraken}}}\n" +
			"risk: {maxLossPerDay: '30', maxTotalLoss: '150', stopLossBps: 300, exchangeStop: "
		feed = "chainlink: {rpcURL: 'https://node.example', chainID: 1, " +
			"feed: '0x5f4eC3Df9cbd43714FE2740f5E3616155c5b8419'}"
	)
	for _, c := range []struct {
		mode, oracle string
		want         []string
	}{
		{"", "exchanges: [Kraken]", nil},
		{live + "true}", "exchanges: [Kraken, Coinbase]", nil},
		{live + "false}", "exchanges: [Kraken, Coinbase]", []string{"spec.oracle"}},
		{live + "false}", "exchanges: [Kraken, Coinbase, Bitstamp]", nil},
		{"", "exchanges: [Kraken, Coinbase], sources: [{name: a, maxAge: 67m, " + feed + "}]", nil},
		{
			"", "exchanges: [Kraken], sources: [{name: a, " + feed + "}]",
			[]string{"spec.oracle.sources[0].maxAge", "spec.oracle.sources[0]"},
		},
	} {
		cfg := configtest.New(t, config.Machine{}, "market: ETH/USD\neconomics: {capital: '1000', tradeQuantity: '1'}",
			c.mode, "oracle: {"+c.oracle+"}")
		var got []string
		for _, warning := range sourceWarnings(cfg) {
			field, _, _ := strings.Cut(warning, ":")
			got = append(got, field)
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s with %s: the fields of the warnings differ (-want +got):\n%s", c.mode, c.oracle, diff)
		}
	}
}
