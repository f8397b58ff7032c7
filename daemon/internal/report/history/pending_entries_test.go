package history_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
)

func TestLongThatAwaitsApprovalEndsWithoutATick(t *testing.T) {
	for name, c := range map[string]struct {
		ended   reason.Code
		ms      int64
		outcome history.Outcome
		reason  reason.Code
	}{
		"a denial":        {reason.ApprovalDenied, 0, history.Denied, reason.ApprovalDenied},
		"a pause":         {reason.AgentStopped, 0, history.Denied, reason.AgentStopped},
		"another command": {"", 999, history.AwaitingApproval, reason.AwaitingApproval},
		"its deadline":    {"", 1000, history.Denied, reason.ApprovalLapsed},
	} {
		long := core.PendingLong{Proposal: core.Proposal{ID: "long", Want: core.Long}, Phase: core.AwaitingApproval}
		log := history.New(history.Agent{Market: "ETH/USD", Inbox: true})
		log.Now = func() time.Time { return time.UnixMilli(c.ms) }
		log.Tick(1, &core.Tick{
			Tick:    1,
			Obs:     &core.Observation{Pushed: []core.Proposal{long.Proposal}},
			Facts:   &core.Facts{Counted: "long", Long: new(long)},
			Request: &core.BuyRequest{ID: "request", Expires: 1000},
		})
		long.Ended = c.ended
		log.Command(&core.Books{Strategy: core.StrategyState{Long: &long}})

		got := log.Read(history.Query{Last: 1}).Ticks[0].Proposals[0]
		if got.Outcome != c.outcome || got.Reason != c.reason {
			t.Errorf("%s: want %s with the reason %s, got %+v", name, c.outcome, c.reason, got)
		}
	}
}
