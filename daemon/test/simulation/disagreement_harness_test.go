package simulation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const (
	// disruptedStepTime is how long a step waits for a trade while the key or a response is wrong.
	disruptedStepTime = 15 * time.Second
	// buyTime is how long a buy may take, apart from its ticks. Kraken's rate limit may be used up.
	buyTime = 2 * time.Minute
	// ticksToBuy is how many ticks may pass between a trade and the next buy, with a quarantine.
	ticksToBuy = 5
)

// disagreement is the world of a run in which the ledger and the exchange disagree.
type disagreement struct {
	*world
	accounts *twoAccounts
	ports    *twin
	// shown is the daemon's latest status. Its Report is nil while the daemon has none.
	shown report.Status

	// copied is the copy of the data folder, which was made when the books had ordersAtCopy.
	copied        []copiedFile
	ordersAtCopy  []order
	copiedHolding bool
	// wrongKey is set while the Secret has the key of the other account.
	wrongKey bool
	// needsTick is set if the last push met a block that only a tick ends.
	needsTick bool

	disagreementEvidence
}

// disagreementSteps are the events of a disagreement's script.
var disagreementSteps = map[string]func(d *disagreement, arg string){
	"buy":  func(d *disagreement, _ string) { d.buy() },
	"sell": func(d *disagreement, _ string) { d.sell() },
	// A fall of 350 basis points fills the exchange stop, and one of 700 passes its limit.
	"fall": func(d *disagreement, bps string) { d.fallBy(number(bps)) },
	// A rise moves the exchange stop.
	"rise":    func(d *disagreement, _ string) { d.rise() },
	"wait":    func(d *disagreement, length string) { d.run(duration(length), nil) },
	"restart": func(d *disagreement, how string) { d.whileDown(how == "crash", func() {}) },
	"resume":  func(d *disagreement, _ string) { d.resume() },

	"copy":    (*disagreement).copyData,
	"restore": func(d *disagreement, _ string) { d.replaceData(d.copied, d.ordersAtCopy) },
	"delete":  func(d *disagreement, _ string) { d.replaceData(nil, nil) },
	"stray":   func(d *disagreement, _ string) { d.addStrayPosition() },
	"key":     (*disagreement).changeKey,
	"wrong":   (*disagreement).makeWrong,
}

// runDisagreement runs a script of disagreementSteps. trace may be nil.
func runDisagreement(t *testing.T, s script, trace io.Writer) *disagreementEvidence {
	d := &disagreement{ports: new(twin)}
	bind := httpx.Bind
	defer func() { httpx.Bind = bind }()
	httpx.Bind = d.ports.bind

	setUp := s
	setUp.events = nil
	setUp.traits = append([]string{"foreign", "trailing"}, s.traits...)
	setUp.more = []string{`notifications: {receivers: [{format: JSON, url: "https://hook.example/events"}]}`}
	if s.interval > time.Minute { // a push causes a tick, so that a run need not last for days
		setUp.more = append(setUp.more, "strategy: {http: null, inbox: {secretRef: {name: inbox}}}")
	}
	runPrepared(t, setUp, disagreementCommand(s), trace, d.prepare, func(*world) {
		for _, e := range s.events {
			d.step(e)
		}
		d.end()
	})
	return &d.disagreementEvidence
}

func (d *disagreement) prepare(w *world) {
	d.world = w
	d.accounts = &twoAccounts{app: w.exchange.(app), other: newExchange(w).(app), key: apiKey}
	w.exchange = d.accounts
	w.invariants = nil // They expect a true ledger and true responses.
	w.want = core.Keep
	w.adjust = func(c *config.Config) {
		if c.Strategy.Inbox != nil {
			c.Strategy.Inbox.Listen = inboxAddress
		}
	}
	d.writeSecret("inbox/token", inboxToken)
}

func (d *disagreement) writeSecret(name, text string) {
	(&portfolioWorld{dir: d.dir}).write("secrets/"+name, text)
}

func (d *disagreement) step(e event) {
	if d.found == nil {
		d.logf("STEP %s", e)
		disagreementSteps[e.name](d, e.arg)
		d.run(1037*time.Millisecond, nil) // so that steps meet every phase of a tick
	}
}

// end corrects the key and the responses. The agent must then buy if it may, and sell in a gap.
func (d *disagreement) end() {
	if d.wrongKey {
		d.step(event{"key", "own"})
	}
	d.step(event{"wrong", "none"})
	d.run(settleTime+10*time.Second-time.Since(d.disrupted), nil)
	d.run(exitTime, func() bool { return d.saleDue.IsZero() })
	if !d.holds() {
		d.step(event{name: "buy"})
	}
	if d.holds() && !d.lacksPosition {
		d.step(event{"fall", "700"})
	}
	d.run(15*time.Second, nil)
}

// run lets time pass until done, which may be nil, returns true, for at most limit.
func (d *disagreement) run(limit time.Duration, done func() bool) {
	for ; limit > 0 && d.found == nil && (done == nil || !done()); limit -= time.Second {
		d.quote()
		d.sleep(min(limit, time.Second))
		d.seconds++
		if d.seconds%5 == 0 {
			d.readStatus()
			d.push()
			d.judgeStatus()
		}
		d.judgeBooks()
	}
}

func (d *disagreement) call(method, url, body string) []byte {
	d.mu.Unlock()
	defer d.mu.Lock()
	response, _ := d.ports.call(method, url, body) // nil if the daemon is down
	return response
}

func (d *disagreement) readStatus() {
	d.shown = report.Status{}
	if response := d.call(http.MethodGet, pageAddress+"/statusz", ""); len(response) > 0 {
		check(json.Unmarshal(response, &d.shown))
	}
}

func (d *disagreement) pushed() bool { return d.interval > time.Minute }

// push repeats the signal of an agent with an inbox, until its status agrees with the signal.
func (d *disagreement) push() {
	r := d.shown.Report
	if !d.pushed() || r == nil || d.want == core.Keep {
		return
	}
	if flat := r.Position.Cost == ""; flat == (d.want == core.Long) {
		response := d.call(http.MethodPost, inboxAddress+"/"+inboxToken, fmt.Sprintf(`{"want": %q}`, d.want))
		d.logf("PUSH %s: %s", d.want, response)
		d.needsTick = d.showsBlock("NonceSet") || d.showsBlock("Quarantined") || d.showsBlock("InsufficientFunds")
	}
}

// skipToTick restarts a daemon whose next tick is far away, because each start has a tick.
func (d *disagreement) skipToTick() {
	if d.pushed() {
		d.whileDown(false, func() {})
	}
}

// signalTime returns how long a signal may take to reach the daemon.
func (d *disagreement) signalTime() time.Duration {
	if d.pushed() {
		return 5 * time.Second
	}
	return d.interval
}

// holds reports whether the account has coins of the agent's.
func (d *disagreement) holds() bool { return d.accounts.books().coins >= smallestPosition }

// isDisrupted reports whether the key or a response is wrong now.
func (d *disagreement) isDisrupted() bool { return d.wrongKey || d.accounts.wrong != "" }

// buy signals a long. The agent must follow it, unless it has a reason not to.
func (d *disagreement) buy() {
	switch {
	case d.isDisrupted() || d.mustPause:
		d.signalLong(2*d.signalTime() + disruptedStepTime)
	case !d.holds():
		d.signalLong(4*d.signalTime() + buyTime)
		for ticks := 0; ticks < ticksToBuy && d.pushed() && !d.holds(); ticks++ {
			d.skipToTick()
			d.signalLong(buyTime)
		}
		d.expect(d.holds(), notBought, "expected a buy, found %s", d.describeStatus())
	}
	d.run(3*time.Second, nil)
}

// signalLong signals a long until the agent has bought, for at most limit. A pushed long is given up
// if it needs a tick first, as after a trade.
func (d *disagreement) signalLong(limit time.Duration) {
	d.want = core.Long
	held := d.holds()
	d.needsTick = false
	d.run(limit, func() bool { return d.needsTick || d.holds() && !held })
	d.want = core.Keep
}

func (d *disagreement) sell() {
	d.want = core.Flat
	d.awaitSale(d.signalTime())
	d.run(exitTime, func() bool { return d.isDisrupted() || d.saleDue.IsZero() })
	if d.saleDue.IsZero() {
		d.want = core.Keep
	}
}

// fallBy lets the price fall that far below the price from which the stop was last computed.
func (d *disagreement) fallBy(bps int64) {
	b := d.accounts.books()
	from := cmp.Or(b.entry(), d.price)
	for _, o := range b.open() {
		from = scale(o.trigger, stopBps)
	}
	d.price = min(d.price, scale(from, -bps))
	d.awaitSale(0)
}

// awaitSale notes that the position must be sold once the daemon has had the time delay to learn of it.
func (d *disagreement) awaitSale(delay time.Duration) {
	if d.holds() && d.saleDue.IsZero() {
		d.saleDue = time.Now().Add(delay)
	}
	limit := exitTime + 5*time.Second
	if d.isDisrupted() || d.lacksPosition {
		limit = disruptedStepTime
	}
	d.run(delay+limit, func() bool { return !d.holds() })
	d.run(checkInterval+2*time.Second, nil) // for the daemon to book the sale
}

func (d *disagreement) rise() {
	before := len(d.accounts.books().orders)
	d.price = scale(d.price, 150)
	d.skipToTick()
	d.run(d.signalTime()+disruptedStepTime, func() bool { return len(d.accounts.books().orders) > before })
}

// resume ends a pause, unless the account has a position that the ledger lacks.
func (d *disagreement) resume() {
	if !d.lacksPosition {
		d.request(command.Request{Control: controlcmd.Resume})
		d.mustPause = false
		d.mayPause = time.Now().Add(commandTime)
	}
}

// whileDown stops or kills the daemon, and calls f before the next one starts.
func (d *disagreement) whileDown(kill bool, f func()) {
	if kill {
		d.crash(false)
	} else {
		d.stop()
	}
	for d.process != nil {
		d.sleep(100 * time.Millisecond)
	}
	f()
	d.disrupted = time.Now()
	d.run(5*time.Second, nil)
}

// copiedFile is a file or a folder in a copy of the data folder.
type copiedFile struct {
	path    string
	mode    fs.FileMode
	content []byte
}

// copyData copies the data folder while the daemon is "running" or "stopped".
func (d *disagreement) copyData(state string) {
	read := func() {
		d.ordersAtCopy = d.accounts.books().orders
		d.copiedHolding = d.holds()
		d.copied = nil
		check(filepath.Walk(d.dataDir(), func(path string, info fs.FileInfo, err error) error {
			check(err)
			f := copiedFile{path: path, mode: info.Mode()}
			if !info.IsDir() {
				f.content = must(os.ReadFile(path))
			}
			d.copied = append(d.copied, f)
			return nil
		}))
	}
	if state == "stopped" {
		d.whileDown(false, read)
	} else {
		read()
	}
}

// replaceData replaces the data folder by files, whose ledger has the known orders.
func (d *disagreement) replaceData(files []copiedFile, known []order) {
	d.whileDown(false, func() {
		check(os.RemoveAll(d.dataDir()))
		for _, f := range files {
			if f.mode.IsDir() {
				check(os.Mkdir(f.path, f.mode.Perm()))
			} else {
				check(os.WriteFile(f.path, f.content, f.mode.Perm()))
			}
		}
		all := d.accounts.books().orders
		lacked := all[len(known):]
		if n := len(known) - 1; n >= 0 && (all[n].trigger != known[n].trigger || all[n].limit != known[n].limit) {
			lacked = all[n:] // It has been amended.
		}
		bought := slices.ContainsFunc(lacked, func(o order) bool { return o.side == core.Buy && o.total.Qty > 0 })
		d.lacksPosition = bought && d.holds()
		d.listHidden = len(lacked) > 0 && d.accounts.wrong == emptyLists
		d.limitedAtRestore = d.accounts.rateLimited()
		if len(lacked) > 0 {
			d.restored = time.Now()
			d.requirePause()
		}
	})
}

// addStrayPosition gives the account a position with its stop, of which the running daemon knows
// nothing. A virtual machine finds that after a return to a snapshot with memory.
func (d *disagreement) addStrayPosition() {
	d.accounts.transfer(map[string]string{"kraken": "XETH", "binance": "ETH"}[d.venue], tradeQty)
	d.accounts.placeForeign(foreignOrder{
		id: markedID(""), qty: tradeQty, trigger: scale(d.price, -stopBps), limit: scale(d.price, -2*stopBps),
	})
	d.lacksPosition = true
	d.mustPause = true
	d.buysAtPause = d.buys()
	d.want = core.Long // only a buy reads the open orders
	d.run(2*d.signalTime()+buyTime, func() bool { return d.showsBlock(orderUnrecorded) })
	d.requirePause()
}

// changeKey puts a key into the Secret. That is the agent's "own", a "rotated" one, which revokes
// the last, or the key of another account, which is "empty" or "funded".
func (d *disagreement) changeKey(which string) {
	if d.wrongKey {
		d.judgeKeyMessages()
	}
	d.wrongKey = which == "empty" || which == "funded"
	if which == "rotated" {
		d.accounts.key = strings.ToUpper(d.accounts.key) + "R"
	}
	key := d.accounts.key
	if d.wrongKey {
		key = otherAccountKey
		d.accounts.otherUsed = time.Time{}
		d.eventsAtWrongKey = len(d.owner.events)
		d.startsAtWrongKey = d.starts
	}
	if which == "empty" {
		for _, asset := range []string{"XETH", "ETH", "ZUSD", "USDT"} {
			d.accounts.other.transfer(asset, -d.accounts.other.balance(asset))
		}
	}
	d.writeSecret("exchange/api-key", key)
}

// makeWrong sets the kind of response that is wrong, or "none".
func (d *disagreement) makeWrong(kind string) {
	d.accounts.wrong = strings.TrimPrefix(kind, "none")
	d.accounts.hideBalances(kind == emptyBalances)
}
