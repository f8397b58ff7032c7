package listing

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
)

// requestTimeout bounds the reading of one ticker, or of one exchange's candles.
const requestTimeout = 10 * time.Second

// Exchanges reads public market data. It must be safe for concurrent use.
type Exchanges interface {
	// Ticker is as oracle.TryTicker.
	Ticker(ctx context.Context, at v1alpha1.Exchange, market v1alpha1.Market) error
	// Candles returns from one to count of the latest candles, oldest first.
	Candles(ctx context.Context, source *config.CandleSource, count int) ([]candle.Candle, error)
}

// Public is the real exchanges.
type Public struct{}

// Ticker implements Exchanges.
func (Public) Ticker(ctx context.Context, at v1alpha1.Exchange, market v1alpha1.Market) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return oracle.TryTicker(ctx, config.Ticker(at, market))
}

// Candles implements Exchanges.
func (Public) Candles(ctx context.Context, source *config.CandleSource, count int) ([]candle.Candle, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	return exchange.NewClient(source).Latest(ctx, time.Now(), count)
}

// Lacks reports whether an exchange is known not to list a market.
func Lacks(ctx context.Context, all Exchanges, at v1alpha1.Exchange, market v1alpha1.Market) bool {
	return errors.Is(ask(ctx, all, at, market), oracle.ErrUnknownMarket)
}

// ask returns nil if an exchange lists a market, oracle.ErrUnknownMarket if it does not, and otherwise
// why that is unknown.
func ask(ctx context.Context, all Exchanges, at v1alpha1.Exchange, market v1alpha1.Market) error {
	if err := all.Ticker(ctx, at, market); !errors.Is(err, oracle.ErrUnknownMarket) {
		return err
	}
	bitcoin := v1alpha1.Market("BTC/USD")
	if at == v1alpha1.ExchangeBinance || at == config.BinanceUS {
		bitcoin = "BTC/USDT"
	}
	if all.Ticker(ctx, at, bitcoin) != nil {
		return errors.New("it has no price for " + string(bitcoin) + " either")
	}
	return all.Ticker(ctx, at, market) // An outage may have ended just after the first request.
}
