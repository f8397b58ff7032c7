package binance_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
)

const (
	testKey     = "KEYkeyKEYkeyKEYkeyKEYkey"
	testSecret  = "SECRETsecretSECRETsecret"
	newOrder    = "POST /api/v3/order"
	changeOrder = "POST /api/v3/order/cancelReplace"
	testOrder   = "POST /api/v3/order/test"
	getOrder    = "GET /api/v3/order"
	cancelOrder = "DELETE /api/v3/order"
	getAccount  = "GET /api/v3/account"
)

type (
	state    = binancetest.State
	fault    = binancetest.Fault
	overload = binancetest.Overload
)

var val = fixed.MustParse

// noChanges leaves the agent only the swap.
func noChanges(s *state) { s.Replaces = "none" }

// market is an exchange with its venue. The account has 1 ETH and 1000 USDT.
type market struct {
	*binancetest.Server
	*spot.Venue
	proxy  *venuetest.Proxy
	t      *testing.T
	clock  *agenttest.Clock
	config config.ExchangeVenue
	dir    credential.Dir
	n      int
}

func newMarket(t *testing.T) *market {
	m := &market{t: t, clock: &agenttest.Clock{}, dir: credential.Dir(t.TempDir())}
	m.Server = binancetest.New(testKey, testSecret, m.clock.Now)
	m.With(func(s *state) { s.Balances["ETH"] = val("1") })
	m.proxy = &venuetest.Proxy{Exchange: m.Server}
	server := httptest.NewServer(m.proxy)
	t.Cleanup(server.Close)
	m.put(credential.APIKey, testKey)
	m.put(credential.PrivateKey, testSecret)
	m.put(credential.AllowedHosts, "127.0.0.1")
	m.config = config.ExchangeVenue{
		Name:       "binance",
		URL:        server.URL,
		Host:       "api.binance.com",
		Pair:       "ETHUSDT",
		Market:     "ETH/USDT",
		KeyFile:    m.dir.File(credential.APIKey),
		SecretFile: m.dir.File(credential.PrivateKey),
		BuysFile:   filepath.Join(t.TempDir(), "buys"),
	}
	m.restart()
	return m
}

// put writes a key of the Secret.
func (m *market) put(key, value string) {
	if err := os.WriteFile(string(m.dir.File(key)), []byte(value+"\n"), 0o600); err != nil {
		m.t.Fatal(err)
	}
}

// restart forgets all that the process knew.
func (m *market) restart() {
	var err error
	m.Venue, err = binance.New(m.config, m.clock.Machine())
	if err != nil {
		m.t.Fatal(err)
	}
}

// order has a new client order ID, and expires in 5 s.
func (m *market) order(side core.Side, qty, limit string) venue.Order {
	m.n++
	return venue.Order{
		ID: fmt.Sprintf("%032x", m.n),
		Action: core.Action{Side: side, Qty: val(qty), Limit: val(limit), Reference: val("2000"),
			Expires: m.clock.Now().Add(5 * time.Second).UnixMilli()},
	}
}

func (m *market) buy() venue.Order  { return m.order(core.Buy, "0.1", "2010") }
func (m *market) sell() venue.Order { return m.order(core.Sell, "0.1", "1990") }

func (m *market) stop() venue.Order {
	o := m.order(core.Sell, "1", "1800")
	o.Trigger = val("1900")
	return o
}

func (m *market) fail(f fault) { m.With(func(s *state) { s.Faults = append(s.Faults, f) }) }

// log returns the method and path of every request.
func (m *market) log() (log []string) {
	m.With(func(s *state) { log = slices.Clone(s.Log) })
	return log
}

// requests counts the requests that begin with a text.
func (m *market) requests(prefix string) (n int) {
	m.With(func(s *state) {
		n = len(slices.DeleteFunc(slices.Clone(s.Log), func(line string) bool {
			return !strings.HasPrefix(line, prefix)
		}))
	})
	return n
}

func (m *market) do(o venue.Order, result core.Result, fills ...core.Fill) venue.OrderStatus {
	m.t.Helper()
	return m.expect(m.Do(m.t.Context(), o), result, fills...)
}

func (m *market) query(o venue.Order, result core.Result, fills ...core.Fill) venue.OrderStatus {
	m.t.Helper()
	return m.expect(m.Query(m.t.Context(), o), result, fills...)
}

// expect checks a result, and the fills if any are given.
func (m *market) expect(got venue.OrderStatus, result core.Result, fills ...core.Fill) venue.OrderStatus {
	m.t.Helper()
	if got.Result != result || fills != nil && !slices.Equal(got.Fills, fills) {
		m.t.Fatalf("want %s with %+v, got %+v", result, fills, got)
	}
	return got
}

func (m *market) mentions(text, want string) {
	m.t.Helper()
	if !strings.Contains(text, want) {
		m.t.Errorf("want a mention of %q, got %q", want, text)
	}
}

func apiError(code int, message string) string {
	return fmt.Sprintf(`{"code":%d,"msg":%q}`, code, message)
}
