package strategy

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// probes is how many rows are probed of each kind: those where the signal changes, and all others.
const probes = 32

// ProbeResult is what the probes for look-ahead bias have found out about a program's signals.
type ProbeResult struct {
	// Passed is true if the signals were probed, and no look-ahead bias was found.
	Passed bool
	// Warning is a reason why the signals or reviews can differ in live trading, or "".
	Warning string
}

// probe probes the signals s of p in the process that start returns, unless the ProbeCache has them.
func (b *Batch) probe(ctx context.Context, p *Program, s *Signals, start func() (*worker, error)) error {
	warning, err := b.Probes.once(s.digest(), "signals", func() (warning string, _ error) {
		w, err := start()
		if err != nil {
			return "", err
		}
		err = w.isolate(ctx, func() (err error) {
			warning, err = w.check(ctx, s)
			return err
		})
		return warning, err
	})
	if err == nil {
		b.passed(p, s.key, warning)
	}
	return err
}

// passed records that a probe of the program with that key has passed, and reports its warning.
func (b *Batch) passed(p *Program, key, warning string) {
	if warning != "" {
		b.Warn(strings.Join(p.Command, " ") + ": " + warning)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	// Runs are concurrent, so the warning that is kept must not depend on which came first.
	if known := b.probed[key].Warning; warning == "" || known != "" && known < warning {
		warning = known
	}
	b.probed[key] = ProbeResult{Passed: true, Warning: warning}
}

// check probes the signals that w computed.
func (w *worker) check(ctx context.Context, s *Signals) (warning string, _ error) {
	differ, probed, err := s.probe(func(part recording) (conditional, error) {
		got, err := w.sendColumns(ctx, part)
		if err != nil {
			return conditional{}, part.failure(err)
		}
		return parseSignal(got.Wants[len(got.Wants)-1])
	})
	if err == nil && differ == 0 {
		return "", nil
	}
	if err := cmp.Or(w.checkRepeatable(ctx, s), err); err != nil {
		return "", err
	}
	return fmt.Sprintf("%d of %d probed signals %s", differ, probed, s.shortWindow()), nil
}

// checkRepeatable recomputes the signals and returns an error if they differ from s. The probes
// would mistake such nondeterminism for look-ahead bias or a short window. It returns nil if the
// program fails.
func (w *worker) checkRepeatable(ctx context.Context, s *Signals) error {
	got, _ := w.sendColumns(ctx, s.recording)
	again, err := newSignals(s.recording, &got, s.window)
	for row := 0; err == nil && row < len(again.rows); row++ {
		if p := again.at(row); !sameTarget(p, s.at(row)) {
			return fmt.Errorf("the strategy keeps state between calls, or is random: on the same candles, its signal "+
				"for %s was %s, and then %s; compute it from the candles alone, or test with --candle-by-candle",
				openTime(&s.candles[row]), target(s.at(row)), target(p))
		}
	}
	return nil
}

// probe asks for some signals again, with only the window that the strategy has live. last returns
// the signal of the last candle of a part of the recording.
//
// A signal that differs even with all earlier candles depends on later ones, which is an error. One
// that differs only with the window, as that of a long EMA can, is counted in differ. Probes are a
// sample: passing them does not prove that there is no look-ahead bias.
func (s *Signals) probe(last func(recording) (conditional, error)) (differ, probed int, _ error) {
	rows := s.probedRows()
	for _, row := range rows {
		whole := s.at(row)
		got, err := last(s.live(row, s.window))
		if err != nil {
			return 0, 0, err
		}
		if sameTarget(got, whole) {
			continue
		}
		if got, err = last(s.upTo(row)); err != nil {
			return 0, 0, err
		}
		if !sameTarget(got, whole) {
			return 0, 0, fmt.Errorf("the strategy has look-ahead bias: its signal for the candle of %s is "+
				"%s if it sees later candles, and %s if not; look for a negative shift, a centered window, "+
				"a statistic of the whole series or resampling, or test with --candle-by-candle",
				openTime(&s.candles[row]), target(whole), target(got))
		}
		differ++
	}
	return differ, len(rows), nil
}

// shortWindow ends the warning about signals that depend on more candles than a strategy has live.
func (s *Signals) shortWindow() string {
	series := ""
	if len(s.series) > 0 {
		series = " or the history of its series"
	}
	return fmt.Sprintf("change if the strategy gets only its window of %d candles, as it does live; "+
		"raise the window%s, or test with --candle-by-candle", s.window, series)
}

// probedRows returns the rows to probe, oldest first. From each section of the recording it picks
// the row where look-ahead would gain most (see foresight), or else the middle one. It skips rows
// without a full window, unless they are most of the recording.
func (s *Signals) probedRows() []int {
	changes := []int{}
	others := make([]int, 0, len(s.rows))
	for row := s.firstProbed; row < len(s.rows); row++ {
		if s.changesAt(row) {
			changes = append(changes, row)
		} else {
			others = append(others, row)
		}
	}
	var rows []int
	for _, kind := range [][]int{changes, others} {
		n := min(probes, len(kind))
		for i := range n {
			row := kind[(2*i+1)*len(kind)/(2*n)]
			for _, other := range kind[i*len(kind)/n : (i+1)*len(kind)/n] {
				if len(s.series) > 0 && s.foresight(other) > s.foresight(row) {
					row = other
				}
			}
			rows = append(rows, row)
		}
	}
	slices.Sort(rows)
	return rows
}

// changesAt reports whether a row has a long or a flat that the row before has not.
func (s *Signals) changesAt(row int) bool {
	if row > 0 && s.rows[row] == s.rows[row-1] {
		return false
	}
	want := s.at(row).mayWant()
	return want != core.Keep && (row == 0 || want != s.at(row-1).mayWant())
}

// foresight returns the largest relative price move from a row to the close of any series' candle
// that is still forming at that row. Look-ahead bias is most likely to show where this move is
// large.
func (s *Signals) foresight(row int) (move float64) {
	now := &s.candles[row]
	for i := range s.series {
		interval := s.series[i].IntervalMS
		end, _ := slices.BinarySearchFunc(s.candles, (now.MS/interval+1)*interval, func(c Bar, ms int64) int {
			return cmp.Compare(c.MS, ms)
		})
		move = max(move, math.Abs(float64(s.candles[end-1].Close-now.Close)/float64(now.Close)))
	}
	return move
}

// sameTarget reports whether two signals are equivalent. It ignores their Why texts, which may
// differ in an indicator's last digit.
func sameTarget(a, b conditional) bool {
	sameCondition := a.hasFlatAbove == b.hasFlatAbove && a.flatAbove == b.flatAbove && a.entryOnly == b.entryOnly
	sameSize := a.Size == b.Size && sameLevel(a.Amount, b.Amount) && sameLevel(a.KeepShare, b.KeepShare)
	sameLevels := sameLevel(a.Stop, b.Stop) && sameLevel(a.Target, b.Target) && sameLevel(a.Below, b.Below)
	return sameCondition && sameSize && sameLevels && a.Want == b.Want && a.ValidMS == b.ValidMS
}

// sameLevel reports whether two prices are within 1 bps. Smoothed indicators, such as ATR, vary
// slightly with the candle they start from.
func sameLevel(a, b fixed.Value) bool { return max(a, b)-min(a, b) <= min(a, b)/fixed.BpsScale }

func target(p conditional) string {
	var parts []string
	add := func(name string, v fixed.Value) {
		if v > 0 {
			parts = append(parts, name+" "+v.String())
		}
	}
	add("size", p.Size)
	add("amount", p.Amount)
	add("below", p.Below)
	add("hold", p.KeepShare)
	add("stop", p.Stop)
	add("target", p.Target)
	if p.hasFlatAbove {
		parts = append(parts, flatAboveKey+" "+p.flatAbove.String())
	}
	if p.entryOnly {
		parts = append(parts, entryOnlyKey)
	}
	if len(parts) == 0 {
		return string(p.Want)
	}
	return fmt.Sprintf("%s with %s", p.Want, strings.Join(parts, ", "))
}

// CheckHistory returns a warning if a strategy's first request has fewer candles than its window,
// or else "".
func CheckHistory(history int64, window int) string {
	if history+1 >= int64(window) {
		return ""
	}
	return fmt.Sprintf("spec.strategy.history is %d, but the strategy's window is %d candles: set it to at least %d, "+
		"or signals after a start can differ from a backtest's", history, window, window-1)
}
