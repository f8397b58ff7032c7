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
	"OrderUnresolved": {
		"the exchange does not confirm an order",
		"if this lasts, look the order up at the exchange",
	},
	"ExitPending": {
		"the agent is trying to sell, and has not succeeded yet",
		"check the position at the exchange",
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
