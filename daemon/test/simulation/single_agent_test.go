package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/lease"
)

const singleAgent = `apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth}
spec:
  market: ETH/USD
  tick: {interval: 10s}
  oracle: {sources: [{name: one, http: {url: "http://localhost/price", price: $.p}}]}
  economics: {capital: "1000", tradeQuantity: "1"}
  risk: {stopLossBps: 300, stopCheckInterval: 2s}
  strategy: {http: {url: "http://localhost/strategy"}}
  notifications: {receivers: [{format: JSON, url: "http://localhost/notify"}]}
`

// forms are the ways to write a file with one agent.
var forms = map[string]func(agent string) string{
	"TauDaemon": func(agent string) string { return agent },
	"List": func(agent string) string {
		return "apiVersion: v1\nkind: List\nitems:\n- " + strings.ReplaceAll(agent, "\n", "\n  ")
	},
}

func mistyped(file string) string { return strings.Replace(file, "stopLossBps", "stopLosBps", 1) }

func TestSingleAgentKeepsItsGuardOnPaper(t *testing.T) {
	t.Setenv(lease.EnvPodUID, "")
	for form, write := range forms {
		file := write(singleAgent)
		for name, fault := range map[string]func(*siblings){
			"a typo":         func(s *siblings) { s.restart(mistyped(file)) },
			"no YAML":        func(s *siblings) { s.restart("{") },
			"another market": func(s *siblings) { s.restart(strings.Replace(file, "ETH/", "BTC/", 1)) },
			"a panic":        func(s *siblings) { s.locked(func() { s.panics = true }) },
		} {
			t.Run(form+"/"+name, func(t *testing.T) {
				withSiblings(t, file, "eth", func(t *testing.T, s *siblings) {
					fault(s)
					time.Sleep(22 * time.Second)
					if s.heardOf("sold") != "" {
						t.Error("want no sale before the fall, got one")
					}
					s.locked(func() { s.price = 96 })
					time.Sleep(8 * time.Second)
					if got := s.heardOf("sold StopLoss"); got != "eth" {
						t.Errorf("want one sale of eth at its stop, got those of %q", got)
					}
				})
			})
		}
	}
}

func TestSingleAgentKeepsItsGuardLive(t *testing.T) {
	for form, write := range forms {
		for _, venue := range []string{"kraken", "binance"} {
			t.Run(form+"/"+venue, func(t *testing.T) {
				runPortfolio(t, keying{venue: venue}, func(a *portfolioWorld) {
					a.edit = write
					a.start("ETH")
					a.awaitHeld(1, time.Minute)
					time.Sleep(3 * time.Second)
					a.stop()
					a.edit = func(agent string) string { return mistyped(write(agent)) }
					a.start("ETH")
					time.Sleep(15 * time.Second)
					a.awaitHeld(1, time.Second)
					if !strings.Contains(a.logged(), "stopLosBps: unknown field") {
						a.t.Error("want the typo in the log, got none")
					}
					a.setPrice(1800, "ETH") // This is below the exchange stop's limit, so only a daemon sells.
					a.awaitHeld(0, 10*time.Second)
				})
			})
		}
	}
}

func TestSingleAgentKeepsItsGuardAfterAnEditToBinanceUS(t *testing.T) {
	runPortfolio(t, keying{venue: "binance"}, func(a *portfolioWorld) {
		a.start("ETH")
		a.awaitHeld(1, time.Minute)
		time.Sleep(3 * time.Second)
		a.stop()
		a.spec = "venue: {binance: {environment: US, url: null}}"
		a.start("ETH")
		time.Sleep(15 * time.Second)
		a.expectLog("flatten it before you change that")
		a.setPrice(1800, "ETH")
		a.awaitHeld(0, 10*time.Second)
	})
}
