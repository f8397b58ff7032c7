package agent

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// holder is a Live agent on Kraken with two sources, of which one needs the Secret named other.
type holder struct {
	t        *testing.T
	dir      string
	exchange *krakentest.Server
	setPrice func(string)
	// noSandbox is what its daemons find, and change edits their configuration.
	noSandbox error
	change    func(*config.Config)
	// dashboard is the address of its last daemon.
	dashboard string
	// configured, if set, changes the setup after it has been checked.
	configured func(*Setup) error
	// report is the last report of the last run.
	report v1alpha1.Report
}

// newHolder returns an agent that has bought at 2000, and is stopped. more is merged into its spec.
func newHolder(t *testing.T, more ...string) *holder {
	t.Helper()
	h := newFlatHolder(t, more...)
	if held, _, err := h.run(8, func() {}); !held || err != nil {
		t.Fatalf("expected a position, found %t and %v", held, err)
	}
	return h
}

// newFlatHolder returns such an agent before its first run.
func newFlatHolder(t *testing.T, more ...string) *holder {
	t.Helper()
	exchange := krakentest.New(krakentest.Options{
		Key:          apiKey,
		Secret:       apiSecret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       26,
		Balances:     map[string]fixed.Value{"XETH": 0, "ZUSD": fixed.MustParse("100000")},
	})
	var price atomic.Value
	setPrice := func(text string) {
		price.Store(text)
		at := fixed.MustParse(text)
		qty := fixed.MustParse("50")
		exchange.SetBook([]krakentest.Level{{Price: at - fixed.One, Qty: qty}},
			[]krakentest.Level{{Price: at + fixed.One, Qty: qty}})
	}
	server := httptest.NewServer(exchange)
	t.Cleanup(server.Close)
	feed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"p":%q}`, price.Load())
	}))
	t.Cleanup(feed.Close)
	//nolint:lll // a raw string can't be wrapped
	dir := folder(t, configtest.Eager, "risk: {stopLossBps: 100}", fmt.Sprintf(`tick: {interval: 1m, deadline: 30s}
oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}, {name: paid, http: {url: %q, price: $.p, secretRef: {name: other}}}]}
`+krakenVenue, feed.URL, feed.URL+"/$(token)", server.URL), strings.Join(more, "\n"))
	put(t, secretOf(dir), credential.APIKey, apiKey)
	put(t, secretOf(dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
	h := &holder{t: t, dir: dir, exchange: exchange, setPrice: setPrice, change: func(*config.Config) {}}
	put(t, h.other(), credential.Token, "abc")
	put(t, h.other(), credential.AllowedHosts, "127.0.0.1")
	setPrice("2000")
	return h
}

func (h *holder) other() string { return filepath.Join(h.dir, "secrets", "other") }

// run starts a daemon for so many ticks, and calls started before the first. It returns whether the
// daemon then holds a position, and its reported decision.
func (h *holder) run(ticks int, started func()) (held bool, decision string, err error) {
	t := h.t
	d := alone(&daemon{bootID: "boot", log: logr.Discard(), sandboxErr: h.noSandbox, stopLoop: func(error) {}})
	d.token = dashboard.NewToken(io.Discard)
	d.load = func() (*config.Config, error) {
		c, err := loader(h.dir)()
		if err == nil {
			h.change(c)
		}
		return c, err
	}
	d.Setup, err = d.configure()
	if err == nil && h.configured != nil {
		err = h.configured(d.Setup)
	}
	if err != nil {
		return false, "", err
	}
	if err := listenOnAnyPort(t, d); err != nil {
		t.Fatal(err)
	}
	defer d.stopBackground()
	h.dashboard = d.server.Addr().String()
	l, err := d.start(t.Context())
	if err == nil {
		started()
		err = l.Drive(t.Context(), func() bool { ticks--; return ticks >= 0 }, func() string { return "end" })
		held = l.Status().State.Position.Qty > 0
		h.report = d.reporter.Report(l.Status(), v1alpha1.PhaseRunning)
		decision = h.report.Decision
	}
	return held, decision, d.end(t.Context(), l, err)
}

// expectOnlyAnExit checks that the agent sells at its stop, buys nothing, reports why, and then no
// longer starts.
func (h *holder) expectOnlyAnExit(why string) {
	h.t.Helper()
	const bought = `"side":"buy","result":"filled"`
	before := countRecords(h.dir, bought)
	h.setPrice("1970")
	if held, decision, err := h.run(12, func() {}); held || err != nil ||
		!strings.Contains(decision, "Not buying, because") {
		h.t.Fatalf("expected a sell, no buy and a reason, found a position %t, %q and %v", held, decision, err)
	}
	if buys := countRecords(h.dir, bought) - before; buys != 0 || countRecords(h.dir, `"code":"ReduceOnly"`) == 0 {
		h.t.Errorf("expected reduce-only ticks and no buy, found %d buys", buys)
	}
	_, _, err := h.run(1, func() {})
	halt, ok := errors.AsType[*loop.HaltError](err)
	if !ok || halt.Reason != fault.HaltInvalidConfig || !strings.Contains(err.Error(), why) {
		h.t.Errorf("without a position: expected %s with %q, found %v", fault.HaltInvalidConfig, why, err)
	}
}

func TestWrongLimitAtARestartTrapsNoPosition(t *testing.T) {
	h := newHolder(t)
	put(t, secretOf(h.dir), credential.AllowedChain, "1") // Kraken cannot enforce it
	put(t, secretOf(h.dir), credential.MaxOrder, "lots")
	h.expectOnlyAnExit("cannot enforce it")
}

func TestFaultThatNoSellDependsOnTrapsNoPositionLong(t *testing.T) {
	tier.Long(t)
	for why, fault := range map[string]func(*holder){
		`the Secret "other" is missing`: func(h *holder) { _ = os.RemoveAll(h.other()) },
		"in allowed-hosts":              func(h *holder) { put(h.t, h.other(), credential.AllowedHosts, "") },
		"spec.strategy.inbox.secretRef": func(h *holder) { // the token is weak
			h.change = func(c *config.Config) {
				c.Strategy.Inbox = &config.Inbox{Token: credential.Dir(h.other()).File(credential.Token)}
			}
		},
		"cannot be confined": func(h *holder) {
			ran := filepath.Join(h.dir, "ran")
			h.noSandbox = sandbox.ErrUnsupported
			h.change = func(c *config.Config) {
				c.Strategy.Exec = []string{"touch", ran}
				c.Strategy.Timeout = time.Second
			}
			// A flat agent that can't buy does not ask its strategy, so tick before the stop is hit.
			held, _, err := h.run(1, func() {})
			if !held || err != nil || countRecords(h.dir, "the program was not started") == 0 {
				h.t.Errorf("expected a holder whose program was not started, found a position %t and %v", held, err)
			}
		},
	} {
		t.Run(why, func(t *testing.T) {
			h := newHolder(t)
			fault(h)
			h.expectOnlyAnExit(why)
		})
	}
}

func TestCorrectedSecretAllowsBuysWithoutARestart(t *testing.T) {
	h := newHolder(t)
	put(t, h.other(), credential.AllowedHosts, "")
	_, decision, err := h.run(2, func() { put(t, h.other(), credential.AllowedHosts, "127.0.0.1") })
	if err != nil || countRecords(h.dir, `"code":"ReduceOnly"`) > 0 {
		t.Errorf("expected no reduce-only tick, found %q and %v", decision, err)
	}
}

func TestWalletGuardsAPositionOnlyIfItMaySwap(t *testing.T) {
	const (
		router = "0x0000000000000000000000000000000000000010"
		base   = "0x0000000000000000000000000000000000000020"
		quote  = "0x0000000000000000000000000000000000000030"
	)
	for emptied, guards := range map[string]bool{
		credential.AllowedMarkets:     true,
		credential.MaxOrder:           true,
		credential.AllowedBurnAddress: true,
		credential.TokenDecimals:      true,
		credential.AllowedHosts:       false,
		credential.AllowedChain:       false,
		credential.AllowedRouter:      false,
		"node":                        false,
	} {
		//nolint:lll // a raw string can't be wrapped
		dir := folder(t, configtest.Live, fmt.Sprintf(`tick: {interval: 1m, deadline: 30s}
economics: {burnShareBps: 1000, gasUnitCost: "0.01"}
oracle: {sources: [{name: feed, http: {url: "https://feed.test", price: $.p}}]}
venue: {uniswapV2: {secretRef: {name: secret}, rpcURL: $(node), chainID: 1, router: %q, base: %q, quote: %q, account: "0x%040x"}}
`, router, base, quote, 0x40))
		for name, text := range map[string]string{
			"node":                        "https://node.test",
			credential.Key:                accountPK,
			credential.AllowedHosts:       "node.test",
			credential.AllowedChain:       "1",
			credential.AllowedRouter:      router,
			credential.AllowedBurnAddress: quote,
			credential.AllowedMarkets:     base + "/" + quote,
			credential.MaxOrder:           "1000 " + quote,
			credential.TokenDecimals:      "6 " + quote,
		} {
			put(t, secretOf(dir), name, text)
		}
		put(t, filepath.Join(dir, "data", "ledger"), "segment", "")
		d := alone(&daemon{load: loader(dir)})
		if s, err := d.configure(); err != nil || s.fault != nil {
			t.Fatalf("expected a setup without a fault, found %+v and %v", s, err)
		}
		put(t, secretOf(dir), emptied, "")
		if s, err := d.configure(); (err == nil) != guards || guards && s.fault == nil {
			t.Errorf("an empty %s: expected a fault, and a start to be %t, found %+v and %v", emptied, guards, s, err)
		}
	}
}
