package candle_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// Each case has the candles that it must yield, as day=close.
func TestDecidableFilesLoad(t *testing.T) {
	const want = "2024-01-13=1.234 2024-01-14=1.235"
	for name, text := range map[string]string{
		"FRED":                 "observation_date,DEXUSEU\n2024-01-12,.\n2024-01-13,1.234\n2024-01-14,1.235\n",
		"one value, no header": "2024-01-12 00:00:00,0.0\n2024-01-13 00:00:00,1.234\n2024-01-14 00:00:00,1.235\n",
		"Etherscan": `"Date(UTC)","UnixTimeStamp","Value"` + "\n" + `"1/12/2024","1705017600","0.00"` + "\n" +
			`"1/13/2024","1705104000","1.234"` + "\n" + `"1/14/2024","1705190400","1.235"`,
		"MetaTrader's three decimals": "<DATE>\t<CLOSE>\n2024.01.13\t1.234\n2024.01.14\t1.235\n",
		"a volume decides the point":  "date;close;volume\n2024-01-13;1.234;5\n2024-01-14;1.235;5.5\n",
		"a year of two digits":        "date,close\n13/01/24,1.234\n14/01/24,1.235\n",
		"lines that end in CR":        "date,close\r2024-01-13,1.234\r2024-01-14,1.235\r",
		"spaces before quotes":        "date, close\n2024-01-13, \"1.234\"\n2024-01-14, \"1.235\"\n",
		"JSON with escapes":           `[["01\/13\/2024", 1.234], ["01\/14\/2024", "1.235"]]`,
		"a late quotation mark": "date,close\n" + strings.Repeat("\n", 200_000) +
			"2024-01-13,\"1,234\"\n2024-01-14,\"1,2350\"\n",
	} {
		s, err := read(text)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var got []string
		for _, c := range s.Candles {
			got = append(got, fmt.Sprintf("%s=%s", time.UnixMilli(c.MS).UTC().Format(time.DateOnly), c.Close))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: want %s, got %s", name, want, got)
		}
	}
}

func TestThousandsSeparatorsOfSpreadsheets(t *testing.T) {
	for price, want := range map[string]string{
		"42 000,5": "42000.5", "42\u00a0000,125": "42000.125", "1\u202f042\u202f000": "1042000",
		"42'000.5": "42000.5", "42’000.125": "42000.125", "42 000.5": "42000.5",
		"42 00,5": "refused", "4200 000": "refused", "1,042 000.5": "refused",
	} {
		got := "refused"
		if s, err := read("date;close\n2024-01-13;" + price + "\n2024-01-14;" + price); err == nil {
			got = s.Candles[0].Close.String()
		}
		if got != want {
			t.Errorf("%q: want %s, got %s", price, want, got)
		}
	}
}

func TestAmbiguousFileIsRefusedWithItsCause(t *testing.T) {
	const (
		point     = `x.csv:2: the point in "42.000" may mark decimals or thousands`
		yearFirst = "may have the year or the day first"
		rounded   = "a spreadsheet has rounded the Unix times"
	)
	for _, c := range []struct{ name, text, want string }{
		{"points between semicolons", "date;close\n2024-01-02;42.000\n2024-01-03;42.452\n", point},
		{"points between tabs", "date\tclose\n2024-01-02\t42.000\n2024-01-03\t42.452\n", point},
		{"the year first, by day", "date,close\n24/01/01,1\n24/01/02,1\n", yearFirst},
		{"the year first, by month", "date,close\n24/01/01,1\n24/02/01,1\n24/03/01,1\n", yearFirst},
		{"the year first, in one day", "date,close\n24/01/01 22:00,1\n24/01/01 23:00,1\n", yearFirst},
		{"the year before a named month", "date,close\n24-Jan-01,1\n24-Jan-02,1\n", yearFirst},
		{"rounded milliseconds", "time,close\n1.70407E+12,1\n1.70408E+12,1\n", rounded},
		{"rounded, with a decimal comma", "time;close\n1,70407E+12;1\n1,70408E+12;1\n", rounded},
		{"rounded seconds of trades", "1.7E+09,1,1\n1.7E+09,2,1\n", rounded},
		{"rounded and saved again", rising("1704%02d0000000,%d,%d,%d,%d,7"), rounded},
		{"only a volume", "date,volume\n2024-01-02,1\n2024-01-03,1\n", "expected a header such as"},
		{"two unknown values", "date,A,B\n2024-01-02,1,2\n2024-01-03,1,2\n", "expected a header such as"},
		{"UTF-16 without a mark", utf16(dated)[2:], "UTF-16 without a byte order mark"},
		{"an endless row", dated + `"` + strings.Repeat("2024-01-02,1\n", 100_000), "rows of at most 1 MiB"},
	} {
		if _, err := read(c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want %q, got %v", c.name, c.want, err)
		}
	}
}

func TestTradesMakeTheSameCandlesInAnyOrder(t *testing.T) {
	// The first two trades, and the last two, share a millisecond.
	lines := []string{
		"1704153601,2,1", "1704153601,3,0.5", "1704153610,4,90000000000", "1704153620,1.9,9000000000",
		"1704153630,3,9000000000", "1704153640,3,9000000000", "1704153661,3,1", "1704153662,4,1", "1704153662,5,1",
	}
	const want = "[{1704153600000 2 4 1.9 3 117000000001.5} {1704153660000 3 5 3 5 3}]"
	text := func(lines []string) string { return strings.Join(lines, "\n") }
	reversed := slices.Clone(lines)
	slices.Reverse(reversed)
	shuffled := slices.Clone(lines)
	middle := shuffled[2:7]
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(middle), func(i, j int) { middle[i], middle[j] = middle[j], middle[i] })
	for name, file := range map[string]string{
		"sorted": text(lines), "newest first": text(reversed), "shuffled": text(shuffled),
		"in two files": zipped(text(reversed[:5]), text(lines[:4])),
	} {
		if s, err := read(file); err != nil || fmt.Sprint(s.Candles) != want {
			t.Errorf("%s: want %s, got %+v, %v", name, want, s, err)
		}
	}
}

func TestLargeFilesAreRefusedByTheirSize(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a.csv", "b.csv"} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Truncate(path, 600<<20); err != nil {
			t.Fatal(err)
		}
	}
	// Had the first file been read, its zeros would have been refused as binary data.
	const want = "b.csv: price files may have at most 1 GiB together"
	if _, err := candle.ReadFiles([]string{filepath.Join(dir, "*")}, 0); err == nil ||
		!strings.Contains(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}
