package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const fleetSpec = `
market: ETH/USD
tick: {interval: 1m}
oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
economics: {tradeQuantity: "0.1"}
strategy: {candles: Sampled, http: {url: "http://localhost"}}
risk: {stopLossBps: 300}
`

// limit reports whether an exchange serves one more request from the fleet's address.
type limit func() bool

func bucket(perSecond, burst float64) limit {
	tokens := burst
	last := time.Now()
	return func() bool {
		tokens = min(burst, tokens+time.Since(last).Seconds()*perSecond)
		last = time.Now()
		if tokens < 1 {
			return false
		}
		tokens--
		return true
	}
}

func window(most int, length time.Duration) limit {
	var times []time.Time
	return func() bool {
		times = append(times, time.Now())
		return len(times) <= most || time.Since(times[len(times)-1-most]) >= length
	}
}

// fleet is paper agents behind one address, and the exchanges that they read.
type fleet struct {
	exchanges   map[string]*streamtest.Server
	buys, sells atomic.Int64

	mu              sync.Mutex
	limits          map[string]limit // by host
	served, refused map[string]int
}

func newFleet() *fleet {
	f := &fleet{exchanges: map[string]*streamtest.Server{}, served: map[string]int{}, refused: map[string]int{}}
	for _, name := range []string{"kraken", "coinbase", "bitstamp"} {
		f.exchanges[name] = streamtest.New(name, "ETH/USD", 2000*fixed.One, 2000*fixed.One+cent)
		f.exchanges[name].Levels = 1
	}
	f.limits = map[string]limit{
		"api.kraken.com":                bucket(1, 1), // Kraken publishes no burst
		"ws.kraken.com":                 window(150, 10*time.Minute),
		"api.exchange.coinbase.com":     bucket(10, 15),
		"ws-feed.exchange.coinbase.com": bucket(8, 20),
		"www.bitstamp.net":              window(10_000, 10*time.Minute),
		"ws.bitstamp.net":               func() bool { return true }, // none is published
	}
	return f
}

func (f *fleet) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	exchange := f.exchanges[streamtest.Hosts[r.Host]]
	switch {
	case exchange == nil:
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request) // the daemon rejects a response for tick 0
		fmt.Fprintf(w, `{"tick": %d, "want": "long"}`, request.Tick)
	case f.admits(r.Host):
		exchange.ServeHTTP(w, r)
	default:
		w.WriteHeader(http.StatusTooManyRequests)
	}
}

func (f *fleet) admits(host string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.limits[host]() {
		f.refused[host]++
		return false
	}
	f.served[host]++
	return true
}

// pass lets time pass. The books are sent every other second, and never change.
func (f *fleet) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(2 * time.Second) {
		for _, exchange := range f.exchanges {
			exchange.Set(2000*fixed.One, 2000*fixed.One+cent)
		}
	}
}

// options returns those of agent n. It uses no TLS, which would only cost time.
func (f *fleet) options(dir string, n int) agent.Options {
	resource := configtest.Resource(configtest.Manifest(fleetSpec))
	resource.Name = fmt.Sprint("agent-", n)
	machine := config.Machine{DataDir: dir, Listen: pageAddress, SegmentBytes: segmentBytes}
	c := must(config.New(resource, machine.WithDefaults(dir), agentspec.Origin{}))
	for _, source := range c.Oracle.Sources {
		source.HTTP.URL = strings.Replace(source.HTTP.URL, "https:", "http:", 1)
		source.Stream.URL = strings.Replace(source.Stream.URL, "wss:", "ws:", 1)
	}
	return agent.Options{
		Version:  "simulation",
		Load:     func() (*config.Config, error) { return c, nil },
		Warnings: func(context.Context, *agent.Setup) []string { return nil },
		Lease:    func(func(string) string) (lease.API, string, error) { return nil, "", nil },
		Host: agent.Host{
			Log:        io.Discard,
			WrapLedger: func(l loop.Ledger) loop.Ledger { return counted{l, f} },
			Clock: &loop.Clock{
				Wall: time.Now,
				Boot: func() time.Duration { return time.Duration(time.Now().UnixNano()) },
			},
		},
	}
}

// counted is a ledger that counts the fleet's orders.
type counted struct {
	loop.Ledger
	fleet *fleet
}

func (counted) Space() (ledger.Space, error) { return ledger.Space{}, nil }

func (c counted) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	var record struct{ Act *core.Action }
	if kind == ledger.KindTick || kind == ledger.KindStep {
		check(json.Unmarshal(body, &record))
	}
	switch {
	case record.Act == nil:
	case record.Act.Side == core.Buy:
		c.fleet.buys.Add(1)
	default:
		c.fleet.sells.Add(1)
	}
	return c.Ledger.Commit(kind, ms, epoch, body)
}

// TestHundredAgentsShareAnAddressLong starts four agents a second. Ten minutes later, every exchange closes
// every connection. Any sooner, the 200 connections would exceed Kraken's limit.
func TestHundredAgentsShareAnAddressLong(t *testing.T) {
	tier.Long(t)
	const agents = 100
	t.Setenv(lease.EnvPodUID, "")
	runtime.GC() // see runWith
	runtime.GC()
	synctest.Test(t, func(t *testing.T) {
		f := newFleet()
		listener := newListener()
		server := &http.Server{Handler: f}
		var running sync.WaitGroup
		running.Go(func() { _ = server.Serve(listener) }) // it ends with Close
		httpx.Dial = func(context.Context, string, string) (net.Conn, error) {
			ours, theirs := net.Pipe()
			listener.accepted <- theirs
			return ours, nil
		}
		ctx, stop := context.WithCancel(t.Context())
		for n := range agents {
			options := f.options(t.TempDir(), n)
			running.Go(func() {
				time.Sleep(time.Duration(n) * time.Second / 4)
				if err := agent.Run(ctx, options); err != nil {
					t.Errorf("agent %d: %v", n, err)
				}
			})
		}
		f.pass(agents*time.Second/4 + 10*time.Minute)
		for _, exchange := range f.exchanges {
			exchange.Drop()
		}
		f.pass(time.Minute)
		buys := f.buys.Load()
		sells := f.sells.Load()
		stop()
		time.Sleep(gracePeriod)
		check(server.Close())
		running.Wait()
		time.Sleep(time.Hour) // for idle connections

		t.Logf("served: %v", f.served)
		if len(f.refused) != 0 || buys != agents || sells != 0 {
			t.Errorf("expected %d buys, no sell and no refusal; found %d, %d and %v", agents, buys, sells, f.refused)
		}
		for _, host := range []string{"ws.kraken.com", "ws-feed.exchange.coinbase.com", "ws.bitstamp.net"} {
			if n := f.served[host]; n != 2*agents {
				t.Errorf("expected two connections of each agent to %s, found %d in all", host, n)
			}
		}
	})
}
