package backtest

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// WithSeries returns a copy of d with s, the next entry of strategy.series, and its remarks added.
// It fails if s has no up-to-date candle at any tick after the warm-up.
func (d *Data) WithSeries(s strategy.Series, remarks []string) (*Data, error) {
	if !d.isEverCurrent(&s) {
		return nil, fmt.Errorf("expected whole candles of the series %s from %s, found none", s.Name, periodOf(d))
	}
	if n := len(s.At(d.Rows[d.LeadIn].MS).Bars); n < s.History {
		remarks = append(slices.Clip(remarks),
			fmt.Sprintf("only %d of its history of %d candles precede the test", n, s.History))
	}
	extended := *d
	extended.Series = append(slices.Clip(d.Series), s)
	extended.Notes = slices.Clone(d.Notes)
	for _, remark := range remarks {
		extended.Notes = append(extended.Notes, "series "+s.Name+": "+remark)
	}
	return &extended, nil
}

// isEverCurrent reports whether a series has an up-to-date candle at any tick after the warm-up.
func (d *Data) isEverCurrent(s *strategy.Series) bool {
	if d.Kind == Ticks {
		return slices.ContainsFunc(d.Rows, func(tick Row) bool { return !d.isLate(s, tick.MS) })
	}
	return slices.ContainsFunc(d.Candles[d.LeadIn:], func(c candle.Candle) bool { return !d.isLate(s, c.MS) })
}

// isLate reports whether a series is late for the candle that opens at a time.
func (d *Data) isLate(s *strategy.Series, openMS int64) bool {
	closeMS := openMS + d.SpacingMS
	return candle.Overdue(s.At(closeMS).Bars, s.IntervalMS, closeMS)
}

// SeriesCandles implements proposal.SeriesSource.
func (f *candleFeed) SeriesCandles(i int) ([]candle.Candle, error) { return f.data.Series[i].Bars, nil }

// warnOfSeries counts the candles at which a series blocks buys. The wait for its first whole candle
// is part of the warm-up.
func (s *Summary) warnOfSeries(d *Data) {
	for i := range d.Series {
		series := &d.Series[i]
		for _, c := range d.Candles[d.LeadIn:] {
			if c.MS >= d.Candles[0].MS+2*series.IntervalMS && c.MS < s.Period.ToMS && d.isLate(series, c.MS) {
				s.addWarning(seriesGap, series.Name+" at "+s.clock(c.MS))
			}
		}
	}
}
