package chart_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
)

// plotted is a Chart as the script reads it.
type plotted struct {
	Last, Width, Dropped           int
	Tick, Time, Drawdown           []int64
	Open, High, Low, Close, Equity []int64
	Quarantine                     []string
	Orders                         []struct{ Column int }
}

func plot(t interface{ Fatal(...any) }, c *chart.Chart) (p plotted) {
	b, err := json.Marshal(c)
	if err == nil {
		err = json.Unmarshal(b, &p)
	}
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// point returns a tick's point, one second after the previous one.
func point(tick int, price int64) *chart.Point {
	v := fixed.Value(price) * fixed.One
	return &chart.Point{
		Tick:     uint64(tick),
		MS:       int64(tick) * 1000,
		Open:     v,
		High:     v,
		Low:      v,
		Close:    v,
		Equity:   2 * v,
		Drawdown: price,
	}
}

func TestLongRunKeepsItsExtremesInFewColumns(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		prices := rapid.SliceOfN(rapid.Int64Range(1, 1000), 1, 400).Draw(t, "prices")
		c := chart.New(16)
		for i, price := range prices {
			c.Add(point(5+i, price))
		}
		p := plot(t, c)
		n := len(p.Time)
		if n > 16 || n != (len(prices)+p.Width-1)/p.Width || p.Tick[0] != 5 || p.Last != 4+len(prices) ||
			p.Dropped != 0 {
			t.Fatalf("expected ticks 5 to %d in at most 16 columns, found %+v", 4+len(prices), p)
		}
		for i, part := range slices.Collect(slices.Chunk(prices, p.Width)) {
			last := part[len(part)-1]
			if p.Open[i] != part[0] || p.High[i] != slices.Max(part) || p.Low[i] != slices.Min(part) ||
				p.Close[i] != last || p.Equity[i] != 2*last || p.Drawdown[i] != slices.Max(part) ||
				i > 0 && p.Time[i] != int64(p.Width)*1000 {
				t.Fatalf("column %d of %v: found %+v", i, part, p)
			}
		}
	})
}

func TestMergedColumnsAddTheirVolume(t *testing.T) {
	c := chart.New(2)
	for i, volume := range []float64{1, 2, 4, 8.5} {
		p := point(i, 100)
		p.Volume = volume
		c.Add(p)
	}
	if text, err := json.Marshal(c); err != nil || !strings.Contains(string(text), `"volume":[3,12.5]`) {
		t.Errorf("want the volumes 3 and 12.5, got %s, %v", text, err)
	}
}

func TestRollingChartShowsTheLastTicks(t *testing.T) {
	c := chart.NewRolling(10)
	for tick := 1; tick <= 25; tick++ {
		p := point(tick, int64(tick))
		if tick >= 12 && tick <= 17 {
			p.Quarantine = core.OracleStale
		}
		c.Add(p)
		c.Mark(p.MS, chart.Order{Side: core.Buy})
	}
	p := plot(t, c)
	if p.Tick[0] != 16 || p.Last != 25 || p.Dropped != 15 || len(p.Low) != 10 || p.Low[9] != 25 ||
		len(p.Orders) != 10 || slices.Index(p.Quarantine, "") != 2 {
		t.Errorf("expected ticks 16 to 25, each with an order, and the first two in quarantine, found %+v", p)
	}
}

func TestOrdersDoNotGrowWithTheRun(t *testing.T) {
	c := chart.New(16)
	for tick := range 10_000 {
		c.Add(point(tick, 5))
		c.Mark(int64(tick)*1000, chart.Order{Side: []core.Side{core.Buy, core.Sell}[tick%2]})
	}
	if p := plot(t, c); len(p.Orders) != 2*len(p.Time) {
		t.Errorf("expected an order of each side in each of %d columns, found %d", len(p.Time), len(p.Orders))
	}
}

func TestChartBeginsWithTheFirstPriceAndMarksTheCandleOfAFill(t *testing.T) {
	c := chart.New(10)
	for i, price := range []int64{0, 0, 7, 8, 9} {
		c.Add(point(i+1, price))
	}
	c.Mark(2999, chart.Order{Side: core.Buy})
	c.Mark(4999, chart.Order{Side: core.Buy})
	if p := plot(t, c); p.Tick[0] != 3 || len(p.Time) != 3 || len(p.Orders) != 1 || p.Orders[0].Column != 1 {
		t.Errorf("expected ticks 3 to 5 and an order at tick 4, found %+v", p)
	}
}

func TestUPlotIsThePinnedRelease(t *testing.T) {
	const version = "1.6.32"
	page := chart.Style("") + chart.Script("")
	for name, want := range map[string]string{
		"uPlot.iife.min.js": "19c8d4c6ad88929a79f4ae49d6f7161566dfd0ba3d15cc495e974f787eb78f1f",
		"uPlot.min.css":     "df630c6a8d6f8eeaff264b50f73ce5b114f646ffd9a0bb74f049b0a00135fa04",
		"LICENSE":           "8f989229699b4fe2f1a0432d0e9edc338a8a911e250e2d1b01ecd770a5f5b1bd",
	} {
		b, err := os.ReadFile("uplot/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%x", sha256.Sum256(b)); got != want {
			t.Errorf("%s: expected the SHA-256 %s of uPlot %s, found %s", name, want, version, got)
		}
		if !strings.Contains(page, string(b)) {
			t.Errorf("expected %s in every page, found none", name)
		}
	}
	if !strings.Contains(page, "uPlot (v"+version+")") {
		t.Errorf("expected the banner of uPlot %s, found none", version)
	}
}

func TestHistoryFillsOnlyTheRoomBeforeTheFirstColumn(t *testing.T) {
	var history []chart.Point
	for ms := range int64(6) {
		history = append(history, chart.Point{MS: ms, Close: 1})
	}
	for own, want := range []string{`"time":[2,1,1,1]`, `"time":[1,1,1,1]`, `"time":[2,1,1,1]`, `"time":[3,1,1,1]`,
		`"time":[4,1,1,1]`, `"time":[5,1,1,1]`} {
		c := chart.NewRolling(4)
		for i := range own {
			c.Add(&chart.Point{MS: int64(4 + i), Close: 1})
		}
		if got, err := c.After(history).MarshalJSON(); err != nil || !strings.Contains(string(got), want) {
			t.Errorf("%d columns: want %s, got %s, %v", own, want, got, err)
		}
	}
}
