package agent_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestOnlyAnEditChangesTheKindOfPrices(t *testing.T) {
	const (
		simulated = "{name: a, simulated: {}}"
		polled    = "{name: b, http: {url: 'http://127.0.0.1:1/', price: $.p}}"
		recorded  = "{name: c, replay: {series: sp500-daily}}"
	)
	for _, c := range []struct {
		last    core.Boot
		sources string
		want    v1alpha1.PriceKind
	}{
		{core.Boot{Prices: "simulated"}, simulated + ", " + polled, ""},
		{core.Boot{Prices: "simulated"}, polled, "simulated"},
		{core.Boot{Prices: "real"}, polled + ", " + simulated, "real"},
		{core.Boot{Prices: "real"}, recorded, "real"},
		{core.Boot{Prices: "simulated"}, recorded, ""},
		{core.Boot{}, polled, ""},
	} {
		cfg := configtest.New(t, config.Machine{}, configtest.Simulated,
			"oracle: {minQuorum: null, sources: ["+c.sources+"]}")
		if got := agent.OtherPrices(cfg, &c.last); got != c.want {
			t.Errorf("the prices %q, and now %s: want %q, got %q",
				c.last.Prices, c.sources, c.want, got)
		}
	}
}
