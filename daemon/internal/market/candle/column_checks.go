package candle

import (
	"math"
	"slices"
	"strconv"
	"time"
)

// maxVotes is how many candles are examined to choose between two interpretations of the columns.
// More would only cost time.
const maxVotes = 10_000

// vote counts the pairs of neighbouring candles that better fit an alternative interpretation of
// the columns, and those that better fit ours.
type vote struct{ other, ours float64 }

// add gives one vote to the interpretation with the smaller error.
func (v *vote) add(other, ours float64) {
	if other < ours {
		v.other++
	} else if ours < other {
		v.ours++
	}
}

// lost reports whether the alternative interpretation leads by over three standard deviations of
// random votes, which takes at least ten pairs.
func (v *vote) lost() bool { return v.other-v.ours > 3*math.Sqrt(v.other+v.ours) }

// checkGuesses refuses candles that are individually valid, but together suggest that the columns
// or times were misinterpreted.
func (r *reader) checkGuesses(name string, candles []Candle) error {
	var swapped, priceAsVolume vote
	for i := 1; i < min(len(candles), maxVotes); i++ {
		before := &candles[i-1]
		c := &candles[i]
		swapped.add(math.Abs(float64(c.Close-before.Open)), math.Abs(float64(c.Open-before.Close)))
		if r.evidence.headerless && c.Volume != before.Volume {
			// A volume changes far more from row to row than a price does.
			priceAsVolume.add(apart(c.Volume.float(), before.Volume.float())-1,
				2*(apart(float64(c.Close), float64(before.Close))-1))
		}
	}
	switch {
	case swapped.lost():
		return refuse(name, 0, "expected each open near the previous close, found each close near the previous open; "+
			"open and close are swapped, or the times run backwards; write a header that names the columns")
	case priceAsVolume.lost():
		return refuse(name, 0,
			"the column after the close behaves like a price, not like a volume; add a header that names the columns")
	case r.evidence.headerless && swapped.other > swapped.ours:
		r.warnOfColumns("open and close may be swapped")
	case priceAsVolume.other > priceAsVolume.ours:
		r.warnOfColumns("the column after the close may be a price, not a volume")
	}
	for _, layout := range []string{"2006010215", "0601021504"} {
		isNoDate := func(c Candle) bool {
			const from = 1_970_000_000_000 // it reads as the year 1970, and as Unix time is in 2032
			if c.MS < from || c.MS%1000 != 0 {
				return true
			}
			_, err := time.Parse(layout, strconv.FormatInt(c.MS/1000, 10))
			return err != nil
		}
		if !slices.ContainsFunc(candles, isNoDate) {
			return refuse(name, 0,
				"times such as %d read better as a date and hour than as Unix seconds; write them as 2024-01-31 17:00",
				candles[0].MS/1000)
		}
	}
	return nil
}

func (r *reader) warnOfColumns(note string) {
	r.evidence.warnings = append(r.evidence.warnings, QualityWarning{Kind: Columns})
	r.notes.add(note)
}

// roughness returns the sum of the relative price gaps from each close to the next open. If the
// times were parsed correctly, sorting by time lowers it.
func roughness(rows []Candle) (sum float64) {
	for i := 1; i < len(rows); i++ {
		sum += apart(float64(rows[i-1].Close), float64(rows[i].Open)) - 1
	}
	return sum
}

// moveToOpenTimes corrects times that all end in 59 or 59.999 seconds: they are close times.
func (r *reader) moveToOpenTimes(s *Series) {
	interval := s.Interval.Milliseconds()
	if s.Interval < time.Minute || monthly(s.Interval) || s.Candles[0].MS < interval {
		return
	}
	for _, short := range []int64{1, 1000} {
		grid := min(interval, time.Hour.Milliseconds()/4) // every time zone lies on it
		if slices.ContainsFunc(s.Candles, func(c Candle) bool { return (c.MS+short)%grid != 0 }) {
			continue
		}
		for i := range s.Candles {
			s.Candles[i].MS += short - interval
		}
		for i := range s.QualityWarnings {
			s.QualityWarnings[i].MS += short - interval
		}
		r.notes.add("the times are close times, and were moved to the candles' opens")
	}
}
