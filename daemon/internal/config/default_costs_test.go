package config_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestCostsFollowTheVenueOnAHostAndInAPod(t *testing.T) {
	for spec, want := range map[string][3]int32{
		`mode: Paper`:                                                         {30, 30, 10},
		`mode: Paper, venue: {kraken: {}}`:                                    {80, 80, 50},
		`mode: Live, venue: {kraken: {}}`:                                     {80, 80, 50},
		`mode: Paper, venue: {binance: {}}`:                                   {10, 10, 50},
		`mode: Live, venue: {binance: {}}`:                                    {30, 30, 50},
		`mode: Live, venue: {uniswapV2: {}}`:                                  {30, 30, 10},
		`venue: {kraken: {}}, economics: {feeBpsBuy: 0, slippageBpsLimit: 0}`: {0, 80, 0},
	} {
		td := configtest.Resource("spec: {" + spec + "}")
		for where, td := range map[string]*v1alpha1.TauDaemon{"on a host": td, "in a pod": agentspec.ForDaemon(td)} {
			e := agentspec.Effective(&td.Spec).Economics
			if diff := cmp.Diff(want, [3]int32{e.FeeBpsBuy, e.FeeBpsSell, e.SlippageBpsLimit}); diff != "" {
				t.Errorf("%s, %s: the fees and the slippage limit (-want +got):\n%s", spec, where, diff)
			}
		}
	}
}

// A changed digest would sell the position of an agent that violates a tightened RiskPolicy.
func TestDigestOfAStoredResourceSurvivesAnUpgrade(t *testing.T) {
	const stored = `{metadata: {name: eth}, spec: {mode: Live, market: ETH/USD, venue: {kraken: {secretRef: {name: k}}},
  economics: {capital: "200", tradeQuantity: "1", feeBpsBuy: 30, feeBpsSell: 30, slippageBpsLimit: 10},
  oracle: {exchanges: [Kraken]}, strategy: {inbox: {secretRef: {name: t}}}}}`
	const want = "bee143384945e8208fc748b99d8a7da9f1e5a72cafe142d76f81f4645f4041ee"
	if got := config.Digest(configtest.Resource(stored)); got != want {
		t.Errorf("want the digest %s, which stored ledgers have, got %s", want, got)
	}
}
