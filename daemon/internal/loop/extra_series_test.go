package loop_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	candles "github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
)

func TestLateSeriesVoidsALongAndDelaysNoExit(t *testing.T) {
	a := newCandleAgent(t, core.Long, "strategy: {series: [{name: btc, market: BTC/USD}]}")
	var down, hung atomic.Bool
	hanging := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case hung.Load():
			close(hanging)
			<-r.Context().Done()
		case down.Load():
			w.WriteHeader(http.StatusBadGateway)
		default:
			(&candletest.Exchange{Now: a.Clock.Now, At: candletest.Wave}).ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	var feeds *candles.Feeds
	own := a.NewCandles
	a.NewCandles = func(c *config.Config, s *core.State) proposal.Candles {
		own(c, s)
		c.Strategy.Series[0].Source.URL = server.URL
		feeds = candles.NewFeeds(&c.Strategy, 0, logr.Discard())
		a.feed = feeds.Feed
		return feeds
	}
	a.Restart()
	pollSeries := func(ctx context.Context) { feeds.Series[0].Poll(ctx, a.Clock.Now().UnixMilli()) }
	expectTickIn := func(when string, want time.Duration) {
		t.Helper()
		if got := a.Loop.NextTick() - a.Clock.Elapsed(); got != want {
			t.Fatalf("%s: want the next tick in %v, got %v", when, want, got)
		}
	}

	pollSeries(t.Context())
	down.Store(true)
	a.Wait()
	pollSeries(t.Context())
	a.tickNow()
	tick := a.LastTick()
	why := explain.InTick(tick.Facts.WantWhy, tick)
	if a.Holding() || !strings.Contains(why, "series btc") || !strings.Contains(why, "502") {
		t.Fatalf("want no entry, because of the series and its error, got %q", why)
	}
	if may := a.asked[0].May; may.Enter || may.Why != why {
		t.Errorf("want the strategy to be told %q, got %+v", why, may)
	}

	a.Wait()
	expectTickIn("flat, without the series", 30*time.Second)
	down.Store(false)
	pollSeries(t.Context())
	expectTickIn("flat, with the series", 0)
	if a.tickNow(); !a.Holding() {
		t.Fatal("want an entry once the series has arrived")
	}

	a.Wait()
	hung.Store(true)
	go pollSeries(t.Context())
	<-hanging
	expectTickIn("with a position, while the series hangs", 0)
	a.want = func(*strategy.Request) core.Want { return core.Flat }
	if a.tickNow(); a.Holding() {
		t.Error("want the flat to sell while the series hangs")
	}
	a.Stop()
	a.CheckReplay()
}

func TestEmptySeriesDefersTheStrategyAfterAStart(t *testing.T) {
	a := newCandleAgent(t, core.Long, "strategy: {series: [{name: btc, market: BTC/USD}]}")
	server := httptest.NewServer(&candletest.Exchange{Now: a.Clock.Now, At: candletest.Wave})
	t.Cleanup(server.Close)
	var feeds *candles.Feeds
	own := a.NewCandles
	a.NewCandles = func(c *config.Config, s *core.State) proposal.Candles {
		own(c, s)
		c.Strategy.Series[0].Source.URL = server.URL
		feeds = candles.NewFeeds(&c.Strategy, s.Strategy.CandleMS, logr.Discard())
		a.feed = feeds.Feed
		return feeds
	}
	pollAndTick := func(ctx context.Context) {
		feeds.Series[0].Poll(ctx, a.Clock.Now().UnixMilli())
		a.tickNow() //nolint:contextcheck // ctx fails only the series
	}
	a.Restart()
	a.Wait()
	pollAndTick(t.Context())

	a.want = func(*strategy.Request) core.Want { return core.Flat }
	a.Restart()
	a.Wait()
	a.tickNow()
	if !a.Holding() || feeds.Ready() {
		t.Fatal("want the position kept, and no tick due, while the series is empty")
	}
	failing, cancel := context.WithCancel(t.Context())
	cancel()
	pollAndTick(failing)
	if got := a.LastTick().Obs.Proposal; got == nil || !strings.Contains(got.Missing, "series btc") {
		t.Errorf("want a missing response that names the series, got %+v", got)
	}
	pollAndTick(t.Context())
	if a.Holding() {
		t.Error("want the flat for the same candle to sell once the series has arrived")
	}
	a.Stop()
	a.CheckReplay()
}
