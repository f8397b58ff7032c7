package loop_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// newLongLab returns a lab whose strategy always wants a position, from the first tick on.
func newLongLab(t *testing.T, edit ...string) *lab {
	l := &lab{Agent: agenttest.New(t, append([]string{withStrategy, "risk: {maxPositionTicks: 500}"}, edit...)...)}
	l.Strategy = &alwaysLong{}
	l.useOwnMarket()
	l.start()
	return l
}

// holding returns a lab whose agent bought 1 at 100, and holds it for as long as nothing happens.
func holding(t *testing.T, edit ...string) *lab {
	l := newLongLab(t, edit...)
	if l.Tick(1); l.State().Position.Qty != fixed.One {
		t.Fatalf("expected a position of 1, found %+v", l.LastTick())
	}
	return l
}

// faultFreeTicks runs ticks, and fails the test at an anomaly. It returns the last tick.
func (l *lab) faultFreeTicks(ticks int) (last core.Tick) {
	l.T.Helper()
	for range ticks {
		if last = l.step(); len(last.Anomalies) > 0 || last.Quarantine.Active {
			l.T.Fatalf("tick %d: expected no anomaly, found %v", last.Tick, explain.Anomalies(last.Anomalies))
		}
	}
	return last
}

func noBalances(a *core.Account) { *a = core.Account{Err: "status 502"} }

func TestFailedReadIsRepeatedWithinTheTick(t *testing.T) {
	l := holding(t)
	reads := 0
	l.account = func(a *core.Account) {
		if reads++; reads <= 2 {
			noBalances(a)
		}
	}
	if tick := l.faultFreeTicks(1); !tick.Healthy || tick.Obs.Account.Base != fixed.One {
		t.Errorf("expected the balances of the third read, found %+v", tick.Obs.Account)
	}
	reads, l.account = 0, func(a *core.Account) { reads++; noBalances(a) }
	if l.faultFreeTicks(3); reads != 3+1+1 {
		t.Errorf("expected repetitions only at the first tick of an outage, found %d reads in 3 ticks", reads)
	}
}

func TestFailedQueryOfALiveOrderIsRepeated(t *testing.T) {
	l := newLab(t)
	l.Tick(2)
	l.do = func(m *agenttest.Market, o venue.Order) venue.OrderStatus {
		m.Do(context.Background(), o)
		return venue.OrderStatus{Result: core.Pending}
	}
	l.Tick(1)
	l.failedQueries = 2
	if tick := l.faultFreeTicks(1); tick.Position != fixed.One {
		t.Errorf("expected the fill from the third query, found a position of %s", tick.Position)
	}
}

func TestGraceOfAnOutageBeginsWhenTheVenueIsBack(t *testing.T) {
	l := holding(t)
	l.account = noBalances
	l.quotes = func(quotes []guard.Quote) {
		for i := range quotes {
			quotes[i].Err = "down"
		}
	}
	l.faultFreeTicks(20)
	l.account = func(*core.Account) {}
	l.faultFreeTicks(7) // maxAgeHeld is 7.5 s
	if tick := l.step(); !sold(tick) || tick.Act.Reason != reason.StalePrices {
		t.Fatalf("expected a sell for stale prices, found %s", explain.Tick(&tick))
	}
}

func TestAccountBlocksBuysWithoutAnAnomaly(t *testing.T) {
	for why, change := range map[reason.Code]func(*core.Account){
		reason.BalancesUnknown: noBalances,
		reason.MarketClosed:    func(a *core.Account) { a.MarketStatus = "cancel_only" },
	} {
		t.Run(string(why), func(t *testing.T) {
			l := &lab{Agent: agenttest.New(t), account: change}
			l.useOwnMarket()
			l.UseVenue(&faulty{l.Market, l}) // also for the first boot
			l.start()
			if tick := l.faultFreeTicks(6); len(l.Market.Sent) > 0 || tick.Blocked != why {
				t.Fatalf("expected no buy for %s, found %q and the orders %+v", why, tick.Blocked, l.Market.Sent)
			}
			l.account = nil
			if tick := l.faultFreeTicks(1); !bought(tick) {
				t.Fatalf("expected a buy at once, found %s", explain.Tick(&tick))
			}
		})
	}
}

func TestShortfallBelowTheLastPlaceIsBooked(t *testing.T) {
	unit := fixed.MustParse("0.0001")
	lacks := func(qty fixed.Value) func(*core.Account) {
		return func(a *core.Account) {
			a.Base = max(a.Base-qty, 0)
			a.BaseUnit = unit
		}
	}
	l := holding(t)
	cost := l.State().Position.Cost
	l.account = lacks(unit - 1)
	if l.faultFreeTicks(3); l.State().Position.Qty != fixed.One-unit+1 || l.State().Position.Cost != cost {
		t.Errorf("expected the account's quantity at the same cost, found %+v", l.State().Position)
	}
	l.CheckReplay()

	l = holding(t)
	l.account = lacks(unit)
	if tick := l.step(); tick.Quarantine.Reason != core.BalanceLow {
		t.Errorf("with a whole unit missing: expected %s, found %s", core.BalanceLow, explain.Tick(&tick))
	}
}

func TestLowBalanceNamesTheCoinsThatAnotherOrderLocks(t *testing.T) {
	l := holding(t)
	l.account = func(a *core.Account) { a.Base, a.Held = 0, a.Base }
	tick := l.step()
	const want = "the account held 0 besides 1 that another order locks, but the position was 1"
	if found := explain.Tick(&tick); !strings.Contains(found, want) {
		t.Errorf("expected %q, found %q", want, found)
	}
}

// The venue takes 0.00123 of the coins as its fee, keeps 4 decimals, and trades in steps of 0.01.
func TestFeeInCoinsLeavesARightStopAndNoRemainder(t *testing.T) {
	l := newLab(t, "risk: {stopLossBps: 500, exchangeStop: true}")
	step := fixed.MustParse("0.01")
	credited := fixed.MustParse("0.9987")
	l.account = func(a *core.Account) {
		a.Base = min(a.Base, credited)
		a.BaseUnit = fixed.MustParse("0.0001")
		a.Lot.Step = step
	}
	l.do = func(m *agenttest.Market, o venue.Order) venue.OrderStatus {
		if o.Trigger == 0 {
			o.Qty -= o.Qty % step
		}
		status := m.Do(context.Background(), o)
		if o.Side == core.Buy {
			status.Fills = slices.Clone(status.Fills)
			status.Fills[0].BaseFee = fixed.MustParse("0.00123")
		}
		return status
	}
	l.faultFreeTicks(3)
	if s := l.State(); s.Position.Qty != credited || s.Stop() == nil || s.Stop().Qty != credited {
		t.Fatalf("expected a position and a stop of %s, found %s and %+v", credited, s.Position.Qty, s.Stop())
	}
	l.cancels = true
	l.faultFreeTicks(3) // the kernel's time is up
	if s := l.State(); s.Position.Qty != 0 || s.RealizedPnL != s.Cash-s.Capital || s.RealizedPnL > -fixed.One {
		t.Fatalf("expected no position, and the loss of 0.01 coins in the PnL, found %+v, PnL %s, cash %s",
			s.Position, s.RealizedPnL, s.Cash)
	}
	l.CheckReplay()
}

func TestSellIsSubmittedAlthoughTheBalanceShowsNothing(t *testing.T) {
	l := holding(t)
	l.account = func(a *core.Account) { a.Base = 0 }
	if tick := l.step(); !sold(tick) || l.State().Position.Qty != 0 || l.Market.Held() != 0 {
		t.Fatalf("expected the venue to sell the coins that it did not list, found %s", explain.Tick(&tick))
	}
}

func TestBuyThatIsCancelledUnfilledIsNoAnomaly(t *testing.T) {
	l := newLongLab(t, "risk: {cooldownTicks: 0}")
	l.answers(venue.OrderStatus{Result: core.Cancelled})
	if tick := l.faultFreeTicks(1); !bought(tick) {
		t.Fatalf("expected a buy, found %s", explain.Tick(&tick))
	}
	l.heal()
	if tick := l.faultFreeTicks(1); l.State().Kernel.Holding || tick.Act != nil {
		t.Fatalf("expected the kernel to leave without an order, found %s", explain.Tick(&tick))
	}
	const unfilled = "The last buy ended unfilled. No offer met its limit price in time."
	if why := l.Report(v1alpha1.PhaseRunning).Decision; !strings.HasSuffix(why, unfilled) {
		t.Errorf("expected %q, found %q", unfilled, why)
	}
	if l.faultFreeTicks(2); l.State().Position.Qty == 0 {
		t.Fatalf("expected the next buy, found %s", explain.Tick(l.LastTick()))
	}
	if why := l.Report(v1alpha1.PhaseRunning).Decision; strings.Contains(why, unfilled) {
		t.Errorf("expected no unfilled buy after a fill, found %q", why)
	}
	l.CheckReplay()
}

func TestMissedSellIsAnAnomaly(t *testing.T) {
	l := holding(t, "risk: {stopLossBps: 100, stopCheckInterval: 0s}")
	l.answers(venue.OrderStatus{Result: core.Cancelled})
	l.Price = agenttest.At("98.5")
	if tick := l.faultFreeTicks(1); !sold(tick) || tick.Act.Limit != fixed.MustParse("97.02") {
		t.Fatalf("expected the stop's first sell at the floor of 97.02, found %s", explain.Tick(&tick))
	}
	if tick := l.step(); tick.Quarantine.Reason != core.PositionMismatch {
		t.Fatalf("expected %s, found %s", core.PositionMismatch, explain.Tick(&tick))
	}
}

func TestUserWritesOffCoinsWhoseMarketStaysClosed(t *testing.T) {
	for status, wait := range map[string]time.Duration{core.Delisted: time.Minute, "cancel_only": time.Hour} {
		t.Run(status, func(t *testing.T) {
			l := holding(t)
			l.account = func(a *core.Account) { a.MarketStatus = status }
			l.answers(venue.OrderStatus{Result: core.Rejected, Reason: "the market is closed"})
			l.Lease.Command.Flatten = true
			l.Tick(2)
			l.Clock.Advance(wait - 10*time.Second)
			l.Lease.Resume(l.State().Quarantine.Incident)
			if l.Tick(2); l.State().Position.Qty == 0 || l.State().Quarantine.Manual {
				t.Fatalf("too early: expected the position and an automatic quarantine, found %s",
					explain.Tick(l.LastTick()))
			}
			l.Tick(10)
			l.CheckQuarantine(core.PositionGone)
			l.Lease.Resume(l.State().Quarantine.Incident)
			if l.Tick(1); l.State().Position.Qty != 0 || l.State().RealizedPnL > -100*fixed.One {
				t.Fatalf("expected the position written off at zero, found %+v and a PnL of %s",
					l.State().Position, l.State().RealizedPnL)
			}
			l.CheckReplay()
		})
	}
}

func TestOutcomeRecordsThatAnOrderWasNotSent(t *testing.T) {
	l := newLongLab(t, "risk: {cooldownTicks: 0}")
	l.answers(venue.OrderStatus{Result: core.Cancelled}.Unsent("no route"))
	l.faultFreeTicks(1)
	if got := l.Outcomes()[0]; !got.NotSent {
		t.Errorf("want an order that was not sent, got %+v", got)
	}
}
