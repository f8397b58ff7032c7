package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/loop/proposal"
)

// This file decides when the loop follows up on a live candle that the strategy has not answered. See
// proposal/live_candle_requests.go and proposal/sampled_bar_retry.go for the requests themselves.

// followUpPause is the least time between the start of a tick and a follow-up.
const followUpPause = time.Second

// responseWait returns how long the loop can wait for the strategy's response at the moment.
func (l *Loop) responseWait() proposal.Wait {
	// A candle that has had a position can't buy, so it need not wait until buys are possible. That
	// may take until the next close, because the preflight of a start with a position waits for a
	// tick.
	mayBuy := !l.state.Strategy.Unanswered.Held
	switch {
	case mayBuy && l.rechecker.barsWait():
		return proposal.Postpone
	case l.Executor.Exposed() && ticksTimePosition(l.Specs, &l.boot.Params):
		return proposal.WaitInTick
	}
	return proposal.WaitForLate
}

// followUpAt returns when followUp is due, or Never.
func (l *Loop) followUpAt() time.Duration {
	at, ok := l.proposals.FollowUpAt()
	if !ok || l.responseWait() != proposal.WaitForLate {
		return Never
	}
	trading := l.Executor.Exposed() && !holdsPosition(&l.state)
	// After the next close, a tick would take the place of that candle's regular tick.
	closed := l.boot.OnCloses && !sameCandle(&l.state, l.Clock.Wall().UnixMilli())
	return when(!trading && !closed, max(at, l.due.checked+followUpPause))
}

// followUp repeats the strategy's request, or runs the extra tick that takes its result.
func (l *Loop) followUp(running context.Context) error {
	if needsTick := l.proposals.FollowUp(running, &l.obs); !needsTick {
		return nil
	}
	l.prepareGates(running)
	return l.extraTick(running)
}
