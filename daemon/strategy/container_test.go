package strategy_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/strategy"
)

// TestContainerThatAcceptsNoConnectionGetsTheHistoryAgain: a pod that is gone does not refuse a
// connection, so the request times out. Its successor has seen no bars.
func TestContainerThatAcceptsNoConnectionGetsTheHistoryAgain(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "close")
		_, _ = io.WriteString(w, `{"tick": 1, "want": "keep"}`)
	}))
	s := strategy.NewContainer(server.URL, time.Minute)
	if p := s.Ask(t.Context(), question(1)); s.WantsHistory() {
		t.Fatalf("expected a response, found %+v", p)
	}
	server.Close()
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if p := s.Ask(expired, question(2)); !s.WantsHistory() {
		t.Errorf("expected the next request to carry the history, after %+v", p)
	}
}
