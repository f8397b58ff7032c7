package agentspec

import (
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// EnvTrialChecks is the variable in which the operator lists, with commas, the parts that a trial
// pod must try.
const EnvTrialChecks = "TAUD_TRIAL_CHECKS"

// EnvTrialEarlierURL is the variable with the strategy's URL before the edit, if there was one.
const EnvTrialEarlierURL = "TAUD_TRIAL_EARLIER_URL"

// EnvTrialPosition is the variable with the quantity that TryVenue tests a sell of, if any is held.
const EnvTrialPosition = "TAUD_TRIAL_POSITION"

// These are the parts in EnvTrialChecks. With TrySources, the price sources are compared with the
// venue. With TryProgram, EnvStrategyAddress is that of the strategy's trial pod. With TryVenue, the
// venue must serve what a sale needs.
const (
	TrySources       = "sources"
	TryVenue         = "venue"
	TryProgram       = "program"
	TryURL           = "url"
	TryCandles       = "candles"
	TryArchive       = "archive"
	TryNotifications = "notifications"
)

// NeedsNewCandles reports whether an edit gives the strategy candles of an exchange, a market or an
// interval that it did not get before. An edit of oracle.exchanges or tick.interval can do that
// too.
func NeedsNewCandles(before, after *v1alpha1.TauDaemonSpec) bool {
	known := candleFeeds(before)
	return slices.ContainsFunc(candleFeeds(after), func(f candleFeed) bool { return !slices.Contains(known, f) })
}

type candleFeed struct {
	exchange v1alpha1.CandleSource
	market   v1alpha1.Market
	interval time.Duration
}

// candleFeeds returns all candles that the strategy gets from an exchange.
func candleFeeds(s *v1alpha1.TauDaemonSpec) []candleFeed {
	exchange := candles(s)
	if exchange == "" || exchange == v1alpha1.CandlesSampled {
		return nil
	}
	all := []candleFeed{{exchange, s.Market, s.Tick.Interval.Value()}}
	for _, series := range Series(s) {
		all = append(all, candleFeed{exchange, series.Market, series.Interval.Value()})
	}
	return all
}
