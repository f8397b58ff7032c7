package exchange_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
)

const (
	minute = 60_000
	// midnight is a close, in Unix milliseconds.
	midnight = 1_700_006_400_000
)

// market is a local exchange with a client for its minute candles.
type market struct {
	candletest.Exchange
	client *exchange.Client
	now    int64
	// fail, if set, may respond in place of the exchange.
	fail     func(w http.ResponseWriter) bool
	requests int
	slept    []time.Duration
}

func newMarket(t *testing.T, name string) *market {
	m := &market{now: midnight + 1000}
	m.Now = func() time.Time { return time.UnixMilli(m.now) }
	m.At = candletest.Wave
	var oneAtATime sync.Mutex // An aborted request has no response that orders it before the next.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		oneAtATime.Lock()
		defer oneAtATime.Unlock()
		m.requests++
		if m.fail == nil || !m.fail(w) {
			m.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	m.client = exchange.NewClient(&config.CandleSource{
		Exchange: name,
		URL:      server.URL,
		Market:   "ETH/USD",
		Symbol:   "ETHUSD",
		Interval: time.Minute,
	})
	m.client.Sleep = func(ctx context.Context, d time.Duration) error {
		m.slept = append(m.slept, d)
		return ctx.Err()
	}
	return m
}

// expect checks that got has exactly the market's candles that open from one time until before
// another.
func (m *market) expect(t *testing.T, got []candle.Candle, from, to int64) {
	t.Helper()
	var want []candle.Candle
	for ms := from; ms < to; ms += minute {
		if c, ok := m.At(ms); ok {
			want = append(want, c)
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("want %d candles from %v, got %d from %v",
			len(want), want[:min(1, len(want))], len(got), got[:min(1, len(got))])
	}
}

func (m *market) poll(t *testing.T, f *exchange.Feed) (closed []candle.Candle, stale bool, err error) {
	f.Poll(t.Context(), m.now)
	return f.Closed(m.now + 1000)
}

func (m *market) download(ctx context.Context, dir string, minutes int64) (exchange.File, error) {
	return m.client.Download(ctx, &exchange.Download{
		Dir:      dir,
		From:     time.UnixMilli(midnight - minutes*minute),
		To:       m.Now(),
		Progress: func(float64) {},
		Waiting:  func(time.Duration, error) {},
	})
}

func TestFeedDeliversTheWarmUpAndThenEachClosedCandleOnce(t *testing.T) {
	for name, history := range map[string]int64{"Binance": 1100, "Bitstamp": 1100, "Coinbase": 700, "Kraken": 700} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, name)
			feed := exchange.NewFeed(m.client, history, 0, logr.Discard())
			closed, _, _ := m.poll(t, feed)
			m.expect(t, closed, midnight-(history+1)*minute, midnight)
			if closed, _, err := m.poll(t, feed); closed != nil || err != nil {
				t.Fatalf("want nothing within a candle, got %v, %v", closed, err)
			}
			m.At = func(ms int64) (candle.Candle, bool) { // a revision of every candle
				c, _ := candletest.Wave(ms)
				c.Volume = "1"
				return c, true
			}
			m.now += 3 * minute
			closed, _, _ = m.poll(t, feed)
			m.expect(t, closed, midnight, midnight+3*minute)
		})
	}
}

func TestCandleIsClosedOnlyByALaterOne(t *testing.T) {
	m := newMarket(t, "Coinbase")
	m.At = func(ms int64) (candle.Candle, bool) { // trades in every third minute
		c, _ := candletest.Wave(ms)
		return c, ms%(3*minute) == 0
	}
	feed := exchange.NewFeed(m.client, 10, 0, logr.Discard())
	if closed, _, _ := m.poll(t, feed); len(closed) < 11 {
		t.Fatalf("want a full warm-up in spite of the gaps, got %d candles", len(closed))
	}
	m.now += minute
	if closed, _, err := m.poll(t, feed); closed != nil || err == nil {
		t.Fatalf("want a late candle, got %v, %v", closed, err)
	}
	if _, _, err := m.poll(t, feed); err != nil {
		t.Errorf("want one report in an interval, got another: %v", err)
	}
	m.now += 2 * minute
	closed, stale, _ := m.poll(t, feed)
	if m.expect(t, closed, midnight, midnight+minute); !stale {
		t.Error("want a candle that closed two minutes ago to be stale")
	}
}

func TestFeedPacesItsRequests(t *testing.T) {
	m := newMarket(t, "Binance")
	feed := exchange.NewFeed(m.client, 0, 0, logr.Discard())
	var got []time.Duration
	for _, status := range []int{0, 503, 503, 429, 0} {
		m.fail = func(w http.ResponseWriter) bool {
			if status == http.StatusTooManyRequests {
				w.Header().Set("Retry-After", "90")
			}
			if status != 0 {
				w.WriteHeader(status)
			}
			return status != 0
		}
		pause := feed.Poll(t.Context(), m.now)
		got = append(got, pause)
		m.now += pause.Milliseconds()
	}
	want := []time.Duration{
		time.Minute, 500 * time.Millisecond, 750 * time.Millisecond, 90 * time.Second, 28750 * time.Millisecond,
	}
	if !slices.Equal(got, want) {
		t.Errorf("want the pauses %v, got %v", want, got)
	}
}

func TestCandleIsDueAtTheAgentsOffset(t *testing.T) {
	m := newMarket(t, "Kraken")
	server := httptest.NewServer(m)
	defer server.Close()
	source := &config.CandleSource{
		Exchange: "Kraken",
		URL:      server.URL,
		Symbol:   "ETHUSD",
		Interval: time.Minute,
		Offset:   10 * time.Second,
	}
	feed := exchange.NewFeed(exchange.NewClient(source), 0, 0, logr.Discard())
	m.now = midnight + 20_000
	if pause := feed.Poll(t.Context(), m.now); pause != 51*time.Second {
		t.Errorf("want the next request 11 s after the close, in 51s, got %v", pause)
	}
	_, _, _ = feed.Closed(m.now)
	_, _, early := feed.Closed(midnight + minute + 9000)
	_, _, late := feed.Closed(midnight + minute + 12_000)
	if early != nil || late == nil {
		t.Errorf("want the candle to be late only after the offset, got %v and %v", early, late)
	}
}

func TestResponsesAreReadExactlyOrRefused(t *testing.T) {
	const later = ",[1700006400,1,1,1,1,1]]"
	for _, c := range []struct{ exchange, body, want string }{
		{"Coinbase", "[[1700006340,1.2e-7,3,0.09799899999999999,4,1e+21]" + later,
			"1700006340000,0.097999,4,0.00000012,4,1000000000000000000000\n"},
		{"Coinbase", "[[1700006340,0,3,2,2,1]" + later, `expected a price above 0, found "0"`},
		{"Coinbase", "[[1700006340,1,3,2,2,1e999999]" + later, "expected a volume"},
		{"Coinbase", "[[1700006340,1,3,2,2]" + later, "expected a list of candles"},
		{"Binance", "<html>", "expected a list of candles"},
		{"Bitstamp", `{"errors":[]}`, "expected a list of candles"},
		{"Kraken", `{"error":["EQuery:Unknown asset pair"]}`, "Unknown asset pair"},
		{"Kraken", `{"error":["EGeneral:Too many requests"]}`, "ratelimit"},
		{"Kraken", `{"error":["EService:Throttled: 1700006400"]}`, "ratelimit"},
	} {
		m := newMarket(t, c.exchange)
		m.fail = func(w http.ResponseWriter) bool { _, _ = io.WriteString(w, c.body); return true }
		closed, _, err := m.poll(t, exchange.NewFeed(m.client, 0, 0, logr.Discard()))
		var got []byte
		for i := range closed {
			got = closed[i].AppendCSV(got)
		}
		if string(got) != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: want %q, got %q, %v", c.body, c.want, got, err)
		}
	}
}

func read(t *testing.T, path string) []candle.Candle {
	t.Helper()
	series, err := candle.ReadFiles([]string{path}, 0)
	if err != nil {
		t.Fatal(err)
	}
	return series.Candles
}

func TestDownloadPagesWaitsAndResumes(t *testing.T) {
	for _, name := range []string{"Binance", "Bitstamp", "Coinbase"} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, name)
			dir := t.TempDir()
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			m.fail = func(w http.ResponseWriter) bool {
				switch m.requests {
				case 2:
					w.Header().Set("Retry-After", "7")
					w.WriteHeader(http.StatusTooManyRequests)
					return true
				case 4:
					interrupt()
					w.WriteHeader(http.StatusBadGateway)
					return true
				}
				return false
			}
			part, err := m.download(ctx, dir, 2500)
			if !errors.Is(err, context.Canceled) || part.Count == 0 || !slices.Contains(m.slept, 7*time.Second) {
				t.Fatalf("want a part of the file after a pause of 7s, got %+v, %v, pauses %v", part, err, m.slept)
			}
			info, err := os.Stat(part.Path)
			if err != nil || os.Truncate(part.Path, info.Size()-3) != nil {
				t.Fatal("cannot tear the last line: ", err)
			}
			file, err := m.download(t.Context(), dir, 2500)
			if err != nil || file.Count != 2500 || file.Added != 2500-part.Count+1 || file.Notes != nil {
				t.Fatalf("want the rest after %d candles, got %+v, %v", part.Count-1, file, err)
			}
			m.expect(t, read(t, file.Path), midnight-2500*minute, midnight)
		})
	}
}

func TestDownloadReportsThatKrakenKeepsTooFew(t *testing.T) {
	m := newMarket(t, "Kraken")
	file, err := m.download(t.Context(), t.TempDir(), 2500)
	if err != nil || len(file.Notes) != 1 || !strings.Contains(file.Notes[0], "only its latest 720") {
		t.Fatalf("want a note on Kraken's limit, got %+v, %v", file, err)
	}
	m.expect(t, read(t, file.Path), midnight-719*minute, midnight)
}

func TestDownloadGivesUp(t *testing.T) {
	for status, want := range map[int]int{http.StatusNotFound: 1, http.StatusBadGateway: 6} {
		m := newMarket(t, "Binance")
		m.fail = func(w http.ResponseWriter) bool { w.WriteHeader(status); return true }
		file, err := m.download(t.Context(), t.TempDir(), 10)
		if err == nil || m.requests != want {
			t.Errorf("status %d: want an error after %d requests, got %v after %d", status, want, err, m.requests)
		}
		if _, err := os.Stat(file.Path); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("status %d: want no empty file, got %v", status, err)
		}
	}
}

func TestDownloadRetriesALostConnectionOnlyAfterAResponse(t *testing.T) {
	for lostFrom, pauses := range map[int]int{1: 0, 2: 6} { // one pause is that between two pages
		m := newMarket(t, "Binance")
		m.fail = func(http.ResponseWriter) bool {
			if m.requests >= lostFrom {
				panic(http.ErrAbortHandler)
			}
			return false
		}
		_, err := m.download(t.Context(), t.TempDir(), 2500)
		if errors.Is(err, exchange.ErrUnreachable) != (lostFrom == 1) || len(m.slept) != pauses {
			t.Errorf("lost from request %d: want %d pauses, got %v and %v", lostFrom, pauses, m.slept, err)
		}
	}
}

func TestDownloadLeavesAForeignFileAlone(t *testing.T) {
	dir := t.TempDir()
	const text = "Date,Close\n2024-01-01,1"
	if err := os.WriteFile(dir+"/binance-ETH-USD-1m.csv", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := newMarket(t, "Binance").download(t.Context(), dir, 10)
	if after, _ := os.ReadFile(file.Path); err == nil || string(after) != text {
		t.Errorf("want an error and the file unchanged, got %v and %q", err, after)
	}
}

func TestSlowFetchDoesNotDelayTheNextOne(t *testing.T) {
	const slow = 20 * time.Millisecond
	m := newMarket(t, "Kraken")
	var requested time.Time
	m.Now = func() time.Time {
		requested = time.Now()
		time.Sleep(slow)
		return requested
	}
	var pause time.Duration
	m.client.Sleep = func(_ context.Context, d time.Duration) error {
		pause = d
		return context.Canceled
	}
	begun := time.Now().Truncate(time.Millisecond)
	exchange.NewFeed(m.client, 5, 0, logr.Discard()).Run(t.Context())
	due := requested.Truncate(time.Minute).Add(time.Minute + time.Second)
	if limit := due.Sub(begun) - slow; pause > limit && pause > time.Second { // a shorter one is a retry across a close
		t.Errorf("want a pause of at most %v, got %v", limit, pause)
	}
}

func TestFloodOfCandlesIsRejected(t *testing.T) {
	m := newMarket(t, "Binance")
	ms := int64(midnight - 6*minute)
	m.fail = func(w http.ResponseWriter) bool {
		if m.requests > 10 {
			return false
		}
		rows := make([]string, 1000)
		for i := range rows {
			ms++
			rows[i] = fmt.Sprintf("[%d,1,1,1,1,1]", ms)
		}
		fmt.Fprintf(w, "[%s]", strings.Join(rows, ","))
		return true
	}
	if closed, _, err := m.poll(t, exchange.NewFeed(m.client, 5, 0, logr.Discard())); err == nil || m.requests > 2 {
		t.Errorf("want an error for candles 1 ms apart, got %d of them in %d requests", len(closed), m.requests)
	}
}
