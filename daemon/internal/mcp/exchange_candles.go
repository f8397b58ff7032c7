package mcp

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"golang.org/x/time/rate"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
)

// exchangeTimeout bounds the requests to one exchange. Trying all four exchanges then stays below
// the 60 s after which MCP clients commonly time out.
const exchangeTimeout = 10 * time.Second

// A process may fetch candles fetchBurst times, and once more for each fetchPeriod.
const (
	fetchBurst  = 30
	fetchPeriod = 10 * time.Second
)

// exchangeLimit limits the fetches of candles. Exchanges count requests by IP address, and a model
// in a loop must not use up the rate limit that the agent's exits need.
type exchangeLimit struct {
	budget   *rate.Limiter
	fetching chan struct{} // holds a value during a fetch, and the pause after it
}

func newExchangeLimit() *exchangeLimit {
	return &exchangeLimit{rate.NewLimiter(rate.Every(fetchPeriod), fetchBurst), make(chan struct{}, 1)}
}

// fromExchange fills out with the latest closed candles of the first of the agent's exchanges that
// serves them. If none does, it says why in out.Note, and returns false.
func (a *agent) fromExchange(
	ctx context.Context, of *history.Agent, interval time.Duration, count int, out *candles,
) bool {
	for _, name := range of.Exchanges {
		source, err := config.NewCandleSource(name, v1alpha1.Market(of.Market), interval)
		if err != nil {
			out.Note += fmt.Sprintf("%s has no candles of %v. ", name, interval)
			continue
		}
		if !a.exchanges.budget.Allow() {
			out.Note += fmt.Sprintf("Candles were requested too often, so %s can be asked again only in %v. ",
				name, fetchPeriod)
			return false
		}
		source.URL = cmp.Or(a.ExchangeURL, source.URL)
		out.Candles, err = a.fetch(ctx, source, count)
		if err != nil {
			out.Note += fmt.Sprintf("The request to %s failed: %s. ",
				name, out.Untrusted.Add(history.FromOutside, err.Error()))
			continue
		}
		out.Note += fmt.Sprintf("The closed candles of %s.", name)
		return true
	}
	return false
}

// fetch makes one request at a time, each after ExchangePause.
func (a *agent) fetch(ctx context.Context, source *config.CandleSource, count int) ([]candle, error) {
	ctx, cancel := context.WithTimeout(ctx, exchangeTimeout)
	defer cancel()
	select {
	case a.exchanges.fetching <- struct{}{}:
		defer func() { time.AfterFunc(a.ExchangePause, func() { <-a.exchanges.fetching }) }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	closed, err := exchange.NewClient(source).Latest(ctx, time.Now(), count)
	all := make([]candle, len(closed))
	for i, c := range closed {
		all[i] = candle{
			Time:   time.UnixMilli(c.MS).UTC(),
			Open:   c.Open.String(),
			High:   c.High.String(),
			Low:    c.Low.String(),
			Close:  c.Close.String(),
			Volume: string(c.Volume),
		}
	}
	return all, err
}
