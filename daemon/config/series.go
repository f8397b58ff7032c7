package config

import (
	"cmp"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// Series is an entry of strategy.series, with its defaults.
type Series struct {
	Name, Market string
	Interval     time.Duration
	// History is the most candles in a request, at least 1.
	History int64
	// Source has the series' candles, or the longest from which they can be resampled.
	Source *CandleSource
}

// SeriesAt returns the strategy's further series, from the exchange of its own candles.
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
