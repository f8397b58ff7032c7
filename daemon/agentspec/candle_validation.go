package agentspec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// candleIntervals lists the intervals of each exchange's candles. A CEL rule of the TauDaemon
// resource has the same values.
var candleIntervals = map[v1alpha1.Exchange]string{
	v1alpha1.ExchangeBinance:  "1m 3m 5m 15m 30m 1h 2h 4h 6h 8h 12h 24h",
	v1alpha1.ExchangeBitstamp: "1m 3m 5m 15m 30m 1h 2h 4h 6h 12h 24h",
	v1alpha1.ExchangeCoinbase: "1m 5m 15m 1h 6h 24h",
	v1alpha1.ExchangeKraken:   "1m 5m 15m 30m 1h 4h 24h",
}

// CheckCandleInterval returns an error unless the exchange has candles of that interval.
func CheckCandleInterval(exchange v1alpha1.Exchange, interval time.Duration) error {
	all := strings.Fields(candleIntervals[exchange])
	if slices.Contains(all, string(text(interval))) {
		return nil
	}
	return fmt.Errorf("spec.tick.interval: must be one of %s for the candles of %s, got %s",
		strings.Join(all, ", "), exchange, text(interval))
}

// CandleExchange returns the exchange that strategy.candles names, or else the first of
// oracle.exchanges that has candles of the tick interval. It returns "" if there is none.
func CandleExchange(s *v1alpha1.TauDaemonSpec) v1alpha1.Exchange {
	if named := Strategy(s).Candles; named != "" && named != v1alpha1.CandlesSampled {
		return v1alpha1.Exchange(named)
	}
	for _, exchange := range s.Oracle.Exchanges {
		if CheckCandleInterval(exchange, s.Tick.Interval.Value()) == nil {
			return exchange
		}
	}
	return ""
}

// candles returns the effective strategy.candles, or "" for a strategy that gets no bars.
func candles(s *v1alpha1.TauDaemonSpec) v1alpha1.CandleSource {
	if !OwnStrategy(s) || s.Strategy.Inbox != nil {
		return ""
	}
	exchange := CandleExchange(s)
	if exchange != "" && s.Strategy.Every == 1 && s.Strategy.Candles != v1alpha1.CandlesSampled {
		return v1alpha1.CandleSource(exchange)
	}
	return v1alpha1.CandlesSampled
}

// Series returns strategy.series with its defaults.
func Series(s *v1alpha1.TauDaemonSpec) []v1alpha1.CandleSeries {
	all := slices.Clone(Strategy(s).Series)
	for i := range all {
		one := &all[i]
		one.Market = cmp.Or(one.Market, s.Market)
		one.Interval = cmp.Or(one.Interval, s.Tick.Interval)
		one.History = max(cmp.Or(one.History, s.Strategy.History), 1)
	}
	return all
}

// SourceInterval returns the longest interval of an exchange's candles that divides another, or 0.
func SourceInterval(exchange v1alpha1.Exchange, interval time.Duration) (longest time.Duration) {
	for name := range strings.FieldsSeq(candleIntervals[exchange]) {
		if own := v1alpha1.Duration(name).Value(); own <= interval && interval%own == 0 {
			longest = own
		}
	}
	return longest
}

// maxFetchedCandles bounds the warm-up of a series that is resampled.
const maxFetchedCandles = 50_000

// checkSeries checks strategy.series against the strategy's own candles.
func (p *Problems) checkSeries(s *v1alpha1.TauDaemonSpec) {
	tick := s.Tick.Interval.Value()
	if len(Strategy(s).Series) == 0 || tick <= 0 {
		return
	}
	source := candles(s)
	if source == "" || source == v1alpha1.CandlesSampled {
		p.Add("spec.strategy.series", "needs the candles of an exchange, but the strategy's bars are Sampled; "+
			"set strategy.candles, such as Kraken")
		return
	}
	for i, one := range Series(s) {
		path := fmt.Sprintf("spec.strategy.series[%d]", i)
		interval := one.Interval.Value()
		fetched := SourceInterval(v1alpha1.Exchange(source), interval)
		if fetched == 0 || interval%tick != 0 {
			p.Add(path+".interval", "must be a multiple of tick.interval (%s), got %s", s.Tick.Interval, one.Interval)
		} else if most := maxFetchedCandles / int64(interval/fetched); int64(one.History) > most {
			p.Add(path+".history", "must be at most %d for candles that are resampled from those of %s, got %d",
				most, text(fetched), one.History)
		}
	}
}
