package proposal

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// This file holds the complete rule for whether a strategy is starting or down. The rule counts time
// and not ticks, which may be a second or a day apart. It changes no decision.
//
//   - A strategy is starting while its first request is unanswered, for at most downAfter.
//   - It is down when a request has failed, and no response has come for downAfter.
//   - A slow start is not shown as an error before that.
//   - A strategy that has no request to answer is neither starting nor down. That includes an inbox.
//   - Candles that the exchange does not deliver are reported too, but not as the strategy's fault.
//   - So are candles that arrive too late for a buy, if two do so in a row. One is usual in a quiet market.
//   - A failed request for the first candles ends the start, because an outage must not change Ready.

const (
	downAfter = v1alpha1.StrategyDownAfter
	// longestCandleWait is how late a candle may be while its requests succeed. An exchange may publish
	// a candle only with the next trade, so a quiet market gets more time than a strategy does.
	longestCandleWait = 15 * time.Minute
)

// Condition says whether a strategy works.
type Condition int

const (
	// Working means that the strategy responds, or has nothing to respond to.
	Working Condition = iota
	// Starting means that the strategy has yet to answer its first request.
	Starting
	// Down means that the strategy keeps failing.
	Down
	// NoCandles means that the strategy can't be asked, because its candles do not arrive.
	NoCandles
)

// Health describes how the strategy responds in this run of the daemon.
type Health struct {
	Condition Condition
	// Error is why the last request failed, or why there are no candles. It is "" after a response and
	// during a normal start. It may quote the strategy.
	Error string
	// CandleErr is the cause of NoCandles. It may be nil.
	CandleErr error
	// Responded is true once the strategy has given a valid response.
	Responded bool
	// Recent is true for NoCandles that has not lasted for downAfter yet.
	Recent bool
	// LateCandles says why the last candles came too late for a buy. It is "" if they did not.
	LateCandles string
}

// remote is implemented by a Strategy that runs in another process.
type remote interface {
	// StartOver makes the next request a first one, which has the whole history.
	StartOver()
	// LastFailure classifies the last request, if that has failed.
	LastFailure() strategy.Failure
}

// health tracks the requests since the last response. Its times are those of Clock.Boot.
type health struct {
	responded bool
	// waits is true while a response is expected, and since is when that began.
	waits bool
	since time.Duration
	// failures counts the failed requests, and failure describes the last one. loading is true if a
	// normal start explains that failure.
	failures int
	failure  string
	loading  bool
	candles  candleWait
	// late counts the candles in a row that came too late for a buy, and whyLate describes the last.
	late    int
	whyLate string
	// startEnded is true once an outage of the candles was reported.
	startEnded bool
}

// candleWait is the wait for a candle that is due. It is zero if no candle is due.
type candleWait struct {
	since, until time.Duration
	// first is true if the wait began at the first tick of this run.
	first bool
	cause error
}

// expect notes that a response has been expected since the given time, unless one was expected earlier.
func (h *health) expect(since time.Duration) {
	if !h.waits {
		h.waits = true
		h.since = since
	}
}

// fail notes the failure of a request whose response was expected since the given time.
func (h *health) fail(since time.Duration, why string) {
	h.expect(since)
	h.failures++
	h.failure = why
	h.loading = false
}

// failToStart is fail for a cause that is normal before the strategy's first response.
func (h *health) failToStart(since time.Duration, why string) {
	h.fail(since, why)
	h.loading = !h.responded
}

// respond notes a valid response that can count.
func (h *health) respond() {
	*h = health{responded: true, candles: h.candles, late: h.late, whyLate: h.whyLate}
}

// Health returns the strategy's present health.
func (c *Collector) Health() Health {
	h := &c.health
	out := Health{Error: h.failure, Responded: h.responded}
	if h.late > 1 {
		out.LateCandles = h.whyLate
	}
	if !h.waits && h.candles.until == 0 {
		return out
	}
	now := c.Clock.Boot()
	overdue := now-h.since >= downAfter
	first := h.waits && !h.responded
	switch failure := c.candleFailure(now); {
	case overdue && h.failures > 0:
		out.Condition = Down
	case h.candles.until != 0 && now >= h.candles.until:
		out.Condition = NoCandles
		out.CandleErr = h.candles.cause
	case failure != nil:
		out.Condition = NoCandles
		out.CandleErr = failure
		out.Recent = now-h.candles.since < downAfter
	case h.candles.first, first && !overdue:
		if !h.startEnded {
			out.Condition = Starting
		}
		if h.loading {
			out.Error = ""
		}
	}
	if out.Condition == NoCandles {
		h.startEnded = true
		out.Error = ""
	}
	if out.CandleErr != nil {
		out.Error = out.CandleErr.Error()
	}
	return out
}

// candleFailure returns why the requests fail for the first candles, or for one that has been due for
// downAfter. Otherwise it returns nil.
func (c *Collector) candleFailure(now time.Duration) error {
	w := &c.health.candles
	feed, ok := c.Candles.(interface{ Failure() error })
	if !ok || w.until == 0 || !w.first && now-w.since < downAfter {
		return nil
	}
	return feed.Failure()
}

// noteResponse tracks c.proposal, the result of a request that was sent at the given time and ended
// with its tick.
func (c *Collector) noteResponse(sent time.Duration) {
	switch missing := c.proposal.Missing; {
	case missing == "":
		c.health.respond()
	case c.lastFailure() == strategy.TimedOut:
		c.health.failToStart(sent, c.tooSlow())
	case c.lastFailure() == strategy.NotListening:
		c.health.failToStart(sent, missing)
	default:
		c.health.fail(sent, missing)
	}
}

// noteNoCandle tracks a tick at the Unix time ms that got no candle. err is why one is late, or nil.
func (c *Collector) noteNoCandle(ms int64, err error) {
	w := &c.health.candles
	last := max(c.latest.MS, c.State.Strategy.LastAnswered(c.IntervalMS))
	if ms < last+2*c.IntervalMS {
		return
	}
	switch now := c.Clock.Boot(); {
	case w.until != 0:
	case !c.lookedForCandles:
		*w = candleWait{since: now, until: now + downAfter, first: true}
	default:
		w.since = now
		w.until = now + min(2*time.Duration(c.IntervalMS)*time.Millisecond, longestCandleWait)
	}
	if err != nil {
		w.cause = err
	}
}

// noteLateness tracks whether c.latest, which a tick took at the Unix time ms, is stale because an exchange
// was late. A candle of less than an interval ago is stale only because the daemon has just started.
func (c *Collector) noteLateness(ms int64) {
	if lateMS := ms - c.latest.MS - c.IntervalMS; c.latest.Stale && lateMS > c.IntervalMS {
		late := (time.Duration(lateMS) * time.Millisecond).Round(time.Second)
		c.latest.Late = fmt.Sprintf("the latest candle arrived %v after it closed", late)
	}
	c.health.whyLate = c.latest.Late
	c.health.late++
	if c.latest.Late == "" {
		c.health.late = 0
	}
}

// WithholdCandles notes that a tick leaves the candles for a later one, so that none is late. A
// failure of their requests is still reported, because that tick has not shown its end.
func (c *Collector) WithholdCandles() {
	if c.candleFailure(c.Clock.Boot()) == nil {
		c.health.candles = candleWait{}
	}
}

func (c *Collector) lastFailure() strategy.Failure {
	if s, ok := c.Strategy.(remote); ok {
		return s.LastFailure()
	}
	return strategy.OtherFailure
}

// tooSlow describes a response that missed its tick, with the settings that allow more time.
func (c *Collector) tooSlow() string {
	return fmt.Sprintf("no response within %v; if the strategy needs more time, "+
		"raise spec.strategy.timeout and spec.tick.deadline", c.Timeout)
}
