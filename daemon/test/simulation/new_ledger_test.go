package simulation

import (
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// addPastOrders gives the account filled buys of another client, which were placed that long ago. Call it
// for the oldest ones first.
func (w *world) addPastOrders(count int, age time.Duration, idPrefix string) {
	const qty, price = fixed.One / 10, 2000 * fixed.One
	at := time.Now().Add(-age)
	for n := range count {
		id := fmt.Sprintf("%s%0*x", idPrefix, 32-len(idPrefix), n)
		switch x := w.exchange.(type) {
		case kraken:
			txid := x.Place(krakentest.Order{ClientID: id, Side: "buy", Volume: qty, Executed: qty, Limit: price})
			x.Amend(txid, func(o *krakentest.Order) {
				o.Status = "closed"
				o.Opened = at
				o.Closed = at
			})
		case binance:
			x.With(func(s *binancetest.State) {
				s.Orders = append(s.Orders, &binancetest.Order{
					ClientID: id, Side: "BUY", Type: "LIMIT", TimeInForce: "IOC", Status: "FILLED", Manual: true,
					Qty: qty, Executed: qty, Price: price, Time: at.UnixMilli(), Updated: at.UnixMilli(),
				})
			})
		}
	}
}

// TestNewLedgerLooksBackAYear checks that a new ledger pauses if an agent has traded its market
// within a year.
func TestNewLedgerLooksBackAYear(t *testing.T) {
	const day = 24 * time.Hour
	type orders struct {
		count int
		age   time.Duration
	}
	for name, c := range map[string]struct {
		// agent is the age of an earlier agent's buy, or 0. The owner's orders come after it.
		agent  time.Duration
		owner  orders
		pauses bool
		// within bounds the time until the first buy.
		within time.Duration
	}{
		"an empty account":             {within: 10 * time.Second},
		"a trade two days ago":         {agent: 2 * day, pauses: true},
		"a trade 364 days ago":         {agent: 364 * day, owner: orders{199, 3 * day}, pauses: true},
		"a trade 367 days ago":         {agent: 367 * day, within: 10 * time.Second},
		"a trade before a busy day":    {agent: 23 * time.Hour, owner: orders{300, time.Hour}, pauses: true},
		"1500 old orders of the owner": {owner: orders{1500, 30 * day}, within: 15 * time.Second},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			t.Run(name+" on "+venue, func(t *testing.T) {
				s := must(parse(venue + " 5s stop lowtier:"))
				prepare := func(w *world) {
					w.invariants = nil // They expect no pause.
					if c.agent > 0 {
						w.addPastOrders(1, c.agent, core.OrderIDMark)
					}
					w.addPastOrders(c.owner.count, c.owner.age, "")
				}
				r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
					w.await(max(c.within, time.Minute), w.holding)
					took := time.Since(w.begun)
					paused := must(replay.Head(w.ledgerDir())).State.Latch.Unrecorded != ""
					t.Logf("bought: %t, after %v", w.holding(), took)
					if paused != c.pauses || w.holding() == c.pauses || !c.pauses && took > c.within {
						t.Errorf("expected a pause: %t, or a buy within %v; found a pause: %t, and %q after %v",
							c.pauses, c.within, paused, w.fills(), took)
					}
				})
				if r.failure != nil {
					t.Error(r.failure)
				}
			})
		}
	}
}

func TestResumedLedgerDoesNotLookBackAgain(t *testing.T) {
	s := must(parse("kraken 5s stop: wait=15s release crash=clean wait=45s"))
	prepare := func(w *world) {
		w.invariants = nil // They expect no pause.
		w.addPastOrders(1, 100*time.Hour, core.OrderIDMark)
	}
	r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
		if !w.holding() {
			t.Error("expected a buy after the resume, found none")
		}
	})
	if r.failure != nil {
		t.Error(r.failure)
	}
}
