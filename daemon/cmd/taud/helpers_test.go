package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
)

// The credentials of the tests.
const (
	apiKey    = "kQH5HW/8p1uGOVjbgWA7FunAmGO8lsSUXNsu3eow76sz84Q18fWxnyRzBHCd"
	apiSecret = "c2VjcmV0LXBsdXMr+/f39vb29vb29vYvc2xhc2gvYW5kLW1vcmUtYnl0ZXMtc28tdGhhdC1pdC1pcy1sb25nLWVub3VnaA=="
	accountPK = "4646464646464646464646464646464646464646464646464646464646abcdef"
	pythToken = "pyth~token?with/marks+9f3c"
)

// put writes a credential's file.
func put(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

const tradesAtOnce = `[signal]
band_window = 2
band_bps = -5000
trend_window = 0
[cooldown]
enabled = false
[risk]
max_drawdown_bps = 9000
[log]
level = "debug"
`

// prices serves a constant price, and returns its URL.
func prices(t *testing.T) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"p":"2000"}`)
	}))
	t.Cleanup(s.Close)
	return s.URL
}
