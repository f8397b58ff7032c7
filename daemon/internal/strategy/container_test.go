package strategy_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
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

func TestFailedRequestsAreClassifiedAndQuoteOnlyTheOwnPod(t *testing.T) {
	raises := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"failed": "KeyError('clsoe')"}`, http.StatusInternalServerError)
	}))
	defer raises.Close()
	const closed = "http://127.0.0.1:1/"
	const unreachable = "the service could not be reached"
	for name, c := range map[string]struct {
		service *strategy.HTTP
		missing string
		failure strategy.Failure
	}{
		"a pod raises": {
			strategy.NewContainer(raises.URL, time.Minute), "it failed with `KeyError('clsoe')`", strategy.OtherFailure,
		},
		"a URL raises": {
			strategy.NewHTTP(raises.URL, "", time.Minute), "expected status 200, found 500", strategy.OtherFailure,
		},
		"a pod is closed": {strategy.NewContainer(closed, time.Minute), unreachable, strategy.NotListening},
		"a URL is closed": {strategy.NewHTTP(closed, "", time.Minute), unreachable, strategy.OtherFailure},
	} {
		got := c.service.Ask(t.Context(), question(1))
		if got.Missing != c.missing || c.service.LastFailure() != c.failure {
			t.Errorf("%s: want %q of kind %d, got %q of kind %d",
				name, c.missing, c.failure, got.Missing, c.service.LastFailure())
		}
	}
}
