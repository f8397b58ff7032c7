package simulation

// needed has the members that the daemon depends on, by venue and endpoint. A change of one may
// cost a buy, or do another of countedHarms. Any other member can be missing, or have any value.
var needed = map[string]map[string]string{
	"kraken": {
		"AddOrder":   `.error .result`,
		"AmendOrder": `.error`,
		"AssetPairs": `
			.error .result .result.XETHZUSD .result.XETHZUSD.base .result.XETHZUSD.lot_decimals
			.result.XETHZUSD.quote .result.XETHZUSD.status`,
		"BalanceEx": `
			.error .result .result.XETH .result.XETH.balance .result.XETH.hold_trade .result.ZUSD
			.result.ZUSD.balance .result.ZUSD.hold_trade`,
		"ClosedOrders":  `.error .result .result.closed .result.closed.* .result.closed.*.cl_ord_id`,
		"GetApiKeyInfo": `.error .result .result.permissions.*`,
		"OpenOrders":    `.error .result .result.open .result.open.* .result.open.*.cl_ord_id`,
		"QueryOrders":   `.error .error.* .result .result.* .result.*.vol_exec`,
		"Ticker":        `.error .result .result.XETHZUSD .result.XETHZUSD.b .result.XETHZUSD.b.*`,
		"TradeVolume":   `.error .result .result.fees.XETHZUSD .result.fees.XETHZUSD.fee`,
		"any/order":     `.cl_ord_id .vol_exec`,
	},
	"binance": {
		"account": `
			.balances .balances.BNB .balances.BNB.asset .balances.ETH .balances.ETH.asset .balances.ETH.free
			.balances.ETH.locked .balances.USDT .balances.USDT.asset .balances.USDT.free .permissions.*`,
		"account/commission": `
			.specialCommission.buyer .specialCommission.seller .specialCommission.taker .standardCommission
			.standardCommission.buyer .standardCommission.seller .standardCommission.taker .taxCommission.buyer
			.taxCommission.seller .taxCommission.taker`,
		"allOrders": `.* .*.clientOrderId .*.time`,
		"any/order": `.clientOrderId .code .executedQty .time`,
		"avgPrice":  `.price`,
		"exchangeInfo": `
			.symbols .symbols.* .symbols.*.allowedSelfTradePreventionModes.* .symbols.*.baseAsset .symbols.*.filters
			.symbols.*.filters.LOT_SIZE .symbols.*.filters.LOT_SIZE.filterType .symbols.*.filters.LOT_SIZE.stepSize
			.symbols.*.filters.PRICE_FILTER
			.symbols.*.filters.PRICE_FILTER.filterType .symbols.*.filters.PRICE_FILTER.tickSize
			.symbols.*.orderTypes.* .symbols.*.permissionSets.*.* .symbols.*.quoteAsset .symbols.*.status`,
		"openOrders":        `.* .*.clientOrderId .*.time`,
		"order":             `.code .executedQty`,
		"ticker/bookTicker": `.bidPrice`,
	},
}
