package notify

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

// tick returns a tick with a quorum, at a Unix time in milliseconds.
func tick(s loop.Status, ms int64, warnings ...core.Anomaly) *loop.TickEvent {
	s.Boot = &core.Boot{}
	e := &loop.TickEvent{Status: s, Obs: &core.Observation{MS: ms}, Decision: &core.Decision{}}
	e.Decision.Facts.Fresh.OK, e.Decision.Facts.Warnings = true, warnings
	return e
}

func TestAWarningIsSentOnceUntilItHasBeenAbsentForAWhile(t *testing.T) {
	var sent []string
	n := &Notifier{agent: "eth", send: func(m Notification) { sent = append(sent, m.Text) }, warned: map[core.Code]int64{}, pause: time.Hour}
	flat := loop.Status{State: &core.State{}}
	for _, minute := range []int64{0, 1, 50, 100, 161} {
		n.Tick(tick(flat, minute*60_000, core.Anomaly{Code: core.DiskLow, Detail: fmt.Sprint("minute ", minute)}))
	}
	blind := tick(flat, 0)
	blind.Decision.Facts.Fresh = guard.FreshnessResult{Reason: reason.NoFreshSource}
	n.Tick(blind)

	held := loop.Status{State: &core.State{Position: core.Position{Qty: fixed.One, Entry: 2000 * fixed.One}}, Boot: &core.Boot{}}
	held.Boot.Params.Risk.Stops.LossBps = 300
	held.Mark = loop.Mark{Price: 2000 * fixed.One, Bid: 260 * fixed.One, MS: time.Now().Add(time.Hour).UnixMilli()} // its age stays 0
	n.Resume(held.State)
	n.idle(held)
	n.idle(held)
	want := []string{
		"eth: warning DiskLow: minute 0", "eth: warning DiskLow: minute 161", "eth: warning OracleStale: no fresh source: 0 of 0 sources agree, 0 needed",
		"eth: warning BidBelowFloor: the venue's bid is far below the market; mark 2,000, 0 s old; stop price 1,940; " +
			"the venue's bid of 260 is far below the market, and ignored",
	}
	if !slices.Equal(sent, want) {
		t.Errorf("expected %q, found %q", want, sent)
	}
}

func TestOnlyChangesAreNotified(t *testing.T) {
	var sent []string
	n := &Notifier{agent: "eth", send: func(m Notification) { sent = append(sent, m.Event+": "+m.Text) }}
	var s core.State
	expect := func(what string, want ...string) {
		t.Helper()
		n.Tick(tick(loop.Status{State: &s}, 0))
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
