package agentspec

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"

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

// These are the limits of spec.risk that can sell a position at once if the user writes percent in
// place of basis points. Each is also a part in EnvTrialChecks.
const (
	StopLossBps     = "stopLossBps"
	TrailingStopBps = "trailingStopBps"
	TakeProfitBps   = "takeProfitBps"
	MaxDrawdownBps  = "maxDrawdownBps"
	AgedProfitBps   = "takeProfitAfter.bps"
)

// MostMistypedBps is the highest value of a limit that is taken for a percentage. So a deliberate
// stop of 1 % applies whatever the fees are.
const MostMistypedBps = 50

// EditedLimits returns which of the limits above an edit sets to a new value. A limit that the edit
// removes is not among them. Of takeProfitAfter, only values up to MostMistypedBps count, so that a
// small value which is already in force does not hold back an edit of another row. A switch to mode
// Live sets every limit, because none was in force for real money.
func EditedLimits(before, after *v1alpha1.TauDaemonSpec) (fields []string) {
	if before.Mode != v1alpha1.ModeLive && after.Mode == v1alpha1.ModeLive {
		before = &v1alpha1.TauDaemonSpec{}
	}
	compare := func(field string, was, is *int32) {
		if is != nil && !ptr.Equal(was, is) {
			fields = append(fields, field)
		}
	}
	compare(StopLossBps, before.Risk.StopLossBps, after.Risk.StopLossBps)
	compare(TrailingStopBps, before.Risk.TrailingStopBps, after.Risk.TrailingStopBps)
	compare(TakeProfitBps, before.Risk.TakeProfitBps, after.Risk.TakeProfitBps)
	compare(MaxDrawdownBps, before.Risk.MaxDrawdownBps, after.Risk.MaxDrawdownBps)
	for _, row := range after.Risk.TakeProfitAfter {
		sameGain := func(was v1alpha1.AgedProfit) bool { return was.Bps == row.Bps }
		if row.Bps <= MostMistypedBps && !slices.ContainsFunc(before.Risk.TakeProfitAfter, sameGain) {
			return append(fields, AgedProfitBps)
		}
	}
	return fields
}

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
