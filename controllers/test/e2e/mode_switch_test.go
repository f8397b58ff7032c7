//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// hostIP is this machine's address in the cluster's network: the only one outside that pods reach.
const hostIP = "10.240.0.1"

// price is that of every market of a test.
const price = 100

// market is an exchange that speaks Kraken's protocol and records every order. It is also the price
// sources and the strategy of the agents. So the test decides when an agent holds a position.
type market struct {
	*krakentest.Server
	url, service string
	sell         atomic.Bool // the strategy of those that hold wants to sell
	flips        atomic.Bool // it wants to sell for three ticks of every six
	noPrices     atomic.Bool // all price sources fail
	price        atomic.Int64
	// other is a second account on the exchange, whose API key is otherKey. It may be nil.
	other atomic.Pointer[krakentest.Server]
}

const otherKey = "key-of-another-account"

// ServeHTTP passes a request to the account of its API key.
func (m *market) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if other := m.other.Load(); other != nil && r.Header.Get("API-Key") == otherKey {
		other.ServeHTTP(w, r)
		return
	}
	m.Server.ServeHTTP(w, r)
}

// setPrice moves the exchange's book, and then the price sources.
func (m *market) setPrice(to int64) {
	level := []krakentest.Level{{Price: fixed.Value(to) * fixed.One, Qty: 1_000_000 * fixed.One}}
	m.SetBook(level, level)
	m.price.Store(to)
}

// openMarket opens a market. The account holds that much of the base asset.
func openMarket(t *testing.T, coins fixed.Value) *market {
	t.Helper()
	return serveMarket(t, krakentest.Options{
		Key:          "key",
		Secret:       "c2VjcmV0",
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       5,
		Balances:     map[string]fixed.Value{"ZUSD": 100_000 * fixed.One, "XETH": coins},
	})
}

func serveMarket(t *testing.T, options krakentest.Options) *market {
	t.Helper()
	m := &market{Server: krakentest.New(options)}
	m.setPrice(price)
	m.url = "https://" + serve(t, "0", m, withTLS)
	service := http.NewServeMux()
	service.HandleFunc("GET /price/{source}", func(w http.ResponseWriter, _ *http.Request) {
		if m.noPrices.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		_, _ = fmt.Fprintf(w, `{"price":%d,"time":%d}`, m.price.Load(), time.Now().UnixMilli())
	})
	service.HandleFunc("POST /{who}", func(w http.ResponseWriter, r *http.Request) {
		var question struct{ Tick uint64 }
		if err := json.NewDecoder(r.Body).Decode(&question); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		want := "flat"
		if r.PathValue("who") == "holds" && !m.sell.Load() && (!m.flips.Load() || question.Tick%6 < 3) {
			want = "long"
		}
		_, _ = fmt.Fprintf(w, `{"tick":%d,"want":%q}`, question.Tick, want)
	})
	m.service = "http://" + serve(t, "0", service, (*http.Server).Serve)
	return m
}

// serve answers on a port of hostIP until the test ends, and returns the address. Port 0 is any
// free one. Pass withTLS as run, or (*http.Server).Serve.
func serve(t *testing.T, port string, handler http.Handler, run func(*http.Server, net.Listener) error) string {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", net.JoinHostPort(hostIP, port))
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = run(server, listener) }()
	t.Cleanup(func() { _ = server.Close() })
	return listener.Addr().String()
}

// withTLS serves with the certificate that the daemon's image trusts.
func withTLS(s *http.Server, l net.Listener) error {
	return s.ServeTLS(l, filepath.Join(root, "bin/exchange.crt"), filepath.Join(root, "bin/exchange.key"))
}

// builtInSignal is the strategy of agent.yaml.
const builtInSignal = "{signal: {bandWindow: 2, bandBps: -5000, targetBps: 10, trendWindow: 0}}"

// edits of agent.yaml for an agent of this market, which holds or is idle.
func (m *market) edits(who string) []string {
	edits := []string{
		builtInSignal, fmt.Sprintf("{http: {url: %q}}", m.service+"/"+who),
		// A busy machine must not block buys.
		"{interval: 500ms, deadline: 1s}", "{interval: 1s, deadline: 5s}", "maxAge: 3s", "maxAge: 10s",
		"  lease: {duration: 10s}\n", "",
	}
	for _, source := range []string{"a", "b", "c"} {
		edits = append(edits, "http://feed-"+source+".feeds.svc.cluster.local/price", m.service+"/price/"+source)
	}
	return edits
}

// TestPaperToLiveAndBackIsOneWord edits nothing but spec.mode, on an account that holds coins of
// its owner.
func TestPaperToLiveAndBackIsOneWord(t *testing.T) {
	t.Parallel()
	const (
		name  = "word"
		coins = 5 * fixed.One
	)
	m := openMarket(t, coins)
	apply(t, fmt.Sprintf(`{apiVersion: v1, kind: Secret, metadata: {name: %s, namespace: %s},
		stringData: {api-key: key, private-key: c2VjcmV0, allowed-hosts: %s}}`, name, namespace, hostIP))
	t.Cleanup(func() { deleteOnceAllowed(t, "-n", namespace, "secret", name) })
	create(t, name, append(m.edits("holds"),
		"spec:\n", fmt.Sprintf("spec:\n  mode: Paper\n  market: ETH/USD\n"+
			"  venue: {kraken: {url: %q, secretRef: {name: %s}}}\n", m.url, name))...)
	runs := func(mode v1alpha1.Mode, quantity string) func(v1alpha1.TauDaemon) bool {
		return func(td v1alpha1.TauDaemon) bool {
			return isRunning(td) && td.Status.Mode == mode && td.Status.Position != nil &&
				td.Status.Position.Quantity == quantity
		}
	}
	eventually(t, name, 2*time.Minute, "a position on paper", runs(v1alpha1.ModePaper, "2"))
	if calls := m.Log(); len(calls) > 0 {
		t.Fatalf("expected no signed request on paper, found %q", calls)
	}

	patch(t, name, `{"spec":{"mode":"Live"}}`)
	_, took := eventually(t, name, 3*time.Minute, "a live position", runs(v1alpha1.ModeLive, "2"))
	t.Logf("live, with a position, %.1f s after the edit", took.Seconds())
	if held := m.Balance("XETH"); held != coins+2*fixed.One {
		t.Fatalf("expected the owner's %s and 2 more on the account, found %s", coins, held)
	}

	patch(t, name, `{"spec":{"mode":"Paper"}}`)
	live := pod(t, name)
	eventually(t, name, 2*time.Minute, "the reason why Paper waits", func(td v1alpha1.TauDaemon) bool {
		c := condition(td, v1alpha1.ConditionReconciling)
		return c.Status == metav1.ConditionTrue && strings.Contains(c.Message, "the live position is sold")
	})
	now := pod(t, name)
	if now == nil || now.UID != live.UID || now.DeletionTimestamp != nil || m.Balance("XETH") != coins+2*fixed.One {
		t.Fatalf("expected the live pod to guard its position, found %+v", now)
	}
	m.sell.Store(true)
	_, took = eventually(t, name, 3*time.Minute, "paper again", func(td v1alpha1.TauDaemon) bool {
		return isRunning(td) && td.Status.Mode == v1alpha1.ModePaper
	})
	t.Logf("on paper %.1f s after the strategy wanted to sell", took.Seconds())
	orders := m.Orders()
	if len(orders) != 2 || orders[0].Side != "buy" || orders[1].Side != "sell" || m.Balance("XETH") != coins {
		t.Fatalf("expected one purchase, its sale, and the owner's coins, found %+v and %s", orders, m.Balance("XETH"))
	}
	signed := len(m.Log())
	tick := lastReport(t, agent(t, name)).Tick
	eventually(t, name, 2*time.Minute, "ten more ticks", pastTick(t, tick+10))
	if now := len(m.Log()); now != signed {
		t.Fatalf("expected no signed request on paper, found %q", m.Log()[signed:])
	}
	for _, folder := range []string{"paper-ETH-USD", "live-ETH-USD"} {
		if out, code := taud(t, "replay", filepath.Join(ledgers(t, namespace, name), folder)); code != 0 {
			t.Errorf("taud replay of %s: exit %d: %s", folder, code, out)
		}
	}
}
