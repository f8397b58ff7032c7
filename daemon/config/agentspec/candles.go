package agentspec

import (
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
