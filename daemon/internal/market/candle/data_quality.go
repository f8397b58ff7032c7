package candle

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// WarningKind names a reason to distrust a candle.
type WarningKind string

// The kinds.
const (
	// Jump is an open so far from the previous close that it may be a split or another symbol.
	Jump WarningKind = "price jump"
	// BadOpen is a candle that was skipped, because it opens far from the prices on both sides.
	BadOpen WarningKind = "bad open"
	// BadHigh is a high that was cut to the open or close.
	BadHigh WarningKind = "bad high"
	// Spike is a high or low far beyond both neighbours, or a wick far longer than is usual in its file.
	Spike WarningKind = "spike"
	// Widened is an open or close outside the low to high that the file states.
	Widened WarningKind = "outside range"
	// Columns means that a file without a header fits another column order better, but not clearly
	// enough to refuse it. Such a QualityWarning has no prices.
	Columns WarningKind = "doubtful columns"
)

// QualityWarning is a reason to distrust a candle that may yet be true, so the file is not refused.
type QualityWarning struct {
	Kind WarningKind
	// MS is the candle's open time.
	MS int64
	// Price is the suspicious price, and Reference the one that it was compared with.
	Price, Reference fixed.Value
}

// These thresholds are ratios of two prices.
const (
	// A candle's range is widened to include its open and close. Less than suspiciousWidening counts
	// as rounding, and more than maxWidening is refused.
	suspiciousWidening = 1.001
	maxWidening        = 1.05
	spikeFactor        = 1.2
	badPriceFactor     = 2
	// maxJump exceeds any real price move, but still catches the factor of 1,000 from a misread
	// thousands separator.
	maxJump = 500
)

// wickRanges is the length above which a wick is suspicious, as a multiple of the file's mean
// candle range.
const wickRanges = 10

// evidence is what the files reveal besides their candles, such as splits and suspicious prices.
type evidence struct {
	adjustments []adjustment
	warnings    []QualityWarning
	// These report whether any file has an adjusted close, a split column, a tick volume or no
	// header.
	adjustedClose, splitColumn, tickVolume, headerless bool
}

// examine checks the finished candles against each other, and leaves only prices that could be
// traded. It works in place. name stands for all files.
func (r *reader) examine(name string, s *Series) error {
	hasVolume := slices.ContainsFunc(s.Candles, func(c Candle) bool { return c.Volume.Clamped() > 0 })
	s.BaseVolume = hasVolume && !r.evidence.tickVolume
	if hasVolume {
		s.Candles = r.skipClosed(s.Candles)
	}
	if len(s.Candles) < 2 {
		return refuse(name, 0, "expected at least two candles with trades, found one; use a longer period")
	}
	if err := r.checkGuesses(name, s.Candles); err != nil {
		return err
	}
	if err := r.adjustSplits(name, s.Candles); err != nil {
		return err
	}
	s.Candles = r.skipBadOpens(s.Candles)
	r.checkWicks(s.Candles, s.Interval)
	if err := r.checkJumps(name, s); err != nil {
		return err
	}
	s.QualityWarnings = r.evidence.warnings
	r.moveToOpenTimes(s)
	return nil
}

func (r *reader) warn(d QualityWarning, note string) {
	r.evidence.warnings = append(r.evidence.warnings, d)
	r.notes.count(note, when(d.MS), 0)
}

// skipClosed removes the candles with which vendors fill the hours of a closed market.
func (r *reader) skipClosed(candles []Candle) []Candle {
	first := ""
	return slices.DeleteFunc(candles, func(c Candle) bool {
		if c.High != c.Low || c.Volume.float() > 0 {
			return false
		}
		if first == "" {
			first = when(c.MS)
		}
		r.notes.count("flat candles of volume 0 skipped as a closed market", first, 0)
		return true
	})
}

// skipBadOpens removes candles that open far above or below the prices on both sides, because a
// backtest fills orders at the open. A crash or a split is kept, since the price stays at the new
// level.
func (r *reader) skipBadOpens(candles []Candle) []Candle {
	kept := candles[:1]
	for i := 1; i < len(candles); i++ {
		c := candles[i]
		before := kept[len(kept)-1].Close
		after := c.Close
		if i+1 < len(candles) {
			after = candles[i+1].Open
		}
		isBad := ratio(c.Open, max(before, after)) > badPriceFactor ||
			ratio(min(before, after), c.Open) > badPriceFactor
		if isBad {
			r.warn(QualityWarning{BadOpen, c.MS, c.Open, before}, "candles with a bad open skipped")
			continue
		}
		kept = append(kept, c)
	}
	return kept
}

// checkWicks finds outlying highs and lows. A wrong price looks like a flash crash, so it assumes
// the less profitable case: an extreme high is cut, and a low is always kept.
func (r *reader) checkWicks(candles []Candle, interval time.Duration) {
	const spikes = "highs and lows far beyond the prices around them"
	meanRange := 0.0
	for i := range candles {
		meanRange += (1 - ratio(candles[i].Low, candles[i].High)) / float64(len(candles))
	}
	longWick := max(spikeFactor, 1+wickRanges*meanRange)
	for i := range candles {
		c := &candles[i]
		top := max(c.Open, c.Close)
		bottom := min(c.Open, c.Close)
		if ratio(c.High, top) >= badPriceFactor {
			r.warn(QualityWarning{BadHigh, c.MS, c.High, top}, "bad highs cut to the open or close")
			c.High = top
		}
		high, low := rangeAround(candles, i)
		isShort := interval <= day // a market moves by spikeFactor within a week
		switch {
		case isShort && ratio(c.High, high) > spikeFactor, ratio(c.High, top) > longWick:
			r.warn(QualityWarning{Spike, c.MS, c.High, min(high, top)}, spikes)
		case isShort && ratio(low, c.Low) > spikeFactor, ratio(bottom, c.Low) > longWick:
			r.warn(QualityWarning{Spike, c.MS, c.Low, max(low, bottom)}, spikes)
		}
	}
}

// rangeAround returns the high and low of the neighbours of candle i. Its own open and close are no
// evidence, because they may be the wrong price. The open only stands in for a missing neighbour.
func rangeAround(candles []Candle, i int) (high, low fixed.Value) {
	before := Candle{High: candles[i].Open, Low: candles[i].Open}
	after := before
	if i > 0 {
		before = candles[i-1]
	}
	if i+1 < len(candles) {
		after = candles[i+1]
	}
	return max(before.High, after.High), min(before.Low, after.Low)
}

// checkJumps finds splits that no column states, by the gap from a close to the next open. A market
// that trades around the clock has no such gap, even in a crash.
func (r *reader) checkJumps(name string, s *Series) error {
	candles := s.Candles
	mayBeUnadjusted := !r.evidence.adjustedClose && !r.evidence.splitColumn && closesAtWeekends(s)
	for i := 1; i < len(candles); i++ {
		before := candles[i-1].Close
		c := &candles[i]
		fall := ratio(before, c.Open)
		if apart(fall, 1) > maxJump {
			return refuse(name, 0, "the price goes from %s to %s at %s; check for thousands separators, "+
				"a change of unit, or a second symbol", before, c.Open, when(c.MS))
		}
		if whole := math.Round(apart(fall, 1)); mayBeUnadjusted && whole >= 2 && apart(apart(fall, 1), whole) < 1.03 {
			return refuse(name, 0,
				"the price goes from %s to %s at %s, like a split of %s; export adjusted prices, or add a column "+
					"split with that ratio in this row and 1 in the others, or with 1 in all if the move is real",
				before, c.Open, when(c.MS), splitName(nearest(fall, whole, 1/whole)))
		}
		if r.evidence.mayBeSplit(fall) {
			r.warn(QualityWarning{Jump, c.MS, c.Open, before}, "price jumps that may be a split or another symbol")
		}
	}
	return nil
}

// closesAtWeekends reports whether s may be a stock: it has at least a week of candles of up to a
// day, and none between Saturday noon and Sunday noon in UTC, when every stock exchange is closed.
func closesAtWeekends(s *Series) bool {
	atWeekend := func(c Candle) bool { return time.UnixMilli(c.MS).UTC().Add(12*time.Hour).Weekday() == time.Sunday }
	length := time.Duration(s.Candles[len(s.Candles)-1].MS-s.Candles[0].MS) * time.Millisecond
	return s.Interval <= day && length >= 7*day && !slices.ContainsFunc(s.Candles, atWeekend)
}

// mayBeSplit reports whether a price fall by this factor may be a stock split. News can cause such
// falls too, so the threshold is higher if the file has its own split data.
func (e *evidence) mayBeSplit(fall float64) bool {
	switch {
	case e.splitColumn || len(e.adjustments) > 0:
		// The file may state this split, but in the wrong row.
		isStated := func(a adjustment) bool { return apart(apart(fall, 1), apart(a.split, 1)) < 1.03 }
		return apart(fall, 1) > 1.9 || apart(fall, 1) > spikeFactor && slices.ContainsFunc(e.adjustments, isStated)
	case apart(fall, 1) > minObviousSplit:
		return true
	}
	isSmallSplit := apart(fall, 5.0/4) < 1.02 || apart(fall, 4.0/3) < 1.02
	return isSmallSplit && !e.adjustedClose
}

// when names a candle by its open time in UTC.
func when(ms int64) string {
	return strings.TrimSuffix(time.UnixMilli(ms).UTC().Format(time.DateTime), " 00:00:00")
}
