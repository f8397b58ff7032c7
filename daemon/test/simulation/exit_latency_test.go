package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const holderSpec = configtest.Live + `
economics: {tradeQuantity: "0.1", feeBpsBuy: 10, feeBpsSell: 10, slippageBpsLimit: 50}
tick: {interval: 1h}
strategy: {http: {url: "https://strategy.example"}, candles: Sampled}
risk: {stopLossBps: 300, maxDrawdownBps: 9000}
`

// holder is a Live agent that buys at 2000 and holds, with exchanges that have no faults and no latency.
// Its sources are its venue, Coinbase and Bitstamp.
type holder struct {
	config   *config.Config
	exchange exchange
	feeds    map[string]*streamtest.Server
	// sells receives the time at which the first sell arrived.
	sells chan time.Time

	mu sync.Mutex
	// requests counts those that are limited by IP address, for each exchange.
	requests map[string]int
}

func newHolder(tb testing.TB, venue, listen string, streamsDown bool, spec ...string) *holder {
	w := &world{script: script{venue: venue}, dir: tb.TempDir()}
	w.writeSecrets(w.dir, storeHost)
	machine := config.Machine{DataDir: w.dataDir(), SecretsDir: filepath.Join(w.dir, "secrets"), Listen: listen}
	sources := "oracle: {exchanges: [" + strings.ToUpper(venue[:1]) + venue[1:] + ", Coinbase, Bitstamp]}"
	h := &holder{
		config:   configtest.New(tb, machine, append([]string{holderSpec, venues[venue], sources}, spec...)...),
		exchange: newExchange(w),
		feeds:    map[string]*streamtest.Server{},
		sells:    make(chan time.Time, 1),
		requests: map[string]int{},
	}
	const price = 2000 * fixed.One
	h.exchange.quote(price, fullDepth, "online")
	for _, source := range h.config.Oracle.Sources {
		h.feeds[source.Name] = streamtest.New(source.Name, source.Stream.Market, price, price+spread)
		if streamsDown {
			h.feeds[source.Name].SetFault(streamtest.Fault{Status: http.StatusServiceUnavailable})
		}
	}
	return h
}

// ServeHTTP serves every host that the agent contacts.
func (h *holder) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	arrived := time.Now()
	name := streamtest.Hosts[r.Host]
	path := r.URL.Path
	if streamtest.IsHandshake(r) {
		h.feeds[name].ServeHTTP(rw, r)
		return
	}
	body, _ := io.ReadAll(r.Body) // only the end of the run cuts it
	r.Body = io.NopCloser(bytes.NewReader(body))
	if name != "" && !strings.HasPrefix(path, "/0/private/") {
		h.mu.Lock()
		h.requests[name]++
		h.mu.Unlock()
	}
	switch {
	case name == "":
		var request struct{ Tick uint64 }
		_ = json.Unmarshal(body, &request)
		fmt.Fprintf(rw, `{"tick": %d, "want": "long"}`, request.Tick)
	case strings.HasSuffix(path, "/OHLC"):
		(&candletest.Exchange{Now: time.Now, At: candletest.Wave}).ServeHTTP(rw, r)
	case strings.HasSuffix(path, "Ticker") || name == "coinbase" || name == "bitstamp":
		h.feeds[name].ServeHTTP(rw, r)
	default:
		if _, s := classify(r, body); s != nil && s.side == core.Sell && (!s.stop || s.change) && len(h.sells) == 0 {
			h.sells <- arrived
		}
		h.exchange.ServeHTTP(rw, r)
	}
}

// run serves on l, and runs the agent until the returned function is called. It returns once the agent
// has its position, and any exchange stop.
func (h *holder) run(tb testing.TB, l net.Listener, clock *loop.Clock) (stop func()) {
	server := new(world).newServer()
	server.Handler = h
	ctx, cancel := context.WithCancel(context.Background())
	var serving, running sync.WaitGroup
	serving.Go(func() { _ = server.ServeTLS(l, "", "") }) // it ends with Close
	running.Go(func() {
		err := agent.Run(ctx, agent.Options{
			Load:     func() (*config.Config, error) { return h.config, nil },
			Warnings: func(context.Context, *agent.Setup) []string { return nil },
			Lease:    func(func(string) string) (lease.API, string, error) { return nil, "", nil },
			Host:     agent.Host{Log: io.Discard, Clock: clock},
		})
		if err != nil {
			tb.Error(err)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
		_ = server.Close() // the listener may be closed already
		serving.Wait()
	}
	for begun := time.Now(); !h.holds(); time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > 3*time.Minute {
			stop()
			tb.Fatal("want a position within 3 minutes, got none")
		}
	}
	return stop
}

func (h *holder) holds() bool {
	b := h.exchange.books()
	return b.coins > 0 && (h.config.Params.StopStepBps == 0 || len(b.open()) == 1)
}

// trade moves each bid once a second for d. The stream of a market that stands still is not live.
func (h *holder) trade(d time.Duration) {
	for second := range d / time.Second {
		for _, feed := range h.feeds {
			feed.Set(2000*fixed.One+fixed.Value(second%2)*cent, 2000*fixed.One+spread)
		}
		time.Sleep(time.Second)
	}
}

// takeRequests returns the counts since its last call.
func (h *holder) takeRequests() map[string]int {
	h.mu.Lock()
	defer h.mu.Unlock()
	counts := h.requests
	h.requests = map[string]int{}
	return counts
}

// TestCheckPrintsTheRequestsThatAnAgentSendsLong compares agent.Loads with ten minutes of a running agent.
func TestCheckPrintsTheRequestsThatAnAgentSendsLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct{ venue, spec string }{
		{"kraken", "tick: {interval: 1m}\nstrategy: {candles: Kraken}\nrisk: {exchangeStop: true}"},
		{"kraken", "tick: {interval: 5s}\noracle: {exchanges: [Coinbase, Bitstamp]}"},
		// With a multiple of 10 s, a query of the stop would be due with each tick, and either could come first.
		{"binance", "tick: {interval: 75s}\nrisk: {exchangeStop: true, stopCheckInterval: 7s}"},
	} {
		for _, down := range []bool{false, true} {
			runtime.GC() // as in runWith
			runtime.GC()
			synctest.Test(t, func(t *testing.T) {
				h := newHolder(t, c.venue, pageAddress, down, c.spec, "risk: {maxPositionTicks: 1000}")
				if h.feeds[c.venue] == nil {
					h.feeds[c.venue] = streamtest.New(c.venue, "ETH/USD", 2000*fixed.One, 2000*fixed.One+spread)
				}
				p := &process{world: &world{listener: newListener()}}
				begun := time.Now()
				p.life, p.kill = context.WithCancel(context.Background())
				httpx.Dial = p.dial
				stop := h.run(t, p.world.listener, &loop.Clock{
					Wall: time.Now,
					Boot: func() time.Duration { return time.Hour + time.Since(begun) },
				})
				time.Sleep(123 * time.Millisecond) // so that no request is due as the counts are taken
				h.trade(h.config.Tick.Interval + time.Second)
				h.takeRequests()
				h.trade(10 * time.Minute)
				counts := h.takeRequests()
				holds := h.holds()
				stop()
				p.kill()
				time.Sleep(time.Hour) // for the connections to end
				loads := agent.Loads(h.config)
				for name := range h.feeds {
					want := loads[name].Streaming
					if down {
						want = loads[name].Polling
					}
					if got := float64(counts[name]) / 10; math.Abs(got-want) > 0.1 || !holds {
						t.Errorf("%+v, streams down: %t: want %.2f requests a minute to %s, got %.2f; holds: %t",
							c, down, want, name, got, holds)
					}
				}
			})
		}
	}
}

// TestStreamedFallIsSoldBeforeTheNextPoll: the venue is no source here, so the market is the only witness.
// The price falls through the limit of an exchange stop, so that the daemon has to sell.
func TestStreamedFallIsSoldBeforeTheNextPoll(t *testing.T) {
	for _, setup := range []string{"paper 1h streams", "kraken 1h streams stop", "binance 1h streams"} {
		r := runWith(t, must(parse(setup+": hold")), nil, func(w *world) {
			w.pass(2 * time.Second)
			w.move(-600)
			w.pass(900 * time.Millisecond)
			early := w.holding()
			w.pass(600 * time.Millisecond)
			if !early || w.holding() {
				t.Errorf("%s: want a position after 0.9 s and none after 1.5 s, got %t and %t",
					setup, early, w.holding())
			}
		})
		if r.failure != nil {
			t.Errorf("%s: %s", setup, r.failure)
		}
	}
}

// BenchmarkReaction measures the time from a fall through the stop to the sell's arrival at the exchange.
// Each sample starts agent.Run, with TLS on loopback and a synced ledger in TMPDIR. If only the venue
// falls, the breach needs two readings.
//
//	go test ./daemon/test/simulation -run '^$' -bench Reaction -benchtime 1x -timeout 30m
func BenchmarkReaction(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(runtime.NumCPU()))
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	all := []string{"kraken", "coinbase", "bitstamp"}
	onlyVenue := []string{"kraken"}
	for _, c := range []struct {
		name, spec  string
		falls       []string
		streamsDown bool
		samples     int
	}{
		{"streamed", "", all, false, 200},
		{"streamed/exchange-stop", "risk: {exchangeStop: true}", all, false, 200},
		{"streamed/only-the-venue", "", onlyVenue, false, 5},
		{"polled", "", all, true, 5},
		{"polled/only-the-venue", "", onlyVenue, true, 5},
	} {
		b.Run(c.name, func(b *testing.B) {
			var took []time.Duration
			for b.Loop() {
				for i := range c.samples {
					h := newHolder(b, "kraken", "127.0.0.1:0", c.streamsDown, c.spec)
					wait := 100 * time.Millisecond
					if c.streamsDown { // the falls are spread evenly between two stop checks
						wait = h.config.Tick.StopCheck * time.Duration(2*i+1) / time.Duration(2*c.samples)
					}
					took = append(took, h.react(b, wait, c.falls))
				}
			}
			slices.Sort(took)
			for unit, percent := range map[string]int{"p50-ms": 50, "p99-ms": 99, "max-ms": 100} {
				b.ReportMetric(took[(len(took)*percent+99)/100-1].Seconds()*1000, unit)
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// react holds a position for wait, lets the price fall at some exchanges, and returns the time to the sell.
func (h *holder) react(b *testing.B, wait time.Duration, falls []string) time.Duration {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	httpx.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, l.Addr().String())
	}
	defer h.run(b, l, nil)()
	time.Sleep(wait)
	price := 1890 * fixed.One // below the exchange stop's limit, so that the daemon has to sell
	if len(falls) == 1 {
		price = 1925 * fixed.One // on a venue that falls alone, nothing is sold below the floor
	}
	h.exchange.quote(price, fullDepth, "online")
	begun := time.Now()
	for _, name := range falls {
		h.feeds[name].Set(price, price+spread)
	}
	select {
	case arrived := <-h.sells:
		return arrived.Sub(begun)
	case <-time.After(time.Minute):
		b.Fatal("want a sell within a minute, got none")
		return 0
	}
}
