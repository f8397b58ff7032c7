package proposal

import (
	"context"
	"slices"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// Strategy is a user strategy that the loop queries.
type Strategy interface {
	// Ask returns the strategy's proposal, or the reason why there is none. It returns by ctx's
	// deadline even if the strategy hangs, and does not keep q.
	Ask(ctx context.Context, q *strategy.Request) core.Proposal
	// WantsHistory reports whether the next request is the first since the strategy started.
	WantsHistory() bool
}

// Collector collects the proposals of one agent. Its methods do nothing if the agent lacks the
// Strategy, Candles or Inbox that they need.
type Collector struct {
	// Strategy is asked for proposals, unless Inbox is set. It is nil for the built-in signal.
	Strategy Strategy
	// Inbox receives the proposals of a strategy that pushes.
	Inbox *strategy.Inbox
	// Candles delivers the strategy's price bars. It is nil if they are built from the ticks'
	// prices.
	Candles Candles
	// Live is true if the Candles arrive in real time. A request may then outlast its tick: see
	// live_candle_requests.go.
	Live bool
	// Timeout is strategy.timeout.
	Timeout time.Duration
	// Bars holds the strategy's price history, of up to History bars.
	Bars    *strategy.Bars
	History int64
	// BarLength is the time that a sampled bar covers. LongBars is true if a request about such a bar
	// may outlast its tick: see sampled_bar_retry.go.
	BarLength time.Duration
	LongBars  bool
	// Series are the strategy's additional candle series, whose Bars the Collector fills.
	// IntervalMS is the length of its main candles.
	Series     []strategy.Series
	IntervalMS int64
	// The Collector reads State and Params, and never changes them.
	State  *core.State
	Params *core.Params
	Clock  *execution.Clock
	Units  explain.Units
	Log    logr.Logger

	// deferred is a request to the strategy that was postponed so as not to delay an exit, or nil.
	deferred *strategy.Request
	// withheldUntil is when the sampled bar that waits for the end of a fault is out of date, by
	// Clock.Boot. It is 0 if no bar waits.
	withheldUntil time.Duration
	// open is the live candle or sampled bar that lacks a response, and call the request in
	// flight. Each may be nil.
	open   *openCandle
	call   *call
	health health
	// lookedForCandles is true once a tick of this run has looked for candles.
	lookedForCandles bool
	// window is the number of bars that the strategy last declared it needs.
	window int
	// lateSeries names the series that was late at the last candle, or is empty.
	lateSeries string
	// warnedOfStop is true once this run has logged a strategy.StopWarning.
	warnedOfStop bool

	// These fields hold the values of the current tick. They are reused, because allocating them
	// for each tick slows down parameter searches.
	request  strategy.Request
	proposal core.Proposal
	latest   core.Candles
}

// Ask queries the strategy if a request is due at this tick, and adds the response to obs and facts.
// It returns by the deadline, a time on the boot clock.
//
// No request is due while an exit is pending. If this tick requires an exit, a response could only
// delay it. That request is sent after the exit, so that the strategy's indicators see its bar, and
// its response is discarded.
func (c *Collector) Ask(
	ctx context.Context, obs *core.Observation, facts *core.Facts, deadline time.Duration, wait Wait,
) {
	if c.Strategy == nil || c.Inbox != nil {
		return
	}
	due := c.due(obs, facts)
	c.noteRange(obs)
	if c.Candles == nil && wait == Postpone {
		if due {
			c.withholdBar()
		}
		return
	}
	barWaits := c.withheldUntil > 0 && c.Clock.Boot() < c.withheldUntil
	if !due && !barWaits {
		if c.open != nil {
			c.takeRepeat(obs, facts)
		}
		return
	}
	c.withheldUntil = 0
	now := c.Clock.Boot()
	ctx, cancel := c.Clock.WithTimeout(ctx, max(deadline-now, 0))
	defer cancel()
	exiting := c.State.Position.Qty > 0 && facts.RequiredExit(obs) != ""
	if c.Live {
		c.askLive(ctx, obs, facts, exiting || c.State.Exit != "", wait)
		return
	}
	c.endRepeats()
	if c.State.Exit != "" {
		c.Bars.Skip()
		return
	}
	// Sell without asking. The next request lists this candle as missed.
	if exiting && c.Candles != nil {
		return
	}
	if exiting {
		c.deferred = new(*c.newRequest(obs, facts, false))
		c.deferred.History = slices.Clone(c.deferred.History)
		return
	}
	// Send the request that was postponed during an exit, unless the strategy is about to get the
	// whole history, which includes that bar.
	if c.deferred != nil && !c.Strategy.WantsHistory() {
		c.askInTick(ctx, c.deferred)
	}
	c.deferred = nil
	if c.LongBars && c.Candles == nil && wait == WaitForLate {
		c.askAboutLongBar(ctx, obs, facts)
		return
	}
	c.proposal = c.askInTick(ctx, c.newRequest(obs, facts, c.Strategy.WantsHistory()))
	c.checkWindow()
	c.noteResponse(now)
	c.awaitPod(obs, now, wait)
	c.propose(obs, facts)
}

// askInTick sends a request that ends with its tick.
func (c *Collector) askInTick(ctx context.Context, q *strategy.Request) core.Proposal {
	if !c.LongBars {
		return c.Strategy.Ask(ctx, q)
	}
	// The Strategy itself would wait for RequestLife, and name that time in its error.
	ctx, cancel := c.Clock.WithTimeout(ctx, c.Timeout)
	defer cancel()
	got := c.Strategy.Ask(ctx, q)
	if got.Missing != "" && c.lastFailure() == strategy.TimedOut {
		got.Missing = c.tooSlow()
	}
	return got
}

// withholdBar leaves the sampled bar that is due for a later tick, because this one can't buy.
func (c *Collector) withholdBar() {
	c.endRepeats()
	c.Bars.Skip()
	c.withheldUntil = c.Clock.Boot() + c.BarLength
}

// propose adds c.proposal to the tick's observation and facts.
func (c *Collector) propose(obs *core.Observation, facts *core.Facts) {
	c.proposal.Clip()
	obs.Proposal = &c.proposal
	facts.Propose(c.Params, c.State, obs)
	if c.warnedOfStop {
		return
	}
	if warning := strategy.StopWarning(&c.proposal, facts.Price); warning != "" {
		c.warnedOfStop = true
		logging.Warn(c.Log, warning)
	}
}

// due reports whether a bar needs a response at this tick. Without candles, it first adds the tick's
// price to the bars.
func (c *Collector) due(obs *core.Observation, facts *core.Facts) bool {
	if c.Candles != nil {
		return obs.Candles != nil || c.open != nil
	}
	tick := c.State.Tick + 1
	price := facts.Price
	if !facts.PriceConfirmed() {
		price = 0
	}
	c.Bars.Add(tick, obs.MS, c.Bars.Sampled(price, obs.Extra), facts.Fresh.Volume)
	return c.Bars.Due(tick)
}

// noteRange records the range of the position's bars in obs, where the next run finds it.
func (c *Collector) noteRange(obs *core.Observation) {
	opened := c.State.Strategy.Opened.MS
	if c.State.Position.Qty == 0 || opened == 0 {
		c.Bars.EndRange()
		return
	}
	obs.Range = c.Bars.ExtendRange(opened, c.candleMS())
}

// candleMS returns the length of a candle in milliseconds, or 0 if bars are sampled.
func (c *Collector) candleMS() int64 {
	if c.Candles == nil {
		return 0
	}
	return c.IntervalMS
}

// newRequest builds the tick's request. The result is valid until the next call.
func (c *Collector) newRequest(obs *core.Observation, facts *core.Facts, withHistory bool) *strategy.Request {
	q := &c.request
	*q = strategy.Request{Tick: c.State.Tick + 1, Time: time.UnixMilli(obs.MS), Price: strategy.Number(facts.Price)}
	q.Bar, q.History, q.Missed = c.Bars.Next(withHistory)
	q.Series = c.Series
	q.IntervalMS = c.IntervalMS
	q.Waiting = c.State.Strategy.Long.IfWaiting() != nil || c.State.Request != nil
	held := &c.State.Position
	profit := facts.Profit
	// Use the candle's close. In a backtest, the tick's price is the next open, which the strategy
	// must not see.
	if c.Candles != nil {
		q.Price = strategy.Number(q.Bar.Close)
		// On an overflow, the strategy is told a profit of 0.
		profit, _ = guard.Profit(c.Params.Costs, held.Qty, held.Cost, q.Bar.Close, c.Params.MinProfit)
	}
	q.May.Why = c.Units.EntryBlocked(facts, c.State, obs)
	if q.May.Why == "" {
		q.May.Why = c.whyTooLate(obs)
	}
	q.May.Enter = q.May.Why == ""
	if held.Qty > 0 {
		costs := c.Params.Costs
		costs.SlippageBps = 0
		// On an overflow, the strategy is told a profit of 0.
		marked, _ := guard.Profit(costs, held.Qty, held.Cost, facts.Price, 0)
		q.Position = &strategy.Position{
			Quantity: strategy.Number(held.Qty), Entry: strategy.Number(held.Entry), Ticks: facts.TicksHeld,
			Profit: strategy.Number(profit.Profit), MarkedProfit: strategy.Number(marked.Profit),
			OpenedMS: c.State.Strategy.Opened.MS, Why: c.State.Strategy.Opened.Why,
			Stop: strategy.Number(c.State.Strategy.Stop), Hold: strategy.Number(c.State.Strategy.ScaleOut.KeepShare),
		}
		q.Position.OpenedMS = strategy.OpenedAt(q.Position.OpenedMS, &q.Bar, c.candleMS())
		if withHistory {
			q.Position.High = strategy.Number(obs.Range.High)
			q.Position.Low = strategy.Number(obs.Range.Low)
		}
	}
	return q
}

// whyTooLate returns why the newest candle can no longer open a position, or "" if it can.
func (c *Collector) whyTooLate(obs *core.Observation) string {
	repeated := c.open != nil && obs.Candles == nil
	switch {
	case c.latest.Stale, repeated && obs.MS > c.open.buyUntilMS:
		return explain.Stale(&c.latest)
	case repeated && c.State.Strategy.Unanswered.Held:
		return explain.SoldSinceCandle
	}
	return ""
}

// checkWindow warns once if the strategy needs more bars than its configured history holds.
func (c *Collector) checkWindow() {
	s, ok := c.Strategy.(interface{ Window() int })
	if !ok || s.Window() == c.window {
		return
	}
	c.window = s.Window()
	if warning := strategy.CheckHistory(c.History, c.window); warning != "" {
		logging.Warn(c.Log, warning)
	}
}

// TakePushed drains the proposals pushed since the last tick. It runs on every tick.
func (c *Collector) TakePushed(obs *core.Observation) {
	if c.Inbox == nil {
		return
	}
	obs.Pushed = c.Inbox.Take()
	if len(obs.Pushed) == 0 {
		obs.Proposal = &core.Proposal{Missing: core.NothingPushed}
		return
	}
	// The inbox measures the ages now, but core counts them back from the tick's start. At a slow venue,
	// a long that followed an exit would otherwise seem to be older than that exit.
	gathered := max(c.Clock.Wall().UnixMilli()-obs.MS, 0)
	shift := min(gathered, obs.Pushed[len(obs.Pushed)-1].AgeMS)
	for i := range obs.Pushed {
		obs.Pushed[i].AgeMS = max(obs.Pushed[i].AgeMS-shift, 0)
	}
}

// ExpectPushed gives the inbox the state that the next tick will see, for its responses to senders.
func (c *Collector) ExpectPushed(obs *core.Observation) {
	if c.Inbox == nil {
		return
	}
	state := *c.State
	params := *c.Params
	stop, target := c.levels()
	c.Inbox.Expect(strategy.Next{
		Tick: c.State.Tick + 1, Held: c.State.KeepsPosition(), Blocked: c.blocksPush(*obs),
		Selling: c.State.Exit != "", Buying: c.State.AwaitsFill(), NeedsApproval: c.Params.Approval.Required(),
		Seen: c.State.Strategy.Seen, Waiting: c.State.Strategy.Long.Waits(obs.MS),
		Requested: c.State.Request != nil, Stop: stop, Target: target,
		PartialExit: func(hold, pushedStop fixed.Value) string {
			raised := state
			raised.Strategy.Stop = max(state.Strategy.Stop, pushedStop)
			return explain.PredictPartialExit(raised.PartialExitFor(&params, hold))
		},
	})
}

// OpenInbox lets the inbox accept proposals before the first tick. A sender may send only once, so it
// must not have to wait for the venue.
func (c *Collector) OpenInbox() {
	if c.Inbox != nil {
		s := c.State
		c.Inbox.Expect(strategy.Next{Tick: s.Tick + 1, Starting: true, Held: s.KeepsPosition(), Seen: s.Strategy.Seen})
	}
}

// blocksPush returns why a pushed long could not buy now, or "". obs is that of the last tick.
func (c *Collector) blocksPush(obs core.Observation) string {
	s := c.State
	obs.Extra = true
	obs.CooldownSkipped = 0
	obs.HoldSkipped = 0
	obs.Pushed = nil
	facts := core.Assess(c.Params, s, &obs)
	// These end within the ticks that reset the kernel, or come from the balances before the sale.
	afterTrade := []reason.Code{reason.NonceSet, reason.RiskLimit, reason.InsufficientFunds, reason.BelowMinimum}
	switch code := facts.EntryBlocked(s, &obs); {
	case s.StoppedOut.Reason != "" && c.Params.CooldownTicks > 0:
		return "the cooldown after the last sale"
	case s.Kernel.Nonce && slices.Contains(afterTrade, code), code == reason.Cooldown && s.ResetsAfterUnfilledBuy():
		return ""
	}
	return c.Units.EntryBlocked(&facts, s, &obs)
}

// levels returns the strategy's stop and target for the long that has yet to buy, or else for the
// position.
func (c *Collector) levels() (stop, target fixed.Value) {
	own := &c.State.Strategy
	if own.Long != nil && !c.State.KeepsPosition() {
		return own.Long.Stop, own.Long.Target
	}
	return own.Stop, own.Target
}
