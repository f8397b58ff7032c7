package backtest

import (
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

// earned is the result of a run with one trade.
func earned(net int) Result { return Result{Net: fixed.Value(net) * fixed.One, Trades: 1} }

// searchOf returns the result of a search over the sets, with two folds. run stands in for the backtest of
// a candidate in a part, of which 0 is in sample. It gets the values as numbers, or 0 for any other text.
func searchOf(t testing.TB, run func(values []int, part int) Result, sets ...string) *SearchResult {
	t.Helper()
	grid, err := manifest.ParseGrid(sets)
	if err != nil {
		t.Fatal(err)
	}
	s := &Search{Keys: grid.Varied()}
	parts := slices.Repeat([]part{{&Data{Rows: []Row{{MS: 1}, {MS: 2}}}}}, 3)
	var results []Result
	for i := range grid.Len() {
		var c Candidate
		var numbers []int
		for _, set := range grid.At(i) {
			number, _ := strconv.Atoi(set.Value)
			numbers = append(numbers, number)
			c.Values = append(c.Values, set.Value)
		}
		s.Candidates = append(s.Candidates, c)
		for part := range parts {
			results = append(results, run(numbers, part))
		}
	}
	f, err := s.found(parts, results)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func pageOf(t *testing.T, f *SearchResult) string {
	t.Helper()
	var page strings.Builder
	if err := f.WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	return page.String()
}

func TestSearchMapChoosesTheParametersThatMatterInSample(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for name, c := range map[string]struct {
		net  func(v []int) int
		want string
	}{
		"two sums":      {func(v []int) int { return 100*v[1] + 50*v[3] + v[0] }, "b d"},
		"only together": {func(v []int) int { return 100*((v[2]+v[3])%2) + v[0] }, "c d"},
		"noise does not favor many values": {
			func(v []int) int { return 12*v[0] + 12*v[2] + random.IntN(100) }, "a c",
		},
		"nothing matters": {func([]int) int { return 1 }, "a b"},
	} {
		v := searchOf(t, func(v []int, part int) Result {
			if part > 0 {
				return earned(1000 * v[4])
			}
			return earned(c.net(v))
		}, "a=1,2", "b=1,2", "c=1,2", "d=1,2", "e=1..90/1").view()
		if got := v.ColumnKey + " " + v.RowKey; got != c.want {
			t.Errorf("%s: want the axes %s, got %s", name, c.want, got)
		}
	}
}

func TestSearchPageIgnoresOutOfSampleResultsForItsAxesAndChoice(t *testing.T) {
	for seed := range uint64(50) {
		arranged := func(future uint64) any {
			in := rand.New(rand.NewPCG(seed, 0))
			out := rand.New(rand.NewPCG(seed, future))
			v := searchOf(t, func(_ []int, part int) Result {
				if part == 0 {
					return earned(in.IntN(5) - 2) // with many ties
				}
				return earned(out.IntN(1000) - 500)
			}, "a=x,z,y", "b=3,1,2", "c=1,2", "d=1,2,3").view()
			p := v.Pictures[0]
			return []any{v.RowKey, v.ColumnKey, v.Choice, p.Cells, p.RowTicks, p.Columns, p.Marks[len(p.Marks)-1]}
		}
		if diff := cmp.Diff(arranged(1), arranged(2)); diff != "" {
			t.Fatalf("seed %d: other out-of-sample results changed the page:\n%s", seed, diff)
		}
	}
}

func TestSearchMapCells(t *testing.T) {
	stopped := earned(900)
	stopped.Ended = 1
	cells := map[[2]int][]Result{
		{1, 1}: {earned(10), earned(500), earned(100)},
		{1, 2}: {{}, {}, earned(400)},
		{2, 1}: {stopped, stopped, stopped},
		{2, 2}: {earned(-30), stopped, earned(-10)},
	}
	f := searchOf(t, func(v []int, _ int) Result { return cells[[2]int{v[0], v[1]}][v[2]] },
		"a=2,1", "b=1,2", "c=0,1,2")
	v := f.view()
	var got []string
	for _, cell := range v.Pictures[0].Cells {
		got = append(got, cell.Class+" "+cell.Title)
	}
	want := []string{
		"gain5 1, 1: +100.00, the median of 3 from +10.00 to +500.00",
		"ended-early 1, 2: +900.00 (ended by a limit), the median of 3 from +900.00 (ended by a limit) " +
			"to +900.00 (ended by a limit)",
		"idle 2, 1: 0.00 (no trade), the median of 3 from 0.00 (no trade) to +400.00",
		"loss2 2, 2: -30.00, the median of 3 from +900.00 (ended by a limit) to -10.00",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("cells (-want +got):\n%s", diff)
	}
	page := pageOf(t, f)
	for _, want := range []string{"the others vary: c.", "no good result in sample (ended by a limit)"} {
		if !strings.Contains(page, want) {
			t.Errorf("want %q on the page", want)
		}
	}
}

func TestSearchOutputsMarkAChoiceOutsideTheBestRows(t *testing.T) {
	f := searchOf(t, func(v []int, part int) Result {
		if part == 0 {
			return earned(100 * v[0])
		}
		return earned(-v[0])
	}, "risk.stopLossBps=1..30/1")
	var table strings.Builder
	if err := f.Print(&table); err != nil {
		t.Fatal(err)
	}
	row := regexp.MustCompile(`\n +30 +30 +-60.00 .* \+3,000.00  <- chosen for folds 1, 2\nand 19 more;`)
	if !row.MatchString(table.String()) {
		t.Errorf("want a row like %s, got\n%s", row, table.String())
	}
	v := f.view()
	chosen := resultRow{
		Heading: "Row 30, chosen for folds 1, 2", Values: []string{"stopLossBps=30"}, IsChosen: true,
		InSample: resultCell{"+3,000.00", "1 trade"}, OutOfSample: resultCell{"-60.00", "2 trades"},
	}
	if diff := cmp.Diff(chosen, v.Top[len(v.Top)-1]); diff != "" {
		t.Errorf("the last row (-want +got):\n%s", diff)
	}
	got := []any{v.Folds[1].InSample, v.Folds[1].OutOfSample, len(v.Neighbors), v.Neighbors[1].Values}
	want := []any{
		resultCell{"+2,970.00", "2 trades"}, resultCell{"-30.00", "1 trade"},
		2, []string{"stopLossBps=29 in place of 30"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the second fold and the neighbors (-want +got):\n%s", diff)
	}
}

func TestSearchMapMergesTheValuesOfALongAxis(t *testing.T) {
	v := searchOf(t, func(v []int, _ int) Result { return earned(v[0]) }, "a=1..250/1").view()
	p := v.Pictures[0]
	got := []any{len(p.Cells), p.Cells[0].Title, p.Cells[83].Title, v.CellMeaning[0]}
	want := []any{
		84, "1 to 3: +2.00, the median of 3 from +1.00 to +3.00", "250: +250.00",
		"a has 250 values, so a cell covers up to 3 neighboring values.",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestSearchPageKeepsTextAsTextAndLinksToNothing(t *testing.T) {
	const text = "<b id=user>"
	f := searchOf(t, func([]int, int) Result { return earned(1) }, text[:2]+">=x,"+text, "b=1,<i>")
	f.Markets = []SearchedMarket{{Name: text, Settings: []Setting{{text, text}}}}
	f.Where = []string{text}
	f.Notes = []string{"a note " + text}
	f.Warnings = []Warning{{Code: "jump", Message: "a warning " + text}}
	f.Tried[0].ProbeWarning = "a probe " + text
	f.Tried[1].Probed = new(false)
	page := pageOf(t, f)
	if found := regexp.MustCompile(`<b id|<i>|<script|href|src=|@import|url\([^#]`).FindString(page); found != "" {
		t.Errorf("want no markup of the user's, no script and no link, got %q", found)
	}
	for _, want := range []string{"a note &lt;b", "a warning &lt;b", "a probe &lt;b", "#2 is &lt;b", "did not probe"} {
		if !strings.Contains(page, want) {
			t.Errorf("want %q on the page", want)
		}
	}
}

func TestSearchMapLabels(t *testing.T) {
	for v, want := range map[float64]string{
		0: "0", 0.004: "0.004", 0.4412: "0.44", -26.82: "-26.8", 999.4: "999", 999.6: "1k", 1311.01: "1.31k",
		-2.5e6: "-2.5M",
	} {
		if got := threeDigits(v); got != want {
			t.Errorf("threeDigits(%v): want %s, got %s", v, want, got)
		}
	}
	for values, want := range map[string]string{
		"10 -5 9.5": "[-5 9.5 10]", "1d 4h 30m": "[30m 4h 1d]", "b 1 a": "[b 1 a]",
	} {
		got := strings.Fields(values)
		sortQuantities(got)
		if fmt.Sprint(got) != want {
			t.Errorf("sortQuantities(%s): want %s, got %s", values, want, got)
		}
	}
	got := shortKeys([]string{"risk.stopLossBps", "strategy.program.env[A.B].value", "a.bps", "b.bps"})
	if diff := cmp.Diff([]string{"stopLossBps", "env[A.B].value", "a.bps", "b.bps"}, got); diff != "" {
		t.Errorf("shortKeys (-want +got):\n%s", diff)
	}
}

func BenchmarkSearchPage(b *testing.B) {
	f := searchOf(b, func(v []int, _ int) Result { return earned(v[0]*v[1] - 2000) }, "a=1..100/1", "b=1..100/1")
	for b.Loop() {
		if err := f.WriteHTML(io.Discard); err != nil {
			b.Fatal(err)
		}
	}
}
