package agent

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func TestTrialOfTheVenuePassesOnlyIfTheExchangeWouldSell(t *testing.T) {
	t.Parallel()
	type exchange = *krakentest.Server
	for name, c := range map[string]struct {
		given func(exchange)
		want  string
	}{
		"it works":      {func(exchange) {}, "<nil>"},
		"maintenance":   {func(s exchange) { s.SetStatus("maintenance") }, "is unavailable"},
		"no balances":   {func(s exchange) { s.Refuse(krakentest.Balances) }, "is unavailable"},
		"no test sells": {func(s exchange) { s.Refuse(krakentest.Validations) }, "a test sell has failed"},
		"a wrong key": {func(s exchange) {
			s.Fail(krakentest.Fault{Method: "BalanceEx", Times: -1, Errors: []string{"EAPI:Invalid key"}})
		}, "refuses its requests"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			key := strings.ReplaceAll(name, " ", "-")
			s := krakentest.New(krakentest.Options{
				Key: key, Secret: "c2VjcmV0", Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD",
				LotDecimals: 8, PairDecimals: 2, Balances: map[string]fixed.Value{"XETH": 2 * fixed.One},
			})
			level := []krakentest.Level{{Price: 100 * fixed.One, Qty: 1000 * fixed.One}}
			s.SetBook(level, level)
			c.given(s)
			server := httptest.NewServer(s)
			defer server.Close()
			dir := folder(t, configtest.Live, "market: ETH/USD",
				fmt.Sprintf("oracle: {sources: [{name: a, http: {url: %q, price: $.p}}]}", nobodyListens),
				fmt.Sprintf("venue: {kraken: {url: %q, secretRef: {name: secret}}}", server.URL))
			put(t, secretOf(dir), "api-key", key)
			put(t, secretOf(dir), "private-key", "c2VjcmV0")
			put(t, secretOf(dir), "allowed-hosts", "127.0.0.1")
			setup, err := load(dir)
			if err != nil {
				t.Fatal(err)
			}
			expectMatch(t, setup.Trial(t.Context(), TrialChecks{Parts: []string{"venue"}, Position: "2"}), c.want)
			if orders := s.Orders(); len(orders) > 0 {
				t.Errorf("want no order, got %+v", orders)
			}
		})
	}
}

func TestTrialOfBinancePassesOnlyIfItWouldSell(t *testing.T) {
	t.Parallel()
	for request, want := range map[string]string{
		"GET /nothing":            "<nil>",
		"GET /api/v3/account":     "is unavailable",
		"POST /api/v3/order/test": "a test sell has failed",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			s := binancetest.New("key", "secret", time.Now)
			s.With(func(s *binancetest.State) {
				s.Balances["ETH"] = 2 * fixed.One
				s.Faults = []binancetest.Fault{{Request: request, Lasting: true, Status: http.StatusServiceUnavailable}}
			})
			server := httptest.NewServer(s)
			defer server.Close()
			dir := folder(t, configtest.Live, "market: ETH/USDT",
				fmt.Sprintf("oracle: {sources: [{name: a, http: {url: %q, price: $.p}}]}", nobodyListens),
				fmt.Sprintf("venue: {binance: {url: %q, secretRef: {name: secret}}}", server.URL))
			put(t, secretOf(dir), credential.APIKey, "key")
			put(t, secretOf(dir), credential.PrivateKey, "secret")
			put(t, secretOf(dir), "allowed-hosts", "127.0.0.1")
			setup, err := load(dir)
			if err != nil {
				t.Fatal(err)
			}
			expectMatch(t, setup.Trial(t.Context(), TrialChecks{Parts: []string{"venue"}, Position: "2"}), want)
		})
	}
}

// obstructedChain is a chain whose wallet has the same obstacles at each reading.
type obstructedChain struct {
	venue.Chain
	found venue.Obstacles
}

func (obstructedChain) Follow(func() core.ChainState, func() bool) {}
func (obstructedChain) CheckWallet(context.Context, fixed.Value)   {}
func (c obstructedChain) Obstacles(fixed.Value) venue.Obstacles    { return c.found }

func TestTrialOfAWalletFailsInAnOutageOfTheChain(t *testing.T) {
	for found, want := range map[venue.Obstacles]string{
		{}:                               "<nil>",
		{Coins: "the wallet holds 0"}:    "<nil>",
		{Node: "no block", Unread: true}: "no block",
		{Unread: true}:                   "can't be read",
		{GasPrice: "gas costs 900 gwei"}: "900 gwei",
		{Revert: "the token is paused"}:  "paused",
	} {
		expectMatch(t, tryWallet(t.Context(), obstructedChain{found: found}, fixed.One), want)
	}
}
