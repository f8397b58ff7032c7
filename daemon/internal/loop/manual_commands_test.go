package loop_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// ordering returns an agent whose daemon takes manual requests.
func ordering(t *testing.T) (*agenttest.Agent, string) {
	r := agenttest.New(t)
	data := t.TempDir()
	inbox, err := command.Open(data)
	r.Must(err)
	r.Local = inbox
	return r, data
}

func request(r *agenttest.Agent, data string, o command.Request) *command.Submitted {
	r.T.Helper()
	g, err := command.Submit(data, o)
	r.Must(err)
	return g
}

// answered returns what the daemon has answered so far.
func answered(r *agenttest.Agent, g *command.Submitted) command.Response {
	r.T.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	cancel() // it looks once
	a, err := g.Wait(ctx)
	r.Must(err)
	return a
}

func unanswered(r *agenttest.Agent, g *command.Submitted) {
	r.T.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if a, err := g.Wait(ctx); err == nil {
		r.T.Fatalf("answered too early: %+v", a)
	}
}

func haltOrderedBy(t *testing.T, err error, why string) {
	t.Helper()
	var halt *loop.HaltError
	if !errors.As(err, &halt) || halt.Reason != fault.HaltOrdered || !strings.Contains(err.Error(), why) {
		t.Fatalf("expected a halt for %q, found %v", why, err)
	}
	if got := haltReport(err); got.By != v1alpha1.HaltByUser || got.Note == "" {
		t.Errorf("expected a user's halt with its note, found %+v", got)
	}
}

// haltReport returns what a report says of the halt err, or zero for any other error.
func haltReport(err error) v1alpha1.HaltReport {
	halt, ok := errors.AsType[*loop.HaltError](err)
	if !ok {
		return v1alpha1.HaltReport{}
	}
	var r v1alpha1.Report
	halt.Describe(&r)
	return *r.Halt
}

// TestManualHaltEndsTheTickingInOrderAndSurvivesRestarts, until the user releases it.
func TestManualHaltEndsTheTickingInOrderAndSurvivesRestarts(t *testing.T) {
	r, data := ordering(t)
	m := r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	r.Start()
	r.Tick(3)
	held := m.Held()
	if held == 0 {
		t.Fatal("no position to begin with")
	}
	before := len(r.Records())
	g := request(r, data, command.Request{Control: controlcmd.Halt, Argument: "the exchange is down for maintenance"})
	if !r.Loop.CommandsWait() {
		t.Error("the halt waits for the beat")
	}
	err := r.TryTick(1)
	haltOrderedBy(t, err, "the exchange is down for maintenance")
	if a := answered(r, g); !a.Done || !strings.Contains(a.Text, "halted after tick 3 with a position of 1") ||
		!strings.HasSuffix(a.Text, "does not sell, even at its stop") {
		t.Errorf("%+v", a)
	}
	recs := r.Records()[before:]
	if kinds := kindsOf(recs); kinds != "command snapshot shutdown" {
		t.Fatalf("expected the command, the state and the end, found %s", kinds)
	}
	var end core.Shutdown
	r.Must(json.Unmarshal(recs[2].Body(), &end))
	if want := (core.Shutdown{Reason: "halted: the exchange is down for maintenance", Position: held}); end != want {
		t.Errorf("expected %+v, found %+v", want, end)
	}
	want := []core.Command{{Halt: "the exchange is down for maintenance", Control: controlcmd.Halt}}
	if !slices.Equal(r.Commands(), want) {
		t.Errorf("expected %+v, found %+v", want, r.Commands())
	}
	if rep := r.Report(v1alpha1.PhaseHalted); rep.Position.Quantity != "1" || rep.Ledger.Size != int64(before+3) {
		t.Errorf("%+v %+v", rep.Position, rep.Ledger)
	}
	r.CheckReplay()
	r.Crash()

	// Without a release, a start does not tick. It writes nothing, and does not ask the venue.
	r.UseVenue(deaf{m, t})
	for range 2 {
		size := len(logText(r))
		haltOrderedBy(t, r.TryStart(), "the command resume ends")
		if rep := r.Report(v1alpha1.PhaseHalted); rep.Position.Quantity != "1" || rep.Tick != 3 ||
			rep.Ledger.Size != int64(before+3) || rep.ConfigDigest == "" {
			t.Errorf("expected what is known, found %+v", rep)
		}
		r.Crash()
		if len(logText(r)) != size {
			t.Fatal("a halted ledger was written to")
		}
	}

	// A second halt is a record too, and changes nothing.
	r.UseVenue(m)
	again := request(r, data, command.Request{Control: controlcmd.Halt, Argument: "still down"})
	haltOrderedBy(t, r.TryStart(), "still down")
	if a := answered(r, again); !a.Done {
		t.Errorf("%+v", a)
	}
	r.Crash()

	released := request(r, data, command.Request{Control: controlcmd.Resume})
	r.Start()
	unanswered(r, released) // its record is durable, and its tick not yet
	r.Tick(1)
	if a := answered(r, released); !a.Done || a.Text != "the halt has ended (still down)" {
		t.Errorf("%+v", a)
	}
	if n := len(r.Commands()); n != 3 {
		t.Errorf("expected a record of each of the three orders, found %+v", r.Commands())
	}
	r.Tick(20)
	if len(m.Sent) < 3 {
		t.Errorf("no trade after the release: %+v", m.Sent)
	}
	r.CheckReplay()
	r.Restart() // and the next start is one as any
	r.Tick(1)
}

func kindsOf(recs []*ledger.Record) string {
	var kinds []string
	for _, rec := range recs {
		kinds = append(kinds, string(rec.Kind))
	}
	return strings.Join(kinds, " ")
}

// TestHaltIsNotLostWhereverTheProcessEnds: the ledger fails or the process dies at each commit on
// the way. A later process answers the request.
func TestHaltIsNotLostWhereverTheProcessEnds(t *testing.T) {
	for at := 1; at <= 3; at++ {
		for _, kept := range []bool{false, true} {
			r, data := ordering(t)
			r.Start()
			r.Tick(2) // flat: nothing leaves when the ledger fails
			g := request(r, data, command.Request{Control: controlcmd.Halt, Argument: "stop"})
			r.Disk = agenttest.Disk{FailAt: at, Kept: kept}
			if err := r.TryTick(1); !ledgerFailed(err) {
				t.Fatalf("commit %d: expected the ledger to fail, found %v", at, err)
			}
			unanswered(r, g)
			r.Crash()
			r.Disk = agenttest.Disk{}
			haltOrderedBy(t, r.TryStart(), "stop")
			if a := answered(r, g); !a.Done {
				t.Fatalf("commit %d, kept %t: %+v", at, kept, a)
			}
			r.CheckReplay()
			r.Crash()
			haltOrderedBy(t, r.TryStart(), "stop")
			r.Crash()
		}
	}
}

// TestManualHaltSellsNothingAlsoIfTheLedgerFailsAtIt: the ledger fails at each record that the
// halt writes.
func TestManualHaltSellsNothingAlsoIfTheLedgerFailsAtIt(t *testing.T) {
	for at := 1; at <= 3; at++ {
		r, data := ordering(t)
		m := r.UseMarket(paper.Config{})
		r.Start()
		r.Tick(3)
		held := m.Held()
		sent := len(m.Sent)
		if held == 0 {
			t.Fatal("expected a position to begin with, found none")
		}
		request(r, data, command.Request{Control: controlcmd.Halt, Argument: "stop"})
		r.Disk = agenttest.Disk{FailAt: at}
		if err := r.TryTick(1); !ledgerFailed(err) || !strings.Contains(err.Error(), "a halt was ordered") {
			t.Errorf("record %d: expected a failed ledger and a kept position, found %v", at, err)
		}
		if m.Held() != held || len(m.Sent) != sent {
			t.Errorf("record %d: expected the position of %s to be kept, found %s after %d more orders",
				at, held, m.Held(), len(m.Sent)-sent)
		}
	}
}

func TestReleaseOfAnIncident(t *testing.T) {
	for name, c := range map[string]struct {
		order    command.Request
		done     bool
		text     string
		released bool
	}{
		"without its name": {command.Request{Control: controlcmd.Resume}, false,
			"still quarantined, because the account holds less than the agent bought (BalanceLow). " +
				"A quarantine needs its ID, so only resume --incident q4 ends it", false},
		"the named one": {command.Request{Control: controlcmd.Resume, Argument: "q4"}, true,
			"quarantine q4 (BalanceLow) ends at tick 7, which is the next one", true},
		"one that it is not": {command.Request{Control: controlcmd.Resume, Argument: "q3"}, false,
			"nothing was released, because the incident is q4 (BalanceLow), not q3", false},
		"one, as if it were a halt": {command.Request{Control: controlcmd.Resume, Argument: "halt"}, false,
			"nothing was released, because the incident is q4 (BalanceLow), not halt", false},
	} {
		t.Run(name, func(t *testing.T) {
			r, data := ordering(t)
			r.Spec += "quarantine: {release: Manual}\n"
			m := r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
			r.Start()
			r.Tick(3)
			whole := m.Venue
			foreign := m.Foreign
			// A venue that holds nothing of ours.
			m.Foreign = 0
			m.Venue = paper.New(paper.Config{}, 0, 0)
			r.Tick(1)
			m.Foreign = foreign
			m.Venue = whole
			r.Tick(2)
			if q := r.State().Quarantine; q.Incident != "q4" || !q.Manual {
				t.Fatalf("%+v", q)
			}
			g := request(r, data, c.order)
			r.Tick(1)
			if a := answered(r, g); a.Done != c.done || a.Text != c.text {
				t.Errorf("expected %t %q, found %+v", c.done, c.text, a)
			}
			if active := r.State().Quarantine.Active; active == c.released {
				t.Errorf("expected it released: %t, found %+v", c.released, r.State().Quarantine)
			}
			want := core.Command{Control: controlcmd.Resume, Incidents: c.order.Argument}
			if !slices.Equal(r.Commands(), []core.Command{want}) {
				t.Errorf("expected %+v once, found %+v", want, r.Commands())
			}
			r.CheckReplay()
		})
	}
}

func TestPlainResumeEndsAPauseAndKeepsADrawdown(t *testing.T) {
	r, data := ordering(t)
	r.Spec += "risk: {maxDrawdownBps: 1}\n" // the fees breach it
	r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	r.Start()
	r.Tick(8)
	before := *r.State()
	request(r, data, command.Request{Control: controlcmd.Pause})
	r.Tick(1)
	if got := r.Report(v1alpha1.PhaseRunning).Verb.Incident; got != "m1" {
		t.Errorf("expected the report to offer only m1 to kubectl tau resume, found %q", got)
	}
	given := request(r, data, command.Request{Control: controlcmd.Resume})
	r.Tick(1)
	want := "the pause has ended; still quarantined, because the drawdown limit is reached (MaxDrawdown). " +
		"A quarantine needs its ID, so only resume --incident " +
		before.Quarantine.Incident + " ends it"
	if a := answered(r, given); !a.Done || a.Text != want {
		t.Errorf("expected %q, found %+v", want, a)
	}
	if s := r.State(); s.Latch.Paused || s.Quarantine.Incident != before.Quarantine.Incident || s.Peak != before.Peak {
		t.Errorf("expected no pause, the same quarantine and the peak %s, found %+v, %+v and %s",
			before.Peak, s.Latch, s.Quarantine, s.Peak)
	}
}

func TestReleaseOfNothingSaysSo(t *testing.T) {
	r, data := ordering(t)
	r.Start()
	r.Tick(2)
	for incident, want := range map[string]string{
		"":   "nothing to resume, because there is no pause, flatten, halt or quarantine",
		"q1": "the agent is not quarantined, so there is no incident q1",
	} {
		g := request(r, data, command.Request{Control: controlcmd.Resume, Argument: incident})
		r.Tick(1)
		if a := answered(r, g); a != (command.Response{Text: want, NothingToResume: incident == ""}) {
			t.Errorf("expected %q, found %+v", want, a)
		}
	}
	r.CheckReplay()
}

// TestReleaseThatAHaltOvertakesSaysThatItDidNothing: a halt comes before the tick that would have
// released the incident.
func TestReleaseThatAHaltOvertakesSaysThatItDidNothing(t *testing.T) {
	r, data := ordering(t)
	r.Start()
	r.Tick(2)
	r.Loop.Damage() <- errors.New("a flipped bit")
	r.Tick(2)
	incident := r.State().Quarantine.Incident
	release := request(r, data, command.Request{Control: controlcmd.Resume, Argument: incident})
	halt := request(r, data, command.Request{Control: controlcmd.Halt, Argument: "stop"})
	haltOrderedBy(t, r.TryTick(1), "stop")
	if a := answered(r, release); a.Done || !strings.Contains(a.Text, "a halt was ordered before the next tick") {
		t.Errorf("%+v", a)
	}
	if a := answered(r, halt); !a.Done {
		t.Errorf("%+v", a)
	}
	r.Crash()
	both := request(r, data, command.Request{Control: controlcmd.Resume, Argument: "m1," + incident})
	r.Start()
	r.Tick(1)
	want := "the halt has ended (stop); quarantine " + incident
	if a := answered(r, both); !a.Done || !strings.HasPrefix(a.Text, want) || r.State().Quarantine.Active {
		t.Errorf("%+v, quarantine %+v", a, r.State().Quarantine)
	}
	r.CheckReplay()
}

// TestHaltAsksForTheOpenOrderOnce: after the release, the daemon resumes polling.
func TestHaltAsksForTheOpenOrderOnce(t *testing.T) {
	r, data := ordering(t)
	m := r.UseMarket(paper.Config{Latency: 3 * time.Second})
	r.Start()
	r.Tick(3)
	if r.State().Open == nil {
		t.Fatalf("expected an open order, found %+v", r.LastTick())
	}
	request(r, data, command.Request{Control: controlcmd.Halt, Argument: "stop"})
	haltOrderedBy(t, r.TryTick(1), "stop")
	if r.State().Open == nil || len(m.Sent) != 1 {
		t.Fatalf("open %+v, sent %+v", r.State().Open, m.Sent)
	}
	r.Crash()
	r.Clock.Advance(10 * time.Second)
	request(r, data, command.Request{Control: controlcmd.Resume})
	r.Start()
	r.Tick(1)
	r.Market.CheckBooks()
	r.CheckReplay()
}

// TestFolderOfOrdersThatIsGoneEndsNothing: the ticking goes on, and the operator's commands still
// work.
func TestFolderOfOrdersThatIsGoneEndsNothing(t *testing.T) {
	r, data := ordering(t)
	r.Start()
	r.Must(os.RemoveAll(filepath.Join(data, "commands")))
	r.Tick(3)
}

// TestFlattenSellsAndBuysNothingUntilARelease: the request lasts over a restart.
func TestFlattenSellsAndBuysNothingUntilARelease(t *testing.T) {
	r, data := ordering(t)
	r.Start()
	r.Until("a position", 21, r.Holding)
	g := request(r, data, command.Request{Control: controlcmd.Flatten})
	r.Tick(1)
	if a := answered(r, g); !a.Done || !strings.HasPrefix(a.Text, "closed its position of 1") ||
		!strings.Contains(a.Text, "nothing is bought until you resume") {
		t.Fatalf("expected the request to be carried out, found %+v", a)
	}
	idle := func(when string) {
		t.Helper()
		for range 10 {
			if r.Tick(1); r.State().Position.Qty != 0 {
				t.Fatalf("%s: expected nothing held, found %s: %s",
					when, r.State().Position.Qty, explain.Tick(r.LastTick()))
			}
		}
	}
	idle("after the request")
	r.Restart()
	idle("after a restart")
	released := request(r, data, command.Request{Control: controlcmd.Resume})
	r.Tick(1)
	if a := answered(r, released); !a.Done || a.Text != "the pause has ended" {
		t.Fatalf("expected a release, found %+v", a)
	}
	r.Until("a buy after the release", 21, r.Holding)
	r.CheckReplay()
}

func TestRequestWithASerialFarAheadIsDenied(t *testing.T) {
	r, data := ordering(t)
	r.Start()
	g := request(r, data, command.Request{Control: controlcmd.Pause, Serial: 1<<63 - 1})
	r.Tick(1)
	if a := answered(r, g); a.Done || r.State().Latch.Serial != 0 {
		t.Errorf("expected a denial, found %+v and the serial %d", a, r.State().Latch.Serial)
	}
}

func TestFlattenThatWillNotSellReportsWhy(t *testing.T) {
	for want, next := range map[string]command.Request{
		"A later command has replaced":  {Control: controlcmd.Pause},
		"A halted daemon sells nothing": {Control: controlcmd.Halt, Argument: "audit"},
	} {
		r, data := ordering(t)
		r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
		r.Start()
		r.Until("a position", 10, r.Holding)
		flatten := request(r, data, command.Request{Control: controlcmd.Flatten})
		request(r, data, next)
		err := r.TryTick(1)
		if a := answered(r, flatten); a.Done || !strings.Contains(a.Text, want) {
			t.Errorf("expected a failure with %q, found %+v after %v", want, a, err)
		}
	}
}
