package simulation

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// fieldValues are the values that the swarm draws for a field, as the items of two YAML lists. The
// usual values include those of tau_daemon.toml and of taud init. The extreme values are at a
// boundary. A value that is listed twice is drawn twice as often.
type fieldValues struct{ usual, extreme string }

var swarmValues = map[string]fieldValues{
	"economics.burnShareBps":     {"1000", "10000"},
	"economics.capital":          {"'200', '500', '10000'", "'20', '1000000'"},
	"economics.feeBpsBuy":        {"10, 80", "0, 500, 5000"},
	"economics.feeBpsSell":       {"10, 80", "0, 500, 5000"},
	"economics.gasUnitCost":      {"'0.01'", "'20'"},
	"economics.minProfit":        {"'0.01'", "'1000', '-5'"},
	"economics.slippageBpsLimit": {"20, 50, 100", "0, 1, 300, 5000"},
	"economics.tradeQuantity":    {"'0.02', '0.1', '10'", "'0.003', '0.00001'"},
	"economics.tradeShareBps":    {"1000, 5000", "1, 100, 10000"},

	"lease.duration": {"30s, 5m", "20s, 10m"},
	"logLevel":       {usual: "debug, error"},
	"onStop":         {usual: "Flatten"},

	"oracle.maxAge":       {"1.5s, 10s, 5m", "1ms, 50ms, 24h"},
	"oracle.maxAgeHeld":   {"30s, 1h", "0s, 24h"},
	"oracle.maxMoveBps":   {"200, 500", "1, 100000"},
	"oracle.maxSkew":      {"2s, 5s", "1ms, 1h"},
	"oracle.minQuorum":    {"1, 2, 3, 3", "4, 5"},
	"oracle.toleranceBps": {"20, 100, 300", "1, 1000, 5000"},

	"quarantine.clearTicks":    {"2, 30", "1, 100000"},
	"quarantine.failHoldTicks": {"3, 10", "63"},
	"quarantine.release":       {usual: "Manual"},

	"risk.approval":             {"{}, {timeout: 1m, bandBps: 100}", "{timeout: 10s, bandBps: 1}, {timeout: 24h}"},
	"risk.cooldown":             {"0s, 90s, 5m", "1ms, 5d"},
	"risk.cooldownTicks":        {"0, 5, 20", "1023"},
	"risk.emergencySlippageBps": {"100, 300, 500", "1500, 2500, 5000"},
	"risk.exchangeStop":         {usual: "false, false, true"},
	"risk.maxDrawdownBps":       {"200, 500, 2000, 2500", "1, 10, 10000"},
	"risk.maxHoldingTime":       {"5m, 90m, 7d", "1ms, 20s"},
	"risk.maxLossPerDay":        {"'10', '58', '400'", "'1', '100000000'"},
	"risk.maxPositionQuantity":  {"'0.05', '10'", "'0.003'"},
	"risk.maxPositionTicks":     {"12, 48, 40320", "1, 2"},
	"risk.maxTotalLoss":         {"'16', '2000'", "'1', '100000000'"},
	"risk.maxTradesPerDay":      {"1, 5", "1000000"},
	"risk.rules": {
		"[{name: r, when: 'count(lost, 1h) >= 1', for: 24h}]",
		"[{name: r, when: 'count(bought, 1h) >= 1'}], [{name: r, when: 'count(bought, 1h) >= 1', then: Exit}], " +
			"[{name: r, tau: " + tauRule + "}]",
	},
	"risk.stopCheckInterval": {"1s, 30s, 1m", "0s, 0s, 1h"},
	"risk.stopLossBps":       {"100, 200, 300, 500, 1000", "1, 20, 1900, 3000, 9999"},
	"risk.takeProfitAfter":   {"[{ticks: 24, bps: 100}], [{ticks: 2, bps: 400}]", "[{ticks: 0, bps: 1}]"},
	"risk.takeProfitBps":     {"300, 1000", "1, 100000"},
	"risk.tradingHours": {
		"{from: '22:00', to: '02:00'}, {from: '08:00', to: '17:00', timeZone: Asia/Tokyo}",
		"{from: '00:00', to: '00:00'}, {from: '22:00', to: '23:58', days: [Sun]}",
	},
	"risk.trailingStartBps": {"100, 500", "1, 100000"},
	"risk.trailingStopBps":  {"200, 500, 1500", "1, 20, 9999"},

	"strategy.candles": {usual: "Sampled, Coinbase"},
	"strategy.every":   {"2, 5", "1000000"},
	"strategy.history": {"5, 300", "1"},
	"strategy.inbox":   {usual: "{secretRef: {name: inbox}}"},
	"strategy.series":  {usual: "[{name: daily, market: BTC/USD, interval: 24h, history: 5}]"},
	// The built-in signal buys at a constant price only if its band is below that price.
	"strategy.signal": {
		"{bandWindow: 2, bandBps: -5000, trendWindow: 0}",
		"{bandWindow: 2, bandBps: -5000, trendWindow: 0, targetBps: 100000, volumeWindow: 2, minVolume: '0'}",
	},
	"strategy.silentTicks": {"3, 10", "1"},
	"strategy.timeout":     {"1s, 2s", "1ms, 5s"},

	"tick.deadline": {"1s, 5s, 10s", "10ms, 60s, 150s"},
	"tick.interval": {"250ms, 1s, 5s, 15s, 15s, 15s, 5m, 5m, 1h, 1h, 4h, 24h", "100ms, 11s, 30s, 31s"},

	"venue.paper.latency":     {"200ms, 1500ms", "1m"},
	"venue.paper.slippageBps": {"5", "40, 300"},
}

// chainValues are drawn only for a pool.
var chainValues = map[string]fieldValues{
	"venue.uniswapV2.confirmations": {usual: "1, 3"},
	"venue.uniswapV2.gasMarginBps":  {usual: "0, 50000"},
}

// decisionlessFields lists the fields and sections that reach no decision, each with the reason.
var decisionlessFields = map[string]string{
	"ledger.retention":              "It only removes old records.",
	"ledger.volume":                 "Only Kubernetes reads it.",
	"notifications":                 "They report decisions that were already made.",
	"oracle.sources.http.headers":   "They only say how a source is reached.",
	"oracle.sources.http.secretRef": "It only says how a source is reached.",
	"pod":                           "Only Kubernetes reads it.",
	"strategy.http.secretRef":       "It only says how the strategy is reached.",
	"strategy.program":              "It only says how the strategy is started. Its proposals are a service's.",
	"suspend":                       "Only the operator reads it.",
	"venue.binance.environment":     "It only says how the exchange is reached.",
	"venue.binance.url":             "It only says how the exchange is reached.",
	"venue.kraken.url":              "It only says how the exchange is reached.",
}

// unsimulatedFields lists the sections that can reach a decision, but that the swarm's world lacks.
var unsimulatedFields = map[string]string{
	"engine":                   "There is no Tau binary, and the proof covers other specs.",
	"ledger.archive":           "The scripts with the trait archive cover it.",
	"oracle.sources.chainlink": "No contract serves it. Its quotes are those of a JSON source with a time.",
	"oracle.sources.pyth":      "There is no Pyth server. Its quotes are those of a JSON source with a time.",
	"oracle.sources.replay":    "Its price does not follow the true price.",
	"oracle.sources.simulated": "Its price does not follow the true price.",
	"oracle.sources.uniswapV2": "No contract serves it. Its quotes are those of a JSON source with a time.",
}

// jsonItems returns the items of a YAML list in JSON.
func jsonItems(items string) (all []string) {
	var list []json.RawMessage
	check(json.Unmarshal(must(yaml.YAMLToJSON([]byte("["+items+"]"))), &list))
	for _, item := range list {
		all = append(all, string(item))
	}
	return all
}

// addPaths adds the path of node, and those of all fields below it, to paths.
func addPaths(paths map[string]bool, path string, node any) {
	paths[path] = true
	switch node := node.(type) {
	case []any:
		for _, item := range node {
			addPaths(paths, path, item)
		}
	case map[string]any:
		for name, child := range node {
			addPaths(paths, strings.TrimPrefix(path+"."+name, "."), child)
		}
	}
}

// drawablePaths returns the paths of all fields that the manifest of some trial has.
func drawablePaths() map[string]bool {
	trials := []trial{{venue: "binance", sources: "B"}, {venue: poolVenue, sources: "C"}}
	for letter := range jsonSources {
		trials = append(trials, trial{venue: "kraken", sources: string(letter)})
	}
	for field, values := range chainValues {
		first := setting{field, jsonItems(values.usual)[0]}
		trials = append(trials, trial{venue: poolVenue, sources: "C", settings: []setting{first}})
	}
	for field, values := range swarmValues {
		for _, value := range append(jsonItems(values.usual), jsonItems(values.extreme)...) {
			trials = append(trials, trial{venue: "kraken", sources: "K", settings: []setting{{field, value}}})
		}
	}
	paths := map[string]bool{}
	for _, c := range trials {
		var manifest struct{ Spec any }
		check(yaml.Unmarshal([]byte(configtest.Manifest(c.spec()...)), &manifest))
		addPaths(paths, "", manifest.Spec)
	}
	return paths
}

// TestSwarmValuesCoverTheSchema checks that each field of the manifest is drawn, or has a reason
// not to be.
func TestSwarmValuesCoverTheSchema(t *testing.T) {
	var root schemaNode
	check(json.Unmarshal(crd.TauDaemonSchema, &root))
	fields := root.Properties["spec"].fields("")
	drawable := drawablePaths()
	exempt := slices.AppendSeq(slices.Collect(maps.Keys(decisionlessFields)), maps.Keys(unsimulatedFields))
	for _, field := range fields {
		isExempt := slices.ContainsFunc(exempt, func(section string) bool { return within(field, section) })
		switch {
		case !drawable[field] && !isExempt:
			t.Errorf("%s: want values in swarmValues or a reason in decisionlessFields, got neither", field)
		case drawable[field] && isExempt:
			t.Errorf("%s: want either values or a reason to draw none, got both", field)
		}
	}
	for _, section := range slices.AppendSeq(exempt, maps.Keys(swarmValues)) {
		if !slices.ContainsFunc(fields, func(field string) bool { return within(field, section) }) {
			t.Errorf("%s: want a field of the schema, got none", section)
		}
	}
}
