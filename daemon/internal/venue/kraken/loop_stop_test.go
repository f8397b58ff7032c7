package kraken

import (
	"context"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// startProtected starts an agent with an exchange stop at a constant price, on an account with
// foreign coins. It returns once the first stop is working.
func startProtected(t *testing.T) *trader {
	d := newTrader(t, func(o *krakentest.Options) {
		o.Foreign = val("1")
		o.Balances["XETH"] = 0
	})
	d.Spec += "risk: {stopLossBps: 300, exchangeStop: true}"
	d.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote { return d.quote(val("2000"), val("5"), ms) }
	d.PodUID = "first"
	d.Start()
	d.Until("a working stop", 10, func() bool { return d.State().Protected() })
	return d
}

// checkFlat checks that the exchange holds only the foreign coins, and no stop order.
func (d *trader) checkFlat() {
	d.T.Helper()
	base := d.server.Balance("XETH")
	stops := d.server.Stops()
	if base != val("1") || len(stops) > 0 || d.server.Oversold() != 0 {
		d.T.Fatalf("expected the foreign coin and no stop order, found %s, %+v and %s oversold",
			base, stops, d.server.Oversold())
	}
}

func TestEveryPositionGetsAStopAndNoExitLeavesIt(t *testing.T) {
	d := startProtected(t)
	for range 30 {
		if d.Tick(1); d.Holding() != (len(d.server.Stops()) == 1) {
			t.Fatalf("tick %d: expected a stop order exactly while a position is held, found %+v",
				d.State().Tick, d.server.Stops())
		}
	}
	d.Until("a flat position", 10, d.Flat)
	d.checkFlat()
	orders := len(d.server.Orders())
	found := d.Anomalies(0)
	if orders < 9 || len(found) > 0 {
		t.Errorf("expected three trades and no anomaly, found %d orders and %v", orders, found)
	}
}

func TestFlattenSellsSoonAfterAnOutageHasLostTheCancel(t *testing.T) {
	d := startProtected(t)
	d.Clock.Advance(time.Minute) // the calls of the preflight no longer count
	d.Wait = func() { d.Clock.Advance(time.Second) }
	d.server.Fail(krakentest.Fault{Times: -1, Cut: true, Unexecuted: true})
	d.Lease.Command.Flatten = true
	d.Tick(2)
	d.server.Heal()
	d.Until("a flat position", 2, d.Flat)
	d.checkFlat()
}

// The predecessor sells after its volume was copied. Its successor has the position in its ledger,
// and the foreign coin would cover a second sale.
func TestSuccessorOnAStaleCopyOfTheLedgerPauses(t *testing.T) {
	d := startProtected(t)
	stale := t.TempDir()
	d.Must(os.CopyFS(stale, os.DirFS(d.Dir)))
	d.Until("a flat position", 10, d.Flat)
	d.Crash()

	d.Dir = stale
	d.PodUID = "second"
	d.Start()
	d.Tick(10)
	d.checkFlat()
	if latch := d.State().Latch; !latch.Paused || latch.Unrecorded == "" {
		t.Errorf("expected a pause for an order that the ledger lacks, found %+v", latch)
	}
}

func TestSuccessorOnTheWholeLedgerTradesOn(t *testing.T) {
	d := startProtected(t)
	for _, pod := range []string{"second", "third"} {
		d.PodUID = pod
		d.Restart()
		d.Until("a flat position", 10, d.Flat)
		d.checkFlat()
		d.Until("another stop", 20, func() bool { return d.State().Protected() })
	}
	if q := d.State().Quarantine; q.Active {
		t.Errorf("expected no quarantine, found %+v", q)
	}
}

func TestOnlyTheStopsStatusIsReadBetweenItsCancelAndTheNextOrder(t *testing.T) {
	for name, cause := range map[string]func(*holder){
		"a flatten": func(h *holder) { h.Lease.Command.Flatten = true; h.Tick(1) },
		"a move":    func(h *holder) { h.move(150); h.Tick(1) },
		"a gap":     func(h *holder) { h.move(-600); h.Idle(3 * time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			h := newHolder(t, nil)
			h.server.Change(noAmends)
			h.Spec += "tick: {interval: 1h}"
			h.Start()
			h.run(12)
			var mu sync.Mutex
			var requests []string
			for _, method := range append([]string{"CancelOrder", "QueryOrders", "OpenOrders", "ClosedOrders",
				"AddOrder", "ValidateOrder"}, reads...) {
				h.server.Fail(krakentest.Fault{Method: method, Times: -1, Before: func() {
					mu.Lock()
					defer mu.Unlock()
					requests = append(requests, method)
				}})
			}
			cause(h)
			got := strings.Join(requests, " ")
			want := "AssetPairs ValidateOrder QueryOrders CancelOrder QueryOrders AddOrder"
			if !strings.Contains(got, want) {
				t.Errorf("expected %s in a row, found %s", want, got)
			}
		})
	}
}

func TestKeyThatMayNoLongerTradeBlocksBuysAndSellsNothing(t *testing.T) {
	d := startProtected(t)
	for _, step := range []struct {
		right   string
		after   time.Duration
		blocked bool
	}{
		{"modify-trades", time.Hour, false},
		{"close-trades", 20 * time.Second, false},
		{"close-trades", 10 * time.Second, true},
		{"modify-trades", 30 * time.Second, false},
	} {
		d.server.SetPermissions("query-funds", "query-open-trades", "query-closed-trades", step.right)
		d.Clock.Advance(step.after)
		d.Idle(time.Second)
		blocks := d.Loop.Status().CurrentBlocks()
		if (len(blocks) > 0) != step.blocked || !d.Protected() || len(d.server.Orders()) != 2 {
			t.Fatalf("want %+v with only the buy and its stop, got %v and %+v", step, blocks, d.server.Orders())
		}
	}
}
