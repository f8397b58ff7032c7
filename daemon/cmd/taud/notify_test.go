package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/report/notify"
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
