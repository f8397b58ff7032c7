package loop

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// soldByHand returns a lab whose agent bought 1 at 100. Then a person sold some of it at the
// exchange, and the price rose.
func soldByHand(t *testing.T, qty string) *lab {
	l := newLab(t)
	l.must(l.ticks(3))
	sale := venue.Order{ID: "by hand", Action: core.Action{Side: core.Sell, Qty: fixed.MustParse(qty), Reference: fixed.MustParse("100")}}
	if a := l.market.Venue.Do(context.Background(), sale); a.Result != core.Filled {
		t.Fatalf("expected the sale by hand to be filled, found %+v", a)
	}
	l.price = at("102")
	return l
}

func TestAReleaseWritesOffWhatWasSoldByHand(t *testing.T) {
	for _, qty := range []string{"1", "0.25"} {
		t.Run(qty, func(t *testing.T) {
			l := soldByHand(t, qty)
			l.must(l.ticks(30))
			s := l.loop.state
			if s.Quarantine.Reason != core.PositionGone || s.Position.Qty != fixed.MustParse(qty) {
				t.Fatalf("expected %s to wait for a person, found %s and %+v", qty, s.Position.Qty, s.Quarantine)
			}
			l.recovers(core.PositionGone)
			if now := l.loop.state; now.Realised > s.Realised || now.Burned != 0 {
				t.Errorf("expected no profit from a guess and no burn, found %s more realised and %s burned", now.Realised-s.Realised, now.Burned)
			}
			if held := l.loop.state.Position.Qty; held != l.market.ours() {
				t.Errorf("after the next buy: expected the account's %s in the ledger, found %s", l.market.ours(), held)
			}
			l.replayed()
		})
	}
}

func TestNothingIsWrittenOffUnlessAPersonSawItMissingAndItStillIs(t *testing.T) {
	for name, c := range map[string]struct {
		ticks   int // before the person looks
		account func(*core.Account)
	}{
		"the incident is an earlier one":       {1, func(a *core.Account) { a.Base = 0 }},
		"the coins are back":                   {3, nil},
		"the venue does not say what is there": {3, func(a *core.Account) { *a = core.Account{Err: "no route"} }},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.must(l.ticks(3))
			l.account = func(a *core.Account) { a.Base = 0 }
			l.must(l.ticks(c.ticks))
			l.tenure.commands.Acknowledge, l.account = l.loop.state.Quarantine.Incident, c.account
			l.must(l.ticks(3))
			for _, command := range l.orders() {
				if command.WriteOff.Qty != 0 {
					t.Errorf("expected no write-off, found %+v", command)
				}
			}
			if held := l.loop.state.Position.Qty; held != l.market.ours() {
				t.Errorf("expected the account's %s in the ledger, found %s", l.market.ours(), held)
			}
		})
	}
}
