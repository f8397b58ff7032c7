package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// CandleSource names the candles of one market and interval at an exchange.
type CandleSource struct {
	// Exchange is spelled as in the spec, such as Kraken. URL is that of its API, without a path.
	Exchange, URL string
	// Market is spec.market, and Symbol the exchange's name for it.
	Market, Symbol string
	Interval       time.Duration
	// Offset is Tick.CandleOffset.
	Offset time.Duration
}

// CandlesAt returns the candles of the agent's market and interval at an exchange, whose name may be
// in any case. Without a name, it is the exchange that a strategy gets its candles from by default.
func (c *Config) CandlesAt(exchange string) (*CandleSource, error) {
	if c.market == "" {
		return nil, errors.New("spec.market: is required for candles, such as ETH/USD")
	}
	if exchange == "" {
		if exchange = string(c.candleExchange); exchange == "" {
			return nil, fmt.Errorf("spec.oracle.exchanges: none has candles of %v; change spec.tick.interval, "+
				"or name an exchange with --exchange", c.Tick.Interval)
		}
	}
	s, err := NewCandleSource(exchange, c.market, c.Tick.Interval)
	if s != nil {
		s.Offset = c.Tick.CandleOffset()
	}
	return s, err
}

// NewCandleSource returns the candles of a market and interval at an exchange, whose name may be in
// any case.
func NewCandleSource(exchange string, market v1alpha1.Market, interval time.Duration) (*CandleSource, error) {
	base, quote, _ := strings.Cut(string(market), "/")
	for _, s := range []CandleSource{
		{Exchange: "Binance", URL: "https://api.binance.com", Symbol: base + quote},
		{Exchange: "Bitstamp", URL: "https://www.bitstamp.net", Symbol: strings.ToLower(base + quote)},
		{Exchange: "Coinbase", URL: "https://api.exchange.coinbase.com", Symbol: base + "-" + quote},
		{Exchange: "Kraken", URL: "https://api.kraken.com", Symbol: krakenPair(market)},
	} {
		if !strings.EqualFold(s.Exchange, exchange) {
			continue
		}
		s.Market = string(market)
		s.Interval = interval
		return &s, agentspec.CheckCandleInterval(v1alpha1.Exchange(s.Exchange), s.Interval)
	}
	return nil, fmt.Errorf("exchange: expected Binance, Bitstamp, Coinbase or Kraken, got %q", exchange)
}

// setCandles sets the source of the strategy's bars.
func (c *Config) setCandles(s *v1alpha1.TauDaemonSpec, source v1alpha1.CandleSource) (err error) {
	c.market = s.Market
	c.candleExchange = agentspec.CandleExchange(s)
	for _, exchange := range append([]v1alpha1.Exchange{c.candleExchange}, s.Oracle.Exchanges...) {
		if exchange != "" && !slices.Contains(c.Exchanges, string(exchange)) {
			c.Exchanges = append(c.Exchanges, string(exchange))
		}
	}
	if source == "" || source == v1alpha1.CandlesSampled {
		return nil
	}
	c.Strategy.Candles, err = c.CandlesAt(string(source))
	if err == nil {
		c.Strategy.Series, err = c.SeriesAt(c.Strategy.Candles)
	}
	return err
}
