package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/report/notify"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// TestAHaltIsNotifiedOnceHoweverOftenTheDaemonIsStarted runs taud as systemd would.
func TestAHaltIsNotifiedOnceHoweverOftenTheDaemonIsStarted(t *testing.T) {
	t.Parallel()
	var halts atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var notification notify.Notification
		if json.NewDecoder(r.Body).Decode(&notification) == nil && notification.Event == "halted" && halts.Add(1) == 1 {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer service.Close()
	dir := folder(t)
	put(t, secretOf(dir), "url", service.URL)
	put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
	flags := []string{"--notify-url", "$(url)", "--notify-secret", "secret"}
	config := filepath.Join(dir, "agent.yaml")
	runAndHalt := func() {
		end := running(t, config, filepath.Join(dir, "data", "ledger", strings.Repeat("0", 20)+".log"), flags...)
		exited(t, taud(t, "halt", "--config", config))
		end()
	}
	runAndHalt()
	for range 3 {
		exited(t, taud(t, append([]string{"run", "--config", config}, flags...)...))
	}
	if n := halts.Load(); n != 2 {
		t.Fatalf("expected two posts, because the service refused the first; found %d", n)
	}
	exited(t, taud(t, "resume", "--config", config))
	runAndHalt()
	if n := halts.Load(); n != 3 {
		t.Errorf("expected a third post for a new halt, found %d posts", n)
	}
}
