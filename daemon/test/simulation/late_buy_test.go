package simulation

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// timeUntil returns how long it takes until done, in whole steps. It gives up after two minutes.
func (s *swarmWorld) timeUntil(done func() bool) time.Duration {
	begun := time.Now()
	for !done() && time.Since(begun) < 2*time.Minute {
		s.step()
	}
	return time.Since(begun)
}

func (s *swarmWorld) stopIsOpen() bool { return len(s.exchange.books().open()) > 0 }

// expectTrueTrade compares the ledger and its only trade with the exchange, whose cash has also changed by other.
func (s *swarmWorld) expectTrueTrade(t *testing.T, other fixed.Value) {
	t.Helper()
	b := s.exchange.books()
	state, err := replayed(s.ledgerDir())
	if err != nil {
		t.Fatal(err)
	}
	var want [3]fixed.Value
	for _, o := range b.orders {
		if o.side == core.Buy {
			want[0] += o.cost
		} else {
			want[1] += o.cost
		}
		want[2] += o.total.Fee
	}
	near := func(a, b fixed.Value) bool { return max(a-b, b-a) < cent/10 }
	if cash := state.Cash - state.Capital; !near(cash, b.cash-other) {
		t.Errorf("want a cash flow of %s, got %s", b.cash-other, cash)
	}
	rows := must(trades.Read(t.Context(), s.ledgerDir())).Rows
	if len(rows) != 1 {
		t.Fatalf("want one trade, got %+v", rows)
	}
	row := rows[0]
	sameAmounts := near(row.Cost, want[0]) && near(row.Proceeds, want[1]) && near(row.Fees, want[2])
	if !sameAmounts || !near(row.Entry, b.entry()) || row.Net != state.RealizedPnL {
		t.Errorf("want the cost, proceeds and fees %s, an entry at %s and a PnL of %s, got %+v",
			want, b.entry(), state.RealizedPnL, row)
	}
}

func TestLateBuyGetsItsStopAndItsTrueCost(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name, trial string
		// spent is the cash that another market spends with the buy. then follows 8 s after the buy.
		spent fixed.Value
		then  string
	}{
		{name: "a late status", trial: "kraken KCS stay none foreign latebuy; oldstatus=60s"},
		{name: "a dearer venue", trial: "kraken KCS stay none latebuy; oldstatus=60s dear=30"},
		{"a jump", "kraken KCS stay none foreign latebuy; oldstatus=60s", 0, "jump"},
		{"other spending", "kraken KCS stay none foreign latebuy; oldstatus=60s", 50 * fixed.One, ""},
		{"other spending and a jump", "kraken KCS stay none latebuy; oldstatus=60s", 50 * fixed.One, "jump"},
		{"other spending and a crash", "kraken KCS stay none latebuy; oldstatus=60s", 50 * fixed.One, "crash"},
		{"a cost of 0 at Kraken", "kraken KCS stay none; nocost=50s", 0, "jump"},
		{"a cost of 0 at Binance", "binance BCS stay none; nocost=50s", 0, "jump"},
	} {
		t.Run(c.name, func(t *testing.T) {
			playTrial(t, must(parseTrial(withInitFile(c.trial))), traceOutput(), func(w *swarmWorld) {
				w.timeUntil(w.holds)
				if c.spent > 0 {
					w.exchange.(app).transfer("ZUSD", -c.spent)
				}
				took := w.timeUntil(w.stopIsOpen) + s // The buy was in the step before.
				t.Logf("the stop rests after at most %v", took)
				if took > 3*s {
					t.Errorf("want the stop within 3s, got it after %v", took)
				}
				w.stepFor(8*s - took)
				switch c.then {
				case "jump":
					w.price = scale(w.price, -1200)
					took := w.timeUntil(func() bool { return !w.holds() })
					t.Logf("sold after at most %v", took)
					if took > 3*s {
						t.Errorf("want the sale within 3s, got it after %v", took)
					}
				case "crash":
					w.crash(true)
				}
				w.stepFor(150 * s)
				w.expectTrueTrade(t, -c.spent)
				if orders := w.exchange.books().orders; c.spent == 0 && c.then == "" && len(orders) != 2 {
					t.Errorf("want a buy and one stop, got %+v", orders)
				}
				w.trial.faults = nil // The swarm's own check knows of no other spending.
			})
		})
	}
}

// TestCostThatStays0TrapsNothing checks that a buy whose reported cost is 0 still gets its stop.
func TestCostThatStays0TrapsNothing(t *testing.T) {
	for _, venue := range []string{"kraken KCS", "binance BCS"} {
		trial := must(parseTrial(withInitFile(venue + " stay flat; nocost=24h")))
		playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
			w.play()
			w.stepFor(time.Minute)
			state := must(replayed(w.ledgerDir()))
			wrong := state.Cash - state.Capital - w.exchange.books().cash
			if w.holds() || state.Holds() || state.Open != nil || max(wrong, -wrong) > 2*fixed.One {
				t.Errorf("%s: want a sale and cash that is off by at most 2, got %+v and %s",
					venue, state.Position, wrong)
			}
			w.trial.faults = nil // The swarm's own check would wait for the cost.
		})
	}
}
