package check

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestBurnWarningNeedsAProfitThatIsTakenBetweenTicks(t *testing.T) {
	const burning = `
tick: {interval: 15s}
economics: {tradeQuantity: 1, burnShareBps: 1000}
oracle: {sources: [{name: a, http: {url: "https://prices.example", price: $.price}}]}
risk: {trailingStopBps: 100}`
	for edit, want := range map[string]int{
		"": 1,
		"risk: {trailingStopBps: null, takeProfitBps: 100}": 1,
		"risk: {stopCheckInterval: 0s, exchangeStop: true}": 1,
		"risk: {trailingStopBps: null, stopLossBps: 100}":   0,
		"risk: {stopCheckInterval: 0s}":                     0,
		"risk: {stopCheckInterval: 15s}":                    0,
		"economics: {burnShareBps: 0}":                      0,
		"oracle: null":                                      0,
	} {
		c := configtest.New(t, config.Machine{}, burning, edit)
		sources, err := oracle.New(c.Oracle.Sources)
		if err != nil {
			t.Fatal(err)
		}
		if got := burnWarnings(&agent.Setup{Config: c, Sources: sources}); len(got) != want {
			t.Errorf("%s: expected %d warnings, found %q", edit, want, got)
		}
	}
}
