package explain

// ProblemWording has the words for one kind of problem.
type ProblemWording struct {
	// Cause and Remedy are clauses.
	Cause, Remedy string
}

// Message returns the cause and the remedy.
func (w ProblemWording) Message() string { return w.Cause + "; " + w.Remedy }

// problems has the wording of each v1alpha1.Problem, by its code.
var problems = map[string]ProblemWording{
	"AnotherAccount": {
		"the API key belongs to another account than the position",
		"put the right key back",
	},
	"SellNotPermitted": {
		"the exchange refuses the agent's requests, so the agent can't sell",
		"check the API key's permissions, or create a new key for the agent alone",
	},
	"RestrictedLocation": {
		"the exchange does not serve the country of this IP address, so the agent can't trade",
		"use an exchange that serves your country, and manage any open position manually",
	},
	"MarketNotListed": {
		"an exchange does not list the market",
		"change the price sources or the market in the manifest",
	},
	"MarketDelisted": {
		"the exchange no longer lists the market, so the agent can't sell",
		"if the exchange has removed the market for good, use flatten --keep-coins, then sell or withdraw the coins",
	},
	"VenueUnavailable": {
		"the exchange is unavailable",
		"if this lasts, check its status page and your network",
	},
	"VenueSlow": {
		"the exchange is slow, so a sale takes longer and buys may be skipped",
		"if this lasts, check its status page and your network",
	},
	"ExitBelowFloor": {
		"the sale waits, because the exchange bids far less than the other sources",
		"to accept that bid, sell manually at the exchange",
	},
	"NodeUnavailable": {
		"the chain's node does not serve the agent, so the agent can neither buy nor sell",
		"if this lasts, check your provider's status and your quota, or set another rpcURL",
	},
	"CoinsMissing": {
		"coins of the position have left the wallet, so the agent can't sell them",
		"return them, or end the trade with flatten --keep-coins; if you did not move them, the key is stolen",
	},
	"AllowanceTooLow": {
		"the router's allowance is too low for the next swap",
		"raise it with taud allowance",
	},
	"GasBalanceLow": {
		"the wallet can't pay the gas of the next swap",
		"send it more of the chain's own coin, such as ETH",
	},
	"GasTooExpensive": {
		"gas costs more than the agent may pay, so it can neither buy nor sell",
		"raise spec.venue.uniswapV2.maxGasPriceGwei, or wait for cheaper gas",
	},
	"SaleWouldRevert": {
		"the token or the pool refuses a sale of the position",
		"look both up in a block explorer: the token may be paused, or the wallet blocked",
	},
	"PoolBelowMarket": {
		"the pool pays far less than the price sources show, so the agent can't sell",
		"check the price sources; to accept the pool's price, swap the tokens with a wallet app",
	},
	"OrderUnresolved": {
		"the exchange does not confirm an order",
		"if this lasts, look the order up at the exchange",
	},
	"ExitPending": {
		"the agent is trying to sell, and has not succeeded yet",
		"check the position at the exchange, or in the wallet",
	},
	"StalePrices": {
		"too few price sources have a fresh price",
		"check the network and spec.oracle",
	},
	"EditHeld": {
		"an edit can't be applied, so the agent only guards its position",
		"correct the file, and restart the daemon",
	},
	"StrategyDown": {
		"the strategy gives no valid response",
		"check the strategy and its log",
	},
	"SecretUnusable": {
		"a Secret can't be used",
		"restore it before the daemon restarts",
	},
	"NoCandles": {
		"the strategy gets no candles from the exchange",
		"check the network and spec.strategy.candles",
	},
	"EngineUnavailable": {
		"the Tau binary does not work",
		"see the daemon's log",
	},
	"DiskLow": {
		"the ledger's disk is nearly full",
		"free some space, or enlarge the volume",
	},
	"ArchiveFailing": {
		"nothing is bought until the ledger's archive works",
		"check its Secret and its store",
	},
	"NotNotifying": {
		"not all notifications can be sent",
		"check spec.notifications and its Secrets",
	},
	"SignalRefused": {
		"the last pushed signal was refused",
		"correct the sender's message, and send it again",
	},
	"NotListening": {
		"the daemon can't open one of its ports",
		"free that port, or choose another",
	},
}

// Problem returns the wording of the problem with that code. It is zero for an unknown code.
func Problem(code string) ProblemWording { return problems[code] }
