package network_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/hermestest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/integration/network"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
)

const (
	feedID = "ff61491a931112ddf1bd8147cd1b641375f79f5825126d665480874634fd0ace"
	// deadline of a tick, and the life of an order at the exchange. Ten seconds of latency exceed
	// it. A hanging source uses up only a part of it, which leaves a slow machine enough time.
	deadline = 5 * time.Second
	// maxAge is that of agentConfig.
	maxAge = 3 * time.Second
	// beat is the time between two ticks, in which the streams get the new price.
	beat = 300 * time.Millisecond
	// patience is how long a test waits for something that must happen.
	patience = 2 * time.Minute
)

const agentConfig = configtest.Eager + configtest.Live + `
market: ETH/USD
quarantine: {clearTicks: 3}
tick: {interval: 1s, deadline: 5s}
oracle:
  maxAge: 3s
  toleranceBps: 300
  sources:
  - {name: http, http: {url: "%s/price", price: $.price, time: $.time}}
  - {name: poll, pyth: {url: "%s", feed: "` + feedID + `"}}
  - {name: stream, pyth: {url: "%s", feed: "` + feedID + `", updates: Stream}}
economics: {tradeQuantity: "0.1", feeBpsBuy: 26, feeBpsSell: 26, slippageBpsLimit: 50}
venue: {kraken: {url: "%s", secretRef: {name: kraken}}}
`

func TestMain(m *testing.M) {
	if err := network.Setup(); err != nil {
		log.Fatal(err)
	}
	os.Exit(m.Run())
}

func val(s string) fixed.Value { return fixed.MustParse(s) }

// market is the price at which every source quotes and the exchange trades.
type market struct {
	mu    sync.Mutex
	tick  int
	calm  bool // the price does not change
	price fixed.Value
}

// wave rises by more than a round trip costs, and falls again.
var wave = []fixed.Value{val("2000"), val("2001"), val("2030"), val("2010"), val("1990")}

// next moves the price.
func (m *market) next() fixed.Value {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.calm || m.price == 0 {
		m.tick++
		m.price = wave[m.tick%len(wave)]
	}
	return m.price
}

func (m *market) setCalm(calm bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.calm = calm
}

func (m *market) now() fixed.Value {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.price
}

// ServeHTTP is the HTTP feed.
func (m *market) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	_, _ = fmt.Fprintf(w, `{"price":"%s","time":%d}`, m.now(), time.Now().UnixMilli())
}

func (m *market) update() string {
	return hermestest.Update(feedID, fmt.Sprint(int64(m.now())), "0", -9, time.Now().Unix())
}

// hermes returns a Hermes server with the market's price, polled and streamed.
func (m *market) hermes() *hermestest.Server {
	return &hermestest.Server{
		Feed:   feedID,
		Latest: func(w http.ResponseWriter) { _, _ = fmt.Fprint(w, m.update()) },
		Stream: func(w http.ResponseWriter, r *http.Request, _ int64) {
			for each := time.NewTicker(beat / 4); ; {
				hermestest.Send(w, m.update())
				select {
				case <-each.C:
				case <-r.Context().Done():
					each.Stop()
					return
				}
			}
		},
	}
}

// trader is an agent on real time. It reaches its sources and the exchange through proxies.
type trader struct {
	*agenttest.Agent
	market   *market
	exchange *krakentest.Server
	kraken   *network.Link            // the connection to the exchange
	sources  map[string]*network.Link // the connections to the sources, by name
	names    []string                 // of the sources, in the configured order
}

func startTrader(t *testing.T) *trader {
	t.Helper()
	t.Parallel()
	key := "KEYkeyKEYkeyKEYkeyKEYkey"
	secret := base64.StdEncoding.EncodeToString([]byte("SECRETsecretSECRETsecret"))
	d := &trader{Agent: agenttest.New(t), market: &market{}, exchange: krakentest.New(krakentest.Options{
		Key:          key,
		Secret:       secret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       26,
		Balances:     map[string]fixed.Value{"XETH": val("1"), "ZUSD": val("1000")},
	})}
	d.kraken = network.Serve(t, "kraken", d.exchange)
	d.names = []string{"http", "poll", "stream"}
	d.sources = map[string]*network.Link{
		"http":   network.Serve(t, "feed", d.market),
		"poll":   network.Serve(t, "hermes", d.market.hermes()),
		"stream": network.Serve(t, "hermes", d.market.hermes()),
	}
	folder := filepath.Join(t.TempDir(), "kraken")
	d.Must(os.Mkdir(folder, 0o700))
	exchange, err := url.Parse(d.kraken.URL)
	d.Must(err)
	for name, text := range map[string]string{
		credential.APIKey: key, credential.PrivateKey: secret, credential.AllowedHosts: exchange.Hostname(),
	} {
		d.Must(os.WriteFile(filepath.Join(folder, name), []byte(text+"\n"), 0o600))
	}
	d.Spec = fmt.Sprintf(agentConfig, d.sources["http"].URL, d.sources["poll"].URL,
		d.sources["stream"].URL, d.kraken.URL)
	d.Machine.SecretsDir = filepath.Dir(folder)
	d.Time = loop.SystemClock()
	d.Wait = d.moveMarket
	d.NewVenue = func(c *config.Config, _ *core.State) (venue.Venue, error) {
		return kraken.New(*c.Venue.Live.(*config.ExchangeVenue), venue.Clock{Wall: time.Now, Boot: lease.Boottime})
	}
	d.Edit = func(c *config.Config) { // each process connects to the sources itself
		feeds, err := oracle.New(c.Oracle.Sources)
		d.Must(err)
		t.Cleanup(func() { d.Must(oracle.Close(feeds)) })
		d.Sources = func(ctx context.Context, tick uint64, ms int64) []guard.Quote {
			return oracle.Gather(ctx, feeds, tick, ms)
		}
	}
	d.Start()
	return d
}

// moveMarket moves the price, and waits until the streams have it.
func (d *trader) moveMarket() {
	price := d.market.next()
	d.exchange.SetBook([]krakentest.Level{{Price: price - val("0.5"), Qty: val("5")}},
		[]krakentest.Level{{Price: price + val("0.5"), Qty: val("5")}})
	time.Sleep(beat)
}

// await ticks until done returns true. Its limit is a time, because a tick on a bad network can take
// ten seconds: with a limit in ticks, a failure would be reported only after half an hour.
func (d *trader) await(what string, done func() bool) {
	d.T.Helper()
	for end := time.Now().Add(patience); time.Now().Before(end); d.Tick(1) {
		if done() {
			return
		}
	}
	d.Until(fmt.Sprintf("%s, after a wait of %v,", what, patience), 1, done) // fails with the agent's state
}

func (d *trader) held() bool    { return d.Holding() && d.settled() }
func (d *trader) flat() bool    { return d.Flat() && d.State().Exit == "" }
func (d *trader) settled() bool { return d.State().Open == nil }

// well reports whether all sources count and there is no quarantine.
func (d *trader) well() bool {
	return d.LastTick().Tick > 0 && !d.State().Quarantine.Active && d.LastTick().Facts.Fresh.Quorum == len(d.names)
}

// tradesAgain waits until the quarantine is over and a later buy is filled.
func (d *trader) tradesAgain() {
	d.T.Helper()
	d.market.setCalm(false)
	d.await("the end of the quarantine", func() bool { d.Acknowledge(); return !d.State().Quarantine.Active })
	before := len(d.exchange.Orders())
	d.await("another trade", func() bool { return len(d.exchange.Orders()) > before && d.settled() })
}

// wantQuarantine checks that the first quarantine after tick n has code among its causes.
func (d *trader) wantQuarantine(code core.AnomalyCode, n uint64) {
	d.T.Helper()
	for _, tick := range d.Ticks() {
		if q := tick.Quarantine; tick.Tick > n && q.Active {
			caused := slices.ContainsFunc(tick.Anomalies, func(a core.Anomaly) bool { return a.Code == code })
			if !caused || q.Manual != code.AlwaysManual() {
				d.T.Errorf("expected a quarantine for %s, manual %t, found %+v for %+v",
					code, code.AlwaysManual(), q, tick.Anomalies)
			}
			return
		}
	}
	d.T.Errorf("expected a quarantine for %s, found none", code)
}

// reconcile ends the trading in order, and checks what must hold after every fault.
func (d *trader) reconcile() {
	d.T.Helper()
	d.Lease.Command.Flatten = true
	d.await("a flat position", d.flat)
	d.Stop()
	books := venuetest.KrakenBooks(d.exchange, val("1"))
	books.Check(d.Agent)
	if len(books.Orders) < 2 {
		d.T.Errorf("expected some trading, found %+v", books.Orders)
	}
}
