package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/report/notify"
)

func TestATraderIsToldWhatChangesAndNothingElse(t *testing.T) {
	var told []string
	n := &notifier{agent: "eth", send: func(m notify.Notification) { told = append(told, m.Event+": "+m.Text) }}
	var s core.State
	expect := func(what string, want ...string) {
		t.Helper()
		n.tick(nil, nil, &s)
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
	s.Exit = "risk"
	for range lateExit - 1 {
		expect("an exit that waits")
	}
	expect("an exit that waits for long", "unsold: eth: its position of 0.5 should have been sold 10 ticks ago (risk)")
	expect("it is said once")
	s.Position, s.Exit, s.TradePnL, s.Quarantine = core.Position{}, "", fixed.MustParse("-3.5"), core.Quarantine{}
	expect("sold and released", "closed: eth: sold its position of 0.5; the round trip made -3.5", "released: eth: released from quarantine")

	n.ended(errors.New("asked to stop"), strings.ToUpper)
	n.ended(&loop.HaltError{Reason: loop.HaltLedgerDamaged, Err: errors.New("key")}, strings.ToUpper)
	if want := []string{"halted: eth: halted, and does nothing until a person looks: LEDGERDAMAGED: KEY"}; !slices.Equal(told, want) {
		t.Errorf("expected %q, found %q", want, told)
	}
	(*notifier)(nil).ended(&loop.HaltError{}, nil)
	(*notifier)(nil).leave()
}

// TestAHaltIsToldOnceHoweverOftenTheDaemonIsStarted runs taud as systemd would.
func TestAHaltIsToldOnceHoweverOftenTheDaemonIsStarted(t *testing.T) {
	t.Parallel()
	var halts atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var notification notify.Notification
		if json.NewDecoder(r.Body).Decode(&notification) == nil && notification.Event == "halted" && halts.Add(1) == 1 {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer service.Close()
	dir := folder(t, func(s string) string { return s + "[notify]\nsecret_dir = \"secret\"\nurl = \"$(url)\"\n" })
	for name, text := range map[string]string{"url": service.URL, credential.AllowedHosts: "127.0.0.1"} {
		if err := errors.Join(os.MkdirAll(dir+"/secret", 0o700), os.WriteFile(dir+"/secret/"+name, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	config := filepath.Join(dir, "taud.toml")
	runAndHalt := func() {
		end := running(t, config, filepath.Join(dir, "data", "ledger", strings.Repeat("0", 20)+".log"))
		exited(t, taud(t, "halt", "--config", config))
		end()
	}
	runAndHalt()
	for range 3 {
		exited(t, taud(t, "run", "--config", config))
	}
	if n := halts.Load(); n != 2 {
		t.Fatalf("expected two posts, because the service refused the first; found %d", n)
	}
	exited(t, taud(t, "release", "--config", config))
	runAndHalt()
	if n := halts.Load(); n != 3 {
		t.Errorf("expected a third post for a new halt, found %d posts", n)
	}
}
