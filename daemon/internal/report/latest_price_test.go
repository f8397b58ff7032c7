package report

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

// oneStream has the price 101, from second 5.
type oneStream struct{ loop.Streams }

func (oneStream) Latest(int64) []guard.Quote {
	return []guard.Quote{{Source: "a", Price: 101 * fixed.One, Published: 5000, Received: 5000}}
}

func TestPriceFollowsTheStreamsOnlyWithoutAPosition(t *testing.T) {
	r := &Reporter{Streams: oneStream{}}
	boot := &core.Boot{}
	boot.Params.Freshness.MaxAgeMS = []int64{1000}
	boot.Params.Freshness.MinQuorum = 1
	for _, step := range []struct {
		name        string
		readMS, ms  int64
		held        fixed.Value
		unconfirmed bool
		want        string
	}{
		{"a position has its mark", 1000, 5000, 1, false, "100 at 01"},
		{"edited sources may be of another market", 1000, 5000, 0, true, "100 at 01"},
		{"a fresh stream", 1000, 5000, 0, false, "101 at 05"},
		{"a silent stream keeps its time", 1000, 9000, 0, false, "101 at 05"},
		{"a later tick", 8000, 9000, 0, false, "100 at 08"},
	} {
		status := loop.RunStatus{Boot: boot, State: &core.State{}, SourcesUnconfirmed: step.unconfirmed}
		status.Price = watch.Mark{Price: 100 * fixed.One, MS: step.readMS}
		status.State.Position.Qty = step.held
		price := r.latestPrice(status, step.ms)
		if got := price.Value + price.Time.Format(" at 05"); got != step.want {
			t.Errorf("%s: want %s, got %s", step.name, step.want, got)
		}
	}
}
