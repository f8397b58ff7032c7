package notify

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

func flatTick(d core.Decision, pushed ...core.Proposal) *loop.TickEvent {
	status := loop.RunStatus{State: &core.State{}, Boot: &core.Boot{}}
	return &loop.TickEvent{RunStatus: status, Obs: &core.Observation{Pushed: pushed}, Decision: &d}
}

func TestDeniedLongIsAnnouncedUnlessItsSenderKeepsRepeatingIt(t *testing.T) {
	const dropped = "Dropped the signal to buy, because the agent was told to stop buying."
	w := &core.PendingLong{Proposal: core.Proposal{ID: "a"}, Ended: reason.AgentStopped}
	r := newRecorder(t)
	now := time.Now()
	for _, step := range []struct {
		after time.Duration
		want  []string
	}{{0, []string{dropped}}, {5 * time.Minute, nil}, {5 * time.Minute, nil}, {6 * time.Minute, []string{dropped}}} {
		now = now.Add(step.after)
		r.announceEndedWait(flatTick(core.Decision{Facts: core.Facts{Counted: "a", Long: w}}), now)
		r.expect(step.want...)
	}
}

func TestLongIsAnnouncedIfAnEarlierFlatOverridesIt(t *testing.T) {
	flat := core.Proposal{ID: "flat", Want: core.Flat}
	long := core.Proposal{ID: "long", Want: core.Long}
	d := core.Decision{Facts: core.Facts{Counted: "flat"}}
	r := newRecorder(t)
	r.announceEndedWait(flatTick(d, long, flat), time.Now())
	r.expect()
	r.announceEndedWait(flatTick(d, flat, long), time.Now())
	r.expect("Dropped the signal to buy, because a flat that arrived just before it takes priority.")
}

func TestLostRequestForApprovalIsAnnounced(t *testing.T) {
	const lapsed = "The request to buy 1 ETH has lapsed, and nothing was bought. It ended because "
	request := &core.BuyRequest{ID: "r", Qty: fixed.One, Expires: 1000}
	for name, c := range map[string]struct {
		restart bool
		tick    core.Decision
		ms      int64
		want    []string
	}{
		"a restart": {restart: true, ms: 999, want: []string{lapsed + "the agent was restarted."}},
		"a block": {tick: core.Decision{Blocked: reason.MarketClosed},
			want: []string{lapsed + "the market is not open."}},
		"its time": {restart: true, ms: 1000},
		"a flat":   {tick: core.Decision{Blocked: reason.MarketClosed, Facts: core.Facts{Want: core.Flat}}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRecorder(t)
			r.request = request
			r.requestPushed = true
			if c.restart {
				r.Resume(&core.State{Request: request}, false)
			}
			e := flatTick(c.tick)
			r.noteLostRequest(e)
			r.announceRequest(e.RunStatus, c.ms)
			r.expect(c.want...)
		})
	}
}
