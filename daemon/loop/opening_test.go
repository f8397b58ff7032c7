package loop_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/api/verb"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/loop/command"
)

// reportBooks keeps the present books for every later process, as the Lease does, and returns them.
func (g *guarded) reportBooks(edits ...func(*core.Opening)) *core.Opening {
	g.Idle(time.Second)
	o := g.State().Opening(g.Loop.Status().Boot, g.Clock.Now().UnixMilli())
	for _, edit := range edits {
		edit(o)
	}
	text, err := core.Encode(o)
	g.Must(err)
	g.ReportedBooks = string(text)
	g.Idle(time.Second)
	return o
}

// loseVolume ends the process, and gives the next one the ledger in dir. It returns the new data folder.
func (g *guarded) loseVolume(dir string) (data string) {
	g.Crash()
	data = g.T.TempDir()
	inbox, err := command.Open(data)
	g.Must(err)
	g.Dir = dir
	g.Local = inbox
	return data
}

// startsHalted starts a process that must halt with the books want, and ask the exchange nothing.
func (g *guarded) startsHalted(want *core.Opening) {
	g.T.Helper()
	g.expectRequests("", func() {
		err := g.TryStart()
		if haltReason(err) != loop.HaltOrdered || !strings.Contains(err.Error(), "resume sells the position") {
			g.T.Fatalf("want a halt that says what to compare, got %v", err)
		}
	})
	got := g.State().Opening(g.Loop.Status().Boot, want.MS)
	got.Latch.Incidents-- // the halt is one
	if got.Accounts != want.Accounts || got.Tick != want.Tick {
		g.T.Fatalf("want the books %+v, got %+v", want, got)
	}
	r := g.Report(v1alpha1.PhaseHalted)
	g.expect(r.KnownQuantity() == v1alpha1.QuantityUnknown, "a report that does not vouch for the position")
	g.Crash()
}

func (g *guarded) release(data string) {
	g.T.Helper()
	request(g.Agent, data, command.Request{Verb: verb.Resume})
	g.Start()
}

func TestANewOrRestoredLedgerOpensWithTheReportedBooksAndSellsAfterARelease(t *testing.T) {
	for _, kind := range []string{"new", "restored"} {
		t.Run(kind, func(t *testing.T) {
			g := newGuarded(t, withStop)
			dir := t.TempDir()
			g.LedgerOptions = ledger.Options{}
			g.Start()
			g.tick()
			if kind == "restored" {
				_, err := ledger.Backup(g.Dir, dir+"/backup", nil)
				g.Must(err)
				dir = restore(g.Agent, dir+"/backup")
			}
			for _, price := range []string{"104", "99"} {
				g.move(price)
				g.tick()
			}
			want := g.reportBooks()
			data := g.loseVolume(dir)
			early := request(g.Agent, data, command.Request{Verb: verb.Resume})
			g.startsHalted(want)
			g.expect(!answered(g.Agent, early).Done, "no release before the user has seen the books")
			records := len(g.Records())
			g.startsHalted(want)
			g.expect(len(g.Records()) == records && g.stopsAtExchange() == 1,
				"no second opening, and the stop at the exchange")

			g.release(data)
			g.Idle(time.Minute)
			g.Until("the sale", 3, g.Flat)
			g.exchange.CheckBooks()
			s := g.State()
			if g.stopsAtExchange() != 0 || s.RealizedPnL.String() != "-1" || s.Peak != want.Peak ||
				s.DayStart.Equity != want.DayStart.Equity || s.Quarantine.Manual {
				t.Errorf("want no stop, a loss of 1, and the peak and baseline of %+v, got %+v", want, s)
			}
			g.Restart() // the reported books are stale now
			g.expect(g.Flat(), "the ledger's own books")
			g.CheckReplay()
		})
	}
}

func TestAStopThatFilledAfterTheLastReportIsBookedOnce(t *testing.T) {
	g := startProtected(t)
	want := g.reportBooks()
	data := g.loseVolume(t.TempDir())
	g.move("95.5")
	g.startsHalted(want)
	g.release(data)
	g.Idle(time.Minute)
	g.exchange.CheckBooks()
	g.expect(g.Flat() && g.State().RealizedPnL < 0 && len(g.Sent) == 2, "the stop's loss, and no other order")
	g.CheckReplay()
}

func TestAnOrderAfterTheLastReportHaltsAgain(t *testing.T) {
	g := startProtected(t)
	want := g.reportBooks()
	g.cancelByHand()
	g.Until("another stop", 5, func() bool { return len(g.Sent) > 2 })
	data := g.loseVolume(t.TempDir())
	g.startsHalted(want)
	sent := len(g.Sent)
	g.release(data)
	err := g.TryIdle(time.Minute)
	if err == nil {
		err = g.TryTick(1)
	}
	if haltReason(err) != loop.HaltOrdered || !strings.Contains(err.Error(), "which the ledger lacks") ||
		len(g.Sent) != sent {
		t.Errorf("want a halt for the unknown order and no new one, got %v and %+v", err, g.Sent[sent:])
	}
}

func TestTheReleaseOfAnOpeningKeepsItsQuarantine(t *testing.T) {
	g := startGuarded(t, "quarantine: {release: Manual}")
	g.move("100")
	g.Price = func(uint64) string { return "" }
	g.Clock.Advance(time.Minute)
	g.tick()
	g.move("100")
	want := g.reportBooks()
	data := g.loseVolume(t.TempDir())
	g.startsHalted(want)
	g.release(data)
	g.Idle(time.Minute)
	g.tick()
	if q := g.State().Quarantine; !q.Manual || q.Incident != want.Quarantine.Incident {
		t.Errorf("want the quarantine %+v, got %+v", want.Quarantine, q)
	}
}

func TestReportedBooksReplaceNoNewerOrIntactLedger(t *testing.T) {
	g := newGuarded(t)
	g.LedgerOptions = ledger.Options{}
	g.Start()
	g.tick()
	g.reportBooks(func(o *core.Opening) { o.Tick = 1000 })
	g.Restart()
	g.expect(g.State().Tick == 1, "an intact ledger as it was")

	g.reportBooks()
	g.tick()
	backup := t.TempDir() + "/backup"
	_, err := ledger.Backup(g.Dir, backup, nil)
	g.Must(err)
	g.loseVolume(restore(g.Agent, backup))
	g.Start()
	g.expect(g.State().Tick == 2, "a backup that is newer than the report as it was")
}

func TestReportedBooksThatDoNotFitHaltBeforeTheFirstRecord(t *testing.T) {
	for want, spoil := range map[loop.HaltReason]func(*guarded){
		loop.HaltAnotherMarket: func(g *guarded) {
			g.reportBooks(func(o *core.Opening) { o.Market = "elsewhere" })
		},
		loop.HaltAnotherSecret:     func(g *guarded) { g.reportBooks(func(o *core.Opening) { o.Secret = "another" }) },
		loop.HaltUndecodableReport: func(g *guarded) { g.ReportedBooks = "{" },
	} {
		g := startGuarded(t)
		spoil(g)
		g.loseVolume(t.TempDir())
		if err := g.TryStart(); haltReason(err) != want || len(g.Records()) > 0 {
			t.Errorf("want %s and no record, got %v and %d", want, err, len(g.Records()))
		}
	}
}
