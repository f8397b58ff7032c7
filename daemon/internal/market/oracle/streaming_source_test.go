package oracle

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
)

var streamingExchanges = []string{"Kraken", "Binance", "Coinbase", "Bitstamp"}

// pipes is a net.Listener in memory.
type pipes chan net.Conn

func (p pipes) Close() error   { return nil }
func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }

func (p pipes) Accept() (net.Conn, error) {
	if conn, open := <-p; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

// feed is an entry of oracle.exchanges and its simulated exchange.
type feed struct {
	*streamtest.Server
	t        *testing.T
	source   Streamer
	clockOff time.Duration // our clock less the exchange's
	notified atomic.Int64
	switches []string
}

// withFeed runs test in virtual time. The source has not been polled yet.
func withFeed(t *testing.T, exchange, maxAge string, test func(f *feed)) {
	t.Helper()
	spec := fmt.Sprintf("market: ETH/USD\neconomics: {tradeQuantity: '1'}\noracle: {exchanges: [%s], maxAge: %s}",
		exchange, maxAge)
	c := configtest.New(t, config.Machine{}, spec).Oracle.Sources[0]
	c.HTTP.URL = strings.Replace(c.HTTP.URL, "https:", "http:", 1)
	c.Stream.URL = strings.Replace(c.Stream.URL, "wss:", "ws:", 1)
	synctest.Test(t, func(t *testing.T) {
		f := &feed{t: t, Server: streamtest.New(c.Name, "ETH/USD", 2000*fixed.One, 2001*fixed.One)}
		listener := make(pipes)
		server := &http.Server{Handler: f.Server}
		var serving sync.WaitGroup
		serving.Go(func() { _ = server.Serve(listener) })
		dial := httpx.Dial
		httpx.Dial = func(_ context.Context, _, address string) (net.Conn, error) {
			if streamtest.Hosts[strings.TrimSuffix(address, ":80")] != c.Name {
				t.Errorf("expected a host of %s without a port of its own, found %s", c.Name, address)
			}
			ours, theirs := net.Pipe()
			listener <- theirs
			return ours, nil
		}
		sources, err := New([]config.Source{c})
		httpx.Dial = dial
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			_ = Close(sources)
			synctest.Wait()
			close(listener)
			serving.Wait()
			_ = server.Close()
		}()
		f.source = sources[0].(Streamer)
		f.source.Notify(func() { f.notified.Add(1) })
		OnSwitch(sources, func(_, why string) { f.switches = append(f.switches, why) })
		test(f)
	})
}

// withLiveFeed runs test once the source streams a bid of 2000.
func withLiveFeed(t *testing.T, exchange string, test func(f *feed)) {
	t.Helper()
	withFeed(t, exchange, "30s", func(f *feed) {
		f.poll()
		f.pass(100 * time.Millisecond) // so that nothing is due at the instant of a heartbeat
		f.quote(2000, 2)
		f.expectStreamed(2000)
		test(f)
	})
}

func (f *feed) nowMS() int64 { return time.Now().Add(f.clockOff).UnixMilli() }
func (f *feed) poll() Quote  { return f.source.Poll(f.t.Context(), 0, f.nowMS()) }

func (f *feed) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// quote sends a bid once a second, and returns right after the last one.
func (f *feed) quote(bid fixed.Value, seconds int) {
	for range seconds {
		f.pass(time.Second)
		f.Set(bid*fixed.One, (bid+1)*fixed.One)
	}
	synctest.Wait()
}

func (f *feed) send(text string) {
	f.Send(text)
	synctest.Wait()
}

func (f *feed) handshakes() int {
	_, n := f.Counts()
	return n
}

func (f *feed) expectStreamed(bid fixed.Value) {
	f.t.Helper()
	before, _ := f.Counts()
	latest, live := f.source.Latest(f.nowMS())
	q := f.poll()
	after, _ := f.Counts()
	if !live || q != latest || !q.Streamed || q.Price != bid*fixed.One || q.Ask != (bid+1)*fixed.One ||
		after != before {
		f.t.Fatalf("expected a streamed bid of %d and no request, found %+v after %d, and the switches %q",
			bid, q, after-before, f.switches)
	}
}

// expectPolled expects the ticker's bid, and a reason that begins with why.
func (f *feed) expectPolled(bid fixed.Value, why string) {
	f.t.Helper()
	_, live := f.source.Latest(f.nowMS())
	if q := f.poll(); live || q.Streamed || q.Price != bid*fixed.One {
		f.t.Fatalf("expected a polled bid of %d, found %+v; live: %v", bid, q, live)
	}
	found := f.switches[len(f.switches)-1]
	if found == "" || !strings.HasPrefix(found, why) || strings.Contains(found, "SECRET") {
		f.t.Fatalf("expected the reason %q, found %q", why, found)
	}
}

// expectRecovery expects the stream to be live again after its fault, within the longest pause.
func (f *feed) expectRecovery() {
	f.t.Helper()
	f.SetFault(streamtest.Fault{})
	for range 630 {
		f.quote(1950, 1)
		if q, _ := f.source.Latest(f.nowMS()); q.Price == 1950*fixed.One {
			break
		}
	}
	f.expectStreamed(1950)
}

// expectFewReconnects closes every connection within two seconds, for ten minutes.
func (f *feed) expectFewReconnects() {
	for range 300 {
		f.quote(1900, 2)
		f.Drop()
	}
	if n := f.handshakes(); n > 20 { // from the fifth on, a pause is drawn from 0 to 10 minutes
		f.t.Errorf("expected few connections in ten minutes, found %d", n)
	}
}

func TestShortConnectionDoesNotResetThePauses(t *testing.T) {
	withLiveFeed(t, "Kraken", (*feed).expectFewReconnects)
}

func TestStreamNotifiesOfEachNewBid(t *testing.T) {
	for _, exchange := range streamingExchanges {
		withLiveFeed(t, exchange, func(f *feed) {
			before := f.notified.Load()
			f.quote(1990, 3)
			f.quote(1980, 1)
			f.expectStreamed(1980)
			if n := f.notified.Load() - before; n != 2 {
				f.t.Errorf("%s: expected 2 notifications, found %d", exchange, n)
			}
		})
	}
}

func TestBadStreamIsNeverFreshAndPollingTakesOver(t *testing.T) {
	fault := func(fault streamtest.Fault, seconds int) func(*feed) {
		return func(f *feed) {
			f.SetFault(fault)
			f.quote(1900, seconds)
		}
	}
	message := func(text string) func(*feed) {
		return func(f *feed) {
			f.quote(1900, 1)
			f.SetFault(streamtest.Fault{Status: http.StatusBadGateway})
			f.send(text)
		}
	}
	for name, c := range map[string]struct {
		cause func(*feed)
		why   string
	}{
		"silent":          {fault(streamtest.Fault{Silent: true}, 4), "deadline: the stream is silent"},
		"only heartbeats": {fault(streamtest.Fault{Frozen: true}, 14), "deadline: the stream is silent"},
		"late": {fault(streamtest.Fault{Delay: 3500 * time.Millisecond}, 10),
			"time: the stream's time differs"},
		"crossed":       {fault(streamtest.Fault{Crossed: true}, 1), "price: the book is crossed"},
		"malformed":     {message(`{"SECRET`), "json: "},
		"not an object": {message(`["SECRET"]`), "json: "},
		"dropped and denied": {func(f *feed) {
			f.SetFault(streamtest.Fault{Status: http.StatusBadGateway})
			f.Drop()
			f.quote(1900, 4)
		}, ""},
	} {
		for _, exchange := range streamingExchanges {
			t.Run(name+"/"+exchange, func(t *testing.T) {
				withLiveFeed(t, exchange, func(f *feed) {
					c.cause(f)
					f.expectPolled(1900, c.why)
					f.expectRecovery()
				})
			})
		}
	}
}

func TestEndlessMessageEndsTheConnection(t *testing.T) {
	for exchange, size := range map[string]int{"Kraken": 65 << 10, "Coinbase": 9 << 20} {
		withLiveFeed(t, exchange, func(f *feed) {
			f.send(strings.Repeat(" ", size) + `{"type":"status"}`)
			f.expectRecovery()
			if n := f.handshakes(); n != 2 {
				f.t.Errorf("%s: expected a second connection, found %d", exchange, n)
			}
		})
	}
}

func TestPriceOutOfOrderIsWithdrawnUntilTheNextOne(t *testing.T) {
	for exchange, older := range map[string]string{
		"Kraken":   `{"channel":"ticker","type":"update","data":[{"symbol":"ETH/USD","bid":5,"ask":6,"timestamp":"2000-01-01T00:00:02Z"}]}`,
		"Binance":  `{"u":1,"s":"ETHUSD","b":"5","B":"1","a":"6","A":"1"}`,
		"Bitstamp": `{"event":"data","channel":"order_book_ethusd","data":{"microtimestamp":"946684802000000","bids":[["5"]],"asks":[["6"]]}}`,
	} {
		withLiveFeed(t, exchange, func(f *feed) {
			f.quote(2000, 1)
			f.send(older)
			f.pass(2 * time.Second)
			f.expectPolled(2000, "time: a price is out of order")
			f.quote(1990, 1)
			f.expectStreamed(1990)
		})
	}
}

func TestChangeOutOfOrderDiscardsTheBook(t *testing.T) {
	const update = `{"type":"l2update","product_id":"ETH-USD","changes":[%s],"time":"%s"}`
	withLiveFeed(t, "Coinbase", func(f *feed) {
		f.send(fmt.Sprintf(update, `["buy","1000","1"],["buy","2000","0"]`, "2000-01-01T00:00:00.5Z"))
		f.send(fmt.Sprintf(update, `["buy","500","1"]`, time.Now().Format(time.RFC3339Nano)))
		f.expectPolled(2000, "time: a price is out of order")
		f.expectRecovery()
	})
}

func TestPunctualHeartbeatsDoNotDateLatePrices(t *testing.T) {
	withLiveFeed(t, "Coinbase", func(f *feed) {
		f.pass(6 * time.Second)
		f.send(`{"type":"l2update","product_id":"ETH-USD","changes":[],"time":"2000-01-01T00:00:04Z"}`)
		f.pass(time.Second)
		f.expectPolled(2000, "time: the prices lag")
	})
}

func TestQuietMarketNeedsNoPolling(t *testing.T) {
	for exchange, seconds := range map[string]int{"Kraken": 120, "Binance": 11, "Coinbase": 11, "Bitstamp": 3} {
		withLiveFeed(t, exchange, func(f *feed) {
			for range seconds {
				f.pass(time.Second)
				f.expectStreamed(2000)
			}
			if n := f.handshakes(); n != 1 {
				f.t.Errorf("%s: expected one connection, found %d", exchange, n)
			}
		})
	}
}

func TestKrakensPongsAloneDateNothing(t *testing.T) {
	withLiveFeed(t, "Kraken", func(f *feed) {
		f.SetFault(streamtest.Fault{Unsubscribed: true})
		f.quote(1900, 6)
		f.expectPolled(1900, "deadline")
	})
}

func TestStreamedQuoteIsNeverOlderThanMaxAge(t *testing.T) {
	withFeed(t, "Bitstamp", "1s", func(f *feed) {
		f.poll()
		f.quote(2000, 1)
		f.expectStreamed(2000)
		f.pass(1001 * time.Millisecond)
		f.expectPolled(2000, "deadline")
	})
}

func TestWrongClockStillShows(t *testing.T) {
	for _, off := range []time.Duration{
		time.Hour, 4 * time.Second, -2500 * time.Millisecond, -4 * time.Second, -time.Hour,
	} {
		withLiveFeed(t, "Kraken", func(f *feed) {
			f.clockOff = off
			q := f.poll()
			if q.Streamed != (off.Abs() <= 3*time.Second) {
				f.t.Errorf("expected a stream only within 3s of our clock, found %+v at %v", q, off)
			}
			if wrong := time.Duration(q.Clock().AheadMS())*time.Millisecond + off; wrong.Abs() > time.Second {
				f.t.Errorf("expected a quote that shows our clock %v ahead, found %+v", off, q)
			}
		})
	}
}

func TestStartNeedsNoRequestAndASingleReadingNoStream(t *testing.T) {
	withFeed(t, "Kraken", "30s", func(f *feed) {
		q := WithoutStreams([]Source{f.source})[0].Poll(f.t.Context(), 0, f.nowMS())
		if polls, handshakes := f.Counts(); q.Err != "" || polls != 1 || handshakes != 0 {
			f.t.Errorf("expected a price from one request, found %+v from %d, and %d handshakes", q, polls, handshakes)
		}
		if q := f.poll(); !q.Streamed {
			f.t.Errorf("expected the first poll to wait for the stream, found %+v", q)
		}
	})
	withFeed(t, "Kraken", "30s", func(f *feed) {
		f.SetFault(streamtest.Fault{Silent: true})
		ctx, cancel := context.WithTimeout(f.t.Context(), 200*time.Millisecond)
		defer cancel()
		if q := f.source.Poll(ctx, 0, f.nowMS()); q.Err != "" {
			f.t.Errorf("expected time for the ticker within a short deadline, found %+v", q)
		}
	})
}

func TestRateLimitAtTheHandshakeIsRespected(t *testing.T) {
	for _, status := range []int{http.StatusTooManyRequests, http.StatusTeapot} {
		withFeed(t, "Binance", "30s", func(f *feed) {
			f.SetFault(streamtest.Fault{Status: status})
			f.expectPolled(2000, "ratelimit: ")
			f.pass(59 * time.Second)
			if n := f.handshakes(); n != 1 {
				f.t.Errorf("expected no handshake within a minute of status %d, found %d", status, n-1)
			}
			f.expectRecovery()
		})
	}
}

func TestExchangeMayAskForANewConnection(t *testing.T) {
	for exchange, request := range map[string]string{
		"Bitstamp": `{"event":"bts:request_reconnect","channel":"","data":""}`,
		"Binance":  `{"e":"serverShutdown","E":946684803000}`,
	} {
		withLiveFeed(t, exchange, func(f *feed) {
			f.send(request)
			f.expectStreamed(2000)
			f.quote(1990, 7)
			f.expectStreamed(1990)
			if n := f.handshakes(); n != 2 {
				f.t.Errorf("%s: expected a second connection, found %d", exchange, n)
			}
		})
	}
}

// TestStreamMessagesThatOthersRecorded tries ten public reports of stalled sockets, crossed books
// and huge snapshots, such as ccxt's issues 8106 and 23597, with our own inputs. The parsers were
// not written from these reports.
func TestStreamMessagesThatOthersRecorded(t *testing.T) {
	const update = `{"type":"l2update","product_id":"ETH-USD","changes":[%s],"time":"%s"}`
	change := func(f *feed, changes string) {
		f.send(fmt.Sprintf(update, changes, time.Now().Format(time.RFC3339Nano)))
	}
	for _, c := range []struct {
		exchange, name string
		test           func(f *feed)
	}{
		{"Kraken", "stalls and stays open", func(f *feed) {
			f.SetFault(streamtest.Fault{Silent: true})
			f.quote(1900, 32)
			f.expectPolled(1900, "deadline")
			if n := f.handshakes(); n != 2 {
				f.t.Errorf("expected a second connection, found %d", n)
			}
		}},
		{"Kraken", "confirms a subscription and sends nothing", func(f *feed) {
			f.SetFault(streamtest.Fault{Unsubscribed: true})
			f.Drop()
			f.quote(1900, 4)
			f.expectPolled(1900, "deadline")
			f.expectRecovery()
		}},
		{"Kraken", "sends no ticker without a trade", func(f *feed) {
			f.quote(1900, 1)
			f.expectStreamed(1900)
		}},
		{"Coinbase", "has a snapshot above 4 MiB", func(f *feed) {
			deep := strings.Repeat(`["1.00000000","`+strings.Repeat("0", 100)+`1"],`, 40_000)
			f.send(`{"type":"snapshot","product_id":"ETH-USD","bids":[` + deep +
				`["1900","1"]],"asks":[["1901","1"],["99999999999","1"]]}`)
			f.expectStreamed(1900)
		}},
		{"Coinbase", "spells numbers differently and removes unknown levels", func(f *feed) {
			change(f,
				`["buy","1900","1"],["sell","1901.0","1"],["buy","2000.00000000","0.00000000"],["buy","1950","0"]`)
			f.expectStreamed(1900)
		}},
		{"Coinbase", "sends changes without a snapshot", func(f *feed) {
			f.SetFault(streamtest.Fault{Frozen: true})
			f.Drop()
			f.quote(1900, 22)
			change(f, `["buy","5","1"],["sell","6","1"]`)
			f.expectPolled(1900, "deadline")
		}},
		{"Binance", "disconnects a client that sends no pong", func(f *feed) {
			if pongs := f.Ping(f.t.Context()); pongs != 1 {
				f.t.Errorf("expected a pong, found %d", pongs)
			}
		}},
		{"Binance", "is disconnected at once, every time", (*feed).expectFewReconnects},
		{"Bitstamp", "keeps an order that crosses the book", func(f *feed) {
			f.SetFault(streamtest.Fault{Crossed: true})
			f.quote(1900, 1)
			f.expectPolled(1900, "price: the book is crossed")
			f.SetFault(streamtest.Fault{})
			f.quote(1900, 1)
			f.expectStreamed(1900)
		}},
		{"Bitstamp", "has a bid of zero", func(f *feed) {
			const book = `{"event":"data","channel":"order_book_ethusd","data":{"microtimestamp":"%d","bids":[%s],"asks":[["1901","1"]]}}`
			f.send(fmt.Sprintf(book, time.Now().UnixMicro(), `["1900","1"],["0","7"]`))
			f.expectStreamed(1900)
			f.send(fmt.Sprintf(book, time.Now().UnixMicro(), `["0","7"]`))
			f.expectPolled(2000, "price: a side of the book is empty")
		}},
	} {
		t.Run(c.exchange+" "+c.name, func(t *testing.T) { withLiveFeed(t, c.exchange, c.test) })
	}
}
