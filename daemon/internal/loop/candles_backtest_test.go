package loop_test

import (
	"context"
	"fmt"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	candles "github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// crossover signals once when the close crosses the one of four candles before.
type crossover struct {
	bars []strategy.Bar
	// signals has each request's bar and whether it held a position, and the response.
	signals []string
}

func (s *crossover) WantsHistory() bool { return s.bars == nil }

func (s *crossover) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	s.bars = append(append(s.bars, q.History...), q.Bar)
	want := core.Keep
	n := len(s.bars) - 1
	if above := func(i int) bool { return s.bars[i].Close > s.bars[i-4].Close }; n >= 5 && above(n) != above(n-1) {
		want = map[bool]core.Want{true: core.Long, false: core.Flat}[above(n)]
	}
	s.signals = append(s.signals, fmt.Sprint(q.Bar, q.Price, q.Position != nil, " ", want))
	return core.Proposal{Want: want}
}

func TestDownloadedCandlesGiveTheLiveSignalsInABacktest(t *testing.T) {
	const count = 72
	a := newCandleAgent(t, core.Keep)
	live := &crossover{}
	a.want = func(q *strategy.Request) core.Want { return live.Ask(t.Context(), q).Want }
	a.Price = func(uint64) string {
		forming, _ := candletest.Wave(a.Clock.Now().UnixMilli())
		return forming.Open.String()
	}
	a.Tick(count)
	a.Stop()

	server := httptest.NewServer(&candletest.Exchange{Now: a.Clock.Now, At: candletest.Wave})
	defer server.Close()
	cfg := configtest.New(t, config.Machine{}, a.Spec)
	cfg.Strategy.Candles.URL = server.URL
	a.Clock.Advance(time.Minute) // a backtest's last request needs the next open
	file, err := candles.NewClient(cfg.Strategy.Candles).Download(t.Context(), &candles.Download{
		Dir: t.TempDir(), From: time.UnixMilli(live.bars[0].MS), To: a.Clock.Now(), Progress: func(float64) {},
	})
	a.Must(err)
	series, err := candle.ReadFiles([]string{file.Path}, 0)
	a.Must(err)
	texts, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	a.Must(err)
	tested := &crossover{}
	summary, err := backtest.Run(t.Context(), backtest.Options{
		Config:   cfg,
		Data:     backtest.NewData(series),
		Specs:    texts,
		Strategy: tested,
	})
	a.Must(err)

	first := slices.Index(tested.signals, live.signals[0])
	if first < 0 || len(live.signals) != count || len(tested.signals) < first+count || len(summary.Trades) < 2 {
		t.Fatalf("want %d signals in both and two trades, got %d trades, live\n%q\nand in the backtest\n%q",
			count, len(summary.Trades), live.signals, tested.signals)
	}
	for i, want := range live.signals {
		if got := tested.signals[first+i]; got != want {
			t.Errorf("candle %d: live %s, in the backtest %s", i, want, got)
		}
	}
}
