package stream

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

const snapshot = `{"type":"snapshot","product_id":"ETH-USD","bids":[["9","1"],["8","1"]],"asks":[["11","1"],["12","1"]]}`

func book(bid, ask string) message {
	return message{hasPrice: true, bid: fixed.MustParse(bid), ask: fixed.MustParse(ask)}
}

// examples are parsed on a connection that has had snapshot, if it is to Coinbase.
var examples = []struct {
	exchange, text string
	want           message
	failure        *remote.Failure
}{
	{"kraken", `{"channel":"ticker","type":"snapshot","data":[{"symbol":"ETH/USD","bid":1.2e-5,"ask":2,"timestamp":"2020-01-01T00:00:00Z"}]}`,
		book("0.000012", "2"), nil},
	{"kraken", `{"channel":"ticker","type":"update","data":[{"symbol":"BTC/USD","bid":1,"ask":2}]}`, message{},
		errOtherMarket},
	{"kraken", `{"channel":"ticker","type":"update","data":[{"symbol":"ETH/USD","bid":"x","ask":2}]}`,
		message{}, errMalformed},
	{"kraken", `{"method":"subscribe","success":false,"error":"no such pair"}`, message{}, errRejected},
	{"kraken", `{"channel":"status","data":[{"system":"cancel_only"}]}`, message{}, nil},
	{"kraken", `{"channel":"status","data":[{"system":"maintenance"}]}`, message{}, errMaintenance},
	{"binance", `{"s":"ETHUSD","b":"1","B":"70","a":"2","A":"80"}`, book("1", "2"), nil},
	{"binance", `{"s":"BTCUSD","b":"1","a":"2"}`, message{}, errOtherMarket},
	{"binance", `{"e":"kline","E":1700000000123,"s":"ETHUSD","k":{}}`, message{timeMS: 1700000000123}, nil},
	{"binance", `{"error":{"code":2,"msg":"no"},"id":1}`, message{}, errRejected},
	{"binance", `{"e":"new","s":"ETHUSD","b":[]}`, message{}, nil},
	{"binance", `{"code":0,"msg":"no"}`, message{}, errRejected},
	{"coinbase", `{"type":"l2update","product_id":"ETH-USD","changes":[["buy","9.0","0"],["sell","11","0.00"]]}`,
		book("8", "12"), nil},
	{"coinbase", `{"type":"l2update","product_id":"ETH-USD","changes":[["buy","9.5","10"],["sell","10","0.01"]]}`,
		book("9.5", "10"), nil},
	{"coinbase", `{"type":"l2update","product_id":"ETH-USD","changes":[["sell","99999999999","1"]]}`,
		book("9", "11"), nil},
	{"coinbase", `{"type":"l2update","product_id":"ETH-USD","changes":[["buy","9.0000000001","0"]]}`,
		message{}, errMalformed},
	{"coinbase", `{"type":"l2update","product_id":"ETH-USD","changes":[["buy","9"]]}`, message{}, errMalformed},
	{"coinbase", `{"type":"heartbeat","product_id":"BTC-USD","time":"2020-01-01T00:00:00Z"}`, message{},
		errOtherMarket},
	{"coinbase", `{"type":"error","message":"no"}`, message{}, errRejected},
	{"coinbase", `{"type":"new","changes":7}`, message{}, nil},
	{"bitstamp", `{"event":"data","channel":"order_book_btcusd","data":{"microtimestamp":"1700000000123456"}}`,
		message{}, errOtherMarket},
	{"bitstamp", `{"event":"data","channel":"order_book_ethusd","data":{"bids":[["1"]],"asks":[["2"]]}}`,
		message{}, errMalformed},
	{"bitstamp", `{"event":"bts:heartbeat","channel":"","data":{}}`, message{}, nil},
	{"bitstamp", `{"event":"bts:error","channel":"","data":{}}`, message{}, errRejected},
}

func parser(exchange string) func([]byte) (message, *remote.Failure) {
	parse := protocols[exchange]("ETH", "USD").parse
	if exchange == "coinbase" {
		_, _ = parse([]byte(snapshot)) // the examples show that it was read
	}
	return parse
}

func TestMessages(t *testing.T) {
	for _, c := range examples {
		if m, failure := parser(c.exchange)([]byte(c.text)); m != c.want || failure != c.failure {
			t.Errorf("%s: expected %+v and %v, found %+v and %v", c.text, c.want, c.failure, m, failure)
		}
	}
}

// A value of two bytes would be decoded into 8 as a level, and into 48 as a change.
func TestMessageOfTinyValuesIsNotDecoded(t *testing.T) {
	for member, values := range map[string]int{"bids": maxSnapshotBytes/2 - 100, "changes": 2*maxLevels - 100} {
		data := []byte(`{"type":"l2update","product_id":"ETH-USD","` + member + `":[` +
			strings.Repeat("0,", values) + `0]}`)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, failure := parser("coinbase")(data)
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; failure == nil || used > maxSnapshotBytes {
			t.Errorf("%s: expected a failure within %d bytes, found %v after %d",
				member, maxSnapshotBytes, failure, used)
		}
	}
}

// FuzzParsers checks that no message yields an unusable quote, or a failure with the server's text.
func FuzzParsers(f *testing.F) {
	for _, c := range examples {
		f.Add([]byte(c.text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for exchange := range protocols {
			m, failure := parser(exchange)(data)
			if !slices.Contains([]*remote.Failure{
				nil, errMalformed, errRejected, errOtherMarket, errMaintenance, errTooDeep,
			}, failure) {
				t.Fatalf("%s: expected a fixed failure, found %v", exchange, failure)
			}
			var top top
			if top.apply(m) && (top.bid <= 0 || top.ask < top.bid) {
				t.Fatalf("%s: expected a usable price, found %+v", exchange, top)
			}
		}
	})
}

func BenchmarkBitstampsBook(b *testing.B) {
	levels := strings.Repeat(`["2000.01","1.50000000"],`, 99) + `["2000.01","1.50000000"]`
	data := []byte(`{"data":{"timestamp":"1700000000","microtimestamp":"1700000000123456","bids":[` + levels +
		`],"asks":[` + levels + `]},"channel":"order_book_ethusd","event":"data"}`)
	parse := parser("bitstamp")
	for b.Loop() {
		if m, failure := parse(data); !m.hasPrice {
			b.Fatal(failure)
		}
	}
}
