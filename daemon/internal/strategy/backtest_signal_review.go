package strategy

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// errReview is the error of a program that is still running, but whose review failed.
var errReview = errors.New("the strategy's review failed")

// These requests push and pop the program's state, so that the changes of a run or a probe can be
// undone.
const (
	saveState    = `{"state":"save"}` + "\n"
	restoreState = `{"state":"restore"}` + "\n"
)

// reviewer lets a program review the signals of one run. No other run uses the program meanwhile.
type reviewer struct {
	batch   *Batch
	program *worker
	signals *Signals
	command Program
	request []byte
	parsed  map[string]conditional
	counts  map[reviewKind]uint
}

// reviewKind classifies reviews. Each kind is sampled separately for look-ahead bias, so that rare
// kinds are checked too.
type reviewKind struct {
	want          core.Want
	held, changed bool
}

// review returns the reviewed signal of a row, or an error if the program fails or looks ahead.
func (r *reviewer) review(ctx context.Context, row int, held *Position) (conditional, error) {
	got, err := r.ask(ctx, row, held)
	if err != nil || row < r.signals.firstProbed {
		return got, err
	}
	kind := reviewKind{want: got.mayWant(), held: held != nil, changed: !sameTarget(got, r.signals.at(row))}
	r.counts[kind]++
	if !probeDue(r.counts[kind], kind.changed) {
		return got, nil
	}
	name := fmt.Sprintf("review %s: %s", r.request, target(got))
	warning, err := r.batch.Probes.once(r.signals.digest(), name, func() (string, error) {
		return r.probe(ctx, row, held, verdict{signal: got})
	})
	if warning != "" {
		r.batch.passed(&r.command, r.signals.key, warning)
	}
	return got, err
}

// probeDue reports whether to check the nth review of its kind for look-ahead bias. Checks get
// exponentially rarer, because each recomputes the indicators and the number of reviews is unknown.
func probeDue(n uint, changed bool) bool {
	powerOfFour := bits.OnesCount(n) == 1 && bits.TrailingZeros(n)%2 == 0
	return powerOfFour || changed && n <= 8
}

// ask asks for the review of a row of the columns that the program got last.
func (r *reviewer) ask(ctx context.Context, row int, held *Position) (conditional, error) {
	r.request = strconv.AppendInt(append(r.request[:0], `{"review":`...), int64(row), 10)
	r.request = append(held.append(r.request), "}\n"...)
	reply, err := r.program.exchange(ctx, r.request, 1)
	if err != nil {
		return conditional{}, err
	}
	if reply.Failed != "" {
		return conditional{}, fmt.Errorf("%w: %s", errReview, shorten(reply.Failed))
	}
	text := reply.Wants[0]
	if got, known := r.parsed[string(text)]; known {
		return got, nil
	}
	got, err := parseSignal(text)
	if err != nil {
		return conditional{}, fmt.Errorf("%w: %w", errReview, err)
	}
	if len(r.parsed) == maxParsed {
		clear(r.parsed)
	}
	r.parsed[string(text)] = got
	return got, nil
}

// verdict is the result of a probed review. A failure counts as a result, because the review may
// have read a row that the probe removed.
type verdict struct {
	signal conditional
	failed bool
}

func (v verdict) same(w verdict) bool { return v.failed == w.failed && sameTarget(v.signal, w.signal) }

func (v verdict) String() string {
	if v.failed {
		return "an error"
	}
	return target(v.signal)
}

// probe repeats a review with the candles that it would have live. If that differs, it finds out why.
func (r *reviewer) probe(ctx context.Context, row int, held *Position, got verdict) (warning string, _ error) {
	all := r.signals.recording
	window := all.live(row, r.signals.window)
	live, err := r.try(ctx, &window, len(window.candles)-1, held)
	if err != nil || live.same(got) {
		return "", err
	}
	// The first review may have changed the program's state, so repeat it for a fair comparison.
	if got, err = r.try(ctx, nil, row, held); err != nil || live.same(got) {
		return "", err
	}
	past, err := r.try(ctx, new(all.upTo(row)), row, held)
	if err != nil {
		return "", err
	}
	if past.same(got) {
		return "reviews " + r.signals.shortWindow(), nil
	}
	whole, err := r.try(ctx, &all, row, held)
	if err != nil {
		return "", err
	}
	if past.same(whole) {
		return "its review keeps state that is lost when the signals are computed again, " +
			"as they are live at each candle; keep it elsewhere, or test with --candle-by-candle", nil
	}
	return "", fmt.Errorf("the strategy has look-ahead bias, or is random: its review of the candle of %s is %s "+
		"if it sees later candles, and %s if not; read no later row, or test with --candle-by-candle",
		openTime(&all.candles[row]), whole, past)
}

// try reviews a row of other, or of the current candles if other is nil. It then restores the
// program's state.
func (r *reviewer) try(ctx context.Context, other *recording, row int, held *Position) (v verdict, err error) {
	err = r.program.isolate(ctx, func() (err error) {
		if other != nil {
			if _, err := r.program.sendColumns(ctx, *other); err != nil {
				return other.failure(err)
			}
		}
		v.signal, err = r.ask(ctx, row, held)
		if errors.Is(err, errReview) {
			v.failed = true
			return nil
		}
		return err
	})
	return v, err
}

// isolate runs f, and then takes a reviewing program back to its earlier state.
func (w *worker) isolate(ctx context.Context, f func() error) error {
	if !w.last.Review {
		return f()
	}
	if _, err := w.exchange(ctx, []byte(saveState), 0); err != nil {
		return err
	}
	failure := f()
	if _, err := w.exchange(ctx, []byte(restoreState), 0); failure == nil {
		return err
	}
	return failure
}

// exchange sends a line, and returns a reply with n signals.
func (w *worker) exchange(ctx context.Context, request []byte, n int) (batchReply, error) {
	return w.roundTrip(ctx, n, func(until time.Time) error { return w.write(ctx, request, until) })
}

// beginRun returns a copy of s with a dedicated process to review its signals. The process is in
// the state that it had after computing s.
func (b *Batch) beginRun(ctx context.Context, p *Program, key string, s *Signals) (*Signals, error) {
	w, err := b.worker(ctx, p, key, s.recording)
	if err != nil {
		return nil, err
	}
	if w.loaded != key {
		if _, err := w.sendColumns(ctx, s.recording); err != nil {
			return nil, s.failure(err)
		}
		w.loaded = key
	}
	if _, err := w.exchange(ctx, []byte(saveState), 0); err != nil {
		return nil, fmt.Errorf("the strategy could not begin a run: %w", err)
	}
	w.saved = true
	own := *s
	own.reviewer = &reviewer{
		batch:   b,
		program: w,
		signals: s,
		command: *p,
		parsed:  map[string]conditional{},
		counts:  map[reviewKind]uint{},
	}
	return &own, nil
}

// Close ends the run, so that another can use its program. Call it once.
func (s *Signals) Close() error {
	if s.reviewer != nil {
		s.reviewer.program.busy.Store(false)
	}
	return nil
}
