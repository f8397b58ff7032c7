package config

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// maxCandleOffset caps the delay that an agent's Phase adds between a candle's close and its tick.
const maxCandleOffset = 30 * time.Second

// Phase staggers an agent's periodic requests. It is an offset into the period, in 65536ths. This
// spreads the load of agents that share an IP address, and so the exchanges' rate limits. It is a
// hash of the agent's name, so a restart keeps it. No decision reads it.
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

// CandleOffset returns the delay that the agent's Phase adds to its candle fetch and its tick.
func (t *Tick) CandleOffset() time.Duration { return t.Phase.Of(min(t.Interval/4, maxCandleOffset)) }
