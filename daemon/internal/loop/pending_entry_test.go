package loop_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestAmountOnlyMakesABuySmaller(t *testing.T) {
	t.Parallel()
	const limits = "risk: {maxLossPerDay: '12', maxTotalLoss: '50'}"
	for _, c := range []struct {
		spec, signal, held string
		cut                bool
	}{
		{"", "amount=50", "0.49", false},
		{"", "amount=5000", "4", false},
		{"", "amount=300&size=0.5", "2", false},
		{"", "amount=9", "0", false},
		{limits, "amount=50", "0.49", false},
		{limits, "amount=300", "2.13", true},
	} {
		a := newPusher(t, c.spec)
		a.send("long&" + c.signal)
		a.expectHeld(c.held)
		if got := a.LastTick().Facts.Cut; got != c.cut {
			t.Errorf("%+v: got cut %t", c, got)
		}
	}
}

// commands returns what sends a control command, and then a resume, between two ticks.
func commands(v controlcmd.Name) func(*pusher) {
	return func(a *pusher) {
		request(a.Agent, a.data, command.Request{Control: v})
		request(a.Agent, a.data, command.Request{Control: controlcmd.Resume})
	}
}

func TestWaitingLongBuysAtItsPriceUnlessItHasEnded(t *testing.T) {
	t.Parallel()
	wait := func(d time.Duration) func(*pusher) { return func(a *pusher) { a.Clock.Advance(d) } }
	send := func(signal string) func(*pusher) { return func(a *pusher) { a.push("want=" + signal) } }
	price := func(p string) func(*pusher) { return func(a *pusher) { a.Price = agenttest.At(p) } }
	for name, c := range map[string]struct {
		meanwhile func(*pusher)
		ended     reason.Code
		held      string
	}{
		"a cent too high": {price("99.01"), "", "1"},
		"no price":        {price(""), "", "1"},
		"a keep":          {send("keep"), "", "1"},
		"a crash":         {func(a *pusher) { a.Restart() }, "", "1"},
		"59 minutes":      {wait(59 * time.Minute), "", "1"},
		"an hour":         {wait(time.Hour - time.Second), reason.LongExpired, "0"},
		"a flat":          {send("flat"), reason.LongWithdrawn, "0"},
		"a lower long":    {send("long&below=90"), "", "0"},
		"a denied long":   {send("long&amount=1"), reason.BelowMinimum, "0"},
		"its stop":        {price("98"), reason.FellThroughStop, "0"},
		"a pause":         {commands(controlcmd.Pause), reason.AgentStopped, "0"},
		"a flatten":       {commands(controlcmd.Flatten), reason.AgentStopped, "0"},
		"a deletion":      {func(a *pusher) { a.Lease.Command.Flatten = true }, reason.AgentStopped, "0"},
		"a restore": {func(a *pusher) {
			a.Restored = true
			a.Restart()
		}, reason.LedgerRestored, "0"},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPusher(t)
			a.send("long&below=99&valid=1h&stop=98&amount=100")
			c.meanwhile(a)
			a.Tick(1)
			a.expectHeld("0")
			if got := a.LastTick().Facts.Long; got.Ended != c.ended {
				t.Errorf("want the end %q, got %+v", c.ended, got)
			}
			a.Lease.Command.Flatten = false
			a.tickAt("99")
			a.expectHeld(c.held)
			a.tickAt("97.5") // its stop sells, and the long does not buy again
			a.tickAt("99")
			a.Tick(3)
			a.expectHeld("0")
		})
	}
}

func TestWaitingLongIsDeniedWithAPosition(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long")
	a.send("long&below=90&target=95") // that target would sell at once
	a.Tick(1)
	a.expectHeld("4")
	a.tickAt("90")
	a.Tick(3)
	a.expectHeld("0")
}

func TestWaitingLongOutlastsABlock(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long&below=99")
	a.Lease.Command.ReduceOnly = true
	a.tickAt("99")
	a.expectHeld("0")
	a.Lease.Command.ReduceOnly = false
	a.Tick(1)
	a.expectHeld("4")
}

func TestBuyThatDidNotReachTheVenueKeepsItsAmountAndPrice(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.venue.answer = venue.OrderStatus{Result: core.Rejected, Transient: true}
	a.send("long&below=100&amount=50")
	a.venue.answer.Result = ""
	a.tickAt("101")
	a.Tick(4)
	a.expectHeld("0")
	a.tickAt("100")
	a.expectHeld("0.49")
}

func TestWaitingLongAsksForApprovalAtItsPrice(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		meanwhile func(*pusher)
		held      string
	}{
		"approved":        {func(*pusher) {}, "1"},
		"above its price": {func(a *pusher) { a.tickAt("99.01") }, "0"},
		"expired":         {func(a *pusher) { a.Clock.Advance(time.Minute) }, "0"},
		"a newer long":    {func(a *pusher) { a.send("long") }, "0"},
		"denied": {func(a *pusher) {
			request(a.Agent, a.data, command.Request{Deny: waitingID(a.Agent)})
			a.Tick(1)
			if got := a.LastTick().Facts.Long.Ended; got != reason.ApprovalDenied {
				a.T.Errorf("want the denial to end the long, got %q", got)
			}
		}, "0"},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPusher(t, withApproval)
			a.send("long&below=99&valid=1m&amount=100")
			early := waitingID(a.Agent)
			a.tickAt("99")
			id := waitingID(a.Agent)
			if early != "" || id == "" || a.Holding() {
				t.Fatalf("want a request only at the price, got %q and then %q", early, id)
			}
			c.meanwhile(a)
			request(a.Agent, a.data, command.Request{Approve: id})
			a.Tick(1)
			a.expectHeld(c.held)
		})
	}
}

func TestLongWithAPriceWithdrawsABuyThatAwaitsApproval(t *testing.T) {
	t.Parallel()
	a := newPusher(t, withApproval)
	a.send("long")
	id := waitingID(a.Agent)
	a.send("long&below=99")
	request(a.Agent, a.data, command.Request{Approve: id})
	a.Tick(1)
	a.expectHeld("0")
}

func TestRequestOutlastsARepeatedLongThatStillWantsTheBuy(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		below, price string
		kept         bool
	}{{"101", "102", true}, {"100", "100", true}, {"99.99", "100", false}} {
		long := core.Proposal{Want: core.Long, Below: 101 * fixed.One, ValidMS: 3_600_000}
		a := newAsking(t, long)
		a.strategy.next = long
		a.strategy.next.Below = fixed.MustParse(c.below)
		a.Price = agenttest.At(c.price)
		a.Tick(2)
		if kept := waitingID(a.Agent) == a.id; kept != c.kept {
			t.Errorf("%+v: got kept %t", c, kept)
		}
	}
}

func TestPauseEndsALongWhoseBuyDidNotReachTheVenue(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.venue.answer = venue.OrderStatus{Result: core.Rejected, Transient: true}
	a.send("long&below=100")
	a.venue.answer.Result = ""
	commands(controlcmd.Pause)(a)
	a.Tick(5)
	a.expectHeld("0")
}

func TestSenderOfProposalsSeesAFreshPriceBetweenHourlyTicks(t *testing.T) {
	t.Parallel()
	a := newPusher(t, "tick: {interval: 1h}", "risk: {stopCheckInterval: 5s}")
	records := len(a.Records())
	a.Price = agenttest.At("103")
	a.Idle(10 * time.Second)
	if got := a.Server.Status().Price.Value; got != "103" || len(a.Records()) != records {
		t.Errorf("want the price 103 and %d records, got %s and %d", records, got, len(a.Records()))
	}
}

func TestPriceInAResponseWithdrawsARequestThatHadNone(t *testing.T) {
	t.Parallel()
	a := newAsking(t, core.Proposal{Want: core.Long, Size: fixed.One / 2})
	a.strategy.next = core.Proposal{Want: core.Long, Below: 90 * fixed.One, ValidMS: 60_000}
	a.Tick(1)
	qty := a.LastTick().Facts.BuyQty
	if id := waitingID(a.Agent); id != "" || qty != fixed.One {
		t.Errorf("want no request, and a buy that is sized afresh, got %q and %s", id, qty)
	}
}

func TestWaitingLongEndsAtAStartThatMayLackRecordsOrHasAnotherStrategy(t *testing.T) {
	t.Parallel()
	replaceInbox := func(a *pusher, with string) {
		a.Stop()
		a.Spec = strings.Replace(a.Spec, withInbox, with, 1)
		a.Inbox = nil
	}
	for name, c := range map[string]struct {
		stop  func(*pusher)
		ended reason.Code
		held  string
	}{
		"another setting": {func(a *pusher) {
			a.Stop()
			a.Spec += "risk: {cooldownTicks: 1}\n"
		}, "", "4"},
		"a backup": {func(a *pusher) {
			backup, _ := backedUp(a.Agent)
			a.send("flat")
			a.Stop()
			a.Dir = restore(a.Agent, backup)
		}, reason.LedgerRestored, "0"},
		"a service": {func(a *pusher) {
			replaceInbox(a, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1'}}\n")
			a.Strategy = &once{asked: true, next: core.Keep}
		}, reason.StrategyChanged, "0"},
		"the built-in signal": {func(a *pusher) { replaceInbox(a, "") }, reason.StrategyChanged, "0"},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPusher(t)
			a.send("long&below=99")
			c.stop(a)
			a.Start()
			a.Tick(1)
			if got := a.LastTick().Facts.Long; got == nil || got.Ended != c.ended {
				t.Errorf("want the end %q, got %+v", c.ended, got)
			}
			a.Clock.Advance(time.Minute)
			a.tickAt("99")
			a.expectHeld(c.held)
		})
	}
}
