package dashboard

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

func TestCurvesAreAddedByTimeWhileAllAreKnown(t *testing.T) {
	fast := []point{{1, 10}, {3, 11}, {5, 12}, {7, 13}}
	slow := []point{{2, 100}, {5, 200}}
	want := []point{{2, 110}, {3, 111}, {5, 212}}
	if got := sumCurves([][]point{fast, slow}, 6); !slices.Equal(got, want) {
		t.Errorf("expected %v, found %v", want, got)
	}
	if got := sumCurves([][]point{fast, nil}, 6); got != nil {
		t.Errorf("expected no sum without a term, found %v", got)
	}
}

func TestLongCurveKeepsItsEnds(t *testing.T) {
	var c curve
	for second := range int64(10_001) {
		c.add(point{ms: 1000 * second})
	}
	if n := len(c.points); n < curvePoints/2 || n > curvePoints || c.points[0].ms != 0 || c.points[n-1].ms != 1e7 {
		t.Errorf("expected 300 to 600 points over 10,000 s, found %v", c.points)
	}
}

func TestOverviewHidesNeitherAHaltNorARequest(t *testing.T) {
	a := portfolio{others: func() []report.Other { return []report.Other{{Name: "xrp", RealizedPnL: "-2"}} }}
	for _, s := range []report.Status{
		{Name: "btc", Market: "BTC/USD", NotReady: status.NotReady{Code: status.Halted},
			Report: &v1alpha1.Report{Phase: v1alpha1.PhaseHalted}},
		{Name: "eth", Market: "ETH/USD", Equity: "250", Report: &v1alpha1.Report{
			Phase: v1alpha1.PhaseRunning, OracleFresh: true,
			BuyRequest: &v1alpha1.BuyRequest{Quantity: "2", Price: "50"},
		}},
		{Name: "sol", Market: "SOL/USD", Equity: "250", Report: &v1alpha1.Report{Phase: v1alpha1.PhaseRunning}},
	} {
		a.members = append(a.members,
			Member{Path: "/" + s.Name, Status: func() report.Status { return s }, Page: func() *Page { return nil }})
	}
	o := a.overview(noon)
	if o.Headline != "1 market needs attention, 1 waits for you, 1 is starting" ||
		!strings.HasPrefix(o.Action, "Correct the cause") ||
		o.Money.Equity != "unknown" || len(o.Trades.Warnings) != 4 {
		t.Errorf("expected the halt, and an unknown total and trades, found %+v", o)
	}
	if len(o.Others) != 1 {
		t.Errorf("expected the removed market, found %q", o.Others)
	}
	if eth := o.Agents[1]; eth.URL != "./eth/" || eth.Headline != "Running. Buy 100 USD of ETH?" {
		t.Errorf("expected a link to the request of eth, found %+v", eth)
	}
	if r := o.Request; r == nil || !strings.HasPrefix(r.Terms, "ETH/USD – Running. Buy 100 USD of ETH? ") {
		t.Errorf("expected the request of eth with its own terms below the halt, found %+v", r)
	}
	a.members = []Member{a.members[2], a.members[1]}
	if r := a.overview(noon).Request; r == nil || r.URL != "./eth/" {
		t.Errorf("expected the buttons of eth without the halt, found %+v", r)
	}
}

func TestOverviewAddsTheMarketsAtTheirMarks(t *testing.T) {
	a := portfolio{others: func() []report.Other { return nil }}
	for _, age := range []time.Duration{2 * time.Minute, 3 * time.Hour, 0} {
		status := func() report.Status { return holding(age) }
		a.members = append(a.members, Member{Status: status, Page: func() *Page { return nil }})
	}
	o := a.overview(noon)
	m := o.Money
	got := []string{o.Headline, o.Action, m.Equity, m.Note, m.Bars[1].Text, o.Agents[0].Daily.Text}
	want := []string{
		"3 markets are trading", status.NothingToDo, "1,464",
		"Valued at a price that is 3 h old. A price gap can cost all that is invested.", "15 of 300 USD used",
		"2 of 20 USD used, 12 at risk",
	}
	if !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestCurveLeavesOutTicksWithAnUnknownEquity(t *testing.T) {
	for name, row := range map[string]struct {
		fresh            bool
		position, equity fixed.Value
		points           int
	}{
		"a position with a price":    {true, 1, 100, 1},
		"a position without a price": {false, 1, 100, 0},
		"cash without a price":       {false, 0, 100, 1},
		"neither equity nor a price": {false, 0, 0, 0},
	} {
		tick := &core.Tick{Position: row.position, Obs: &core.Observation{}, Facts: &core.Facts{Equity: row.equity}}
		tick.Facts.Fresh.OK = row.fresh
		var c curve
		c.tick(tick)
		if len(c.points) != row.points {
			t.Errorf("%s: want %d points, got %v", name, row.points, c.points)
		}
	}
}

func TestOverviewDrawsHourlyClosesWithFewRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		requests := 0
		p := New(Options{Hourly: func(context.Context, time.Time, int) ([]candle.Candle, error) {
			requests++
			return []candle.Candle{
				{MS: noon.Add(-25 * time.Hour).UnixMilli(), Close: 2100 * fixed.One},
				{MS: noon.Add(-24 * time.Hour).UnixMilli(), Close: 2200 * fixed.One},
			}, nil
		}})
		a := portfolio{others: func() []report.Other { return nil }}
		for _, path := range []string{"/eth", "/sol"} {
			a.members = append(a.members,
				Member{path, func() report.Status { return holding(0) }, func() *Page { return p }})
		}
		var got []string
		for _, seconds := range []int{0, 1, 2, 899, 900} {
			o := a.overview(noon.Add(time.Duration(seconds) * time.Second))
			synctest.Wait()
			got = append(got, fmt.Sprint(requests, o.Agents[0].Prices))
		}
		want := []string{"1 [2256]", "1 [2200 2256]", "2 [2200 2256]", "2 [2200 2256]", "3 [2200 2256]"}
		if !slices.Equal(got, want) {
			t.Errorf("want the requests and prices %q, got %q", want, got)
		}
	})
}

func TestOpenTradeSaysWhenAndWhyItWasBought(t *testing.T) {
	list := &trades.List{Rows: []trades.Trade{
		{Status: trades.Closed, EntryMS: 1},
		{Status: trades.Open, EntryMS: noon.UnixMilli(), EntryWhy: "it\u202e rises"},
	}}
	want := []fact{{"Bought", "2 Mar 13:00 CET", "“it rises”"}}
	if got := purchase(list, noon.In(time.FixedZone("CET", 3600))); !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestOverviewShowsTheMarketThatIsFurthestBeyondItsLimit(t *testing.T) {
	var all []report.Status
	for _, m := range [][2]string{{"BTC/USD", "101"}, {"ETH/USD", "120"}, {"SOL/USD", "102"}, {"XRP/USD", "0"}} {
		s := holding(0)
		s.Market = m[0]
		s.Report.Losses.LostInTotal = m[1]
		all = append(all, s)
	}
	want := []bar{
		{"Daily loss limit", "8 of 80 USD used", "", 10, 70},
		{"Total loss limit of ETH/USD", "120 of 100 USD used", status.LevelBad, 100, 100},
	}
	if got := moneyOf(new(report.Summarize(all)), noon).Bars; !slices.Equal(got, want) {
		t.Errorf("want %+v, got %+v", want, got)
	}
}

func TestTradeTableShowsOnlyTheReasonOfTheSaleBelowSoldBy(t *testing.T) {
	var table tradeTable
	table.add(&trades.List{Rows: []trades.Trade{
		{Status: trades.Closed, ExitMS: 1, EntryWhy: "it rises"},
		{Status: trades.Closed, ExitMS: 2, EntryWhy: "it rises", ExitWhy: "it falls"},
	}}, noon)
	want := []string{"“it falls”", ""}
	if got := []string{table.Rows[0].Note, table.Rows[1].Note}; !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}
