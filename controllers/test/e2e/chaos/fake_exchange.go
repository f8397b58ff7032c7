package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	// hostIP is this machine's address in the cluster's network: the only one outside that pods
	// reach.
	hostIP = "10.240.0.1"
	// exchangeSecret signs requests to the exchange, in base64.
	exchangeSecret = "c2VjcmV0c2VjcmV0c2VjcmV0"

	baseAsset  = "XETH"
	quoteAsset = "ZUSD"
	pair       = baseAsset + quoteAsset
)

// foreignCoins is what each account holds that its agent did not buy, and must never sell.
const foreignCoins = 5 * fixed.One

// order is an order as it arrived at the exchange. Without an ID it is another change of the
// account: a stop order was cancelled or filled.
type order struct {
	at       time.Time
	id, side string
	accepted bool
	held     fixed.Value // the agent's coins afterwards, without the foreign ones
	stops    int         // the stop orders that rest afterwards
	// soldByChange is true for an amend that has sold coins.
	soldByChange bool
}

// account is the market as one agent sees it. It has ports of its own, so that the exchange can go
// away, and the price can fall, for that agent alone.
type account struct {
	url     string // of the exchange
	service string // URL of the price sources and of a strategy

	delay atomic.Int64 // of each request on its way to the exchange, in nanoseconds
	// slowChange is set once an amend has been on that way.
	slowChange atomic.Bool

	mu       sync.Mutex
	exchange *krakentest.Server
	orders   []order
	lastCall time.Time // of the last signed request
	away     bool
	fallen   fixed.Value // how far the price has fallen
}

// openAccount starts an exchange for one agent, with the given certificate and key.
func openAccount(ctx context.Context, certFile, keyFile string) (*account, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", hostIP+":0")
	if err != nil {
		return nil, err
	}
	plain, err := (&net.ListenConfig{}).Listen(ctx, "tcp", hostIP+":0")
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	a := newAccount()
	a.url = "https://" + listener.Addr().String()
	a.service = "http://" + plain.Addr().String()
	routes := http.NewServeMux()
	routes.HandleFunc("GET /price/{source}", a.servePrice)
	routes.HandleFunc("POST /strategy", a.serveStrategy)
	service := &http.Server{Handler: routes, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = service.Serve(plain) }()
	server := &http.Server{Handler: a, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.ServeTLS(listener, certFile, keyFile) }()
	return a, nil
}

func newAccount() *account {
	return &account{exchange: krakentest.New(krakentest.Options{
		Key:          "key",
		Secret:       exchangeSecret,
		Pair:         pair,
		Base:         baseAsset,
		Quote:        quoteAsset,
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       5,
		Balances:     map[string]fixed.Value{quoteAsset: 100_000 * fixed.One},
		Foreign:      foreignCoins,
	})}
}

// ServeHTTP passes the request on to the exchange and records what it was.
func (a *account) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(io.LimitReader(r.Body, 1<<20))
	if err != nil {
		return // the caller is gone
	}
	delay := time.Duration(a.delay.Load())
	isChange := strings.HasSuffix(r.URL.Path, "/AmendOrder")
	if isChange && delay > 0 {
		a.slowChange.Store(true)
	}
	time.Sleep(delay)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.away {
		panic(http.ErrAbortHandler) // closes the connection without an answer
	}
	arrived := time.Now()
	a.moveBook(arrived)
	r.Body = io.NopCloser(bytes.NewReader(body))
	answer := httptest.NewRecorder()
	before := a.held()
	a.exchange.ServeHTTP(answer, r)
	if strings.HasPrefix(r.URL.Path, "/0/private/") {
		a.lastCall = arrived
	}
	o := order{at: arrived}
	form, _ := url.ParseQuery(string(body)) // the exchange refuses a form that cannot be read
	if strings.HasSuffix(r.URL.Path, "/AddOrder") && form.Get("validate") != "true" {
		o.id = cmp.Or(form.Get("cl_ord_id"), "none")
		o.side = form.Get("type")
		o.accepted = strings.Contains(answer.Body.String(), `"txid"`)
	}
	o.soldByChange = isChange && a.held() < before
	a.note(o)
	maps.Copy(w.Header(), answer.Header())
	w.WriteHeader(answer.Code)
	_, _ = w.Write(answer.Body.Bytes())
}

// moveBook sets the book to the price at that time, which may trigger a stop order. It needs mu.
func (a *account) moveBook(now time.Time) {
	level := []krakentest.Level{{Price: price(now) - a.fallen, Qty: 1_000_000 * fixed.One}}
	a.exchange.SetBook(level, level)
	a.note(order{at: now})
}

// note records o with the account's state, if it is an order or that state has changed. It needs
// mu.
func (a *account) note(o order) {
	o.held = a.held()
	o.stops = len(a.exchange.Stops())
	var last order
	if len(a.orders) > 0 {
		last = a.orders[len(a.orders)-1]
	}
	if o.id != "" || o.held != last.held || o.stops != last.stops {
		a.orders = append(a.orders, o)
	}
}

// fall lowers the price for good, at the sources and at the exchange.
func (a *account) fall(by fixed.Value) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.fallen += by
	a.moveBook(time.Now())
}

// evidence returns what the exchange knows of a round.
func (a *account) evidence() evidence {
	e := evidence{oversold: a.exchange.Oversold(), sender: map[string]string{}, outcomes: map[string]core.Outcome{}}
	e.orders, _ = a.received()
	for _, o := range a.exchange.Orders() {
		if o.Trigger > 0 && o.Executed > 0 {
			e.stopFills = append(e.stopFills, stopFill{o.ClientID, o.Executed, o.AmendedToSell})
		}
	}
	return e
}

// setAway makes the exchange close every connection of this account, or answer again.
func (a *account) setAway(away bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.away = away
}

// held returns the coins that the agent has bought and not sold. It is negative after overselling.
func (a *account) held() fixed.Value { return a.exchange.Balance(baseAsset) - foreignCoins }

// received returns the orders so far and the time of the last signed request.
func (a *account) received() ([]order, time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return append([]order(nil), a.orders...), a.lastCall
}

// price moves between 99.50 and 100.50 and back, once a minute.
func price(now time.Time) fixed.Value {
	const cent = fixed.One / 100
	fromMiddle := now.UnixMilli()%60_000 - 30_000
	return 99*fixed.One + 50*cent + fixed.Value(max(fromMiddle, -fromMiddle))*fixed.One/30_000/cent*cent
}

func (a *account) fallenBy() fixed.Value {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.fallen
}

func (a *account) servePrice(w http.ResponseWriter, _ *http.Request) {
	now := time.Now()
	_ = json.NewEncoder(w).Encode(map[string]any{"price": price(now) - a.fallenBy(), "time": now.UnixMilli()})
}

// serveStrategy wants a position until the price has fallen. Then it changes its target every five
// ticks, because a stop blocks buys until the target has changed.
func (a *account) serveStrategy(w http.ResponseWriter, r *http.Request) {
	var request struct{ Tick uint64 }
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	want := core.Long
	if a.fallenBy() > 0 && request.Tick/5%2 == 0 {
		want = core.Flat
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"tick": request.Tick, "want": want})
}
