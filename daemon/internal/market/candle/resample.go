package candle

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"
)

// Resample merges sorted candles of length fromMS into candles of length toMS, a multiple of it,
// aligned to the Unix epoch. The first and last results are dropped unless the input covers them
// fully. A gap in the input counts as a time without trades.
func Resample(candles []Candle, fromMS, toMS int64) (long []Candle) {
	if fromMS == toMS {
		return candles
	}
	for rest := candles; len(rest) > 0; {
		open := resampledOpen(rest[0].MS, fromMS, toMS)
		n := 1
		for n < len(rest) && rest[n].MS+fromMS <= open+toMS {
			n++
		}
		if candles[0].MS <= open && candles[len(candles)-1].MS+fromMS >= open+toMS {
			long = append(long, merge(open, rest[:n]))
		}
		rest = rest[n:]
	}
	return long
}

// resampledOpen returns the open time of the long candle in which a short one closes. Using the
// close keeps an unaligned short candle from causing look-ahead bias.
func resampledOpen(ms, fromMS, toMS int64) int64 {
	last := ms + fromMS - 1
	return last - (last%toMS+toMS)%toMS
}

// merge returns one candle for several. The sum of the volumes is exact.
func merge(openMS int64, parts []Candle) Candle {
	c := parts[0]
	c.MS = openMS
	places := 0
	for _, part := range parts {
		c.High = max(c.High, part.High)
		c.Low = min(c.Low, part.Low)
		c.Close = part.Close
		_, fraction, _ := strings.Cut(part.Volume.String(), ".")
		places = max(places, len(fraction))
	}
	var sum, units big.Int
	for _, part := range parts {
		whole, fraction, _ := strings.Cut(part.Volume.String(), ".")
		units.SetString(whole+fraction+strings.Repeat("0", places-len(fraction)), 10)
		sum.Add(&sum, &units)
	}
	digits := strings.Repeat("0", places) + sum.String()
	point := len(digits) - places
	total, _ := parseDecimal(digits[:point] + "." + digits[point:]) // it has only digits
	c.Volume = total.volume()
	return c
}

// Divides reports whether the series has candles that can be resampled to an interval.
func (s *Series) Divides(interval time.Duration) bool {
	return s.Interval > 0 && interval%s.Interval == 0
}

// Resampled returns the series with candles of an interval that it divides. There may be none.
func (s *Series) Resampled(interval time.Duration) *Series {
	if interval == s.Interval {
		return s
	}
	fromMS := s.Interval.Milliseconds()
	long := *s
	long.Interval = interval
	long.Candles = Resample(s.Candles, fromMS, interval.Milliseconds())
	long.Notes = append(slices.Clip(s.Notes), fmt.Sprintf("%d candles of %s resampled into %d of %s",
		len(s.Candles), IntervalName(s.Interval), len(long.Candles), IntervalName(interval)))
	long.QualityWarnings = slices.Clone(s.QualityWarnings)
	for i, warning := range s.QualityWarnings {
		long.QualityWarnings[i].MS = resampledOpen(warning.MS, fromMS, interval.Milliseconds())
	}
	return &long
}

// Overdue reports whether the candle after the last of these should have closed by the Unix time ms.
// It is true if there are none.
func Overdue(candles []Candle, intervalMS, ms int64) bool {
	return len(candles) == 0 || candles[len(candles)-1].MS+2*intervalMS <= ms
}
