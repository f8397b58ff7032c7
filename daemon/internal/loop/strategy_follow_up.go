package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
)

// This file decides when the loop follows up on a live candle that the strategy has not answered. See
// proposal/live_candle_requests.go and proposal/sampled_bar_retry.go for the requests themselves.

// followUpPause is the least time between the start of a tick and a follow-up.
const followUpPause = time.Second

// RequestTime returns the timeout with which a running agent's strategy must be created. A request
// about a candle or a long sampled bar may outlast its tick.
func RequestTime(c *config.Config) time.Duration {
	if c.Strategy.Candles != nil || hasLongBars(c) {
		return proposal.RequestLife(c.Strategy.Timeout)
	}
	return c.Strategy.Timeout
}

// hasLongBars reports whether a response becomes overdue before the next bar is due. Otherwise the
// wait for it would keep a silent strategy from being counted.
func hasLongBars(c *config.Config) bool {
	return barLength(c) > proposal.RequestLife(c.Strategy.Timeout)
}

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
