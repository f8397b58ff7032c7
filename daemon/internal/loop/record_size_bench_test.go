package loop_test

import (
	"context"
	"encoding/csv"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// trade is a price, and when it was made in milliseconds since the market's beginning.
type trade struct {
	ms    int64
	price fixed.Value
}

// walked returns a random walk: a trade every 200 to 600 ms, each up to 20 cents from the last,
// around 1600. Its prices can't be compressed well.
func walked() (trades []trade) {
	draw := rand.New(rand.NewPCG(1, 2))
	price := int64(160_000)
	for ms := int64(0); ms < 24*time.Hour.Milliseconds(); ms += 200 + draw.Int64N(400) {
		price = max(price+draw.Int64N(41)-20, 100_000)
		trades = append(trades, trade{ms, fixed.Value(price) * fixed.Scale / 100})
	}
	return trades
}

// recorded returns recorded trades, repeated for a day. They may not be committed, so the benchmark
// says so where they are missing.
func recorded(b *testing.B) (trades []trade) {
	file := filepath.Join("..", "..", "..", "..", "shared", "market", "ethusdt-trades-2023-02-02.csv")
	f, err := os.Open(file)
	if err != nil {
		b.Skip("no recorded market: ", err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		b.Fatal(err)
	}
	var once []trade
	for _, row := range rows[1:] { // ts_ms, price, ...
		ms, err := strconv.ParseInt(row[0], 10, 64)
		if err != nil {
			b.Fatal(err)
		}
		once = append(once, trade{ms, fixed.MustParse(row[1])})
	}
	begun := once[0].ms
	long := once[len(once)-1].ms - once[0].ms + 1
	for at := int64(0); at < 24*time.Hour.Milliseconds(); at += long {
		for _, t := range once {
			trades = append(trades, trade{at + t.ms - begun, t.price})
		}
	}
	return trades
}

// BenchmarkBytesATick measures how many bytes a tick takes on the disk, once its segment is sealed.
// Three sources show the market's last trade, each a different time after it was made and at a
// slightly different price. B/tick-sealed counts all records of the sealed segments, and divides by
// their ticks.
//
//	go test ./daemon/internal/loop -run '^$' -bench BytesATick -benchtime 1x
func BenchmarkBytesATick(b *testing.B) {
	for _, market := range []struct {
		name   string
		trades func(*testing.B) []trade
	}{{"a random walk", func(*testing.B) []trade { return walked() }}, {"recorded trades", recorded}} {
		for _, beat := range []time.Duration{time.Second, 250 * time.Millisecond} {
			b.Run(market.name+", every "+beat.String(), func(b *testing.B) {
				trades := market.trades(b)
				for b.Loop() {
					r := oneDay(b, trades, beat, false)
					result := measured(r)
					b.ReportMetric(result.packed/result.ticks, "B/tick-sealed")
					b.ReportMetric(result.tree/result.ticks, "B/tick-tree")
					b.ReportMetric(result.lines/result.ticks, "B/tick-unsealed")
					b.ReportMetric(result.ticks, "ticks-sealed")
				}
			})
		}
	}
}

// oneDay writes the ledger of a day and closes it. plain leaves its segments unsealed.
func oneDay(b *testing.B, trades []trade, beat time.Duration, plain bool) *agenttest.Agent {
	r := agenttest.New(b)
	r.LedgerOptions.Plain = plain
	r.Spec += "strategy: {signal: {bandWindow: 20, bandBps: 5}}\n"
	r.Edit = func(c *config.Config) { c.Ledger.SnapshotTicks = 1000 }
	lags := []int64{40, 310, 720}
	next := make([]int, 3)
	begun := r.Time.Wall().UnixMilli() - 2000
	r.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		quotes := make([]guard.Quote, len(lags))
		for i, lag := range lags {
			for next[i]+1 < len(trades) && trades[next[i]+1].ms+lag <= ms-begun {
				next[i]++
			}
			t := &trades[next[i]]
			own := fixed.Value(t.ms/1000%7-3) * fixed.Value(i) * fixed.Scale / 100
			quotes[i] = guard.Quote{
				Source:    []string{"kraken", "hermes", "coinbase"}[i],
				Price:     t.price + own,
				Published: begun + t.ms,
				Received:  ms + lag/10 + int64(next[i]%13),
			}
		}
		return quotes
	}
	r.Start()
	ticks := int(24*time.Hour/beat) - 10
	for range ticks {
		r.Clock.Advance(beat)
		r.Must(r.Loop.Tick(context.Background()))
	}
	r.Crash()
	return r
}

// sealedSizes are sums over the sealed segments.
type sealedSizes struct{ ticks, lines, packed, tree float64 }

func measured(r *agenttest.Agent) (s sealedSizes) {
	r.T.Helper()
	v := verified(r)
	sum := func(pattern string) (bytes float64) {
		names, err := filepath.Glob(filepath.Join(r.Dir, pattern))
		r.Must(err)
		for _, name := range names {
			info, err := os.Stat(name)
			r.Must(err)
			bytes += float64(info.Size())
		}
		return bytes
	}
	s.packed = sum("*.zst")
	s.tree = sum("*.tree")
	left := sum("*.log") // the last segment, which is not sealed
	s.lines = float64(v.Bytes) - left
	s.ticks = float64(v.ByKind[ledger.KindTick])
	names, err := filepath.Glob(filepath.Join(r.Dir, "*.log"))
	r.Must(err)
	first, err := strconv.ParseUint(strings.TrimSuffix(filepath.Base(names[len(names)-1]), ".log"), 10, 64)
	r.Must(err)
	for rec, err := range ledger.Scan(r.Dir, first) {
		if r.Must(err); rec.Kind == ledger.KindTick {
			s.ticks--
		}
	}
	if len(names) != 1 || s.packed == 0 {
		r.T.Fatalf("%d segments are not sealed", len(names))
	}
	return s
}
