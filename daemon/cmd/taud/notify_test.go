package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestHaltIsNotifiedOnceHoweverOftenTheDaemonIsStartedLong runs taud as systemd would.
func TestHaltIsNotifiedOnceHoweverOftenTheDaemonIsStartedLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	var halts atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var notification notify.Notification
		if json.NewDecoder(r.Body).Decode(&notification) == nil && notification.Event == "halted" && halts.Add(1) == 1 {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer service.Close()
	dir := folder(t, "notifications: {receivers: [{format: JSON, secretRef: {name: secret}}]}")
	put(t, secretOf(dir), credential.NotifyURL, service.URL)
	config := filepath.Join(dir, "agent.yaml")
	runAndHalt := func() {
		end := running(t, config, filepath.Join(ledgerOf(t, dir), strings.Repeat("0", 20)+".log"))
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
	exited(t, taud(t, "resume", "--config", config))
	runAndHalt()
	if n := halts.Load(); n != 3 {
		t.Errorf("expected a third post for a new halt, found %d posts", n)
	}
}

func TestExampleOfNotificationsIsAccepted(t *testing.T) {
	_, example, _ := strings.Cut(readText(t, "../../../docs/trading/notifications.md"), "```yaml\n")
	example, _, _ = strings.Cut(example, "```")
	if all := configFor(t, "--config", filepath.Join(folder(t, example), "agent.yaml")).Credentials(); len(all) != 2 {
		t.Errorf("expected the URLs of a receiver and of the heartbeat, found %+v", all)
	}
}

func TestMissingURLOnlyWarns(t *testing.T) {
	t.Parallel()
	dir := folder(t, "notifications: {heartbeat: {secretRef: {name: gone}}}")
	code, out, stderr := runCLI(t, "check", "--config", filepath.Join(dir, "agent.yaml"))
	if code != 0 || !strings.Contains(out+stderr, "spec.notifications.heartbeat.secretRef: the Secret ") {
		t.Errorf("expected exit 0 and a warning, found exit %d, %s%s", code, out, stderr)
	}
}

func TestClosedTerminalStopsTheDaemonCleanly(t *testing.T) {
	t.Parallel()
	// Under nohup, the child would inherit that the signal is ignored.
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	started := make(chan struct{})
	var stopped atomic.Bool
	service := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var n notify.Notification
		_ = json.NewDecoder(r.Body).Decode(&n) // then it has no event
		if n.Event == notify.Started {
			close(started)
		}
		stopped.Store(n.Event == notify.Stopped)
	}))
	defer service.Close()
	dir := folder(t, "notifications: {receivers: [{format: JSON, secretRef: {name: secret}}]}")
	put(t, secretOf(dir), credential.NotifyURL, service.URL)
	c := taud(t, "run", "--config", filepath.Join(dir, "agent.yaml"))
	screen, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	c.Stderr = c.Stdout
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		<-started
		_ = screen.Close()
		_ = c.Process.Signal(syscall.SIGHUP)
	}()
	if err := c.Wait(); err != nil || !stopped.Load() {
		t.Errorf("want exit 0 and a notification, got %v and %t", err, stopped.Load())
	}
}
