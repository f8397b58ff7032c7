package config

import (
	"maps"
	"reflect"
)

// InResource returns the field of a TauDaemon's spec that a key of the file stands for, or "" if
// only the file has the key. Both have [] in place of an index.
func InResource(key string) string { return inResource[key] }

// inResource is where each key of the file stands in the TauDaemon resource's spec. An empty path:
// only the file has it.
var inResource = withLiveVenues(map[string]string{
	"daemon.name": "", "daemon.mode": "mode", "daemon.tick_period_ms": "tick.deadline",
	"daemon.quarantine_clear_ticks": "quarantine.clearTicks",
	"tick.interval_ms":              "tick.interval", "tick.fail_hold_ticks": "quarantine.failHoldTicks",
	"paths.tau_bin": "", "paths.kernel_spec": "", "paths.kernel_inputs": "", "paths.kernel_outputs": "", "paths.specs_root": "",
	"paths.data_dir": "", "paths.ledger_dir": "", "paths.tau_root": "", "engine.root_field": "",
	"engine.type":     "", // auto is the file's alone
	"engine.protocol": "engine.tau.protocol", "engine.specs": "engine.tau.runs", "engine.start_deadline_ms": "",
	"oracle.max_age_ms": "oracle.maxAge", "oracle.max_age_held_ms": "oracle.maxAgeHeld", "oracle.min_quorum": "oracle.minQuorum",
	"oracle.tolerance_bps": "oracle.toleranceBps",
	"oracle.max_move_bps":  "oracle.maxMoveBps", "oracle.max_skew_ms": "oracle.maxSkew", "oracle.sources": "oracle.sources",
	"oracle.sources[].name": "oracle.sources[].name", "oracle.sources[].max_age_ms": "oracle.sources[].maxAge",
	"oracle.sources[].http.secret_dir": "", // the resource names a Secret, here and elsewhere
	"oracle.sources[].http.url":        "oracle.sources[].http.url", "oracle.sources[].http.headers": "oracle.sources[].http.headers",
	"oracle.sources[].http.price": "oracle.sources[].http.price",
	"oracle.sources[].http.time":  "oracle.sources[].http.time", "oracle.sources[].http.volume": "oracle.sources[].http.volume",
	"oracle.sources[].pyth.url": "oracle.sources[].pyth.url", "oracle.sources[].pyth.feed": "oracle.sources[].pyth.feed",
	"oracle.sources[].pyth.max_confidence_bps": "oracle.sources[].pyth.maxConfidenceBps",
	"oracle.sources[].pyth.updates":            "oracle.sources[].pyth.updates", "oracle.sources[].pyth.secret_dir": "",
	"oracle.sources[].chainlink.secret_dir": "", "oracle.sources[].chainlink.rpc_url": "oracle.sources[].chainlink.rpcURL",
	"oracle.sources[].chainlink.chain_id":    "oracle.sources[].chainlink.chainID",
	"oracle.sources[].chainlink.feed":        "oracle.sources[].chainlink.feed",
	"oracle.sources[].chainlink.decimals":    "oracle.sources[].chainlink.decimals",
	"oracle.sources[].uniswap_v2.secret_dir": "", "oracle.sources[].uniswap_v2.rpc_url": "oracle.sources[].uniswapV2.rpcURL",
	"oracle.sources[].uniswap_v2.chain_id":    "oracle.sources[].uniswapV2.chainID",
	"oracle.sources[].uniswap_v2.pair":        "oracle.sources[].uniswapV2.pair",
	"oracle.sources[].uniswap_v2.base":        "oracle.sources[].uniswapV2.base",
	"oracle.sources[].uniswap_v2.min_reserve": "oracle.sources[].uniswapV2.minReserve",
	"oracle.sources[].replay.times":           "oracle.sources[].replay.times", "oracle.sources[].replay.begin_ms": "",
	"oracle.sources[].replay.series": "oracle.sources[].replay.series", "oracle.sources[].replay.file": "",
	"oracle.sources[].replay.offset":      "oracle.sources[].replay.offset",
	"oracle.sources[].simulated.seed":     "oracle.sources[].simulated.seed",
	"oracle.sources[].simulated.start":    "oracle.sources[].simulated.start",
	"oracle.sources[].simulated.step_bps": "oracle.sources[].simulated.stepBps",
	"economics.scale":                     "", "economics.fee_bps_buy": "economics.feeBpsBuy",
	"economics.fee_bps_sell":       "economics.feeBpsSell",
	"economics.slippage_bps_limit": "economics.slippageBpsLimit", "economics.gas_unit_cost": "economics.gasUnitCost",
	"economics.trade_qty":  "economics.tradeQuantity",
	"economics.min_profit": "economics.minProfit", "economics.burn_share_bps": "economics.burnShareBps",
	"signal.band_window": "strategy.signal.bandWindow", "signal.band_bps": "strategy.signal.bandBps",
	"signal.target_bps": "strategy.signal.targetBps", "signal.trend_window": "strategy.signal.trendWindow",
	"signal.volume_window": "strategy.signal.volumeWindow", "signal.min_volume": "strategy.signal.minVolume",
	"strategy.exec": "", // a container takes its place
	"strategy.http": "strategy.http.url", "strategy.http_token_file": "", "strategy.inbox.listen": "", "strategy.inbox.token_file": "",
	"strategy.signal.band_window": "strategy.signal.bandWindow", "strategy.signal.band_bps": "strategy.signal.bandBps",
	"strategy.signal.target_bps": "strategy.signal.targetBps", "strategy.signal.trend_window": "strategy.signal.trendWindow",
	"strategy.signal.volume_window": "strategy.signal.volumeWindow", "strategy.signal.min_volume": "strategy.signal.minVolume",
	"strategy.every": "strategy.every", "strategy.timeout_ms": "strategy.timeout", "strategy.history": "strategy.history",
	"strategy.silent_ticks": "strategy.silentTicks",
	"cooldown.enabled":      "", "cooldown.ticks": "risk.cooldownTicks",
	"risk.max_position_ticks": "risk.maxPositionTicks", "risk.max_position_qty": "risk.maxPositionQuantity",
	"risk.max_drawdown_bps": "risk.maxDrawdownBps", "risk.max_trips_per_day": "risk.maxTripsPerDay",
	"risk.max_daily_loss_bps": "risk.maxDailyLossBps",
	"risk.stop_loss_bps":      "risk.stopLossBps", "risk.trailing_stop_bps": "risk.trailingStopBps",
	"risk.take_profit_bps": "risk.takeProfitBps", "risk.emergency_slippage_bps": "risk.emergencySlippageBps",
	"quarantine.release": "quarantine.release",
	"notify.secret_dir":  "", "notify.url": "", "notify.headers": "", // in a cluster, Alertmanager does that
	"trading_hours.from": "risk.tradingHours.from", "trading_hours.to": "risk.tradingHours.to",
	"trading_hours.time_zone": "risk.tradingHours.timeZone", "trading_hours.days": "risk.tradingHours.days",
	"trading_hours.at_end":      "", // onStop says it
	"venue.paper.quote_balance": "venue.paper.quoteBalance", "venue.paper.slippage_bps": "venue.paper.slippageBps",
	"venue.paper.seed": "venue.paper.seed", "venue.paper.latency_ms": "venue.paper.latency",
	"venue.paper.partial_bps": "venue.paper.partialBps",
	"venue.paper.reject_bps":  "venue.paper.rejectBps", "venue.paper.ambiguous_bps": "venue.paper.ambiguousBps",
	"ledger.snapshot_ticks": "", "ledger.segment_bytes": "", "ledger.retention_hours": "", "ledger.anchor": "",
	"report.interval_ms": "", "report.lease_duration_ms": "lease.duration", "report.on_lease_risk": "lease.onRisk", "report.listen": "",
	"log.level": "logLevel",
})

// withLiveVenues adds the keys of each venue that trades with real money.
func withLiveVenues(all map[string]string) map[string]string {
	for field, table := range reflect.ValueOf(VenueTable{}).Fields() {
		if keyOf(field) != paperKind {
			maps.Copy(all, table.Interface().(liveTable).inResource())
		}
	}
	return all
}
