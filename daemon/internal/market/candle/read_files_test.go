package candle_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

const (
	trades  = "ts_ms,price,quantity,taker_side\n"
	candles = "ts_ms,open,high,low,close,volume\n"
	dated   = "Date,Open,High,Low,Close,Volume\n"
)

func read(text string) (*candle.Series, error) {
	return candle.Read("x.csv", strings.NewReader(text), time.Minute)
}

func sample(t testing.TB, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func zipped(texts ...string) string {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for i, text := range texts {
		f, _ := w.Create(fmt.Sprintf("%d.csv", i))
		f.Write([]byte(text))
	}
	w.Close()
	return b.String()
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()
	return b.String()
}

func utf16(ascii string) string {
	return "\xff\xfe" + strings.Join(strings.Split(ascii, ""), "\x00") + "\x00"
}

func wantNote(t *testing.T, s *candle.Series, want string) {
	t.Helper()
	if got := strings.Join(s.Notes, "\n"); !strings.Contains(got, want) {
		t.Errorf("want a note %q, got\n%s", want, got)
	}
}

func TestSamplesHaveTheSameCandles(t *testing.T) {
	rows := func(step time.Duration) (all []string) {
		for i, line := range strings.Fields(sample(t, "expected-hourly.csv"))[1:] {
			_, values, _ := strings.Cut(line, ",")
			all = append(all, fmt.Sprintf("{%d %s}",
				1735776000000+int64(i)*step.Milliseconds(), strings.ReplaceAll(values, ",", " ")))
		}
		return all
	}
	check := func(name, text, note string, interval time.Duration) {
		t.Run(name, func(t *testing.T) {
			s, err := read(text)
			if err != nil {
				t.Fatal(err)
			}
			got := fmt.Sprint(s.Candles)
			want := fmt.Sprint(rows(interval))
			if got != want || s.Interval != interval {
				t.Errorf("want %s of %v\ngot  %s of %v", want, interval, got, s.Interval)
			}
			wantNote(t, s, note)
		})
	}
	for name, note := range map[string]string{
		"expected-hourly.csv":    "the interval is 1h",
		"binance-ms.csv":         "without a header",
		"binance-us.csv":         "Unix microseconds",
		"binance-futures.csv":    `time is "open_time"`,
		"kraken-ohlcvt.csv":      "Unix seconds",
		"pandas-index.csv":       "read as UTC",
		"tradingview.csv":        "converted to UTC",
		"cryptodatadownload.csv": "the newest row came first",
		"metatrader5.csv":        `volume is "<TICKVOL>"`,
		"freqtrade.json":         "JSON",
		"duplicate-row.csv":      "repeated rows skipped: 1 (first at x.csv:",
		"seconds-as-ms.csv":      "Unix seconds",
	} {
		text := sample(t, name)
		check(name, text, note, time.Hour)
		check(name+" as gzip", gzipped(text), note, time.Hour)
		check(name+" as zip", zipped(text), "", time.Hour)
		check(name+" as UTF-16", utf16(text), note, time.Hour)
		check(name+" from Windows", "\ufeff"+strings.ReplaceAll(text, "\n", "\r\n"), note, time.Hour)
	}
	check("yahoo.csv", sample(t, "yahoo.csv"), "empty rows skipped: 1", 24*time.Hour)
	check("expected-daily.csv", sample(t, "expected-daily.csv"), "the interval is 1d", 24*time.Hour)
}

func TestSamplesKeepTheirRows(t *testing.T) {
	for _, c := range []struct {
		file string
		rows int
		note string
	}{
		{"volume-sum.csv", 6, "is 1h"}, {"volume-one.csv", 6, "is 1h"}, {"monthly.csv", 6, "is 1 month"},
		{"wick.csv", 6, "is 1h"}, {"weekend.csv", 8, "gaps, read as a closed market: 1"},
		{"night.csv", 8, "gaps, read as a closed market: 1"}, {"reentry.csv", 8, "is 1h"}, {"gap-up.csv", 6, "is 1h"},
	} {
		s, err := read(sample(t, c.file))
		if err != nil || len(s.Candles) != c.rows {
			t.Fatalf("%s: want %d candles, got %+v, %v", c.file, c.rows, s, err)
		}
		wantNote(t, s, c.note)
	}
}

// Each case has the first candle that it must yield, with the time in UTC.
func TestDialects(t *testing.T) {
	const second = "2024-01-03,1,1,1,1,1\n"
	for _, c := range []struct{ name, text, want, note string }{
		{"yfinance", "Price,Close,High,Low,Open,Volume\nTicker,A,A,A,A,A\nDate,,,,,\n2024-01-02,3,4,1,2,5\n" + second,
			"01-02 00:00 2 4 1 3 5", ""},
		{"yfinance by ticker", "Ticker,A,A,A,A,A\nPrice,Open,High,Low,Close,Volume\nDate,,,,,\n" +
			"2024-01-02,2,4,1,3,5\n" + second, "01-02 00:00 2 4 1 3 5", ""},
		{"pandas with a row number and a zone",
			",date,open,high,low,close\n0,2024-01-02 09:30:00-05:00,2,4,1,3\n1,2024-01-03,1,1,1,1\n",
			"01-02 14:30 2 4 1 3 0", "volume is none"},
		{"MetaTrader 4", "2024.01.02,09:00,2,4,1,3,5\n2024.01.02,10:00,2,4,1,3,5\n", "01-02 09:00 2 4 1 3 5", ""},
		{"HistData", "20240102 170000;2;4;1;3;0\n20240102 170100;2;4;1;3;0\n", "01-02 17:00 2 4 1 3 0", ""},
		{"decimal commas", "Date;Open;High;Low;Close;Volume\n12.01.2024;1.002,5;1.004;1.001;1.003;5,5\n" +
			"13.01.2024;999;999;999;999;1\n", "01-12 00:00 1002.5 1004 1001 1003 5.5", "decimal comma"},
		{"month first, with grouping", "Date,Price,Open,High,Low,Vol.\n" +
			"01/13/2024,999,999,999,998,\n01/12/2024,\"1,003.5\",\"1,002\",\"$1,004\",999,1.5K\n",
			"01-12 00:00 1002 1004 999 1003.5 1500", "missing volumes read as 0: 1"},
		{"a named month, afternoon", dated + "\"Jan 2, 2024 1:05 PM\",2,4,1,3,5\n" + second,
			"01-02 13:05 2 4 1 3 5", ""},
		{"JSON objects",
			`[{"date":"2024-01-02T00:00:00.000Z","open":2,"high":4,"low":1,"close":"3"},{"date":1704240000,"open":2,"high":4,"low":1,"close":3}]`,
			"01-02 00:00 2 4 1 3 0", "JSON"},
		{"Kraken's API", "1704153600,2,4,1,3,2.5,50,7\n1704153660,2,4,1,3,2.5,50,7\n", "01-02 00:00 2 4 1 3 50",
			"volume is column 7"},
		{"Kraken's trades", "1704153601,2,9000000000\n1704153601,4,9000000000\n" +
			"1704153602.5,1,0.25\n1704153659,3,0.25\n1704153660,9,1\n",
			"01-02 00:00 2 4 1 3 18000000000.5", "5 trades aggregated into 2 candles of 1m"},
		{"freqtrade's trades", `[[1704153601000,"77",null,"sell",2,5,10],[1704153661000,"78",null,"buy",3,1,3]]`,
			"01-02 00:00 2 2 2 2 5", "price is column 5"},
		{"ccxt's trades",
			`[{"info":{"a":1,"p":"2"},"timestamp":1704153601000,"price":2,"amount":5},{"timestamp":1704153661000,"price":3,"amount":1}]`,
			"01-02 00:00 2 2 2 2 5", "2 trades"},
		{"only an adjusted close", "Date,Open,High,Low,Adj Close,Volume\n2024-01-02,2,4,1,3,5\n" + second,
			"01-02 00:00 2 4 1 3 5", `close is "Adj Close"`},
		{"Coinbase with a header", "time,low,high,open,close,volume\n1704153600,1,4,2,3,5\n" + second,
			"01-02 00:00 2 4 1 3 5", ""},
		{"quote volume first", "Date,Symbol,Open,High,Low,Close,Volume USD,Volume BTC\n" +
			"2024-01-02 01-PM,BTCUSD,2,4,1,3,15,5\n2024-01-03,BTCUSD,1,1,1,1,1,1\n", "01-02 13:00 2 4 1 3 5", ""},
		{"close times", dated + "2024-01-02 23:59:59,2,4,1,3,5\n2024-01-03 23:59:59,1,1,1,1,1\n",
			"01-02 00:00 2 4 1 3 5", "close times"},
		{"Alpha Vantage", "date,1. open,2. high,3. low,4. close,5. volume\n2024-01-02,2,4,1,3,5\n" + second,
			"01-02 00:00 2 4 1 3 5", ""},
		{"closes alone", "date,close\n2024-01-02,3\n2024-01-03,4\n", "01-02 00:00 3 3 3 3 0", "see only closes"},
		{"float noise", dated + "2024-01-02,0.09799899999999999,1e-1,9.7e-2,0.098,1.5e+22\n" + second,
			"01-02 00:00 0.097999 0.1 0.097 0.098 15000000000000000000000", "rounded to nine decimals: 1"},
		{"open and close outside", dated + "2024-01-02,3.1,3,2,1.95,1\n" + second, "01-02 00:00 3.1 3.1 1.95 1.95 1",
			"widened to include open and close: 1 (first at x.csv:2)"},
		{"unsorted", dated + second + "2024-01-02,2,4,1,3,5\n2024-01-04,1,1,1,1,1\n", "01-02 00:00 2 4 1 3 5",
			"out of order sorted: 1"},
		{"before 1970", dated + "1962-01-02,0,1,1,1,1\n2024-01-02,2,4,1,3,5\n" + second, "01-02 00:00 2 4 1 3 5",
			"before 1970 skipped: 1"},
		{"concatenated", dated + "2024-01-02,2,4,1,3,5\n" + dated + second, "01-02 00:00 2 4 1 3 5",
			"repeated headers skipped: 1"},
		{"off the grid", candles + "0,1,1,1,1,1\n60,1,1,1,1,1\n130,1,1,1,1,1\n", "01-01 00:00 1 1 1 1 1",
			"the interval is 60ms"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := read(c.text)
			if err != nil {
				t.Fatal(err)
			}
			k := s.Candles[0]
			got := fmt.Sprintln(time.UnixMilli(k.MS).UTC().Format("01-02 15:04"), k.Open, k.High, k.Low,
				k.Close, k.Volume)
			if got != c.want+"\n" {
				t.Errorf("want %s, got %s", c.want, got)
			}
			wantNote(t, s, c.note)
		})
	}
}

func TestRecordingKeepsItsTrades(t *testing.T) {
	s, err := read(trades + "5,2,3,buy\n5,4,9000000000,sell\n4,1,9000000000,buy\n6,,1,buy\n7,1,1,buy\n")
	want := "[{4 1 9000000000} {5 2 3} {5 4 9000000000} {7 1 1}]"
	if err != nil || fmt.Sprint(s.Trades) != want || s.Candles != nil {
		t.Fatalf("want %s, got %+v, %v", want, s, err)
	}
}

func TestBadFileIsRefusedWithItsLine(t *testing.T) {
	hourly := sample(t, "expected-hourly.csv")
	for _, c := range []struct{ name, text, want string }{
		{"nothing at all", "", "x.csv:1: expected a header such as"},
		{"an unknown header", "a,b,c,d,e\n2024-01-02,1,1,1,1\n", "x.csv:1: expected a header such as"},
		{"no time", "open,high,low,close\n1,1,1,1\n", "x.csv:1: expected a column with the candle's open time"},
		{"no low", "date,open,high,close\n2024-01-02,1,1,1\n", "x.csv:1: expected a column low"},
		{"a header alone", trades, "x.csv: expected at least one row below the header"},
		{"a field too few", trades + "1,2,3\n", "x.csv:2: expected 4 fields, found 3"},
		{"a field too many", trades + "1,2,3,buy\n1,2,3,buy,5\n", "x.csv:3: expected 4 fields, found 5"},
		{"a quote left open", trades + "\"1,2,3,buy\n", "x.csv:2: expected a line of CSV"},
		{"a number that is no time", trades + "1.5,2,3,buy\n", "x.csv:2: time: expected a Unix time or a date"},
		{"a day that does not exist", dated + "2024-02-30,1,1,1,1,1\n", "x.csv:2: time: expected"},
		{"an abbreviated zone", dated + "2024-02-03 10:00 IST,1,1,1,1,1\n", "x.csv:2: time: expected"},
		{"day or month", dated + "01/02/2024,1,1,1,1,1\n01/03/2024,1,1,1,1,1\n",
			`x.csv:2: "01/02/2024" may have the day or the month first`},
		{"both orders", dated + "13/02/2024,1,1,1,1,1\n02/14/2024,1,1,1,1,1\n", "x.csv:3: time: expected"},
		{"the year first", dated + "24/01/30,1,1,1,1,1\n24/01/31,1,1,1,1,1\n24/02/01,1,1,1,1,1\n",
			"x.csv:4: time: \"24/02/01\" is out of order"},
		{"decimals or thousands", dated + "2024-01-02,\"1,234\",\"1,234\",\"1,234\",\"1,234\",1\n",
			`x.csv:2: the comma in "1,234" may mark`},
		{"a price of 0", trades + "5,0,3,buy\n", `x.csv:2: price: expected a price above 0, found "0"`},
		{"a low of 0", candles + "5,1,1,0.0,1,1\n", `x.csv:2: low: expected a price above 0, found "0.0"`},
		{"a price that is 0 in our digits", trades + "5,0.0000000001,3,buy\n",
			"x.csv:2: price: expected a price that nine decimals can hold"},
		{"tiny prices", sample(t, "tiny-price.csv"), "x.csv:2: open: expected a price that nine decimals can hold"},
		{"a negative price", trades + "5,-1,3,buy\n", `x.csv:2: price: expected a price above 0, found "-1"`},
		{"a price out of range", trades + "5,99999999999,3,buy\n", "x.csv:2: price: expected a price below 9 billion"},
		{"a negative quantity", trades + "5,1,-3,buy\n",
			`x.csv:2: volume: expected an amount of at least 0, found "-3"`},
		{"a word for a volume", candles + "0,1,2,1,1,much\n",
			`x.csv:2: volume: expected an amount of at least 0, found "much"`},
		{"a side that is none", trades + "5,1,3,BUY\n", `x.csv:2: taker_side: expected buy or sell, found "BUY"`},
		{"two candles of one time", candles + "5,1,1,1,1,1\n5,1,2,1,1,1\n",
			"x.csv:3: the candle of 1970-01-01T00:00:00Z differs from the one at x.csv:2"},
		{"one candle alone", candles + "5,1,1,1,1,1\n", "x.csv: expected at least two candles"},
		{"a low above the high", candles + "0,1,1,2,1,1\n", "x.csv:2: low: expected at most the high of 1, found 2"},
		{"adjusted closes", dated + strings.Repeat("2024-01-02,5,6,4,2,1\n", 10),
			"x.csv:2: open or close is outside low to high in 10 of 10 rows"},
		{"Coinbase's order", "1704153600,1,4,2,3,5\n1704153660,1,4,3,2,5\n", "x.csv:1: the columns do not behave like"},
		{"two symbols", "date,symbol,close\n2024-01-02,A,1\n2024-01-03,B,1\n",
			`x.csv:3: expected one symbol, found "A" and "B"`},
		{"two tickers", "Price,Close,Close\nTicker,A,B\nDate,,\n2024-01-02,1,2\n",
			"x.csv:1: expected one column close, found several"},
		{"two intervals", zipped(hourly, sample(t, "expected-daily.csv")),
			"x.csv/1.csv: expected candles of 1h as in x.csv/0.csv, found 1d"},
		{"two kinds", zipped(hourly, "1804153601,2,1\n"), "x.csv/1.csv: expected candles as in"},
		{"overlapping trades", zipped("1704153601,2,1\n1704153605,2,1\n", "1704153603,2,1\n"),
			"x.csv/1.csv:1: the trades overlap"},
		{"a zip bomb", zipped(strings.Repeat("0", 4<<20)), "x.csv/0.csv: the archive expands to more than 200 times"},
		{"a gzip bomb", gzipped(strings.Repeat("0", 4<<20)), "x.csv: the archive expands to more than 200 times"},
		{"half an archive", gzipped(hourly)[:50], "x.csv: the archive is damaged"},
		{"half of JSON", "[[1704153600,1,1,1,1,1],[17", "x.csv: expected a complete JSON array"},
		{"binary", "BZh9\x00\x00", "x.csv: expected CSV or JSON"},
		{"Parquet", "PAR1\x00", "x.csv: Parquet is not supported; convert it with pandas and pyarrow:\n" +
			"  python3 -c 'import sys, pandas; pandas.read_parquet("},
		{"Feather", "ARROW1\x00", "x.csv: Feather is not supported"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := read(c.text)
			if !errors.As(err, new(*candle.FileError)) || !strings.HasPrefix(err.Error(), c.want) {
				t.Fatalf("want %s\ngot  %v", c.want, err)
			}
		})
	}
}

func TestSeveralFilesMakeOneSeries(t *testing.T) {
	dir := t.TempDir()
	put := func(name string, lines ...string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	put("BTCUSDT-1h-a.csv", strings.Fields(sample(t, "binance-us.csv"))[2:]...)
	put("BTCUSDT-1h-b.csv", strings.Fields(sample(t, "binance-ms.csv"))[:3]...)
	put("BTCUSDT-1h-b.csv.CHECKSUM", "abc")
	pattern := []string{filepath.Join(dir, "*")}
	want, _ := read(sample(t, "expected-hourly.csv"))
	got, err := candle.ReadFiles(pattern, 0)
	if err != nil || !slices.Equal(got.Candles, want.Candles) {
		t.Fatalf("want %v, got %+v, %v", want.Candles, got, err)
	}
	wantNote(t, got, "2 files joined\nrepeated rows skipped: 1")
	put("ETHUSDT-1h-c.csv", "1835776000000,1,1,1,1,1")
	if _, err := candle.ReadFiles(pattern, 0); err == nil ||
		!strings.Contains(err.Error(), "pass files of one symbol") {
		t.Errorf("want a second symbol refused, got %v", err)
	}
	if _, err := candle.ReadFiles([]string{filepath.Join(dir, "*.zip")}, 0); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("want a missing file, got %v", err)
	}
}

func FuzzRead(f *testing.F) {
	files, _ := os.ReadDir("testdata")
	for _, file := range files {
		if !file.IsDir() {
			f.Add(sample(f, file.Name()))
		}
	}
	f.Add("\ufeff" + trades + "5,1e3,3,sell\r\n")
	f.Add(daily(",Adj Close,Split", "150,153,147,150,4,100,1 100,100,100,100,0,, 100,102,98,100,5,100,3:2"))
	f.Add(zipped("1704153601,2,1\n1704153661,2,1\n"))
	f.Fuzz(func(t *testing.T, text string) {
		s, err := read(text)
		if err != nil {
			if !errors.As(err, new(*candle.FileError)) {
				t.Fatalf("%T: %v", err, err)
			}
			return
		}
		for i, c := range s.Candles {
			if c.MS < 0 || c.Low <= 0 || c.Low > min(c.Open, c.Close) || c.High < max(c.Open, c.Close) ||
				c.Volume.Clamped() < 0 || s.Interval <= 0 || i > 0 && c.MS <= s.Candles[i-1].MS {
				t.Fatalf("candle %d of %v: %+v", i, s.Interval, c)
			}
		}
		for i, trade := range s.Trades {
			if trade.MS < 0 || trade.Price <= 0 || i > 0 && trade.MS < s.Trades[i-1].MS {
				t.Fatalf("trade %d: %+v", i, trade)
			}
		}
	})
}

func BenchmarkRead(b *testing.B) {
	var text strings.Builder
	for i := range int64(40_000) {
		fmt.Fprintf(&text,
			"%d,42283.58000000,42298.62000000,42261.02000000,42298.61000000,35.92724000,0,1519031.69,1327,23.18,980394.71,0\n",
			1704067200000+60_000*i)
	}
	for b.Loop() {
		if _, err := read(text.String()); err != nil {
			b.Fatal(err)
		}
	}
}
