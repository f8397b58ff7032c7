package loop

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
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/replay"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
)

// TestALedgerThatFailsAtAnyCommit breaks the ledger at each commit of a run that trades. The failed
// record is missing on the disk, or complete, or torn. Whatever is held then is sold by the
// fallback exit, and the daemon halts. After a restart, at once or later, ledger and venue agree.
func TestALedgerThatFailsAtAnyCommit(t *testing.T) {
	count := &breaks{at: 1 << 30}
	whole := newRig(t)
	whole.price, whole.breaks = wave, count
	whole.withMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	whole.must(whole.begin())
	booted := count.count
	whole.must(whole.ticks(16))
	whole.crash()

	exits, flat := 0, 0
	for at := booted + 1; at <= count.count; at += stride() {
		for _, way := range []string{"lost", "kept", "torn"} {
			for _, later := range []time.Duration{0, 10 * time.Second} {
				when := fmt.Sprintf("commit %d %s, restarted %v later", at, way, later)
				r := newRig(t)
				r.price, r.breaks = wave, &breaks{at: at, kept: way == "kept"}
				m := r.withMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
				r.must(r.begin())
				before := r.untilItFails(when)
				if before > 0 {
					exits++
				} else {
					flat++
				}
				r.crash()
				if way == "torn" {
					r.tear()
				}
				sent := len(m.sent)
				r.now += later
				r.breaks = nil
				r.must(r.begin())
				r.must(r.ticks(1))
				for n := 0; r.loop.Executor.Reconciling() != "" || r.loop.state.Open != nil; n++ {
					if n > 5 {
						t.Fatalf("%s: still asking for %s, open %+v", when, r.loop.Executor.Reconciling(), r.loop.state.Open)
					}
					if len(m.sent) != sent {
						t.Fatalf("%s: %+v left before it was known what had left", when, m.sent[sent:])
					}
					r.must(r.ticks(1))
				}
				r.settled()
				if before > 0 && r.loop.state.Position.Qty != 0 && len(m.sent) == sent {
					t.Fatalf("%s: the ledger still holds %+v", when, r.loop.state.Position)
				}
				r.must(r.ticks(15))
				r.replayed()
				r.crash()
			}
		}
	}
	if exits < 10 || flat < 10 {
		t.Fatalf("the test shows nothing: %d failures while holding, %d while flat", exits, flat)
	}
	t.Logf("%d failures while holding, %d while flat", exits, flat)
}

// untilItFails ticks until the ledger fails, and checks which orders left then. It returns what was
// held at that time.
func (r *rig) untilItFails(when string) (held fixed.Value) {
	r.t.Helper()
	m := r.market
	var failedAt int // orders before the tick in which it failed
	for n := 0; ; n++ {
		failedAt = len(m.sent)
		err := r.ticks(1)
		if err == nil {
			if n > 60 {
				r.t.Fatalf("%s: it never failed", when)
			}
			continue
		}
		var halt *HaltError
		if !errors.As(err, &halt) || halt.Reason != "LedgerPoisoned" {
			r.t.Fatalf("%s: expected a halt, found %v", when, err)
		}
		if m.ours() != 0 {
			r.t.Fatalf("%s: %s is left: %v", when, m.ours(), err)
		}
		for _, o := range m.sent[failedAt:] {
			if o.Reason == reason.LedgerFailed {
				held += o.Qty
			}
		}
		if spoken := strings.Contains(err.Error(), "the fallback exit"); spoken != (held > 0) {
			r.t.Fatalf("%s: %s was sold, and the halt says: %v", when, held, err)
		}
		if again := r.ticks(1); again == nil || len(m.sent) > failedAt+2 {
			r.t.Fatalf("%s: it went on: %v, %+v", when, again, m.sent[failedAt:])
		}
		return held
	}
}

// holdingRig returns a rig that holds a position, and whose ledger fails at the next commit.
func holdingRig(t *testing.T) *rig {
	r := newRig(t)
	r.breaks = &breaks{at: 1 << 30}
	r.withMarket(paper.Config{})
	r.must(r.begin())
	r.must(r.ticks(3))
	if r.market.ours() == 0 || r.loop.state.Fallback == nil || r.loop.state.Fallback.Seq == 0 {
		t.Fatalf("expected a position and an exit that is authorised, found %s and %+v", r.market.ours(), r.loop.state.Fallback)
	}
	r.breaks.at = r.breaks.count + 1
	return r
}

// TestWhatAnExitsOutcomeAuthorisesLeavesOnce: the ledger fails, and the fallback exit is filled in
// part. The ledger fails again when the next process records that. The outcome authorised another
// exit, and the third process must know of it in time.
func TestWhatAnExitsOutcomeAuthorisesLeavesOnce(t *testing.T) {
	r := newRig(t)
	r.breaks = &breaks{at: 1 << 30}
	m := r.withMarket(paper.Config{Seed: 1, PartialBps: 10_000, Latency: 300 * time.Millisecond})
	r.must(r.begin())
	for m.ours() == 0 || r.loop.state.Open != nil {
		r.must(r.ticks(1))
	}
	for process := range 2 {
		held := m.ours()
		r.loop.Ledger = &breaks{Ledger: r.ledger, at: 1}
		if err := r.ticks(1); !ledgerFailed(err) || held == 0 {
			t.Fatalf("process %d: expected the ledger to fail while %s is held, found %v", process, held, err)
		}
		r.crash()
		r.breaks = nil
		r.must(r.begin())
	}
	for range 40 {
		r.must(r.ticks(1))
		if r.loop.state.Open == nil && r.loop.Executor.Reconciling() == "" {
			r.settled()
		}
	}
	r.crash()
}

// filledWhenCancelled does not answer a question, and fills an order at its cancellation.
type filledWhenCancelled struct{ *market }

func (filledWhenCancelled) Query(context.Context, venue.Order) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Ambiguous, Reason: "no answer"}
}

func (filledWhenCancelled) Cancel(_ context.Context, o venue.Order) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{{Qty: o.Qty, Price: 100 * fixed.One}}}
}

func TestTheAuthorisedExitIsKeptBackWhereItMightBeOneTooMany(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*rig)
		says    string
	}{
		"the Lease is lost": {func(r *rig) { r.loop.Leadership = &thin{Unfenced: lease.NewUnfenced(1), margin: -1} }, "the Lease is lost"},
		"the venue holds nothing": {func(r *rig) {
			r.market.foreign = 0
			r.market.Venue = paper.New(paper.Config{}, 0, 0)
		}, "the venue holds nothing to sell"},
		"an order of an earlier process may be live": {func(r *rig) {
			r.loop.Executor.Reconcile(&replay.Replayer{State: r.loop.state}, false)
		}, "startup reconciliation is still waiting"},
		"an order is open, and the venue does not say": {func(r *rig) {
			r.loop.Executor.Venue = &silent{Venue: r.market}
			open := core.Intent{Action: core.Action{Side: core.Sell, Qty: r.loop.state.Position.Qty, Expires: 1 << 60}, Seq: 1, ID: "open"}
			r.loop.state.Open = &open
		}, "may be live"},
		"an earlier process may have sold what its open buy got": {func(r *rig) {
			buy := core.Action{Side: core.Buy, Qty: r.loop.state.Position.Qty, Limit: 1 << 50, Expires: 1 << 60}
			open := core.Intent{Action: buy, Seq: 1, ID: "open"}
			r.loop.state.Open, r.loop.state.Fallback, r.loop.state.Position = &open, nil, core.Position{}
			r.loop.Executor.Reconcile(&replay.Replayer{State: r.loop.state}, false)
			r.loop.Executor.Venue = filledWhenCancelled{r.market}
		}, "startup reconciliation is still waiting"},
		"none was authorised": {func(r *rig) { r.loop.state.Fallback = nil }, "no exit was authorized"},
	} {
		t.Run(name, func(t *testing.T) {
			r := holdingRig(t)
			c.prepare(r)
			sent := len(r.market.sent)
			err := r.ticks(1)
			if err == nil || !strings.Contains(err.Error(), c.says) || len(r.market.sent) != sent {
				t.Fatalf("expected nothing sent and %q, found %+v and %v", c.says, r.market.sent[sent:], err)
			}
		})
	}
}

func TestTheAuthorisedExitSellsAtMostWhatTheVenueHolds(t *testing.T) {
	r := holdingRig(t)
	r.market.foreign, r.market.Venue = 0, paper.New(paper.Config{}, fixed.MustParse("0.25"), 0)
	if err := r.ticks(1); err == nil {
		t.Fatal("the ledger did not fail")
	}
	last := r.market.sent[len(r.market.sent)-1]
	if last.Qty != fixed.MustParse("0.25") || last.Side != core.Sell || !last.Forced || last.Expires == 0 {
		t.Fatalf("%+v", last)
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

func TestABalanceThatHangsDoesNotCostTheFallbackExit(t *testing.T) {
	r := holdingRig(t)
	r.loop.Executor.Venue, r.loop.Clock.Within = slowBalance{r.loop.Executor.Venue}, nil
	synctest.Test(t, func(t *testing.T) {
		err := r.loop.exitIfLedgerFailed(&HaltError{HaltCommitFailed, errors.New("the disk failed")})
		if held := r.market.ours(); held != 0 {
			t.Errorf("expected the position to be sold, found %s: %v", held, err)
		}
	})
}

// TestAnOrderlyStopKeepsThePosition: a stop in order keeps the position, also if the ledger fails
// during the shutdown.
func TestAnOrderlyStopKeepsThePosition(t *testing.T) {
	r := holdingRig(t)
	sent := len(r.market.sent)
	if err := r.loop.shutdown(context.Background(), "asked to stop"); !ledgerFailed(err) || len(r.market.sent) != sent {
		t.Fatalf("%v %+v", err, r.market.sent[sent:])
	}
}

// TestAfterAStopInOrderNothingIsAskedFor: after a shutdown record no order can be unknown. So a
// restart does not delay the next sell.
func TestAfterAStopInOrderNothingIsAskedFor(t *testing.T) {
	for _, orderly := range []bool{true, false} {
		r := newRig(t)
		r.withMarket(paper.Config{})
		r.must(r.begin())
		r.must(r.ticks(3))
		if orderly {
			r.must(r.loop.shutdown(context.Background(), "asked to stop"))
		}
		r.crash()
		r.must(r.begin())
		if asked := r.loop.Executor.Reconciling() != ""; asked == orderly {
			t.Fatalf("orderly %t: asking for %q", orderly, r.loop.Executor.Reconciling())
		}
		r.price = func(uint64) string { return "" } // it must be sold
		r.must(r.ticks(1))
		if sold := r.market.ours() == 0; sold != orderly {
			t.Fatalf("orderly %t: sold at once %t", orderly, sold)
		}
		for n := 0; r.market.ours() != 0; n++ {
			if n > 3 {
				t.Fatalf("not sold: %+v", r.record())
			}
			r.must(r.ticks(1))
		}
		r.settled()
		r.crash()
	}
}

// TestAnOrderlyStopForgetsNoExit: the ledger fails at the buy's outcome, and the fallback exit
// sells what was bought. The next process gets no word on the buy, and stops in order. The third
// one must still learn of the exit.
func TestAnOrderlyStopForgetsNoExit(t *testing.T) {
	r := newRig(t)
	r.breaks = &breaks{at: 1 << 30}
	m := r.withMarket(paper.Config{})
	r.must(r.begin())
	r.must(r.ticks(2))
	r.breaks.at = r.breaks.count + 2 // the tick's record states the buy, and the next record its outcome
	if err := r.ticks(1); !ledgerFailed(err) || len(m.sent) != 2 || m.ours() != 0 {
		t.Fatalf("expected a buy, an exit and a halt, found %+v and %v", m.sent, err)
	}
	r.crash()
	r.breaks, r.market = nil, nil
	r.venue = func(venue.Venue) venue.Venue { return &silent{Venue: m} }
	r.must(r.begin())
	r.must(r.ticks(1))
	r.must(r.loop.shutdown(context.Background(), "asked to stop"))
	r.crash()
	r.market = m
	r.must(r.begin())
	for n := 0; r.loop.state.Open != nil || r.loop.Executor.Reconciling() != ""; n++ {
		if n > 5 {
			t.Fatalf("still asking for %q, open %+v", r.loop.Executor.Reconciling(), r.loop.state.Open)
		}
		r.must(r.ticks(1))
	}
	r.settled()
	r.replayed()
	r.crash()
}

// listed returns the orders that the venue has seen.
type listed struct {
	*market
	since int64
	more  []string
	err   error
}

func (l *listed) OrdersSince(_ context.Context, ms int64) ([]string, error) {
	l.since = ms
	ids := l.more
	for _, o := range l.sent {
		ids = append(ids, o.ID)
	}
	return ids, l.err
}

func TestAfterATornTailTheVenueIsAskedForItsOrders(t *testing.T) {
	for _, c := range []struct {
		name  string
		venue *listed
		torn  bool
		want  core.Code
	}{
		{"a clean end", &listed{more: []string{"unknown"}}, false, ""},
		{"a torn tail, and all orders are known", &listed{}, true, ""},
		{"a torn tail, and an order that the ledger has not", &listed{more: []string{"unknown"}}, true, core.OrderAmbiguous},
		{"a torn tail, and a venue that does not answer", &listed{err: errors.New("busy")}, true, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRig(t)
			r.withMarket(paper.Config{})
			r.must(r.begin())
			r.must(r.ticks(2))
			r.must(r.ticks(1)) // a buy, the ledger's last order
			r.crash()
			if c.torn {
				r.tear()
			}
			c.venue.market = r.market
			r.venue = func(venue.Venue) venue.Venue { return c.venue }
			m := r.market
			r.market = nil
			r.must(r.begin())
			r.now += 10 * time.Second
			r.must(r.ticks(1))
			if (c.venue.since != 0) != c.torn {
				t.Fatalf("asked for orders since %d", c.venue.since)
			}
			if c.venue.err != nil {
				sent := len(m.sent)
				r.must(r.ticks(5))
				if !strings.Contains(r.record().Obs.Reconciling, "busy") || len(m.sent) != sent {
					t.Fatalf("expected to go on asking, and nothing sent, found %q %+v", r.record().Obs.Reconciling, m.sent[sent:])
				}
				// A stop does not resolve the question. An answer does.
				r.must(r.loop.shutdown(context.Background(), "asked to stop"))
				r.crash()
				c.venue.err, c.venue.since = nil, 0
				r.must(r.begin())
				r.must(r.ticks(1))
				if c.venue.since == 0 || strings.Contains(r.loop.Executor.Reconciling(), "orders since") {
					t.Fatalf("%+v", r.loop.Executor.Reconciling())
				}
			}
			found := core.Code("")
			for _, a := range r.record().Anomalies {
				if a.Code == core.OrderAmbiguous {
					found = a.Code
				}
			}
			if found != c.want || r.loop.state.Quarantine.Manual != (c.want != "") {
				t.Fatalf("expected %q, found %v", c.want, r.record().Anomalies)
			}
			r.replayed()
			r.crash()
		})
	}
}

// TestOneExitIDForEachOrder: the fallback exit's ID is known before the outcome, and no other order
// has it.
func TestOneExitIDForEachOrder(t *testing.T) {
	a, b := core.FallbackID(strings.Repeat("a", 32)), core.FallbackID(strings.Repeat("b", 32))
	if a == b || len(a) != len(core.OrderID(ledger.Hash{})) || a != core.FallbackID(strings.Repeat("a", 32)) {
		t.Fatalf("%q %q", a, b)
	}
}
