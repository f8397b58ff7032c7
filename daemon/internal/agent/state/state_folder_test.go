package state_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func find(root, name string) *state.Agent {
	return state.Find(&config.Machine{DataDir: root}, agentspec.Identity{
		Name:   name,
		Mode:   agentspec.Live,
		Market: "ETH/USD",
	})
}

// start holds an agent's folder, as the daemon d.
func start(t *testing.T, a *state.Agent, d state.Daemon) (stop func()) {
	t.Helper()
	stop, err := a.Hold()
	if err != nil {
		t.Fatal(err)
	}
	a.Daemon = d
	if err := a.Record(); err != nil {
		t.Fatal(err)
	}
	return stop
}

func TestOneDaemonHoldsAFolderAndASecondIsToldWhich(t *testing.T) {
	root := filepath.Join(t.TempDir(), strings.Repeat("long [path] ", 20))
	stop := start(t, find(root, "eth"), state.Daemon{Manifest: "/first.yaml"})
	want := fmt.Sprintf("eth, live, ETH/USD is already running: process %d, started with /first.yaml", os.Getpid())
	if _, err := find(root, "eth").Hold(); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("expected %q, found %v", want, err)
	}
	if all, err := state.List(root); err != nil || len(all) != 1 || !all[0].Running() || find(root, "btc").Running() {
		t.Errorf("expected eth alone to run, found %v, %v", all, err)
	}
	stop()
	if find(root, "eth").Running() {
		t.Error("expected no daemon after the release")
	}
	start(t, find(root, "eth"), state.Daemon{})()
}

func TestAgentKeepsItsAddressesAndOnlyOnLoopback(t *testing.T) {
	root := t.TempDir()
	start(t, find(root, "first"), state.Daemon{Listen: "127.0.0.1:8080", InboxListen: "127.0.0.1:8081"})()
	start(t, find(root, "third"), state.Daemon{Listen: "127.0.0.1:8100"})()
	start(t, find(root, "public"), state.Daemon{Listen: "[::]:9000", InboxListen: "10.0.0.1:9001"})()
	for name, want := range map[string]string{
		"first":  "[127.0.0.1:8080 127.0.0.1:8090] 127.0.0.1:8081",
		"third":  "[127.0.0.1:8100 127.0.0.1:8090] 127.0.0.1:8091",
		"new":    "[127.0.0.1:8090 127.0.0.1:8110] 127.0.0.1:8091",
		"public": "[127.0.0.1:8090 127.0.0.1:8110] 127.0.0.1:8091",
	} {
		dashboard, inbox := find(root, name).Addresses(root)
		if got := fmt.Sprint(dashboard[:2], " ", inbox[0]); got != want {
			t.Errorf("%s: expected %s, found %s", name, want, got)
		}
	}
}

func TestFolderThatARehearsalHoldsNamesNoDaemon(t *testing.T) {
	root := t.TempDir()
	release, err := find(root, "eth").Hold()
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	if _, err := find(root, "eth").Hold(); err == nil || !strings.Contains(err.Error(), "rehearsal") {
		t.Errorf("expected an error that mentions a rehearsal, found %v", err)
	}
}

func TestLedgerIsAStrayOnlyWithoutItsDaemon(t *testing.T) {
	root := t.TempDir()
	a := find(root, "eth")
	stop := start(t, a, state.Daemon{})
	// A ledger that can't be read may hold a position.
	if err := os.WriteFile(a.LedgerDir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := state.Strays(root, ""); len(got) != 0 {
		t.Errorf("want no stray while the daemon runs, got %v", got)
	}
	stop()
	const want = "eth, live, ETH/USD may hold a position"
	if got := state.Strays(root, ""); len(got) != 1 || !strings.HasPrefix(got[0].Text, want) {
		t.Errorf("want one stray with %q, got %v", want, got)
	}
}

func TestStrayAdviceNamesOnlyAManifestThatRunsItsLedger(t *testing.T) {
	const text = "apiVersion: taudaemon.io/v1alpha1\nkind: TauDaemon\nmetadata: {name: eth}\n" +
		"spec: {mode: Live, market: ETH/USD}\n"
	for _, c := range []struct{ name, data, want string }{
		{"eth", "data", "start it again with taud run --config "},
		{"renamed", "data", "until the position is sold"},
		{"eth", "copy", "until the position is sold"},
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, "agent.yaml")
		root := filepath.Join(dir, c.data)
		a := find(root, c.name)
		start(t, a, state.Daemon{Manifest: file})()
		for _, path := range []string{file, a.LedgerDir} { // An unreadable ledger may hold a position.
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got := state.Strays(root, ""); len(got) != 1 || !strings.Contains(got[0].Text, c.want) {
			t.Errorf("%s in %s: want one stray with %q, got %v", c.name, c.data, c.want, got)
		}
	}
}
