package agentspec_test

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const (
	deskPolicy = `
allocations: [{name: eth, market: ETH/USD, secretRef: {name: kraken-eth}, capital: "3000",
  maxLossPerDay: "90", maxTotalLoss: "450"}]
limits: {stopLossBps: 500, slippageBpsLimit: 20, emergencySlippageBps: 200, maxPriceAge: 5m,
  requireExchangeStop: true, requireArchive: true, exchanges: [Kraken, Coinbase]}`
	// atEveryLimit is as risky as deskPolicy allows.
	//nolint:lll // a raw string can't be wrapped
	atEveryLimit = `{mode: Live, market: ETH/USD, venue: {kraken: {secretRef: {name: kraken-eth}}}, tick: {interval: 1h},
  oracle: {exchanges: [Coinbase, Kraken], maxAge: 300s}, economics: {capital: "3000.0", tradeQuantity: "1",
	slippageBpsLimit: 20},
  ledger: {archive: {secretRef: {name: archive}}},
  risk: {maxLossPerDay: "90", maxTotalLoss: "450", stopLossBps: 500, stopCheckInterval: 5m}}`
)

func TestNoEditGetsAroundAPolicy(t *testing.T) {
	type agent = v1alpha1.TauDaemon
	own := v1alpha1.OracleSource{
		Name:   "kraken",
		MaxAge: "1h",
		HTTP:   &v1alpha1.HTTPSource{URL: "https://trader.example", Price: "$.p"},
	}
	binance := func(e v1alpha1.Environment, url string) func(*agent) {
		return func(a *agent) {
			a.Spec.Venue = v1alpha1.VenueSpec{
				Binance: &v1alpha1.BinanceVenue{Environment: e, URL: url, SecretRef: a.Spec.Venue.Kraken.SecretRef},
			}
		}
	}
	for name, c := range map[string]struct {
		edit     func(*agent)
		ownSpecs bool
		// want has each violation without "the RiskPolicy ".
		want []string
	}{
		"no edit": {edit: func(*agent) {}},
		"paper trading": {edit: func(a *agent) {
			a.Name = "other"
			a.Spec.Mode = v1alpha1.ModePaper
		}, ownSpecs: true},
		"default slippage": {edit: func(a *agent) { a.Spec.Economics.SlippageBpsLimit = nil }},
		"both engines":     {edit: func(a *agent) { a.Spec.Engine.Type = v1alpha1.EngineBoth }},
		"only trailing": {edit: func(a *agent) {
			a.Spec.Risk.StopLossBps = nil
			a.Spec.Risk.TrailingStopBps = new(int32(500))
		}},
		"tight trailing": {edit: func(a *agent) {
			a.Spec.Risk.StopLossBps = new(int32(900))
			a.Spec.Risk.TrailingStopBps = new(int32(500))
		}},
		"wide trailing": {edit: func(a *agent) { a.Spec.Risk.TrailingStopBps = new(int32(900)) }},
		"another name": {
			edit: func(a *agent) { a.Name = "eth-2" },
			want: []string{
				"metadata.name: requires a name with an allocation in its spec.allocations, " +
					"but the agent has the name eth-2",
			},
		},
		"another market": {
			edit: func(a *agent) { a.Spec.Market = "SOL/USD" },
			want: []string{"spec.market: requires ETH/USD, but the agent has SOL/USD"},
		},
		"no market": {
			edit: func(a *agent) { a.Spec.Market = "" },
			want: []string{"spec.market: requires ETH/USD, but the agent has none"},
		},
		"another key": {edit: func(a *agent) { a.Spec.Venue.Kraken.SecretRef.Name = "kraken-btc" },
			want: []string{"spec.venue.kraken.secretRef.name: requires kraken-eth, but the agent has kraken-btc"}},
		"a wallet": {edit: func(a *agent) {
			a.Spec.Venue = v1alpha1.VenueSpec{
				UniswapV2: &v1alpha1.UniswapV2Venue{SecretRef: &v1alpha1.SecretReference{Name: "wallet"}},
			}
		}, want: []string{"spec.venue.uniswapV2.secretRef.name: requires kraken-eth, but the agent has wallet",
			"spec.risk.exchangeStop: requires an exchange stop, but the agent has none"}},
		"a proxy":              {edit: binance("Live", "https://proxy.test")},
		"a testnet":            {edit: binance("Testnet", "")},
		"a testnet by its URL": {edit: binance("Testnet", "https://testnet.binance.vision")},
		"a proxy as a testnet": {edit: binance("Testnet", "https://proxy.test"),
			want: []string{"spec.venue.binance.url: requires the testnet's own URL, but the agent has " +
				"https://proxy.test"}},
		"a proxy as a demo": {edit: binance("Demo", "https://proxy.test"),
			want: []string{"spec.venue.binance.url: requires the demo's own URL, but the agent has " +
				"https://proxy.test"}},
		"more capital": {edit: func(a *agent) { a.Spec.Economics.Capital = "3000.000000001" },
			want: []string{"spec.economics.capital: requires at most 3000, but the agent has 3000.000000001"}},
		"a higher daily limit": {edit: func(a *agent) { a.Spec.Risk.MaxLossPerDay = "90.000000001" },
			want: []string{"spec.risk.maxLossPerDay: requires at most 90, but the agent has 90.000000001"}},
		"a higher total limit": {edit: func(a *agent) { a.Spec.Risk.MaxTotalLoss = "450.000000001" },
			want: []string{"spec.risk.maxTotalLoss: requires at most 450, but the agent has 450.000000001"}},
		"no daily limit": {edit: func(a *agent) { a.Spec.Risk.MaxLossPerDay = "" },
			want: []string{"spec.risk.maxLossPerDay: requires at most 90, but the agent has none"}},
		"no stop": {
			edit: func(a *agent) { a.Spec.Risk.StopLossBps = nil },
			want: []string{"spec.risk.stopLossBps: requires at most 500, but the agent has none"},
		},
		"two wide stops": {edit: func(a *agent) {
			a.Spec.Risk.StopLossBps = new(int32(900))
			a.Spec.Risk.TrailingStopBps = new(int32(501))
		},
			want: []string{"spec.risk.trailingStopBps: requires at most 500, but the agent has 501"}},
		"no archive": {edit: func(a *agent) { a.Spec.Ledger.Archive = v1alpha1.ArchiveSpec{} },
			want: []string{"spec.ledger.archive: requires an archive, but the agent has none"}},
		"no exchange stop": {edit: func(a *agent) { a.Spec.Risk.ExchangeStop = new(false) },
			want: []string{"spec.risk.exchangeStop: requires an exchange stop, but the agent has none"}},
		"a trailing stop that may never start": {edit: func(a *agent) {
			a.Spec.Risk.StopLossBps = nil
			a.Spec.Risk.TrailingStopBps = new(int32(100))
			a.Spec.Risk.TrailingStartBps = new(int32(100_000))
		}, want: []string{"spec.risk.stopLossBps: requires at most 500, but the agent has none"}},
		"more slippage": {edit: func(a *agent) {
			a.Spec.Economics.SlippageBpsLimit = new(int32(21))
			a.Spec.Risk.EmergencySlippageBps = new(int32(201))
		},
			want: []string{
				"spec.economics.slippageBpsLimit: requires at most 20, but the agent has 21",
				"spec.risk.emergencySlippageBps: requires at most 200, but the agent has 201",
			}},
		"rare stop checks": {edit: func(a *agent) { a.Spec.Risk.StopCheckInterval = "301s" },
			want: []string{"spec.risk.stopCheckInterval: requires at most 5m, but the agent has 5m1s"}},
		"stops only at rare ticks": {edit: func(a *agent) { a.Spec.Risk.StopCheckInterval = "0s" },
			want: []string{"spec.tick.interval: requires at most 5m, but the agent has 1h"}},
		"old prices": {edit: func(a *agent) {
			a.Spec.Oracle.MaxAge = "1h"
			a.Spec.Oracle.MaxAgeHeld = "1s"
		},
			want: []string{"spec.oracle.maxAge: requires at most 5m, but the agent has 1h"}},
		"old prices by a derived default": {
			edit: func(a *agent) { a.Spec.Strategy = &v1alpha1.StrategySpec{Inbox: &v1alpha1.InboxStrategy{}} },
			want: []string{"spec.oracle.maxAgeHeld: requires at most 5m, but the agent has 25m"},
		},
		"the trader's feed under an exchange's name": {edit: func(a *agent) {
			a.Spec.Oracle.Exchanges = []v1alpha1.Exchange{v1alpha1.ExchangeCoinbase}
			a.Spec.Oracle.Sources = []v1alpha1.OracleSource{own}
		}, want: []string{
			"spec.oracle.exchanges: requires [Coinbase Kraken], but the agent has [Coinbase]",
			"spec.oracle.sources: requires none, but the agent has kraken",
			"spec.oracle.sources[0].maxAge: requires at most 5m, but the agent has 1h",
		}},
		"own specs": {
			edit:     func(*agent) {},
			ownSpecs: true,
			want:     []string{"spec.engine.specs: requires the bundled specs, but the agent has others"},
		},
		"own binary": {edit: func(a *agent) { a.Spec.Engine.Type = v1alpha1.EngineTau },
			want: []string{"spec.engine.type: requires Embedded or Both, but the agent has Tau"}},
	} {
		t.Run(name, func(t *testing.T) {
			var policy v1alpha1.RiskPolicySpec
			if err := yaml.UnmarshalStrict([]byte(deskPolicy), &policy); err != nil {
				t.Fatal(err)
			}
			td := configtest.Resource("metadata: {name: eth}\nspec: " + atEveryLimit)
			c.edit(td)
			for judge, seen := range map[string]*agent{"operator": td, "daemon": agentspec.ForDaemon(td)} {
				var got []string
				for _, v := range agentspec.Violations(seen, c.ownSpecs, &policy) {
					got = append(got, strings.Replace(v.Error(), "the RiskPolicy ", "", 1))
				}
				if !slices.Equal(got, c.want) {
					t.Errorf("the %s: expected %q, found %q", judge, c.want, got)
				}
			}
			policy.Limits = v1alpha1.PolicyLimits{}
			policy.Allocations[0].MaxLossPerDay = ""
			policy.Allocations[0].MaxTotalLoss = ""
			for _, v := range agentspec.Violations(td, c.ownSpecs, &policy) {
				if strings.HasPrefix(v.Path, "spec.risk") || strings.HasPrefix(v.Path, "spec.oracle") {
					t.Errorf("a policy without limits: expected no ceiling, found %v", v)
				}
			}
		})
	}
}
