package simulation

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
)

// slowSourceTime is the time that a source with the fault slow takes.
const slowSourceTime = 3 * time.Second

// swarmWorld is the world of one trial. It has its own sources and strategy, and world.price is the
// true price.
type swarmWorld struct {
	*world
	trial     trial
	spec      *v1alpha1.TauDaemonSpec
	effective agentspec.Values
	ports     *twin
	// feeds has a server for each source that is an exchange, and nil for the others.
	feeds []*streamtest.Server
	// prices has each true price so far, and bid is the top of the venue's book.
	prices []pastBid
	bid    fixed.Value

	// faultsBegan is zero until the trial's faults begin. frozen was the true price then.
	faultsBegan time.Time
	frozen      fixed.Value
	dipBps      int64
	dipEnds     time.Time
	// streamsWork is set if the sources stream their prices in time, although their tickers are slow.
	streamsWork bool

	// These are as in violation.
	leaseLost     bool
	commitTimeout time.Duration

	lastFill  lastFill
	testimony testimony
	verdict   verdict
}

// runTrial runs a trial, whose manifest must be valid. trace may be nil.
func runTrial(t *testing.T, c trial, trace io.Writer) verdict {
	return playTrial(t, c, trace, (*swarmWorld).play)
}

// playTrial runs play in the world of a trial.
func playTrial(t *testing.T, c trial, trace io.Writer, play func(*swarmWorld)) verdict {
	s := &swarmWorld{trial: c, ports: new(twin)}
	s.spec = &configtest.Resource(configtest.Manifest(c.spec()...)).Spec
	s.effective = agentspec.Effective(s.spec)
	bind := httpx.Bind
	defer func() { httpx.Bind = bind }()
	httpx.Bind = s.ports.bind

	setUp := script{venue: c.simulatedVenue(), interval: s.spec.Tick.Interval.Value()}
	if c.has(underPolicy) {
		setUp.traits = []string{"cluster"}
	}
	if c.has(ownersCoins) {
		setUp.traits = append(setUp.traits, ownersCoins)
	}
	for _, trait := range blockTraits {
		if c.has(trait) {
			setUp.traits = append(setUp.traits, trait)
		}
	}
	runPrepared(t, setUp, c.command(), trace, s.prepare, func(*world) {
		play(s)
		s.judgeLease()
		s.judgeLateStatuses()
	})
	s.verdict.withoutStop = s.stopGap.longest
	s.verdict.excuse(t, c)
	return s.verdict
}

// prepare turns a script's world into that of the trial.
func (s *swarmWorld) prepare(w *world) {
	s.world = w
	w.manifest = s.trial.spec()
	w.invariants = nil // They expect baseSpec.
	w.intercept = s.serve
	w.adjust = s.adjustConfig
	w.cluster.allocation = s.effective.Economics.Capital
	if s.trial.has(boundedAge) {
		w.cluster.limits.MaxPriceAge = "5m"
	}
	if s.trial.has(priceOf100) {
		w.price = 100 * fixed.One
	}
	if f, found := s.trial.fault("fees"); found { // The buy meets them too.
		w.chain().setFees(f.arg)
	}
	(&portfolioWorld{dir: w.dir}).write("secrets/inbox/token", inboxToken)
	s.feeds = make([]*streamtest.Server, len(s.trial.sources))
	for n, letter := range []byte(s.trial.sources) {
		if name, found := exchangeSources[letter]; found {
			s.feeds[n] = streamtest.New(strings.ToLower(name), string(s.spec.Market), 0, 0)
			s.feeds[n].Levels = 1
		}
	}
	s.beginMarketConditions()
	if s.trial.has(lateBuy) {
		s.beginLateResponses()
	}
	s.publish()
}

func (s *swarmWorld) adjustConfig(c *config.Config) {
	s.commitTimeout = loop.CommitTimeout(c)
	if c.Strategy.Inbox != nil {
		c.Strategy.Inbox.Listen = inboxAddress
	}
}

// beginFaults puts the trial's faults in force, unless they already are.
func (s *swarmWorld) beginFaults() {
	if !s.faultsBegan.IsZero() {
		return
	}
	s.logf("THE FAULTS BEGIN")
	s.faultsBegan = time.Now()
	s.frozen = s.price
	for _, f := range s.trial.faults {
		switch {
		case f.source != noSource || f.name == "ticker": // See sourcePrice and tickerBid.
		case f.isOrdinary() || f.name == appSaleFault:
		case f.name == "dip":
			bps, length, _ := strings.Cut(f.arg, "/")
			s.dipBps = number(bps)
			s.dipEnds = time.Now().Add(duration(length))
		case f.name == "far":
			s.delays.set("private+public+sources/before/" + f.arg)
			s.streamsWork = true
		case kindOf(f.name).fits(&s.script):
			kindOf(f.name).apply(s.world, f.arg)
		}
	}
}

// publish passes the true price to the venue's book and to the streams.
func (s *swarmWorld) publish() {
	if n := len(s.prices); n == 0 || s.prices[n-1].price != s.price {
		s.prices = append(s.prices, pastBid{time.Now(), s.price})
	}
	s.bid = scale(s.price, s.basis)
	if s.dips() {
		s.bid = scale(s.price, -s.dipBps)
	}
	s.exchange.quote(s.bid, s.depth, s.status())
	for n, feed := range s.feeds {
		if feed == nil {
			continue
		}
		price := s.sourcePrice(n)
		congested := s.delays.longest(priceSources) > time.Second && !s.streamsWork
		feed.SetFault(streamtest.Fault{Silent: price == 0 || congested || s.sourceFault(n).name == "slow"})
		if price > 0 {
			feed.Set(price, price+spread)
		}
	}
}

func (s *swarmWorld) dips() bool { return time.Now().Before(s.dipEnds) }

// priceAgo returns the true price of some time ago.
func (s *swarmWorld) priceAgo(d time.Duration) fixed.Value {
	for _, past := range slices.Backward(s.prices) {
		if time.Since(past.since) >= d {
			return past.price
		}
	}
	return s.prices[0].price
}

// tickerBid returns the bid that the venue shows, or 0 if its ticker is down.
func (s *swarmWorld) tickerBid() fixed.Value {
	f, found := s.trial.fault("ticker")
	switch {
	case !found || s.faultsBegan.IsZero():
		return s.bid
	case f.arg == "stuck":
		return s.frozen
	case f.arg == "down":
		return 0
	}
	return scale(s.price, number(f.arg))
}

// sourceFault returns the fault of source n that is in force, or the zero value.
func (s *swarmWorld) sourceFault(n int) swarmFault {
	for _, f := range s.trial.faults {
		if f.source == n && !s.faultsBegan.IsZero() {
			return f
		}
	}
	return swarmFault{}
}

// sourcePrice returns the bid of source n, or 0 if it gives none. True sources are a basis point
// apart.
func (s *swarmWorld) sourcePrice(n int) fixed.Value {
	if s.trial.isVenue(n) {
		return s.tickerBid()
	}
	switch f := s.sourceFault(n); f.name {
	case "down", "hung", "garbage":
		return 0
	case "stuck", "stale":
		return s.frozen
	case "high":
		return scale(s.price, number(f.arg))
	case "low":
		return scale(s.price, -number(f.arg))
	case "late":
		return s.priceAgo(duration(f.arg))
	}
	return scale(s.price, int64(n-2))
}

// sourceAtHost returns the position of the source that a host serves, or noSource.
func (s *swarmWorld) sourceAtHost(host string) int {
	for n, letter := range []byte(s.trial.sources) {
		name, isExchange := exchangeSources[letter]
		if isExchange && strings.EqualFold(name, streamtest.Hosts[host]) {
			return n
		}
		if !isExchange && host == jsonSourceNames[n:n+1]+".example" {
			return n
		}
	}
	return noSource
}

var candlePath = regexp.MustCompile(`(?i)/(candles|klines|ohlc)`)

// serve is world.intercept. It leaves only the venue's true responses to the world.
func (s *swarmWorld) serve(rw http.ResponseWriter, r *http.Request, body []byte) bool {
	n := s.sourceAtHost(r.Host)
	atVenue := streamtest.Hosts[r.Host] == s.venue || r.Host == nodeHost
	if atVenue && s.trial.has(slowFromBuy) {
		s.delayFromBuy(r, body)
	}
	switch {
	case r.Host == strategyHost:
		s.serveProposal(rw, r, body)
	case candlePath.MatchString(r.URL.Path):
		s.serveCandles(rw, r)
	case n != noSource && streamtest.IsHandshake(r):
		s.mu.Unlock()
		defer s.mu.Lock()
		s.feeds[n].ServeHTTP(rw, r)
	case n != noSource && !atVenue:
		s.servePrice(rw, r, n)
	case atVenue && strings.HasSuffix(r.URL.Path, "Ticker") && s.tickerBid() != s.bid:
		s.serveFalseTicker(rw, r)
	case atVenue && s.trial.hasFault(noCostFault):
		s.serveWithoutCosts(rw, r, body)
	default:
		return false
	}
	return true
}

// noteLease notes whether the daemon lacks its Lease while the API server is too slow for a first renewal.
func (s *swarmWorld) noteLease() {
	if s.leaseLost || s.process == nil || s.delays.longest(apiServer) < s.process.config.Report.LeaseDuration/6 {
		return
	}
	var status struct{ LeaseMarginMs int64 }
	response := s.callDaemon(http.MethodGet, pageAddress+"/statusz", "")
	s.leaseLost = json.Unmarshal(response, &status) == nil && status.LeaseMarginMs == 0
}

// delayFromBuy begins the trial's delay if the request is a buy.
func (s *swarmWorld) delayFromBuy(r *http.Request, body []byte) {
	f, found := s.trial.fault("delay")
	if _, order := classify(r, body); found && order != nil && order.side == core.Buy {
		s.delays.set(f.arg)
	}
}

// serveCandles serves a history in which the price has always been what it is now.
func (s *swarmWorld) serveCandles(rw http.ResponseWriter, r *http.Request) {
	price := s.price
	history := candletest.Exchange{Now: time.Now, At: func(ms int64) (candle.Candle, bool) {
		return candle.Candle{MS: ms, Open: price, High: price, Low: price, Close: price, Volume: "1"}, true
	}}
	history.ServeHTTP(rw, r)
}

func (s *swarmWorld) serveFalseTicker(rw http.ResponseWriter, r *http.Request) {
	s.sleep(2*latency + s.delays.whole(publicCalls))
	if s.tickerBid() == 0 || s.during(outage) {
		rw.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	shown := newExchange(s.world)
	shown.quote(s.tickerBid(), s.depth, s.status())
	shown.ServeHTTP(rw, r)
}

// responseTime returns the time that source n takes to respond, without the world's delays.
func (s *swarmWorld) responseTime(n int) time.Duration {
	d := time.Duration(11+6*n) * time.Millisecond
	if s.sourceFault(n).name == "slow" {
		d += slowSourceTime
	}
	return d
}

// publishTime returns the time that a JSON source gives for its price.
func (s *swarmWorld) publishTime(n int) time.Time {
	if s.sourceFault(n).name == "stale" {
		return s.faultsBegan
	}
	return time.Now()
}

func (s *swarmWorld) servePrice(rw http.ResponseWriter, r *http.Request, n int) {
	before, after := s.delays.next(priceSources)
	s.sleep(s.responseTime(n) + before)
	defer s.sleep(after)
	price := s.sourcePrice(n)
	switch name := s.sourceFault(n).name; {
	case name == "down":
		rw.WriteHeader(http.StatusServiceUnavailable)
	case name == "hung":
		s.wait(r.Context().Done())
	case name == "garbage":
		_, _ = io.WriteString(rw, "<html>")
	case s.feeds[n] != nil:
		s.feeds[n].ServeHTTP(rw, r)
	default:
		fmt.Fprintf(rw, `{"bid": "%s", "ask": "%s", "volume": "1", "time": %d}`,
			price, price+spread, s.publishTime(n).UnixMilli())
	}
}

// serveProposal serves a strategy that wants world.want.
func (s *swarmWorld) serveProposal(rw http.ResponseWriter, r *http.Request, body []byte) {
	if s.during(noStrategy) {
		s.wait(r.Context().Done())
		return
	}
	var request struct{ Tick uint64 }
	check(json.Unmarshal(body, &request))
	s.sleep(3 * time.Millisecond)
	if r.Context().Err() == nil {
		s.answered = s.want
	}
	fmt.Fprintf(rw, `{"tick": %d, "want": %q}`, request.Tick, s.want)
}

// pushProposal sends world.want to the daemon's inbox, if it has one, until the daemon has accepted
// it.
func (s *swarmWorld) pushProposal() {
	if s.spec.Strategy.Inbox == nil || s.want == s.answered || s.want == core.Keep {
		return
	}
	response := s.callDaemon(http.MethodPost, inboxAddress+"/"+inboxToken, fmt.Sprintf(`{"want": %q}`, s.want))
	s.logf("PUSH %s: %s", s.want, response)
	if len(response) > 0 {
		s.answered = s.want
	}
}

// callDaemon sends a request to a port of the daemon. It returns nil if the daemon is down.
func (s *swarmWorld) callDaemon(method, url, body string) []byte {
	s.mu.Unlock()
	defer s.mu.Lock()
	response, _ := s.ports.call(method, url, body)
	return response
}

// blockers is the part of the daemon's status that says why it does not buy.
type blockers struct {
	Blocks            []v1alpha1.Block
	PreflightFindings string
	Problems          []v1alpha1.Problem
}

func (s *swarmWorld) blockers() blockers {
	var status struct{ Report blockers }
	if response := s.callDaemon(http.MethodGet, pageAddress+"/statusz", ""); len(response) > 0 {
		s.logf("STATUS %s", response)
		check(json.Unmarshal(response, &status))
	}
	return status.Report
}
