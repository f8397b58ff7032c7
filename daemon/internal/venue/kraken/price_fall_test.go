package kraken

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// startResting returns an agent on the lowest tier that bought 0.1 ETH at 2000 a minute ago. Its stop
// rests at about 1940, with a limit of about 1901. It ticks only when the test does.
func startResting(t *testing.T, interval time.Duration) *holder {
	skipPollDelays(t)
	h := newHolder(t, lowestTier)
	h.Spec += fmt.Sprintf("tick: {interval: %v, deadline: 5s}\n", interval)
	h.Start()
	h.run(12)
	if !h.Protected() {
		t.Fatalf("expected a working stop, found %+v", h.State())
	}
	return h
}

// eachWay runs a subtest at an exchange that amends orders, and at one that leaves only the swap.
func eachWay(t *testing.T, name string, run func(t *testing.T, way func(*rules))) {
	t.Run(name+"/amend", func(t *testing.T) { run(t, func(*rules) {}) })
	t.Run(name+"/swap", func(t *testing.T) { run(t, noAmends) })
}

// slide lets the price fall by 0.25 % a second, for 30 s.
func (h *holder) slide() {
	for range 30 {
		h.move(-25)
		h.Idle(time.Second)
	}
}

// expect runs the work between ticks until done, for at most limit.
func (h *holder) expect(what string, limit time.Duration, done func() bool) {
	h.T.Helper()
	for end := h.Clock.Elapsed() + limit; !done(); h.Idle(time.Second) {
		if h.Clock.Elapsed() >= end {
			h.T.Fatalf("expected %s within %v, found %+v after\n%s", what, limit, h.State().Open, h.requests())
		}
	}
}

func (h *holder) requests() string { return strings.Join(h.server.Log(), "\n") }

// sold reports whether the exchange holds only the foreign coins.
func (h *holder) sold() bool { return h.server.Balance("XETH") == h.foreign }

// checkSold checks that the ledger soon agrees with the exchange, within the rate limit.
func (h *holder) checkSold() {
	h.T.Helper()
	h.server.Heal()
	h.expect("the sale in the ledger", 20*time.Second, h.Flat)
	h.checkFlat()
	if cash := h.server.Balance("ZUSD"); h.State().Cash != cash || h.server.Exceeded() > 0 {
		h.T.Errorf("expected cash of %s within the rate limit, found %s after\n%s", cash, h.State().Cash, h.requests())
	}
}

// The stop fills at the first bid below its trigger, as it would for a dead daemon.
func TestOverloadInAFallLeavesTheSaleToTheStop(t *testing.T) {
	const orders = krakentest.Orders | krakentest.Validations
	noFault := func(*holder) {}
	flat := func(h *holder) { h.want = core.Flat; h.Tick(1) }
	move := func(h *holder) { h.move(150); h.Tick(1) }
	for _, test := range []struct {
		name    string
		refused krakentest.Requests
		before  func(*holder)
	}{
		{"no fault", 0, noFault},
		{"one busy response", 0, func(h *holder) {
			h.server.Fail(krakentest.Fault{Method: "AddOrder", Unexecuted: true, Errors: []string{"EService:Busy"}})
		}},
		{"no orders, although they validate", krakentest.Orders, noFault},
		{"no queries", krakentest.Queries, noFault},
		{"flat, and no orders", orders, flat},
		{"flat, and no queries", krakentest.Queries, flat},
		{"flat, and no cancels", krakentest.Cancels, flat},
		{"a move, and no orders", orders, move},
		{"a move, and no queries", krakentest.Queries, move},
	} {
		eachWay(t, test.name, func(t *testing.T, way func(*rules)) {
			h := startResting(t, time.Hour)
			h.server.Change(way)
			h.server.Refuse(test.refused)
			test.before(h)
			h.slide()
			all := h.server.Orders()
			if stop := all[1]; len(all) != 2 || stop.Executed != val("0.1") || stop.Cost < val("193.5") {
				t.Fatalf("expected only the first stop, filled above 1935, found %+v after\n%s", all, h.requests())
			}
			h.checkSold()
		})
	}
}

func TestGapIsSoldSoonAfterOneBusyResponse(t *testing.T) {
	for method, c := range map[string]struct {
		amends string
		limit  time.Duration
		orders int
	}{
		"AmendOrder": {"", 2 * time.Second, 2},
		"AddOrder":   {"none", 20 * time.Second, 3},
	} {
		t.Run(method, func(t *testing.T) {
			h := startResting(t, time.Hour)
			h.server.Change(func(r *rules) { r.Amends = c.amends })
			h.server.Fail(krakentest.Fault{Method: method, Unexecuted: true, Errors: []string{"EService:Busy"}})
			h.move(-600)
			h.expect("the sale", c.limit, h.sold)
			if all := h.server.Orders(); len(all) != c.orders || c.orders == 3 && all[2].Trigger != 0 {
				t.Errorf("expected %d orders, and no second stop above the market, found %+v", c.orders, all)
			}
			h.checkSold()
		})
	}
}

func TestStopThatIsCancelledManuallyIsReplacedBetweenTicks(t *testing.T) {
	h := startResting(t, time.Hour)
	h.server.Cancel(h.server.Stops()[0].TxID)
	h.expect("another stop", 11*time.Second, func() bool { return len(h.server.Stops()) == 1 })
}

func TestStartInAGapSellsAtOnce(t *testing.T) {
	for name, beforeCrash := range map[string]func(*holder){
		"a working stop": func(*holder) {},
		"a recorded change": func(h *holder) {
			h.server.Refuse(krakentest.Orders | krakentest.Queries)
			h.want = core.Flat
			h.Tick(1)
			if stop := h.State().Stop(); stop == nil || stop.Stop.Next.Side == "" {
				h.T.Fatalf("expected a pending change, found %+v", stop)
			}
		},
		"a recorded cancel": func(h *holder) {
			h.server.Change(noAmends)
			h.server.Fail(krakentest.Fault{Method: "CancelOrder", Unexecuted: true, Status: 503, After: func() {
				h.server.Refuse(krakentest.Queries)
			}})
			h.want = core.Flat
			h.Tick(1)
			if got := h.State().Open.Stop.State; got != core.StopPendingCancel {
				h.T.Fatalf("expected a pending cancel, found %s", got)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := startResting(t, time.Hour)
			beforeCrash(h)
			h.Crash()
			h.server.Heal()
			h.move(-600)
			h.Start()
			h.Tick(1)
			h.expect("the sale", 2*time.Second, h.sold)
			h.checkSold()
		})
	}
}

func TestOutageStaysWithinTheLowestRateLimit(t *testing.T) {
	const all = krakentest.Orders | krakentest.Validations | krakentest.Cancels | krakentest.Queries |
		krakentest.Balances
	for name, refused := range map[string]krakentest.Requests{
		"everything":  all,
		"orders":      krakentest.Orders,
		"validations": krakentest.Validations,
		"cancels":     krakentest.Cancels,
		"queries":     krakentest.Queries,
	} {
		for _, interval := range []time.Duration{500 * time.Millisecond, 5 * time.Second, time.Minute} {
			t.Run(fmt.Sprint(name, ", ticks of ", interval), func(t *testing.T) {
				h := startResting(t, interval)
				h.interval = interval
				if refused == krakentest.Validations || refused == krakentest.Cancels { // Only a swap needs them.
					h.server.Change(noAmends)
				}
				h.server.Refuse(refused)
				h.want = core.Flat
				h.run(int(time.Minute / interval))
				h.server.Heal()
				healed := h.Clock.Elapsed()
				for !h.sold() && h.Clock.Elapsed()-healed < 25*time.Second {
					if interval < time.Minute {
						h.run(1)
					} else {
						h.Idle(time.Second)
					}
				}
				t.Logf("sold %v after the outage", h.Clock.Elapsed()-healed)
				if !h.sold() {
					t.Fatalf("expected the sale within 25 s of the outage's end, found none after\n%s", h.requests())
				}
				h.checkSold()
			})
		}
	}
}
