package simulation

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// stoppedState returns the state of the whole ledger, between two processes.
func (w *world) stoppedState() (s core.State) {
	w.whileStopped(func() { s = must(replay.Head(w.ledgerDir())).State })
	return s
}

// expectCounted compares the losses that the limits count with those of the account, to a tenth.
func (w *world) expectCounted(when string, inAll, inDay fixed.Value) {
	s := w.stoppedState()
	near := func(a, b fixed.Value) bool { return max(a-b, b-a) < fixed.One/10 }
	w.fail("counts losses once", expect(near(s.LostInAll(), inAll) && near(s.Losses.Lost(), inDay),
		"%s: expected a loss of %s in all and %s in the day, found %s and %s",
		when, inAll, inDay, s.LostInAll(), s.Losses.Lost()))
}

// unrecordedCase has trades that the ledger loses.
type unrecordedCase struct {
	name, trades string
	// oldCopy puts a backup back. Otherwise the data folder is deleted.
	oldCopy bool
	// resume is the resume's argument.
	resume string
	// countsInAll and countsInDay say which limits count what the account has lost.
	countsInAll, countsInDay bool
}

func (c unrecordedCase) run(w *world) {
	loseLedger := func() { check(os.RemoveAll(w.dataDir())) }
	if c.oldCopy {
		loseLedger = w.backUp()
	}
	w.applyAll(c.trades)
	w.want = core.Long
	var lost fixed.Value
	w.whileStopped(func() {
		loseLedger()
		b := w.exchange.books()
		lost = -b.cash - must(b.coins.Mul(w.price, fixed.Floor))
	})
	orders := w.fills()
	w.applyAll("wait=2m crash=clean wait=2m")
	w.fail("pauses", expect(w.fills() == orders, "expected no fill after %q, found %q", orders, w.fills()))
	w.expectCounted("before the resume", 0, 0)

	w.want = core.Flat
	w.request(command.Request{Control: controlcmd.Resume, Argument: c.resume})
	w.applyAll("wait=10s crash=torn wait=2m release wait=10s")
	var inAll, inDay fixed.Value
	if c.countsInAll {
		inAll = lost
	}
	if c.countsInDay {
		inDay = lost
	}
	w.expectCounted("after the resume", inAll, inDay)
	w.applyAll("release wait=10s")
	w.expectCounted("after a restart and another resume", inAll, inDay)
	w.whileStopped(func() {
		_, err := auditLedger(w.ledgerDir())
		w.fail("its ledger verifies and replays", err)
	})
}

func TestResumeCountsTheLossOfUnrecordedTrades(t *testing.T) {
	const (
		buy  = "want=long hold booked wait=20s "
		loss = buy + "fall=400 wait=30s want=flat wait=5m "
	)
	for i, c := range []unrecordedCase{
		{name: "a lost folder", trades: loss, countsInAll: true, countsInDay: true},
		{name: "an old copy", trades: loss + loss, oldCopy: true, countsInAll: true, countsInDay: true},
		{name: "a new budget", trades: loss, resume: controlcmd.WithNewBudget("")},
		{name: "an open position", trades: buy + "fall=200 wait=20s", countsInAll: true, countsInDay: true},
		{name: "a loss of two days ago", trades: loss + "dead=48h wait=1m", countsInAll: true},
		{name: "a gain", trades: buy + "rise=500 wait=15s want=flat wait=8m"},
	} {
		for j, venue := range []string{"binance", chainVenue, "kraken"} {
			if !tier.Runs(t, i == j) {
				continue
			}
			t.Run(c.name+" on "+venue, func(t *testing.T) {
				s := must(parse(venue + " 1m: want=flat wait=70s"))
				unjudged := func(w *world) { w.invariants = nil } // They assume a ledger that has every order.
				if r := runPrepared(t, s, s.command(), traceOutput(), unjudged, c.run); r.failure != nil {
					t.Error(r.failure)
				}
			})
		}
	}
}

func TestResumeCountsTheLossOfUnrecordedTradesLong(t *testing.T) {
	tier.Long(t)
	TestResumeCountsTheLossOfUnrecordedTrades(t)
}

func TestNewLedgerOnAChainBuysNoSecondPosition(t *testing.T) {
	for _, logRange := range []uint64{0, 10} {
		prepare := func(w *world) {
			w.invariants = nil // They assume a ledger that has every order.
			w.chain().LogRange = logRange
		}
		runOnChain(t, blockTimes[0], "1m: hold booked fall=200 wait=20s", prepare, func(r chainRun) {
			r.whileStopped(func() { check(os.RemoveAll(r.dataDir())) })
			r.pass(3 * time.Minute)
			r.expectHistory("buy")
			r.expectMessage(`trades have lost 5\.\d\d USD\. The agent does not guard the unsold 0\.1 ETH.*--new-budget`)
			t.Log(strings.Join(r.owner.texts, "\n"))
		})
	}
}

func TestFirstStartOnAChainWithOnlyApprovalsBuys(t *testing.T) {
	for _, logRange := range []uint64{0, 10} {
		prepare := func(w *world) {
			w.chain().Head().Nonce = 2
			w.chain().LogRange = logRange
		}
		runOnChain(t, blockTimes[0], "1m: wait=2m", prepare, func(r chainRun) { r.expectHistory("buy") })
	}
}
