package simulation

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	sellsWithoutPrices = "risk: {exchangeStop: false}\noracle: {maxAgeHeld: 30s}\n"
	deadSourcesNamed   = "the edited sources in spec.oracle have given no quorum"
)

// sourceEditor edits the path of the source b of a holder of ETH on a host. Both of the holder's sources
// are needed for a quorum.
type sourceEditor struct{ *portfolioWorld }

func (e sourceEditor) holds() bool {
	ledgers := must(filepath.Glob(filepath.Join(e.dir, "data", "eth", "*", "ledger")))
	return must(replay.Head(ledgers[0])).State.Position.Qty > 0
}

// serve sets the price that the sources give at a path. A price of 0 is invalid.
func (e sourceEditor) serve(path string, whole fixed.Value) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.prices[path] = whole * fixed.One
}

// do carries out one word of a script. PATH is the path of a price at the source b.example.
//
//	edit=PATH    restarts the agent with that source edited to read PATH
//	move         makes the next edit also change the strategy's URL
//	silence      stops the strategy from responding
//	up=PATH      serves the price 2000 at PATH
//	high=PATH    serves the price 60000 at PATH
//	down=PATH    serves no price at PATH
//	fall         lowers the price of ETH to 1900, which is below the stop
//	holds, sold  fails the test unless the agent has a position, or has none
//	45s          lets that time pass
func (e sourceEditor) do(word string) {
	switch verb, value, _ := strings.Cut(word, "="); verb {
	case "edit":
		e.stop()
		e.edit = strings.NewReplacer("b.example/ETH", "b.example/"+value).Replace
		e.start("ETH")
	case "move": // The next edit also moves the strategy.
		e.spec += "\nstrategy: {http: {url: 'https://strategy.example/new'}}"
	case "silence":
		e.strategyDown.Store(true)
	case "up":
		e.serve(value, 2000)
	case "high":
		e.serve(value, 60000)
	case "down":
		e.serve(value, 0)
	case "fall":
		e.setPrice(1900, "ETH")
	case "holds", "sold":
		if got := e.holds(); got != (verb == "holds") {
			e.t.Fatalf("want %q, got a position: %t", verb, got)
		}
	default:
		time.Sleep(must(time.ParseDuration(word)))
	}
}

// The words of the scripts are listed at sourceEditor.do.
func TestHolderOnAHostGoesBackFromEditedSourcesThatGiveNoPrice(t *testing.T) {
	const (
		typos  = "edit=typo 45s edit=typo 45s edit=other 45s holds "
		silent = "strategy: {silentTicks: 2}"
		daily  = "tick: {interval: 24h}\nstrategy: {candles: Sampled}"
		// The last outage sells only if the edited source is in use.
		heals = "down=ETH edit=new 5s up=ETH up=new 1m holds down=new 1m sold"
	)
	for name, c := range map[string]struct{ spec, script string }{
		"the stop still sells":           {"", typos + "fall 10s sold"},
		"on paper":                       {"mode: Paper", typos + "fall 10s sold"},
		"without a grace period":         {"oracle: {maxAgeHeld: 0s}", "edit=typo 15s holds"},
		"an outage still sells":          {daily, typos + "down=ETH 25s holds 15s sold"},
		"edits do not prolong an outage": {"", "down=ETH 15s edit=typo 10s holds edit=other 20s sold"},
		"a good edit during an outage":   {"", heals},
		"the same with daily ticks":      {daily, heals},
		"the same on paper":              {"mode: Paper", heals},
		"a late price of another market": {"", "edit=new 5s high=new 1m holds fall 10s sold"},
		"silence still sells":            {silent, "edit=typo 5s holds silence 20s sold"},
		"the old strategy is shut down":  {silent, "move edit=typo silence 20s holds"},
		"a good edit is kept":            {"", "edit=new 5s up=new 30s edit=typo 45s holds down=new 1m sold"},
	} {
		if !tier.Runs(t, name == "the stop still sells" || name == "an outage still sells") {
			continue
		}
		t.Run(name, func(t *testing.T) {
			runPortfolio(t, keying{venue: "binance"}, func(a *portfolioWorld) {
				e := sourceEditor{a}
				a.spec = sellsWithoutPrices + c.spec
				a.start("ETH")
				time.Sleep(20 * time.Second)
				a.buying.Store(false)
				for word := range strings.FieldsSeq("holds " + c.script) {
					e.do(word)
				}
				a.expectLog(deadSourcesNamed)
			})
		})
	}
}

func TestHolderOnAHostGoesBackFromEditedSourcesThatGiveNoPriceLong(t *testing.T) {
	tier.Long(t)
	TestHolderOnAHostGoesBackFromEditedSourcesThatGiveNoPrice(t)
}

func TestPodNamesEditedSourcesThatGiveNoPriceAndSellsAsInAnOutage(t *testing.T) {
	runHolder(t, "kraken 10s cluster", nil, func(e editor) {
		typo := strings.Replace(withSource("http: {url: 'https://typo.example', price: $.price}"), "//b.", "//typo.", 1)
		edit := "risk: {exchangeStop: false}\noracle: {maxAgeHeld: 1m}"
		if e.restartWith(append(e.world.manifest, typo, edit)...) == sells {
			t.Error("want no sale within oracle.maxAgeHeld, got one")
		}
		e.expectReported(deadSourcesNamed)
		if !e.await(time.Minute, e.flat) {
			t.Error("want a sale after oracle.maxAgeHeld, got none")
		}
	})
}
