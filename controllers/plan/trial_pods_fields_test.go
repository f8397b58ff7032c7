package plan_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// fieldsWithoutACheck lists the fields of the spec whose edit selects no check of the trial, by the
// reason. It names no sections, so that whoever adds a field has to decide about it.
var fieldsWithoutACheck = map[string]string{
	"the pod stays": `logLevel onStop suspend ledger.retention ledger.volume.accessMode ledger.volume.onDelete
		ledger.volume.size ledger.volume.storageClassName`,
	"every trial loads it": `mode engine.type engine.specs.configMapRef.name engine.tau.claimName engine.tau.image
		engine.tau.path engine.tau.protocol engine.tau.runs strategy.http.secretRef.name
		venue.binance.secretRef.name venue.kraken.secretRef.name venue.uniswapV2.secretRef.name
		strategy.inbox.secretRef.name`,
	"the operator checks it for a percentage": `risk.maxDrawdownBps risk.stopLossBps risk.takeProfitAfter.bps
		risk.takeProfitBps risk.trailingStopBps`,
	"the daemon's preflight tries it, because a trial signs no request": `venue.binance.environment
		venue.binance.url venue.kraken.url venue.uniswapV2.account venue.uniswapV2.base venue.uniswapV2.chainID
		venue.uniswapV2.quote venue.uniswapV2.router venue.uniswapV2.rpcURL`,
	"it is validated, and names nothing that a trial could ask": `lease.duration
		economics.burnShareBps economics.capital economics.feeBpsBuy economics.feeBpsSell economics.gasUnitCost
		economics.minProfit economics.slippageBpsLimit economics.tradeQuantity economics.tradeShareBps
		quarantine.clearTicks quarantine.failHoldTicks quarantine.release
		risk.approval.bandBps risk.approval.timeout risk.cooldown risk.cooldownTicks risk.emergencySlippageBps
		risk.exchangeStop risk.maxHoldingTime risk.maxLossPerDay risk.maxPositionQuantity risk.maxPositionTicks
		risk.maxTotalLoss risk.maxTradesPerDay risk.rules.for risk.rules.name risk.rules.tau risk.rules.then
		risk.rules.when risk.stopCheckInterval risk.takeProfitAfter.ticks
		risk.tradingHours.days risk.tradingHours.from risk.tradingHours.timeZone risk.tradingHours.to
		risk.trailingStartBps
		strategy.signal.bandBps strategy.signal.bandWindow strategy.signal.minVolume strategy.signal.targetBps
		strategy.signal.trendWindow strategy.signal.volumeWindow strategy.silentTicks
		venue.paper.latency venue.paper.slippageBps venue.uniswapV2.burnAddress venue.uniswapV2.confirmations
		venue.uniswapV2.gasMarginBps venue.uniswapV2.maxGasPriceGwei venue.uniswapV2.nativePrice`,
}

// fieldSchema is a node of the resource's schema.
type fieldSchema struct {
	Type       string
	Properties map[string]*fieldSchema
	Items      *fieldSchema
}

// edits returns two values of the node for each field below it, which differ only in that field.
func (s *fieldSchema) edits(path string) map[string][2]any {
	all := map[string][2]any{}
	switch {
	case s.Items != nil:
		for field, pair := range s.Items.edits(path) {
			all[field] = [2]any{[]any{pair[0]}, []any{pair[1]}}
		}
	case s.Properties != nil:
		for name, inner := range s.Properties {
			for field, pair := range inner.edits(strings.TrimPrefix(path+"."+name, ".")) {
				all[field] = [2]any{map[string]any{name: pair[0]}, map[string]any{name: pair[1]}}
			}
		}
	case s.Type == "object":
		all[path] = [2]any{nil, map[string]any{"cpu": "1"}}
	case s.Type == "string":
		all[path] = [2]any{"5m", "15m"}
	case s.Type == "boolean":
		all[path] = [2]any{false, true}
	default:
		all[path] = [2]any{2, 1}
	}
	return all
}

const onCandles = `
market: ETH/USD
tick: {interval: 1m}
oracle: {exchanges: [Kraken, Coinbase]}
strategy: {http: {url: "https://model.test"}}`

// checksOfEdit replaces the edit in o, and returns the checks of its trial.
func checksOfEdit(o *observed, before, after *v1alpha1.TauDaemon) desired.TrialChecks {
	o.StatefulSet.Annotations[desired.AnnotationInputs] = plan.InputsOf(before, &plan.UserFiles{}).String()
	o.TauDaemon.Spec = after.Spec
	o.Inputs = plan.InputsOf(o.TauDaemon, &plan.UserFiles{})
	return o.TrialChecks(&agentspec.ForDaemon(before).Spec)
}

func TestTrialChecksCoverTheSchema(t *testing.T) {
	var definition struct {
		Spec struct {
			Versions []struct {
				Schema struct{ OpenAPIV3Schema fieldSchema }
			}
		}
	}
	if err := yaml.Unmarshal(crd.TauDaemon, &definition); err != nil {
		t.Fatal(err)
	}
	with := func(patch any) *v1alpha1.TauDaemon {
		td := configtest.Resource(configtest.Manifest(onCandles))
		encoded, _ := json.Marshal(patch)
		if err := json.Unmarshal(encoded, &td.Spec); err != nil {
			t.Fatalf("%s: %v", encoded, err)
		}
		return td
	}
	o := observeChange(t, editStrategy)
	onTrial(plantest.Listening, 0)(o)
	var untried []string
	for field, pair := range definition.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"].edits("") {
		checks := checksOfEdit(o, with(pair[0]), with(pair[1]))
		if !o.Edited() || cmp.Equal(checks, desired.TrialChecks{}) {
			untried = append(untried, field)
		}
	}
	listed := strings.Fields(strings.Join(slices.Collect(maps.Values(fieldsWithoutACheck)), " "))
	slices.Sort(listed)
	slices.Sort(untried)
	if diff := cmp.Diff(listed, untried); diff != "" {
		t.Errorf("a field must be either tried or in fieldsWithoutACheck (-listed +untried):\n%s", diff)
	}
}

func TestTrialChecksCandlesOnlyIfTheStrategyGetsNewOnes(t *testing.T) {
	const (
		sampled = "strategy: {candles: Sampled}"
		series  = "strategy: {series: [{name: btc, market: BTC/USD}]}"
	)
	o := observeChange(t, editStrategy)
	for _, c := range []struct {
		before, edit string
		want         bool
	}{
		{sampled, "strategy: {candles: Kraken}", true},
		{"", "strategy: {candles: Binance}", true},
		{"", "oracle: {exchanges: [Coinbase, Kraken]}", true},
		{"", "tick: {interval: 1h}", true},
		{"", "market: BTC/USD", true},
		{"", series, true},
		{series, "strategy: {series: [{name: btc, market: BTCC/USD}]}", true},
		{"strategy: null", onCandles, true},
		{"", sampled, false},
		{"", "strategy: {candles: Kraken}", false},
		{"", "oracle: {exchanges: [Kraken, Bitstamp]}", false},
		{"", "tick: {interval: 60s}", false},
		{series, "strategy: {series: null}", false},
		{series, "risk: {stopLossBps: 100}", false},
	} {
		before := configtest.Resource(configtest.Manifest(onCandles, c.before))
		after := configtest.Resource(configtest.Manifest(onCandles, c.before, c.edit))
		if got := checksOfEdit(o, before, after).Candles; got != c.want {
			t.Errorf("%q after %q: want %t, got %t", c.edit, c.before, c.want, got)
		}
	}
}
