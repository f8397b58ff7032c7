package exchange

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// row is a candle's time, open, high, low, close and volume, as the exchange wrote them.
type row [6]json.Number

// api describes an exchange's endpoint for candles.
type api struct {
	// page is the most candles that one request asks for.
	page int64
	// onlyLatest is true if the exchange serves nothing but its latest page.
	onlyLatest bool
	// unitMS is the unit of a row's time.
	unitMS int64
	// path returns the request for the candles that open from one Unix time in milliseconds to
	// another, inclusive. The response may have others too.
	path func(symbol string, step, from, to int64) string
	rows func(body []byte) ([]row, error)
}

var apis = map[string]api{
	"Binance": {
		page:   1000,
		unitMS: 1,
		rows:   arrays(0, 1, 2, 3, 4, 5),
		path: func(symbol string, step, from, to int64) string {
			return fmt.Sprintf("/api/v3/klines?symbol=%s&interval=%s&startTime=%d&endTime=%d&limit=1000",
				symbol, intervalName(step), from, to)
		},
	},
	// Bitstamp ignores start if there is an end, and counts limit back from that.
	"Bitstamp": {page: 1000, unitMS: 1000, rows: bitstampRows, path: func(symbol string, step, from, to int64) string {
		return fmt.Sprintf("/api/v2/ohlc/%s/?step=%d&end=%d&limit=%d",
			symbol, step/1000, to/1000, max(to/step-(from-1)/step, 1))
	}},
	// Coinbase rejects a range of more than 300 candles, and counts both of its ends.
	"Coinbase": {
		page:   299,
		unitMS: 1000,
		rows:   arrays(0, 3, 2, 1, 4, 5),
		path: func(symbol string, step, from, to int64) string {
			return fmt.Sprintf("/products/%s/candles?granularity=%d&start=%s&end=%s",
				symbol, step/1000, timestamp(from), timestamp(to))
		},
	},
	"Kraken": {
		page:       720,
		onlyLatest: true,
		unitMS:     1000,
		rows:       krakenRows,
		path: func(symbol string, step, from, _ int64) string {
			return fmt.Sprintf("/0/public/OHLC?pair=%s&interval=%d&since=%d", symbol, step/60_000, (from-step)/1000)
		},
	},
}

// intervalName returns an interval in milliseconds as 5m, 4h or 1d.
func intervalName(step int64) string {
	switch minutes := step / 60_000; {
	case minutes%(24*60) == 0:
		return fmt.Sprint(minutes/(24*60), "d")
	case minutes%60 == 0:
		return fmt.Sprint(minutes/60, "h")
	default:
		return fmt.Sprint(minutes, "m")
	}
}

func timestamp(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }

var errShape = errors.New("expected a list of candles, found something else")

// arrays returns a decoder for a list of arrays, given the index of each field of a row.
func arrays(columns ...int) func([]byte) ([]row, error) {
	return func(body []byte) ([]row, error) {
		var list [][]json.Number
		if json.Unmarshal(body, &list) != nil || list == nil {
			return nil, errShape
		}
		rows := make([]row, len(list))
		for i, values := range list {
			for field, column := range columns {
				if column >= len(values) {
					return nil, errShape
				}
				rows[i][field] = values[column]
			}
		}
		return rows, nil
	}
}

func bitstampRows(body []byte) (rows []row, _ error) {
	var response struct {
		Data struct {
			OHLC []struct{ Timestamp, Open, High, Low, Close, Volume json.Number }
		}
	}
	if json.Unmarshal(body, &response) != nil || response.Data.OHLC == nil {
		return nil, errShape
	}
	for _, c := range response.Data.OHLC {
		rows = append(rows, row{c.Timestamp, c.Open, c.High, c.Low, c.Close, c.Volume})
	}
	return rows, nil
}

// krakenRows decodes Kraken's response, whose result has two keys: "last", and Kraken's own name
// for the pair. Errors come with HTTP status 200.
func krakenRows(body []byte) ([]row, error) {
	var response struct {
		Error  []string
		Result map[string]json.RawMessage
	}
	if json.Unmarshal(body, &response) != nil {
		return nil, errShape
	}
	for _, text := range response.Error {
		if strings.HasPrefix(text, "E") { // a warning begins with W
			return nil, &remote.Failure{
				Code:    remote.Status,
				Detail:  fmt.Sprintf("%q", clip.Chars(text, 80)),
				Passing: strings.HasPrefix(text, "EService"),
			}
		}
	}
	if delete(response.Result, "last"); len(response.Result) == 1 {
		for _, list := range response.Result {
			return arrays(0, 1, 2, 3, 4, 6)(list) // 5 is the average price
		}
	}
	return nil, errShape
}

// amountForm bounds a number, so that it is cheap to expand and fits a record.
var amountForm = regexp.MustCompile(`^\d{1,20}(\.\d{1,30})?([eE][-+]?[0-2]?\d)?$`)

// decimal returns a number without an exponent or trailing zeros, rounded to the given places. It
// returns "" for a negative or absurd one.
func decimal(n json.Number, places int) string {
	if !amountForm.MatchString(string(n)) {
		return ""
	}
	exact, _ := new(big.Rat).SetString(string(n)) // the form is valid
	return strings.TrimSuffix(strings.TrimRight(exact.FloatString(places), "0"), ".")
}

// candle converts a row. As in a file, prices are rounded to nine decimals, and the high and low are
// widened to include the open and close.
func (r *row) candle(unitMS int64) (c candle.Candle, _ error) {
	at, err := r[0].Int64()
	if err != nil {
		return c, fmt.Errorf("expected a candle's time, found %.32q", r[0])
	}
	c.MS = at * unitMS
	for i, price := range []*fixed.Value{&c.Open, &c.High, &c.Low, &c.Close} {
		if *price, err = fixed.Parse(decimal(r[i+1], 9)); err != nil || *price <= 0 {
			return c, fmt.Errorf("the candle of %s: expected a price above 0, found %.32q", timestamp(c.MS), r[i+1])
		}
	}
	c.Volume = candle.Volume(decimal(r[5], 12))
	if c.Volume == "" {
		return c, fmt.Errorf("the candle of %s: expected a volume of at least 0, found %.32q", timestamp(c.MS), r[5])
	}
	c.High = max(c.High, c.Open, c.Close)
	c.Low = min(c.Low, c.Open, c.Close)
	return c, nil
}
