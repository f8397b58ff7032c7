package strategy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
)

// Signals is a strategy whose signal for each candle of a recording is known. A run may cover any
// part of the recording.
type Signals struct {
	recording
	spacing     int64 // the mean time between candles in milliseconds, at least 1
	window      int
	distinct    []conditional
	rows        []signalRow
	firstProbed int
	key         string        // in its Batch
	digest      func() []byte // see ProbeCache
	reviewed    bool          // the program reviews its signals
	reviewer    *reviewer     // of this run; all else is shared between runs, and never changes
	// lines is nil if the program draws none.
	lines func(context.Context, []int64) (indicator.Table, error)
}

type signalRow struct {
	signal int32 // an index of distinct
	flat   bool  // the last signal other than keep is flat
}

// maxParsed bounds the cache of parsed signals. With levels, most signals occur only once.
const maxParsed = 1024

func newSignals(all recording, got *batchReply, window int) (*Signals, error) {
	candles := all.candles
	s := &Signals{recording: all, window: window, firstProbed: all.warm(window)}
	s.rows = make([]signalRow, 0, len(candles))
	last := len(candles) - 1
	s.spacing = max((candles[last].MS-candles[0].MS)/int64(max(last, 1)), 1)
	parsed := map[string]int32{}
	flat := false
	for i, text := range got.Wants {
		n, known := parsed[string(text)]
		if !known {
			p, err := parseSignal(text)
			if err != nil {
				return nil, fmt.Errorf("the strategy's signal for the candle of %s: %w",
					openTime(&candles[len(s.rows)]), err)
			}
			if len(parsed) == maxParsed {
				clear(parsed)
			}
			n = int32(len(s.distinct))
			parsed[string(text)] = n
			s.distinct = append(s.distinct, p)
		}
		if want := s.distinct[n].Want; want != core.Keep {
			flat = want == core.Flat
		}
		for range got.Repeat[i] {
			s.rows = append(s.rows, signalRow{signal: n, flat: flat})
		}
	}
	return s, nil
}

func (s *Signals) at(row int) conditional { return s.distinct[s.rows[row].signal] }

// Window returns the number of candles that the signals depend on, as the program declared it.
func (s *Signals) Window() int { return s.window }

// WantsHistory returns false.
func (*Signals) WantsHistory() bool { return false }

// Ask returns the signal for the request's bar. Like taud.py, it turns a keep that follows a flat
// into a flat while the position is still open.
func (s *Signals) Ask(ctx context.Context, q *Request) core.Proposal {
	row, found := s.row(q.Bar.MS)
	if !found {
		return missing("the recording has no candle of %s", openTime(&q.Bar))
	}
	p := s.at(row)
	if s.reviewer != nil && (q.Position != nil || p.Want == core.Long) {
		reviewed, err := s.reviewer.review(ctx, row, q.Position)
		if err != nil {
			return missing("%v", err)
		}
		return reviewed.resolve(q.Position)
	}
	if p.Want == core.Keep && s.rows[row].flat && (q.Position != nil || q.Waiting) {
		return core.Proposal{Want: core.Flat}
	}
	return p.resolve(q.Position)
}

// row returns the row of the candle that opens at ms.
func (s *Signals) row(ms int64) (int, bool) {
	// Without gaps the row follows from the time. A search at each tick would cost 5 % of a backtest.
	row := int((ms - s.candles[0].MS) / s.spacing)
	found := row >= 0 && row < len(s.candles) && s.candles[row].MS == ms
	if !found {
		row, found = slices.BinarySearchFunc(s.candles, ms, func(c Bar, ms int64) int {
			return cmp.Compare(c.MS, ms)
		})
	}
	return row, found
}

// parseSignal parses one signal of a batch response: a target position, or an object with its
// fields. Any unknown key or invalid value is an error, because only backtests use batches.
func parseSignal(text []byte) (conditional, error) {
	object := text
	if !bytes.HasPrefix(text, []byte{'{'}) {
		object = fmt.Appendf(nil, `{"want":%s}`, text)
	}
	s, err := decodeSignal(object)
	if err != nil {
		return conditional{}, err
	}
	p, err := s.conditional()
	if err == nil && faultOf(&p.Proposal) != "" {
		err = errors.New(p.Ignored)
	}
	if err != nil {
		return p, fmt.Errorf("%w; it returned %.100s", err, text)
	}
	return p, nil
}

func openTime(bar *Bar) string { return time.UnixMilli(bar.MS).UTC().Format(time.RFC3339) }
