package config

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// maxCandleOffset bounds what spreading adds to the delay from a candle's close to its trade.
const maxCandleOffset = 30 * time.Second

// Phase is an agent's place in any period, in 65536ths of it. Agents behind one IP address share the
// exchanges' rate limits, so each makes its periodic requests at its own phase. It is a hash of the
// agent's name, and so the same after a restart. No decision reads it.
type Phase uint16

// newPhase returns 0 for an agent that names no exchange.
func newPhase(name string, s *v1alpha1.TauDaemonSpec) Phase {
	namesCandles := s.Strategy != nil && s.Strategy.Candles != "" && s.Strategy.Candles != v1alpha1.CandlesSampled
	if len(s.Oracle.Exchanges) == 0 && s.Venue.Exchange() == nil && !namesCandles {
		return 0
	}
	sum := sha256.Sum256([]byte(name))
	return Phase(binary.BigEndian.Uint16(sum[:]))
}

// Of returns the offset into a period, in whole milliseconds. It is less than the period.
func (p Phase) Of(period time.Duration) time.Duration {
	return time.Duration(period.Milliseconds()*int64(p)>>16) * time.Millisecond
}

// CandleOffset returns how much later than the earliest agent this one fetches a candle, and ticks.
func (t *Tick) CandleOffset() time.Duration { return t.Phase.Of(min(t.Interval/4, maxCandleOffset)) }
