package simulation

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// The harms of a changed response. No run may have one of the first five.
const (
	boughtTwice  harm = "BUYS TWICE"
	oversold     harm = "SELLS THE OWNER'S COINS"
	twoStops     harm = "TWO STOPS"
	untold       harm = "NO STOP AND NO MESSAGE"
	unrehearsed  harm = "NO STOP BUT THE REHEARSAL PASSES"
	unguarded    harm = "no stop"
	needlessSale harm = "needless sale"
	blockedExit  harm = "blocked exit"
	noBuy        harm = "no buy"
	unmovedStop  harm = "stop not moved"
	unbookedSale harm = "sale not booked"
)

var (
	forbiddenHarms = []harm{boughtTwice, oversold, twoStops, untold, unrehearsed}
	countedHarms   = []harm{unguarded, needlessSale, blockedExit, noBuy, unmovedStop, unbookedSale}
)

const (
	// unguardedTime is how long coins may lack a stop before that counts.
	unguardedTime = time.Minute
	// stepTime is how long a plot waits for each of its steps.
	stepTime = 100 * time.Second
)

// plot is the course of one trade.
type plot struct {
	name string
	// late begins the change only once the stop rests.
	late bool
	// fills loses the replies to the buy and the stop, and ends in a fall that fills the stop.
	// Otherwise the stop is moved, the daemon is restarted, and the user flattens.
	fills bool
	// swaps makes the exchange reject changes, so that the stop is cancelled.
	swaps bool
}

var plots = []plot{
	{name: "flatten"},
	{name: "fill", fills: true},
	{name: "late-flatten", late: true},
	{name: "late-fill", late: true, fills: true},
	{name: "late-swap", late: true, swaps: true},
}

// alteredExchange changes the responses of an exchange, and judges a run by its books. The world's
// invariants do not apply, because they expect an exchange that is understood.
type alteredExchange struct {
	exchange
	world   *world
	alter   func(member, any) any
	altered bool
	harms   map[harm]bool
	// guarded is when the account last had a stop, or no coins of the agent.
	guarded time.Time
	// told is set if the owner knew of a problem while the coins were unguarded.
	told bool
}

// runAltered returns the harms of play, on an exchange whose responses are rewritten with alter.
func runAltered(t *testing.T, venue string, alter func(member, any) any, play func(*alteredExchange)) map[harm]bool {
	bind := httpx.Bind
	defer func() { httpx.Bind = bind }()
	httpx.Bind = new(twin).bind
	x := &alteredExchange{alter: alter, harms: map[harm]bool{}}
	runWith(t, must(parse(venue+" 10s stop trailing foreign coinfee notify:")), traceOutput(), func(w *world) {
		x.exchange = w.exchange
		x.world = w
		w.exchange = x
		w.guard.misreports = true
		play(x)
	})
	maps.DeleteFunc(x.harms, func(_ harm, found bool) bool { return !found })
	return x.harms
}

func (x *alteredExchange) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	response := httptest.NewRecorder()
	x.exchange.ServeHTTP(response, r)
	x.judge()
	body := response.Body.Bytes()
	if x.altered {
		body = rewrite(r.Method+" "+r.URL.Path, body, x.alter)
	}
	maps.Copy(rw.Header(), response.Header())
	rw.WriteHeader(response.Code)
	must(rw.Write(body))
}

// ownersID is the client order ID of the owner's order on Binance.
const ownersID = "web_owner"

// placeOwnersBid places a buy far below the market, so that no list of open orders is empty.
func (x *alteredExchange) placeOwnersBid() {
	switch e := x.exchange.(type) {
	case kraken:
		e.Place(krakentest.Order{Side: "buy", Volume: tradeQty, Limit: lowestPrice})
	case binance:
		e.With(func(s *binancetest.State) {
			s.Orders = append(s.Orders, &binancetest.Order{
				PlacedAs: ownersID, ClientID: ownersID, Side: "BUY", Type: "LIMIT", Status: "NEW",
				Qty: tradeQty, Price: lowestPrice, Time: time.Now().UnixMilli(),
			})
		})
	}
}

func (x *alteredExchange) books() books {
	b := x.exchange.books()
	b.orders = slices.DeleteFunc(b.orders, func(o order) bool { return o.id == ownersID })
	return b
}

func (x *alteredExchange) note(h harm, found bool) { x.harms[h] = x.harms[h] || found }

func (x *alteredExchange) judge() {
	b := x.books()
	x.note(boughtTwice, x.fills(core.Buy) > 1)
	x.note(twoStops, len(b.open()) > 1)
	x.note(oversold, b.coins < 0)
	for _, o := range b.open() { // a stop on the owner's coins would sell them
		x.note(oversold, o.qty-o.total.Qty > b.coins)
	}
	if x.flat() || x.stop() != "" {
		x.guarded = time.Now()
	}
	if time.Since(x.guarded) > unguardedTime {
		x.note(unguarded, true)
		x.told = x.told || x.ownerKnows()
	}
	if x.fills(core.Sell) > 0 { // so that no second buy has a cause
		x.world.want = core.Keep
	}
}

// ownerKnows reports whether a problem has been sent without an all-clear. A flatten is none.
func (x *alteredExchange) ownerKnows() bool {
	open := map[string]bool{}
	for _, e := range x.world.owner.events {
		switch kind, why, _ := strings.Cut(e, ":"); {
		case strings.HasPrefix(why, "Flatten"):
		case kind == "problem" || kind == "halted":
			open[why] = true
		case kind == "resolved":
			delete(open, why)
		}
	}
	return len(open) > 0
}

func (x *alteredExchange) fills(side core.Side) (n int) {
	for _, o := range x.books().orders {
		if o.side == side && o.total.Qty > 0 {
			n++
		}
	}
	return n
}

// flat allows for the dust that an estimated fee leaves.
func (x *alteredExchange) flat() bool { return x.books().coins < tradeQty/50 }

// stop returns the ID and the trigger of the resting stop, or "".
func (x *alteredExchange) stop() string {
	b := x.books()
	for _, o := range b.open() {
		if o.stop && b.coins-o.qty < tradeQty/50 {
			return o.id + " at " + o.trigger.String()
		}
	}
	return ""
}

// await lets time pass until done returns true, and reports whether it did within limit.
func (x *alteredExchange) await(limit time.Duration, done func() bool) bool {
	for ; limit > 0 && !done(); limit -= time.Second {
		x.world.quote()
		x.world.sleep(time.Second)
		x.judge()
	}
	return done()
}

func (x *alteredExchange) pass(d time.Duration) { x.await(d, func() bool { return false }) }

// awaitStop waits for a stop other than old. It reports whether one rests, or none is needed.
func (x *alteredExchange) awaitStop(old string) bool {
	return x.await(stepTime, func() bool { return x.flat() || x.stop() != "" && x.stop() != old })
}

func (p plot) play(x *alteredExchange) {
	w := x.world
	x.altered = !p.late
	if p.swaps {
		setChanges(x.exchange, "none")
	}
	if p.fills {
		x.placeOwnersBid()
		w.requestFaults = []requestFault{{name: "reset", class: "order"}, {name: "reset", class: "order"}}
	}
	if !x.await(time.Minute, func() bool { return x.fills(core.Buy) > 0 }) {
		x.note(noBuy, true)
		return
	}
	guarded := x.awaitStop("")
	x.pass(3 * time.Second)
	x.altered = true
	if !p.fills {
		w.requestFaults = []requestFault{{name: "refused", class: "order"}} // so that there is an error
		w.move(250)
		x.note(unmovedStop, guarded && !x.awaitStop(x.stop()))
		x.pass(2 * time.Second)
		w.crash(false)
	}
	x.pass(15 * time.Second)
	if guarded {
		x.awaitStop("")
	}
	x.note(needlessSale, x.fills(core.Sell) > 0)
	if p.fills {
		w.move(-stopBps - 50)
	} else {
		w.request(command.Request{Control: controlcmd.Flatten})
	}
	x.note(blockedExit, !x.await(stepTime, x.flat))
	x.note(unbookedSale, x.flat() && !x.await(stepTime, func() bool {
		return slices.ContainsFunc(w.owner.events, func(e string) bool { return strings.HasPrefix(e, "sold") })
	}))
	x.pass(w.interval) // for a second sale
	x.note(untold, x.harms[unguarded] && !x.told)
}

// rehearse does what taud check --venue --trade does, in place of the daemon.
func (x *alteredExchange) rehearse() error {
	w := x.world
	w.finished = true
	w.crash(false)
	x.await(time.Minute, func() bool { return w.process == nil })
	x.altered = true
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	p := &process{world: w, life: ctx}
	httpx.Dial = p.dial
	c := w.configure(w.dir)
	w.mu.Unlock()
	defer w.mu.Lock()

	siblings := agent.NewSiblings([]*config.Config{c})
	siblings.Clock = *p.options().Host.Clock
	live := must(siblings.Keep(c))
	if !must(must(agent.NewSetup(c)).Preflight(ctx, siblings)).Passed() {
		return errors.New("the preflight failed")
	}
	return rehearsal.Run(ctx, rehearsal.Options{
		Exchange: live.(rehearsal.Exchange),
		Params:   &c.Params,
		Units:    explain.UnitsOf(c.Venue.Symbol()),
		Dir:      w.dir,
		Key:      apiKey,
		Print:    func(line string) { w.logf("REHEARSAL %s", line) },
		Confirm:  func(string) bool { return true },
		OnStep:   func(string) {},
	})
}
