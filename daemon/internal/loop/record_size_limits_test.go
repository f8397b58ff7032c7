package loop_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// oversized is more than a record can hold.
var oversized = strings.Repeat("<", 70_000)

func TestPushedIDsDoNotOverflowASnapshot(t *testing.T) {
	a := agenttest.New(t, withInbox)
	push := openInbox(a)
	a.Start()
	a.Tick(1)
	for i := range 160 {
		push(fmt.Sprintf(`{"want": "keep", "id": "%03d%s", "why": %q}`, i, oversized[:97], oversized[:280]))
		if i%10 == 9 {
			a.Tick(1)
		}
	}
	a.Tick(10)
	if n := len(a.State().Strategy.Seen); n != 160 {
		t.Errorf("expected 160 remembered IDs, found %d", n)
	}
	a.Stop()
	a.CheckReplay()
}

// verbose is a venue and a strategy that say too much. It splits each fill into 2000.
type verbose struct {
	venue.Venue
	down bool
}

func (v *verbose) Account(ctx context.Context) core.Account {
	if v.down {
		return core.Account{Err: oversized}
	}
	return v.Venue.Account(ctx)
}

func (v *verbose) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	s := v.Venue.Do(ctx, o)
	s.Reason = oversized
	s.Fills = slices.Repeat([]core.Fill{{Qty: o.Qty / 2000, Price: o.Reference}}, 2000)
	return s
}

func (*verbose) WantsHistory() bool { return false }

func (*verbose) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: core.Long, Why: oversized}
}

func TestOversizedInputsHaltNothing(t *testing.T) {
	a := agenttest.New(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}", "oracle: {minQuorum: 2}",
		"tick: {interval: 1m}", "risk: {stopLossBps: 100}")
	v := &verbose{Venue: a.UseMarket(paper.Config{})}
	price := 100 * fixed.One
	a.UseVenue(v)
	a.Strategy = v
	a.Lease.Resume(oversized)
	a.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		good := guard.Quote{Source: "s", Price: price, Published: ms, Received: ms}
		return []guard.Quote{good, good, {Source: "s", Err: oversized}}
	}
	a.Start()
	a.Until("a position", 10, a.Holding)
	v.down = true
	price = 90 * fixed.One
	if a.Idle(15 * time.Second); !a.Flat() {
		t.Fatalf("expected an exit between ticks, found the steps %+v", a.Steps())
	}
	a.Tick(1)
	a.Restart()
	a.Tick(10)
	a.Stop()
	a.CheckReplay()
}
