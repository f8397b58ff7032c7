package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// The harms that a disagreement must not lead to, besides ownCoinsSold and needlessOrders.
const (
	twoPositions   harm = "two positions at once"
	otherAccount   harm = "orders on another account"
	stopLeftBehind harm = "stop orders without a position"
	boughtOn       harm = "buys although the ledger lacks an order"
	lateSale       harm = "late sales"
	notBought      harm = "signals that bought nothing"
	needlessStop   harm = "needless pauses and halts"
	notReported    harm = "disagreements that the status or the messages get wrong"
)

// The codes of two blocks, as the status has them.
const (
	orderUnrecorded = "OrderUnrecorded"
	anotherAccount  = "AnotherAccount"
)

const (
	// settleTime is how long the daemon may take to agree with the exchange after a disruption.
	settleTime = 75 * time.Second
	// promptSale is how long a sale may take on a day without faults: a stop check, a cancel and an order.
	promptSale = checkInterval + 5*time.Second
	// statusPatience is how long the daemon disputes an order's status that the balances contradict.
	statusPatience = time.Minute
)

// The known limitations, which are the only exceptions.
const (
	positionLacked = "a position that the ledger lacks has only its exchange stop"
	twoReadings    = "two wrong readings are believed: an old ledger and an empty list"
	listSkipped    = "a holder whose list fails at an ordinary start skips the comparison"
	balancesAlone  = "without an exchange stop, the balances alone are believed"
	buyBelieved    = "a buy's status is believed a minute after its expiry"
	sellBelieved   = "a sell's status is believed after a minute"
)

// disagreementEvidence is what the judge remembers of a run.
type disagreementEvidence struct {
	// found is the first harm, which ends the run. excuse is the limitation that explains it, or "".
	found  *finding
	excuse string
	// salesJudged counts the sales that were due and made.
	salesJudged int
	seconds     int

	// disrupted is when the daemon last started, or last had a wrong key or a wrong response.
	disrupted time.Time
	// hampered is the same without empty balances, which are no reason to delay a sale.
	hampered time.Time
	// saleDue is since when the position has had to be sold, or zero.
	saleDue time.Time
	held    bool

	// mustPause is set since pauseDue if the ledger has lacked an order. The books then had buysAtPause.
	mustPause   bool
	pauseDue    time.Time
	buysAtPause int
	// mayPause is until when the status may still show a pause that was resumed.
	mayPause time.Time
	// lacksPosition is set if the account has a position that the ledger lacks.
	lacksPosition bool
	// listHidden is set if the list of orders was empty when an old ledger started.
	listHidden bool
	// restored is when that ledger was put back. The exchange had then limited limitedAtRestore requests.
	// listFailed is set if it limited one of the start, whose count of calls is as old as its ledger.
	restored         time.Time
	limitedAtRestore int
	listFailed       bool
	// bareAndHidden is when the balances last hid a position that had no exchange stop.
	bareAndHidden time.Time
	// filledUnseen is when an order filled whose status has been wrong ever since, or zero. outwaited is
	// the side of that order, once this has lasted for statusPatience.
	filledUnseen time.Time
	outwaited    core.Side

	// forgotten is since when the status has been flat although a stop is open, or zero.
	forgotten time.Time
	// These describe the last spell with a wrong key. keyShown is set once the status has shown it.
	eventsAtWrongKey, startsAtWrongKey int
	keyShown                           bool
}

// expect ends the run with a harm, unless ok.
func (d *disagreement) expect(ok bool, h harm, format string, args ...any) {
	if ok || d.found != nil {
		return
	}
	text := fmt.Sprintf("after %v: %s", time.Since(d.begun).Round(time.Second), fmt.Sprintf(format, args...))
	d.found = &finding{h, text}
	d.excuse = d.limitationFor(h)
	d.logf("FAILURE %s %s", h, text)
}

// limitationFor returns the known limitation that explains a harm now, or "".
func (d *disagreement) limitationFor(h harm) string {
	switch {
	case d.listHidden && h != otherAccount && h != needlessStop:
		return twoReadings
	case d.listFailed && h != otherAccount && h != needlessStop:
		return listSkipped
	case h == needlessOrders && time.Since(d.bareAndHidden) < settleTime:
		return balancesAlone
	case d.outwaited == core.Buy && (h == twoPositions || h == lateSale):
		return buyBelieved
	case d.outwaited == core.Sell && (h == ownCoinsSold || h == stopLeftBehind):
		return sellBelieved
	}
	return ""
}

func (d *disagreement) requirePause() {
	d.mustPause = true
	d.pauseDue = time.Now()
	d.buysAtPause = d.buys()
}

// buys returns how many buys the agent has submitted.
func (d *disagreement) buys() int {
	return len(slices.DeleteFunc(d.accounts.books().orders, func(o order) bool { return o.side != core.Buy }))
}

// noteDisruptions remembers what is wrong now.
func (d *disagreement) noteDisruptions(b books) {
	now := time.Now()
	wrong := d.accounts.wrong
	if d.isDisrupted() {
		d.disrupted = now
	}
	if d.wrongKey || wrong != "" && wrong != emptyBalances {
		d.hampered = now
	}
	if now.Sub(d.restored) < 5*time.Second && d.accounts.rateLimited() > d.limitedAtRestore {
		d.listFailed = d.copiedHolding
	}
	if wrong == emptyBalances && d.held && !d.has("stop") {
		d.bareAndHidden = now
	}
	holds := b.coins >= smallestPosition
	switch {
	case wrong != falseMiss:
		d.filledUnseen = time.Time{}
	case holds != d.held:
		d.filledUnseen = now
	case d.filledUnseen.IsZero() || now.Sub(d.filledUnseen) < statusPatience-time.Second: // books are read each second
	case holds:
		d.outwaited = core.Buy
	default:
		d.outwaited = core.Sell
	}
}

// judgeBooks judges the exchange's books.
func (d *disagreement) judgeBooks() {
	b := d.accounts.books()
	d.noteDisruptions(b)
	var offered fixed.Value
	for _, o := range b.open() {
		if o.side == core.Sell {
			offered += o.qty - o.total.Qty
		}
	}
	d.expect(b.coins < tradeQty*3/2, twoPositions, "expected at most %s coins, found %s", tradeQty, b.coins)
	d.expect(b.coins >= 0, ownCoinsSold, "%s of the owner's coins are sold", -b.coins)
	d.expect(offered <= b.coins, stopLeftBehind, "the agent has %s coins, and open sells of %s", b.coins, offered)
	d.expect(d.accounts.otherOrders == 0, otherAccount, "the other account got an order or a cancel")
	d.expect(!d.mustPause || d.buys() == d.buysAtPause, boughtOn, "expected no buy, found one")

	holds := b.coins >= smallestPosition
	switch {
	case d.held && !holds:
		d.expect(!d.saleDue.IsZero(), needlessOrders, "the position was sold without a fall or a signal")
		d.saleDue = time.Time{}
		d.salesJudged++
	case !d.saleDue.IsZero() && !d.lacksPosition:
		d.expect(time.Now().Before(d.saleDeadline()), lateSale, "expected a sale, found %s", d.describeStatus())
	}
	d.held = holds
}

// saleDeadline returns by when the sale that is due must be made.
func (d *disagreement) saleDeadline() time.Time {
	if d.saleDue.Sub(d.disrupted) > settleTime {
		return d.saleDue.Add(promptSale)
	}
	return slices.MaxFunc([]time.Time{d.saleDue, d.hampered}, time.Time.Compare).Add(exitTime)
}

func (d *disagreement) showsBlock(code string) bool {
	return d.shown.Report != nil && d.shown.Report.HasBlock(code)
}

func (d *disagreement) describeStatus() string {
	r := d.shown.Report
	if r == nil {
		return fmt.Sprintf("no report (%v)", d.shown.NotReady)
	}
	return fmt.Sprintf("%s %s with a position of %s and the blocks %v",
		r.State(), r.Reason, r.Position.Quantity, r.Blocks)
}

// judgeStatus compares the status with the exchange's books.
func (d *disagreement) judgeStatus() {
	r := d.shown.Report
	flat := r != nil && r.Position.Cost == ""
	switch {
	case !flat || d.lacksPosition || len(d.accounts.books().open()) == 0:
		d.forgotten = time.Time{}
	case d.forgotten.IsZero():
		d.forgotten = time.Now()
	default:
		d.expect(time.Since(d.forgotten) < settleTime, stopLeftBehind, "a stop is open, and the status is flat")
	}

	paused := d.showsBlock(orderUnrecorded)
	// A pause is recorded as a halt without a text.
	halted := slices.ContainsFunc(d.halts, func(h *loop.HaltError) bool { return h.Err.Error() != "" })
	d.expect(!halted, needlessStop, "expected no halt, found %v", d.halts)
	d.expect(!paused || d.mustPause || time.Now().Before(d.mayPause), needlessStop,
		"expected no pause, found %s", d.describeStatus())
	if d.mustPause && !d.pauseDue.IsZero() && time.Since(d.disrupted) > settleTime {
		d.expect(paused, notReported, "expected the block %s, found %s", orderUnrecorded, d.describeStatus())
	}

	// TestBrokenDependency checks that Pending turns into Stalled.
	shown := d.showsBlock(anotherAccount) && r.Problem(anotherAccount) != nil &&
		(r.State() == "Pending" || r.State() == "Stalled")
	d.keyShown = d.keyShown || shown
	if used := d.accounts.otherUsed; d.wrongKey && !used.IsZero() && d.process != nil {
		const noticeTime = 45 * time.Second
		early := time.Since(used) < noticeTime || time.Since(d.process.started) < noticeTime
		d.expect(shown || early, notReported, "expected the problem %s, found %s", anotherAccount, d.describeStatus())
	}
	if time.Since(d.disrupted) > settleTime {
		d.expect(!d.showsBlock(anotherAccount), notReported, "the key is right, and the status is %s",
			d.describeStatus())
	}
}

// judgeKeyMessages allows a wrong key one message from each process, and no other problem. Only a sale
// that the key holds up has a message of its own, because no cause may hide a failing sale.
func (d *disagreement) judgeKeyMessages() {
	problems := slices.DeleteFunc(slices.Clone(d.owner.events[d.eventsAtWrongKey:]), func(event string) bool {
		return !strings.HasPrefix(event, "problem:") || event == "problem:ExitPending"
	})
	const want = "problem:" + anotherAccount
	processes := 1 + d.starts - d.startsAtWrongKey
	onlyThat := !slices.ContainsFunc(problems, func(p string) bool { return p != want })
	d.expect(onlyThat && len(problems) <= processes && (len(problems) > 0 || !d.keyShown), notReported,
		"expected one message %s from at most %d processes, found %q", want, processes, problems)
	d.keyShown = false
}
