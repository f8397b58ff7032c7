package loop_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// busyMarket rejects some orders for a transient reason.
type busyMarket struct {
	*agenttest.Market
	rejections int
}

func (m *busyMarket) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if m.rejections == 0 {
		return m.Market.Do(ctx, o)
	}
	m.rejections--
	return venue.OrderStatus{Result: core.Rejected, Transient: true}
}

type retryResult struct {
	Buys      int
	Holding   bool
	Anomalies []core.AnomalyCode
}

func expectRetries(a *agenttest.Agent, want retryResult) {
	a.T.Helper()
	got := retryResult{Holding: a.Holding()}
	for _, tick := range a.Ticks() {
		if tick.Act != nil && tick.Act.Side == core.Buy {
			got.Buys++
		}
		for _, anomaly := range tick.Anomalies {
			got.Anomalies = append(got.Anomalies, anomaly.Code)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		a.T.Errorf("-want +got:\n%s\nafter %+v", diff, a.Outcomes())
	}
	a.Crash()
	a.CheckReplay()
}

func TestLostBuyOfACandleIsDecidedAgainUntilItsThirdFailure(t *testing.T) {
	for lost, want := range map[int]retryResult{
		1: {Buys: 2, Holding: true},
		2: {Buys: 3, Holding: true},
		3: {Buys: 3, Anomalies: []core.AnomalyCode{core.OrderRejected}},
	} {
		a := newCandleAgent(t, core.Long, "risk: {cooldownTicks: 5}")
		a.Stop()
		a.UseVenue(&busyMarket{a.UseMarket(paper.Config{}), lost})
		a.Start()
		a.poll()
		a.Tick(1)
		a.Idle(55 * time.Second)
		if len(a.asked) != 1 {
			t.Errorf("want the strategy asked once, got %d requests", len(a.asked))
		}
		expectRetries(a.Agent, want)
	}
}

func TestRetryAfterARestartNeedsACandleAsYoungAsAFirstTry(t *testing.T) {
	for sinceClose, want := range map[time.Duration]retryResult{
		3 * time.Second:  {Buys: 2, Holding: true},
		42 * time.Second: {Buys: 1},
	} {
		a := newCandleAgent(t, core.Long)
		a.Stop()
		a.UseVenue(&busyMarket{a.UseMarket(paper.Config{}), 1})
		a.Start()
		a.poll()
		a.Tick(1)
		a.Stop()
		a.Clock.Advance(a.Clock.Now().Truncate(time.Minute).Add(sinceClose).Sub(a.Clock.Now()))
		a.Start()
		for range 3 { // The kernel needs two ticks to forget the first try.
			a.tickNow()
		}
		expectRetries(a.Agent, want)
	}
}

func (*strictVenue) Ask(context.Context) (fixed.Value, error) { return 103 * fixed.One, nil }

func TestMissedBuyHasThreeTriesAndIsThenReportedOnce(t *testing.T) {
	t.Parallel()
	answers := map[string]venue.OrderStatus{
		"miss": {Result: core.Cancelled},
		"fail": {Result: core.Rejected, Transient: true},
		"fill": {},
		"held": {Result: core.Rejected, Transient: true, NotSent: true},
	}
	after := func(tries int, limit string) []loop.MissedBuy {
		return []loop.MissedBuy{{Tries: tries, Limit: fixed.MustParse(limit), Ask: 103 * fixed.One}}
	}
	// In a script, "miss", "fail", "held" (never sent) and "fill" tick until a buy has got that answer, or ten
	// times. "@99" sets the price, a duration passes, and any other word is pushed.
	for _, c := range []struct {
		script string
		want   retryResult
		missed []loop.MissedBuy
	}{
		{"long miss miss fill", retryResult{Buys: 3, Holding: true}, nil},
		{"long miss miss @101 miss fill", retryResult{Buys: 3}, after(3, "102.01")},
		{"long fail miss fail fill", retryResult{Buys: 3}, after(3, "101")},
		{"long fail fail fail fill", retryResult{Buys: 3, Anomalies: []core.AnomalyCode{core.OrderRejected}}, nil},
		{"long held held held held miss miss fill", retryResult{Buys: 7, Holding: true}, nil},
		{"long&below=100&valid=1h held 5m held held held fill",
			retryResult{Buys: 4, Anomalies: []core.AnomalyCode{core.OrderRejected}}, nil},
		{"long miss @101 fill", retryResult{Buys: 2, Holding: true}, nil},
		{"long miss @101.01 fill", retryResult{Buys: 1},
			[]loop.MissedBuy{{Tries: 1, Limit: 101 * fixed.One, Ask: 103 * fixed.One, PriceRose: true}}},
		{"long miss @100.9 miss @101.01 fill", retryResult{Buys: 2},
			[]loop.MissedBuy{{Tries: 2, Limit: fixed.MustParse("101.909"), Ask: 103 * fixed.One, PriceRose: true}}},
		{"long miss @102 long fill", retryResult{Buys: 2, Holding: true}, nil},
		{"long miss flat fill", retryResult{Buys: 1}, nil},
		{"long&stop=99 miss @99 fill", retryResult{Buys: 1}, nil},
		{"long miss 5m fill", retryResult{Buys: 1}, after(1, "101")},
		{"long miss miss long&below=100 miss miss fill", retryResult{Buys: 5, Holding: true}, nil},
		{"long&below=100 miss @100.01 fill", retryResult{Buys: 1}, nil},
		{"long&below=100&valid=1m miss 1m fill", retryResult{Buys: 1}, after(1, "101")},
		{"long&below=100 miss @101 fill 1h @100 miss miss fill", retryResult{Buys: 3}, after(3, "101")},
	} {
		t.Run(c.script, func(t *testing.T) {
			a := newPusher(t, "economics: {slippageBpsLimit: 100}")
			var missed []loop.MissedBuy
			var ordered bool
			a.Loop.Observers = append(a.Loop.Observers, loop.Observer{Tick: func(e *loop.TickEvent) {
				ordered = e.Decision.Action != nil
				if e.MissedBuy.Tries > 0 {
					missed = append(missed, e.MissedBuy)
				}
			}})
			for word := range strings.FieldsSeq(c.script) {
				answer, isAnswer := answers[word]
				switch pause, err := time.ParseDuration(word); {
				case isAnswer:
					a.venue.answer = answer
					ordered = false
					for i := 0; i < 10 && !ordered; i++ {
						a.Tick(1)
					}
				case err == nil:
					a.Clock.Advance(pause)
				case word[0] == '@':
					a.Price = agenttest.At(word[1:])
				default:
					a.push("want=" + word)
				}
			}
			if diff := cmp.Diff(c.missed, missed); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
			expectRetries(a.Agent, c.want)
		})
	}
}

func TestMissedBuyIsTriedAgainWithinAMinuteBetweenDailyTicks(t *testing.T) {
	t.Parallel()
	a := newPusher(t, "tick: {interval: 24h}", "risk: {cooldownTicks: 5}")
	a.venue.answer.Result = core.Cancelled
	a.send("long")
	a.Idle(time.Minute)
	expectRetries(a.Agent, retryResult{Buys: 3})
}

func TestNewerLongSetsTheTermsOfTheRemainingTries(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.venue.answer.Result = core.Cancelled
	a.send("long&stop=97&target=110")
	a.venue.answer.Result = ""
	a.expectMessage(a.send("long&size=0.5&stop=98&target=120"),
		"buys, unless something blocks it by then. If an outage delays the buy, the signal waits for up to 5 minutes. "+
			"The strategy's stop will be 98, and its target 120")
	a.Tick(2)
	a.expectHeld("2")
	a.expectLevels("98 120")
}

func TestKeepAmendsALongThatAwaitsAnotherTryAndDoesNotDelayIt(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.venue.answer.Result = core.Cancelled
	a.send("long&size=0.5&stop=97")
	a.venue.answer.Result = ""
	a.send("keep&stop=98")
	a.expectMessage(a.send("keep&target=120"),
		"leaves the earlier long in force. The strategy's stop will be 98, and its target 120")
	a.send("keep")
	a.expectHeld("2")
	a.expectLevels("98 120")
}

// once is a strategy that proposes a long with all its terms, and then what next holds.
type once struct {
	asked bool
	next  core.Want
}

func (*once) WantsHistory() bool { return false }

func (s *once) Ask(context.Context, *strategy.Request) core.Proposal {
	if s.asked {
		return core.Proposal{Want: s.next}
	}
	s.asked = true
	const one = fixed.One
	return core.Proposal{Want: core.Long, Size: one / 2, Stop: 99 * one, Target: 120 * one, Why: "news"}
}

func TestLostBuyKeepsTheTermsOfItsSignal(t *testing.T) {
	for _, c := range []struct {
		name, interval string
		next           core.Want
		meanwhile      func(*guarded)
		want           retryResult
	}{
		{"hourly ticks", "1h", core.Keep, func(*guarded) {}, retryResult{Buys: 2, Holding: true}},
		{"frequent ticks", "10s", core.Keep, func(g *guarded) { g.Tick(60) }, retryResult{Buys: 2, Holding: true}},
		{"a restart", "1h", core.Keep, func(g *guarded) {
			g.Crash()
			g.Start()
			g.Tick(1)
		}, retryResult{Buys: 2, Holding: true}},
		{"the strategy wants to be flat", "1h", core.Flat, func(g *guarded) { g.Tick(1) }, retryResult{Buys: 1}},
		{"a long sleep", "1h", core.Keep, func(g *guarded) { g.Clock.Advance(5 * time.Minute) }, retryResult{Buys: 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newGuarded(t, "tick: {interval: "+c.interval+"}\noracle: {maxAge: 60s}", "risk: {cooldownTicks: 20}")
			g.Strategy = &once{next: c.next}
			g.Wait = func() { g.Clock.Advance(time.Second) }
			g.respondWith(noResponse, "buy")
			g.Start()
			g.Tick(1)
			g.fault = nil
			c.meanwhile(g)
			g.Idle(2 * time.Minute)
			s := g.State()
			got := fmt.Sprintln(s.Position.Qty, s.Strategy.Stop, s.Strategy.Target, s.Strategy.Opened.Why)
			if want := "0.5 99 120 news\n"; g.Holding() && got != want {
				t.Errorf("want %q, got %q", want, got)
			}
			expectRetries(g.Agent, c.want)
		})
	}
}

func TestSleepCountsTowardsTheHoldingTime(t *testing.T) {
	for name, c := range map[string]struct {
		gap, jump time.Duration
		age       uint64
	}{
		"a late tick":         {gap: 2*time.Hour - time.Second, age: 1},
		"one tick missed":     {gap: 2 * time.Hour, age: 2},
		"a jump of the clock": {gap: time.Hour, jump: 24 * time.Hour, age: 1},
		"a night":             {gap: 8 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			g := startGuarded(t, hourlyWithGrace, "risk: {maxPositionTicks: 8}")
			g.Wait = func() {}
			g.Clock.Advance(time.UnixMilli(g.State().RegularMS).Add(c.gap).Sub(g.Clock.Now()))
			g.Loop.Clock.Wall = func() time.Time { return g.Clock.Now().Add(c.jump) }
			g.Tick(1)
			if c.age == 0 {
				g.expect(g.Flat() && g.LastTick().Act.Reason == reason.MaxHoldingTime, "a sale for the holding time")
			} else if got := g.State().Age(); got != c.age || !g.Holding() {
				t.Errorf("want a position of the age %d, got %d", c.age, got)
			}
			g.expect(len(g.Anomalies(0)) == 0, "no anomaly")
			g.Crash()
			g.CheckReplay()
		})
	}
}

func TestStopThatIsCancelledDuringAnOutageIsPlacedAgain(t *testing.T) {
	g := startGuarded(t, hourlyWithGrace, "risk: {exchangeStop: true}")
	g.Price = agenttest.At("")
	g.Idle(10 * time.Minute)
	g.cancelManually()
	g.Tick(1) // the tick sees the cancel before a query between ticks does
	g.expect(g.Protected() && len(g.Anomalies(0)) == 0, "another stop, and no anomaly")

	g.fault = func(request string, _ venue.Order, pass func() venue.OrderStatus) venue.OrderStatus {
		if strings.HasPrefix(request, "stop") {
			return venue.OrderStatus{Result: core.Rejected, Transient: true}
		}
		return pass()
	}
	g.cancelManually()
	g.Tick(1)
	g.Idle(4 * time.Minute)
	g.expect(g.Holding(), "the position during its grace")
	g.Idle(90 * time.Second)
	g.expect(g.Flat(), "a sale once it has had no stop for its whole grace")
}
