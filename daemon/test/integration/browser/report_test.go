package browser_test

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// longReport writes the report of some hourly candles from 2010 on, with a trade in March 2015.
func longReport(t *testing.T, candles int64) (url string) {
	hour := time.Hour.Milliseconds()
	begin := time.Date(2010, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	entry := time.Date(2015, 3, 10, 0, 0, 0, 0, time.UTC).UnixMilli()
	s := &backtest.Summary{EquityStart: 100_000 * fixed.One, Data: backtest.DataSummary{SpacingMS: hour}}
	random := rand.New(rand.NewPCG(1, 2))
	price := 50_000 * fixed.One
	step := func() fixed.Value { return fixed.Value(random.IntN(5000)) * fixed.One / 100 }
	for i := range candles {
		next := price + step() - step()
		c := &candle.Candle{
			MS:    begin + i*hour,
			Open:  price,
			Close: next,
			High:  max(price, next) + step(),
			Low:   min(price, next) - step(),
		}
		s.Curve = append(s.Curve, backtest.Point{Candle: c, Tick: uint64(i + 1), Equity: 50_000*fixed.One + next})
		price = next
	}
	s.Trades = []trades.Trade{
		{EntryMS: entry, ExitMS: entry + 4*hour, Qty: fixed.One, Entry: price, Exit: price, Reason: markup},
	}
	s.Measure()
	var page bytes.Buffer
	if err := backtest.Report(&page, markup, s); err != nil {
		t.Fatal(err)
	}
	if page.Len() > 3<<20 {
		t.Errorf("expected a report of at most 3 MiB, found %d bytes", page.Len())
	}
	file := filepath.Join(t.TempDir(), "report.html")
	if err := os.WriteFile(file, page.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return "file://" + file
}

func TestLongReportZoomsToSingleCandles(t *testing.T) {
	b, until := start(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const span = `document.getElementById("span").textContent`
	must(b.Open(longReport(t, 100_000), 1280, 800, false))
	until(span + `.startsWith("2010-01-01 00:00 to 2021-05-29 15:00 UTC, ")`)
	must(b.Drag("[data-of=price] .u-over", 0.3, 0.5))
	until(`/^2013-.* to 2015-/.test(` + span + `)`)
	must(b.Eval(`document.querySelector("#trades button").click()`))
	until(span + ` === "2015-03-09 04:00 to 2015-03-10 23:00 UTC"`)
	must(b.Eval(`document.querySelector("[data-do=all]").click()`))
	until(span + `.startsWith("2010-01-01") && document.images.length === 0`)
	const pixels = `(c => c.getContext("2d").getImageData(0, 0, c.width, c.height).data.reduce((a, b) => a + b))` +
		`(document.querySelector("[data-of=price] canvas"))`
	must(b.Eval(`window.linear = ` + pixels + `; document.querySelector("[data-do=log]").click()`))
	until(`document.querySelectorAll("#charts canvas").length === 3 && ![0, window.linear].includes(` + pixels + `)`)
	if problems := b.Problems(); len(problems) != 0 {
		t.Errorf("expected a report that its own policy allows, found %s", strings.Join(problems, "\n"))
	}
}
