package loop_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func askToKeepCoins(a *agenttest.Agent) {
	a.Lease.Give(controlcmd.KeepCoins, a.State().PositionID().Argument())
}

// expectKept fails the test unless the position has ended without a sale or an anomaly.
func (g *guarded) expectKept(response string) {
	g.T.Helper()
	g.Tick(3)
	if got := g.Loop.Status().Control; !got.Done || !strings.Contains(got.Response, response) {
		g.T.Errorf("want a response with %q, got %+v", response, got)
	}
	g.expect(g.Flat() && g.State().Latch.Flattened && !g.State().Kernel.Holding, "a flattened agent")
	g.expect(!slices.Contains(g.requests, "sell"), "no sell")
	if codes := g.Anomalies(0); len(codes) > 0 {
		g.T.Errorf("want no anomaly, got %v", codes)
	}
	g.CheckReplay()
}

func TestKeepCoinsBooksALossButNoGain(t *testing.T) {
	for _, c := range []struct{ lastTick, now, pnl, response string }{
		{"100", "98", "-2", "at 98 without a sale. A loss of 2 counts"},
		{"101", "102", "0", "at 100 without a sale. A loss of 0 counts"},
		{"104", "104", "0", "at 100 without a sale"}, // the gain exceeds the drawdown limit
	} {
		for _, stop := range []string{withStop, ""} {
			g := startGuarded(t, stop, "economics: {tradeQuantity: '1', capital: '110'}", "risk: {maxDrawdownBps: 300}")
			g.move(c.lastTick)
			g.Tick(1)
			g.move(c.now)
			askToKeepCoins(g.Agent)
			g.expectKept(c.response)
			if got := g.State().RealizedPnL.String(); got != c.pnl || g.stopsAtExchange() != 0 {
				t.Errorf("%+v: got a PnL of %s and %d stops", c, got, g.stopsAtExchange())
			}
			external := slices.ContainsFunc(g.Outcomes(), func(o core.Outcome) bool { return o.External })
			g.expect(!external, "a cancel that is recorded as the agent's own")
		}
	}
}

func TestKeepCoinsNeverAppliesToAnotherPosition(t *testing.T) {
	earlier := startProtected(t)
	g := newGuarded(t, withStop) // another ledger, which buys at the same tick and price
	g.Clock.Advance(time.Minute)
	g.Start()
	g.Until("a stop", 1, g.Protected)
	g.Lease.Give(controlcmd.KeepCoins, earlier.State().PositionID().Argument())
	g.Tick(2)
	if got := g.Loop.Status().Control; got.Done || got.Serial != 1 ||
		!strings.Contains(got.Response, "another position") {
		t.Errorf("want a refusal that uses up the serial, got %+v", got)
	}
	g.expect(g.Protected() && g.State().Incident() == "", "an untouched position")
	g.CheckReplay()
}

func TestKeepCoinsWaitsForTheCancelAndHoldsBackEverySale(t *testing.T) {
	for _, withdrawn := range []bool{false, true} {
		g := startProtected(t)
		g.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
			if status := pass(); request != "cancel" {
				return status
			}
			return noResponse
		}
		askToKeepCoins(g.Agent)
		g.breach()
		g.Tick(1)
		g.Idle(time.Minute)
		g.expect(g.Holding() && g.State().Open == nil && g.State().Exit != "", "an exit that is held back")
		if withdrawn {
			g.Lease.Command.Verb = ""
		}
		g.expect(g.Loop.Status().CommandWaits(), "a tick at the next heartbeat")
		if !withdrawn {
			g.expectKept("at 96.5")
			continue
		}
		g.Tick(1)
		g.expect(slices.Contains(g.requests, "sell"), "the sale")
	}
}

func TestKeepCoinsGivesWayToALaterFlatten(t *testing.T) {
	g := newGuarded(t, withStop)
	data := t.TempDir()
	inbox, err := command.Open(data)
	g.Must(err)
	g.Local = inbox
	g.Start()
	g.Until("a stop", 1, g.Protected)
	keep := request(g.Agent, data,
		command.Request{Control: controlcmd.KeepCoins, Argument: g.State().PositionID().Argument()})
	request(g.Agent, data, command.Request{Control: controlcmd.Flatten})
	g.Tick(2)
	if got := answered(g.Agent, keep); got.Done || !strings.Contains(got.Text, "a later flatten") {
		t.Errorf("want a refusal, got %+v", got)
	}
	g.expectSold()
}

func TestKeepCoinsStaysQueuedWhileOrdersAreCompared(t *testing.T) {
	for _, halted := range []bool{false, true} {
		a, v := newListed(t)
		data := t.TempDir()
		inbox, err := command.Open(data)
		a.Must(err)
		a.Local = inbox
		a.Start()
		a.Until("a position", 10, a.Holding)
		keep := command.Request{Control: controlcmd.KeepCoins, Argument: a.State().PositionID().Argument()}
		if halted {
			a.Lease.Give(controlcmd.Halt, "to sell manually")
			_ = a.TryTick(1) // the halt
		}
		a.Crash()
		a.TearTail()
		v.err = errors.New("busy")
		given := request(a, data, keep)
		a.Lease.Command.Flatten = true
		if err := a.TryStart(); (err != nil) != halted {
			t.Fatalf("halted: %t; got %v", halted, err)
		}
		if !halted {
			a.Tick(15)
			if a.Loop.Status().CommandWaits() {
				t.Error("want no extra tick while the list is missing")
			}
		}
		unanswered(a, given)

		v.err = nil
		if halted { // its start polls until the list is due
			a.Crash()
			a.Time.Boot = func() time.Duration {
				a.Clock.Advance(100 * time.Millisecond)
				return a.Clock.Elapsed()
			}
			a.Start()
		}
		a.Tick(2)
		if got := answered(a, given); !got.Done || a.Holding() || len(v.Sent) != 1 {
			t.Errorf("halted: %t; want a write-off and only the buy, got %+v and %+v", halted, got, v.Sent)
		}
		a.CheckReplay()
	}
}

// remote is an exchange that is no simulation, and whose API key can be another account's.
type remote struct {
	venue.Venue
	g     *guarded
	other bool
	left  []execution.LeftOrder
}

func (r *remote) OpenOrders(ctx context.Context) ([]venue.OpenOrder, error) {
	return r.g.OpenOrders(ctx)
}
func (r *remote) CheckKeys(venue.KeyCheck) {}
func (r *remote) ProvenKey() string        { return "" }
func (r *remote) AnotherAccount() bool     { return r.other && !r.g.Flat() }

func TestOrderThatIsLeftBehindIsReportedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		play   func(*guarded, *remote)
		causes []execution.LeftCause
	}{
		"a cancel by the owner": {play: func(g *guarded, _ *remote) { g.cancelManually() }},
		"a fill":                {play: func(g *guarded, _ *remote) { g.move("96.9") }},
		"kept coins":            {play: func(g *guarded, _ *remote) { askToKeepCoins(g.Agent) }},
		"kept coins on another account": {
			func(g *guarded, r *remote) {
				id := g.State().Open.ID
				r.other = true
				g.respondWith(noResponse, "query")
				askToKeepCoins(g.Agent)
				g.expectKept("Cancel order " + id)
				g.expect(!slices.Contains(g.requests, "cancel"), "no cancel")
				g.expect(g.Loop.Status().Control.LeftOrder == id, "a report that names the order")
				g.Lease.Give(controlcmd.Resume, g.State().Incident())
				g.Tick(1)
				g.Lease.Give(controlcmd.Pause, "")
				g.Tick(1)
				g.expect(g.Loop.Status().Control.LeftOrder == "", "no order in the report of a later pause")
			},
			[]execution.LeftCause{execution.OnAnotherAccount},
		},
		"not found": {
			func(g *guarded, _ *remote) {
				g.cancelManually()
				g.respondWith(notFound, "query")
				for range 2 {
					g.Idle(time.Minute)
					g.Tick(1)
				}
				g.fault = nil
			},
			[]execution.LeftCause{execution.NotFoundByVenue},
		},
		"resolved": {
			func(g *guarded, _ *remote) {
				g.respondWith(noResponse, "query", "cancel")
				g.Idle(time.Minute)
				g.Tick(1)
				text, done, err := g.Loop.Executor.Resolve(core.Resolution{ID: g.State().Open.ID, By: "ada"})
				g.expect(done && err == nil, "a resolution, not: "+text)
				g.fault = nil
			},
			[]execution.LeftCause{execution.ResolvedManually},
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGuarded(t, withStop)
			r := &remote{Venue: g.exchange, g: g}
			g.UseVenue(r)
			g.Observers = []loop.Observer{{Left: func(o execution.LeftOrder) { r.left = append(r.left, o) }}}
			g.Start()
			g.Until("a stop", 2, g.Protected)
			var want []execution.LeftOrder
			for _, cause := range c.causes {
				want = append(want, execution.LeftOrder{ID: g.State().Open.ID, Stop: true, Cause: cause})
			}
			c.play(g, r)
			g.Idle(2 * time.Minute)
			g.Tick(2)
			if diff := cmp.Diff(want, r.left); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
