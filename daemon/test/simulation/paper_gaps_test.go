package simulation

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/trades"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// In this file's runs, a Paper agent and its Live twin buy, and then see no prices for a while. Both have the
// file of taud init --mcp, whose stop is 5 % below the buy. They must end with the same sale.

const (
	// gapBuyAt is when the long is pushed, and gapAftermath how long a run continues after its gap.
	gapBuyAt     = dayBegins + 20*time.Second
	gapAftermath = 75 * time.Second
	// slideStep is the time between two prices of a slide.
	slideStep = 2 * time.Second

	shortGapTwins = 3
	longGapTwins  = 43
)

// gapDay is all that determines such a run. Its times count from firstClose.
type gapDay struct {
	venue string
	// gaps follow each other. The daemon sleeps, is off, or has no network during each.
	gaps []spell
	// The price falls by fallBps from fallAt, which takes fallTime. After as long again it is at endBps.
	fallAt, fallTime time.Duration
	fallBps, endBps  int64
	// flatAt, if set, is when a flat is pushed.
	flatAt time.Duration
	// noCandles makes every request for candles fail.
	noCandles bool
	// edit replaces a part of the file.
	edit [2]string
}

func (d gapDay) ends() time.Duration { return d.gaps[len(d.gaps)-1].to }

// shiftAt returns how far the price is from that of the buy, in basis points.
func (d gapDay) shiftAt(at time.Duration) int64 {
	switch since := (at - d.fallAt).Truncate(slideStep); {
	case at < d.fallAt:
		return 0
	case since < d.fallTime:
		return -d.fallBps * int64(since/slideStep) / int64(d.fallTime/slideStep)
	case since < 2*d.fallTime:
		return (d.fallBps+d.endBps)*int64((since-d.fallTime)/slideStep)/int64(d.fallTime/slideStep) - d.fallBps
	}
	return d.endBps
}

// isUncertain reports whether Paper can't know what a real venue has done. That is so without candles, after a
// jump within a candle, and if the daemon was awake without a network for a minute.
func (d gapDay) isUncertain() bool {
	jumps := d.fallTime == 0 && d.fallAt%time.Minute != 0
	return d.noCandles || jumps || slices.ContainsFunc(d.gaps, func(s spell) bool {
		return s.disruption == offline && s.to-s.from >= time.Minute
	})
}

// drawGapDay returns a day on which the price slides by at most 1.5 % a minute, so that a real stop order fills.
// On every seventh day it jumps past that order's limit instead, and stays there.
func drawGapDay(seed uint64) gapDay {
	r := rand.New(rand.NewPCG(seed, 17))
	d := gapDay{venue: pick(r, "kraken", "binance"), noCandles: seed%10 == 9}
	from := gapBuyAt + seconds(r, 70, 130)
	d.fallAt = from + seconds(r, 10, 60)
	d.fallBps = pick[int64](r, 300, 600, 600, 900, 2000)
	d.endBps = pick(r, 400, 0, -d.fallBps)
	cause := []disruption{asleep, powerCut, offline, restart, asleep}[seed%5]
	if cause == offline { // A daemon that is awake costs far more of the test's time.
		d.fallBps = min(d.fallBps, 600)
		d.endBps = max(min(d.endBps, 0), -d.fallBps)
	}
	d.fallTime = (time.Duration(d.fallBps) * time.Minute / 150).Truncate(slideStep)
	to := d.fallAt + 2*d.fallTime + seconds(r, 5, 90)
	if seed%7 == 2 {
		d.fallTime = 0
		d.fallBps = 1000
		d.endBps = -1000
	}
	switch cause {
	case offline:
		if chance(r, 50) {
			d.flatAt = from + seconds(r, 20, 200)
		}
	case asleep:
		to += pick(r, 0, 0, time.Hour)
	default:
		to += pick(r, 0, 8*time.Hour, 14*time.Hour, 72*time.Hour)
	}
	d.gaps = []spell{{cause, from, to}}
	if cause == offline && chance(r, 40) { // The next process must know what this one has missed.
		d.gaps = append(d.gaps, spell{restart, to, to + 5*time.Second})
	} else if cause != offline && chance(r, 50) { // The network comes late.
		d.gaps = append(d.gaps, spell{offline, to, to + seconds(r, 3, 25)})
	}
	if chance(r, 20) {
		d.edit = [2]string{"stopLossBps: 500", "stopLossBps: 500\n      stopCheckInterval: 0s"}
	}
	return d
}

// run returns the agent's trades in a mode, and the trades in the exchange's books.
func (d gapDay) run(t *testing.T, mode string) (list *trades.List, books []twinTrade) {
	events := incident{from: d.gaps[0].from}
	for _, s := range d.gaps {
		events.add(s.disruption, s.from, s.to)
		if s.disruption == asleep {
			events.add(offline, s.from, s.to)
		}
	}
	s := setUp{venue: d.venue, file: "mcp"}
	if d.venue == chainVenue {
		s.blockTime = 2 * time.Second
	}
	w := runTwin(t, day{
		setUp:     s,
		incidents: []incident{events},
		driver: func(w *twin) {
			w.text = strings.NewReplacer("mode: Live", "mode: "+mode, d.edit[0], d.edit[1]).Replace(w.text)
			d.play(w, events)
		},
		afterwards: func(w *twin) {
			ledger := must(filepath.Glob(filepath.Join(w.dir, "data", "eth", "*", "ledger")))[0]
			list = must(trades.Read(context.Background(), ledger))
		},
	}, traceOutput())
	return list, w.trades[0]
}

// play is the twin's driver. It puts a server with the day's candles in front of the twin's.
func (d gapDay) play(w *twin, events incident) {
	synctest.Wait() // The twin's server must have taken its own listener.
	w.network.listener = newListener()
	server := w.network.newServer()
	server.Handler = http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if candlePath.MatchString(r.URL.Path) {
			d.serveCandles(w, rw, r)
			return
		}
		w.ServeHTTP(rw, r)
	})
	go func() { _ = server.ServeTLS(w.network.listener, "", "") }() // it ends with Close
	defer server.Close()

	push := func(want core.Want) {
		must(w.call(http.MethodPost, inboxAddress+"/"+inboxToken, fmt.Sprintf(`{"want": %q}`, want)))
	}
	still := d.fallAt + 2*d.fallTime + 5*time.Second // From then on, nothing happens until the gap ends.
	if d.flatAt != 0 {
		still = max(still, d.flatAt)
	}
	w.quote()
	w.start()
	for at := dayBegins; at <= d.ends()+gapAftermath; at += time.Second {
		if resumes := d.gaps[0].to - 5*time.Second; at > still && at < resumes {
			at = resumes
		}
		time.Sleep(at - dayTime())
		for _, s := range events.spells {
			if s.from == at {
				w.begin(s)
			}
		}
		w.shift.Store(d.shiftAt(at))
		w.quote()
		w.book()
		if !w.during(downtimes...) && w.process.dead() {
			w.start()
		}
		if at == gapBuyAt {
			push(core.Long)
		}
		if at == d.flatAt && at != 0 {
			push(core.Flat)
		}
	}
	w.process.kill()
}

// serveCandles serves the true prices of the day, in candles of the requested length.
func (d gapDay) serveCandles(w *twin, rw http.ResponseWriter, r *http.Request) {
	if d.noCandles {
		rw.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	query := r.URL.Query()
	length := cmp.Or(query.Get("granularity"), query.Get("step")) + "s"
	if interval := query.Get("interval"); strings.Contains(r.URL.Path, "OHLC") {
		length = interval + "m"
	} else if interval != "" {
		length = interval
	}
	price := func(at time.Duration) fixed.Value { return scale(w.setUp.price(0, at), d.shiftAt(at)) }
	history := candletest.Exchange{Now: time.Now, At: func(ms int64) (candle.Candle, bool) {
		from := time.UnixMilli(ms).Sub(firstClose)
		to := min(from+duration(length)-time.Second, dayTime())
		c := candle.Candle{MS: ms, Open: price(from), Close: price(to), Volume: "1"}
		c.Low, c.High = min(c.Open, c.Close), max(c.Open, c.Close)
		if bottom := d.fallAt + d.fallTime; from <= bottom && bottom <= to {
			c.Low = min(c.Low, price(bottom))
		}
		return c, true
	}}
	history.ServeHTTP(rw, r)
}

func isUnwatched(t *trades.Trade) bool { return strings.Contains(t.Note, "unwatched") }

// judge returns how the trade on paper differs from the Live twin's, by the exchange's books, or "".
func (d gapDay) judge(onPaper []trades.Trade, live []twinTrade) string {
	if len(onPaper) != 1 || len(live) == 0 {
		return "want one buy of each twin"
	}
	got := &onPaper[0]
	sold := got.Status == trades.Closed
	// A candle dates a sale by its start. Each agent needs a moment to learn that the network is back.
	const earliest, latest = time.Minute, 30 * time.Second
	switch sale := live[len(live)-1]; {
	case isUnwatched(got) != d.isUncertain():
		return "want a mark exactly if the result is uncertain"
	case d.noCandles:
	case sold != (sale.side == core.Sell):
		return "want a sale of both twins, or of neither"
	case !sold:
	case distance(got.Exit, sale.price) > sale.price/400:
		return "want the same price within 0.25 %"
	default:
		if late := time.UnixMilli(got.ExitMS).Sub(firstClose) - sale.at; late < -earliest || late > latest {
			return fmt.Sprintf("want the same time, got a difference of %v", late)
		}
	}
	return ""
}

func TestPaperSellsLikeItsLiveTwinAfterAGap(t *testing.T) { compareGapTwins(t, 0, shortGapTwins) }

func TestPaperSellsLikeItsLiveTwinAfterAGapLong(t *testing.T) {
	tier.Long(t)
	compareGapTwins(t, shortGapTwins, longGapTwins)
}

func compareGapTwins(t *testing.T, first, end uint64) {
	from, to := lastingSeeds(t, first, end)
	sales := 0
	for seed := from; seed < to; seed++ {
		d := drawGapDay(seed)
		onPaper, _ := d.run(t, "Paper")
		_, live := d.run(t, "Live")
		if wrong := d.judge(onPaper.Rows, live); wrong != "" {
			t.Errorf("seed %d: %s\n%+v\non paper: %v\nlive: %v", seed, wrong, d, onPaper.Table()[1:], live)
		}
		sales += len(live) - 1
	}
	t.Logf("the Live twin sold on %d of %d days", sales, to-from)
}

func TestPaperBooksWhatAGapCosts(t *testing.T) {
	const from = dayBegins + 100*time.Second
	slide := func(cause disruption, edit ...string) gapDay {
		d := gapDay{
			venue: "kraken", gaps: []spell{{cause, from, from + 11*time.Minute}},
			fallAt: from + 20*time.Second, fallTime: 5 * time.Minute, fallBps: 700, endBps: 400,
		}
		copy(d.edit[:], edit)
		return d
	}
	// The price jumps by 10 % as a candle begins.
	flat := gapDay{
		venue: "kraken", gaps: []spell{{offline, from, from + 3*time.Minute}},
		fallAt: from + 20*time.Second, fallBps: 1000, endBps: -1000, flatAt: from + time.Minute,
	}
	bare := flat
	bare.edit = [2]string{"stopLossBps: 500", "stopLossBps: 500\n      exchangeStop: false"}
	jump := flat
	jump.fallAt += 30 * time.Second
	jump.flatAt = 0
	jump.gaps = []spell{{powerCut, from, from + 3*time.Minute}}
	for name, c := range map[string]struct {
		day       gapDay
		least     string // The loss is up to a dollar more.
		unwatched bool
	}{
		"a flat in an outage":                 {flat, "40", true},
		"a flat in an outage, without a stop": {bare, "40", true},
		"a slide while the daemon is off":     {slide(powerCut), "22.5", false},
		"a slide in sleep":                    {slide(asleep), "22.5", false},
		"a slide in an outage":                {slide(offline), "22.5", true},
		"a jump within a candle":              {jump, "40", true},
	} {
		list, _ := c.day.run(t, "Paper")
		got := &list.Rows[0]
		t.Logf("%s: %s USD", name, got.Net)
		beyond := -got.Net - fixed.MustParse(c.least)
		if got.Status != trades.Closed || beyond < 0 || beyond > fixed.One || isUnwatched(got) != c.unwatched {
			t.Errorf("%s: want a loss of about %s and unwatched=%t, got %v",
				name, c.least, c.unwatched, list.Table()[1:])
		}
	}
}

func TestOutageOfTheWholeNetworkSellsNothingAfterwards(t *testing.T) {
	const from = dayBegins + 2*time.Minute
	for venue, edit := range map[string][2]string{
		chainVenue: {"maxAgeHeld: 2h", "maxAgeHeld: 5m"},
		"kraken":   {"stopLossBps: 500", "stopLossBps: 500\n      exchangeStop: false"},
	} {
		d := gapDay{venue: venue, gaps: []spell{{offline, from, from + 345*time.Second}}, edit: edit}
		if _, got := d.run(t, "Live"); len(got) != 1 {
			t.Errorf("%s: want a buy and no sale, got %v", venue, got)
		}
	}
}
