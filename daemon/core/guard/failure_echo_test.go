package guard_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

func bits(s string) (list []bool) {
	for _, c := range s {
		list = append(list, c == '1')
	}
	return list
}

// TestEcho uses the echo as a tick does. Judge gets the anomalies that are known before the kernel
// runs. Next gets all anomalies of the tick.
func TestEcho(t *testing.T) {
	for _, c := range []struct {
		name string
		hold uint64
		// one character a tick: an anomaly before the kernel ran, one after it, and whether the
		// echo is on
		before, after, on string
	}{
		{"without an anomaly there is no echo", 2, "000", "000", "000"},
		{"an anomaly turns the echo on for its own tick and two more", 2, "010000", "000000", "011100"},
		{"an anomaly after the kernel turns it on from the next tick", 2, "000000", "010000", "001100"},
		{"an anomaly during the echo starts the count again", 2, "01010000", "00000000", "01111100"},
		{"an anomaly at every tick keeps it on", 2, "01111000", "00000000", "01111110"},
		{"an echo of three ticks", 3, "1000000", "0000000", "1111000"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var e guard.Echo
			before := bits(c.before)
			after := bits(c.after)
			on := bits(c.on)
			for i := range on {
				known := 0
				all := 0
				if before[i] {
					known = 1
					all = 1
				}
				if after[i] {
					all++
				}
				if got := e.Judge(known).On; got != on[i] {
					t.Fatalf("tick %d: expected %t, found %t", i, on[i], got)
				}
				e = e.Next(all, c.hold)
			}
		})
	}
}
