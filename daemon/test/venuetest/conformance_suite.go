package venuetest

import (
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// Fault is a failure that a venue's fake can simulate.
type Fault string

// Faults. All but Outage and StopTrigger affect one order.
const (
	// LostReply: the venue executes the order, and its response never arrives.
	LostReply Fault = "lost reply"
	// PartialFill: at first only part of the order is filled.
	PartialFill Fault = "partial fill"
	// Rejection: the order fails, and the agent is told so.
	Rejection Fault = "rejection"
	// Outage: every request fails until Heal.
	Outage Fault = "outage"
	// StopTrigger: the price falls through the trigger of an exchange stop. Venue.Move causes it.
	StopTrigger Fault = "stop trigger"
)

// Venue adapts a venue and its fake to the suite.
type Venue struct {
	// Agent has not started. It trades at the venue at a constant price, with a spec like
	// agenttest.DefaultSpec. Its Wait lets enough time pass for orders to settle and expire.
	*agenttest.Agent
	// Books reads the fake's books.
	Books func() Books
	// Inject arms a fault for the order that is about to be submitted. Outage gets no order.
	Inject map[Fault]func(core.Action)
	// Heal ends all faults.
	Heal func()
	// Move sets the price at the venue and of the sources, in basis points of the first price.
	Move func(bps int64)
	// Owner is needed by RunSpot.
	Owner Owner
}

// patience is how many ticks a case waits for anything.
const patience = 30

// cases all start with a flat agent, and end when the fault has had its immediate effects. Run
// then checks the recovery.
var cases = []struct {
	name  string
	needs Fault // empty if the harness causes the fault
	run   func(v *Venue, side core.Side)
	sides []core.Side
}{
	{"lost reply", LostReply, func(v *Venue, side core.Side) { v.loseReply(side, false) }, buyAndSell},
	{"lost reply and restart", LostReply, func(v *Venue, side core.Side) { v.loseReply(side, true) }, buyAndSell},
	{"crash before send", "", func(v *Venue, side core.Side) { v.crash(side, agenttest.BeforeSend, 0) }, buyAndSell},
	{"crash after send", "", func(v *Venue, side core.Side) { v.crash(side, agenttest.AfterSend, 1) }, buyAndSell},
	{"partial fill", PartialFill, (*Venue).fillPartly, buyAndSell},
	{"rejection", Rejection, (*Venue).reject, buyAndSell},
	{"outage", Outage, func(v *Venue, side core.Side) { v.outage(side, false) }, buyAndSell},
	{"outage and restart", Outage, func(v *Venue, side core.Side) { v.outage(side, true) }, buyAndSell},
	{"restart while holding", "", (*Venue).restart, []core.Side{core.Sell}},
}

var buyAndSell = []core.Side{core.Buy, core.Sell}

// Run runs every case as a subtest, each on a new venue from open. impossible gives the reason for
// each fault that cannot occur at this venue; its cases are skipped. A venue with stops must also call
// it from a long test, which gets the slow cases: see tier.Runs.
func Run(t *testing.T, open func(*testing.T) *Venue, impossible map[Fault]string) {
	RunPart(t, open, impossible, !tier.Runs(t, true))
}

// RunPart runs either the slow cases of Run or the others, whatever the test's tier.
func RunPart(t *testing.T, open func(*testing.T) *Venue, impossible map[Fault]string, slow bool) {
	t.Run("exchange stop", func(t *testing.T) {
		if why := impossible[StopTrigger]; why != "" {
			t.Skip(why)
		}
		runStops(t, open, impossible, slow)
	})
	if slow {
		return
	}
	runReports(t, open, impossible)
	for _, c := range cases {
		for _, side := range c.sides {
			t.Run(c.name+"/"+string(side), func(t *testing.T) {
				if why := impossible[c.needs]; why != "" {
					t.Skip(why)
				}
				t.Parallel()
				v := open(t)
				if c.needs != "" && v.Inject[c.needs] == nil {
					t.Fatalf("the venue must inject %q, or state why it is impossible", c.needs)
				}
				v.Start()
				if side == core.Sell {
					v.Until("a position", patience, v.Holding)
				}
				c.run(v, side)
				v.resume()
				v.Books().Check(v.Agent)
			})
		}
	}
}

// resume heals the venue, and requires that the agent closes its position and completes another
// trade. It acknowledges an incident only after an anomaly that demands it.
func (v *Venue) resume() {
	v.T.Helper()
	v.Heal()
	v.Until("a flat position", patience, func() bool { return v.Resolved() && v.Flat() })
	v.Until("another position", patience, func() bool {
		if slices.ContainsFunc(v.Anomalies(0), core.AnomalyCode.AlwaysManual) {
			v.Acknowledge()
		}
		return v.Holding()
	})
	v.Lease.Command.Flatten = true
	v.Until("its exit", patience, func() bool { return v.Flat() && v.State().Exit == "" })
}

// checkExecuted checks how many orders the venue has executed since it had executed before.
func (v *Venue) checkExecuted(before, want int) {
	v.T.Helper()
	if got := v.executed() - before; got != want {
		v.T.Fatalf("want %d executed orders, got %d: %+v", want, got, v.Books().Orders)
	}
}

func (v *Venue) executed() int { return len(executions(v.Books().Orders)) }

// loseReply: the order is found and booked once, and the agent trades on without a release.
func (v *Venue) loseReply(side core.Side, restart bool) {
	v.OnNextOrder(side, v.Inject[LostReply])
	v.Until("an order", patience, func() bool { return v.BeforeOrder == nil })
	v.Heal()
	if restart {
		v.Restart()
	}
	if !slices.ContainsFunc(v.Outcomes(), func(o core.Outcome) bool {
		return o.Side == side && o.Result == core.Ambiguous
	}) {
		v.T.Fatalf("want an ambiguous %s, got %+v", side, v.Outcomes())
	}
	v.Until("a flat position", patience, func() bool { return v.Resolved() && v.Flat() })
	v.checkExecuted(0, 2) // one buy and its sell
	v.Until("the end of the quarantine", patience, func() bool { return !v.State().Quarantine.Active })
}

// crash: the next process learns from the venue whether the order was executed.
func (v *Venue) crash(side core.Side, at agenttest.CrashPoint, executed int) {
	before := v.executed()
	v.CrashAtOrder(side, at)
	v.Wait()
	v.checkExecuted(before, executed)
	v.Start()
	v.Until("the order's status", patience, v.Resolved)
	if side == core.Buy && at == agenttest.BeforeSend {
		v.checkExecuted(before, 0) // its price is stale by now
	}
}

// fillPartly: the part is booked as it was executed.
func (v *Venue) fillPartly(side core.Side) {
	var order core.Action
	v.OnNextOrder(side, func(a core.Action) { order = a; v.Inject[PartialFill](a) })
	v.Until("a partial fill", patience, func() bool {
		return slices.ContainsFunc(v.Outcomes(), func(o core.Outcome) bool {
			return o.Side == side && o.Result != core.Filled && len(o.Fills) == 1 && o.Fills[0].Qty < order.Qty
		})
	})
}

// reject: nothing is executed, and the agent is quarantined. An exchange must reject all three
// tries of a buy for that.
func (v *Venue) reject(side core.Side) {
	before := v.executed()
	for range 3 {
		v.OnNextOrder(side, v.Inject[Rejection])
		v.Until("an order", patience, func() bool { return v.BeforeOrder == nil })
		if v.State().Strategy.Long == nil { // No other try follows.
			break
		}
	}
	v.Heal()
	v.checkExecuted(before, 0)
	v.UntilAnomaly(core.OrderRejected, 1)
	v.CheckQuarantine(core.OrderRejected)
}

// outage: a flat agent buys nothing, and one with a position keeps its exit pending.
func (v *Venue) outage(side core.Side, restart bool) {
	v.Tick(1)
	before := v.executed()
	held := v.State().Position.Qty
	v.Inject[Outage](core.Action{})
	v.Tick(1)
	if v.LastTick().Obs.Account.Err == "" || slices.Contains(v.Anomalies(0), core.VenueUnreachable) {
		v.T.Fatalf("want unknown balances, and no anomaly for them, got %v", v.Anomalies(0))
	}
	v.Tick(6)
	if restart {
		v.Restart()
		v.Tick(2)
	}
	v.checkExecuted(before, 0)
	if s := v.State(); s.Position.Qty != held || (s.Exit != "") != (side == core.Sell) {
		v.T.Fatalf("want the position of %s and its exit pending, got %s and %q", held, s.Position.Qty, s.Exit)
	}
}

// restart: the next process has the same position.
func (v *Venue) restart(core.Side) {
	want := v.State().Position
	if v.Restart(); v.State().Position != want {
		v.T.Fatalf("want the position %+v after a restart, got %+v", want, v.State().Position)
	}
}
