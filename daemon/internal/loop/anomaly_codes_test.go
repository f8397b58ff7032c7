package loop_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/shadow"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// lab is an agent in which everything can fail for a tick. Its venue holds nothing of anybody else.
type lab struct {
	*agenttest.Agent
	// do answers an order instead of the market. account changes the balances. quotes changes what
	// the sources say. All are nil for no fault. silent: the venue does not answer questions.
	do      func(*agenttest.Market, venue.Order) venue.OrderStatus
	account func(*core.Account)
	quotes  func([]guard.Quote)
	silent  bool
	skew    time.Duration // of the wall clock
	slow    time.Duration // what the sources take
	// failedQueries is how many of the next queries fail. cancels: a cancel reaches the market.
	failedQueries int
	cancels       bool
	engines       [contract.Count]*faultyEngine
}

// faulty is the market with the lab's faults.
type faulty struct {
	*agenttest.Market
	lab *lab
}

func (f *faulty) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if f.lab.do != nil {
		return f.lab.do(f.Market, o)
	}
	return f.Market.Do(ctx, o)
}

func (f *faulty) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if f.lab.failedQueries--; f.lab.silent || f.lab.failedQueries >= 0 {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: "no answer"}
	}
	return f.Market.Query(ctx, o)
}

func (f *faulty) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	if f.lab.cancels {
		return f.Market.Cancel(ctx, o)
	}
	return f.Query(ctx, o)
}

func (f *faulty) Account(ctx context.Context) core.Account {
	a := f.Market.Account(ctx)
	if f.lab.account != nil {
		f.lab.account(&a)
	}
	return a
}

// faultyEngine fails a step, or changes its outputs.
type faultyEngine struct {
	tau.Engine
	fails  error
	change func(out []uint64)
}

func (e *faultyEngine) Step(ctx context.Context, in, out []uint64) error {
	if e.fails != nil {
		return e.fails
	}
	err := e.Engine.Step(ctx, in, out)
	if e.change != nil {
		e.change(out)
	}
	return err
}

func newLab(t *testing.T, edit ...string) *lab {
	l := &lab{Agent: agenttest.New(t, edit...)}
	l.useOwnMarket()
	l.start()
	return l
}

func (l *lab) useOwnMarket() {
	m := l.UseMarket(paper.Config{})
	m.Foreign = 0
	m.Venue = paper.New(paper.Config{Now: func() time.Time { return l.Time.Wall() }}, 0, fixed.MustParse("1000"))
}

func (l *lab) start() {
	l.T.Helper()
	l.Engines = func(_ *config.Config, set [contract.Count]core.Spec, _ *core.State) (*engine.Set, error) {
		var engines [contract.Count]tau.Engine
		for i, spec := range set {
			embedded, err := tau.NewEmbedded(spec.Name, []byte(spec.Text))
			l.Must(err)
			l.engines[i] = &faultyEngine{Engine: embedded}
			engines[i] = l.engines[i]
		}
		return engine.New(engines)
	}
	l.Start()
	l.Loop.Executor.Venue = &faulty{l.Market, l}
	wall := l.Loop.Clock.Wall
	gather := l.Loop.Gather
	l.Loop.Clock.Wall = func() time.Time { return wall().Add(l.skew) }
	l.Loop.Gather = func(ctx context.Context, tick uint64, ms int64) []guard.Quote {
		l.Clock.Advance(l.slow)
		quotes := gather(ctx, tick, ms)
		if l.quotes != nil {
			l.quotes(quotes)
		}
		return quotes
	}
}

// heal ends all faults. A wall clock that was set stays set.
func (l *lab) heal() {
	l.do = nil
	l.account = nil
	l.quotes = nil
	l.silent = false
	l.slow = 0
	l.Lease.TimeLeft = time.Hour
	l.Disk.Full = false
	l.Price = agenttest.At("100")
	for _, e := range l.engines {
		e.fails = nil
		e.change = nil
	}
}

// step runs a tick and returns its record.
func (l *lab) step() core.Tick {
	l.T.Helper()
	l.Tick(1)
	return *l.LastTick()
}

// flip inverts one output of a monitor.
func (l *lab) flip(id contract.ID) { l.engines[id].change = func(out []uint64) { out[0] ^= 1 } }

func bought(t core.Tick) bool { return t.Act != nil && t.Act.Side == core.Buy }

func sold(t core.Tick) bool { return t.Act != nil && t.Act.Side == core.Sell }

func has(t core.Tick, c core.AnomalyCode) bool {
	return slices.ContainsFunc(t.Anomalies, func(a core.Anomaly) bool { return a.Code == c })
}

// injection says how to cause an anomaly: what is done to a lab before a tick.
type injection struct {
	name   string
	code   core.AnomalyCode
	inject func(*lab)
	// late: the fault is found after the tick, and the next tick takes it up.
	late bool
	// held: the fault needs a position.
	held bool
	// edit holds fragments that are merged into the spec.
	edit []string
}

// impatient makes a quorum expire before the next tick.
var impatient = []string{"oracle: {maxAge: 500ms}"}

// faults happen at a tick.
var faults = []injection{
	{
		name:   "no price",
		code:   core.OracleStale,
		held:   true,
		edit:   impatient,
		inject: func(l *lab) { l.Price = agenttest.At("") },
	},
	{
		name: "two of three sources away from each other",
		code: core.OracleStale,
		held: true,
		edit: impatient,
		inject: func(l *lab) {
			l.quotes = func(q []guard.Quote) {
				q[0].Price = fixed.MustParse("90")
				q[1].Price = fixed.MustParse("110")
			}
		},
	},
	{
		name:   "an amount beyond what a Value holds",
		code:   core.GuardError,
		inject: func(l *lab) { l.Price = agenttest.At("9223372036.5") },
	},
	{
		name:   "an engine that is gone",
		code:   core.NoVerdict,
		inject: func(l *lab) { l.engines[contract.Kernel].fails = errors.New("gone") },
	},
	{name: "a monitor that is gone", code: core.NoVerdict,
		inject: func(l *lab) { l.engines[contract.LivenessMonitor].fails = errors.New("gone") }},
	{name: "two engines", code: core.EngineDisagreement,
		inject: func(l *lab) { l.engines[contract.Kernel].fails = &shadow.DisagreementError{} }},
	{name: "a witness", code: core.WitnessDisagreement, inject: func(l *lab) { l.flip(contract.CooldownCrossCheck) }},
	{name: "an invariant", code: core.InvariantBroken, inject: func(l *lab) { l.flip(contract.InvariantMonitor) }},
	{name: "a stall", code: core.Stalled, inject: func(l *lab) { l.flip(contract.LivenessMonitor) }},
	{name: "half of the position is gone", code: core.BalanceLow, held: true,
		inject: func(l *lab) { l.account = func(a *core.Account) { a.Base /= 2 } }},
	{
		name:   "a bit that turned",
		code:   core.LedgerDamaged,
		inject: func(l *lab) { l.Loop.Damage() <- errors.New("a bit is another") },
	},
	{name: "a loss", code: core.RiskHalted, held: true, inject: func(l *lab) { l.Price = agenttest.At("90") },
		edit: []string{"risk: {maxDrawdownBps: 50}"}},
}

// warnings are faults that are no anomalies.
var warnings = []injection{
	{name: "a move beyond the limit", code: core.PriceMove, inject: func(l *lab) { l.Price = agenttest.At("104") },
		edit: []string{"oracle: {maxMoveBps: 300}"}},
	{name: "the venue's clock", code: core.ClockSkew, edit: []string{"oracle: {maxSkew: 2s}"}, inject: func(l *lab) {
		l.account = func(a *core.Account) {
			a.Asked = l.Time.Wall().UnixMilli()
			a.Received = a.Asked
			a.Server = a.Asked + 60_000
		}
	}},
	{name: "no balances", code: core.VenueUnreachable,
		inject: func(l *lab) { l.account = func(a *core.Account) { *a = core.Account{Err: "no route"} } }},
	{name: "a clock that was set", code: core.ClockStep, inject: func(l *lab) { l.skew = time.Minute }},
	{name: "slow sources", code: core.TickOverrun, late: true, inject: func(l *lab) { l.slow = 5 * time.Second }},
	{name: "a full disk", code: core.DiskLow, inject: func(l *lab) { l.Disk.Full = true }},
}

// orderFaults happen to the buy at the third tick.
var orderFaults = []injection{
	{
		name:   "refused",
		code:   core.OrderRejected,
		inject: func(l *lab) { l.answers(venue.OrderStatus{Result: core.Rejected, Reason: "no"}) },
	},
	{
		name:   "too small for the venue",
		code:   core.OrderRejected,
		inject: func(l *lab) { l.answers(venue.OrderStatus{Result: core.Dust}) },
	},
	{
		name: "a venue that does not find what it was just given",
		code: core.OrderAmbiguous,
		edit: impatient,
		inject: func(l *lab) {
			l.do = func(m *agenttest.Market, o venue.Order) venue.OrderStatus {
				m.Do(context.Background(), o)
				return venue.OrderStatus{Result: core.NotFound}
			}
			l.silent = true
		},
	},
	{name: "no reply, and it was executed", code: core.OrderAmbiguous, edit: impatient, inject: func(l *lab) {
		l.do = func(m *agenttest.Market, o venue.Order) venue.OrderStatus {
			m.Do(context.Background(), o)
			return venue.OrderStatus{Result: core.Ambiguous, Reason: "no reply"}
		}
		l.silent = true
	}},
	{name: "no reply, and it never came", code: core.OrderAmbiguous, edit: impatient, inject: func(l *lab) {
		l.answers(venue.OrderStatus{Result: core.Ambiguous, Reason: "no reply"})
		l.silent = true
	}},
	{name: "an answer that there is none of", code: core.OrderAmbiguous, edit: impatient,
		inject: func(l *lab) { l.answers(venue.OrderStatus{Result: "maybe"}); l.silent = true }},
	{name: "beyond its limit", code: core.SlippageExceeded, inject: func(l *lab) {
		l.do = func(m *agenttest.Market, o venue.Order) venue.OrderStatus {
			a := m.Do(context.Background(), o)
			a.Fills[0].Price = o.Limit + 1
			return a
		}
	}},
	{name: "twice of what was ordered", code: core.SettlementMismatch, inject: func(l *lab) {
		l.do = func(m *agenttest.Market, o venue.Order) venue.OrderStatus {
			a := m.Do(context.Background(), o)
			o.ID += "again"
			a.Fills = append(a.Fills, m.Do(context.Background(), o).Fills...)
			return a
		}
	}},
	{
		name:   "an id that was used",
		code:   core.ReplayAlert,
		inject: func(l *lab) { l.answers(venue.OrderStatus{Result: core.Rejected, Reason: "duplicate", Replay: true}) },
	},
}

// answers lets the venue answer without doing anything.
func (l *lab) answers(a venue.OrderStatus) {
	l.do = func(*agenttest.Market, venue.Order) venue.OrderStatus { return a }
}

func TestEveryCodeHasItsFault(t *testing.T) {
	// In tests of their own.
	known := map[core.AnomalyCode]bool{core.PreTradeDenied: true, core.PositionGone: true, core.StopRejected: true}
	known[core.ResolutionContradicted] = true
	known[core.ChainReorganized] = true // TestReorganisationOfABookedOrderNeedsTheUser, in the simulation
	known[core.BidBelowFloor] = true    // TestWickOnTheVenueIsReportedAndNotSold
	known[core.PositionMismatch] = true // TestMissedSellIsAnAnomaly
	for _, f := range slices.Concat(faults, warnings, orderFaults) {
		known[f.code] = true
	}
	for _, c := range core.Codes() {
		if !known[c] {
			t.Errorf("no fault leads to %s", c)
		}
	}
}

// TestAnomalyAtATickThatHoldsAPosition: the failure echo is set at ticks n+1 and n+2, and the
// exit is ordered by n+1. The quarantine has the anomaly's reason, and ends as it must.
func TestAnomalyAtATickThatHoldsAPosition(t *testing.T) {
	for _, f := range faults {
		t.Run(string(f.code)+"/"+f.name, func(t *testing.T) {
			l := newLab(t, f.edit...)
			l.Tick(3)
			if l.State().Position.Qty == 0 {
				t.Fatal("no position to begin with")
			}
			f.inject(l)
			n := l.step()
			l.heal()
			n1 := l.step()
			n2 := l.step()
			l.check(f.code, n, n1, n2)
			if !sold(n) && !sold(n1) {
				t.Errorf("no exit by n+1: %+v %+v", n.Act, n1.Act)
			}
			l.recovers(f.code)
		})
	}
}

// TestAnomalyAtATickThatWouldBuy: the tick does not buy.
func TestAnomalyAtATickThatWouldBuy(t *testing.T) {
	for _, f := range faults {
		if f.held {
			continue
		}
		t.Run(string(f.code)+"/"+f.name, func(t *testing.T) {
			l := newLab(t, f.edit...)
			l.Tick(2)
			f.inject(l)
			n := l.step()
			if len(l.Market.Sent) != 0 {
				t.Fatalf("%+v left", l.Market.Sent)
			}
			l.heal()
			n1 := l.step()
			n2 := l.step()
			l.check(f.code, n, n1, n2)
			l.recovers(f.code)
		})
	}
}

func TestWarningBlocksOneBuyAndSellsNothing(t *testing.T) {
	for _, f := range warnings {
		t.Run(string(f.code), func(t *testing.T) {
			l := newLab(t, f.edit...)
			l.Tick(2)
			f.inject(l)
			n := l.faultFreeTicks(1)
			if len(l.Market.Sent) != 0 {
				t.Fatalf("%+v left", l.Market.Sent)
			}
			if l.heal(); f.late {
				n = l.step()
			}
			if w := n.Facts.Warnings; len(w) != 1 || w[0].Code != f.code {
				t.Fatalf("expected the warning, found %v", w)
			}

			l = holding(t, f.edit...)
			f.inject(l)
			if tick := l.faultFreeTicks(20); tick.Position != fixed.One || len(l.Market.Sent) != 1 {
				t.Fatalf("expected the position to be kept, found the orders %+v", l.Market.Sent)
			}
			l.CheckReplay()
		})
	}
}

// TestOrderThatFails: the tick after the order takes the anomaly up. Here that is tick n.
func TestOrderThatFails(t *testing.T) {
	for _, f := range orderFaults {
		t.Run(string(f.code)+"/"+f.name, func(t *testing.T) {
			l := newLab(t, f.edit...)
			l.Tick(2)
			f.inject(l)
			if buy := l.step(); !bought(buy) {
				t.Fatalf("no buy: %+v", buy)
			}
			if f.code == core.OrderAmbiguous {
				l.faultFreeTicks(3) // until the order has expired, and a quorum would have
			}
			n := l.step()
			n1 := l.step()
			n2 := l.step()
			l.check(f.code, n, n1, n2)
			if f.code == core.OrderAmbiguous {
				if l.State().Open == nil || len(l.Market.Sent) > 1 {
					t.Fatalf("open %+v, sent %+v", l.State().Open, l.Market.Sent)
				}
			}
			held := l.Market.Held() > 0
			l.heal()
			for n := 0; held && l.Market.Held() > 0; n++ {
				if n > 4 {
					t.Fatalf("what was bought is not sold: %+v", l.LastTick())
				}
				l.step()
			}
			l.recovers(f.code)
		})
	}
}

// TestOnlyAWholePositionIsGivenUp: a part that is too small for the venue is sold with the rest.
func TestOnlyAWholePositionIsGivenUp(t *testing.T) {
	l := newLab(t)
	l.Tick(3)
	held := l.State().Position
	realized := l.State().RealizedPnL
	l.answers(venue.OrderStatus{Result: core.Dust, Reason: "too small"})
	l.account = func(a *core.Account) { a.Base /= 2 }
	for !sold(l.step()) {
	}
	held.Missing = core.Shortfall{Qty: held.Qty / 2, Price: held.Entry}
	if l.State().Position != held || !has(l.step(), core.OrderRejected) {
		t.Fatalf("a half was refused: expected %+v and an anomaly, found %+v, %v",
			held, l.State().Position, l.LastTick().Anomalies)
	}
	l.account = nil
	l.step()
	s := *l.State()
	if s.Position.Qty != 0 || s.RealizedPnL != realized-held.Cost || has(l.step(), core.OrderRejected) {
		t.Fatalf("all of it was left: expected a loss of %s and no anomaly, found %+v", held.Cost, s)
	}
	l.heal()
	l.CheckReplay()
}

func TestPreTradeCheckDenials(t *testing.T) {
	l := newLab(t)
	l.Crash()
	// A configuration file with such a limit is refused, so the pre-trade check is a backstop.
	l.Edit = func(c *config.Config) { c.Params.Risk.MaxPositionQty = fixed.MustParse("0.5") }
	l.start()
	l.Tick(2)
	n := l.step()
	n1 := l.step()
	n2 := l.step()
	l.check(core.PreTradeDenied, n, n1, n2)
	if len(l.Market.Sent) != 0 || n.Denied != reason.OrderTooLarge {
		t.Fatalf("%q %+v", n.Denied, l.Market.Sent)
	}
	// Only another configuration helps.
	l.Crash()
	l.Edit = nil
	l.start()
	l.recovers(core.PreTradeDenied)
}

// check checks what must hold at ticks n, n+1 and n+2 of every anomaly.
func (l *lab) check(c core.AnomalyCode, n, n1, n2 core.Tick) {
	l.T.Helper()
	q := l.State().Quarantine
	if !has(n, c) || !n.Quarantine.Active || n.Quarantine.Reason != c || n.Quarantine.Manual != c.AlwaysManual() ||
		!q.Active || q.Reason != c {
		l.T.Fatalf("expected a quarantine for %s (manual %t), found %+v, then %+v, anomalies %v",
			c, c.AlwaysManual(), n.Quarantine, q, n.Anomalies)
	}
	if bought(n) || bought(n1) || bought(n2) {
		l.T.Fatalf("a buy: %+v %+v %+v", n.Act, n1.Act, n2.Act)
	}
	for i, t := range []core.Tick{n1, n2} {
		if t.NoVerdict == "" && t.In[4] != '1' || !t.Facts.Echo {
			l.T.Errorf("f is not set at n+%d: %q %+v", i+1, t.In, t.Facts)
		}
	}
}

// recovers checks that the quarantine ends: after clean ticks, or with the acknowledgement of its
// incident and not before. Then the agent must trade again.
func (l *lab) recovers(c core.AnomalyCode) {
	l.T.Helper()
	for n := 0; n < 20 && l.State().Quarantine.Active; n++ {
		if t := l.step(); t.Quarantine.Active && bought(t) {
			l.T.Fatalf("a buy in quarantine: %+v", t)
		}
	}
	if q := l.State().Quarantine; q.Active != c.AlwaysManual() {
		l.T.Fatalf("after 20 ticks in which all was well: %+v, %v", q, l.LastTick().Anomalies)
	}
	l.Lease.Resume(l.State().Quarantine.Incident)
	for n := 0; ; n++ {
		t := l.step()
		if l.State().Quarantine.Active {
			l.T.Fatalf("not released: %+v %v", l.State().Quarantine, t.Anomalies)
		}
		if bought(t) {
			return
		}
		if n > 10 {
			l.T.Fatalf("no trade after it: %+v", t)
		}
	}
}
