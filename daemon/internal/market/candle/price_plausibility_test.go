package candle_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// daily returns a file with the header "date,open,high,low,close,volume" and more, whose rows are
// separated by spaces and dated from 2024-01-01 on.
func daily(more, rows string) string {
	text := "date,open,high,low,close,volume" + more + "\n"
	for i, row := range strings.Fields(rows) {
		text += fmt.Sprintf("2024-01-%02d,%s\n", i+1, row)
	}
	return text
}

// Each case has the candles that it must yield, and its warnings as kind@day.
func TestOnlyPricesThatCouldBeTradedAreKept(t *testing.T) {
	const (
		before   = "150,153,147,150,4"
		after    = "100,102,98,100,5"
		wick     = "100,150,98,100,5 "
		adjusted = "100,102,98,100,6 " + after
	)
	calm := strings.Repeat("100,100,99,100,5 ", 20) + after
	for _, c := range []struct{ name, more, rows, want, warnings, note string }{
		{"Alpha Vantage", ",adjusted_close,split_coefficient", before + ",100,1 " + after + ",100,1.5", adjusted, "",
			"split of 1.5 for 1 on 2024-01-02"},
		{"Quandl", ",Split Ratio,Adj. Open,Adj. Close", before + ",1,90,90 " + after + ",1.5,90,90", adjusted,
			"", "1.5 for 1"},
		{"Tiingo, reverse", ",adjClose,splitFactor", "10,10.2,9.8,10,60,100,1 " + after + ",100,0.1", adjusted,
			"", "1 for 10"},
		{"old Yahoo", ",Adj Close", before + ",50 " + after + ",50", adjusted, "", "1.5 for 1"},
		{"old shares per new share", ",split", before + ", " + after + ",2/3", adjusted, "", "1.5 for 1"},
		{"two splits", ",split", "300,306,294,300,2,1 " + before + ",2 " + after + ",3:2",
			"100,102,98,100,6 " + adjusted, "", "2 for 1"},
		{"a running product", ",split", before + ",1.5 " + before + ",1.5 " + after + ",1",
			"100,102,98,100,6 " + adjusted, "", "1.5 for 1"},
		{"a stock dividend", ",adjClose,splitFactor", "105,105,105,105,20,100,1 105,105,105,105,1,105,1.05",
			"100,100,100,100,21 105,105,105,105,1", "", ""},
		{"a split on a closed day", ",split", before + ",1 150,150,150,150,0,1.5 " + after + ",1", adjusted, "",
			"closed market: 1"},
		{"yfinance has adjusted it", ",Stock Splits", after + ",0 " + after + ",4", after + " " + after, "",
			"already include: 1"},
		{"a dividend", ",Adj Close", after + ",98 " + after + ",100", after + " " + after, "",
			"dividends are left out: by the adjusted close they add 2.04 %"},
		{"only the adjusted close jumps", ",Adj Close", after + ",50 " + after + ",100", after + " " + after, "", ""},
		{"a fall that the columns call real", ",Adj Close", before + ",135 " + after + ",90",
			before + " " + after, "", ""},
		{"a split that no column states", "", before + " " + after, before + " " + after, "price jump@2", ""},
		{"a reverse split that no column states", "", after + " " + before, after + " " + before, "price jump@2", ""},
		{"a split stated a day early", ",split", after + ",1 " + after + ",2/3 " + before + ",1",
			after + " " + after + " " + before, "price jump@3", ""},
		{"5 for 4", "", "125,125,125,125,1 " + after, "125,125,125,125,1 " + after, "price jump@2", ""},
		{"a crash", "", after + " 100,100,9,10,9 10,11,1,1,9 1,1,1,1,9",
			after + " 100,100,9,10,9 10,11,1,1,9 1,1,1,1,9", "", ""},
		{"a closed market", "", after + " 100,100,100,100,0 " + after, after + " " + after, "",
			"closed market: 1 (first at 2024-01-02)"},
		{"a file without volumes", "", "1,1,1,1,0 1,1,1,1,0", "1,1,1,1,0 1,1,1,1,0", "", ""},
		{"a bad high", "", after + " 100,10100,98,100,5", after + " 100,100,98,100,5", "bad high@2", ""},
		{"a bad low", "", after + " 100,102,1,100,5", after + " 100,102,1,100,5", "spike@2", ""},
		{"a high that may be true", "", after + " 100,130,98,100,5", after + " 100,130,98,100,5", "spike@2", ""},
		{"a bad close", "", after + " 100,130,98,130,5 " + after, after + " 100,130,98,130,5 " + after, "spike@2", ""},
		{"two bad highs in a row", "", wick + wick + calm, wick + wick + calm, "spike@1 spike@2", ""},
		{"a bad open", "", after + " 25,102,25,100,5 " + after, after + " " + after, "bad open@2", ""},
		{"an open below the low", "", after + " 97,102,98,100,5", after + " 97,102,97,100,5", "outside range@2", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := read(daily(c.more, c.rows))
			if err != nil {
				t.Fatal(err)
			}
			var got, warnings []string
			for _, k := range s.Candles {
				got = append(got, fmt.Sprintf("%s,%s,%s,%s,%s", k.Open, k.High, k.Low, k.Close, k.Volume))
			}
			for _, d := range s.QualityWarnings {
				warnings = append(warnings, fmt.Sprint(d.Kind, "@", time.UnixMilli(d.MS).UTC().Day()))
			}
			if strings.Join(got, " ") != c.want || strings.Join(warnings, " ") != c.warnings {
				t.Errorf("want %s with warnings %q\ngot  %s with warnings %q", c.want, c.warnings, got, warnings)
			}
			wantNote(t, s, c.note)
		})
	}
}

// rising returns 24 rows of a market that rises by 1 in each. The format gets the row's number from
// 1, and its open, high, low and close.
func rising(format string) (text string) {
	for i := range 24 {
		text += fmt.Sprintf(format+"\n", i+1, 100+i, 102+i, 99+i, 101+i)
	}
	return text
}

func TestFileIsRefusedIfAnotherReadingFitsBetter(t *testing.T) {
	right := rising("2024-01-%02d,%d,%d,%d,%d,7")
	if _, err := read(right); err != nil {
		t.Fatal(err)
	}
	const stock = "date,close\n2024-01-04,700\n2024-01-05,700\n2024-01-08,101\n2024-01-09,101\n2024-01-10,101\n" +
		"2024-01-11,101\n"
	if _, err := read(stock + "2024-01-14,101\n"); err != nil {
		t.Errorf("want the jump accepted in a market that trades on Sundays, got %v", err)
	}
	for _, c := range []struct{ name, text, want string }{
		{"a stock's split that no column states", stock, "at 2024-01-08, like a split of 7 for 1"},
		{"close before open", rising("2024-01-%02[1]d,%[5]d,%[3]d,%[4]d,%[2]d,7"), "open and close are swapped"},
		{"an adjusted close as volume", rising("2024-01-%02d,%d,%d,%d,%d,%[5]d.5,7"), "behaves like a price"},
		{"date and hour as Unix time", rising("202401%02d09,%d,%d,%d,%d,7"),
			"2024010109 read better as a date and hour"},
		{"day and month swapped", strings.NewReplacer("-01-02", "-02-01", "-01-03", "-03-01").Replace(right),
			"day and month are swapped"},
		{"points that group thousands", "date,close\n2024-01-02,998\n2024-01-03,1.002\n",
			"check for thousands separators"},
		{"an open far below the low", daily("", "100,101,99,100,5 25,101,99,100,5"),
			"x.csv:3: expected open and close within 5 %"},
		{"a split within a candle", daily(",Adj Close", "200,200,200,200,1,100 200,202,99,100,1,100"),
			"falls within the candle of 2024-01-02"},
		{"a split that is no number", daily(",split", "1,1,1,1,1,yes"), "x.csv:2: split: expected a ratio"},
	} {
		if _, err := read(c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want %q, got %v", c.name, c.want, err)
		}
	}
}
