package main

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/kraken"
)

// A client buys, places a stop that the price falls through, and then sells the position again.
func TestAccountRecordsWhatTheJudgeNeeds(t *testing.T) {
	a := newAccount()
	dir := t.TempDir()
	server := httptest.NewServer(a)
	t.Cleanup(server.Close)
	for name, text := range map[string]string{
		credential.APIKey:       "key",
		credential.PrivateKey:   exchangeSecret,
		credential.AllowedHosts: "127.0.0.1",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	client, err := kraken.New(config.ExchangeVenue{
		URL:        server.URL,
		Pair:       "ETHUSD",
		KeyFile:    credential.File(filepath.Join(dir, credential.APIKey)),
		SecretFile: credential.File(filepath.Join(dir, credential.PrivateKey)),
	}, venue.Clock{Wall: time.Now, Boot: lease.Boottime})
	if err != nil {
		t.Fatal(err)
	}
	buy := strings.Repeat("a", 32)
	stop := strings.Repeat("b", 32)
	sell := strings.Repeat("c", 32)
	send := func(id string, side core.Side, limit, trigger fixed.Value) {
		client.Do(t.Context(), venue.Order{
			ID:     id,
			Action: core.Action{Side: side, Qty: positionLimit, Limit: limit, Trigger: trigger},
		})
	}
	client.Account(t.Context())
	probe := venue.Order{ID: buy, Action: core.Action{Side: core.Buy, Qty: positionLimit, Limit: 101 * fixed.One}}
	if got := client.Inspect(t.Context(), probe).Rejection; got != venue.Known("") { // a validation is no order
		t.Fatalf("expected the buy to be validated, found %+v", got)
	}
	send(buy, core.Buy, 101*fixed.One, 0)
	send(stop, core.Sell, 95*fixed.One, 96*fixed.One)
	if err := fallThroughTheStop(&agent{account: a}, t.Context()); err != nil {
		t.Fatal(err)
	}
	send(sell, core.Sell, fixed.One, 0)

	e := a.evidence()
	for i := range e.orders {
		e.orders[i].at = time.Time{}
	}
	want := []order{
		{id: buy, side: "buy", accepted: true, held: positionLimit},
		{id: stop, side: "sell", accepted: true, held: positionLimit, stops: 1},
		{}, // the stop has sold
		{id: sell, side: "sell", accepted: true, held: -positionLimit},
	}
	if !slices.Equal(e.orders, want) || e.oversold != positionLimit ||
		!slices.Equal(e.stopFills, []stopFill{{stop, positionLimit}}) {
		t.Errorf("expected %+v, the stop's fill and 2 oversold, found %+v", want, e)
	}
}
