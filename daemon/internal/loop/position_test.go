package loop_test

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// tagsItsEntry is always long, with another reason once it has a position.
type tagsItsEntry struct{ *candleAgent }

func (s tagsItsEntry) Ask(ctx context.Context, q *strategy.Request) core.Proposal {
	s.candleAgent.Ask(ctx, q)
	if q.Position != nil {
		return core.Proposal{Want: core.Long, Why: "later"}
	}
	return core.Proposal{Want: core.Long, Why: "dip", Stop: fixed.One}
}

func TestStrategyIsToldOfItsEntryAfterARestart(t *testing.T) {
	a := newCandleAgent(t, core.Long)
	a.Strategy = tagsItsEntry{a}
	a.Restart()
	a.Tick(3)
	a.Restart()
	a.Tick(1)
	opened := a.asked[1].Bar.MS
	got := a.asked[3].Position
	if got == nil || got.OpenedMS != opened || got.Why != "dip" || got.Stop != strategy.Number(fixed.One) {
		t.Errorf("expected a position opened at %d for a dip, with a stop at 1, found %+v", opened, got)
	}
	a.Stop()
	a.CheckReplay()
}
