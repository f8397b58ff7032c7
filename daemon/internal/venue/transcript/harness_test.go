package transcript_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	testKey    = "keyOfTheTestKEYkeyKEYkey"
	testSecret = "SECRETsecretSECRETsecret"
	// otherBalance is what the account holds of DOGE.
	otherBalance = "31415.926"
)

var val = fixed.MustParse

var markets = map[string]transcript.Market{
	"kraken":  {Venue: "kraken", Pair: "ETHUSD", Symbol: "ETH/USD"},
	"binance": {Venue: "binance", Pair: "ETHUSDT", Symbol: "ETH/USDT"},
}

type client interface {
	venue.Venue
	venue.StopOrders
	venue.OrderLister
	venue.Identifier
	transcript.Recorder
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// connect returns our client for an exchange that h plays.
func connect(t *testing.T, m transcript.Market, clock *agenttest.Clock, h http.Handler) client {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	dir := credential.Dir(t.TempDir())
	for name, value := range map[string]string{
		credential.APIKey: testKey, credential.PrivateKey: testSecret, credential.AllowedHosts: "127.0.0.1",
	} {
		check(t, os.WriteFile(string(dir.File(name)), []byte(value), 0o600))
	}
	c := config.ExchangeVenue{
		Name: m.Venue, URL: server.URL, Pair: m.Pair, Market: m.Symbol, US: m.US,
		KeyFile: dir.File(credential.APIKey), SecretFile: dir.File(credential.PrivateKey),
	}
	if m.Venue == "kraken" {
		v, err := kraken.New(c, clock.Machine())
		check(t, err)
		return v
	}
	v, err := binance.New(c, clock.Machine())
	check(t, err)
	return v
}

// rig is our client at a fake exchange.
type rig struct {
	client
	clock  *agenttest.Clock
	orders int
}

// newRig passes the response to each signed request through change, unless that is nil.
func newRig(t *testing.T, name string, change func(body, signature string) string) *rig {
	clock := new(agenttest.Clock)
	var fake http.Handler
	if name == "kraken" {
		s := krakentest.New(krakentest.Options{
			Key: testKey, Secret: testSecret, Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD",
			LotDecimals: 8, PairDecimals: 2, FeeBps: 26, Now: clock.Now,
			Balances: map[string]fixed.Value{"ZUSD": val("1000"), "DOGE": val(otherBalance)},
		})
		s.SetBook([]krakentest.Level{{Price: val("1999"), Qty: val("5")}},
			[]krakentest.Level{{Price: val("2001"), Qty: val("5")}})
		fake = s
	} else {
		s := binancetest.New(testKey, testSecret, clock.Now)
		s.With(func(s *binancetest.State) { s.Balances["DOGE"] = val(otherBalance) })
		fake = s
	}
	proxy := func(w http.ResponseWriter, r *http.Request) {
		form, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(form))
		_, inForm, _ := bytes.Cut(form, []byte("signature="))
		signature := cmp.Or(r.Header.Get("API-Sign"), r.URL.Query().Get("signature"), string(inForm))
		response := httptest.NewRecorder()
		fake.ServeHTTP(response, r)
		body := response.Body.String()
		if change != nil && signature != "" {
			body = change(body, signature)
		}
		w.WriteHeader(response.Code)
		fmt.Fprint(w, body)
	}
	return &rig{client: connect(t, markets[name], clock, http.HandlerFunc(proxy)), clock: clock}
}

func (r *rig) order(side core.Side, qty, limit string) venue.Order {
	r.orders++
	r.clock.Advance(10 * time.Second)
	return venue.Order{ID: fmt.Sprintf("%032x", r.orders), Action: core.Action{
		Side: side, Qty: val(qty), Limit: val(limit), Reference: val("2000"),
		Expires: r.clock.Now().Add(5 * time.Second).UnixMilli(),
	}}
}

func (r *rig) buy() venue.Order { return r.order(core.Buy, "0.1", "2010") }

// written returns the path of the transcript's file.
func written(t *testing.T, record *transcript.Transcript) string {
	path := filepath.Join(t.TempDir(), "transcript.json")
	check(t, record.WriteFile(path))
	return path
}

func read(t *testing.T, path string) (f transcript.File, text string) {
	content, err := os.ReadFile(path)
	check(t, err)
	check(t, json.Unmarshal(content, &f))
	return f, string(content)
}
