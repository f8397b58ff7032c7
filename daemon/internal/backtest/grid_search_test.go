package backtest_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// searched returns a search over 12 configurations on a venue that makes faults.
func searched(t testing.TB, d *backtest.Data, folds int) *backtest.Search {
	t.Helper()
	s := &backtest.Search{
		Markets:        []backtest.Recording{{Data: d}},
		Keys:           []string{"signal.bandBps", "signal.targetBps"},
		HoldoutPercent: 40,
		Folds:          folds,
	}
	for _, band := range []string{"-20", "0", "20", "40"} {
		for _, target := range []string{"20", "50", "100"} {
			c := handConfig(t, "strategy: {signal: {bandBps: "+band+", targetBps: "+target+"}}",
				"venue: {paper: {latency: 300ms}}")
			c.Venue.Paper.Seed = 3
			c.Venue.Paper.PartialBps = 2000
			c.Venue.Paper.RejectBps = 500
			s.Candidates = append(s.Candidates, backtest.Candidate{
				Values: []string{band, target},
				Agents: agents(t, c),
			})
		}
	}
	return s
}

// walk returns n trades of a random walk, one a second.
func walk(t testing.TB, n int) *backtest.Data {
	t.Helper()
	var csv strings.Builder
	csv.WriteString("ts_ms,price,quantity,taker_side\n")
	seed := uint64(9)
	price := int64(10_000)
	for i := range n {
		seed ^= seed << 13
		seed ^= seed >> 7
		seed ^= seed << 17
		price = max(price+int64(seed%61)-30, 5_000)
		fmt.Fprintf(&csv, "%d,%d.%02d,1,buy\n", 1_700_000_000_000+int64(i)*1000, price/100, price%100)
	}
	return read(t, csv.String())
}

// TestSearchFindsWhatSingleBacktestsFindLong runs each configuration of a search again, on its own and
// with a ledger.
func TestSearchFindsWhatSingleBacktestsFindLong(t *testing.T) {
	tier.Long(t)
	d := walk(t, 3_000)
	s := searched(t, d, 1)
	found, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cut := slices.IndexFunc(d.Rows, func(r backtest.Row) bool { return r.MS == found.OutOfSample[0].FromMS })
	if cut != 1_800 {
		t.Fatalf("expected the last 1,200 rows to be out of sample, found all from %d on", cut)
	}
	first := *d
	last := *d
	first.Rows = d.Rows[:cut]
	last.LeadIn = cut
	traded := 0
	for _, c := range s.Candidates {
		at := slices.IndexFunc(found.Tried, func(t backtest.Tried) bool { return slices.Equal(t.Values, c.Values) })
		for _, part := range []struct {
			data *backtest.Data
			got  backtest.Result
		}{{&first, found.Tried[at].InSample}, {&last, found.Tried[at].OutOfSample}} {
			alone := run(t, c.Agents[0].Config, part.data, t.TempDir())
			want := backtest.Result{Net: alone.PnL.Net, BuyAndHold: alone.BuyAndHold.Net,
				Trades: len(alone.Trades), Won: alone.Won,
				MaxDrawdownBps: alone.MaxDrawdownBps}
			if alone.Ended != "" {
				want.Ended = 1
			}
			want.Return = *alone.Statistics.Return
			got := backtest.Result{Net: part.got.Net, BuyAndHold: part.got.BuyAndHold,
				Trades: part.got.Trades, Won: part.got.Won,
				MaxDrawdownBps: part.got.MaxDrawdownBps, Ended: part.got.Ended, Return: want.Return}
			if !reflect.DeepEqual(got, want) || math.Abs(part.got.Return-want.Return) > 1e-12 {
				t.Errorf("%v: expected %+v, found %+v", c.Values, want, part.got)
			}
			traded += want.Trades
		}
	}
	if traded < 100 {
		t.Errorf("expected configurations that trade, found %d trades", traded)
	}
}

func TestSearchGivesTheSameBytesWithAnyNumberOfWorkers(t *testing.T) {
	var first string
	for _, workers := range []int{1, 5} {
		s := searched(t, walk(t, 1_000), 3)
		s.Workers = workers
		found, err := s.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := found.Print(&out); err != nil {
			t.Fatal(err)
		}
		if err := found.WriteCSV(&out); err != nil {
			t.Fatal(err)
		}
		if err := json.NewEncoder(&out).Encode(found); err != nil {
			t.Fatal(err)
		}
		if first == "" {
			first = out.String()
		} else if out.String() != first {
			t.Fatalf("with %d workers expected\n%s\nfound\n%s", workers, first, out.String())
		}
	}
}

// TestSearchChoosesByWhatCameBefore works out which candidate was the best before the first fold.
// The table must be sorted by the part that was not searched.
func TestSearchChoosesByWhatCameBefore(t *testing.T) {
	found, err := searched(t, walk(t, 2_000), 2).Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	best := found.Tried[0]
	sum := fixed.Value(0)
	for i, c := range found.Tried {
		if i > 0 && c.OutOfSample.Net > found.Tried[i-1].OutOfSample.Net {
			t.Errorf("place %d: %s out of sample, after %s", i, c.OutOfSample.Net, found.Tried[i-1].OutOfSample.Net)
		}
		if c.InSample.Net > best.InSample.Net {
			best = c
		}
	}
	if len(found.Chosen) != 2 || !slices.Equal(found.Chosen[0].Values, best.Values) {
		t.Errorf("expected %v to be chosen first of 2, found %+v", best.Values, found.Chosen)
	}
	for _, c := range found.Chosen {
		sum += c.Net
	}
	if found.WalkForward.Net != sum || found.Chosen[0].FromMS <= found.InSample.ToMS {
		t.Errorf("expected %s in folds after %d, found %+v", sum, found.InSample.ToMS, found)
	}
}

// daily returns n daily candles of a random walk.
func daily(t *testing.T, n int) *backtest.Data {
	t.Helper()
	csv := "ts_ms,open,high,low,close,volume\n"
	for i, r := range walk(t, n).Rows {
		csv += fmt.Sprintf("%d,%[2]s,%[2]s,%[2]s,%[2]s,1\n", 1_704_067_200_000+86_400_000*int64(i), r.Price)
	}
	return read(t, csv)
}

func TestSearchRanksAndSelectsByTheChosenFigure(t *testing.T) {
	d := daily(t, 400)
	s := searched(t, d, 1)
	idle := handConfig(t, "strategy: {signal: {bandBps: 9000}}") // it never trades, so it has no Sharpe ratio
	s.Candidates = slices.Insert(s.Candidates[:9], 0, backtest.Candidate{
		Values: []string{"idle", "1"},
		Agents: agents(t, idle),
	},
		backtest.Candidate{Values: []string{"idle", "2"}, Agents: agents(t, idle)})
	s.Rank = "sharpe"
	found, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	ranked := found.Tried[:9]
	last := found.Tried[9:]
	if got := fmt.Sprint(last[0].Values, last[1].Values); got != "[idle 1] [idle 2]" {
		t.Fatalf("want the undefined ones last and in their order, got %s", got)
	}
	if !slices.IsSortedFunc(ranked, func(a, b backtest.Tried) int {
		return cmp.Compare(*b.OutOfSample.Sharpe, *a.OutOfSample.Sharpe)
	}) {
		t.Errorf("want the highest Sharpe ratio first, got %+v", ranked)
	}
	if slices.IsSortedFunc(ranked, func(a, b backtest.Tried) int {
		return cmp.Compare(b.OutOfSample.Net, a.OutOfSample.Net)
	}) {
		t.Error("want data on which net PnL gives another order, got the same")
	}
	best := slices.MaxFunc(ranked, func(a, b backtest.Tried) int {
		return cmp.Compare(*a.InSample.Sharpe, *b.InSample.Sharpe)
	})
	if !slices.Equal(found.Chosen[0].Values, best.Values) {
		t.Errorf("want %v to be selected, got %v", best.Values, found.Chosen[0].Values)
	}

	c := s.Candidates[slices.IndexFunc(s.Candidates, func(c backtest.Candidate) bool {
		return slices.Equal(c.Values, best.Values)
	})]
	for p, got := range map[backtest.Period]*float64{
		found.InSample:       best.InSample.Sharpe,
		found.OutOfSample[0]: found.WalkForward.Sharpe,
	} {
		part, err := d.Between(time.UnixMilli(p.FromMS), time.UnixMilli(p.ToMS))
		if err != nil {
			t.Fatal(err)
		}
		if want := *run(t, c.Agents[0].Config, part, "").Statistics.Sharpe; *got != want {
			t.Errorf("%v: want the Sharpe ratio %v of a single run, got %v", p, want, *got)
		}
	}
}
