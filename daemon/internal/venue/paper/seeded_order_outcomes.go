package paper

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// scenario is an order's predetermined outcome. It is derived from the seed and the client order
// id.
type scenario struct {
	rejected bool
	// part is the share of the quantity that is filled first, in basis points; 10000 is all of it.
	// The rest follows, or is cancelled.
	part    int64
	follows bool
	// lost: the order never arrives. late: it arrives this much later, and is unknown to the venue
	// until then. In both cases, and if only the reply is lost, the submitter gets no response.
	// silent: queries get none either, for this long.
	ambiguous, lost bool
	late, silent    time.Duration
}

// minAmbiguity is the smallest upper bound for an ambiguous order's random delay. The bound is four
// times the latency if that is longer.
const minAmbiguity = 2 * time.Second

func (c *Config) scenario(id string) scenario {
	var seed [8]byte
	binary.BigEndian.PutUint64(seed[:], uint64(c.Seed))
	h := sha256.Sum256(append(seed[:], id...))
	at := 0
	draw := func(below uint64) uint64 { // of 32 bytes, 4 each for 7 draws
		n := binary.BigEndian.Uint32(h[at:])
		at += 4
		return uint64(n) % below
	}
	hit := func(bps int64) bool { return int64(draw(fixed.BpsScale)) < bps }

	f := scenario{part: fixed.BpsScale, rejected: hit(c.RejectBps)}
	partial := hit(c.PartialBps)
	part := 1 + int64(draw(fixed.BpsScale-1))
	follows := draw(2) == 0
	if partial {
		f.part = part
		f.follows = follows
	}
	f.ambiguous = hit(c.AmbiguousBps)
	delay := time.Duration(draw(uint64(max(4*c.Latency, minAmbiguity).Milliseconds()))) * time.Millisecond
	switch kind := draw(3); {
	case !f.ambiguous:
	case kind == 0:
		f.silent = delay
	case kind == 1:
		f.lost = true
		f.silent = delay
	default:
		f.late = delay
	}
	return f
}

// first is the quantity that is filled first: at least one unit, and less than all if it is a part.
func (f *scenario) first(a core.Action) fixed.Value {
	if f.part == fixed.BpsScale || a.Side == core.Burn || a.Qty <= 1 {
		return a.Qty
	}
	part, err := a.Qty.MulBps(f.part, fixed.Floor)
	if err != nil { // unreachable: the factor is below 1
		return a.Qty
	}
	return max(part, 1)
}
