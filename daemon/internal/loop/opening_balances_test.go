package loop_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// reportBooks keeps the present books for every later process, as the Lease does, and returns them.
func (g *guarded) reportBooks(edits ...func(*core.OpeningBalances)) *core.OpeningBalances {
	g.Idle(time.Second)
	o := g.State().OpeningBalances(g.Loop.Status().Boot, g.Clock.Now().UnixMilli())
	for _, edit := range edits {
		edit(o)
	}
	g.ReportedBooks = o.Text(v1alpha1.MaxBooksBytes)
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

// reopen loses the volume, and starts a process on an empty one. It returns the new data folder.
func (g *guarded) reopen() (data string) {
	g.T.Helper()
	data = g.loseVolume(g.T.TempDir())
	g.Start()
	return data
}

func TestNewOrRestoredLedgerOpensPausedAndKeepsItsPosition(t *testing.T) {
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
			sent := len(g.Sent)
			data := g.loseVolume(dir)
			g.Start()
			r := g.Report(v1alpha1.PhaseRunning)
			g.expect(r.KnownQuantity() == v1alpha1.QuantityUnknown, "a report that does not vouch for the position yet")
			g.Restart() // as after the operator's halt for the new origin
			g.Idle(time.Minute)
			g.Tick(2)
			g.expect(g.State().Latch.Paused && g.State().Incident() == "m1", "one pause")

			request(g.Agent, data, command.Request{Control: controlcmd.Resume})
			g.Tick(2)
			s := g.State()
			if s.Position != want.Position || s.Peak != want.Peak || s.DayStart.Equity != want.DayStart.Equity {
				t.Errorf("want the position, peak and baseline of %+v, got %+v", want, s)
			}
			g.expect(s.Incident() == "" && !s.Quarantine.Active, "neither a pause nor a quarantine")
			g.expect(g.Protected() && s.Open.ID == want.Open.ID && len(g.Sent) == sent, "the same stop, and no order")
			g.CheckReplay()
		})
	}
}

func TestOpenedLedgerSellsForItsStopOrAFlatten(t *testing.T) {
	for want, cause := range map[reason.Code]func(g *guarded, data string){
		reason.StopLoss: func(g *guarded, _ string) { g.move("96.5") },
		reason.Flatten: func(g *guarded, data string) {
			request(g.Agent, data, command.Request{Control: controlcmd.Flatten})
		},
	} {
		g := startGuarded(t)
		g.reportBooks()
		data := g.reopen()
		g.Idle(time.Minute)
		g.tick()
		g.expect(g.Holding(), "the position")
		cause(g, data)
		g.Tick(3)
		g.expect(len(g.Sent) == 2 && g.Sent[1].Reason == want, "one sell for "+string(want))
		g.expectSold()
	}
}

func TestPositionWhoseSpecsCannotContinueIsSoldAsLedgerLost(t *testing.T) {
	for name, edit := range map[string]func(*core.OpeningBalances){
		"too large":   func(o *core.OpeningBalances) { o.Specs.Words[0] = make([]uint64, v1alpha1.MaxBooksBytes) },
		"other specs": func(o *core.OpeningBalances) { o.Specs.Digest = "other" },
		"invalid":     func(o *core.OpeningBalances) { o.Specs.Words[contract.Kernel] = []uint64{1} },
	} {
		t.Run(name, func(t *testing.T) {
			g := startProtected(t)
			g.reportBooks(edit)
			g.reopen()
			g.Tick(core.StallLimit + 1)
			g.expect(g.Loop.Status().Reconciling && !g.State().Quarantine.Active, "no stall during reconciliation")
			g.Idle(time.Minute)
			g.Until("the sale", 2, g.Flat)
			g.expect(g.Sent[len(g.Sent)-1].Reason == reason.LedgerLost, "a sell that names the lost volume")
			g.expect(!g.State().Quarantine.Active, "no quarantine")
			g.expectSold()
		})
	}
}

func TestBinaryTakesOverThePositionOfALostLedgerLong(t *testing.T) {
	tier.Long(t)
	g := startGuarded(t)
	g.reportBooks()
	withStartingDouble(g.Agent, config.Engine{Type: config.EngineBoth}, 20*time.Second)
	g.reopen()
	tickUntil(g.Agent, "the binary's start", func() bool { return absence(g.Agent) == "" })
	g.Tick(2)
	g.expect(g.Holding() && !g.State().Quarantine.Active, "the position, and engines that agree")
}

func TestLostVolumeEndsNoPauseOfARule(t *testing.T) {
	g := startGuarded(t, "risk: {rules: [{name: rest, when: sold, for: 1h}]}")
	g.reportBooks()
	request(g.Agent, g.reopen(), command.Request{Control: controlcmd.Flatten})
	g.Idle(time.Minute)
	g.Until("the sale", 3, g.Flat)
	g.reportBooks()
	request(g.Agent, g.reopen(), command.Request{Control: controlcmd.Resume})
	g.Idle(59 * time.Minute)
	g.Tick(30)
	g.expect(g.Flat() && g.State().Incident() == "", "no buy within the hour")
	g.Idle(time.Minute)
	g.Until("a buy", 1, g.Holding)
	g.CheckReplay()
}

func TestHaltOutlivesTheVolume(t *testing.T) {
	g := startProtected(t)
	g.reportBooks(func(o *core.OpeningBalances) { o.Halted = "maintenance" })
	g.loseVolume(t.TempDir())
	g.expectRequests("", func() { g.expect(haltReason(g.TryStart()) == fault.HaltOrdered, "the halt") })
	r := g.Report(v1alpha1.PhaseHalted)
	g.expect(r.KnownQuantity() == v1alpha1.QuantityUnknown, "a report that does not vouch for the position")
}

func TestStopThatFilledAfterTheLastReportIsBookedOnce(t *testing.T) {
	g := startProtected(t)
	g.reportBooks()
	g.loseVolume(t.TempDir())
	g.move("95.5")
	g.Start()
	g.Idle(time.Minute)
	g.Tick(2)
	g.exchange.CheckBooks()
	g.expect(g.Flat() && g.State().RealizedPnL < 0 && len(g.Sent) == 2, "the stop's loss, and no other order")
	g.CheckReplay()
}

func TestOrderAfterTheLastReportHalts(t *testing.T) {
	g := startProtected(t)
	g.reportBooks()
	g.cancelManually()
	g.Until("another stop", 5, func() bool { return len(g.Sent) > 2 })
	sent := len(g.Sent)
	g.reopen()
	err := g.TryIdle(time.Minute)
	if err == nil {
		err = g.TryTick(1)
	}
	if haltReason(err) != fault.HaltOrdered || !strings.Contains(err.Error(), "ledger lack") || len(g.Sent) != sent {
		t.Errorf("want a halt for the unknown order and no new one, got %v and %+v", err, g.Sent[sent:])
	}
}

func TestResumeAfterOpeningBalancesKeepsItsQuarantine(t *testing.T) {
	g := startGuarded(t, "quarantine: {release: Manual}", "oracle: {maxAgeHeld: 0s}")
	g.move("100")
	g.Price = func(uint64) string { return "" }
	g.Clock.Advance(time.Minute)
	g.tick()
	g.move("100")
	want := g.reportBooks()
	request(g.Agent, g.reopen(), command.Request{Control: controlcmd.Resume})
	g.Idle(time.Minute)
	g.tick()
	if q := g.State().Quarantine; !q.Manual || q.Incident != want.Quarantine.Incident {
		t.Errorf("want the quarantine %+v, got %+v", want.Quarantine, q)
	}
}

// The books have a stop, seven losses and long names, and amounts of a million with all decimals.
func TestLargeBooksFitAReportWithTheBundledSpecs(t *testing.T) {
	g := startProtected(t)
	v := fixed.MustParse("1234567.123456789")
	o := g.reportBooks(func(o *core.OpeningBalances) {
		o.Secret = strings.Repeat("s", 63)
		o.Market = strings.Repeat("m", 64)
		o.Tick = 1e9
		o.Open = new(*o.Open)
		o.Fallback = new(*o.Fallback)
		o.Quarantine = core.Quarantine{Active: true, Incident: "q1000000000", Reason: core.RiskHalted, Since: 1e9}
		o.Latch = core.Latch{Paused: true, Incidents: 100, Serial: o.MS}
		o.Position.Reserve = core.Reserve{Amount: v, StopBps: 1000, EmergencyBps: 1000}
		o.Precision = core.Precision{Step: 1, BaseUnit: 1}
		o.Remainder = fixed.One - 1
		o.Trades = core.Trades{Day: 20_000, Count: 100}
		for i := range o.Losses {
			o.Losses[i] = budget.Loss{MS: o.MS, Amount: v}
		}
		for _, amount := range []*fixed.Value{
			&o.Position.Qty, &o.Position.Cost, &o.Position.Entry, &o.Position.High, &o.TradePnL, &o.RealizedPnL,
			&o.Cash, &o.Capital, &o.Peak, &o.DayStart.Equity, &o.DayStart.Last, &o.LastPrice, &o.Strategy.Stop,
			&o.Strategy.Target, &o.Open.Qty, &o.Open.Limit, &o.Open.Reference, &o.Open.Trigger, &o.Open.Best,
			&o.Fallback.Qty, &o.Fallback.Limit, &o.Fallback.Reference, &o.Fallback.Best,
		} {
			*amount = v
		}
	})
	whole, err := core.Encode(o)
	g.Must(err)
	t.Logf("%d bytes", len(whole))
	if g.ReportedBooks != string(whole) {
		t.Errorf("want at most %d bytes, got %d: %s", v1alpha1.MaxBooksBytes, len(whole), whole)
	}
}

func TestReportedBooksReplaceNoNewerOrIntactLedger(t *testing.T) {
	g := newGuarded(t)
	g.LedgerOptions = ledger.Options{}
	g.Start()
	g.tick()
	g.reportBooks(func(o *core.OpeningBalances) { o.Tick = 1000 })
	g.Crash()
	g.expect(haltReason(g.TryStart()) == fault.HaltLedgerDamaged, "a halt of the older ledger")
	g.ReportedBooks = ""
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
	for want, spoil := range map[fault.HaltReason]func(*guarded){
		fault.HaltAnotherMarket: func(g *guarded) {
			g.reportBooks(func(o *core.OpeningBalances) { o.Market = "elsewhere" })
		},
		fault.HaltAnotherSecret: func(g *guarded) {
			g.reportBooks(func(o *core.OpeningBalances) { o.Secret = "another" })
		},
		fault.HaltUndecodableReport: func(g *guarded) { g.ReportedBooks = "{" },
	} {
		g := startGuarded(t)
		spoil(g)
		g.loseVolume(t.TempDir())
		if err := g.TryStart(); haltReason(err) != want || len(g.Records()) > 0 {
			t.Errorf("want %s and no record, got %v and %d", want, err, len(g.Records()))
		}
	}
}
