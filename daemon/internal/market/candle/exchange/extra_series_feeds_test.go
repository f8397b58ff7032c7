package exchange_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
)

func TestHungSeriesHoldsUpNoOtherFeed(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.String(), "HUNG") {
			<-r.Context().Done()
			return
		}
		(&candletest.Exchange{Now: time.Now, At: candletest.Wave}).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	for _, name := range []string{"Binance", "Bitstamp", "Coinbase", "Kraken"} {
		t.Run(name, func(t *testing.T) {
			source := func(symbol string) *config.CandleSource {
				return &config.CandleSource{Exchange: name, URL: server.URL, Symbol: symbol, Interval: time.Hour}
			}
			feeds := exchange.NewFeeds(&config.Strategy{Candles: source("ETH"), Series: []config.Series{
				{Interval: time.Hour, History: 1, Source: source("HUNG")},
				{Interval: 3 * time.Hour, History: 20, Source: source("BTC")},
			}}, 0, logr.Discard())
			go feeds.Run(t.Context())
			own := feeds.Feed
			for got, _ := feeds.SeriesCandles(1); len(got) < 20 || !own.Ready(); got, _ = feeds.SeriesCandles(1) {
				select {
				case <-feeds.Arrived():
				case <-time.After(time.Minute):
					t.Fatalf("want the strategy's own candle and 20 resampled ones, got %d", len(got))
				}
			}
			if _, err := feeds.SeriesCandles(0); err != nil || !feeds.AwaitsSeries() {
				t.Errorf("want the hung request to be still awaited, got %v", err)
			}
		})
	}
}
