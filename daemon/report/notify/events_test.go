package notify

import (
	"errors"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

func TestOnlyChangesAreNotified(t *testing.T) {
	var sent []string
	n := &Notifier{agent: "eth", send: func(m Notification) { sent = append(sent, m.Event+": "+m.Text) }}
	var s core.State
	expect := func(what string, want ...string) {
		t.Helper()
		n.Tick(&loop.TickEvent{Status: loop.Status{State: &s}})
		if !slices.Equal(sent, want) {
			t.Errorf("%s: expected %q, found %q", what, want, sent)
		}
		sent = nil
	}
	expect("nothing happens")
	s.Position = core.Position{Qty: fixed.MustParse("0.5"), Entry: fixed.MustParse("2000")}
	expect("a buy", "opened: eth: bought 0.5 at 2000")
	expect("it is held")
	s.Quarantine = core.Quarantine{Active: true, Incident: "q7", Reason: core.OracleStale}
	expect("a quarantine", "quarantined: eth: quarantined (OracleStale), and buys nothing until it has been healthy for a while")
	s.Quarantine = core.Quarantine{Active: true, Incident: "q8", Reason: core.RiskHalted, Manual: true}
	expect("a worse one", "quarantined: eth: quarantined (RiskHalted), and buys nothing until you release incident q8")
	s.Exit = reason.StopLoss
	for range lateExit - 1 {
		expect("an exit that waits")
	}
	expect("an exit that waits for long", "unsold: eth: its position of 0.5 should have been sold 10 ticks ago (stop-loss)")
	expect("it is sent once")
	s.Position, s.Exit, s.TradePnL, s.Quarantine = core.Position{}, "", fixed.MustParse("-3.5"), core.Quarantine{}
	expect("sold and released", "closed: eth: sold its position of 0.5; the trade's PnL is -3.5", "released: eth: released from quarantine")

	n.Stopped(errors.New("asked to stop"))
	n.Stopped(&loop.HaltError{Reason: loop.HaltLedgerDamaged, Err: errors.New("key")})
	if want := []string{"halted: eth: halted, and needs manual intervention: LedgerDamaged: key"}; !slices.Equal(sent, want) {
		t.Errorf("expected %q, found %q", want, sent)
	}
	(*Notifier)(nil).Stopped(&loop.HaltError{})
	(*Notifier)(nil).Close()
}
