package candle

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const (
	// smallestSplit is the least step of adjusted close / close that is taken for a split. It lies
	// between ordinary dividends and a split of 11 for 10.
	smallestSplit = 1.09
	// minObviousSplit is the smallest split ratio that can't be confused with an overnight price
	// move.
	minObviousSplit = 1.4
)

var (
	adjustedNames = []string{"adjclose", "adjustedclose", "closeadj", "closeadjusted", "adjusted"}
	splitNames    = []string{"splitcoefficient", "splitratio", "splitfactor", "stocksplits", "splits", "split"}
)

// adjustment is what a row states about splits and dividends. A row that states nothing has none.
type adjustment struct {
	ms int64
	// ratio is adjusted close / close, or 0 if the adjusted close is missing.
	ratio float64
	// split is new shares per old share, or 1.
	split float64
}

// split is a split between a candle and the one before it.
type split struct {
	candle int
	factor float64
}

// readAdjustment keeps what a row's adjusted close and split columns state.
func (t *table) readAdjustment(line int, c *Candle, fields []string) error {
	if t.adjusted == none && t.split == none {
		return nil
	}
	a := adjustment{ms: c.MS, ratio: 1, split: 1}
	if t.adjusted != none && fields[t.prices[3]] != at(fields, t.adjusted) {
		a.ratio = t.float(at(fields, t.adjusted)) / t.float(fields[t.prices[3]])
	}
	if field := at(fields, t.split); !missing(field) {
		shares, per, isPair := strings.Cut(strings.Replace(field, "/", ":", 1), ":")
		if !isPair {
			per = "1"
		}
		if _, ok := t.number(shares); !ok || t.float(per) == 0 {
			return refuse(t.name, line,
				"split: expected a ratio such as 2, 0.1 or 3:2, found %s; fix or delete the line", quote(field))
		}
		a.split = cmp.Or(t.float(shares)/t.float(per), 1) // yfinance writes 0 for none
	}
	if a.ratio != 1 || a.split != 1 {
		t.evidence.adjustments = append(t.evidence.adjustments, a)
	}
	return nil
}

// float returns a field's number, or 0 if it has none.
func (t *table) float(field string) float64 {
	d, ok := t.number(field)
	f, err := strconv.ParseFloat("0"+d.whole+"."+d.fraction, 64)
	if !ok || err != nil {
		return 0
	}
	return f
}

// adjustSplits rescales earlier candles for splits, and notes what it did. A split that the columns
// state is applied only if the prices show it, because many vendors have adjusted them already.
func (r *reader) adjustSplits(name string, candles []Candle) error {
	stated := r.evidence.adjustments
	if len(stated) == 0 {
		return nil
	}
	slices.SortStableFunc(stated, func(a, b adjustment) int { return cmp.Compare(a.ms, b.ms) })
	var splits []split
	var before adjustment
	dividends := 1.0
	isProduct := false // a split column whose value repeats is a running product, from either end
	for i := range candles {
		c := &candles[i]
		now := adjustment{ratio: 1, split: 1}
		for ; len(stated) > 0 && stated[0].ms <= c.MS; stated = stated[1:] {
			if stated[0].split != 1 { // also on a day without trading
				now.split = stated[0].split
			}
			if stated[0].ms == c.MS {
				now.ratio = cmp.Or(stated[0].ratio, before.ratio)
			}
		}
		if i > 0 {
			step := 1.0
			claimed := now.split
			if before.ratio > 0 {
				step = now.ratio / before.ratio
			}
			isProduct = isProduct || now.split != 1 && now.split == before.split
			if isProduct {
				claimed = nearest(ratio(candles[i-1].Close, c.Open), now.split/before.split, before.split/now.split)
			}
			factor, ok := r.splitFactor(&candles[i-1], c, claimed, step)
			if !ok {
				return refuse(name, 0, "a split of %s falls within the candle of %s, which mixes old and new prices; "+
					"export daily candles, or adjusted prices", splitName(step), when(c.MS))
			}
			if factor != 1 {
				splits = append(splits, split{i, factor})
				event := "split"
				if claimed == 1 { // the adjusted close does not tell them apart
					event = "split or large payout"
				}
				r.notes.add(fmt.Sprintf("%s of %s on %s: earlier prices and volumes are adjusted",
					event, splitName(factor), when(c.MS)))
			} else if claimed != 1 {
				r.notes.count("stated splits that the prices already include", when(c.MS), 0)
			}
			if factor == 1 && apart(step, 1) < minObviousSplit {
				dividends *= step
			}
		}
		before = now
	}
	note := "dividends are left out"
	if dividends > 1.0001 {
		note += fmt.Sprintf(": by the adjusted close they add %.2f %% over the whole file", 100*(dividends-1))
	}
	if dividends > 1.0001 || splits != nil {
		r.notes.add(note)
	}
	return rescale(name, candles, splits)
}

// splitFactor returns the split that the prices show between two candles, or 1. claimed is the
// split column's value, and step the change of adjusted close / close. ok is false if the split
// falls within the second candle.
func (r *reader) splitFactor(before, c *Candle, claimed, step float64) (factor float64, ok bool) {
	gap := ratio(before.Close, c.Open)
	within := apart(step, 1) >= minObviousSplit && nearest(gap, 1, step) == 1 &&
		nearest(ratio(c.Open, c.Close), 1, step) != 1
	switch {
	case within:
		return 0, false
	case apart(claimed, 1) >= minObviousSplit: // some vendors state old shares per new share
		return nearest(gap, 1, claimed, 1/claimed), true
	case claimed != 1 && r.evidence.adjustedClose:
		return nearest(step, 1, claimed, 1/claimed), true
	case claimed != 1:
		return nearest(gap, 1, claimed), true
	case apart(step, 1) >= smallestSplit:
		return nearest(gap, 1, step), true
	}
	return 1, true
}

// rescale divides the prices before each split by its factor, and multiplies the volumes.
func rescale(name string, candles []Candle, splits []split) error {
	factor := 1.0
	for i := len(candles) - 1; i >= 0; i-- {
		if last := len(splits) - 1; last >= 0 && splits[last].candle > i {
			factor *= splits[last].factor
			splits = splits[:last]
		}
		if factor == 1 {
			continue
		}
		c := &candles[i]
		for _, price := range []*fixed.Value{&c.Open, &c.High, &c.Low, &c.Close} {
			units := math.Round(float64(*price) / factor)
			if fits := units >= 500 && units < math.MaxInt64; !fits {
				return refuse(name, 0,
					"adjusted for splits, the prices of %s are out of range; delete the rows up to then", when(c.MS))
			}
			*price = fixed.Value(units)
		}
		scaled, _ := parseDecimal(strconv.FormatFloat(c.Volume.float()*factor, 'e', 11, 64))
		c.Volume = scaled.volume()
	}
	return nil
}

func splitName(factor float64) string {
	if factor < 1 {
		return fmt.Sprintf("1 for %.4g", 1/factor)
	}
	return fmt.Sprintf("%.4g for 1", factor)
}

// nearest returns the first of the candidates that differs from x by the smallest factor.
func nearest(x float64, candidates ...float64) float64 {
	return slices.MinFunc(candidates, func(a, b float64) int { return cmp.Compare(apart(x, a), apart(x, b)) })
}

// apart returns the factor between two positive numbers, which is at least 1.
func apart(a, b float64) float64 { return max(a, b) / min(a, b) }

func ratio(a, b fixed.Value) float64 { return float64(a) / float64(b) }

func (v Volume) float() float64 {
	f, _ := strconv.ParseFloat(v.String(), 64) // infinite if out of range
	return f
}
