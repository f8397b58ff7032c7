package simulation

import (
	"encoding/base64"
	"math/big"
	"net/http"
	"os"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/fake/uniswaptest"
)

// dependencyFault is one way to break one dependency.
type dependencyFault struct {
	name string
	// begin breaks the dependency. dependencyRun.repair undoes all that a fault can do.
	begin func(*dependencyRun)
	// names is a pattern for the cause, which the host's status and the resource must both show.
	names string
	// mustFix is true if only the user can end the fault. The agent must then be Stalled. Any other
	// fault must not change Ready.
	mustFix bool
	// alarm is a pattern for the notification that names the cause.
	alarm string
	// works is true if the agent can still sell, and gets its prices and signals. The heartbeat then goes on.
	works bool
	// failsStart selects the cases in which that is no longer so after a restart. nil selects none.
	failsStart func(dependencyCase) bool
	// holdsSlot is true if an agent that has the fault since an upgrade must keep its rollout slot.
	holdsSlot bool
	// then, if set, turns the fault into another one after faultChanges.
	then func(*dependencyRun)

	// spec is what the fault adds to the manifest.
	spec string
	// bothVenues runs the fault against Binance too.
	bothVenues bool
	// onChain runs the fault only on Uniswap.
	onChain bool
	// atTick marks a dependency that can't be probed without a side effect, so that its fault shows
	// only when a tick uses it. With daily ticks, the fault begins just before one.
	atTick bool
	// only selects the cases in which the fault can be noticed. nil selects all.
	only func(dependencyCase) bool
	// halts is true if the daemon may sell, and halts until the repair.
	halts bool
	// delaysStart is true if a restarted agent is Pending for the two minutes that a start may take.
	delaysStart bool
}

const (
	candlesSpec = "strategy: {candles: Coinbase, history: 2}"
	tokenSpec   = "strategy: {http: {secretRef: {name: strategy}}}"
	pushedSpec  = "strategy: {http: null, inbox: {secretRef: {name: inbox}}}"
	noStopSpec  = "risk: {exchangeStop: false}"
	// Every agent has ownerSpec. hookSpec adds a second receiver, which a fault can break.
	ownerSpec = `notifications:
  receivers: [{format: JSON, url: "https://hook.example/events"}]
  heartbeat: {url: "https://hook.example/heartbeat"}`
	hookSpec = `notifications:
  receivers: [{format: JSON, url: "https://hook.example/events"}, {format: JSON, secretRef: {name: hook}}]`
	keyedSpec = `oracle:
  sources:
  - {name: a, http: {url: "https://a.example/$(token)", price: $.price, secretRef: {name: source}}}
  - {name: b, http: {url: "https://b.example", price: $.price}}
  - {name: c, http: {url: "https://c.example", price: $.price}}`

	otherAPIKey = "OTHERotherOTHERotherOTHER"
	// wrongValue is well-formed for most keys of a Secret, and no server accepts it.
	wrongValue = "0badc0de1a2b3c4d5e6f7a8b9c0d1e2f"
	tauFault   = "tau-crashes"
	secondHook = "hook.example/second"
	// faultChanges lets a fault be announced before it turns into another one.
	faultChanges = 100 * time.Second
)

// dependencyFaults lacks one fault that no daemon can notice. If the inbox's token is replaced by
// another valid one, a sender with the old token looks like any stranger.
var dependencyFaults = []dependencyFault{
	// The exchange's Secret.
	{
		name: "exchange-missing", begin: without("exchange"), names: `Secret "exchange"`, mustFix: true,
		alarm: "Secret", works: true, failsStart: always,
	},
	{
		name: "api-key-missing", begin: without("exchange/api-key"), names: "api-key", mustFix: true,
		alarm: "Secret", works: true, failsStart: always,
	},
	{
		name: "private-key-missing", begin: without("exchange/private-key"), names: "private-key", mustFix: true,
		alarm: "Secret", works: true, failsStart: always,
	},
	{
		name: "api-key-wrong", begin: withValue("exchange/api-key", wrongValue),
		names: "Invalid key|API key is unknown", mustFix: true, bothVenues: true,
		alarm: "refuses", holdsSlot: true,
	},
	{
		name:  "private-key-wrong",
		begin: withValue("exchange/private-key", base64.StdEncoding.EncodeToString([]byte(wrongValue))),
		names: "(?i)invalid signature", mustFix: true, bothVenues: true,
		alarm: "refuses", holdsSlot: true,
	},
	{
		name: "allowed-hosts-wrong", begin: withValue("exchange/allowed-hosts", "elsewhere.example"),
		names: "allowed-hosts", mustFix: true, bothVenues: true,
		alarm: "refuses|Secret",
	},
	// A flat agent may change its account.
	{
		name: "another-account", begin: withValue("exchange/api-key", otherAPIKey),
		names: "another account", mustFix: true, bothVenues: true, only: dependencyCase.holds,
		alarm: "another account", holdsSlot: true,
	},
	// A flat agent has no sell to test, so only its preflight or its next buy shows this.
	{
		name: "may-not-trade", begin: func(r *dependencyRun) { r.readOnlyKey = true },
		names: "Permission denied|lacks a permission", mustFix: true, bothVenues: true,
		only:  func(c dependencyCase) bool { return c.holds() || c.restarts() },
		alarm: "refuses", holdsSlot: true,
	},

	// The venue, the sources and the candles.
	{
		name: "venue-down", begin: inCondition(outage), names: "(?i)exchange is unavailable|balances", bothVenues: true,
		alarm: "exchange is unavailable", holdsSlot: true,
	},
	// A flat agent sends no order that could fail.
	{
		name: "orders-fail", begin: func(r *dependencyRun) { r.failsOrders = true },
		names: "503", bothVenues: true, only: dependencyCase.holds,
		alarm: "exchange is unavailable", holdsSlot: true,
	},
	// Kraken's public rate limit is too low to poll the status, so a flat agent reads it every five minutes.
	{
		name: "market-closed", begin: inCondition(closed), names: "cancel_only|halt", bothVenues: true,
		only:  func(c dependencyCase) bool { return c.venue != "kraken" || c.moment != whileFlat },
		alarm: "exchange is unavailable", holdsSlot: true,
	},
	{
		name: "delisted", begin: (*dependencyRun).delist, names: "no longer lists", bothVenues: true,
		spec: noStopSpec, only: outlastsDelisting, alarm: "no longer lists", holdsSlot: true,
	},
	{
		name: "closed-then-delisted", begin: inCondition(closed), then: (*dependencyRun).delist,
		names: "no longer lists", bothVenues: true, spec: noStopSpec, only: outlastsDelisting,
		alarm: "no longer lists",
	},
	{
		name: "bid-below-floor", begin: func(r *dependencyRun) { r.basis = -5000 },
		names: "bid", only: dependencyCase.hitsStop,
		alarm: "bids far less",
	},
	{
		name: "sources-down", begin: inCondition(noQuorum), names: "(?i)fresh|stale",
		alarm: "fresh price", holdsSlot: true,
	},
	{
		name: "source-token-missing", begin: without("source/token"), names: "token", mustFix: true, spec: keyedSpec,
		alarm: "Secret", works: true, failsStart: dependencyCase.flat,
	},
	// Ticks of 15 seconds have no candles.
	{
		name: "candles-down", begin: failing(candlesHost, http.StatusServiceUnavailable), names: "no candles",
		only:  dependencyCase.daily,
		alarm: "no candles",
	},
	{
		name: "candle-overdue", begin: failing(candlesHost, http.StatusServiceUnavailable), names: "no candles",
		atTick: true, only: dependencyCase.daily, delaysStart: true,
		alarm: "no candles",
	},

	// The chain. A flat agent has no sale to simulate, and its pool has no bid.
	{
		name: "node-down", begin: inCondition(outage), names: "node does not serve", onChain: true,
		alarm: "node", holdsSlot: true,
	},
	{
		name: "node-quota-ends", begin: failing(nodeHost, http.StatusTooManyRequests),
		names: "node does not serve.*429", onChain: true,
		alarm: "node", holdsSlot: true,
	},
	{
		name: "node-stalls", begin: func(r *dependencyRun) { r.chain().stalled = true },
		names: "node does not serve.*newest block", onChain: true,
		alarm: "node",
	},
	{
		name: "gas-too-expensive", begin: func(r *dependencyRun) { r.chain().BaseFee = inWei("61.5") },
		names: "(?i)gas costs 61.5 gwei, and maxGasPriceGwei is 50", onChain: true,
		alarm: "gas costs", holdsSlot: true,
	},
	{
		name: "gas-balance-empty", begin: inWallet(func(s *uniswaptest.State) { s.Native = inWei("1000") }),
		names: "0.000001.* (gas|round trip)", mustFix: true, onChain: true,
		alarm: "pay the gas", holdsSlot: true,
	},
	{
		name: "allowance-revoked", begin: inWallet(func(s *uniswaptest.State) { s.BaseAllowed = new(big.Int) }),
		names: "taud allowance --base", mustFix: true, onChain: true,
		alarm: "allowance", holdsSlot: true,
	},
	{
		name: "allowance-used-up", begin: inWallet(func(s *uniswaptest.State) { s.QuoteAllowed = big.NewInt(5e6) }),
		names: "taud allowance --quote", mustFix: true, onChain: true,
		only:  dependencyCase.flat,
		alarm: "allowance",
	},
	{
		name: "wallet-blocked", begin: inWallet(func(s *uniswaptest.State) { s.Frozen = true }),
		names: "refuses a sale.*TRANSFER_FROM_FAILED", onChain: true, only: dependencyCase.holds,
		alarm: "refuses a sale", holdsSlot: true,
	},
	{
		name: "pool-below-market", begin: func(r *dependencyRun) { r.basis = -3000 },
		names: "pool pays 1,[34]", onChain: true, only: dependencyCase.holds,
		alarm: "pool pays", holdsSlot: true,
	},

	// The strategy. A request may change its state, or cost money.
	{
		name: "strategy-dead", begin: (*dependencyRun).killStrategy,
		names: "strategy.*could not be reached", mustFix: true,
		alarm: "strategy",
	},
	{
		name: "strategy-fails", begin: failing(strategyHost, http.StatusInternalServerError),
		names: "strategy.*500", mustFix: true, atTick: true,
		alarm: "strategy",
	},
	{
		name: "strategy-hangs", begin: inCondition(noStrategy), names: "no valid response", mustFix: true, atTick: true,
		alarm: "strategy",
	},
	{
		name: "strategy-token-missing", begin: without("strategy/token"), names: "token", mustFix: true,
		spec: tokenSpec, alarm: "strategy",
	},
	{
		name: "strategy-token-wrong", begin: withValue("strategy/token", wrongValue),
		names: "strategy.*401", mustFix: true, spec: tokenSpec, atTick: true,
		alarm: "strategy",
	},
	{
		name: "inbox-token-missing", begin: without("inbox/token"), names: "token", mustFix: true, spec: pushedSpec,
		alarm: "Secret", works: true, failsStart: dependencyCase.flat,
	},

	// The archive.
	{
		name: "store-down", begin: inCondition(storeDown), names: "archive.*503", spec: archiveSpec,
		alarm: "archive", works: true, holdsSlot: true,
	},
	{
		name: "archive-missing", begin: without("archive"), names: "archive", mustFix: true, spec: archiveSpec,
		alarm: "archive", works: true, failsStart: dependencyCase.flat,
	},
	{
		name: "archive-url-wrong", begin: withValue("archive/url", "https://"+storeHost+"/typo/prod"),
		names: "bucket does not exist", mustFix: true, spec: archiveSpec,
		alarm: "archive", works: true,
	},
	{
		name: "access-key-id-wrong", begin: withValue("archive/access-key-id", wrongValue),
		names: "access-key-id", mustFix: true, spec: archiveSpec,
		alarm: "archive", works: true, holdsSlot: true,
	},
	{
		name: "secret-access-key-missing", begin: without("archive/secret-access-key"),
		names: "secret-access-key", mustFix: true, spec: archiveSpec,
		alarm: "archive", works: true, failsStart: dependencyCase.flat,
	},
	{
		name: "ledger-key-wrong", begin: withValue("archive/ledger-key", wrongValue),
		names: "ledger-key", mustFix: true, spec: archiveSpec,
		alarm: "archive", works: true,
	},

	// The notifications. A probe of a receiver would be a message to the owner, so a receiver that is
	// down shows only when there is something to tell, such as a start or a sale.
	{
		name: "notify-url-missing", begin: without("hook/notify-url"),
		names: "notifications", mustFix: true, spec: hookSpec,
		alarm: "notifications", works: true,
	},
	{
		name: "receiver-down", begin: failing(secondHook, http.StatusBadGateway), names: "notifications.*502",
		spec: hookSpec, only: func(c dependencyCase) bool { return c.restarts() || c.hitsStop() },
		alarm: "notifications", works: true,
	},
	{
		name: "notify-url-wrong", begin: withValue("hook/notify-url", "https://hook.example/"+wrongValue),
		names: "notifications.*401", spec: hookSpec, only: dependencyCase.restarts,
		alarm: "notifications", works: true,
	},
	{
		name: "heartbeat-down", begin: failing("hook.example/heartbeat", http.StatusBadGateway), names: "heartbeat",
		alarm: "heartbeat",
	},

	// The machine. A step of the Tau binary changes its state, and a write adds a record.
	{
		name: tauFault, begin: (*dependencyRun).crashTau, names: "Tau binary", atTick: true,
		alarm: "Tau", works: true,
	},
	{
		name: "port-taken", begin: func(r *dependencyRun) { r.portTaken = true }, names: "port.*in use",
		spec: pushedSpec, only: dependencyCase.restarts, alarm: "port", works: true,
	},
	{
		name: "disk-full", begin: inCondition(diskFull), names: "disk",
		alarm: "disk", works: true,
	},
	{
		name: "disk-broken", begin: inCondition(diskBroken), names: "ledger", mustFix: true, atTick: true, halts: true,
		alarm: "ledger",
	},
}

// outlastsDelisting leaves out a sale that fails for so many ticks that the user is asked to write the coins off.
func outlastsDelisting(c dependencyCase) bool { return c.holds() && (c.daily() || !c.hitsStop()) }

func always(dependencyCase) bool { return true }

// without removes a Secret, or a key of one.
func without(path string) func(*dependencyRun) {
	return func(r *dependencyRun) { check(os.RemoveAll(r.dir + "/secrets/" + path)) }
}

// withValue sets a key of a Secret.
func withValue(path, value string) func(*dependencyRun) {
	return func(r *dependencyRun) { r.writeKey(path, value) }
}

// inWallet changes the wallet on the chain.
func inWallet(change func(*uniswaptest.State)) func(*dependencyRun) {
	return func(r *dependencyRun) { change(&r.chain().Head().State) }
}

func inCondition(c condition) func(*dependencyRun) {
	return func(r *dependencyRun) { r.until[c] = time.Now().Add(never) }
}

// failing makes a host, or one path of a host, respond to each request with an HTTP status.
func failing(host string, status int) func(*dependencyRun) {
	return func(r *dependencyRun) { r.statusOf[host] = status }
}
