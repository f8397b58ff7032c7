package simulation

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	portfolioRoundTrip = 150 * time.Millisecond
	agentCapital       = 250 * fixed.One
)

var (
	fiveCoins = []string{"BTC", "ETH", "SOL", "ADA", "DOT"}
	fourCoins = fiveCoins[:4]
)

// memberSpec takes the coin, the venue and the Secret.
const memberSpec = `
market: %[1]s/USDT
venue: {%[2]s: {secretRef: {name: %[3]s}}}
economics: {capital: "250"}
tick: {interval: 5s, deadline: 5s}
risk: {exchangeStop: true, stopCheckInterval: 1s}
oracle:
  sources:
  - {name: a, http: {url: "https://a.example/%[1]s", price: $.price, time: $.time}}
  - {name: b, http: {url: "https://b.example/%[1]s", price: $.price, time: $.time}}
`

// keying is an exchange, and how the markets reach it. By default each has a key of one account.
type keying struct {
	venue               string
	oneKey, subaccounts bool
}

func (k keying) String() string {
	if k.oneKey {
		return k.venue + "-one-key"
	}
	return k.venue + "-own-keys"
}

// secret returns the name of a coin's Secret.
func (k keying) secret(coin string) string {
	if k.oneKey {
		coin = fiveCoins[0]
	}
	return strings.ToLower(coin)
}

// portfolioWorld is everything around portfolio.Run. The exchange has the capital of five agents and its
// lowest rate limit, and takes the fee of a buy in coins.
type portfolioWorld struct {
	// detour is added to each round trip.
	detour time.Duration
	// exchangeDelay holds up each request on its way to the exchange, in nanoseconds.
	exchangeDelay atomic.Int64
	// exchangeJitter is the longest random time that is added to exchangeDelay.
	exchangeJitter atomic.Int64
	// rotated replaces the servers' certificate, and ends the connections that have the old one.
	rotated atomic.Pointer[tls.Certificate]

	keying
	t       *testing.T
	network *world // only its connections and its clock are used
	dir     string
	spec    string                   // added to each agent's
	edit    func(text string) string // changes the whole file, unless it is nil
	machine config.Machine
	buying  atomic.Bool
	process *process
	running sync.WaitGroup
	// overloaded is set while Kraken may respond that it is busy.
	overloaded atomic.Bool
	// mayFail is set while a gateway may fail requests, and so cause copies that the exchange refuses.
	mayFail atomic.Bool
	// keyIsDead is set once an agent's key was deleted.
	keyIsDead atomic.Bool
	// strategyDown is set while the strategy gives no valid response.
	strategyDown atomic.Bool

	exchange http.Handler
	markets  map[string]exchange
	balance  func(asset string) fixed.Value
	deposit  func(fixed.Value)

	mu       sync.Mutex // guards all that follows
	prices   map[string]fixed.Value
	log      strings.Builder
	requests int
}

// certificateKey holds portfolioWorld.rotated as it was when a connection began.
type certificateKey struct{}

func runPortfolio(t *testing.T, k keying, play func(*portfolioWorld)) {
	t.Setenv(lease.EnvPodUID, "")
	runtime.GC() // twice: see runWith
	runtime.GC()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)))
		a := &portfolioWorld{
			keying: k, t: t, dir: t.TempDir(), network: &world{listener: newListener(), begun: time.Now()},
			markets: map[string]exchange{}, prices: map[string]fixed.Value{},
		}
		for _, coin := range fiveCoins {
			a.write("secrets/"+k.secret(coin)+"/api-key", apiKey+k.secret(coin))
			a.write("secrets/"+k.secret(coin)+"/private-key", apiSecret)
		}
		map[string]func(){"kraken": a.openKraken, "binance": a.openBinance}[k.venue]()
		a.setPrice(2000, fiveCoins...)
		a.buying.Store(true)
		server := a.network.newServer()
		server.Handler = a
		server.TLSConfig.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return a.rotated.Load(), nil
		}
		server.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
			return context.WithValue(ctx, certificateKey{}, a.rotated.Load())
		}
		go func() { _ = server.ServeTLS(a.network.listener, "", "") }() // it ends with Close
		defer func() {
			a.kill()
			check(server.Close())
			time.Sleep(time.Hour) // for the requests that are still on their way
			if t.Failed() || traceOutput() != nil {
				t.Log(a.logged())
			}
		}()
		play(a)
	})
}

func (a *portfolioWorld) openKraken() {
	named := strings.NewReplacer("BTC", "XBT").Replace
	var all krakentest.Exchange
	address := &krakentest.Address{}
	for i, coin := range fiveCoins {
		o := krakentest.Options{
			Key: apiKey + a.secret(coin), Secret: apiSecret, Pair: named(coin) + "USDT", Base: named(coin),
			Quote: "USDT", LotDecimals: 8, PairDecimals: 2, FeeBps: 10, Calls: 15, CallsPerSecond: 0.33,
			Address: address,
		}
		if i > 0 && !a.subaccounts {
			o.SameAccount = all[0]
		}
		s := krakentest.New(o)
		s.Add("USDT", agentCapital)
		s.Change(func(r *krakentest.Rules) { r.FeeInCoins = true })
		all = append(all, s)
		a.markets[coin] = kraken{Server: s}
	}
	a.exchange = all
	a.deposit = func(v fixed.Value) { all[0].Add("USDT", v) }
	a.balance = func(asset string) fixed.Value {
		return all[max(slices.Index(fiveCoins, asset), 0)].Balance(named(asset))
	}
}

func (a *portfolioWorld) openBinance() {
	var all binancetest.Exchange
	for i, coin := range fiveCoins {
		s := binancetest.New(apiKey+a.secret(coin), apiSecret, time.Now)
		s.With(func(s *binancetest.State) { clear(s.Balances) })
		if i > 0 && !a.subaccounts {
			s = all[0].Market(coin, apiKey+a.secret(coin))
		}
		s.With(func(s *binancetest.State) {
			s.Base = coin
			s.Balances["USDT"] += agentCapital
		})
		all = append(all, s)
		a.markets[coin] = binance{Server: s}
	}
	a.exchange = all
	a.deposit = func(v fixed.Value) { all[0].With(func(s *binancetest.State) { s.Balances["USDT"] += v }) }
	a.balance = func(asset string) (v fixed.Value) {
		all[max(slices.Index(fiveCoins, asset), 0)].With(func(s *binancetest.State) { v = s.Balances[asset] })
		return v
	}
}

func (a *portfolioWorld) write(name, text string) {
	path := filepath.Join(a.dir, name)
	check(os.MkdirAll(filepath.Dir(path), 0o700))
	check(os.WriteFile(path, []byte(text), 0o600))
}

func (a *portfolioWorld) stateDir(coin string) string {
	return filepath.Join(a.dir, "data", strings.ToLower(coin), "live-"+coin+"-USDT")
}

// prepare writes the file of these coins, and connects a new process.
func (a *portfolioWorld) prepare(coins ...string) {
	var documents []string
	for _, coin := range coins {
		text := configtest.Manifest(baseSpec, fmt.Sprintf(memberSpec, coin, a.venue, a.secret(coin)), a.spec)
		documents = append(documents, strings.Replace(text, "name: test", "name: "+strings.ToLower(coin), 1))
	}
	text := strings.Join(documents, "---\n")
	if a.edit != nil {
		text = a.edit(text)
	}
	a.write("agent.yaml", text)
	p := &process{world: a.network}
	p.life, p.kill = context.WithCancel(context.Background())
	a.process = p
	httpx.Dial = p.dial
}

// start runs a file of these coins.
func (a *portfolioWorld) start(coins ...string) {
	a.prepare(coins...)
	p := a.process
	ctx, terminate := context.WithCancel(p.life)
	p.terminate = terminate
	o := p.options()
	o.Manifest = filepath.Join(a.dir, "agent.yaml")
	o.Host.Log = a
	o.Host.WrapLedger = func(l loop.Ledger) loop.Ledger { return mortalLedger{l, p} }
	m := a.machine
	m.Listen = pageAddress
	a.running.Go(func() {
		defer p.kill()
		if err := portfolio.Run(ctx, m, o); err != nil && !p.dead() {
			a.t.Errorf("expected the portfolio to run, found %v", err)
		}
	})
}

func (a *portfolioWorld) stop() {
	a.process.terminate()
	a.running.Wait()
}

func (a *portfolioWorld) kill() {
	a.process.kill()
	a.running.Wait()
}

// mortalLedger takes no record from a killed process.
type mortalLedger struct {
	loop.Ledger
	process *process
}

func (l mortalLedger) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	if l.process.dead() {
		return ledger.Receipt{}, ledger.ErrPoisoned
	}
	return l.Ledger.Commit(kind, ms, epoch, body)
}

func (a *portfolioWorld) setPrice(whole fixed.Value, coins ...string) {
	fmt.Fprintln(a, "PRICE", whole*fixed.One, coins)
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, coin := range coins {
		a.prices[coin] = whole * fixed.One
		a.markets[coin].quote(whole*fixed.One, fullDepth, "online")
	}
}

// overload sets whether the exchange refuses orders, cancels and queries in all markets.
func (a *portfolioWorld) overload(on bool) {
	a.overloaded.Store(on)
	for _, market := range a.markets {
		market.refuse(on)
	}
}

// held returns the coins that the exchange has a balance of.
func (a *portfolioWorld) held() []string {
	return slices.DeleteFunc(slices.Clone(fiveCoins), func(coin string) bool { return a.balance(coin) == 0 })
}

// awaitHeld returns how long it took until n coins were held.
func (a *portfolioWorld) awaitHeld(n int, limit time.Duration) time.Duration {
	a.t.Helper()
	begun := time.Now()
	for ; len(a.held()) != n; time.Sleep(100 * time.Millisecond) {
		if time.Since(begun) >= limit {
			a.t.Fatalf("expected %d coins within %v, found %v", n, limit, a.held())
		}
	}
	return time.Since(begun)
}

// checkBooks compares the ledgers with the exchange's balances.
func (a *portfolioWorld) checkBooks() {
	var cash fixed.Value
	for _, coin := range fiveCoins {
		s := must(replay.Head(filepath.Join(a.stateDir(coin), "ledger"))).State
		cash += s.CashWith(agentCapital)
		if s.Position.Qty != a.balance(coin) {
			a.t.Errorf("expected %s %s in the ledger, found %s", a.balance(coin), coin, s.Position.Qty)
		}
	}
	if cash != a.balance("USDT") {
		a.t.Errorf("expected %s in cash in the ledgers, found %s", a.balance("USDT"), cash)
	}
}

// Write takes the daemon's log.
func (a *portfolioWorld) Write(line []byte) (int, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	fmt.Fprintf(&a.log, "%8.3f ", time.Since(a.network.begun).Seconds())
	return a.log.Write(line)
}

func (a *portfolioWorld) logged() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.log.String()
}

func (a *portfolioWorld) expectLog(text string) {
	if !strings.Contains(a.logged(), text) {
		a.t.Errorf("expected %q in the log, found it nowhere", text)
	}
}

// ServeHTTP serves every host that the agents contact.
func (a *portfolioWorld) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	if r.Context().Value(certificateKey{}) != a.rotated.Load() {
		panic(http.ErrAbortHandler)
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the connection was cut
	}
	a.mu.Lock()
	price := a.prices[strings.TrimPrefix(r.URL.Path, "/")]
	a.requests++
	there := time.Duration(55+a.requests*17%41) * time.Millisecond // so a request can overtake another
	a.mu.Unlock()
	time.Sleep(there)
	defer time.Sleep(portfolioRoundTrip + a.detour - there)
	switch r.Host {
	case "a.example", "b.example":
		fmt.Fprintf(rw, `{"price": "%s", "time": %d}`, price, time.Now().UnixMilli())
	case "strategy.example":
		if a.strategyDown.Load() {
			return
		}
		var request struct{ Tick uint64 }
		check(json.Unmarshal(body, &request))
		want := core.Keep
		if a.buying.Load() {
			want = core.Long
		}
		fmt.Fprintf(rw, `{"tick": %d, "want": %q}`, request.Tick, want)
	default:
		time.Sleep(time.Duration(a.exchangeDelay.Load() + rand.Int64N(a.exchangeJitter.Load()+1)))
		a.serveExchange(rw, r, body)
	}
}

// serveExchange fails the test if the exchange refuses a request. It may only say that it has no such
// order or reference price, or that a validation lacks the coins.
func (a *portfolioWorld) serveExchange(rw http.ResponseWriter, r *http.Request, body []byte) {
	r.Body = io.NopCloser(bytes.NewReader(body))
	reply := httptest.NewRecorder()
	a.exchange.ServeHTTP(reply, r)
	text := strings.TrimSpace(reply.Body.String())
	fmt.Fprintf(a, "%s %s %.200s: %.60s\n", r.Method, r.URL.Path, body, text)
	has := func(part string) bool { return strings.Contains(text, part) }
	expected := has("EOrder:Invalid order") || has("EOrder:Unknown order") || has("-2013") || has("-2043") ||
		has("Insufficient funds") && bytes.Contains(body, []byte("validate=true"))
	expected = expected || a.mayFail.Load() && (reply.Code == http.StatusBadGateway || has("No amendable"))
	expected = expected || has("EAPI:Invalid key") && a.keyIsDead.Load()
	expected = expected || has("EService:Busy") && a.overloaded.Load()
	expected = expected || (has("EAPI:Invalid nonce") || has("arguments:deadline")) && a.exchangeJitter.Load() > 0
	if (reply.Code != http.StatusOK || has(`"error":["`)) && !expected {
		a.t.Errorf("expected no refusal, found %s for %s after %v", text, r.URL.Path, time.Since(a.network.begun))
	}
	maps.Copy(rw.Header(), reply.Header())
	rw.WriteHeader(reply.Code)
	_, _ = reply.Body.WriteTo(rw) // the daemon may be gone
}
