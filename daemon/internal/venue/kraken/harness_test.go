package kraken

import (
	"context"
	"encoding/base64"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
)

// The credentials of every test. No text that leaves the venue may hold one of them.
const testKey = "KEYkeyKEYkeyKEYkeyKEYkey"

var testSecret = base64.StdEncoding.EncodeToString([]byte("SECRETsecretSECRETsecret"))

// market is an exchange with its venue.
type market struct {
	t      *testing.T
	clock  *agenttest.Clock // of venue, exchange and loop alike
	server *krakentest.Server
	proxy  *venuetest.Proxy
	http   *httptest.Server
	config config.ExchangeVenue
	venue  *Venue
	n      int
}

// newMarket has 1 ETH and 1000 USD, and a book with asks from 2001 and bids from 1999, 1 ETH each.
func newMarket(t *testing.T, change func(*krakentest.Options)) *market {
	t.Helper()
	m := &market{t: t, clock: &agenttest.Clock{}}
	o := krakentest.Options{
		Key:          testKey,
		Secret:       testSecret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       26,
		Balances:     map[string]fixed.Value{"XETH": val("1"), "ZUSD": val("1000"), "XXBT": val("3")},
		Now:          m.clock.Now,
	}
	if change != nil {
		change(&o)
	}
	m.server = krakentest.New(o)
	m.server.SetBook(
		[]krakentest.Level{{Price: val("1999"), Qty: val("1")}, {Price: val("1998"), Qty: val("5")}},
		[]krakentest.Level{{Price: val("2001"), Qty: val("1")}, {Price: val("2002"), Qty: val("5")}})
	m.proxy = &venuetest.Proxy{Exchange: m.server}
	m.http = httptest.NewServer(m.proxy)
	t.Cleanup(m.http.Close)
	dir := t.TempDir()
	put(t, filepath.Join(dir, credential.APIKey), o.Key+"\n")
	put(t, filepath.Join(dir, credential.PrivateKey), testSecret+"\n")
	put(t, filepath.Join(dir, credential.AllowedHosts), "127.0.0.1\n")
	m.config = config.ExchangeVenue{
		URL: m.http.URL, Pair: "ETHUSD",
		KeyFile:    credential.File(filepath.Join(dir, credential.APIKey)),
		SecretFile: credential.File(filepath.Join(dir, credential.PrivateKey)),
	}
	m.restart()
	return m
}

// restart forgets all that the process knew. It takes a second.
func (m *market) restart() {
	m.t.Helper()
	m.clock.Advance(time.Second)
	v, err := New(m.config, m.clock.Machine())
	if err != nil {
		m.t.Fatal(err)
	}
	m.venue = v
}

// order has a new client order id, and expires in 20 s.
func (m *market) order(side core.Side, qty, limit string) venue.Order {
	m.n++
	id := strings.Repeat("0123456789abcdef", 2)[m.n%16:] + strings.Repeat("f", m.n%16)
	return venue.Order{ID: id, Action: core.Action{Side: side, Qty: val(qty), Limit: val(limit), Reference: val("2000"),
		Expires: m.clock.Now().Add(20 * time.Second).UnixMilli()}}
}

func (m *market) do(o venue.Order) venue.OrderStatus { return m.venue.Do(m.ctx(), o) }

func (m *market) ctx() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	m.t.Cleanup(cancel)
	return ctx
}

// calls are the private methods that were called so far, in order.
func (m *market) calls() string {
	var all []string
	for _, line := range m.server.Log() {
		method, _, _ := strings.Cut(line, " ")
		all = append(all, method)
	}
	return strings.Join(all, " ")
}
