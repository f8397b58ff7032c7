package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestAQuorumResetsTheFallingLimitOfAnExit(t *testing.T) {
	p := testParams()
	p.ExitFloorBps = 1000
	w := newWorld(t, p)
	w.enter()
	for i, try := range []struct{ price, limit string }{
		{"", "98"},
		{"", "96"},
		{"100", "98"},
		{"", "98"},
		{"", "96"},
	} {
		sell := w.tick(w.observe(try.price)).Action
		if sell == nil || sell.Limit.String() != try.limit {
			t.Fatalf("try %d: expected a sell with the limit %s, found %+v", i+1, try.limit, sell)
		}
		w.settle(core.Cancelled, 0)
	}
}
