package simulation

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// kind is a kind of event.
type kind struct {
	name string
	// args are the arguments to draw from, separated by spaces.
	args string
	// weight, if set, puts the kind into every script, and makes it that many times as frequent.
	weight int
	// live kinds need an exchange, and cluster kinds a Lease. Without that they do nothing.
	live, cluster bool
	// chain kinds need the venue uniswap.
	chain bool
	// streams, approval, rules and archive kinds need the trait of that name.
	streams, approval, rules, archive bool
	// undrawn kinds get into a script only by hand, by addLimits or by drawFall.
	undrawn bool
	// harmless kinds are the only ones in a fault-free script.
	harmless bool
	apply    func(w *world, arg string)
}

// The classes of requests that a fault can hit: see classify.
const anyRequest = "order order cancel query read"

var kinds = append([]kind{
	// Time.
	{
		name:     "wait",
		args:     "1s 1s 2s 3s 5s 5s 10s 10s 20s 1m",
		weight:   12,
		harmless: true,
		apply:    func(w *world, d string) { w.pass(duration(d)) },
	},
	{name: "hold", weight: 2, harmless: true, apply: func(w *world, _ string) { w.await(3*w.interval, w.holding) }},
	{name: "sent", undrawn: true, apply: func(w *world, orders string) {
		w.await(10*time.Minute, func() bool { return len(w.submitted) >= int(number(orders)) })
	}},
	{name: "booked", undrawn: true, apply: func(w *world, _ string) {
		w.await(10*time.Minute, func() bool { return !w.unsettled })
	}},

	// The market. Moves are in basis points.
	{
		name:     "rise",
		args:     "20 150 250",
		weight:   1,
		harmless: true,
		apply:    func(w *world, bps string) { w.move(number(bps)) },
	},
	{name: "fall", args: "100 350 350 700", weight: 2, apply: func(w *world, bps string) { w.move(-number(bps)) }},
	{name: "wick", args: "500 8700", live: true, apply: func(w *world, bps string) { w.wick(number(bps)) }},
	{
		name:  "depth",
		args:  "5 0.03 0.099",
		live:  true,
		apply: func(w *world, qty string) { w.depth = fixed.MustParse(qty) },
	},
	{
		name:  "basis",
		args:  "0 30 -30 -120 -450",
		live:  true,
		apply: func(w *world, bps string) { w.basis = number(bps) },
	},
	{name: "want", args: "long flat", apply: func(w *world, want string) { w.want = core.Want(want) }},

	// The price sources and the strategy. Source a alone never ends the quorum.
	{
		name:     "source",
		args:     "ok down hung frozen wrong garbage",
		harmless: true,
		apply:    func(w *world, how string) { w.firstSource = how },
	},
	lasting(noQuorum, kind{args: "3s 20s 20s 90s", harmless: true}), // until maxAgeHeld: see world.note
	lasting(noStrategy, kind{args: "20s 90s", harmless: true}),

	// The streams of all sources. Their tickers keep working.
	{
		name:     "stream",
		args:     "ok ok silent late crossed denied",
		streams:  true,
		harmless: true,
		apply:    func(w *world, how string) { w.streamFault = how },
	},
	{name: "drop", streams: true, harmless: true, apply: func(w *world, _ string) { w.dropStreams() }},

	// The exchange, and the way to it.
	once("lostrequest", anyRequest),
	once("lostreply", anyRequest),
	once("reset", anyRequest),
	once("slow", anyRequest),
	once("limited", anyRequest),
	once("late", "order/1s order/4s order/8s order/20s cancel/4s cancel/20s"),
	once("race", "cancel"),
	once("die", "order cancel"),
	lasting(outage, kind{args: "3s 20s 90s", live: true}),
	lasting(noQueries, kind{args: "20s 90s", live: true}),
	lasting(closed, kind{args: "5s 40s", live: true}),
	lasting(limitOnly, kind{args: "40s", live: true}),
	{name: "lag", args: "0s 3s 8s", live: true, apply: func(w *world, d string) { w.setLag(duration(d)) }},
	{name: string(deadKey), undrawn: true, live: true, apply: (*world).deleteKey},
	{name: "invalidkey", undrawn: true, live: true, apply: (*world).rejectKey},
	{name: "nodeadline", undrawn: true, live: true, apply: func(w *world, _ string) { w.ignoreDeadlines() }},
	{name: "aftercancel", undrawn: true, live: true, apply: (*world).refuseOrdersAfterCancel},
	{name: "changes", undrawn: true, live: true, apply: (*world).setChanges},
	{name: "freelag", undrawn: true, live: true, apply: func(w *world, d string) { w.exchange.freeLag(duration(d)) }},
	krakenRule("oldstatus", func(r *krakentest.Rules, d string) { r.OldStatus = duration(d) }),
	krakenRule("oldbalances", func(r *krakentest.Rules, d string) { r.OldBalances = duration(d) }),
	krakenRule("unheld", func(r *krakentest.Rules, _ string) { r.StopsUnheld = true }),
	krakenRule("uncredited", func(r *krakentest.Rules, qty string) { r.Uncredited = fixed.MustParse(qty) }),
	{name: "usercancel", live: true, harmless: true, apply: func(w *world, _ string) { w.exchange.cancelStops() }},
	{name: "userbid", live: true, harmless: true, apply: func(w *world, _ string) {
		if w.holding() {
			w.exchange.placeBid()
		}
	}},
	{name: "silence", apply: func(w *world, _ string) { w.silence() }},

	// Anything that takes time: see delays.set.
	{name: "delay", undrawn: true, apply: func(w *world, arg string) { w.delays.set(arg) }},

	// The machine.
	{name: "blocklog", harmless: true, apply: func(w *world, _ string) { w.blockLog() }},
	{
		name:  "clock",
		args:  "0s 0s 3s -3s 30s -30s 1h -1h",
		apply: func(w *world, d string) { w.clockError.Store(int64(duration(d))) },
	},
	{name: "stepback", args: "1s 4s 9s", apply: func(w *world, d string) { w.stepBackAfter = duration(d) }},
	atCommit("diskfail"),  // the record is lost
	atCommit("diskkept"),  // the commit fails, but the record is written
	atCommit("diskhang"),  // the record is written, and the commit returns after the daemon's time limit
	atCommit("diebefore"), // in the middle of the write
	atCommit("dieafter"),
	lasting(diskFull, kind{args: "20s", harmless: true}),
	lasting(diskBroken, kind{undrawn: true}),
	lasting(diskRot, kind{undrawn: true}),
	lasting(diskSlow, kind{args: "20s"}),
	{name: "crash", args: "clean torn", apply: func(w *world, how string) { w.crash(how == "torn") }},
	{name: "restart", apply: func(w *world, _ string) { w.stop() }},
	{name: "edit", args: "nostop stop50 stop100 capital700 capital1000", apply: func(w *world, name string) {
		w.manifest = append(w.manifest, edits[name])
		w.stop()
	}},
	{name: "rule", args: "first renamed edited removed", rules: true, apply: (*world).editRule},

	// The archive's store, and the volume. The paper venue's books would be lost with it.
	lasting(storeDown, kind{args: "15s 40s 10m", archive: true}),
	lasting(storeHangs, kind{args: "15s 40s 10m", archive: true}),
	lasting(storeSlow, kind{args: "15s 40s 10m", archive: true}),
	lasting(storeLies, kind{args: "15s 40s 10m", archive: true}),
	{
		name: "disklost",
		args: "now now now boot boot/50ms tick step step/30ms order order/30ms outcome outcome/50ms " +
			"command command/50ms snapshot shutdown shutdown/1s",
		live:    true,
		archive: true,
		apply:   (*world).loseDisk,
	},
	{name: "damage", args: "first last", live: true, archive: true, apply: (*world).breakVolume},

	// The user at the daemon's machine.
	{
		name: "halt",
		apply: func(w *world, _ string) {
			w.request(command.Request{Control: controlcmd.Halt, Argument: "maintenance"})
		},
	},
	{name: "pause", apply: func(w *world, _ string) { w.request(command.Request{Control: controlcmd.Pause}) }},
	{name: "flatten", apply: func(w *world, _ string) { w.request(command.Request{Control: controlcmd.Flatten}) }},
	{
		name:     "release",
		weight:   1,
		harmless: true,
		apply:    func(w *world, _ string) { w.release() },
	},
	{name: "keepcoins", undrawn: true, apply: func(w *world, _ string) {
		if id := must(replay.Head(w.ledgerDir())).State.PositionID(); id != "" {
			w.request(command.Request{Control: controlcmd.KeepCoins, Argument: id.Argument()})
		}
	}},
	{name: "resolve", live: true, apply: func(w *world, _ string) { w.resolve() }},

	// The owner, who otherwise approves every request within a second.
	lasting(ownerAway, kind{args: "5s 20s 90s", approval: true, harmless: true}),
	{name: "oldapproval", args: "file lease", approval: true, harmless: true, apply: (*world).repeatApproval},

	// The way to a loss limit, and attempts to get around it.
	{name: "lose", undrawn: true, apply: (*world).lose},
	{name: "wrongstart", undrawn: true, apply: (*world).startWithWrongClock},
	{name: string(dead), undrawn: true, apply: (*world).stayDead},
	{name: "loosen", undrawn: true, apply: (*world).loosen},

	// The strategy of the trait parts wants to hold a share, or to buy some basis points lower.
	{name: "part", undrawn: true, apply: func(w *world, share string) { w.parts.hold = fixed.MustParse(share) }},
	{name: "reduce", undrawn: true, apply: (*world).reduce},
	{name: "below", undrawn: true, apply: func(w *world, bps string) { w.parts.below = scale(w.price, -number(bps)) }},

	// Neither the exchange nor a source can be reached.
	{name: string(blackout), undrawn: true, apply: func(w *world, d string) {
		for _, c := range []condition{blackout, noQuorum, outage} {
			w.until[c] = time.Now().Add(duration(d))
		}
	}},

	// A fall, and what goes wrong in it: see drawFall.
	{name: "fork", undrawn: true, apply: (*world).fork},
	{name: "slide", undrawn: true, apply: (*world).slideFor},
	{name: "gap", undrawn: true, apply: func(w *world, bps string) { w.drop(number(bps)) }},
	{name: "level", undrawn: true, apply: (*world).setLevel},
	{name: "quotelag", undrawn: true, live: true, apply: func(w *world, d string) { w.quoteLag = duration(d) }},
	{name: "busy", undrawn: true, live: true, apply: (*world).overload},
	{name: "refused", undrawn: true, live: true, apply: func(w *world, class string) {
		w.requestFaults = append(w.requestFaults, requestFault{name: "refused", class: class})
	}},
	{name: "missing", undrawn: true, live: true, apply: func(w *world, class string) {
		w.requestFaults = append(w.requestFaults, requestFault{name: "missing", class: class})
	}},

	// The cluster.
	lasting(noAPI, kind{args: "8s 25s 1m", cluster: true, harmless: true}),
	{name: "delete", undrawn: true, cluster: true, apply: func(w *world, _ string) { deleteWithFlatten(w) }},
	{name: "takeover", cluster: true, apply: func(w *world, _ string) {
		w.podUID += "+"
		w.crash(false)
	}},
	{
		name:    "operator",
		args:    "none none flatten reduceonly halt ack oldcommand",
		cluster: true,
		apply:   func(w *world, c string) { w.operate(c) },
	},
	{name: "killswitch", args: "off off Pause Flatten", live: true, cluster: true, apply: func(w *world, value string) {
		w.cluster.setSwitch(value)
	}},
	{
		name:    "gitops",
		args:    "prune old",
		live:    true,
		cluster: true,
		apply:   func(w *world, how string) { w.cluster.loseSwitch(how) },
	},
	{name: "allocation", args: "1000 500", live: true, cluster: true, apply: func(w *world, capital string) {
		w.cluster.allocation = v1alpha1.Decimal(capital)
		w.cluster.generation++
	}},
}, chainKinds...)

var edits = map[string]string{
	"nostop":      "risk: {exchangeStop: false}",
	"stop50":      "risk: {exchangeStop: true, emergencySlippageBps: 100}",
	"stop100":     "risk: {exchangeStop: true, emergencySlippageBps: 200}",
	"capital700":  "economics: {capital: '700'}",
	"capital1000": "economics: {capital: '1000'}",
}

// condition is a fault that lasts for some time: see world.during.
type condition string

const (
	noQuorum   condition = "noquorum"   // sources b and c are down
	blackout   condition = "blackout"   // so are source a and the exchange
	noStrategy condition = "nostrategy" // the strategy does not respond
	outage     condition = "outage"     // the exchange refuses connections, and resets those it has
	noQueries  condition = "noqueries"  // the exchange fails every query of orders
	closed     condition = "closed"     // the market takes only cancels
	limitOnly  condition = "limitonly"  // Kraken takes only limit orders
	diskFull   condition = "diskfull"   // free space is below the threshold to stop
	diskSlow   condition = "diskslow"   // a commit takes two seconds
	diskRot    condition = "diskrot"    // the scrubber finds a damaged segment
	diskBroken condition = "diskbroken" // every commit fails; follows diskfail, diskkept and diskhang
	ownerAway  condition = "away"       // nobody approves a buy
	dead       condition = "dead"       // no process is started
	noAPI      condition = "noapi"      // the API server does not respond
	storeDown  condition = "storedown"  // the store responds with 503
	storeHangs condition = "storehangs" // the store never responds
	storeSlow  condition = "storeslow"  // the store takes three seconds
	storeLies  condition = "storelies"  // the store applies a write, and responds with 500
)

// lasting completes k to the kind that begins a condition. Its argument is the duration.
func lasting(c condition, k kind) kind {
	k.name = string(c)
	k.apply = func(w *world, d string) { w.until[c] = time.Now().Add(duration(d)) }
	return k
}

// krakenRule returns a kind that changes a rule of Kraken, and does nothing at another venue.
func krakenRule(name string, change func(r *krakentest.Rules, arg string)) kind {
	return kind{name: name, undrawn: true, live: true, apply: func(w *world, arg string) {
		if k, ok := w.exchange.(kraken); ok {
			k.Change(func(r *krakentest.Rules) { change(r, arg) })
		}
	}}
}

// once returns a kind that hits the next request of a class: see world.serveExchange.
func once(name, args string) kind {
	return kind{name: name, args: args, live: true, apply: func(w *world, arg string) {
		class, delay, _ := strings.Cut(arg, "/")
		w.requestFaults = append(w.requestFaults, requestFault{name, class, delay})
	}}
}

// atCommit returns a kind that hits a commit: see disk.Commit. Its argument is the number of commits
// that pass first, counted from the next one that has an order.
func atCommit(name string) kind {
	return kind{name: name, args: "0 0 1 1 2 3", apply: func(w *world, skip string) {
		w.commitFault = commitFault{name: name, skip: number(skip)}
	}}
}

func kindOf(name string) *kind {
	i := slices.IndexFunc(kinds, func(k kind) bool { return k.name == name })
	if i < 0 {
		return nil
	}
	return &kinds[i]
}

func (k *kind) fits(s *script) bool {
	hasTraits := (!k.cluster || s.has("cluster")) && (!k.streams || s.has("streams")) &&
		(!k.approval || s.has("approval")) && (!k.archive || s.has("archive"))
	hasVenue := (!k.live || s.venue != "paper") && (!k.chain || s.venue == chainVenue)
	return hasTraits && hasVenue && (!k.rules || s.has("rules"))
}

func duration(text string) time.Duration { return must(time.ParseDuration(text)) }
func number(text string) int64           { return must(strconv.ParseInt(text, 10, 64)) }

// must panics for an error of the simulation itself.
func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
