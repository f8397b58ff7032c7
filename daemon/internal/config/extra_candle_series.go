package config

import (
	"cmp"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// Series is an entry of strategy.series, with its defaults.
type Series struct {
	Name, Market string
	Interval     time.Duration
	// History is the most candles in a request, at least 1.
	History int64
	// Source provides the series' candles, or shorter candles that are resampled to its interval.
	Source *CandleSource
}

// SeriesAt returns the strategy's additional candle series. They come from the same exchange as
// own, the source of its main candles.
func (c *Config) SeriesAt(own *CandleSource) (all []Series, _ error) {
	spec := &c.Resource.Spec
	for _, s := range agentspec.Series(spec) {
		interval := s.Interval.Value()
		fetched := cmp.Or(agentspec.SourceInterval(v1alpha1.Exchange(own.Exchange), interval), interval)
		source, err := NewCandleSource(own.Exchange, s.Market, fetched)
		if err != nil {
			return nil, err
		}
		source.Offset = own.Offset
		all = append(all, Series{
			Name: s.Name, Market: string(s.Market), Interval: interval, History: int64(s.History), Source: source,
		})
	}
	return all, nil
}
