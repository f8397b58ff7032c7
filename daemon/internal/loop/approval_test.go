package loop_test

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

const withApproval = "risk: {approval: {}}\n"

// signalsOnce proposes first as soon as it may enter, and from then on next.
type signalsOnce struct {
	first, next core.Proposal
	done        bool
}

func (*signalsOnce) WantsHistory() bool { return false }

func (s *signalsOnce) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if !s.done && q.May.Enter {
		s.done = true
		return s.first
	}
	return s.next
}

// asking is an agent whose strategy has signalled once, and whose request has the ID id.
type asking struct {
	*agenttest.Agent
	strategy *signalsOnce
	data, id string
}

func newAsking(t *testing.T, signal core.Proposal, spec ...string) *asking {
	a := &asking{strategy: &signalsOnce{first: signal, next: core.Proposal{Want: core.Keep}}}
	a.Agent, a.data = ordering(t)
	a.Spec += "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}\n" +
		withApproval + strings.Join(spec, "\n") + "\n"
	a.Strategy = a.strategy
	a.Start()
	a.Tick(5)
	a.id = waitingID(a.Agent)
	if !regexp.MustCompile(`^[0-9a-f]{12}$`).MatchString(a.id) || !a.Flat() || len(a.Anomalies(0)) > 0 {
		t.Fatalf("want a healthy agent that waits, got %+v", a.State())
	}
	return a
}

// waitingID returns the ID of the request in the agent's report, or "".
func waitingID(a *agenttest.Agent) string {
	if r := a.Report(v1alpha1.PhaseRunning).BuyRequest; r != nil {
		return r.ID
	}
	return ""
}

func TestBuyNeedsTheApprovalOfItsOwnRequest(t *testing.T) {
	t.Parallel()
	price := func(p string) func(*asking) { return func(a *asking) { a.Price = agenttest.At(p) } }
	const (
		refused = "nothing was approved, because no buy "
		outside = "approved, but not bought yet"
	)
	for name, c := range map[string]struct {
		meanwhile  func(*asking)
		response   string
		done, buys bool
	}{
		"approved":        {func(*asking) {}, "approved, and bought 1 at 100", true, true},
		"within the band": {price("100.5"), "approved, and bought 1 at 100.5", true, true},
		"above the band":  {price("100.51"), outside, true, false},
		"below the band":  {price("99.49"), outside, true, false},
		"stale prices":    {price(""), "the request has lapsed, because no source has a fresh price", false, false},
		"another ID":      {func(a *asking) { a.id = "0123456789ab" }, "one with another ID", false, false},
		"too late":        {func(a *asking) { a.Clock.Advance(10 * time.Minute) }, "no buy is waiting", false, false},
		"a crash":         {func(a *asking) { a.Restart() }, refused, false, false},
		"a flat signal": {func(a *asking) { a.strategy.next.Want = core.Flat },
			"lapsed, because the strategy wanted no position", false, false},
		"reduce-only": {func(a *asking) { a.Lease.Command.ReduceOnly = true },
			"lapsed, because an edit, an upgrade, a suspension or a deletion is pending", false, false},
		"a pause that has ended": {func(a *asking) {
			request(a.Agent, a.data, command.Request{Control: controlcmd.Pause})
			request(a.Agent, a.data, command.Request{Control: controlcmd.Resume})
		}, refused, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			a := newAsking(t, core.Proposal{Want: core.Long})
			c.meanwhile(a)
			sent := request(a.Agent, a.data, command.Request{Approve: a.id, By: "ada"})
			a.Tick(1)
			if got := answered(a.Agent, sent); got.Done != c.done || !strings.Contains(got.Text, c.response) {
				t.Errorf("want done %t and %q, got %+v", c.done, c.response, got)
			}
			a.Tick(2)
			if a.Holding() != c.buys {
				t.Errorf("want a position: %t, got %s", c.buys, a.Report(v1alpha1.PhaseRunning).Decision)
			}
			a.CheckReplay()
		})
	}
}

func TestApprovedBuyHasTheTermsOfItsRequest(t *testing.T) {
	t.Parallel()
	signal := core.Proposal{Want: core.Long, Size: fixed.One / 2, Stop: 95 * fixed.One, Target: 120 * fixed.One}
	a := newAsking(t, signal, "economics: {tradeQuantity: null, tradeShareBps: 5000}")
	asked := a.State().Request.Qty
	a.strategy.next = core.Proposal{Want: core.Long, Stop: fixed.One} // a full entry, with a stop that protects nothing
	a.Price = agenttest.At("99")
	request(a.Agent, a.data, command.Request{Approve: a.id})
	a.Tick(2)
	a.Price = agenttest.At("99.6") // back in the band, where the share pays for more
	a.Tick(1)
	s := a.State()
	if s.Position.Qty != asked || asked > 3*fixed.One || s.Strategy.Stop != signal.Stop ||
		s.Strategy.Target != signal.Target {
		t.Errorf("want %s, half of an entry, with the levels of the first signal, got %s and %+v",
			asked, s.Position.Qty, s.Strategy)
	}
	a.CheckReplay()
}

func TestFlatResponseToAHeldSignalReplays(t *testing.T) {
	t.Parallel()
	a := newAsking(t, core.Proposal{Want: core.Long, Size: fixed.One / 2},
		"economics: {tradeQuantity: null, tradeShareBps: 5000}")
	a.Price = agenttest.At("100.2") // half an entry is now less than the request's quantity
	a.strategy.next.Want = core.Flat
	a.Tick(1)
	a.CheckReplay()
}

func TestAnnotationApprovesOnceAndNoSellWaits(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t, withApproval) // the built-in signal, which always wants to buy
	a.Start()
	a.Until("a request", 5, func() bool { return waitingID(a) != "" })
	id := waitingID(a)
	a.Lease.Command.Approve = id + " ada lovelace"
	if !a.Loop.CommandsWait() {
		t.Error("want a tick at once")
	}
	a.Until("a position", 1, a.Holding)
	if got := a.Report(v1alpha1.PhaseRunning); got.BuyRequest != nil || got.Approval.ID != id || !got.Approval.Done {
		t.Errorf("want the response to %s and no request, got %+v and %+v", id, got.Approval, got.BuyRequest)
	}
	a.Until("the sale", 5, a.Flat)
	a.Tick(15)
	a.Restart()
	a.Tick(5)
	if next := waitingID(a); !a.Flat() || next == "" || next == id || a.Loop.CommandsWait() || len(a.Anomalies(0)) > 0 {
		t.Errorf("want a new request that the old annotation leaves alone, got %+v", a.State())
	}
	want := core.Approval{ID: id, Via: core.ViaLease, ClaimedBy: "ada lovelace"}
	if got := a.Commands(); len(got) != 1 || *got[0].Approval != want {
		t.Errorf("want one command with %+v, got %+v", want, got)
	}
	a.CheckReplay()
}

func TestAnnotationDeniesOnceAndWinsOverAnApproval(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t, withApproval)
	a.Start()
	a.Until("a request", 5, func() bool { return waitingID(a) != "" })
	id := waitingID(a)
	a.Lease.Command.Approve = id + " bob"
	a.Lease.Command.Deny = id + " ada"
	a.Tick(2)
	response := v1alpha1.ApprovalReport{ID: id, Response: "denied, and nothing was bought", Denied: true}
	if got := a.Report(v1alpha1.PhaseRunning).Approval; got != response || !a.Flat() || a.Loop.CommandsWait() {
		t.Errorf("want %+v and no position, got %+v and %+v", response, got, a.State())
	}
	want := core.Approval{ID: id, Via: core.ViaLease, ClaimedBy: "ada"}
	if got := a.Commands(); len(got) != 1 || *got[0].Denial != want {
		t.Errorf("want one command with %+v, got %+v", want, got)
	}
	a.CheckReplay()
}

func TestEqualHistoriesGetDifferentRequestIDs(t *testing.T) {
	t.Parallel()
	long := core.Proposal{Want: core.Long}
	one := newAsking(t, long)
	other := newAsking(t, long)
	if one.id == other.id {
		t.Errorf("want IDs that do not follow from the ledger, got %s twice", one.id)
	}
}

func TestHaltOvertakesAnApproval(t *testing.T) {
	t.Parallel()
	a := newAsking(t, core.Proposal{Want: core.Long})
	sent := request(a.Agent, a.data, command.Request{Approve: a.id})
	a.Lease.Give(controlcmd.Halt, "second thoughts")
	haltOrderedBy(t, a.TryTick(1), "second thoughts")
	if got := answered(a.Agent, sent); got.Done || !a.Flat() || a.State().Request != nil {
		t.Errorf("want no buy and no request, got %+v and %+v", got, a.State())
	}
}

func TestPushedSignalWaitsForItsApproval(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t)
	a.Spec += withInbox + withApproval
	push := openInbox(a)
	a.Start()
	a.Tick(1)
	push(`{"want":"long","id":"once"}`)
	a.Tick(20)
	a.Lease.Command.Approve = waitingID(a)
	a.Until("a position", 1, a.Holding)
	push(`{"want":"flat","id":"enough"}`)
	a.Until("the sale", 1, a.Flat)
	a.CheckReplay()
}

func TestApprovalWithinACandleBuysAtOnce(t *testing.T) {
	t.Parallel()
	a := newCandleAgent(t, core.Long, withApproval)
	a.Until("a request", 3, func() bool { return waitingID(a.Agent) != "" })
	asked := len(a.asked)
	next := a.Loop.NextTick()
	a.Idle(20 * time.Second)
	a.Lease.Command.Approve = waitingID(a.Agent)
	if !a.Loop.CommandsWait() {
		t.Error("want a tick at once")
	}
	a.tickNow()
	if !a.Holding() || len(a.asked) != asked || a.Loop.NextTick() > next {
		t.Errorf("want a position, no request to the strategy and no later close, got %+v, %d after %d requests, "+
			"and %v after %v", a.State().Position, len(a.asked), asked, a.Loop.NextTick(), next)
	}
	a.CheckReplay()
}

func TestApprovedBuyIsCheckedBetweenHourlyTicks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		spec, price string
		after       time.Duration
		buys        bool
	}{
		"the price returns":        {"", "100.4", time.Minute, true},
		"without stop checks":      {"risk: {stopCheckInterval: 0s}", "100", time.Minute, true},
		"the price stays away":     {"", "100.6", time.Minute, false},
		"the sources fail":         {"", "", time.Minute, false},
		"the approval has expired": {"", "100", 10 * time.Minute, false},
	} {
		t.Run(name, func(t *testing.T) {
			a := agenttest.New(t, withApproval, "tick: {interval: 1h}", c.spec)
			a.Start()
			a.Until("a request", 5, func() bool { return waitingID(a) != "" })
			a.Price = agenttest.At("102")
			a.Lease.Command.Approve = waitingID(a)
			a.Tick(1)
			approved := a.State().Tick
			a.Idle(c.after)
			a.Price = agenttest.At(c.price)
			a.Idle(20 * time.Second)
			if ticked := a.State().Tick > approved; a.Holding() != c.buys || ticked != c.buys {
				t.Errorf("want an extra tick and a position: %t, got %+v", c.buys, a.State())
			}
			a.Idle(10 * time.Minute)
			decision := a.Report(v1alpha1.PhaseRunning).Decision
			if strings.Contains(decision, "Your approval to buy 1 at about 100 lapsed") == c.buys {
				t.Errorf("want a lapsed approval: %t, got %s", !c.buys, decision)
			}
			a.CheckReplay()
		})
	}
}

func TestApprovedBuyBetweenTicksYieldsToEveryBan(t *testing.T) {
	t.Parallel()
	setSwitch := func(value string) func(*desk) {
		return func(d *desk) {
			d.setSwitch(value)
			d.poll()
		}
	}
	for name, c := range map[string]struct {
		ban         func(*desk)
		halts, buys bool
	}{
		"no ban":                   {ban: func(*desk) {}, buys: true},
		"a halt":                   {ban: func(d *desk) { d.Lease.Give(controlcmd.Halt, "no") }, halts: true},
		"the kill switch, pausing": {ban: setSwitch("Pause 7")},
		"the kill switch, selling": {ban: setSwitch("Flatten 7")},
		"a fault that begins a quarantine": {ban: func(d *desk) {
			d.Loop.Executor.Raise(core.SettlementMismatch, "a test")
		}},
		"a quarantine": {ban: func(d *desk) {
			d.Loop.Executor.Raise(core.SettlementMismatch, "a test")
			d.Tick(1)
			if !d.State().Quarantine.Active {
				d.T.Fatalf("want a quarantine, got %+v", d.State())
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t, false, withApproval, "tick: {interval: 1h}")
			d.Start()
			d.Until("a request", 5, func() bool { return waitingID(d.Agent) != "" })
			d.Price = agenttest.At("102")
			d.Lease.Command.Approve = waitingID(d.Agent)
			d.Tick(1)
			if r := d.State().Request; r == nil || !r.Approved || !d.Flat() {
				t.Fatalf("want an approved buy that waits for its price, got %+v", d.State())
			}
			c.ban(d)
			d.Price = agenttest.At("100")
			if err := d.TryIdle(20 * time.Second); c.halts {
				haltOrderedBy(t, err, "no")
			} else {
				d.Must(err)
			}
			if d.Flat() == c.buys {
				t.Errorf("want a buy: %t, got %+v", c.buys, d.State())
			}
			d.CheckReplay()
		})
	}
}

func TestExpiredRequestIsHiddenWithoutATick(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t, withApproval)
	var published []loop.RunStatus
	a.Observers = []loop.Observer{{Idle: func(s loop.RunStatus) { published = append(published, s) }}}
	a.Start()
	a.Until("a request", 5, func() bool { return waitingID(a) != "" })
	a.Idle(10*time.Minute - time.Millisecond)
	if waitingID(a) == "" || len(published) > 0 {
		t.Fatalf("want the request to last 10 minutes, got %d statuses", len(published))
	}
	a.Idle(time.Millisecond)
	if waitingID(a) != "" || len(published) != 1 || published[0].Request != nil {
		t.Errorf("want one status without the request, got %+v", published)
	}
}

func TestDeniedSignalBuysNothingAndAsksAgainOnlyAfterItsTimeout(t *testing.T) {
	t.Parallel()
	a := newAsking(t, core.Proposal{Want: core.Long, Why: "court\nruling"})
	a.strategy.next = core.Proposal{Want: core.Long, Why: "a later reason"}
	wrong := request(a.Agent, a.data, command.Request{Deny: "0123456789ab"})
	a.Tick(1)
	open := a.Report(v1alpha1.PhaseRunning).BuyRequest
	if answered(a.Agent, wrong).Done || open == nil || open.ID != a.id || open.Reason != "court ruling" {
		t.Fatalf("want the same request and reason after the denial of another ID, got %#v", open)
	}

	denial := request(a.Agent, a.data, command.Request{Deny: a.id})
	approval := request(a.Agent, a.data, command.Request{Approve: a.id})
	a.Tick(3)
	if !answered(a.Agent, denial).Done || answered(a.Agent, approval).Done || a.Holding() {
		t.Fatalf("want a denial that no approval undoes, got %+v", a.State())
	}
	if r := a.Report(v1alpha1.PhaseRunning); r.BuyRequest != nil || !strings.Contains(r.Decision, "buy was denied") {
		t.Errorf("want no request, and the denial as the reason; got %v and %q", r.BuyRequest, r.Decision)
	}
	a.Clock.Advance(10 * time.Minute)
	a.Tick(2)
	if id := waitingID(a.Agent); id == "" || id == a.id {
		t.Errorf("want a new request after the timeout, got %q", id)
	}
	a.CheckReplay()
}

const withOwnStrategy = "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}"

func TestApprovedBuyBetweenTicksBuysOnceAndOnlyIfATickWould(t *testing.T) {
	t.Parallel()
	give := func(names ...controlcmd.Name) func(*agenttest.Agent) {
		return func(a *agenttest.Agent) {
			for _, name := range names {
				a.Must(a.Loop.RepeatCommand(&core.Command{Control: name, Incidents: a.State().Incident()}))
			}
		}
	}
	for name, c := range map[string]struct {
		meanwhile func(*agenttest.Agent)
		price     string
		buys      int
	}{
		"nothing":              {give(), "100", 1},
		"a pause":              {give(controlcmd.Pause), "100", 0},
		"a pause and a resume": {give(controlcmd.Pause, controlcmd.Resume), "100", 0},
		"a flatten":            {give(controlcmd.Flatten), "100", 0},
		"a restart":            {(*agenttest.Agent).Restart, "100", 0},
		"an ask above below":   {give(), "100.3", 0},
	} {
		t.Run(name, func(t *testing.T) {
			long := core.Proposal{Want: core.Long, Below: 1002 * fixed.One / 10, ValidMS: 48 * 3_600_000}
			a := agenttest.New(t, withApproval, "tick: {interval: 1h}", withOwnStrategy)
			a.Strategy = &signalsOnce{first: long, next: core.Proposal{Want: core.Keep}}
			a.Start()
			a.Until("a request", 5, func() bool { return waitingID(a) != "" })
			a.Price = agenttest.At("102")
			a.Lease.Command.Approve = waitingID(a)
			a.Tick(1)
			if r := a.State().Request; r == nil || !r.Approved {
				t.Fatalf("want an approved buy that waits, got %+v", r)
			}
			c.meanwhile(a)
			a.Price = agenttest.At(c.price)
			a.Idle(15 * time.Minute)
			if got := a.Outcomes(); len(got) != c.buys || a.Holding() != (c.buys > 0) {
				t.Errorf("want %d buys, got %+v and %+v", c.buys, got, a.State())
			}
			a.CheckReplay()
		})
	}
}

func TestWaitingLongSeesItsPriceOnlyAtTicks(t *testing.T) {
	t.Parallel()
	a := agenttest.New(t, "tick: {interval: 1h}", withOwnStrategy)
	a.Strategy = &signalsOnce{
		first: core.Proposal{Want: core.Long, Below: 99 * fixed.One, ValidMS: 48 * time.Hour.Milliseconds()},
		next:  core.Proposal{Want: core.Keep},
	}
	a.Start()
	a.Tick(5)
	a.Price = agenttest.At("98.5")
	a.Idle(10 * time.Minute)
	if !a.Flat() {
		t.Fatalf("want no buy before the next tick, got %+v", a.State())
	}
	a.Until("a position", 1, a.Holding)
}
