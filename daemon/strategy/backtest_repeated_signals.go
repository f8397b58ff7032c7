package strategy

import "github.com/taudaemon/taudaemon/daemon/core"

// Repeats reports whether Ask can be skipped for the candle that opens at ms, because it would
// repeat the previous candle's result without side effects. held is true if a position is open at
// both candles.
func (s *Signals) Repeats(ms int64, held bool) bool {
	row, found := s.row(ms)
	if !found || row == 0 || s.rows[row] != s.rows[row-1] {
		return false
	}
	p := &s.distinct[s.rows[row].signal]
	if held {
		return !p.hasFlatAbove && !s.reviewed
	}
	return !s.reviewed || p.Want != core.Long
}
