package main

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// The credentials of the tests.
const (
	apiKey    = "kQH5HW/8p1uGOVjbgWA7FunAmGO8lsSUXNsu3eow76sz84Q18fWxnyRzBHCd"
	apiSecret = "c2VjcmV0LXBsdXMr+/f39vb29vb29vYvc2xhc2gvYW5kLW1vcmUtYnl0ZXMtc28tdGhhdC1pdC1pcy1sb25nLWVub3VnaA=="
	accountPK = "4646464646464646464646464646464646464646464646464646464646abcdef"
	pythToken = "pyth~token?with/marks+9f3c"
)

// put writes a file, such as a credential, and creates its folder.
func put(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700),
		os.WriteFile(filepath.Join(dir, name), []byte(text+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
}

const tradesAtOnce = configtest.Eager + "logLevel: debug\n"

// prices serves a constant price, and returns its URL.
func prices(t *testing.T) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"p":"2000"}`)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// agentIn returns the agent that the manifest agent.yaml in dir names.
func agentIn(t *testing.T, dir string) *state.Agent {
	t.Helper()
	m, ids, err := manifest.Locate(filepath.Join(dir, "agent.yaml"), config.Machine{})
	if err != nil {
		t.Fatal(err)
	}
	return state.Find(&m, ids[0])
}

func ledgerOf(t *testing.T, dir string) string {
	t.Helper()
	return agentIn(t, dir).LedgerDir
}
