package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// In limit_only, Kraken matches no order and takes no stop order. A cancelled stop could not be replaced.
func TestStopIsKeptWhileKrakenTakesOnlyLimitOrders(t *testing.T) {
	for _, interval := range []string{"1s", "1h"} {
		s := must(parse("kraken " + interval + " stop: hold want=keep wait=12s limitonly=40s fall=350 wait=35s"))
		r := runWith(t, s, traceOutput(), func(w *world) {
			w.finished = true
			w.crash(false)
			w.pass(10 * time.Second)
			if got := w.fills(); got != "buy stop" || w.quarantine.Active {
				t.Errorf("%s: expected a sale by the stop and no quarantine, found %q and %+v", s, got, w.quarantine)
			}
		})
		if r.failure != nil {
			t.Errorf("%s\n%s", r.failure, s.command())
		}
	}
}

// Other exchanges match limit orders in such a mode, so a position without a stop loses nothing by trying.
func TestSellIsSubmittedWhileKrakenTakesOnlyLimitOrders(t *testing.T) {
	s := must(parse("kraken 1m: hold want=keep limitonly=10m wait=6m flatten wait=15s"))
	r := runWith(t, s, traceOutput(), func(w *world) {
		if !slices.ContainsFunc(w.exchange.books().orders, func(o order) bool { return o.side == core.Sell }) {
			t.Error("expected a sell at the exchange, found none")
		}
	})
	if r.failure != nil {
		t.Errorf("%s\n%s", r.failure, s.command())
	}
}
