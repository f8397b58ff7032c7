//go:debug x509usefallbackroots=1

package portfolio_test

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// trustTestServers makes the process trust the certificate that all servers of httptest share.
var trustTestServers = sync.OnceFunc(func() {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	x509.SetFallbackRoots(roots)
})

// hostAgent is a Live agent on a local Kraken. It has bought at 2000, with a stop at the exchange.
type hostAgent struct {
	t        *testing.T
	dir      string
	file     string // file is the manifest's name in dir.
	machine  config.Machine
	manifest string
	exchange *krakentest.Server
	price    atomic.Int64
	told     chan notify.Notification
}

const hostSpec = `
market: ETH/USD
tick: {interval: 1m, deadline: 30s}
economics: {capital: "100000"}
risk: {stopLossBps: 300, takeProfitBps: 500, exchangeStop: true}
venue: {kraken: {url: "%[1]s", secretRef: {name: kraken}}}
oracle: {sources: [{name: feed, http: {url: "%[1]s/eth", price: $.p}}]}
strategy: {signal: null, silentTicks: 3, http: {url: "%[1]s/strategy"}}
notifications: {receivers: [{format: JSON, url: "%[1]s/owner"}]}
`

func newHostAgent(t *testing.T) *hostAgent {
	const key = "KEYkeyKEYkeyKEYkeyKEYkey"
	const secret = "U0VDUkVUc2VjcmV0U0VDUkVUc2VjcmV0"
	h := &hostAgent{t: t, dir: t.TempDir(), file: "agent.yaml", told: make(chan notify.Notification, 100)}
	h.machine.Listen = "127.0.0.1:0"
	h.exchange = krakentest.New(krakentest.Options{
		Key: key, Secret: secret, Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD", LotDecimals: 8, PairDecimals: 2,
		Balances: map[string]fixed.Value{"ZUSD": 100_000 * fixed.One},
	})
	server := httptest.NewTLSServer(h)
	trustTestServers()
	t.Cleanup(server.Close)
	h.manifest = configtest.Manifest(configtest.Simulated, configtest.Live, fmt.Sprintf(hostSpec, server.URL))
	h.put("agent.yaml", h.manifest)
	h.put("secrets/kraken/"+credential.APIKey, key)
	h.put("secrets/kraken/"+credential.PrivateKey, secret)
	h.put("secrets/kraken/"+credential.AllowedHosts, "127.0.0.1")
	h.setPrice(2000)
	if told, err := h.runUntil(notify.Bought); err != nil {
		t.Fatalf("want a buy, got %v after %s", err, told)
	}
	return h
}

func (h *hostAgent) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/eth":
		fmt.Fprintf(w, `{"p": %d}`, h.price.Load())
	case "/btc":
		fmt.Fprint(w, `{"p": 60000}`)
	case "/strategy":
		var request struct{ Tick int }
		_ = json.NewDecoder(r.Body).Decode(&request)
		fmt.Fprintf(w, `{"tick": %d, "want": "long"}`, request.Tick)
	case "/owner":
		var n notify.Notification
		_ = json.NewDecoder(r.Body).Decode(&n)
		h.told <- n
	default:
		h.exchange.ServeHTTP(w, r)
	}
}

func (h *hostAgent) put(name, text string) {
	path := filepath.Join(h.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		h.t.Fatal(err)
	}
}

func (h *hostAgent) keyFile() string {
	return filepath.Join(h.dir, "secrets", "kraken", credential.PrivateKey)
}

func (h *hostAgent) setPrice(price int64) {
	h.price.Store(price)
	at := fixed.Value(price) * fixed.One
	h.exchange.SetBook([]krakentest.Level{{Price: at, Qty: 50 * fixed.One}},
		[]krakentest.Level{{Price: at + fixed.One, Qty: 50 * fixed.One}})
}

// runUntil runs the agent until it fails, or notifies its owner of the event. It returns all notifications.
func (h *hostAgent) runUntil(event notify.Event) (string, error) {
	ctx, stop := context.WithTimeout(h.t.Context(), 2*time.Minute)
	defer stop()
	ended := make(chan error)
	go func() {
		ended <- portfolio.Run(ctx, h.machine, agent.Options{
			Manifest: filepath.Join(h.dir, h.file), Host: agent.Host{Log: io.Discard}, Lease: lease.FromEnv,
			Warnings: func(context.Context, *agent.Setup) []string { return nil },
		})
	}()
	var told []string
	for {
		select {
		case n := <-h.told:
			told = append(told, n.Text)
			if n.Event == event {
				stop()
			}
		case err := <-ended:
			for len(h.told) > 0 {
				told = append(told, (<-h.told).Text)
			}
			return strings.Join(told, "\n"), err
		}
	}
}

// The price rises to the take-profit, which only the daemon can act on.
func TestHolderStartsDespiteAFaultThatNoSaleNeeds(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*hostAgent){
		"others can read the key": func(h *hostAgent) { _ = os.Chmod(h.keyFile(), 0o644) },
		"the kernel has a syntax error": func(h *hostAgent) {
			h.put("kernel.tau", "(")
			h.machine.Kernel = filepath.Join(h.dir, "kernel.tau")
		},
		"the specs' folder is missing":   func(h *hostAgent) { h.machine.SpecsDir = filepath.Join(h.dir, "gone") },
		"a limit of the key is misnamed": func(h *hostAgent) { h.put("secrets/kraken/max-order.txt", "50 USD") },
		"an earlier release ran a file with a stray document": func(h *hostAgent) {
			stray := h.manifest + "\n---\n  logLevel: info\n"
			h.put("agent.yaml", stray)
			known, err := state.List(filepath.Join(h.dir, "data"))
			if err != nil || len(known) != 1 || os.WriteFile(known[0].KeptManifest(), []byte(stray), 0o600) != nil {
				h.t.Errorf("want one agent with a kept manifest, got %v, %v", known, err)
			}
		},
		"the source quotes another market": func(h *hostAgent) {
			h.put("agent.yaml", strings.Replace(h.manifest, "/eth", "/btc", 1))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHostAgent(t)
			fault(h)
			if told, err := h.runUntil(notify.Started); err != nil || h.exchange.Balance("XETH") == 0 {
				t.Fatalf("want the position kept, got %v after %s", err, told)
			}
			h.setPrice(2200)
			if told, err := h.runUntil(notify.Sold); !strings.Contains(told, "take-profit") {
				t.Errorf("want a sale at the take-profit, got %v after %s", err, told)
			}
		})
	}
}

func TestHolderThatCannotStartTellsItsOwnerOnce(t *testing.T) {
	t.Parallel()
	for cause, fault := range map[string]func(*hostAgent){
		"private-key": func(h *hostAgent) { _ = os.Remove(h.keyFile()) },
		"--log-level": func(h *hostAgent) { h.machine.LogLevel = "loud" },
	} {
		t.Run(cause, func(t *testing.T) {
			t.Parallel()
			h := newHostAgent(t)
			fault(h)
			told, err := h.runUntil(notify.Started)
			for _, want := range []string{"Holding 1 ETH", "Only the stop order at 1,9", cause} {
				if err == nil || strings.Count(told, "Halted") != 1 || !strings.Contains(told, want) {
					t.Errorf("want an error and one notification with %q, got %v after %q", want, err, told)
				}
			}
			if told, err := h.runUntil(notify.Started); err == nil || told != "" {
				t.Errorf("want an error and no second notification, got %v after %q", err, told)
			}
		})
	}
}

// move moves the agent's folder, with its manifest, its Secrets and its data.
func (h *hostAgent) move() {
	moved := filepath.Join(h.t.TempDir(), "moved")
	if err := os.Rename(h.dir, moved); err != nil {
		h.t.Fatal(err)
	}
	h.dir = moved
}

func TestHolderInAMovedFolderRunsReduceOnlyDespiteATypo(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	h.move()
	h.put("agent.yaml", strings.Replace(h.manifest, "stopLossBps", "stopLosBps", 1))
	h.setPrice(2200)
	if told, err := h.runUntil(notify.Sold); !strings.Contains(told, "take-profit") {
		t.Errorf("want a sale at the take-profit, got %v after %q", err, told)
	}
}

func TestHolderWhoseFileIsRenamedAndInvalidTellsItsOwnerOnce(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	if err := os.Remove(filepath.Join(h.dir, h.file)); err != nil {
		t.Fatal(err)
	}
	h.file = "renamed.yaml"
	h.put(h.file, strings.Replace(h.manifest, "stopLossBps", "stopLosBps", 1))
	told, err := h.runUntil(notify.Started)
	if err == nil || strings.Count(told, "Halted") != 1 || !strings.Contains(told, "Holding 1 ETH") {
		t.Errorf("want an error and one notification with the position, got %v after %q", err, told)
	}
	if told, err := h.runUntil(notify.Started); err == nil || told != "" {
		t.Errorf("want an error and no second notification, got %v after %q", err, told)
	}
}

// The original may be running, and two daemons would sell the position twice.
func TestHolderIsNotStartedFromACopyOfItsFolder(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	original := h.dir
	h.move()
	if err := os.CopyFS(original, os.DirFS(h.dir)); err != nil {
		t.Fatal(err)
	}
	h.put("agent.yaml", strings.Replace(h.manifest, "stopLossBps", "stopLosBps", 1))
	if told, err := h.runUntil(notify.Started); err == nil || told != "" {
		t.Errorf("want an error and no notification, got %v after %q", err, told)
	}
}

func TestLimitInPercentIsHeldInARenamedFileAndStartsNoFlatAgent(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	h.file = "renamed.yaml"
	h.put(h.file, strings.Replace(h.manifest, "stopLossBps: 300", "stopLossBps: 3", 1))
	h.setPrice(2200)
	if told, err := h.runUntil(notify.Sold); err != nil || strings.Contains(told, "stop price rises") {
		t.Fatalf("want a sale with the earlier limits, got %v after %q", err, told)
	}
	if _, err := h.runUntil(notify.Started); !strings.HasSuffix(fmt.Sprint(err), "--accept-limits stopLossBps=3") {
		t.Errorf("want an error that names the flag, got %v", err)
	}
	h.machine.AcceptLimits = []string{"stopLossBps=3"}
	if told, err := h.runUntil(notify.Started); err != nil {
		t.Errorf("want a start with the flag, got %v after %q", err, told)
	}
}

// In a file with several agents, a holder without its key starts over once the key is back.
func TestLimitInPercentIsHeldWhileTheKeyIsMissing(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	if err := os.RemoveAll(filepath.Join(h.dir, "secrets")); err != nil {
		t.Fatal(err)
	}
	h.put(h.file, strings.Replace(h.manifest, "stopLossBps: 300", "stopLossBps: 3", 1))
	members := portfolio.PlannedMembers(filepath.Join(h.dir, h.file), h.machine)
	if got := members[0].Config.Params.Risk.Stops.LossBps; got != 300 {
		t.Errorf("want the stop of 300, got %d", got)
	}
}

func TestKeptManifestSellsOnSilenceOnlyIfTheStrategyIsUnchanged(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	for name, c := range map[string]struct {
		edits []string
		want  uint64
	}{
		"an invalid file":             {[]string{"stopLossBps", "stopLosBps", "/strategy", "/moved"}, 0},
		"another Secret and strategy": {[]string{"name: kraken", "name: other", "/strategy", "/moved"}, 0},
		"another Secret":              {[]string{"name: kraken", "name: other"}, 3},
	} {
		h.put(h.file, strings.NewReplacer(c.edits...).Replace(h.manifest))
		guard := portfolio.PlannedMembers(filepath.Join(h.dir, h.file), h.machine)[0]
		if got := guard.Config.Params.Strategy.SilentTicks; got != c.want || guard.Fault == nil {
			t.Errorf("%s: want silentTicks %d and a fault, got %d and %v", name, c.want, got, guard.Fault)
		}
	}
}
