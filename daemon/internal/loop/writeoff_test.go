package loop_test

import (
	"context"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// soldManually returns a lab whose agent bought 1 at 100. Then the user sold some of it at the
// exchange, and the price rose.
func soldManually(t *testing.T, qty string) *lab {
	l := newLab(t)
	l.Tick(3)
	sale := venue.Order{
		ID:     "manual",
		Action: core.Action{Side: core.Sell, Qty: fixed.MustParse(qty), Reference: fixed.MustParse("100")},
	}
	if a := l.Market.Venue.Do(context.Background(), sale); a.Result != core.Filled {
		t.Fatalf("expected the manual sale to be filled, found %+v", a)
	}
	l.Price = agenttest.At("102")
	return l
}

// soldManuallyWithInbox is soldManually for the whole position, with a daemon that takes manual requests
// from the returned folder.
func soldManuallyWithInbox(t *testing.T) (*lab, string) {
	l := soldManually(t, "1")
	data := t.TempDir()
	var err error
	l.Local, err = command.Open(data)
	l.Must(err)
	l.Crash()
	l.Start()
	return l, data
}

func TestReleaseWritesOffWhatWasSoldManually(t *testing.T) {
	for _, qty := range []string{"1", "0.25"} {
		t.Run(qty, func(t *testing.T) {
			l := soldManually(t, qty)
			l.Tick(70)
			s := *l.State()
			if s.Quarantine.Reason != core.PositionGone || s.Position.Qty != fixed.MustParse(qty) {
				t.Fatalf("expected %s to wait for a manual release, found %s and %+v",
					qty, s.Position.Qty, s.Quarantine)
			}
			l.recovers(core.PositionGone)
			if now := *l.State(); now.RealizedPnL > s.RealizedPnL || now.Burned != 0 {
				t.Errorf("expected no profit from a guess and no burn, found %s more realized and %s burned",
					now.RealizedPnL-s.RealizedPnL, now.Burned)
			}
			if held := l.State().Position.Qty; held != l.Market.Held() {
				t.Errorf("after the next buy: expected the account's %s in the ledger, found %s", l.Market.Held(), held)
			}
			l.CheckReplay()
		})
	}
}

func TestNothingIsWrittenOffUnlessTheUserSawItMissingAndItStillIs(t *testing.T) {
	for name, c := range map[string]struct {
		ticks   int // of a second each, before the user releases
		account func(*core.Account)
	}{
		"the balance may only be late":         {30, func(a *core.Account) { a.Base = 0 }},
		"the coins are back":                   {70, nil},
		"another order holds the coins":        {70, func(a *core.Account) { a.Base, a.Held = 0, a.Base }},
		"the venue does not say what is there": {70, func(a *core.Account) { *a = core.Account{Err: "no route"} }},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.Tick(3)
			l.account = func(a *core.Account) { a.Base = 0 }
			l.Tick(c.ticks)
			l.Lease.Resume(l.State().Quarantine.Incident)
			l.account = c.account
			l.Tick(3)
			if held := l.State().Position.Qty; held != l.Market.Held() {
				t.Errorf("expected the account's %s in the ledger, found %s", l.Market.Held(), held)
			}
		})
	}
}

// TestReleaseWithoutTheIncidentsNameWritesNothingOff: the user may only want to end a halt.
func TestReleaseWithoutTheIncidentsNameWritesNothingOff(t *testing.T) {
	l, data := soldManuallyWithInbox(t)
	l.Tick(70)
	incident := l.State().Quarantine.Incident
	given := request(l.Agent, data, command.Request{Control: controlcmd.Resume})
	l.step()
	a := answered(l.Agent, given)
	if a.Done || !strings.Contains(a.Text, "--incident "+incident) || l.State().Position.Qty == 0 {
		t.Fatalf("expected the position to stay, and an answer that names the way; found %s and %+v",
			l.State().Position.Qty, a)
	}
	request(l.Agent, data, command.Request{Control: controlcmd.Resume, Argument: incident})
	if tick := l.step(); tick.Position != 0 {
		t.Errorf("with the name: expected no position, found %s", tick.Position)
	}
}

func TestSecondShortfallNeedsAManualRelease(t *testing.T) {
	l := newLab(t)
	for i, manual := range []bool{false, true, false} { // the release starts the count again
		for n := 0; l.State().Position.Qty == 0; n++ {
			if l.step(); n > 30 {
				t.Fatalf("before shortfall %d: want a buy, got %+v", i+1, l.State().Quarantine)
			}
		}
		l.account = func(a *core.Account) { a.Base /= 2 }
		l.Tick(2)
		l.account = nil
		if q := l.State().Quarantine; q.Reason != core.BalanceLow || q.Manual != manual {
			t.Fatalf("shortfall %d: want BalanceLow with manual %t, got %+v", i+1, manual, q)
		}
		for n := 0; n < 20 && l.State().Quarantine.Active; n++ {
			l.step()
		}
		if q := l.State().Quarantine; q.Active != manual {
			t.Fatalf("20 ticks after shortfall %d: want a quarantine %t, got %+v", i+1, manual, q)
		}
		l.Lease.Resume(l.State().Quarantine.Incident)
	}
	l.CheckReplay()
}

func TestHaltOvertakesAWriteOff(t *testing.T) {
	l, data := soldManuallyWithInbox(t)
	l.Tick(70)
	request(l.Agent, data, command.Request{Control: controlcmd.Resume, Argument: l.State().Quarantine.Incident})
	request(l.Agent, data, command.Request{Control: controlcmd.Halt, Argument: "stop"})
	haltOrderedBy(t, l.TryTick(1), "stop")
	if held := l.State().Position.Qty; held != fixed.One {
		t.Errorf("expected the position to stay, found %s", held)
	}
}
