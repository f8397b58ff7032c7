package check

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const binance = configtest.Live + `
market: ETH/USDT
venue: {binance: {secretRef: {name: key}}}
strategy: {inbox: {secretRef: {name: inbox}}}
oracle: {exchanges: [Binance, Kraken, Coinbase]}
economics: {tradeQuantity: 1}
risk: {stopLossBps: 300, exchangeStop: true}`

func TestPartialExitLimitNamesWhatTheAgentCannotSell(t *testing.T) {
	for edit, want := range map[string]string{
		"":                                   "not possible after a rise of about 21 %",
		"risk: {stopLossBps: 2000}":          "not possible with this stop",
		"risk: {trailingStopBps: 500}":       "",
		"risk: {exchangeStop: false}":        "",
		"economics: {gasUnitCost: '0.0001'}": "not possible",
	} {
		got, _, _ := strings.Cut(partialExitLimit(configtest.New(t, config.Machine{}, binance, edit)), ",")
		if got != want {
			t.Errorf("%s: expected %q, found %q", edit, want, got)
		}
	}
}

func TestOutageRuleWarnsOfThinMarkets(t *testing.T) {
	c := configtest.New(t, config.Machine{}, binance)
	const want = "in a thin market"
	if got := outageRule(c); !strings.Contains(got, want) {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestOutageRulePromisesNoSaleOnPaperWithoutAPrice(t *testing.T) {
	const kept = "while no source has a price, or the only two disagree, paper trading can't sell"
	for edit, want := range map[string]string{
		"mode: Paper": kept,
		"mode: Paper\nrisk: {exchangeStop: false}": "sold after 5 minutes with too few sources; " + kept,
		"mode: Paper\noracle: {maxAgeHeld: 0s}":    "ordered at once, and filled when paper trading has a price",
		"risk: {exchangeStop: false}":              "begins again whenever the venue can take no sell",
	} {
		if got := outageRule(configtest.New(t, config.Machine{}, binance, edit)); !strings.Contains(got, want) {
			t.Errorf("%s: expected %q, found %q", edit, want, got)
		}
	}
}

func TestExchangeStopIsNotPromisedIfItMayNotExist(t *testing.T) {
	for edit, want := range map[string]string{
		"": "a stop-limit order that triggers",
		"mode: Paper\nrisk: {exchangeStop: null}":  "on paper, the order is simulated",
		"mode: Paper\nrisk: {exchangeStop: false}": "nothing sells while taud is down",

		"risk: {stopLossBps: 2500}":                     "the agent does not buy if its stop price is that low",
		"risk: {stopLossBps: null}":                     "none if no fall would reach a stop or the drawdown limit",
		"risk: {stopLossBps: null, exchangeStop: null}": "otherwise the agent buys without one",
	} {
		if got := exchangeStop(configtest.New(t, config.Machine{}, binance, edit)); !strings.Contains(got, want) {
			t.Errorf("%s: expected %q, found %q", edit, want, got)
		}
	}
}

func TestMissedCandlesArePromisedOnlyIfAnExchangeServesThem(t *testing.T) {
	const ownSource = `
market: ETH/USD
oracle: {sources: [{name: own, http: {url: "https://a.example", price: $.p}}]}
economics: {tradeQuantity: "1"}
risk: {exchangeStop: true}`
	for edit, want := range map[string]string{
		"": "misses the prices of a gap",
		"venue: {kraken: {secretRef: {name: k}}}": "meets the missed candles",
	} {
		if got := exchangeStop(configtest.New(t, config.Machine{}, ownSource, edit)); !strings.Contains(got, want) {
			t.Errorf("%s: expected %q, found %q", edit, want, got)
		}
	}
}
