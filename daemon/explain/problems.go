package explain

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// problems has the wording of each v1alpha1.Problem. A message ends with what the user should do.
var problems = map[string]wording{
	v1alpha1.ReasonAnotherAccount: {
		"the API key belongs to another account than the position; put the right key back",
		"The key in the Secret has changed during a trade, and the agent can't sell with it. Needs a fix.",
	},
	string(reason.SellNotPermitted): {
		"the exchange refuses the API key, so the agent can't sell; check the key and its permissions",
		"The exchange has refused a private request for a cause that waiting does not end. Needs a fix.",
	},
	v1alpha1.ReasonVenueUnavailable: {
		"the exchange is unavailable; if this lasts, check its status page and your network",
		"The exchange does not respond, limits the rate of requests, or has closed the market. A pending exit is " +
			"retried until the exchange is back.",
	},
	v1alpha1.ReasonExitBelowFloor: {
		"the sale waits, because the exchange bids far less than the other sources; to accept that bid, " +
			"sell by hand at the exchange",
		"The agent must sell, but the exchange's bid is below the lowest price that it accepts. It sells once the " +
			"bid recovers, or the other sources fall too.",
	},
	string(reason.OrderUnresolved): {
		"the exchange does not confirm an order; if this lasts, look the order up at the exchange",
		"The exchange responds, but the status of an order is unknown. The agent submits no other order meanwhile.",
	},
	v1alpha1.ReasonExitPending: {
		"the agent is trying to sell, and has not succeeded yet; check the position at the exchange",
		"An exit has been pending for a minute, and no other problem explains that.",
	},
	string(reason.StalePrices): {
		"too few price sources have a fresh price; check the network and spec.oracle",
		"The price sources have no quorum.",
	},
	v1alpha1.ReasonStrategyDown: {
		"the strategy gives no valid response; check the strategy and its log",
		"The strategy has failed for two minutes, or the Secret with its token can't be used. Needs a fix.",
	},
	v1alpha1.ReasonSecretUnusable: {
		"a Secret can't be used; restore it before the daemon restarts",
		"A Secret of the venue, a price source or the inbox is missing or invalid. Until it restarts, the daemon " +
			"keeps using the last API key that it could read. Needs a fix.",
	},
	v1alpha1.ReasonNoCandles: {
		"the strategy gets no candles from the exchange; check the network and spec.strategy.candles",
		"A candle is overdue, so the strategy can't be asked.",
	},
	string(reason.EngineUnavailable): {
		"the Tau binary does not work; see the daemon's log",
		"The Tau binary has failed, or is too slow. The daemon keeps restarting a binary that has failed.",
	},
	string(core.DiskLow): {
		"the ledger's disk is nearly full; free some space, or enlarge the volume",
		"The free space is unknown, or so low that the agent buys nothing.",
	},
	v1alpha1.ReasonArchiveFailing: {
		"nothing is bought until the ledger's archive works; check its Secret and its store",
		"Records can't be copied to the archive. Needs a fix if the Secret is unusable, if the store refuses it, " +
			"or, in Kubernetes, if the archive has never worked.",
	},
	v1alpha1.ReasonNotNotifying: {
		"not all notifications can be sent; check spec.notifications and its Secrets",
		"The last request to a receiver or to the heartbeat's URL has failed. Needs a fix if the cause is a Secret " +
			"that is missing or invalid.",
	},
	v1alpha1.ReasonSignalRefused: {
		"the last pushed signal was refused; correct the sender's message, and send it again",
		"A request with the inbox's token had an invalid body.",
	},
	v1alpha1.ReasonNotListening: {
		"the daemon can't open the port of its dashboard or inbox; free that port, or choose another",
		"Usually another program has the port. The daemon keeps trying.",
	},
}

// Problem returns the message of the problem with that code, as a clause.
func Problem(code string) string { return problems[code].message }
