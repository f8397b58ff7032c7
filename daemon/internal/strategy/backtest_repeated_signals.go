package strategy

import "github.com/taudaemon/taudaemon/daemon/core"

// Repeats returns what Ask would return for the candle that opens at ms, but without its reason. n is the number
// of candles from that one on that have this signal, and at most most. It is 0 if Ask has side effects, or needs
// to know more than whether a position is held. No long may be waiting.
func (s *Signals) Repeats(ms int64, held bool, most int) (signal core.Proposal, n int) {
	row, found := s.row(ms)
	if !found {
		return signal, 0
	}
	signal, known := s.foreseen(s.rows[row], held)
	if !known {
		return signal, 0
	}
	rows := s.rows[row:min(row+most, len(s.rows))]
	for n = 1; n < len(rows); n++ {
		if rows[n] == rows[n-1] {
			continue
		}
		if next, known := s.foreseen(rows[n], held); !known || next != signal {
			break
		}
	}
	return signal, n
}

// foreseen returns a row's signal without its reason, and whether that is known without a request.
func (s *Signals) foreseen(row signalRow, held bool) (signal core.Proposal, known bool) {
	p := &s.distinct[row.signal]
	if held && (p.hasFlatAbove || s.reviewed) || s.reviewed && p.Want == core.Long {
		return signal, false
	}
	switch {
	case !held:
		signal = p.resolve(nil)
	case p.Want == core.Keep && row.flat:
		signal.Want = core.Flat
	default:
		signal = p.resolve(&Position{})
	}
	signal.Why = ""
	return signal, true
}
