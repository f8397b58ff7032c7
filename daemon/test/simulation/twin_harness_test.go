package simulation

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	statusAddress = "127.0.0.1:8080"
	inboxAddress  = "127.0.0.1:8081"
	inboxToken    = "q7Lw2Zr9Xk4Vb8Nt3Hy6Jc5Md1Pf0Gs"
	strategyHost  = "strategy.example"
	twinDeposit   = 10_000 * fixed.One
)

// twin is everything around one portfolio.Run on an ordinary day.
type twin struct {
	// inspectAgain is when an excused status must be right, unless another event has begun.
	inspectAgain time.Duration

	day
	network *world // only its connections and its trace are used
	dir     string
	text    string // of the file
	version int
	process *process
	running sync.WaitGroup

	exchange http.Handler
	markets  []*twinMarket
	sources  map[string]streamtest.Exchange
	ports    sync.Map // the daemon's listeners, by address
	beat     atomic.Int64
	// shift is how far a script has moved the price, in basis points.
	shift atomic.Int64
	// maintained, if set, names a price source that responds with 503.
	maintained atomic.Pointer[string]
	// premiumBps is how far the venue's price is above that of the other sources.
	premiumBps int64
	// trades are those of each market. booked has what they include of each order.
	trades [][]twinTrade
	booked map[string]fixed.Value
	// done names the owner's acts. flatChecks counts the comparisons of PnL after a trade,
	// markChecks those during one, and joins the buys that found a remainder.
	done                          []string
	flatChecks, markChecks, joins int
	// otherMarket is a market of the account that none of the day's agents trades. neighbourOrders
	// counts the orders of the other program.
	otherMarket     app
	neighbourOrders int

	mu sync.Mutex // guards all that follows
	// routes has the connections to each host, as a process whose death cuts them.
	routes   map[string]*process
	messages []notify.Notification
	findings []finding
	swaps    swapEvidence
}

func dayTime() time.Duration { return time.Since(firstClose) }

// runTwin runs a day. trace may be nil.
func runTwin(t *testing.T, d day, trace io.Writer) *twin {
	patience := tier.Extent(10*time.Minute, time.Hour) // A virtual week takes eight minutes of CPU.
	watchdog := time.AfterFunc(patience, func() { panic(fmt.Sprintf("virtual time stands still: %+v", d)) })
	defer watchdog.Stop()
	t.Setenv(lease.EnvPodUID, "")
	w := &twin{
		day: d, dir: must(os.MkdirTemp("", "twin")), text: d.manifest(), booked: map[string]fixed.Value{},
		trades: make([][]twinTrade, len(d.coins())), routes: map[string]*process{},
		swaps: swapEvidence{met: map[spell]bool{}, bare: map[int]time.Time{}, gaps: map[spell]time.Duration{}},
	}
	defer os.RemoveAll(w.dir)
	bind := httpx.Bind
	defer func() { httpx.Bind = bind }()
	httpx.Bind = w.bind
	w.write("secrets/"+d.venue+"/api-key", apiKey)
	w.write("secrets/"+d.venue+"/private-key", apiSecret)
	w.write("secrets/eth-inbox/token", inboxToken)
	runtime.GC() // twice: see runWith
	runtime.GC()
	synctest.Test(t, func(*testing.T) {
		time.Sleep(time.Until(firstClose.Add(dayBegins)))
		w.network = &world{listener: newListener(), begun: firstClose, trace: trace}
		w.openMarkets()
		server := w.network.newServer()
		server.Handler = w
		go func() { _ = server.ServeTLS(w.network.listener, "", "") }() // it ends with Close
		if d.driver != nil {
			d.driver(w)
		} else {
			w.play()
		}
		w.process.kill()
		w.running.Wait()
		check(server.Close())
		time.Sleep(time.Hour) // for the requests that are still on their way
	})
	if d.afterwards != nil {
		d.afterwards(w)
	}
	return w
}

func (w *twin) write(name, text string) { (&portfolioWorld{dir: w.dir}).write(name, text) }

func (w *twin) openMarkets() {
	quote := "USD"
	switch w.venue {
	case "kraken":
		w.openKraken()
	case chainVenue:
		w.openChain()
	default:
		quote = "USDT"
		w.openBinance()
	}
	for _, m := range w.markets {
		m.transferCoins(w.ownCoins)
	}
	if w.neighbours {
		w.openNeighbours()
	}
	w.sources = map[string]streamtest.Exchange{}
	for _, name := range []string{"kraken", "binance", "coinbase", "bitstamp"} {
		for _, coin := range w.coins() {
			s := streamtest.New(name, coin+"/"+quote, 0, 0)
			s.Levels = 1
			w.sources[name] = append(w.sources[name], s)
		}
	}
}

func (w *twin) openKraken() {
	var all krakentest.Exchange
	for i, coin := range w.coins() {
		o := krakentest.Options{
			Key: apiKey, Secret: apiSecret, Pair: coin + "USD", Base: coin, Quote: "ZUSD",
			LotDecimals: 8, PairDecimals: 2, FeeBps: 80, Calls: 15, CallsPerSecond: 0.33,
		}
		if i > 0 {
			o.SameAccount = all[0]
		}
		all = append(all, krakentest.New(o))
		all[i].Change(func(r *krakentest.Rules) { r.FeeInCoins = w.coinFee })
		w.markets = append(w.markets, &twinMarket{
			app: kraken{Server: all[i], pair: o.Pair}, coin: coin, quoteAsset: o.Quote,
			step: fixed.One / 1e8, buyFeeInCoins: w.coinFee,
		})
	}
	all[0].Add("ZUSD", twinDeposit)
	w.otherMarket = kraken{Server: all[0], pair: "XBTUSD"}
	w.exchange = all
}

func (w *twin) openBinance() {
	all := binancetest.Exchange{binancetest.New(apiKey, apiSecret, time.Now)}
	all[0].With(func(s *binancetest.State) { s.Balances["USDT"] = twinDeposit })
	for _, coin := range w.coins()[1:] {
		all = append(all, all[0].Market(coin, apiKey))
	}
	for i, coin := range w.coins() {
		step := map[string]fixed.Value{"ETH": fixed.One / 10_000, "SOL": fixed.One / 1000}[coin]
		all[i].With(func(s *binancetest.State) {
			s.Step = step
			s.MinQty = step
		})
		m := &twinMarket{app: binance{Server: all[i]}, coin: coin, quoteAsset: "USDT", step: step}
		w.markets = append(w.markets, m)
	}
	w.otherMarket = binance{Server: all[0].Market("BTC", apiKey)}
	w.exchange = all
}

// play runs the day second by second.
func (w *twin) play() {
	end := max(w.storyAt(0, lastClose).exit, w.storyAt(len(w.markets)-1, lastClose).exit) + 3*time.Minute
	if n := len(w.incidents); n > 0 {
		end = w.incidents[n-1].to + recoveryTime
	}
	w.quote()
	w.start()
	for at := dayBegins; at <= end; at += time.Second {
		time.Sleep(at - dayTime())
		i := w.incidentAt(at)
		for _, s := range i.spells {
			if s.from == at {
				w.begin(s)
			}
			if s.to == at && s.disruption == halted {
				w.request(command.Request{Control: controlcmd.Resume})
			}
		}
		if at%(2*time.Second) == 0 { // a stream may be silent for three seconds
			w.quote()
			w.book()
			w.noteGuards(false)
		}
		for _, a := range w.acts {
			if a.at == at {
				w.perform(a)
			}
		}
		w.resumeAfterSale()
		if w.script != nil && !w.script(w) {
			return
		}
		down := w.during(downtimes...) || w.during(halted)
		if !down && w.process.dead() {
			w.start()
		}
		if w.pushed() && !down && !w.during(asleep, strategyAway) && at%(10*time.Second) == 0 {
			w.push()
		}
		secondLook := at == w.inspectAgain
		recovered := at == i.to+recoveryTime || secondLook && at == i.to+recoveryTime+sharedKeyDelay
		if i.events > 0 && recovered || w.incidents == nil && at%(20*time.Minute) == 2*time.Minute {
			w.inspect()
		}
	}
}

// left returns how long one of the disruptions will still last, or 0.
func (w *twin) left(disruptions ...disruption) time.Duration {
	now := dayTime()
	for _, s := range w.incidentAt(now).spells {
		if s.from <= now && now < s.to && slices.Contains(disruptions, s.disruption) {
			return s.to - now
		}
	}
	return 0
}

func (w *twin) during(disruptions ...disruption) bool { return w.left(disruptions...) > 0 }

// begin does what happens once, at the start of a spell.
func (w *twin) begin(s spell) {
	w.network.logf("EVENT %s", s)
	if w.neighbours { // so that the next start finds them in the list of orders
		w.placeNeighbourOrders(true)
	}
	if s.disruption == upgrade {
		w.version++
	}
	if s.disruption == edit {
		w.text = strings.Replace(w.text, "cooldownTicks: 5", "cooldownTicks: 4", 1)
		w.text = strings.Replace(w.text, "maxTradesPerDay: 5", "maxTradesPerDay: 6", 1)
	}
	if s.disruption == halted {
		w.request(command.Request{Control: controlcmd.Halt, Argument: "to sell manually"})
	}
	if s.disruption == powerCut {
		w.process.kill()
	}
	if slices.Contains(downtimes, s.disruption) {
		w.process.terminate()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for host, route := range w.routes {
		switch {
		case s.disruption == packetsLost && host != strategyHost:
			(&world{process: route}).silence()
			time.AfterFunc(s.to-s.from+2*recoveryTime, route.kill)
			delete(w.routes, host)
		case w.unreachable(host) || w.inMaintenance(host):
			route.kill()
		}
	}
}

// request submits a command to every agent.
func (w *twin) request(r command.Request) {
	for _, m := range w.markets {
		must(command.Submit(w.stateDir(m), r))
	}
}

func (w *twin) price(market int, at time.Duration) fixed.Value {
	return scale(w.setUp.price(market, at), w.shift.Load())
}

func (w *twin) quote() {
	status := "online"
	if w.during(cancelOnly) {
		status = "cancel_only"
	}
	for i, market := range w.markets {
		price := w.price(i, dayTime())
		market.quote(scale(price, w.premiumBps), 100*fixed.One, status)
		for name, source := range w.sources {
			own := scale(price, w.premiumBps)
			if name != w.venue {
				own = scale(price, int64(name[0]%3)-1)
			}
			source[i].Set(own, own+spread)
		}
	}
}

// start starts a process. It sleeps by standing still wherever it reads its clock or dials.
func (w *twin) start() {
	w.running.Wait()
	w.network.logf("START")
	w.write("agent.yaml", w.text)
	p := &process{world: w.network, started: time.Now()}
	p.life, p.kill = context.WithCancel(context.Background())
	ctx, terminate := context.WithCancel(p.life)
	p.terminate = terminate
	w.process = p
	httpx.Dial = func(ctx context.Context, _, address string) (net.Conn, error) { return w.dial(ctx, p, address) }
	o := p.options()
	o.Version = fmt.Sprint("v1.0.", w.version)
	o.Manifest = filepath.Join(w.dir, "agent.yaml")
	o.Host.Log = w
	o.Host.WrapLedger = func(l loop.Ledger) loop.Ledger { return mortalLedger{l, p} }
	booted := time.Now().Add(-time.Minute)
	o.Host.Clock = &loop.Clock{Wall: w.wall, Boot: func() time.Duration {
		time.Sleep(w.left(asleep))
		return time.Since(booted)
	}}
	w.running.Go(func() {
		defer p.kill()
		err := portfolio.Run(ctx, config.Machine{Listen: statusAddress, InboxListen: inboxAddress}, o)
		if ctx.Err() == nil && !w.during(halted) {
			w.find(manualSteps, dayTime(), "the daemon has exited: %v", err)
			time.Sleep(recoveryTime / 2)
		}
	})
}

// wall is the daemon's clock. Without a battery, it continues from the time of the shutdown.
func (w *twin) wall() time.Time {
	time.Sleep(w.left(asleep))
	if w.during(clockBehind) {
		down := w.incidentAt(dayTime()).spells[0]
		return time.Now().Add(down.from - down.to)
	}
	return time.Now()
}

// Write takes the daemon's log.
func (w *twin) Write(line []byte) (int, error) {
	if w.during(hangUp) {
		return 0, syscall.EIO
	}
	w.network.logf("log %s", line)
	return len(line), nil
}

func (w *twin) unreachable(host string) bool {
	if host == strategyHost { // it is on the daemon's machine
		return w.during(strategyAway)
	}
	source := streamtest.Hosts[host]
	if source != "" && source != w.venue && w.during(sourcesDown) {
		return true
	}
	return w.during(offline) || source == "coinbase" && w.during(sourceDown)
}

func (w *twin) inMaintenance(host string) bool {
	if source := w.maintained.Load(); source != nil && *source != "" && streamtest.Hosts[host] == *source {
		return true
	}
	return (streamtest.Hosts[host] == w.venue || host == nodeHost) && w.during(maintenance)
}

func (w *twin) dial(ctx context.Context, p *process, address string) (net.Conn, error) {
	time.Sleep(w.left(asleep))
	host, _, _ := strings.Cut(address, ":")
	isStream := strings.HasPrefix(host, "ws") || strings.HasPrefix(host, "stream.")
	switch {
	case p.dead() || w.unreachable(host) || isStream && !w.streams:
		return nil, syscall.ECONNREFUSED
	case host == strategyHost:
	case w.during(noDNS):
		return nil, &net.DNSError{Err: "server misbehaving", Name: host, IsTemporary: true}
	case w.during(packetsLost):
		time.Sleep(5 * time.Second)
		return nil, os.ErrDeadlineExceeded
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	route := w.routes[host]
	if route == nil || route.dead() {
		route = &process{world: w.network}
		route.life, route.kill = context.WithCancel(p.life)
		w.routes[host] = route
	}
	conn, err := route.dial(ctx, "", address)
	if err != nil {
		return nil, err
	}
	return mortalConn{conn, p}, nil
}

func (w *twin) bind(_ context.Context, _, address string) (net.Listener, error) {
	l := newListener()
	w.ports.Store(address, l)
	return l, nil
}

// call sends a request to a port of the daemon, and returns the response's body.
func (w *twin) call(method, url, body string) ([]byte, error) {
	dial := func(_ context.Context, _, address string) (net.Conn, error) {
		l, ok := w.ports.Load(address)
		if !ok || l.(*listener).open.Err() != nil {
			return nil, syscall.ECONNREFUSED
		}
		client, server := net.Pipe()
		select {
		case l.(*listener).accepted <- server:
			return client, nil
		default: // The backlog is full, as while the daemon waits for its Lease.
			return nil, syscall.ECONNREFUSED
		}
	}
	client := http.Client{Timeout: time.Second / 2, Transport: &http.Transport{DialContext: dial}}
	defer client.CloseIdleConnections()
	request := must(http.NewRequestWithContext(context.Background(), method, "http://"+url, strings.NewReader(body)))
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(response.Body)
}

// push repeats the signal until it has its trade, because an event can outlast a pushed long.
func (w *twin) push() {
	story := w.storyAt(0, dayTime())
	want := story.want(dayTime())
	last := w.lastTrade(0)
	partialExitDue := w.parts && dayTime() >= story.part() && last.side == core.Buy
	if want == core.Long && (last.at < story.entry || partialExitDue) || want == core.Flat && w.holds(0) {
		response, err := w.call(http.MethodPost, inboxAddress+"/"+inboxToken,
			"{"+w.signal(0, dayTime(), w.holds(0))+"}")
		w.network.logf("PUSH %s: %s %v", want, response, err)
	}
}

// ServeHTTP serves every host that the agents contact.
func (w *twin) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the connection was cut
	}
	time.Sleep(2 * latency)
	r = r.WithContext(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))
	inPath := func(part string) bool { return strings.Contains(r.URL.Path, part) }
	switch source := streamtest.Hosts[r.Host]; {
	case r.Host == strategyHost && w.strategy != nil:
		w.strategy(rw, r, body)
	case r.Host == strategyHost:
		w.serveStrategy(rw, body)
	case inPath("/heartbeat"):
		w.beat.Store(time.Now().UnixNano())
	case inPath("/events"):
		w.receive(body)
	case w.inMaintenance(r.Host):
		rw.WriteHeader(http.StatusServiceUnavailable)
	case inPath("/candles") || inPath("/klines") || inPath("/OHLC"):
		w.serveCandles(rw, r)
	case r.Host == nodeHost:
		w.exchange.ServeHTTP(rw, r)
	case source == w.venue && !streamtest.IsHandshake(r):
		w.serveExchange(rw, r, body)
	default:
		w.sources[source].ServeHTTP(rw, r)
	}
}

// serveCandles puts the market's number into the volume, from which the strategy reads it.
func (w *twin) serveCandles(rw http.ResponseWriter, r *http.Request) {
	market := slices.IndexFunc(w.coins(), func(coin string) bool { return strings.Contains(r.URL.String(), coin) })
	volume := candle.Volume(fmt.Sprint(market + 1))
	e := candletest.Exchange{Now: time.Now, At: func(ms int64) (candle.Candle, bool) {
		price := w.price(market, w.closeOf(ms))
		return candle.Candle{MS: ms, Open: price, High: price, Low: price, Close: price, Volume: volume}, true
	}}
	e.ServeHTTP(rw, r)
}

func (w *twin) closeOf(openMS int64) time.Duration {
	return time.UnixMilli(openMS).Sub(firstClose) + w.candle()
}

func (w *twin) serveStrategy(rw http.ResponseWriter, body []byte) {
	var request struct {
		Tick     uint64
		Bar      struct{ Time, Volume int64 }
		Position *struct{}
	}
	check(json.Unmarshal(body, &request))
	at := w.closeOf(request.Bar.Time)
	want := w.signal(int(request.Bar.Volume)-1, at, request.Position != nil)
	w.network.logf("STRATEGY %s at tick %d", want, request.Tick)
	fmt.Fprintf(rw, `{"tick": %d, %s}`, request.Tick, want)
}

func (w *twin) receive(body []byte) {
	var n notify.Notification
	check(json.Unmarshal(body, &n))
	w.network.logf("NOTIFIED %s", n.Text)
	w.mu.Lock()
	defer w.mu.Unlock()
	if !slices.Contains(w.messages, n) { // one whose response is lost arrives twice
		w.messages = append(w.messages, n)
	}
}
