package loop_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// denyingAgent is an agent whose venue can lose an order's response and deny every query.
type denyingAgent struct {
	*agenttest.Agent
	venue *denyingVenue
	data  string
}

type denyingVenue struct {
	*agenttest.Market
	// loses is the side of the next order whose response is lost. executes is whether it arrives.
	loses            core.Side
	executes, denies bool
	// pending is true if every query finds the order open.
	pending bool
}

func (v *denyingVenue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if o.Side != v.loses {
		return v.Market.Do(ctx, o)
	}
	v.loses = ""
	v.denies = true
	if v.executes {
		v.Market.Do(ctx, o)
	}
	return venue.OrderStatus{Result: core.Ambiguous, Reason: "status 520"}
}

func (v *denyingVenue) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if v.pending {
		return venue.OrderStatus{Result: core.Pending}
	}
	if v.denies {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: "Permission\ndenied\x1b" + strings.Repeat("x", 1000)}
	}
	return v.Market.Query(ctx, o)
}

func (v *denyingVenue) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	if v.denies {
		return v.Query(ctx, o)
	}
	return v.Market.Cancel(ctx, o)
}

func newDenyingAgent(t *testing.T, spec ...string) *denyingAgent {
	a := &denyingAgent{Agent: agenttest.New(t, spec...), data: t.TempDir()}
	a.venue = &denyingVenue{Market: a.UseMarket(paper.Config{})}
	a.UseVenue(a.venue)
	var err error
	a.Local, err = command.Open(a.data)
	a.Must(err)
	return a
}

// loseOrder returns an agent that has waited for the status of an order for many ticks.
func loseOrder(t *testing.T, side core.Side, executes bool) (a *denyingAgent, id string) {
	a = newDenyingAgent(t)
	a.venue.loses = side
	a.venue.executes = executes
	a.Start()
	a.Until("a lost response", 10, func() bool { return a.venue.denies })
	a.Tick(20)
	return a, a.State().Open.ID
}

// request submits a manual request, ticks once, and checks the response.
func (a *denyingAgent) request(r command.Request, done bool, text string) {
	a.T.Helper()
	submitted, err := command.Submit(a.data, r)
	a.Must(err)
	a.Tick(1)
	ctx, cancel := context.WithCancel(a.T.Context())
	cancel() // the response is due by the end of the tick
	if got, err := submitted.Wait(ctx); err != nil || got.Done != done || !strings.Contains(got.Text, text) {
		a.T.Fatalf("%+v: want done %t and %q, got %+v, %v", r, done, text, got, err)
	}
}

func stated(id, qty, price string) command.Request {
	return command.Request{
		Resolve: core.Resolution{
			ID:    id,
			By:    "ada",
			Total: core.Fill{Qty: fixed.MustParse(qty), Price: fixed.MustParse(price)},
		},
	}
}

func TestOrderOfUnknownStatusIsShownAndNoFlattenSucceeds(t *testing.T) {
	a, id := loseOrder(t, core.Buy, true)
	a.Restart()
	a.Acknowledge()
	a.Tick(10)
	r := a.Report(v1alpha1.PhaseRunning)
	o := r.UnresolvedOrder
	if o == nil || o.ID != id || o.Side != "buy" || !strings.HasPrefix(o.LastError, "Permission denied x") ||
		len(o.LastError) > 160 {
		t.Fatalf("want the buy %s with the venue's last error in one short line, got %+v", id, o)
	}
	if age := a.Clock.Now().Sub(o.Since.Time).Seconds(); age != 30 {
		t.Errorf("want an age of 30 s across the restart, got %v", age)
	}
	if r.KnownQuantity() != v1alpha1.QuantityUnknown || r.Healthy || !r.Quarantine.Active {
		t.Errorf("want an unknown position and a quarantine even after a release, got %+v", r)
	}
	if !strings.Contains(r.Decision, id) || !strings.Contains(r.Decision, "Permission denied") {
		t.Errorf("want the order and the error in the decision, got %q", r.Decision)
	}
	a.request(command.Request{Control: controlcmd.Flatten}, false, "the position is unknown")
	a.venue.denies = false
	a.Until("the exit", 5, a.Flat)
	a.request(command.Request{Control: controlcmd.Flatten}, true, "nothing is held")
	a.CheckReplay()
}

func TestOrderThatTheVenueSettlesNeedsNoRelease(t *testing.T) {
	a, _ := loseOrder(t, core.Buy, true)
	a.CheckQuarantine(core.OrderAmbiguous)
	a.venue.denies = false
	a.Until("the end of the quarantine", 10, func() bool { return !a.State().Quarantine.Active })
	a.Market.CheckBooks()
}

func TestUserResolvesAnOrderOnceAndTheExitFollows(t *testing.T) {
	a, id := loseOrder(t, core.Buy, true)
	a.request(stated("other", "1", "100"), false, "expected order "+id)
	a.request(stated(id, "2", "100"), false, "quantity must be")
	a.request(stated(id, "1", "100"), true, "is resolved")
	a.Until("the exit", 3, a.Flat)
	a.Restart()
	a.request(stated(id, "1", "100"), true, "already resolved by ada")
	a.request(stated(id, "0", "0"), false, "already resolved by ada")
	byUser := slices.DeleteFunc(a.Outcomes(), func(o core.Outcome) bool { return o.Resolution == nil })
	if len(byUser) != 1 || byUser[0].ID != id || byUser[0].Resolution.By != "ada" {
		t.Errorf("want one outcome of %s by ada, got %+v", id, byUser)
	}
	a.venue.denies = false
	a.Until("the venue's confirmation", 200, func() bool { return a.State().Resolved[0].Verified })
	if slices.Contains(a.Anomalies(0), core.ResolutionContradicted) {
		t.Error("want no contradiction of a true statement")
	}
	a.CheckReplay()
}

func TestOrderThatMayStillArriveCannotBeResolved(t *testing.T) {
	a := newDenyingAgent(t)
	a.venue.loses = core.Buy
	a.Start()
	a.Until("a lost response", 10, func() bool { return a.venue.denies })
	a.request(stated(a.State().Open.ID, "0", "0"), false, "may still accept")
}

// After a crash, the fallback exit is unresolved too, and would block the exit just the same.
func TestResolvingALostSellAndTheFallbackExitUnblocksTheExit(t *testing.T) {
	a, id := loseOrder(t, core.Sell, false)
	a.Restart()
	a.Tick(10)
	a.request(stated(id, "0", "0"), true, "not executed")
	fallback := a.Report(v1alpha1.PhaseRunning).UnresolvedOrder
	if fallback == nil || fallback.ID != a.State().Fallback.ID || !a.Holding() {
		t.Fatalf("want the fallback exit unresolved and nothing sold, got %+v", fallback)
	}
	a.request(stated(fallback.ID, "0", "0"), true, "not executed")
	if !a.Flat() {
		t.Errorf("want the exit at the same tick, got %+v", a.LastTick())
	}
	a.Market.CheckBooks()
	a.CheckReplay()
}

func TestVenueThatContradictsTheUserNeedsAManualRelease(t *testing.T) {
	a, id := loseOrder(t, core.Buy, true)
	a.Lease.Command.ReduceOnly = true
	a.request(stated(id, "1", "95"), true, "is resolved")
	a.Tick(10)
	a.Restart()
	a.venue.denies = false
	a.UntilAnomaly(core.ResolutionContradicted, 2)
	a.Tick(100)
	a.CheckQuarantine(core.ResolutionContradicted)
	if r := a.Report(v1alpha1.PhaseRunning); r.Healthy || !a.LastTick().Healthy {
		t.Errorf("want clean ticks, but no healthy report before the release, got %+v", r)
	}
	a.Acknowledge()
	a.Tick(1)
	if r := a.Report(v1alpha1.PhaseRunning); !r.Healthy {
		t.Errorf("want a healthy report after the release, got %+v", r)
	}
	a.CheckReplay()
}

func TestOrderThatTheVenueReportsCannotBeResolved(t *testing.T) {
	a, id := loseOrder(t, core.Buy, false)
	a.venue.pending = true
	a.request(stated(id, "0", "0"), false, "the venue reports the order as pending")
}

// The account holds foreign coins, which a false buy would sell.
func TestStatementNeitherInventsNorHidesCoins(t *testing.T) {
	a, id := loseOrder(t, core.Buy, false)
	a.request(stated(id, "1", "100"), false, "leaves a position of 0")
	a, id = loseOrder(t, core.Buy, true)
	a.request(stated(id, "0", "0"), false, "leaves a position of 1")
}

// The sell was filled at 100.
func TestVenuesReportReplacesAStatementInTheBooks(t *testing.T) {
	for price, booked := range map[string]string{"109": "1000", "99.9": "999.9"} {
		a, id := loseOrder(t, core.Sell, true)
		a.Lease.Command.ReduceOnly = true
		a.request(stated(id, "1", price), true, "is resolved")
		if cash := a.State().Cash; cash.String() != booked {
			t.Errorf("stated at %s: want cash of %s, got %s", price, booked, cash)
		}
		a.venue.denies = false
		a.Until("the venue's report", 70, func() bool { return a.State().Resolved[0].Verified })
		a.Tick(70)
		if s := a.State(); s.Cash != 1000*fixed.One || s.RealizedPnL != 0 {
			t.Errorf("stated at %s: want the venue's cash of 1000 and no PnL, got %s and %s",
				price, s.Cash, s.RealizedPnL)
		}
		a.CheckReplay()
	}
}

// alwaysLong is a strategy that remembers the tick of its last request.
type alwaysLong struct{ asked uint64 }

func (*alwaysLong) WantsHistory() bool { return false }

func (s *alwaysLong) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	s.asked = q.Tick
	return core.Proposal{Want: core.Long}
}

const withStrategy = "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}"

func TestUserResolvesAStopWhoseStatusCannotBeRead(t *testing.T) {
	begin := func(t *testing.T) (*denyingAgent, string) {
		a := newDenyingAgent(t, withStrategy, "risk: {stopLossBps: 200, exchangeStop: true}")
		a.Strategy = &alwaysLong{}
		a.Start()
		a.Until("a working stop", 10, a.State().Protected)
		if r := a.Report(v1alpha1.PhaseRunning); r.KnownQuantity() != "1" {
			t.Fatalf("want a known position while the stop works, got %+v", r)
		}
		id := a.State().Open.ID
		a.Tick(10)
		a.request(stated(id, "0", "0"), false, "no order has an unknown status")
		a.venue.denies = true
		a.Tick(10)
		r := a.Report(v1alpha1.PhaseRunning)
		if r.UnresolvedOrder == nil || r.UnresolvedOrder.ID != id || r.Quarantine.Active {
			t.Fatalf("want the stop unresolved, without a quarantine, got %+v", r)
		}
		if stop := r.ExchangeStop; stop.State != "Unconfirmed" || stop.Due() {
			t.Errorf("want a stop that is Unconfirmed, and does not count as missing, got %+v", stop)
		}
		a.request(command.Request{Control: controlcmd.Flatten}, false, "the position is unknown")
		return a, id
	}
	t.Run("filled", func(t *testing.T) {
		a, id := begin(t)
		a.request(stated(id, "1", "97"), false, "expected a statement that leaves a position of 1")
		a.Market.SetPrice(97*fixed.One, 97*fixed.One)
		a.request(stated(id, "1", "97"), true, "the position is 0")
		a.venue.denies = false
		a.Until("the venue's report", 70, func() bool { return a.State().Resolved[0].Verified })
		a.Market.CheckBooks()
		a.CheckReplay()
	})
	t.Run("cancelled at the exchange", func(t *testing.T) {
		a, id := begin(t)
		a.Market.Cancel(t.Context(), a.Market.Sent[1])
		a.request(stated(id, "0", "0"), true, "not executed")
		a.Until("the exit", 2, a.Flat)
		a.Market.CheckBooks()
		a.CheckReplay()
	})
}

func TestNoStrategyIsAskedWhenAnExitIsCertain(t *testing.T) {
	for name, cause := range map[string]func(*agenttest.Agent){
		"a stop":       func(a *agenttest.Agent) { a.Price = agenttest.At("97") },
		"stale prices": func(a *agenttest.Agent) { a.Price = agenttest.At("") },
		"an anomaly":   func(a *agenttest.Agent) { a.Loop.Damage() <- errors.New("a bit is another") },
		"a flatten":    func(a *agenttest.Agent) { a.Lease.Command.Flatten = true },
	} {
		t.Run(name, func(t *testing.T) {
			a := agenttest.New(t, withStrategy, "risk: {stopLossBps: 200}", "oracle: {maxAgeHeld: 0s}")
			a.UseMarket(paper.Config{})
			s := &alwaysLong{}
			a.Strategy = s
			a.Start()
			a.Until("a position", 10, a.Holding)
			cause(a)
			a.Tick(1)
			if a.Holding() || s.asked == a.State().Tick {
				t.Errorf("want an exit without a request, got a position of %s and a request at tick %d",
					a.State().Position.Qty, s.asked)
			}
			a.CheckReplay()
		})
	}
}

func TestStrategyMissesNoBarBecauseOfAStop(t *testing.T) {
	a := agenttest.New(t, withStrategy, "risk: {stopLossBps: 200}")
	s := &keeper{}
	a.Strategy = &longOnce{keeper: s}
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Price = agenttest.At("97")
	a.Tick(3)
	if a.Holding() || len(s.asked) != int(a.State().Tick) {
		t.Fatalf("want an exit and %d requests, got a position of %s and %+v",
			a.State().Tick, a.State().Position.Qty, s.asked)
	}
	for i, q := range s.asked {
		if q.Tick != uint64(i+1) {
			t.Errorf("want tick %d in request %d, got %d", i+1, i+1, q.Tick)
		}
	}
}

// longOnce records its requests, and wants a position until it has had one.
type longOnce struct {
	*keeper
	held bool
}

func (s *longOnce) Ask(ctx context.Context, q *strategy.Request) core.Proposal {
	p := s.keeper.Ask(ctx, q)
	s.held = s.held || q.Position != nil
	if !s.held {
		p.Want = core.Long
	}
	return p
}

// If the stop still rests, it locks the coins that the exit must sell.
func TestResolvedStopIsCancelledAgainDuringAnExit(t *testing.T) {
	a := newDenyingAgent(t, withStrategy, "risk: {stopLossBps: 200, exchangeStop: true}")
	a.Strategy = &alwaysLong{}
	a.Market.Foreign = 0
	a.Market.Venue = paper.New(paper.Config{Now: a.Clock.Now}, 0, 1000*fixed.One)
	a.Start()
	a.Until("a working stop", 10, a.State().Protected)
	a.venue.denies = true
	a.Lease.Command.Flatten = true
	a.Tick(10)
	a.request(stated(a.State().Open.ID, "0", "0"), true, "not executed")
	a.venue.denies = false
	a.Until("the exit", 80, a.Flat)
}
