package explain

// ProblemWording has the words for one kind of problem.
type ProblemWording struct {
	// Cause and Remedy are clauses.
	Cause, Remedy string
	// meaning is for the reference page.
	meaning string
}

// Message returns the cause and the remedy.
func (w ProblemWording) Message() string { return w.Cause + "; " + w.Remedy }

// problems has the wording of each v1alpha1.Problem, by its code.
var problems = map[string]ProblemWording{
	"AnotherAccount": {
		"the API key belongs to another account than the position",
		"put the right key back",
		"The key in the Secret has changed during a trade, and the agent can't sell with it. Needs a fix.",
	},
	"SellNotPermitted": {
		"the exchange refuses the agent's requests, so the agent can't sell",
		"check the API key and its permissions",
		"The exchange has refused a private request for a cause that waiting does not end. Needs a fix.",
	},
	"RestrictedLocation": {
		"the exchange does not serve the country of this IP address, so the agent can't trade",
		"use an exchange that serves your country, and manage any open position by hand",
		"Binance has responded with the HTTP status 451. The API key is not the cause. Needs a fix.",
	},
	"MarketNotListed": {
		"an exchange does not list the market",
		"edit the manifest as the status describes",
		"The venue, the source of the candles or too many price sources do not list the market. The detail " +
			"names them, and has the line to paste. Needs a fix.",
	},
	"MarketDelisted": {
		"the exchange no longer lists the market, so the agent can't sell",
		"read the exchange's announcements, and sell or withdraw the coins by hand if the market is gone for good",
		"The venue denies the market of an open position. The agent keeps the position, and carries on if the " +
			"market returns.",
	},
	"VenueUnavailable": {
		"the exchange is unavailable",
		"if this lasts, check its status page and your network",
		"The exchange does not respond, limits the rate of requests, or has closed the market. A pending exit is " +
			"retried until the exchange is back.",
	},
	"ExitBelowFloor": {
		"the sale waits, because the exchange bids far less than the other sources",
		"to accept that bid, sell by hand at the exchange",
		"The agent must sell, but the exchange's bid is below the lowest price that it accepts. It sells once the " +
			"bid recovers, or the other sources fall too.",
	},
	"OrderUnresolved": {
		"the exchange does not confirm an order",
		"if this lasts, look the order up at the exchange",
		"The exchange responds, but the status of an order is unknown. The agent submits no other order meanwhile.",
	},
	"ExitPending": {
		"the agent is trying to sell, and has not succeeded yet",
		"check the position at the exchange",
		"An exit has been pending for a minute, and no other problem explains that.",
	},
	"StalePrices": {
		"too few price sources have a fresh price",
		"check the network and spec.oracle",
		"The price sources have no quorum.",
	},
	"EditHeld": {
		"an edit can't be applied, so the agent only guards its position",
		"correct the file, and restart the daemon",
		"Without a cluster, the daemon has fallen back to the last manifest that worked, and buys nothing. " +
			"Needs a fix.",
	},
	"StrategyDown": {
		"the strategy gives no valid response",
		"check the strategy and its log",
		"The strategy has failed or been unreachable for two minutes, or has failed its test call, or the Secret " +
			"with its token can't be used. Needs a fix.",
	},
	"SecretUnusable": {
		"a Secret can't be used",
		"restore it before the daemon restarts",
		"A Secret of the venue, a price source or the inbox is missing or invalid. Until it restarts, the daemon " +
			"keeps using the last API key that it could read. Needs a fix.",
	},
	"NoCandles": {
		"the strategy gets no candles from the exchange",
		"check the network and spec.strategy.candles",
		"A candle is overdue, or the requests for candles fail. Without its candle, the strategy can't be asked.",
	},
	"EngineUnavailable": {
		"the Tau binary does not work",
		"see the daemon's log",
		"The Tau binary has failed, or is too slow. The daemon keeps restarting a binary that has failed.",
	},
	"DiskLow": {
		"the ledger's disk is nearly full",
		"free some space, or enlarge the volume",
		"The free space is unknown, or so low that the agent buys nothing.",
	},
	"ArchiveFailing": {
		"nothing is bought until the ledger's archive works",
		"check its Secret and its store",
		"Records can't be copied to the archive. Needs a fix if the Secret is unusable, if the store refuses it, " +
			"or, in Kubernetes, if the archive has never worked.",
	},
	"NotNotifying": {
		"not all notifications can be sent",
		"check spec.notifications and its Secrets",
		"The last request to a receiver or to the heartbeat's URL has failed. Needs a fix if the cause is a Secret " +
			"that is missing or invalid.",
	},
	"SignalRefused": {
		"the last pushed signal was refused",
		"correct the sender's message, and send it again",
		"A request with the inbox's token had an invalid body.",
	},
	"NotListening": {
		"the daemon can't open one of its ports",
		"free that port, or choose another",
		"Usually another program has the port. The daemon keeps trying.",
	},
}

// Problem returns the wording of the problem with that code. It is zero for an unknown code.
func Problem(code string) ProblemWording { return problems[code] }
