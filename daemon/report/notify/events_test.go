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

func TestATraderIsToldWhatChangesAndNothingElse(t *testing.T) {
	var told []string
	n := &Notifier{agent: "eth", send: func(m Notification) { told = append(told, m.Event+": "+m.Text) }}
	var s core.State
	expect := func(what string, want ...string) {
		t.Helper()
		n.Tick(&loop.TickEvent{Status: loop.Status{State: &s}})
		if !slices.Equal(told, want) {
			t.Errorf("%s: expected %q, found %q", what, want, told)
		}
		told = nil
	}
	expect("nothing happens")
	s.Position = core.Position{Qty: fixed.MustParse("0.5"), Entry: fixed.MustParse("2000")}
	expect("a buy", "opened: eth: bought 0.5 at 2000")
	expect("it is held")
	s.Quarantine = core.Quarantine{Active: true, Incident: "q7", Reason: core.OracleStale}
	expect("a quarantine", "quarantined: eth: quarantined (OracleStale), and buys nothing until it has been well for a while")
	s.Quarantine = core.Quarantine{Active: true, Incident: "q8", Reason: core.RiskHalted, Manual: true}
	expect("a worse one", "quarantined: eth: quarantined (RiskHalted), and buys nothing until a person releases incident q8")
	s.Exit = reason.StopLoss
	for range lateExit - 1 {
		expect("an exit that waits")
	}
	expect("an exit that waits for long", "unsold: eth: its position of 0.5 should have been sold 10 ticks ago (stop-loss)")
	expect("it is said once")
	s.Position, s.Exit, s.TradePnL, s.Quarantine = core.Position{}, "", fixed.MustParse("-3.5"), core.Quarantine{}
	expect("sold and released", "closed: eth: sold its position of 0.5; the round trip made -3.5", "released: eth: released from quarantine")

	n.Stopped(errors.New("asked to stop"))
	n.Stopped(&loop.HaltError{Reason: loop.HaltLedgerDamaged, Err: errors.New("key")})
	if want := []string{"halted: eth: halted, and does nothing until a person looks: LedgerDamaged: key"}; !slices.Equal(told, want) {
		t.Errorf("expected %q, found %q", want, told)
	}
	(*Notifier)(nil).Stopped(&loop.HaltError{})
	(*Notifier)(nil).Close()
}
