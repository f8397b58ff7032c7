package loop_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// withStop adds an exchange stop at 97 to a guarded agent.
const withStop = "risk: {exchangeStop: true}"

var (
	noResponse = venue.OrderStatus{Result: core.Ambiguous, Reason: "no reply"}
	notFound   = venue.OrderStatus{Result: core.NotFound}
)

func startProtected(t *testing.T, spec ...string) *guarded {
	g := startGuarded(t, append(spec, withStop)...)
	g.expect(g.Protected(), "a working stop")
	return g
}

func (g *guarded) stopState() v1alpha1.ExchangeStopState {
	return g.Report(v1alpha1.PhaseRunning).ExchangeStop.State
}

func (g *guarded) idle(d time.Duration) func() { return func() { g.T.Helper(); g.Idle(d) } }

// stopsAtExchange counts the stop orders that rest at the exchange.
func (g *guarded) stopsAtExchange() int {
	open, err := g.OpenOrders(context.Background())
	g.Must(err)
	return len(slices.DeleteFunc(open, func(o venue.OpenOrder) bool { return !o.Stop }))
}

// breach moves only the sources through the stop price, so that the exchange stop does not fill.
func (g *guarded) breach() { g.Price = agenttest.At("96.5") }

// cancelManually cancels the stop at the exchange, as the account's owner can.
func (g *guarded) cancelManually() {
	g.exchange.Market.Cancel(context.Background(), venue.OrderOf(g.State().Open))
}

// OrdersSince implements venue.OrderLister. An order's expiry tells when it was submitted.
func (e *exchange) OrdersSince(_ context.Context, ms int64) (ids []venue.Listed, _ error) {
	for _, o := range e.Sent {
		if o.Expires-2000 >= ms {
			ids = append(ids, venue.Listed{ID: o.ID})
		}
	}
	return ids, nil
}

func TestStopIsRecordedBeforeItIsSentAndCoversOnlyThePosition(t *testing.T) {
	g := newGuarded(t, withStop)
	g.fault = func(request string, o venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		if request == "stop" {
			last := g.Records()[len(g.Records())-1]
			g.expect(o.Tagged(core.OrderID(last.Leaf)) == o.ID && g.stopState() == v1alpha1.ExchangeStopPendingNew,
				"the stop's record first")
		}
		return pass()
	}
	g.Start()
	g.expectRequests("balance, buy, stop 97", g.tick)
	r := g.Report(v1alpha1.PhaseRunning)
	want := v1alpha1.ExchangeStopReport{
		State:    v1alpha1.ExchangeStopWorking,
		Trigger:  "97",
		Quantity: "1",
		OrderID:  g.Sent[1].ID,
	}
	if *r.ExchangeStop != want || r.OpenIntent || g.Sent[1].Qty != fixed.One {
		t.Errorf("expected %+v and no open intent, found %+v for the order %+v", want, r, g.Sent[1])
	}
	records := len(g.Records())
	g.expectRequests("", g.idle(5*time.Minute))
	g.expectRequests("query, balance", g.tick)
	g.expect(len(g.Records()) == records+2 && g.LastTick().Healthy, "only a stop check and a healthy tick")
}

func TestNothingIsAskedBetweenTheCancelAndTheSell(t *testing.T) {
	t.Run("at a tick", func(t *testing.T) {
		g := startProtected(t)
		g.breach()
		g.expectRequests("query, balance, cancel, sell", g.tick)
		g.expectSold()
	})
	t.Run("at a stop check", func(t *testing.T) {
		g := startProtected(t)
		g.breach()
		g.expectRequests("balance, cancel, sell", g.idle(11*time.Second))
		g.expectSold()
	})
}

func TestCancelIsSentOnceAndNothingIsSoldBeforeItIsFinal(t *testing.T) {
	g := startProtected(t)
	g.respondWith(noResponse, "cancel", "query")
	g.breach()
	g.expectRequests("balance, cancel, query, query", g.idle(14*time.Second))
	g.expectRequests("query, balance", g.tick)
	g.Restart()
	g.expect(g.stopState() == v1alpha1.ExchangeStopPendingCancel, "PendingCancel after a restart")
	g.expectRequests("query, query, balance", g.tick) // one query is about the fallback exit
	g.expect(len(g.Anomalies(0)) == 0, "no anomaly")
	g.fault = nil
	g.Idle(time.Minute)
	g.expectSold()
}

func TestStopThatIsOpenAfterItsCancelIsWorkingAgain(t *testing.T) {
	g := startProtected(t)
	g.respondWith(venue.OrderStatus{Result: core.Pending}, "cancel")
	g.breach()
	g.expectRequests("balance, cancel", g.idle(11*time.Second))
	g.expect(g.Protected(), "a working stop")
	g.fault = nil
	g.expectRequests("balance, cancel, sell", g.idle(time.Second))
	g.expectSold()
}

func TestFillJustBeforeTheCancelIsBookedAndNotSoldAgain(t *testing.T) {
	g := startProtected(t)
	g.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		if request == "cancel" {
			g.trade("95.5")
		}
		return pass()
	}
	g.Lease.Command.Flatten = true
	g.expectRequests("query, balance, cancel", g.tick)
	g.expectSold()
}

func TestPartialFillIsBookedOnceAndTheRestIsSold(t *testing.T) {
	g := startProtected(t)
	part := g.exchange.Market.Do(context.Background(), venue.Order{
		ID:     "part",
		Action: core.Action{Side: core.Sell, Qty: fixed.One / 4, Reference: g.price},
	})
	cancels := 0
	g.fault = func(request string, o venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		if o.Trigger == 0 {
			return pass()
		}
		status := venue.OrderStatus{Result: core.Pending}
		if o.Booked.Qty == 0 {
			status.Fills = part.Fills
		}
		if cancels += strings.Count(request, "cancel"); cancels == 3 {
			pass()
			status.Result = core.Partial
		}
		return status
	}
	g.tick()
	g.expect(g.State().Position.Qty == fixed.One*3/4 && g.State().Exit != "", "a pending exit for the rest")
	g.Idle(10 * time.Second)
	g.expectSold()
	g.tick()
	g.expect(len(g.Anomalies(0)) == 0, "no anomaly")
}

func TestNotFoundIsFinalOnlyAfterTheDeadlineAndTwiceTenSecondsApart(t *testing.T) {
	t.Run("a stop that never arrived is placed again", func(t *testing.T) {
		g := newGuarded(t, withStop)
		g.respondWith(noResponse, "stop")
		g.Start()
		g.tick()
		lost := g.State().Open.ID
		g.fault = nil
		g.Idle(14 * time.Second) // the deadline and the clocks' skew end after 4 s
		g.expect(g.State().Open.ID == lost, "the first stop still open")
		g.Idle(10 * time.Second)
		g.expect(g.Protected() && g.State().Open.ID != lost, "another stop")
		g.tick()
		g.expect(len(g.Anomalies(0)) == 0 && g.stopsAtExchange() == 1, "one stop and no anomaly")
	})
	t.Run("a stop that arrives late is found", func(t *testing.T) {
		g := newGuarded(t, withStop, "tick: {deadline: 7s}")
		var arrive func() venue.OrderStatus
		g.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
			if request != "stop" || arrive != nil {
				return pass()
			}
			arrive = pass
			return noResponse
		}
		g.Start()
		g.tick()
		g.Idle(13500 * time.Millisecond)
		arrive()
		g.Idle(time.Minute)
		g.expect(g.Protected() && g.stopsAtExchange() == 1, "one stop")
	})
	t.Run("a fill that is in no list yet is booked", func(t *testing.T) {
		g := startProtected(t)
		g.Idle(time.Minute)
		g.Foreign = 0 // the balance shows the fill at once
		g.exchange.Market.Venue.Do(context.Background(), venue.Order{
			ID:     "foreign",
			Action: core.Action{Side: core.Sell, Qty: 5 * fixed.One, Reference: 1},
		})
		g.trade("95.5")
		g.respondWith(notFound, "query")
		g.tick()
		g.Idle(9 * time.Second)
		g.fault = nil
		g.Idle(10 * time.Second)
		g.tick()
		g.expect(g.Flat() && g.State().TradePnL < 0 && len(g.Sent) == 2 && len(g.Anomalies(0)) == 0,
			"the fill, no other order and no anomaly")
	})
}

func TestFailedQueryAboutAStopIsNoAnomaly(t *testing.T) {
	g := startProtected(t)
	g.respondWith(noResponse, "query")
	g.Tick(3)
	g.expect(g.Protected() && len(g.Anomalies(0)) == 0, "a working stop and no anomaly")
}

func TestWorkingStopSuspendsNoCheck(t *testing.T) {
	withdraw := func(g *guarded, qty fixed.Value) {
		g.Foreign -= qty
		g.exchange.Market.Venue.Do(context.Background(), venue.Order{
			ID:     "out",
			Action: core.Action{Side: core.Sell, Qty: qty, Reference: 1},
		})
	}
	t.Run("foreign coins are reported", func(t *testing.T) {
		g := startProtected(t)
		g.tick()
		g.expect(g.LastTick().Facts.Foreign == g.Foreign, "five foreign coins")
	})
	t.Run("missing coins are seen once the stop is gone too", func(t *testing.T) {
		g := startProtected(t)
		g.cancelManually()
		withdraw(g, 11*fixed.One/2)
		g.respondWith(venue.OrderStatus{Result: core.Pending}, "query")
		g.tick()
		g.expect(g.LastTick().Obs.Account.Err != "" && g.State().Exit == "", "unknown balances, and no exit")
		g.fault = nil
		g.Idle(time.Minute)
		g.tick()
		g.CheckQuarantine(core.BalanceLow)
		g.expect(g.stopsAtExchange() == 0, "no stop for coins that are gone")
	})
	t.Run("a fill between the query and the balance is no missing coin", func(t *testing.T) {
		g := startProtected(t)
		withdraw(g, g.Foreign)
		g.onAccount = func() { g.trade("95.5") }
		g.tick()
		g.expect(g.Flat() && len(g.Anomalies(0)) == 0, "the fill and no anomaly")
	})
}

func TestStopTrailsByCancelAndReplaceUnderANewID(t *testing.T) {
	g := startProtected(t, "risk: {trailingStopBps: 300}")
	first := g.Sent[1]
	g.move("101") // less than a step
	g.expectRequests("query, balance", g.tick)
	g.move("102")
	g.expectRequests("", g.idle(time.Minute))
	g.expectRequests("query, balance, cancel, stop 98.94", g.tick)
	g.exchange.Market.Cancel(context.Background(), first) // a late copy of the cancel
	g.move("101")
	g.expectRequests("query, balance", g.tick)
	g.expect(g.Protected() && g.stopsAtExchange() == 1 && len(g.Anomalies(0)) == 0, "the second stop")
	g.CheckReplay()
}

func TestChangedSettingReplacesOrRemovesTheStop(t *testing.T) {
	for spec, want := range map[string]string{
		"risk: {cooldownTicks: 1}":          "",
		"risk: {stopLossBps: 310}":          ", cancel, stop 96.9",
		"risk: {emergencySlippageBps: 400}": "",
		"risk: {exchangeStop: null}":        ", cancel",
	} {
		t.Run(spec, func(t *testing.T) {
			g := startProtected(t)
			g.Stop()
			g.Spec += spec
			g.Start()
			g.expectRequests("query, balance"+want, g.tick)
			g.expect((g.Report(v1alpha1.PhaseRunning).ExchangeStop == nil) == (want == ", cancel"),
				"a report exactly with a stop")
			g.CheckReplay()
		})
	}
}

func TestManuallyCancelledStopIsPlacedAgain(t *testing.T) {
	g := startProtected(t)
	g.cancelManually()
	g.expectRequests("query, balance, balance, stop 97", g.tick)
	g.expect(g.Protected() && len(g.Anomalies(0)) == 0, "a working stop and no anomaly")
}

func TestRejectedStopSellsThePositionUnlessAnOutageCausedIt(t *testing.T) {
	reject := func(t *testing.T, status venue.OrderStatus, requests string) *guarded {
		g := newGuarded(t, withStop)
		g.respondWith(status, "stop")
		g.Start()
		g.expectRequests("balance, buy, stop 97"+requests, g.tick)
		return g
	}
	t.Run("rejected", func(t *testing.T) {
		g := reject(t, venue.OrderStatus{Result: core.Rejected, Reason: "not allowed"}, ", balance, sell")
		g.expectSold()
		g.tick()
		g.CheckQuarantine(core.StopRejected)
		g.expect(g.State().Quarantine.Manual, "a manual quarantine")
	})
	for name, status := range map[string]venue.OrderStatus{
		"it would trigger at once": {Result: core.Rejected, WouldTrigger: true}, "too small": {Result: core.Dust},
	} {
		t.Run(name, func(t *testing.T) {
			g := reject(t, status, ", balance, sell")
			g.expectSold()
			g.tick()
			g.expect(len(g.Anomalies(0)) == 0, "no anomaly")
		})
	}
	t.Run("an outage", func(t *testing.T) {
		g := reject(t, venue.OrderStatus{Result: core.Rejected, Transient: true}, "")
		g.expect(g.stopState() == v1alpha1.ExchangeStopNone, "the state None")
		g.expectRequests("balance, stop 97, balance, stop 97", g.idle(3*time.Second))
		g.fault = nil
		g.Idle(3 * time.Second)
		g.tick()
		g.expect(g.Protected() && len(g.Anomalies(0)) == 0, "a working stop and no anomaly")
	})
}

func TestAfterASellThatMissesTheStopIsPlacedBeforeTheNextTry(t *testing.T) {
	const try = "balance, cancel, sell, balance, stop 97"
	t.Run("at once", func(t *testing.T) {
		g := startProtected(t)
		g.respondWith(venue.OrderStatus{Result: core.Cancelled}, "sell")
		g.Lease.Command.Flatten = true
		g.expectRequests("query, "+try, g.tick)
		g.expectRequests(try+", "+try, g.idle(3*time.Second))
		g.trade("95.5")
		g.Idle(3 * time.Second)
		g.expectSold()
	})
	t.Run("a miss that is learned later is followed by the next sell", func(t *testing.T) {
		g := startProtected(t)
		g.respondWith(venue.OrderStatus{Result: core.Pending}, "sell")
		g.Lease.Command.Flatten = true
		g.tick()
		g.respondWith(venue.OrderStatus{Result: core.Cancelled}, "query")
		g.expectRequests("query, balance, sell", g.idle(time.Second))
		g.expectSold()
	})
}

func TestThinLeaseKeepsAWorkingStopUnlessFlattenIsOrdered(t *testing.T) {
	g := startProtected(t)
	g.Lease.TimeLeft = 3 * time.Second
	g.expectRequests("query, balance", g.tick)
	g.expect(len(g.Anomalies(0)) == 0, "no anomaly")
	g.breach()
	g.expectRequests("", g.idle(time.Minute))
	g.expectRequests("query, balance", g.tick)
	g.expect(g.Protected() && g.State().Exit != "", "a pending exit under a working stop")
	g.Lease.Command.Flatten = true
	g.tick()
	g.expectSold()
}

func TestFailedLedgerKeepsAWorkingStopAndOtherwiseSubmitsTheFallbackExit(t *testing.T) {
	for _, c := range []struct {
		name      string
		protected bool
		failAt    int
		requests  string
		kept      bool
	}{
		{"the stop's record", false, 3, "balance, buy, balance, sell", false},
		{"the stop's confirmation", false, 4, "balance, buy, stop 97, query", true},
		{"the cancel's record", true, 2, "query, balance, query", true},
		{"the cancel's outcome", true, 3, "query, balance, cancel, balance, sell", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newGuarded(t, withStop)
			if g.Start(); c.protected {
				g.tick()
				g.Lease.Command.Flatten = true // its command is the first record
			}
			g.Disk = agenttest.Disk{FailAt: c.failAt}
			g.expectRequests(c.requests, func() {
				err := g.TryTick(1)
				g.expect(ledgerFailed(err) && strings.Contains(err.Error(), "kept under its exchange stop") == c.kept,
					"a halt that says what is left")
			})
			g.expect((g.Held() > 0) == c.kept && (g.stopsAtExchange() == 1) == c.kept,
				"a stop exactly if the position is kept")
		})
	}
}

func TestNoStopIsPlacedOrCancelledDuringStartupReconciliation(t *testing.T) {
	t.Run("the fallback exit has sold", func(t *testing.T) {
		g := newGuarded(t, withStop)
		g.Start()
		g.Disk = agenttest.Disk{FailAt: 3}
		g.expect(ledgerFailed(g.TryTick(1)) && g.Held() == 0, "the fallback exit")
		g.Disk = agenttest.Disk{}
		g.respondWith(noResponse, "query")
		g.Restart()
		g.tick()
		g.Idle(time.Minute)
		g.expect(g.Holding() && g.stopsAtExchange() == 0, "no stop for a position that may be sold")
		g.fault = nil
		g.Idle(time.Minute)
		g.expectSold()
	})
	t.Run("an exit is pending", func(t *testing.T) {
		g := startProtected(t)
		g.respondWith(noResponse, "query")
		g.Restart()
		g.Lease.Command.Flatten = true
		g.tick()
		g.expect(g.Protected(), "the stop, while no sell can follow its cancel")
		g.fault = nil
		g.Idle(15 * time.Second)
		g.expectSold()
	})
}

func TestHaltAndAShutdownLeaveTheStopWorking(t *testing.T) {
	for name, end := range map[string]func(*guarded){
		"a shutdown": func(g *guarded) { g.Must(g.Shutdown()) },
		"an operator halt": func(g *guarded) {
			g.Lease.Command.Halt = "review"
			g.breach()
			g.Idle(time.Minute)
			g.expect(g.TryTick(1) != nil, "a halt")
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := startProtected(t)
			end(g)
			g.expect(g.stopsAtExchange() == 1 && g.Report(v1alpha1.PhaseStopped).ExchangeStop.Working(),
				"a working stop in the last report")
		})
	}
	t.Run("a shutdown places a missing stop", func(t *testing.T) {
		g := newGuarded(t, withStop)
		ctx, stop := context.WithCancel(context.Background())
		g.fault = func(_ string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
			g.fault = nil
			stop()
			pass()
			return venue.OrderStatus{Result: core.Pending} // the buy
		}
		g.Start()
		g.Must(g.Loop.Run(ctx))
		g.expect(g.stopsAtExchange() == 1, "a stop")
	})
}

func TestHaltJustAfterABuyPlacesItsStop(t *testing.T) {
	g := newGuarded(t, withStop)
	data := t.TempDir()
	inbox, err := command.Open(data)
	g.Must(err)
	g.Local = inbox
	g.fault = func(_ string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		g.fault = nil
		pass()
		return venue.OrderStatus{Result: core.Pending} // the buy
	}
	g.Start()
	g.tick()
	g.expect(g.State().Open != nil && g.stopsAtExchange() == 0, "an open buy")

	halt := request(g.Agent, data, command.Request{Control: controlcmd.Halt, Argument: "review"})
	haltOrderedBy(t, g.TryTick(1), "review")
	g.expect(g.stopsAtExchange() == 1 && len(g.Sent) == 2, "the buy and its stop")
	if text := answered(g.Agent, halt).Text; strings.Contains(text, "No exchange stop") {
		t.Errorf("expected no warning, found %q", text)
	}
	g.CheckReplay()
}

func TestHaltWarnsOfAMissingExchangeStop(t *testing.T) {
	for name, cancelled := range map[string]bool{"a working stop": false, "a cancelled stop": true} {
		t.Run(name, func(t *testing.T) {
			g := newGuarded(t, withStop)
			data := t.TempDir()
			inbox, err := command.Open(data)
			g.Must(err)
			g.Local = inbox
			g.Start()
			g.Until("a working stop", 10, g.Protected)
			if cancelled {
				g.cancelManually()
			}
			halt := request(g.Agent, data, command.Request{Control: controlcmd.Halt, Argument: "review"})
			haltOrderedBy(t, g.TryTick(1), "review")
			if text := answered(g.Agent, halt).Text; strings.Contains(text, "No exchange stop") != cancelled {
				t.Errorf("expected a warning only for a missing stop, found %q", text)
			}
		})
	}
}

// This exchange lists only the IDs of its orders, which is too little to book one.
func TestSellThatCannotBeBookedHaltsUntilItIsResumed(t *testing.T) {
	for name, lose := range map[string]func(g *guarded, backup string){
		"a restore":   func(g *guarded, backup string) { g.Dir = restore(g.Agent, backup) },
		"a torn tail": func(g *guarded, copied string) { g.Dir = copied; g.TearTail() },
	} {
		t.Run(name, func(t *testing.T) {
			g := newGuarded(t, withStop, "risk: {trailingStopBps: 300}")
			data := t.TempDir()
			backup := t.TempDir() + "/backup"
			var err error
			g.Local, err = command.Open(data)
			g.Must(err)
			g.LedgerOptions = ledger.Options{}
			g.Start()
			g.tick()
			if name == "a restore" {
				_, err = ledger.Backup(g.Dir, backup, nil)
			} else {
				err = os.CopyFS(backup, os.DirFS(g.Dir))
			}
			g.Must(err)
			g.Idle(time.Minute)
			g.move("105")
			g.tick() // a later stop, which sells the position
			g.Crash()
			g.move("100")

			lose(g, backup)
			for range 2 { // the halt lasts across a restart
				err := g.TryStart()
				if err == nil {
					g.Idle(20 * time.Second) // the list is read once a late order would be in it
					err = g.TryTick(1)
				}
				g.expect(haltReason(err) == fault.HaltOrdered && strings.Contains(err.Error(), "the ledger lacks"),
					"a halt")
				want := v1alpha1.HaltReport{By: v1alpha1.HaltByDaemon, EndsWith: v1alpha1.HaltEndsWithResume}
				g.expect(haltReport(err) == want, "no blame on a user")
				g.Crash()
			}
			g.expect(g.Held() == 0 && len(g.Sent) == 3, "no further order")
			request(g.Agent, data, command.Request{Control: controlcmd.Resume})
			g.Start()
		})
	}
}

func TestRestoredLedgerThatHasEveryOrderTradesOn(t *testing.T) {
	g := newGuarded(t, withStop)
	backup := t.TempDir() + "/backup"
	g.LedgerOptions = ledger.Options{}
	g.Start()
	g.tick()
	g.Stop()
	_, err := ledger.Backup(g.Dir, backup, nil)
	g.Must(err)
	g.Dir = restore(g.Agent, backup)
	g.Start()
	g.tick()
	g.Idle(9 * time.Second)
	g.expect(!g.Resolved(), "reconciliation until a late order would be listed")
	g.Idle(10 * time.Second)
	g.expect(g.Resolved() && g.Protected(), "the same stop")
}

func haltReason(err error) fault.HaltReason {
	if halt, ok := errors.AsType[*loop.HaltError](err); ok {
		return halt.Reason
	}
	return ""
}

func TestStopIsKeptWhileTheMarketRejectsSells(t *testing.T) {
	g := startProtected(t)
	g.sellsRejected = true
	g.Lease.Command.Flatten = true
	g.tick()
	g.Idle(time.Minute)
	g.expect(g.Protected() && g.LastTick().Denied == reason.SellsRejected && len(g.Sent) == 2,
		"the first stop, and no sell")
	g.sellsRejected = false
	g.Idle(time.Minute)
	g.expectSold()
}

func TestStopIsKeptWhileNoSellCouldFill(t *testing.T) {
	g := startProtected(t)
	g.showsBid = true
	g.trade("50")
	g.Lease.Command.Flatten = true
	g.tick()
	g.Idle(time.Minute)
	g.expect(g.Protected() && g.LastTick().Denied == reason.BidTooLow && len(g.Sent) == 2,
		"the first stop, and no other order")
}

func TestPositionIsKeptWithoutAStopThatTheVenueWouldReject(t *testing.T) {
	g := startGuarded(t)
	g.Stop()
	g.Spec += withStop
	g.stopBandBps = 200
	g.Start()
	g.Tick(2)
	g.Idle(time.Minute)
	g.expect(g.Holding() && len(g.Sent) == 1 && len(g.Anomalies(0)) == 0, "the position, and no other order")
	g.stopBandBps = 500
	g.tick()
	g.expect(g.Protected(), "a stop once it fits")
}

func TestStopThatIsListedAgainIsForgivenItsAbsence(t *testing.T) {
	g := startProtected(t)
	g.Idle(time.Minute)
	for range 2 {
		g.respondWith(notFound, "query")
		g.tick()
		g.fault = nil
		g.Idle(time.Minute)
	}
	g.expect(g.Protected() && g.stopsAtExchange() == 1 && len(g.Sent) == 2, "the first stop, and no other")
}

func TestStopDuringStartupReconciliationIsAShutdownThatSettlesNothing(t *testing.T) {
	g := startProtected(t)
	g.respondWith(noResponse, "query")
	g.Restart()
	g.Must(g.Shutdown())
	var r replay.Replayer
	for _, rec := range g.Records() {
		g.Must(r.Apply(rec))
	}
	if !r.ShutDown || r.Stopped {
		t.Errorf("expected ShutDown without Stopped, found %t and %t", r.ShutDown, r.Stopped)
	}
}
