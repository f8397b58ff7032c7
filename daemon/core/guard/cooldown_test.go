package guard_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

func TestCooldown(t *testing.T) {
	for _, c := range []struct {
		name     string
		ticks    uint64
		sold, ok string
	}{
		{"without a sell an entry is allowed", 2, "000", "111"},
		{"no entry is allowed for two ticks after a sell", 2, "0100000", "1100111"},
		{"a sell during a cooldown starts it again", 2, "10100000", "10000111"},
		{"a cooldown of zero ticks never blocks", 0, "0110", "1111"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var g guard.Cooldown
			sold := bits(c.sold)
			ok := bits(c.ok)
			for i := range ok {
				if got := g.Judge().OK; got != ok[i] {
					t.Fatalf("tick %d: expected %t, found %t", i, ok[i], got)
				}
				g = g.Next(sold[i], c.ticks)
			}
		})
	}
}
