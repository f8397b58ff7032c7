package kraken

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// holder is an agent that wants to be long at all times, on an account with foreign coins. It has a
// trailing stop and an exchange stop.
type holder struct {
	*trader
	want         core.Want
	price, depth fixed.Value
	foreign      fixed.Value
	interval     time.Duration
}

func newHolder(t *testing.T, change func(*krakentest.Options)) *holder {
	h := &holder{want: core.Long, price: val("2000"), depth: val("5"), interval: 5 * time.Second}
	h.trader = newTrader(t, func(o *krakentest.Options) {
		o.Foreign = val("1")
		o.Balances["XETH"] = 0
		if change != nil {
			change(o)
		}
		h.foreign = o.Foreign
	})
	h.Spec += "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}\n" +
		"risk: {trailingStopBps: 300, stopCheckInterval: 1s, exchangeStop: true}\n"
	h.Strategy = h
	h.PodUID = "first"
	h.Wait = func() {}
	h.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		return h.quote(h.price, h.depth, ms)
	}
	return h
}

func (*holder) WantsHistory() bool { return false }

func (h *holder) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if q.Position == nil && q.Tick%2 == 0 { // after a forced exit, only a new signal buys
		return core.Proposal{Want: core.Flat}
	}
	return core.Proposal{Want: h.want}
}

// period runs a tick, and the time until the next.
func (h *holder) period() error {
	if err := h.TryTick(1); err != nil {
		return err
	}
	return h.TryIdle(h.interval)
}

func (h *holder) run(periods int) {
	h.T.Helper()
	for range periods {
		h.Must(h.period())
	}
}

// move changes the price by bps, in whole cents.
func (h *holder) move(bps int) {
	const cent = fixed.One / 100
	h.price = (h.price + h.price/fixed.BpsScale*fixed.Value(bps)) / cent * cent
	h.quote(h.price, h.depth, 0)
}

// skipPollDelays saves waits that change nothing, because the exchange's clock is the test's.
func skipPollDelays(t *testing.T) {
	delays := pollDelays
	pollDelays = make([]time.Duration, len(delays))
	t.Cleanup(func() { pollDelays = delays })
}

func lowestTier(o *krakentest.Options) {
	o.Calls = 15
	o.CallsPerSecond = 0.33
}

// ownAccount leaves no foreign coins, which would hide a low balance.
func ownAccount(o *krakentest.Options) { o.Foreign = 0 }

func TestFilledStopIsNoAnomaly(t *testing.T) {
	wick := func(h *holder) { h.quote(val("1915"), h.depth, 0) }
	for name, event := range map[string]func(*holder){
		"a wick":         wick,
		"a gap":          func(h *holder) { h.move(-500) },
		"during a crash": func(h *holder) { h.Crash(); wick(h); h.Clock.Advance(time.Minute); h.Start() },
		"at a takeover":  func(h *holder) { h.Crash(); wick(h); h.PodUID = "second"; h.Start() },
		"at its move": func(h *holder) {
			h.server.Fail(krakentest.Fault{Method: "AmendOrder", Before: func() { wick(h) }})
			h.move(150)
		},
		"at its cancel": func(h *holder) {
			h.server.Change(noAmends)
			h.server.Fail(krakentest.Fault{Method: "CancelOrder", Before: func() { wick(h) }})
			h.move(150)
		},
	} {
		for _, lag := range []time.Duration{0, 3 * time.Second, 9 * time.Second} {
			t.Run(fmt.Sprint(name, " with a lag of ", lag), func(t *testing.T) {
				skipPollDelays(t)
				h := newHolder(t, func(o *krakentest.Options) { lowestTier(o); ownAccount(o) })
				h.Spec += "risk: {cooldownTicks: 20}"
				h.Start()
				h.run(8)
				h.server.Lag(lag)
				event(h)
				h.run(8)
				if found := h.Anomalies(0); len(found) > 0 || !h.Flat() || h.State().Cash != h.server.Balance("ZUSD") {
					t.Errorf("expected the fill to be booked without an anomaly, found %v after\n%s",
						found, strings.Join(h.server.Log(), "\n"))
				}
			})
		}
	}
}

func TestHoldingStaysWithinTheLowestRateLimit(t *testing.T) {
	replaced := func(f krakentest.Fault) func(*holder) {
		return func(h *holder) {
			if f.Method != "AmendOrder" {
				h.server.Change(noAmends)
			}
			h.server.Fail(f)
			h.move(150)
		}
	}
	for name, event := range map[string]func(*holder){
		"a crash":    func(h *holder) { h.Restart() },
		"a rollout":  func(h *holder) { h.Stop(); h.PodUID = "second"; h.Start() },
		"a takeover": func(h *holder) { h.PodUID = "second"; h.Restart() },
		"a rally": func(h *holder) {
			for range 4 {
				h.move(150)
				h.run(1)
			}
		},
		"a move's response is lost": replaced(krakentest.Fault{Method: "AmendOrder", Cut: true}),
		"a move never arrives":      replaced(krakentest.Fault{Method: "AmendOrder", Cut: true, Unexecuted: true}),
		"a stop's response is lost": replaced(krakentest.Fault{Method: "AddOrder", Cut: true}),
		"a stop never arrives":      replaced(krakentest.Fault{Method: "AddOrder", Cut: true, Unexecuted: true}),
		"a stop arrives too late": replaced(krakentest.Fault{
			Method:     "AddOrder",
			Unexecuted: true,
			Errors:     []string{lateDeadline},
		}),
		"a cancel never arrives":    replaced(krakentest.Fault{Method: "CancelOrder", Cut: true, Unexecuted: true}),
		"the lists lag by 3 s":      func(h *holder) { h.server.Lag(3 * time.Second); h.move(150) },
		"the user cancels the stop": func(h *holder) { h.server.Cancel(h.server.Stops()[0].TxID) },
	} {
		t.Run(name, func(t *testing.T) {
			skipPollDelays(t)
			h := newHolder(t, lowestTier)
			h.Start()
			h.run(20)
			event(h)
			h.run(12)
			if found := h.Anomalies(0); len(found) > 0 || !h.Protected() || len(h.server.Stops()) != 1 {
				t.Errorf("expected a working stop and no anomaly, found %+v and %v after\n%s", h.server.Stops(), found,
					strings.Join(h.server.Log(), "\n"))
			}
		})
	}
}

// The fallback exit's ID is in no record, because the write that failed is the buy's outcome.
func TestOwnFallbackExitIsNoUnrecordedOrder(t *testing.T) {
	h := newHolder(t, nil)
	h.Start()
	h.OnNextOrder(core.Buy, func(core.Action) { h.Disk = agenttest.Disk{FailAt: 1} })
	if err := h.TryTick(10); !ledgerFailed(err) {
		t.Fatalf("expected the ledger to fail, found %v", err)
	}
	h.Crash()
	h.TearTail()
	h.Disk = agenttest.Disk{}
	h.want = core.Flat
	h.Start()
	h.run(8)
	if h.checkFlat(); !h.Flat() || !h.Resolved() || h.State().Quarantine.Manual {
		t.Errorf("expected the exit to be booked, found %+v", h.State())
	}
}

func TestRestartedHolderSellsWhileTheClosedOrdersFail(t *testing.T) {
	h := newHolder(t, nil)
	h.Start()
	h.run(5)
	h.Stop()
	h.server.Fail(krakentest.Fault{Method: "ClosedOrders", Status: 503, Times: -1})
	h.Clock.Advance(time.Minute)
	h.move(-1000)
	h.Start()
	h.run(3)
	h.checkFlat()
}

// The user has seen the order, and need not resume a second pause for it.
func TestUnrecordedOrderPausesOnce(t *testing.T) {
	h := newHolder(t, nil)
	data := t.TempDir()
	var err error
	h.Local, err = command.Open(data)
	h.Must(err)
	h.Start()
	h.run(5)
	id := core.OrderIDMark + strings.Repeat("a", 26)
	h.server.Place(krakentest.Order{ClientID: id, Side: "buy", Status: "canceled"})
	h.Clock.Advance(time.Second)
	h.PodUID = "second"
	h.Restart()
	h.run(10)
	if got := h.State().Latch.Unrecorded; got != id {
		t.Fatalf("expected a pause for %s, found one for %q", id, got)
	}
	h.Crash()
	h.PodUID = "third"
	_, err = command.Submit(data, command.Request{Control: controlcmd.Resume})
	h.Must(err)
	h.Start()
	h.run(10)
	if incident := h.State().Incident(); incident != "" {
		t.Errorf("expected no second pause, found the incident %s", incident)
	}
}

func TestExchangeStopDoesNotWidenTheSlippageOfAnExit(t *testing.T) {
	for name, cause := range map[string]func(*holder){
		"the strategy":  func(h *holder) { h.want = core.Flat; h.Tick(1) },
		"a take-profit": func(h *holder) { h.Tick(1); h.move(1000); h.Idle(3 * time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			h := newHolder(t, nil)
			h.Spec += "risk: {takeProfitBps: 500}"
			h.Start()
			h.run(5)
			cause(h)
			orders := h.server.Orders()
			want := h.price / 1000 * 995
			// The venue's bid is a little below the price.
			if sell := orders[len(orders)-1]; !h.Flat() || sell.Limit > want || sell.Limit < want-fixed.One {
				t.Errorf("expected a sell with a limit of about %s, found %+v", want, sell)
			}
			h.CheckReplay()
		})
	}
}

// If the statement is wrong, two stops would rest, and the second could sell the foreign coins.
func TestResolvedStopIsCancelledBeforeItIsReplaced(t *testing.T) {
	h := newHolder(t, nil)
	h.Start()
	h.run(5)
	for _, method := range []string{"QueryOrders", "OpenOrders"} {
		h.server.Fail(krakentest.Fault{Method: method, Times: -1, Errors: []string{"EGeneral:Permission denied"}})
	}
	skipPollDelays(t)
	h.run(3)
	if text, done, err := h.Loop.Executor.Resolve(core.Resolution{ID: h.State().Open.ID, By: "user"}); !done {
		t.Fatalf("expected a resolution, found %q and %v", text, err)
	}
	if stops := h.server.Stops(); len(stops) > 0 {
		t.Errorf("expected no stop, found %+v", stops)
	}
}

func ledgerFailed(err error) bool {
	halt, ok := errors.AsType[*loop.HaltError](err)
	return ok && halt.Reason == fault.HaltLedgerPoisoned
}
