package agent

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/venue/kraken/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/configtest"
)

func TestAWrongLimitAtARestartTrapsNoPosition(t *testing.T) {
	exchange := krakentest.New(krakentest.Options{
		Key: apiKey, Secret: apiSecret, Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD", LotDecimals: 8, PairDecimals: 2, FeeBps: 26,
		Balances: map[string]fixed.Value{"XETH": 0, "ZUSD": fixed.MustParse("100000")},
	})
	var price atomic.Value
	setPrice := func(text string) {
		price.Store(text)
		at, qty := fixed.MustParse(text), fixed.MustParse("50")
		exchange.SetBook([]krakentest.Level{{Price: at - fixed.One, Qty: qty}}, []krakentest.Level{{Price: at + fixed.One, Qty: qty}})
	}
	server := httptest.NewServer(exchange)
	defer server.Close()
	feed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"p":%q}`, price.Load()) }))
	defer feed.Close()
	dir := folder(t, configtest.Eager, "risk: {stopLossBps: 100}", fmt.Sprintf(`tick: {interval: 1m, deadline: 30s}
oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}]}
`+krakenVenue, feed.URL, server.URL))
	put(t, secretOf(dir), credential.APIKey, apiKey)
	put(t, secretOf(dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")

	// run starts a daemon for so many ticks, and reports whether it then holds a position.
	run := func(ticks int) (held bool, err error) {
		d := &daemon{load: loader(dir), level: new(slog.LevelVar), bootID: "boot", log: logr.Discard()}
		if err := errors.Join(d.configure(), d.listen(t.Context(), "127.0.0.1:0", time.Second)); err != nil {
			t.Fatal(err)
		}
		defer d.stopServer()
		l, err := d.start(t.Context())
		if err == nil {
			err = l.Drive(t.Context(), func() bool { ticks--; return ticks >= 0 }, func() string { return "end" })
			held = l.Status().State.Position.Qty > 0
		}
		return held, d.end(t.Context(), l, err)
	}
	setPrice("2000")
	if held, err := run(8); !held || err != nil {
		t.Fatalf("expected a position, found %t and %v", held, err)
	}
	put(t, secretOf(dir), credential.AllowedChain, "1") // Kraken cannot enforce it
	put(t, secretOf(dir), credential.MaxOrder, "lots")
	setPrice("1970")
	if held, err := run(12); held || err != nil {
		t.Fatalf("expected the stop to sell and no buy to follow, found a position %t and %v", held, err)
	}
	var halt *loop.HaltError
	if _, err := run(1); !errors.As(err, &halt) || halt.Reason != loop.HaltInvalidConfig {
		t.Errorf("without a position: expected %s, found %v", loop.HaltInvalidConfig, err)
	}
}
