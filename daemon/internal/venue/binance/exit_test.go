package binance_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// position is the real loop with 0.1 ETH, bought at 2000.5. Its stop has the trigger 1940.48 and
// the limit 1901.68. It ticks only when the test says so.
type position struct {
	*venuetest.Venue
	m        *market
	proposal core.Proposal
	dead     bool
}

func (*position) WantsHistory() bool { return false }

func (p *position) Ask(context.Context, *strategy.Request) core.Proposal { return p.proposal }

func newPosition(t *testing.T, spec string) *position {
	m := newMarket(t)
	p := &position{Venue: m.agent(), m: m, proposal: core.Proposal{Want: core.Long}}
	p.Spec += `
strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}
tick: {interval: 1h}
economics: {burnShareBps: 0}
risk: {stopLossBps: 300, exchangeStop: true, stopCheckInterval: 1s, cooldownTicks: 5}
` + spec + "\n"
	p.Strategy = p
	p.Wait = func() { p.Clock.Advance(time.Millisecond) }
	p.Start()
	p.Until("a working stop", 1, p.Protected)
	p.proposal = core.Proposal{Want: core.Keep}
	p.Idle(time.Second)
	return p
}

func (p *position) propose(proposal core.Proposal) {
	p.proposal = proposal
	p.Tick(1)
}

func (p *position) refuse(o overload) { p.m.With(func(s *state) { s.Refuses = o }) }

// slide lets the price fall from 2000 to 1880, by 0.25 % a second.
func (p *position) slide() {
	for bps := int64(9975); bps >= 9400; bps -= 25 {
		p.Move(bps)
		if p.dead {
			p.Clock.Advance(time.Second)
		} else {
			p.Idle(time.Second)
		}
	}
}

// expectOrders checks the exchange's orders after the buy.
func (p *position) expectOrders(want ...string) {
	p.T.Helper()
	var got []string
	p.m.With(func(s *state) {
		for _, o := range s.Orders[1:] {
			got = append(got, describe(o))
		}
	})
	if !slices.Equal(got, want) {
		p.T.Fatalf("want the orders %q, got %q after %+v", want, got, p.Outcomes())
	}
}

func describe(o *binancetest.Order) string {
	kind := "sell"
	if o.Trigger > 0 {
		kind = fmt.Sprintf("stop %s to %s", o.Trigger, o.Price)
	}
	if o.Executed > 0 {
		return fmt.Sprintf("%s %s for %s", kind, o.Status, o.Cost)
	}
	return kind + " " + o.Status
}

// settle ends the overload, and checks the ledger against the exchange's books.
func (p *position) settle() {
	p.T.Helper()
	p.refuse(overload{})
	p.Idle(11 * time.Second)
	p.Books().Check(p.Agent)
}

const (
	resting   = "stop 1940.48 to 1901.68 NEW"
	cancelled = "stop 1940.48 to 1901.68 CANCELED"
	triggered = "stop 1940.48 to 1901.68 FILLED for 193.95"
	sold      = "sell FILLED for 199.95"
)

func TestFallThroughTheTriggerSellsAsWithoutADaemon(t *testing.T) {
	t.Run("no daemon", func(t *testing.T) {
		p := newPosition(t, "")
		p.Crash()
		p.dead = true
		p.slide()
		p.expectOrders(triggered)
	})
	for name, refused := range map[string]overload{
		"no fault":   {},
		"no orders":  {Orders: true},
		"no queries": {Queries: true},
		"nothing":    {Orders: true, Validations: true, Cancels: true, Queries: true},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPosition(t, "")
			p.refuse(refused)
			p.slide()
			p.settle()
			p.expectOrders(triggered)
			if n := p.m.requests(cancelOrder); n > 0 {
				t.Errorf("want no cancel, got %d", n)
			}
		})
	}
}

func TestOverloadBeforeASwapLeavesTheStopToSell(t *testing.T) {
	for cause, proposal := range map[string]core.Proposal{
		"flat": {Want: core.Flat},
		"move": {Want: core.Keep, Stop: val("1980")},
	} {
		for name, refused := range map[string]overload{
			"no orders":  {Orders: true, Validations: true},
			"no queries": {Queries: true},
			"no cancels": {Cancels: true},
		} {
			t.Run(cause+"/"+name, func(t *testing.T) {
				p := newPosition(t, "")
				p.m.With(noChanges)
				p.refuse(refused)
				p.propose(proposal)
				p.slide()
				p.settle()
				p.expectOrders(triggered)
			})
		}
	}
}

func TestOverloadAtAChangeLeavesOneOrderToSell(t *testing.T) {
	flat := core.Proposal{Want: core.Flat}
	move := core.Proposal{Want: core.Keep, Stop: val("1980")}
	others := overload{Validations: true, Cancels: true, Queries: true}
	const moved = "stop 1980 to 1901.68 FILLED for 197.95"
	for name, c := range map[string]struct {
		proposal core.Proposal
		refused  overload
		want     []string
	}{
		"flat, no orders":   {flat, overload{Orders: true}, []string{triggered}},
		"flat, only orders": {flat, others, []string{cancelled, sold}},
		"move, no orders":   {move, overload{Orders: true}, []string{triggered}},
		"move, only orders": {move, others, []string{cancelled, moved}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPosition(t, "")
			p.refuse(c.refused)
			p.propose(c.proposal)
			p.slide()
			p.settle()
			p.expectOrders(c.want...)
		})
	}
}

func TestSaleByAChangeThatFailsIsRepeatedAtOnce(t *testing.T) {
	for name, executed := range map[string]bool{"refused": false, "its response is lost": true} {
		t.Run(name, func(t *testing.T) {
			p := newPosition(t, "")
			p.m.fail(fault{Request: changeOrder, Status: 502, Executed: executed})
			p.propose(core.Proposal{Want: core.Flat})
			p.expectOrders(cancelled, sold)
			p.settle()
		})
	}
}

// The sell must be proven absent first: its life of 5 s, and 10 s for the exchange's lists.
func TestSellThatFailsAfterItsValidationIsRepeatedWithin17Seconds(t *testing.T) {
	p := newPosition(t, "")
	p.m.With(noChanges)
	p.m.fail(fault{Request: newOrder, Status: 503, Body: apiError(-1008, "Server is currently overloaded.")})
	p.propose(core.Proposal{Want: core.Flat})
	p.Idle(14 * time.Second)
	p.expectOrders(cancelled)
	p.Idle(3 * time.Second)
	p.expectOrders(cancelled, sold)
	p.settle()
}

func TestStopThatIsCancelledManuallyIsReplacedWithin10Seconds(t *testing.T) {
	p := newPosition(t, "")
	p.m.With(func(s *state) {
		s.Orders[1].Status = "CANCELED"
		s.Orders[1].ClientID = "web_1"
	})
	p.Idle(10 * time.Second)
	p.expectOrders(cancelled, resting)
}

func TestRestartInAGapSellsAtOnce(t *testing.T) {
	for name, before := range map[string]func(*position){
		"working stop": func(*position) {},
		"recorded change": func(p *position) {
			p.refuse(overload{Orders: true, Queries: true})
			p.propose(core.Proposal{Want: core.Flat})
			if stop := p.State().Stop(); stop == nil || stop.Stop.Next.Side == "" {
				p.T.Fatalf("want a recorded change, got %+v", stop)
			}
		},
		"recorded cancel": func(p *position) {
			p.m.With(noChanges)
			p.refuse(overload{Queries: true})
			p.propose(core.Proposal{Want: core.Flat})
			if got := p.State().Stop().Stop.State; got != core.StopPendingCancel {
				p.T.Fatalf("want a recorded cancel, got %s", got)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPosition(t, "")
			before(p)
			p.Crash()
			p.refuse(overload{})
			p.Move(9400)
			p.Start()
			p.Tick(1)
			p.expectOrders(cancelled, "sell FILLED for 187.95")
			p.settle()
		})
	}
}

func TestSuccessorIsTheNextRequestAfterTheCancel(t *testing.T) {
	for name, cause := range map[string]func(*position){
		"flat": func(p *position) { p.propose(core.Proposal{Want: core.Flat}) },
		"move": func(p *position) { p.propose(core.Proposal{Want: core.Keep, Stop: val("1980")}) },
		"gap":  func(p *position) { p.Move(9400) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPosition(t, "")
			p.m.With(noChanges)
			cause(p)
			p.Idle(3 * time.Second)
			log := p.m.log()
			if i := slices.Index(log, cancelOrder); i < 0 || i+1 == len(log) || log[i+1] != newOrder {
				t.Errorf("want an order right after a cancel, got %q", log)
			}
		})
	}
}

// The limit stays at the manifest's floor, far below the trigger, unless the band raises it.
func TestStrategysStopMovesTheOrderWithTheLowestLimitThatTheBandAllows(t *testing.T) {
	for name, c := range map[string]struct {
		sellFloor, average string
		want               []string
	}{
		"a wide band":                              {"0.2", "2200", []string{cancelled, "stop 2000 to 1901.68 NEW"}},
		"the limit at the band's edge":             {"0.863", "2200", []string{cancelled, "stop 2000 to 1901.68 NEW"}},
		"the limit outside the band":               {"0.864", "2200", []string{cancelled, "stop 2000 to 1902.71 NEW"}},
		"the trigger at its edge":                  {"0.908", "2200", []string{cancelled, "stop 2000 to 1999.6 NEW"}},
		"the trigger outside by Binance's average": {"0.908", "2210", []string{resting}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPosition(t, "")
			p.m.With(func(s *state) {
				s.SellFloor = val(c.sellFloor)
				s.Average = val(c.average)
			})
			p.Move(11_000)
			p.Clock.Advance(time.Minute) // the filters are read again
			p.propose(core.Proposal{Want: core.Keep, Stop: val("2000")})
			p.Idle(3 * time.Second)
			p.expectOrders(c.want...)
		})
	}
}

// The ticks are the shortest allowed, and the limit is a fifth of Binance's, as if five agents
// shared the address.
func TestOutageExceedsNoRateLimitLong(t *testing.T) {
	tier.Long(t)
	for name, outage := range map[string]func(*state){
		"no orders":      func(s *state) { s.Refuses.Orders = true },
		"no validations": func(s *state) { s.Refuses.Validations = true },
		"no cancels":     func(s *state) { s.Refuses.Cancels = true },
		"no queries":     func(s *state) { s.Refuses.Queries = true },
		"no response":    func(s *state) { s.Faults = []fault{{Status: 502, Lasting: true}} },
		"rejected orders": func(s *state) {
			closed := apiError(-2010, "Market is closed.")
			s.Faults = []fault{{Request: newOrder, Status: 400, Body: closed, Lasting: true}}
		},
	} {
		for cause, bps := range map[string]int64{"flat": 10_000, "gap": 9400} {
			t.Run(name+"/"+cause, func(t *testing.T) {
				p := newPosition(t, "tick: {interval: 5s}")
				p.m.With(func(s *state) { s.WeightLimit = 1200 })
				p.Idle(time.Minute)
				p.Tick(1) // it reads the limit
				p.m.With(outage)
				p.Move(bps)
				for range 24 {
					p.propose(core.Proposal{Want: core.Flat})
					p.Idle(5 * time.Second)
				}
				p.Heal()
				p.Idle(time.Minute)
				p.m.With(func(s *state) {
					if s.RateLimited > 0 {
						t.Errorf("want no request over a rate limit, got %d", s.RateLimited)
					}
				})
				p.settle()
				if held := p.Books().Base; held != 0 {
					t.Errorf("want the position sold after the outage, got %s at the exchange", held)
				}
			})
		}
	}
}

func TestRequestsPerMinuteCountsWhatTheLoopSends(t *testing.T) {
	for interval, want := range map[time.Duration]int{5 * time.Second: 40, 15 * time.Second: 20, time.Minute: 12} {
		p := newPosition(t, fmt.Sprintf("tick: {interval: %v}\nrisk: {stopCheckInterval: 5s}", interval))
		p.Wait = func() {}
		for range 2 { // the first minute follows the start
			p.m.With(func(s *state) { s.Log = nil })
			for range time.Minute / interval {
				p.Tick(1)
				p.Idle(interval - time.Millisecond)
				p.Clock.Advance(time.Millisecond)
			}
		}
		sent := p.m.requests("") - p.m.requests("GET /api/v3/ticker")
		if stated := binance.RequestsPerMinute(interval, true); sent != want || stated != float64(want) {
			t.Errorf("%v: want %d requests, got %d sent and %v stated: %q", interval, want, sent, stated, p.m.log())
		}
	}
}
