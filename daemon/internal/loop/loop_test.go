package loop_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestSameDataGivesTheSameBytes(t *testing.T) {
	var first string
	for i := range 3 {
		r := agenttest.New(t)
		r.Price = agenttest.Wave
		r.Start()
		r.Tick(200)
		r.Stop()
		if i == 0 {
			first = logText(r)
		} else if logText(r) != first {
			t.Fatalf("run %d gave other bytes", i)
		}
	}
	if !strings.Contains(first, `"result":"filled"`) || !strings.Contains(first, `"OracleStale"`) ||
		!strings.Contains(first, `"side":"burn"`) {
		t.Fatal("the run shows no trade, no burn or no quarantine: the test shows nothing")
	}
}

func TestCrashAfterAnyRecordIsRecovered(t *testing.T) {
	r := agenttest.New(t)
	r.Price = agenttest.Wave
	r.Start()
	r.Tick(60)
	r.Stop()
	lines := strings.SplitAfter(logText(r), "\n")
	lines = lines[:len(lines)-1]
	for n := 1; n <= len(lines); n++ {
		if !tier.Runs(t, n%3 == 1) {
			continue
		}
		again := agenttest.New(t)
		again.Price = agenttest.Wave
		again.Clock.Advance(r.Clock.Elapsed())
		again.Must(os.WriteFile(filepath.Join(again.Dir, strings.Repeat("0", 20)+".log"),
			[]byte(strings.Join(lines[:n], "")), 0o600))
		if err := again.TryStart(); err != nil {
			t.Fatalf("cut after record %d: %v", n-1, err)
		}
		again.Tick(5)
		again.Crash()
		again.CheckReplay()
	}
}

func TestCrashAfterAnyRecordIsRecoveredLong(t *testing.T) {
	tier.Long(t)
	TestCrashAfterAnyRecordIsRecovered(t)
}

// TestOrderThatNeverReachedTheVenueIsNotSentAgain: the process dies between the intent's record
// and the order.
func TestOrderThatNeverReachedTheVenueIsNotSentAgain(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	r.Tick(2)
	r.CrashAtOrder(core.Buy, agenttest.BeforeSend)
	r.Start()
	// The order may still arrive. "Not found" counts only after the venue would drop it.
	for n := 0; r.State().Open != nil; n++ {
		if late := r.Time.Wall().UnixMilli() > r.State().Open.Expires+venue.MaxSkew.Milliseconds(); late || n > 9 {
			t.Fatalf("expected the intent settled when it had expired, found %+v", r.State())
		}
		r.Tick(1)
	}
	if r.State().Position.Qty != 0 {
		t.Fatalf("%+v", r.State().Position)
	}
	if out := r.Outcomes(); len(out) != 1 || out[0].Result != core.Cancelled {
		t.Fatalf("expected one unfilled buy, found %v", out)
	}
	r.Tick(1)
	if q := r.State().Quarantine; q.Active {
		t.Fatalf("%+v", q)
	}
}

// silent does not say what became of an order until a test allows it.
type silent struct {
	venue.Venue
	tells  bool
	orders int
	last   venue.OrderStatus
}

func (s *silent) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	s.orders++
	s.last = s.Venue.Do(ctx, o)
	return venue.OrderStatus{Result: core.Ambiguous, Reason: "no answer"}
}

func (s *silent) Query(context.Context, venue.Order) venue.OrderStatus {
	if s.tells {
		return s.last
	}
	return venue.OrderStatus{Result: core.Ambiguous, Reason: "no answer"}
}
func (s *silent) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus { return s.Query(ctx, o) }

func TestAmbiguousOrderIsAskedForAndNeverSentAgain(t *testing.T) {
	r := agenttest.New(t)
	s := &silent{Venue: r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})}
	r.UseVenue(s)
	r.Start()
	r.Tick(12)
	if s.orders != 1 || r.State().Open == nil || r.State().Quarantine.Reason != core.OrderAmbiguous {
		t.Fatalf("%d orders, open %+v, quarantine %+v", s.orders, r.State().Open, r.State().Quarantine)
	}
	if outcomes := len(r.Outcomes()); outcomes != 1 {
		t.Fatalf("expected one outcome record while nothing new is known, found %d", outcomes)
	}
	s.tells = true // it had been filled: now it is held, and sold, and that is told at once
	r.Tick(2)
	if s.orders != 2 || r.State().Open != nil && r.State().Open.Side != core.Sell {
		t.Fatalf("%d orders, open %+v", s.orders, r.State().Open)
	}
	r.Tick(1)
	if r.State().Position.Qty != 0 {
		t.Fatalf("still held: %+v", r.State().Position)
	}
}

func TestNothingLeavesPastTheDeadline(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	r.Tick(3)
	if r.State().Position.Qty == 0 {
		t.Fatal("no position to begin with")
	}
	r.Lease.TimeLeft = -1
	r.Tick(10)
	if r.State().Position.Qty == 0 || r.State().Exit == "" {
		t.Fatalf("expected the position kept and its exit pending, found %+v %q", r.State().Position, r.State().Exit)
	}
	r.Lease.TimeLeft = time.Hour
	r.Tick(1)
	if r.State().Position.Qty != 0 {
		t.Fatal("the pending exit was not carried out when the Lease was back")
	}
}

func TestCommandsAreRecordsAndTakenUpOnce(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	r.Tick(3)
	r.Lease.Command = v1alpha1.Commands{Verb: "9 resume q9", Flatten: true}
	r.Tick(5)
	commands := r.Commands()
	want := []core.Command{{Control: controlcmd.Resume, Incidents: "q9", Serial: 9}, {OperatorFlatten: true}}
	if !reflect.DeepEqual(commands, want) {
		t.Fatalf("expected %+v, found %+v", want, commands)
	}
	if r.State().Position.Qty != 0 || r.State().Latch.Serial != 9 {
		t.Fatalf("%+v", r.State())
	}
	if rep := r.Report(v1alpha1.PhaseRunning); !rep.Draining || rep.Verb.Serial != 9 || rep.Position.Quantity != "0" {
		t.Fatalf("%+v", rep)
	}
}

func TestReportSaysWhyASourceDoesNotCountWhileTheOthersSuffice(t *testing.T) {
	l := newLab(t)
	l.quotes = func(q []guard.Quote) {
		q[2].Price = 0
		q[2].Err = "connect: connection refused"
	}
	l.step()
	rep := l.Report(v1alpha1.PhaseRunning)
	got := rep.Sources
	named := strings.HasPrefix(got.Unquoted, "source s2 has failed since ")
	if !rep.OracleFresh || got.Fresh != "s0, s1" || !named || got.Faults != got.Unquoted+": connection refused" {
		t.Errorf("expected fresh prices and the failure of s2, found %t and %+v", rep.OracleFresh, got)
	}
}

// TestDaemonThatRestsSaysSoAndBuysNothing: the operator replaces a pod only after that report.
func TestDaemonThatRestsSaysSoAndBuysNothing(t *testing.T) {
	r := agenttest.New(t)
	r.Lease.Command.ReduceOnly = true
	r.Start()
	if rep := r.Report(v1alpha1.PhaseRunning); !rep.ReduceOnly || rep.Decision != "" {
		t.Errorf("before the first tick: expected a daemon that rests and has decided nothing, found %+v", rep)
	}
	r.Tick(10)
	rep := r.Report(v1alpha1.PhaseRunning)
	if rep.Position.Quantity != "0" || rep.OpenIntent || !strings.Contains(rep.Decision, "is pending") ||
		rep.Sources != (v1alpha1.SourcesReport{Fresh: "s0, s1, s2"}) || rep.Anomaly != nil {
		t.Errorf("expected no position, and a decision that says why, found %+v", rep)
	}
	r.Lease.Command.ReduceOnly = false
	for range 10 {
		r.Tick(1)
		if rep := r.Report(v1alpha1.PhaseRunning); !rep.ReduceOnly && rep.Position.Quantity != "0" {
			return
		}
	}
	t.Error("after the rest: expected a buy within 10 ticks, found none")
}

func TestUnprovenSpecsDenyBuysAndNeverAnExit(t *testing.T) {
	r := agenttest.New(t)
	unproven := true
	r.GateInputs.Unproven = func() bool { return unproven }
	r.Start()
	r.Tick(10)
	rep := r.Report(v1alpha1.PhaseRunning)
	if !r.Flat() || !strings.Contains(rep.Decision, "the specs are not proven") || rep.Anomaly != nil {
		t.Fatalf("expected no position, and a decision with the reason, found %+v", rep)
	}
	unproven = false
	r.Until("a buy", 10, r.Holding)
	unproven = true
	r.Lease.Command.Flatten = true
	r.Until("the exit", 3, r.Flat)
}

// deaf fails the test when it is asked anything.
type deaf struct {
	venue.Venue
	t *testing.T
}

func (v deaf) Account(context.Context) core.Account {
	v.t.Error("the venue was asked for its balances")
	return core.Account{}
}

func (v deaf) Do(context.Context, venue.Order) venue.OrderStatus {
	v.t.Error("an order left")
	return venue.OrderStatus{}
}

func (v deaf) Query(context.Context, venue.Order) venue.OrderStatus {
	v.t.Error("the venue was asked for an order")
	return venue.OrderStatus{}
}

func TestHaltThatIsOrderedIsTheLastRecord(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	r.Tick(3)
	if r.State().Position.Qty == 0 {
		t.Fatal("no position to begin with")
	}
	before := len(r.Records())
	r.Lease.Command = v1alpha1.Commands{Halt: "LedgerRollback: expected at least 9 records, found 8"}
	if !r.Loop.CommandsWait() {
		t.Error("the halt waits for the beat")
	}
	r.Loop.Executor.Venue = deaf{r.Loop.Executor.Venue, t}
	r.Loop.Gather = func(context.Context, uint64, int64) []guard.Quote { t.Error("the sources were asked"); return nil }
	var halt *loop.HaltError
	if err := r.TryTick(1); !errors.As(err, &halt) || halt.Reason != fault.HaltOrdered ||
		!strings.Contains(err.Error(), "expected at least 9 records") {
		t.Fatalf("expected the halt that was ordered, found %v", err)
	}
	recs := r.Records()
	var c core.Command
	r.Must(json.Unmarshal(recs[len(recs)-1].Body(), &c))
	if len(recs) != before+1 || recs[before].Kind != ledger.KindCommand || c.Halt != r.Lease.Command.Halt {
		t.Fatalf("expected one record more, of the command, found %d more, the last %+v", len(recs)-before, c)
	}
	if rep := r.Report(v1alpha1.PhaseHalted); rep.Position.Quantity == "0" || rep.Ledger.Size != int64(len(recs)) {
		t.Errorf("expected position and head as they are, found %+v %+v", rep.Position, rep.Ledger)
	}
	r.Crash()
	r.Lease.Command = v1alpha1.Commands{}
	r.Start() // and it is replayed
	r.Tick(1)
}

func TestOrderedHaltSellsNothingAlsoIfTheLedgerFailsAtIt(t *testing.T) {
	r := agenttest.New(t)
	m := r.UseMarket(paper.Config{})
	r.Start()
	r.Tick(3)
	held := m.Held()
	sent := len(m.Sent)
	if held == 0 {
		t.Fatal("expected a position to begin with, found none")
	}
	r.Disk = agenttest.Disk{FailAt: 1}
	r.Lease.Command = v1alpha1.Commands{Halt: "LedgerRollback"}
	var halt *loop.HaltError
	err := r.TryTick(1)
	if !errors.As(err, &halt) || halt.Reason != fault.HaltOrdered ||
		!strings.Contains(err.Error(), "was not recorded") {
		t.Errorf("expected the halt that was ordered, and that it has no record; found %v", err)
	}
	if m.Held() != held || len(m.Sent) != sent {
		t.Errorf("expected the position of %s to be kept, found %s after %d more orders",
			held, m.Held(), len(m.Sent)-sent)
	}
}

// noOrders fails the test when an order is submitted.
type noOrders struct {
	venue.Venue
	t *testing.T
}

func (v noOrders) Do(ctx context.Context, o venue.Order) venue.OrderStatus { return deaf(v).Do(ctx, o) }

func TestLedgerThatFailsEndsTheTickingBeforeAnythingLeaves(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	r.Tick(2)
	r.Must(r.Ledger.Close())
	r.Loop.Executor.Venue = noOrders{r.Loop.Executor.Venue, t}
	err := r.TryTick(1)
	var halt *loop.HaltError
	if !errors.As(err, &halt) {
		t.Fatalf("expected a HaltError, found %v", err)
	}
}

func TestLedgerThatDoesNotReplayToItselfIsNotContinued(t *testing.T) {
	// The chain is whole, but another logic wrote it. Here a test commits a tick record that says
	// something else.
	r := agenttest.New(t)
	r.Start()
	r.Tick(3)
	rec := r.Records()[2]
	forged := strings.Replace(string(rec.Body()), `"healthy":true`, `"healthy":false`, 1)
	forged = strings.Replace(forged, `"tick":2`, `"tick":4`, 1)
	if _, err := r.Ledger.Commit(ledger.KindTick, rec.UnixMilli+5000, 1, []byte(forged)); err != nil {
		t.Fatal(err)
	}
	r.Crash()
	err := r.TryStart()
	var diverged *replay.DivergedError
	if !errors.As(err, &diverged) || diverged.Seq != uint64(len(r.Records())-1) {
		t.Fatalf("expected a replay.DivergedError at the forged record, found %v", err)
	}
}

func TestFullDiskTakesOnNoNewRisk(t *testing.T) {
	for name, c := range map[string]struct {
		marks   ledger.SpaceOptions
		trades  bool
		repeats bool
	}{
		"room":                        {ledger.SpaceOptions{Warn: 1, Stop: 1}, true, false},
		"below the warning threshold": {ledger.SpaceOptions{Warn: 1 << 60, Stop: 1}, true, false},
		"below the stop threshold":    {ledger.SpaceOptions{Warn: 1 << 60, Stop: 1 << 60}, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := agenttest.New(t)
			r.LedgerOptions.Space = c.marks
			r.Start()
			r.Tick(20)
			low := 0
			bought := false
			for _, tick := range r.Ticks() {
				for _, a := range tick.Facts.Warnings {
					if a.Code == core.DiskLow {
						low++
					}
				}
				bought = bought || tick.Act != nil && tick.Act.Side == core.Buy
			}
			if bought != c.trades || (low > 1) != c.repeats || (low > 0) != (c.marks.Warn > 1) {
				t.Fatalf("bought %t, %d ticks with a low disk", bought, low)
			}
		})
	}
}

func TestDamageThatTheScrubberFindsIsManual(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	r.Tick(2)
	r.Loop.Damage() <- errors.New("segment 3: a bit is another")
	r.Tick(20)
	if q := r.State().Quarantine; q.Reason != core.LedgerDamaged || !q.Manual {
		t.Fatalf("%+v", q)
	}
}

func TestGateBlocksBuysWithItsOwnCodeAndDetail(t *testing.T) {
	t.Parallel()
	const maintenance reason.Code = "Maintenance"
	r := agenttest.New(t)
	block := core.Block{Code: maintenance, Detail: "until noon"}
	r.Gates = []loop.Gate{loop.GateFunc(func() core.Block { return block })}
	r.Start()
	r.Tick(10)
	if got := r.LastTick().Blocked; !r.Flat() || got != maintenance {
		t.Fatalf("want no buy because of %s, got position %s and %q", maintenance, r.State().Position.Qty, got)
	}
	if got := r.Report(v1alpha1.PhaseRunning).Decision; !strings.Contains(got, "(until noon)") {
		t.Errorf("want the gate's detail in the report, got %q", got)
	}
	got := new(r.Report(v1alpha1.PhaseRunning)).Blocked()
	if got.String() != "Maintenance (until noon) (Maintenance)" || got.Kind != v1alpha1.BlockLimit {
		t.Errorf("want the gate's block in the report, got %+v", got)
	}
	block = core.Block{}
	if got := r.Report(v1alpha1.PhaseRunning).Blocks; len(got) > 0 {
		t.Errorf("want the block to end before the next tick, got %v", got)
	}
	r.Until("a position", 5, r.Holding)
	r.CheckReplay()
}

// The operator ends a daemon whose report names the current ban and shows no position.
func TestReportOfABanShowsTheBuyThatCrossedIt(t *testing.T) {
	r := agenttest.New(t)
	var ban int64
	var reports []v1alpha1.Report
	note := func(loop.RunStatus) {
		if rep := r.Report(v1alpha1.PhaseRunning); rep.ReduceOnly && rep.BanSerial == ban {
			reports = append(reports, rep)
		}
	}
	r.Observers = []loop.Observer{{Idle: note, Tick: func(e *loop.TickEvent) { note(e.RunStatus) }}}
	r.Start()
	// Each ban arrives after a tick has read the commands.
	r.Disk.BeforeCommit = func() { r.Lease.Command = v1alpha1.Commands{ReduceOnly: true, BanSerial: ban} }
	for ban < 10 && !r.Holding() {
		ban++
		reports = nil
		r.Lease.Command.ReduceOnly = false
		r.Tick(1)
	}
	if !r.Holding() || len(reports) == 0 {
		t.Fatalf("expected a buy, and a report of ban %d, found %+v", ban, reports)
	}
	for _, rep := range reports {
		if rep.Position.Quantity == "0" && !rep.OpenIntent {
			t.Errorf("expected the buy in each report of ban %d, found %+v", ban, rep)
		}
	}
}
