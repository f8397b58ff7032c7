package main

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue/kraken/krakentest"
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

// order is an order as it arrived at the exchange.
type order struct {
	at       time.Time
	id, side string
	accepted bool
	held     fixed.Value // the account's base balance afterwards
}

// account is the exchange as one agent sees it. It has a port of its own, so that the exchange can
// go away for that agent alone.
type account struct {
	url string

	mu       sync.Mutex
	exchange *krakentest.Server
	orders   []order
	lastCall time.Time // of the last signed request
	away     bool
}

// openAccount starts an exchange for one agent, with the given certificate and key.
func openAccount(ctx context.Context, certFile, keyFile string) (*account, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", hostIP+":0")
	if err != nil {
		return nil, err
	}
	a := &account{url: "https://" + listener.Addr().String(), exchange: krakentest.New(krakentest.Options{
		Key: "key", Secret: exchangeSecret, Pair: pair, Base: baseAsset, Quote: quoteAsset, LotDecimals: 8, PairDecimals: 2, FeeBps: 5,
		Balances: map[string]fixed.Value{quoteAsset: 100_000 * fixed.One, baseAsset: 0},
	})}
	server := &http.Server{Handler: a, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.ServeTLS(listener, certFile, keyFile) }()
	return a, nil
}

// ServeHTTP passes the request on to the exchange and records what it was.
func (a *account) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(io.LimitReader(r.Body, 1<<20))
	if err != nil {
		return // the caller is gone
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.away {
		panic(http.ErrAbortHandler) // closes the connection without an answer
	}
	arrived := time.Now()
	level := []krakentest.Level{{Price: price(arrived), Qty: 1_000_000 * fixed.One}}
	a.exchange.SetBook(level, level)
	r.Body = io.NopCloser(bytes.NewReader(body))
	answer := httptest.NewRecorder()
	a.exchange.ServeHTTP(answer, r)
	if strings.HasPrefix(r.URL.Path, "/0/private/") {
		a.lastCall = arrived
	}
	if strings.HasSuffix(r.URL.Path, "/AddOrder") {
		form, _ := url.ParseQuery(string(body)) // the exchange refuses a form that cannot be read
		a.orders = append(a.orders, order{
			at: arrived, id: form.Get("cl_ord_id"), side: form.Get("type"),
			accepted: strings.Contains(answer.Body.String(), `"txid"`), held: a.exchange.Balance(baseAsset),
		})
	}
	maps.Copy(w.Header(), answer.Header())
	w.WriteHeader(answer.Code)
	_, _ = w.Write(answer.Body.Bytes())
}

// setAway makes the exchange close every connection of this account, or answer again.
func (a *account) setAway(away bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.away = away
}

func (a *account) held() fixed.Value { return a.exchange.Balance(baseAsset) }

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

// servePrices starts the agents' price sources and returns their URL.
func servePrices(ctx context.Context) (string, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", hostIP+":0")
	if err != nil {
		return "", err
	}
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		now := time.Now()
		_ = json.NewEncoder(w).Encode(map[string]any{"price": price(now), "time": now.UnixMilli()})
	})
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = server.Serve(listener) }()
	return "http://" + listener.Addr().String(), nil
}
