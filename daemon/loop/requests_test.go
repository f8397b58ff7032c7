package loop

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

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/command"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
)

// ordering returns a rig whose daemon takes a person's requests.
func ordering(t *testing.T) (*rig, string) {
	r := newRig(t)
	data := t.TempDir()
	inbox, err := command.Open(data)
	r.must(err)
	r.inbox = inbox
	return r, data
}

func (r *rig) order(data string, o command.Request) *command.Submitted {
	r.t.Helper()
	g, err := command.Submit(data, o)
	r.must(err)
	return g
}

// answered returns what the daemon has answered so far.
func (r *rig) answered(g *command.Submitted) command.Response {
	r.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	cancel() // it looks once
	a, err := g.Wait(ctx)
	r.must(err)
	return a
}

func (r *rig) unanswered(g *command.Submitted) {
	r.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if a, err := g.Wait(ctx); err == nil {
		r.t.Fatalf("answered too early: %+v", a)
	}
}

// orders returns the command records.
func (r *rig) orders() (commands []core.Command) {
	r.t.Helper()
	for _, rec := range r.records() {
		if rec.Kind == ledger.KindCommand {
			var c core.Command
			r.must(json.Unmarshal(rec.Body(), &c))
			commands = append(commands, c)
		}
	}
	return commands
}

func haltOrderedBy(t *testing.T, err error, why string) {
	t.Helper()
	var halt *HaltError
	if !errors.As(err, &halt) || halt.Reason != HaltOrdered || !strings.Contains(err.Error(), why) {
		t.Fatalf("expected a halt for %q, found %v", why, err)
	}
}

// TestAManualHaltEndsTheTickingInOrderAndSurvivesRestarts, until a person releases it.
func TestAManualHaltEndsTheTickingInOrderAndSurvivesRestarts(t *testing.T) {
	r, data := ordering(t)
	m := r.withMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	r.must(r.begin())
	r.must(r.ticks(3))
	held := m.ours()
	if held == 0 {
		t.Fatal("no position to begin with")
	}
	before := len(r.records())
	g := r.order(data, command.Request{Halt: "the exchange is down for maintenance"})
	if !r.loop.commandsWait() {
		t.Error("the halt waits for the beat")
	}
	err := r.ticks(1)
	haltOrderedBy(t, err, "the exchange is down for maintenance")
	if a := r.answered(g); !a.Done || !strings.Contains(a.Text, "halted after tick 3 with a position of 1") {
		t.Errorf("%+v", a)
	}
	recs := r.records()[before:]
	if kinds := kindsOf(recs); kinds != "command snapshot shutdown" {
		t.Fatalf("expected the command, the state and the end, found %s", kinds)
	}
	var end core.Shutdown
	r.must(json.Unmarshal(recs[2].Body(), &end))
	if want := (core.Shutdown{Reason: "halted: the exchange is down for maintenance", Position: held}); end != want {
		t.Errorf("expected %+v, found %+v", want, end)
	}
	if want := []core.Command{{Halt: "the exchange is down for maintenance", Local: true}}; !slices.Equal(r.orders(), want) {
		t.Errorf("expected %+v, found %+v", want, r.orders())
	}
	if rep := r.reporter.Report(r.loop.Status(), v1alpha1.PhaseHalted); rep.Position.Quantity != "1" || rep.Ledger.Size != int64(before+3) {
		t.Errorf("%+v %+v", rep.Position, rep.Ledger)
	}
	r.replayed()
	r.crash()

	// Without a release, a start does not tick. It writes nothing, and does not ask the venue.
	r.venue = func(v venue.Venue) venue.Venue { return deaf{v, t} }
	r.market = nil
	for range 2 {
		size := len(r.bytes())
		haltOrderedBy(t, r.begin(), "which taud release ends")
		if rep := r.reporter.Report(r.loop.Status(), v1alpha1.PhaseHalted); rep.Position.Quantity != "1" || rep.Tick != 3 ||
			rep.Ledger.Size != int64(before+3) || rep.ConfigDigest == "" {
			t.Errorf("expected what is known, found %+v", rep)
		}
		r.crash()
		if len(r.bytes()) != size {
			t.Fatal("a halted ledger was written to")
		}
	}

	// A second halt is a record too, and changes nothing.
	r.market = m
	again := r.order(data, command.Request{Halt: "still down"})
	haltOrderedBy(t, r.begin(), "still down")
	if a := r.answered(again); !a.Done {
		t.Errorf("%+v", a)
	}
	r.crash()

	released := r.order(data, command.Request{Release: true})
	r.must(r.begin())
	r.unanswered(released) // its record is durable, and its tick not yet
	r.must(r.ticks(1))
	if a := r.answered(released); !a.Done || a.Text != "the halt is ended: still down" {
		t.Errorf("%+v", a)
	}
	if n := len(r.orders()); n != 3 {
		t.Errorf("expected a record of each of the three orders, found %+v", r.orders())
	}
	r.must(r.ticks(20))
	if len(m.sent) < 3 {
		t.Errorf("no trade after the release: %+v", m.sent)
	}
	r.replayed()
	r.crash()
	r.must(r.begin()) // and the next start is one as any
	r.must(r.ticks(1))
}

func kindsOf(recs []*ledger.Record) string {
	var kinds []string
	for _, rec := range recs {
		kinds = append(kinds, string(rec.Kind))
	}
	return strings.Join(kinds, " ")
}

// TestAHaltIsNotLostWhereverTheProcessEnds: the ledger fails or the process dies at each commit on
// the way. A later process answers the request.
func TestAHaltIsNotLostWhereverTheProcessEnds(t *testing.T) {
	for at := 1; at <= 3; at++ {
		for _, kept := range []bool{false, true} {
			r, data := ordering(t)
			r.must(r.begin())
			r.must(r.ticks(2)) // flat: nothing leaves when the ledger fails
			g := r.order(data, command.Request{Halt: "stop"})
			r.loop.Ledger = &breaks{Ledger: r.ledger, at: at, kept: kept}
			if err := r.ticks(1); !ledgerFailed(err) {
				t.Fatalf("commit %d: expected the ledger to fail, found %v", at, err)
			}
			r.unanswered(g)
			r.crash()
			haltOrderedBy(t, r.begin(), "stop")
			if a := r.answered(g); !a.Done {
				t.Fatalf("commit %d, kept %t: %+v", at, kept, a)
			}
			r.replayed()
			r.crash()
			haltOrderedBy(t, r.begin(), "stop")
			r.crash()
		}
	}
}

// TestAHaltOfAPersonSellsNothingAlsoIfTheLedgerFailsAtIt: the ledger fails at each record that the
// halt writes.
func TestAHaltOfAPersonSellsNothingAlsoIfTheLedgerFailsAtIt(t *testing.T) {
	for at := 1; at <= 3; at++ {
		r, data := ordering(t)
		m := r.withMarket(paper.Config{})
		r.must(r.begin())
		r.must(r.ticks(3))
		held, sent := m.ours(), len(m.sent)
		if held == 0 {
			t.Fatal("expected a position to begin with, found none")
		}
		r.order(data, command.Request{Halt: "stop"})
		r.loop.Ledger = &breaks{Ledger: r.ledger, at: at}
		if err := r.ticks(1); !ledgerFailed(err) || !strings.Contains(err.Error(), "a halt was ordered") {
			t.Errorf("record %d: expected a failed ledger and a kept position, found %v", at, err)
		}
		if m.ours() != held || len(m.sent) != sent {
			t.Errorf("record %d: expected the position of %s to be kept, found %s after %d more orders", at, held, m.ours(), len(m.sent)-sent)
		}
	}
}

func TestAReleaseOfAnIncident(t *testing.T) {
	for name, c := range map[string]struct {
		order    command.Request
		done     bool
		text     string
		released bool
	}{
		"the one at hand": {command.Request{Release: true}, true, "incident q4 (BalanceLow) is released at tick 7", true},
		"the named one": {command.Request{Release: true, Incident: "q4"}, true, "incident q4 (BalanceLow) is released at tick 7",
			true},
		"one that it is not": {command.Request{Release: true, Incident: "q3"}, false,
			"no incident released: expected q4 (BalanceLow), found q3", false},
		"one, as if it were a halt": {command.Request{Release: true, Incident: "halt"}, false,
			"no incident released: expected q4 (BalanceLow), found halt", false},
	} {
		t.Run(name, func(t *testing.T) {
			r, data := ordering(t)
			r.config += "quarantine: {release: Manual}\n"
			m := r.withMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
			r.must(r.begin())
			r.must(r.ticks(3))
			whole := m.Venue
			m.foreign, m.Venue = 0, paper.New(paper.Config{}, 0, 0) // a venue that holds nothing of ours
			r.must(r.ticks(1))
			m.foreign, m.Venue = foreign, whole
			r.must(r.ticks(2))
			if q := r.loop.state.Quarantine; q.Incident != "q4" || !q.Manual {
				t.Fatalf("%+v", q)
			}
			g := r.order(data, c.order)
			r.must(r.ticks(1))
			if a := r.answered(g); a.Done != c.done || a.Text != c.text {
				t.Errorf("expected %t %q, found %+v", c.done, c.text, a)
			}
			if active := r.loop.state.Quarantine.Active; active == c.released {
				t.Errorf("expected it released: %t, found %+v", c.released, r.loop.state.Quarantine)
			}
			want := core.Command{Incident: c.order.Incident, Release: true, Local: true}
			if want.Incident == "" {
				want.Incident = "q4"
			}
			if !slices.Equal(r.orders(), []core.Command{want}) {
				t.Errorf("expected %+v once, found %+v", want, r.orders())
			}
			r.replayed()
		})
	}
}

func TestAReleaseOfNothingSaysSo(t *testing.T) {
	r, data := ordering(t)
	r.must(r.begin())
	r.must(r.ticks(2))
	for incident, want := range map[string]string{
		"":   "nothing to release: neither a halt nor an incident",
		"q1": "no incident released: the agent is not quarantined, so there is no incident q1",
	} {
		g := r.order(data, command.Request{Release: true, Incident: incident})
		r.must(r.ticks(1))
		if a := r.answered(g); a.Done || a.Text != want {
			t.Errorf("expected %q, found %+v", want, a)
		}
	}
	r.replayed()
}

// TestAReleaseThatAHaltOvertakesSaysThatItDidNothing: a halt comes before the tick that would have
// released the incident.
func TestAReleaseThatAHaltOvertakesSaysThatItDidNothing(t *testing.T) {
	r, data := ordering(t)
	r.config += "quarantine: {release: Manual}\n"
	r.must(r.begin())
	r.must(r.ticks(2))
	r.price = at("")
	r.must(r.ticks(1))
	r.price = at("100")
	r.must(r.ticks(1))
	incident := r.loop.state.Quarantine.Incident
	release := r.order(data, command.Request{Release: true})
	halt := r.order(data, command.Request{Halt: "stop"})
	haltOrderedBy(t, r.ticks(1), "stop")
	if a := r.answered(release); a.Done || !strings.Contains(a.Text, "a halt was ordered before the next tick") {
		t.Errorf("%+v", a)
	}
	if a := r.answered(halt); !a.Done {
		t.Errorf("%+v", a)
	}
	r.crash()
	both := r.order(data, command.Request{Release: true})
	r.must(r.begin())
	r.must(r.ticks(1))
	if a := r.answered(both); !a.Done || !strings.HasPrefix(a.Text, "the halt is ended: stop; incident "+incident) ||
		r.loop.state.Quarantine.Active {
		t.Errorf("%+v, quarantine %+v", a, r.loop.state.Quarantine)
	}
	r.replayed()
}

// TestAHaltAsksForTheOpenOrderOnce: after the release, the daemon goes on asking.
func TestAHaltAsksForTheOpenOrderOnce(t *testing.T) {
	r, data := ordering(t)
	m := r.withMarket(paper.Config{Latency: 3 * time.Second})
	r.must(r.begin())
	r.must(r.ticks(3))
	if r.loop.state.Open == nil {
		t.Fatalf("expected an open order, found %+v", r.record())
	}
	r.order(data, command.Request{Halt: "stop"})
	haltOrderedBy(t, r.ticks(1), "stop")
	if r.loop.state.Open == nil || len(m.sent) != 1 {
		t.Fatalf("open %+v, sent %+v", r.loop.state.Open, m.sent)
	}
	r.crash()
	r.now += 10 * time.Second
	r.order(data, command.Request{Release: true})
	r.must(r.begin())
	r.must(r.ticks(1))
	r.settled()
	r.replayed()
}

// TestAFolderOfOrdersThatIsGoneEndsNothing: the ticking goes on, and the operator's commands still
// work.
func TestAFolderOfOrdersThatIsGoneEndsNothing(t *testing.T) {
	r, data := ordering(t)
	r.must(r.begin())
	r.must(os.Remove(filepath.Join(data, "commands")))
	r.must(r.ticks(3))
}

// TestFlattenSellsAndBuysNothingUntilARelease: the request lasts over a restart.
func TestFlattenSellsAndBuysNothingUntilARelease(t *testing.T) {
	r, data := ordering(t)
	r.must(r.begin())
	for tries := 0; r.loop.state.Position.Qty == 0; tries++ {
		if r.must(r.ticks(1)); tries > 20 {
			t.Fatal("expected a position within 20 ticks, found none")
		}
	}
	g := r.order(data, command.Request{Flatten: true})
	r.must(r.ticks(1))
	if a := r.answered(g); !a.Done || !strings.Contains(a.Text, "nothing is bought until taud release") {
		t.Fatalf("expected the request to be carried out, found %+v", a)
	}
	idle := func(when string) {
		t.Helper()
		for range 10 {
			if r.must(r.ticks(1)); r.loop.state.Position.Qty != 0 {
				t.Fatalf("%s: expected nothing held, found %s: %s", when, r.loop.state.Position.Qty, explain.Tick(r.record()))
			}
		}
	}
	idle("after the request")
	r.crash()
	r.must(r.begin())
	idle("after a restart")
	released := r.order(data, command.Request{Release: true})
	r.must(r.ticks(1))
	if a := r.answered(released); !a.Done || a.Text != "it may buy again" {
		t.Fatalf("expected a release, found %+v", a)
	}
	for tries := 0; r.loop.state.Position.Qty == 0; tries++ {
		if r.must(r.ticks(1)); tries > 20 {
			t.Fatalf("expected a buy within 20 ticks after the release: %s", explain.Tick(r.record()))
		}
	}
	r.replayed()
}
