package candletest

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// Exchange is an http.Handler for the candle endpoints of all four exchanges.
type Exchange struct {
	// Now is the exchange's clock. The candle that contains it is still forming, and is served too.
	Now func() time.Time
	// At returns the candle that opens at a Unix time in milliseconds, or false if there is no row.
	At func(ms int64) (candle.Candle, bool)
}

// Flat returns the candles of a market whose price never moves.
func Flat(price fixed.Value) func(ms int64) (candle.Candle, bool) {
	return func(ms int64) (candle.Candle, bool) {
		return candle.Candle{MS: ms, Open: price, High: price, Low: price, Close: price}, true
	}
}

// Wave is a market for Exchange.At whose price rises and falls every 24 minutes. No two of a
// candle's prices are equal.
func Wave(ms int64) (candle.Candle, bool) {
	price := func(minute int64) fixed.Value {
		phase := minute % 24
		return 100*fixed.One + fixed.Value(min(phase, 24-phase))*fixed.One/10
	}
	minute := ms / 60_000
	first := price(minute)
	last := price(minute + 1)
	return candle.Candle{
		MS: ms, Open: first, High: max(first, last) + fixed.One/100, Low: min(first, last) - fixed.One/100, Close: last,
		Volume: candle.Volume(fmt.Sprint(15_000_000_000+minute%24, ".5")),
	}, true
}

// ServeHTTP selects the exchange by the request's path.
func (e *Exchange) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	now := e.Now().UnixMilli()
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(query.Get(name), 10, 64)
		return n
	}
	// rows formats time, open, high, low, close and volume of the candles in a range.
	rows := func(format string, unit, step, from, to int64) (all []string) {
		for ms := (from + step - 1) / step * step; ms <= min(to, now); ms += step {
			if c, ok := e.At(ms); ok {
				all = append(all, fmt.Sprintf(format, ms/unit, c.Open, c.High, c.Low, c.Close, c.Volume))
			}
		}
		return all
	}
	switch path := r.URL.Path; {
	case path == "/api/v3/klines" && number("limit") <= 1000:
		step, _ := time.ParseDuration(strings.Replace(query.Get("interval"), "1d", "24h", 1))
		all := rows(`[%d,"%s","%s","%s","%s","%s",0,"7",7,"7","7","0"]`, 1, step.Milliseconds(), number("startTime"),
			number("endTime"))
		fmt.Fprintf(w, "[%s]", strings.Join(all[:min(len(all), int(number("limit")))], ","))
	case strings.HasPrefix(path, "/api/v2/ohlc/") && number("limit") <= 1000:
		step := 1000 * number("step")
		end := 1000 * number("end")
		all := rows(`{"timestamp":"%d","open":"%s","high":"%s","low":"%s","close":"%s","volume":"%s"}`, 1000, step,
			end-number("limit")*step+1, end)
		fmt.Fprintf(w, `{"data":{"ohlc":[%s],"pair":"ETH/USD"}}`, strings.Join(all, ","))
	case strings.HasSuffix(path, "/candles"):
		start, _ := time.Parse(time.RFC3339, query.Get("start"))
		end, _ := time.Parse(time.RFC3339, query.Get("end"))
		step := 1000 * number("granularity")
		if end.Sub(start).Milliseconds() >= 300*step {
			http.Error(w, `{"message":"too many candles"}`, http.StatusBadRequest)
			return
		}
		// One precedes start.
		all := rows("[%[1]d,%[4]s,%[3]s,%[2]s,%[5]s,%[6]s]", 1000, step, start.UnixMilli()-step, end.UnixMilli())
		slices.Reverse(all)
		fmt.Fprintf(w, "[%s]", strings.Join(all, ","))
	case path == "/0/public/OHLC":
		step := 60_000 * number("interval")
		all := rows(`[%d,"%s","%s","%s","%s","7","%s",7]`, 1000, step, max(1000*number("since"), now-720*step)+1, now)
		fmt.Fprintf(w, `{"error":[],"result":{"XETHZUSD":[%s],"last":%d}}`, strings.Join(all, ","),
			(now/step-1)*step/1000)
	default:
		http.NotFound(w, r)
	}
}
