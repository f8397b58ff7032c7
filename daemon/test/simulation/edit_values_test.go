package simulation

// editedSpec is the holder whose fields are edited. It buys at 2,000, and sees 2,200 and then 2,150.
// Its drawdown limit sets the stop price, about 2,038, so that an edit of the capital would move it.
const editedSpec = `
economics: {capital: "250"}
risk: {maxDrawdownBps: 600, trailingStopBps: 1000, takeProfitBps: 2000, maxPositionTicks: 500, cooldownTicks: 2}
risk: {maxLossPerDay: "30", maxTotalLoss: "100", maxTradesPerDay: 5}
quarantine: {failHoldTicks: 3}
`

// meantEffects lists the fields that may sell the position or move its stop, because that is what
// they mean. Each must do so with one of its values.
var meantEffects = map[string][]effect{
	"risk.exchangeStop":          {movesStop},
	"risk.maxDrawdownBps":        {sells, movesStop},
	"risk.maxHoldingTime":        {sells},
	"risk.maxPositionTicks":      {sells},
	"risk.rules.then":            {sells},
	"risk.stopLossBps":           {movesStop},
	"risk.takeProfitAfter.bps":   {sells},
	"risk.takeProfitAfter.ticks": {sells},
	"risk.takeProfitBps":         {sells},
	"risk.trailingStartBps":      {movesStop},
	"risk.trailingStopBps":       {sells, movesStop},
}

// refusedEdits lists the fields and sections with which the daemon may refuse to run. They name
// another account, or are invalid for this agent with any value. The exchange stop must stay.
var refusedEdits = []string{
	"economics.burnShareBps", "engine.specs", "market", "mode", "oracle.sources.replay", "oracle.sources.simulated",
	"venue.binance", "venue.kraken", "venue.uniswapV2",
}

const (
	address1 = "'0x1111111111111111111111111111111111111111'"
	address2 = "'0x2222222222222222222222222222222222222222'"
	address3 = "'0x3333333333333333333333333333333333333333'"
	pythFeed = "ff61491a931112ddf1bd8147cd1b641375f79f5825126d665480874634fd0ace"
	onChain  = "chainID: 1, rpcURL: 'https://a.example'"
	otherURL = "'https://other.example'"
	tauRule  = `'ilost : sbf := in file("count(lost, 1h) >= 1"). ofire : sbf := out file("fire"). ` +
		`always ofire[t] = ilost[t].'`
	otherName = "other"
)

// boughtWith has what the manifest needs before the buy, for a field or for all fields of a section.
var boughtWith = map[string]string{
	"economics.tradeShareBps": "economics: {tradeQuantity: null, tradeShareBps: 8000}",
	"notifications":           notifySpec,
	"risk.stopLossBps":        "risk: {maxDrawdownBps: 9000, trailingStopBps: null}",
	"risk.trailingStartBps":   "risk: {trailingStopBps: 400, trailingStartBps: 500}",
}

// editedWith has what an edit must set besides a field, or besides any field of a section.
var editedWith = map[string]string{
	"engine.tau":                        "engine: {type: Both, tau: {image: tau}}",
	"engine.tau.claimName":              "engine: {tau: {image: null}}",
	"engine.tau.protocol":               "tick: {interval: 1m, deadline: null}\nlease: null",
	"engine.type":                       "engine: {tau: {image: tau}}",
	"notifications.heartbeat.secretRef": "notifications: {heartbeat: {url: null}}",
	"notifications.receivers.secretRef": "notifications: {receivers: [{format: JSON}]}",
	"oracle.sources.chainlink":          withSource("chainlink: {" + onChain + ", feed: " + address1 + "}"),
	"oracle.sources.http.ask":           withSource("http: {url: 'https://a.example', bid: $.price}"),
	"oracle.sources.http.bid":           withSource("http: {url: 'https://a.example', ask: $.price}"),
	"oracle.sources.pyth":               withSource("pyth: {url: 'https://a.example', feed: " + pythFeed + "}"),
	"oracle.sources.replay":             withSource("replay: {series: sp500-daily}"),
	"oracle.sources.simulated":          withSource("simulated: {}"),
	"oracle.sources.uniswapV2": withSource(
		"uniswapV2: {" + onChain + ", minReserve: 5, pair: " + address1 + ", base: " + address2 + "}"),
	"risk.cooldown":              "risk: {cooldownTicks: null}",
	"risk.maxHoldingTime":        "risk: {maxPositionTicks: null}",
	"risk.maxPositionQuantity":   "economics: {tradeQuantity: '0.05'}",
	"risk.rules":                 "risk: {rules: [{name: rule, when: 'count(bought, 1h) >= 1'}]}",
	"risk.rules.tau":             "risk: {rules: [{name: rule}]}",
	"risk.takeProfitAfter.bps":   "risk: {takeProfitAfter: [{ticks: 1}]}",
	"risk.takeProfitAfter.ticks": "risk: {takeProfitAfter: [{bps: 100}]}",
	"risk.tradingHours":          "risk: {tradingHours: {from: '22:00', to: '02:00'}}",
	"strategy.candles":           "tick: {interval: 1m}",
	"strategy.inbox":             "strategy: {http: null}",
	"strategy.program": "strategy: {http: null, " +
		"program: {command: [/missing], env: [{name: A, value: a}]}}",
	"strategy.series": "tick: {interval: 1m}\n" +
		"strategy: {candles: Coinbase, history: 5, series: [{name: hourly, interval: 1h}]}",
	"strategy.signal": "strategy: {http: null}",
	"venue.uniswapV2": "risk: {exchangeStop: false}\neconomics: {gasUnitCost: 1}\n" +
		"venue: {kraken: null, uniswapV2: {" + onChain + ", secretRef: {name: exchange}, " +
		"account: " + address3 + ", base: " + address1 + ", quote: " + address2 + "}}",
}

// withSource replaces the first of the three price sources.
func withSource(source string) string {
	return "oracle: {sources: [{name: a, " + source + "}, " +
		"{name: b, http: {url: 'https://b.example', price: $.price}}, " +
		"{name: c, http: {url: 'https://c.example', price: $.price}}]}"
}

// editValues has the new values of each field, as the items of a YAML list. A number has a low and a
// high value. In a list of objects, the first one is edited. The sections pod and
// strategy.program.resources count as one field each, because only Kubernetes reads them.
var editValues = map[string]string{
	"economics.burnShareBps":     "1, 10000",
	"economics.capital":          "100, 210, 600",
	"economics.feeBpsBuy":        "0, 500",
	"economics.feeBpsSell":       "0, 5000",
	"economics.gasUnitCost":      "'0.01', 20",
	"economics.minProfit":        "'0.01', 1000",
	"economics.slippageBpsLimit": "0, 190",
	"economics.tradeQuantity":    "'0.099', '0.2'",
	"economics.tradeShareBps":    "100, 10000",

	"engine.specs.configMapRef.name": otherName,
	"engine.tau.claimName":           otherName,
	"engine.tau.image":               otherName,
	"engine.tau.path":                "/missing",
	"engine.tau.protocol":            "File",
	"engine.tau.runs":                "All",
	"engine.type":                    "Tau, Both",

	"lease.duration": "20s, 5m",

	"ledger.archive.secretRef.name":  "archive, other",
	"ledger.retention":               "48h, 2160h",
	"ledger.volume.accessMode":       "ReadWriteOnce",
	"ledger.volume.onDelete":         "Delete",
	"ledger.volume.size":             "1Gi, 20Gi",
	"ledger.volume.storageClassName": otherName,

	"logLevel": "debug, error",
	"market":   "BTC/USD",
	"mode":     "Paper",
	"onStop":   "Flatten",
	"pod":      "{image: other, labels: {a: b}}",
	"suspend":  "true",

	"notifications.heartbeat.secretRef.name": otherName,
	"notifications.heartbeat.url":            otherURL,
	"notifications.receivers.format":         "Slack",
	"notifications.receivers.secretRef.name": otherName,
	"notifications.receivers.url":            otherURL,

	"oracle.exchanges":    "[Coinbase]",
	"oracle.maxAge":       "1s, 1h",
	"oracle.maxAgeHeld":   "0s, 1h",
	"oracle.maxMoveBps":   "1, 100000",
	"oracle.maxSkew":      "2s, 1m",
	"oracle.minQuorum":    "3",
	"oracle.toleranceBps": "1, 5000",

	"oracle.sources.maxAge": "1s, 1h",
	"oracle.sources.name":   otherName,

	"oracle.sources.chainlink.chainID":        "10",
	"oracle.sources.chainlink.decimals":       "0, 18",
	"oracle.sources.chainlink.feed":           address3,
	"oracle.sources.chainlink.rpcURL":         otherURL,
	"oracle.sources.chainlink.secretRef.name": otherName,

	"oracle.sources.http.ask":            "$.price, $.time",
	"oracle.sources.http.bid":            "$.price, $.time",
	"oracle.sources.http.headers":        "{A: b}",
	"oracle.sources.http.price":          "$.missing, $.time",
	"oracle.sources.http.secretRef.name": otherName,
	"oracle.sources.http.time":           "null, $.price",
	"oracle.sources.http.url":            otherURL,
	"oracle.sources.http.volume":         "$.price",

	"oracle.sources.pyth.feed":             pythFeed,
	"oracle.sources.pyth.maxConfidenceBps": "1, 5000",
	"oracle.sources.pyth.secretRef.name":   otherName,
	"oracle.sources.pyth.updates":          "Poll, Stream",
	"oracle.sources.pyth.url":              otherURL,

	"oracle.sources.replay.offset":     "0, 100",
	"oracle.sources.replay.series":     "sp500-daily",
	"oracle.sources.simulated.seed":    "7",
	"oracle.sources.simulated.start":   "1, 9000",
	"oracle.sources.simulated.stepBps": "0, 1000",

	"oracle.sources.uniswapV2.base":           address3,
	"oracle.sources.uniswapV2.chainID":        "10",
	"oracle.sources.uniswapV2.minReserve":     "1, 1000000",
	"oracle.sources.uniswapV2.pair":           address3,
	"oracle.sources.uniswapV2.rpcURL":         otherURL,
	"oracle.sources.uniswapV2.secretRef.name": otherName,

	"quarantine.clearTicks":    "1, 100000",
	"quarantine.failHoldTicks": "2, 63",
	"quarantine.release":       "Manual",

	"risk.approval.bandBps":      "1, 1000",
	"risk.approval.timeout":      "1m, 1h",
	"risk.cooldown":              "0s, 15m",
	"risk.cooldownTicks":         "0, 1023",
	"risk.emergencySlippageBps":  "100, 5000",
	"risk.exchangeStop":          "false",
	"risk.maxDrawdownBps":        "100, 9000",
	"risk.maxHoldingTime":        "1s, 3d",
	"risk.maxLossPerDay":         "1, 100",
	"risk.maxPositionQuantity":   "'0.05', 1",
	"risk.maxPositionTicks":      "1, 1000000",
	"risk.maxTotalLoss":          "1, 1000",
	"risk.maxTradesPerDay":       "1, 1000",
	"risk.rules.for":             "1m, 240h",
	"risk.rules.name":            otherName,
	"risk.rules.tau":             tauRule,
	"risk.rules.then":            "Block, Exit",
	"risk.rules.when":            "'count(lost, 1h) >= 1', 'count(bought, 2h) >= 1'",
	"risk.stopCheckInterval":     "1s, 1m",
	"risk.stopLossBps":           "100, 900",
	"risk.takeProfitAfter.bps":   "100, 5000",
	"risk.takeProfitAfter.ticks": "1, 400",
	"risk.takeProfitBps":         "100, 5000",
	"risk.tradingHours.days":     "[Wed], [Sun]",
	"risk.tradingHours.from":     "'01:00', '23:00'",
	"risk.tradingHours.timeZone": "Asia/Tokyo",
	"risk.tradingHours.to":       "'23:00', '03:00'",
	"risk.trailingStartBps":      "100, 5000",
	"risk.trailingStopBps":       "100, 400, 2000",

	"strategy.candles":              "Coinbase, Sampled",
	"strategy.every":                "2, 1000000",
	"strategy.history":              "1, 10000",
	"strategy.http.secretRef.name":  otherName,
	"strategy.http.url":             otherURL,
	"strategy.inbox.secretRef.name": otherName,
	"strategy.silentTicks":          "1, 1000000",
	"strategy.timeout":              "1ms, 2s",

	"strategy.program.command":           "[/missing, other]",
	"strategy.program.configMapRef.name": otherName,
	"strategy.program.env.name":          "B",
	"strategy.program.env.value":         "b",
	"strategy.program.image":             otherName,
	"strategy.program.resources":         "{limits: {memory: 1Gi}}",

	"strategy.series.history":  "1, 200",
	"strategy.series.interval": "5m, 24h",
	"strategy.series.market":   "BTC/USD",
	"strategy.series.name":     otherName,

	"strategy.signal.bandBps":      "-5000, 5000",
	"strategy.signal.bandWindow":   "2, 256",
	"strategy.signal.minVolume":    "1, 1000000",
	"strategy.signal.targetBps":    "0, 100000",
	"strategy.signal.trendWindow":  "0, 256",
	"strategy.signal.volumeWindow": "2, 256",

	"tick.deadline": "3s, 7s",
	"tick.interval": "5s, 24h",

	"venue.binance.environment":    "US, Testnet",
	"venue.binance.secretRef.name": otherName,
	"venue.binance.url":            otherURL,
	"venue.kraken.secretRef.name":  otherName,
	"venue.kraken.url":             otherURL,
	"venue.paper.latency":          "1ms, 2s",
	"venue.paper.slippageBps":      "1, 40",

	"venue.uniswapV2.account":         address3,
	"venue.uniswapV2.base":            address3,
	"venue.uniswapV2.burnAddress":     address3,
	"venue.uniswapV2.chainID":         "10",
	"venue.uniswapV2.confirmations":   "1, 256",
	"venue.uniswapV2.gasMarginBps":    "0, 50000",
	"venue.uniswapV2.maxGasPriceGwei": "1, 100000",
	"venue.uniswapV2.nativePrice":     "1, 9000",
	"venue.uniswapV2.quote":           address3,
	"venue.uniswapV2.router":          address3,
	"venue.uniswapV2.rpcURL":          otherURL,
	"venue.uniswapV2.secretRef.name":  otherName,
}
