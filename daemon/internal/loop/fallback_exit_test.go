package loop_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestLedgerThatFailsAtAnyCommit checks that an order is on disk before it is submitted. It breaks
// the ledger at each commit of a run that trades. The failed record is missing on the disk, or
// complete, or torn. Whatever is held then is sold by the fallback exit, and the daemon halts.
// After a restart, at once or later, ledger and venue agree.
func TestLedgerThatFailsAtAnyCommit(t *testing.T) {
	// The exit's limit dates from the last recorded tick, and these prices fall by over 3 % in one.
	const spec = "risk: {emergencySlippageBps: 500}"
	whole := agenttest.New(t, spec)
	whole.Price = agenttest.Wave
	whole.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	whole.Start()
	booted := whole.Disk.Commits
	whole.Tick(16)
	whole.Crash()

	exits := 0
	flat := 0
	for at := booted + 1; at <= whole.Disk.Commits; at++ {
		if !tier.Runs(t, (at-booted)%3 == 1) {
			continue
		}
		for _, way := range []string{"lost", "kept", "torn"} {
			for _, later := range []time.Duration{0, 10 * time.Second} {
				when := fmt.Sprintf("commit %d %s, restarted %v later", at, way, later)
				r := agenttest.New(t, spec)
				r.Price = agenttest.Wave
				r.Disk = agenttest.Disk{FailAt: at, Kept: way == "kept"}
				m := r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
				r.Start()
				before := untilItFails(r, when)
				if before > 0 {
					exits++
				} else {
					flat++
				}
				r.Crash()
				if way == "torn" {
					r.TearTail()
				}
				sent := len(m.Sent)
				r.Clock.Advance(later)
				r.Disk = agenttest.Disk{}
				r.Start()
				r.Tick(1)
				for n := 0; r.Loop.Executor.Reconciling() != "" || r.State().Open != nil; n++ {
					if n > 5 {
						t.Fatalf("%s: still reconciling %s, open %+v",
							when, r.Loop.Executor.Reconciling(), r.State().Open)
					}
					if len(m.Sent) != sent {
						t.Fatalf("%s: %+v left before it was known what had left", when, m.Sent[sent:])
					}
					r.Tick(1)
				}
				r.Market.CheckBooks()
				if before > 0 && r.State().Position.Qty != 0 && len(m.Sent) == sent {
					t.Fatalf("%s: the ledger still holds %+v", when, r.State().Position)
				}
				r.Tick(15)
				r.CheckReplay()
				r.Crash()
			}
		}
	}
	if exits < 10 || flat < 10 {
		t.Fatalf("the test shows nothing: %d failures while holding, %d while flat", exits, flat)
	}
	t.Logf("%d failures while holding, %d while flat", exits, flat)
}

func TestLedgerThatFailsAtAnyCommitLong(t *testing.T) {
	tier.Long(t)
	TestLedgerThatFailsAtAnyCommit(t)
}

// untilItFails ticks until the ledger fails, and checks which orders left then. It returns what was
// held at that time.
func untilItFails(r *agenttest.Agent, when string) (held fixed.Value) {
	r.T.Helper()
	m := r.Market
	var failedAt int // orders before the tick in which it failed
	for n := 0; ; n++ {
		failedAt = len(m.Sent)
		err := r.TryTick(1)
		if err == nil {
			if n > 60 {
				r.T.Fatalf("%s: it never failed", when)
			}
			continue
		}
		var halt *loop.HaltError
		if !errors.As(err, &halt) || halt.Reason != "LedgerPoisoned" {
			r.T.Fatalf("%s: expected a halt, found %v", when, err)
		}
		if m.Held() != 0 {
			r.T.Fatalf("%s: %s is left: %v", when, m.Held(), err)
		}
		for _, o := range m.Sent[failedAt:] {
			if o.Reason == reason.LedgerFailed {
				held += o.Qty
			}
		}
		if spoken := strings.Contains(err.Error(), "the fallback exit"); spoken != (held > 0) {
			r.T.Fatalf("%s: %s was sold, and the halt says: %v", when, held, err)
		}
		if again := r.TryTick(1); again == nil || len(m.Sent) > failedAt+2 {
			r.T.Fatalf("%s: it went on: %v, %+v", when, again, m.Sent[failedAt:])
		}
		return held
	}
}

// holdingAgent returns an agent that holds a position, and whose ledger fails at the next commit.
func holdingAgent(t *testing.T) *agenttest.Agent {
	r := agenttest.New(t)
	r.UseMarket(paper.Config{})
	r.Start()
	r.Tick(3)
	if r.Market.Held() == 0 || r.State().Fallback == nil || r.State().Fallback.Seq == 0 {
		t.Fatalf("expected a position and an exit that is authorised, found %s and %+v",
			r.Market.Held(), r.State().Fallback)
	}
	r.Disk = agenttest.Disk{FailAt: 1}
	return r
}

// TestFallbackAuthorizedByAnExitIsSubmittedOnce: the ledger fails, and the fallback exit is filled in
// part. The ledger fails again when the next process records that. The outcome authorised another
// exit, and the third process must know of it in time.
func TestFallbackAuthorizedByAnExitIsSubmittedOnce(t *testing.T) {
	r := agenttest.New(t)
	m := r.UseMarket(paper.Config{Seed: 1, PartialBps: 10_000, Latency: 300 * time.Millisecond})
	r.Start()
	for m.Held() == 0 || r.State().Open != nil {
		r.Tick(1)
	}
	for process := range 2 {
		held := m.Held()
		r.Disk = agenttest.Disk{FailAt: 1}
		if err := r.TryTick(1); !ledgerFailed(err) || held == 0 {
			t.Fatalf("process %d: expected the ledger to fail while %s is held, found %v", process, held, err)
		}
		r.Crash()
		r.Disk = agenttest.Disk{}
		r.Start()
	}
	for range 40 {
		r.Tick(1)
		if r.State().Open == nil && r.Loop.Executor.Reconciling() == "" {
			r.Market.CheckBooks()
		}
	}
	r.Crash()
}

// filledWhenCancelled does not answer a question, and fills an order at its cancellation.
type filledWhenCancelled struct{ *agenttest.Market }

func (filledWhenCancelled) Query(context.Context, venue.Order) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Ambiguous, Reason: "no answer"}
}

func (filledWhenCancelled) Cancel(_ context.Context, o venue.Order) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{{Qty: o.Qty, Price: 100 * fixed.One}}}
}

func TestAuthorisedExitIsKeptBackWhereItMightBeOneTooMany(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*agenttest.Agent)
		says    string
	}{
		"the Lease is lost": {func(r *agenttest.Agent) { r.Lease.TimeLeft = -1 }, "the Lease is lost"},
		"an order of an earlier process may be live": {func(r *agenttest.Agent) {
			r.Loop.Executor.Reconcile(&replay.Replayer{State: *r.State()}, &core.Boot{})
		}, "startup reconciliation is still waiting"},
		"an order is open, and the venue does not say": {func(r *agenttest.Agent) {
			r.Loop.Executor.Venue = &silent{Venue: r.Market}
			open := core.Intent{
				Action: core.Action{Side: core.Sell, Qty: r.State().Position.Qty, Expires: 1 << 60},
				Seq:    1,
				ID:     "open",
			}
			r.State().Open = &open
		}, "may be live"},
		"an earlier process may have sold what its open buy got": {func(r *agenttest.Agent) {
			buy := core.Action{Side: core.Buy, Qty: r.State().Position.Qty, Limit: 1 << 50, Expires: 1 << 60}
			open := core.Intent{Action: buy, Seq: 1, ID: "open"}
			r.State().Open = &open
			r.State().Fallback = nil
			r.State().Position = core.Position{}
			r.Loop.Executor.Reconcile(&replay.Replayer{State: *r.State()}, &core.Boot{})
			r.Loop.Executor.Venue = filledWhenCancelled{r.Market}
		}, "startup reconciliation is still waiting"},
		"none was authorised": {func(r *agenttest.Agent) { r.State().Fallback = nil }, "no exit was authorized"},
	} {
		t.Run(name, func(t *testing.T) {
			r := holdingAgent(t)
			c.prepare(r)
			sent := len(r.Market.Sent)
			err := r.TryTick(1)
			if err == nil || !strings.Contains(err.Error(), c.says) || len(r.Market.Sent) != sent {
				t.Fatalf("expected nothing sent and %q, found %+v and %v", c.says, r.Market.Sent[sent:], err)
			}
		})
	}
}

func TestAuthorisedExitSellsAtMostWhatTheVenueHolds(t *testing.T) {
	// With an empty balance the whole position is offered, and the venue decides.
	for balance, offered := range map[string]string{"0.25": "0.25", "0": "1"} {
		r := holdingAgent(t)
		r.Market.Foreign = 0
		r.Market.Venue = paper.New(paper.Config{}, fixed.MustParse(balance), 0)
		if err := r.TryTick(1); err == nil {
			t.Fatal("the ledger did not fail")
		}
		last := r.Market.Sent[len(r.Market.Sent)-1]
		if last.Qty != fixed.MustParse(offered) || last.Side != core.Sell || !last.Forced || last.Expires == 0 {
			t.Fatalf("with a balance of %s: %+v", balance, last)
		}
	}
}

// slowBalance is a venue that never says what it holds. Like a real one, it takes no order whose
// time is over.
type slowBalance struct{ venue.Venue }

func (slowBalance) Account(ctx context.Context) core.Account {
	<-ctx.Done()
	return core.Account{Err: ctx.Err().Error()}
}

func (v slowBalance) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if err := ctx.Err(); err != nil {
		return venue.OrderStatus{Result: core.Rejected, Reason: err.Error()}
	}
	return v.Venue.Do(ctx, o)
}

func TestBalanceThatHangsDoesNotCostTheFallbackExit(t *testing.T) {
	r := holdingAgent(t)
	r.Loop.Executor.Venue = slowBalance{r.Loop.Executor.Venue}
	r.Loop.Clock.Within = nil
	synctest.Test(t, func(t *testing.T) {
		err := r.Loop.ExitIfLedgerFailed(&loop.HaltError{
			Reason: fault.HaltCommitFailed,
			Err:    errors.New("the disk failed"),
		})
		if held := r.Market.Held(); held != 0 {
			t.Errorf("expected the position to be sold, found %s: %v", held, err)
		}
	})
}

// TestOrderlyStopKeepsThePosition: a stop in order keeps the position, also if the ledger fails
// during the shutdown.
func TestOrderlyStopKeepsThePosition(t *testing.T) {
	r := holdingAgent(t)
	sent := len(r.Market.Sent)
	if err := r.Shutdown(); !ledgerFailed(err) || len(r.Market.Sent) != sent {
		t.Fatalf("%v %+v", err, r.Market.Sent[sent:])
	}
}

// TestAfterAStopInOrderNothingIsAskedFor: after a shutdown record no order can be unknown. So a
// restart does not delay the next sell.
func TestAfterAStopInOrderNothingIsAskedFor(t *testing.T) {
	for _, orderly := range []bool{true, false} {
		r := agenttest.New(t)
		r.UseMarket(paper.Config{})
		r.Start()
		r.Tick(3)
		if orderly {
			r.Must(r.Shutdown())
		}
		r.Restart()
		if asked := r.Loop.Executor.Reconciling() != ""; asked == orderly {
			t.Fatalf("orderly %t: reconciling %q", orderly, r.Loop.Executor.Reconciling())
		}
		r.Price = func(uint64) string { return "" } // it must be sold
		r.Tick(1)
		if sold := r.Market.Held() == 0; sold != orderly {
			t.Fatalf("orderly %t: sold at once %t", orderly, sold)
		}
		for n := 0; r.Market.Held() != 0; n++ {
			if n > 3 {
				t.Fatalf("not sold: %+v", r.LastTick())
			}
			r.Tick(1)
		}
		r.Market.CheckBooks()
		r.Crash()
	}
}

// TestOrderlyStopForgetsNoExit: the ledger fails at the buy's outcome, and the fallback exit
// sells what was bought. The next process gets no word on the buy, and stops in order. The third
// one must still learn of the exit.
func TestOrderlyStopForgetsNoExit(t *testing.T) {
	r := agenttest.New(t)
	m := r.UseMarket(paper.Config{})
	r.Start()
	r.Tick(2)
	r.Disk = agenttest.Disk{FailAt: 2} // the tick's record states the buy, and the next record its outcome
	if err := r.TryTick(1); !ledgerFailed(err) || len(m.Sent) != 2 || m.Held() != 0 {
		t.Fatalf("expected a buy, an exit and a halt, found %+v and %v", m.Sent, err)
	}
	r.Crash()
	r.Disk = agenttest.Disk{}
	r.UseVenue(&silent{Venue: m})
	r.Start()
	r.Tick(1)
	r.Stop()
	r.UseVenue(m)
	r.Start()
	r.Until("every order's status", 6, r.Resolved)
	r.Market.CheckBooks()
	r.CheckReplay()
	r.Crash()
}

// TestOneExitIDForEachOrder: the fallback exit's ID is known before the outcome, and no other order
// has it.
func TestOneExitIDForEachOrder(t *testing.T) {
	a := core.FallbackID(strings.Repeat("a", 32))
	b := core.FallbackID(strings.Repeat("b", 32))
	if a == b || len(a) != len(core.OrderID(ledger.Hash{})) || a != core.FallbackID(strings.Repeat("a", 32)) {
		t.Fatalf("%q %q", a, b)
	}
}

func TestFallbackExitThatSoldMoreThanThePositionIsNotBooked(t *testing.T) {
	g := startGuarded(t)
	g.Restart()
	twice := core.Fill{Qty: 2 * fixed.One, Price: g.price}
	g.respondWith(venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{twice}}, "query")
	g.tick()
	g.CheckQuarantine(core.SettlementMismatch)
	g.CheckBooks()
}
