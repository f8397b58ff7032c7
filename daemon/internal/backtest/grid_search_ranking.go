package backtest

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// Rank is the figure by which a search compares results: one of [Ranks].
type Rank string

// Ranks are the valid values of a Rank.
var Ranks = []Rank{"net", "return", "sharpe", "sortino", "calmar", "drawdown"}

// Check returns an error unless k is empty or one of Ranks.
func (k Rank) Check() error {
	if k != "" && !slices.Contains(Ranks, k) {
		return fmt.Errorf("--rank: expected one of %v, found %q", Ranks, k)
	}
	return nil
}

// of returns the figure as a score, which is higher for a better result and nil if it is undefined.
func (k Rank) of(r *Result) (score *float64, format func(*float64) string) {
	switch k {
	case "return":
		return &r.Return, change
	case "sharpe":
		return r.Sharpe, plain
	case "sortino":
		return r.Sortino, plain
	case "calmar":
		return r.Calmar, plain
	case "drawdown":
		format = func(*float64) string { return percent(r.MaxDrawdownBps) }
		if r.Trades == 0 && r.Net == 0 { // otherwise doing nothing would always win
			return nil, format
		}
		return new(-r.drawdown), format
	}
	return new(float(r.Net)), func(*float64) string { return signed(r.Net) }
}

func (k Rank) text(r *Result) string {
	score, format := k.of(r)
	return format(score)
}

// compare returns a negative number if a is better than b. An undefined figure is the worst.
func (k Rank) compare(a, b *Result) int {
	score := func(r *Result) float64 {
		if v, _ := k.of(r); v != nil {
			return *v
		}
		return math.Inf(-1)
	}
	return cmp.Compare(score(b), score(a))
}

// flaw is why a result must not look good, whatever its figure is.
type flaw string

const (
	untraded   flaw = "no trade"
	endedEarly flaw = "ended by a limit"
	noFigure   flaw = "figure undefined"
)

// Class returns the CSS class of the flaw's pattern.
func (f flaw) Class() string {
	return map[flaw]string{untraded: "idle", endedEarly: "ended-early", noFigure: "undefined"}[f]
}

// flaw returns the flaw of a result, or "" if it has none.
func (k Rank) flaw(r *Result) flaw {
	switch score, _ := k.of(r); {
	case r.Ended > 0:
		return endedEarly
	case r.Trades == 0 && r.Net == 0:
		return untraded
	case score == nil:
		return noFigure
	}
	return ""
}

// describe returns the figure with its flaw.
func (k Rank) describe(r *Result) string {
	if flaw := k.flaw(r); flaw != "" {
		return fmt.Sprintf("%s (%s)", k.text(r), flaw)
	}
	return k.text(r)
}
