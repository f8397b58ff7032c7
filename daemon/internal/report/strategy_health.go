package report

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

const editedStrategy = "no signal has arrived since spec.strategy was edited"

// NoteTestCall takes the description of a test call that the strategy has failed. Reports show it
// until the strategy answers a real request. Unlike the other methods, it may be called from any
// goroutine.
func (r *Reporter) NoteTestCall(failure string) { r.testCall.Store(&failure) }

// AwaitStrategyProbe keeps a strategy that was down before a restart in the list until a probe succeeds.
// Call it after Continue.
func (r *Reporter) AwaitStrategyProbe() {
	if earlier := r.earlierStrategyDown; earlier != nil {
		r.strategyProbe.Store(&earlier.Detail)
		r.problemTimes[fault.StrategyDown] = sighting{since: earlier.Since.Time}
	}
}

// NoteStrategyProbe takes why the strategy's service accepts no connection, or nil. Any goroutine may
// call it.
func (r *Reporter) NoteStrategyProbe(err error) { r.strategyProbe.Store(new(errorText(err))) }

// NoteCandleProbe takes why the exchange serves no candles, or nil. Any goroutine may call it.
func (r *Reporter) NoteCandleProbe(err error) { r.candleProbe.Store(&err) }

// strategyHealth returns the strategy's health. Its error also says if an edit may be the cause.
func strategyHealth(status *loop.RunStatus) proposal.Health {
	h := status.Strategy
	if h.Error != "" && !h.Responded && status.State.Strategy.Edited(&status.Boot.Params) {
		h.Error = editedStrategy + "; " + h.Error
	}
	return h
}

// addStrategy adds the strategy's health to a report that has its problems.
func (r *Reporter) addStrategy(out *v1alpha1.Report, status *loop.RunStatus) {
	h := strategyHealth(status)
	p := &status.Boot.Params
	out.StrategyStarting = h.Condition == proposal.Starting
	switch {
	case out.NoSignals() != nil, h.Condition == proposal.NoCandles && !h.Recent: // A problem describes it.
	case h.Error != "" && h.Condition != proposal.NoCandles:
		out.StrategyWarning = clipped(explain.WithDetail("the last request to the strategy failed", h.Error))
	case status.State.SuspendsSilentTicks(p):
		out.StrategyWarning = editedStrategy + ", so strategy.silentTicks does not apply yet"
	}
}

// noteStrategy logs the first of the strategy's errors in a row, unless it was the last one logged.
func (r *Reporter) noteStrategy(h proposal.Health) {
	if h.Error != "" && r.strategyError == "" && h.Error != r.loggedError {
		r.loggedError = h.Error
		logging.Warn(r.log, "no signal from the strategy",
			"detail", sentences(explain.WithDetail("the strategy gave no signal", h.Error), "the agent keeps trying"))
	}
	r.strategyError = h.Error
}
