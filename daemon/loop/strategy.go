package loop

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
)

// Strategy is a user strategy that the loop queries.
type Strategy interface {
	// Ask returns the strategy's proposal, or the reason why there is none. It returns by ctx's
	// deadline even if the strategy hangs, and does not keep q.
	Ask(ctx context.Context, q *strategy.Request) core.Proposal
	// WantsHistory reports whether the next request is the first since the strategy started.
	WantsHistory() bool
}

// askStrategy queries the strategy if a request is due at this tick, and adds the response to obs and
// facts. No request is due while an exit is pending. If this tick requires an exit, a response could
// only delay it. That request is sent after the exit, so that the strategy's indicators see its bar,
// and its response is discarded.
func (l *Loop) askStrategy(ctx context.Context, obs *core.Observation, facts *core.Facts, begun time.Duration) {
	if l.Strategy == nil || l.Inbox != nil {
		return
	}
	tick, price := l.state.Tick+1, facts.Price
	if !facts.Fresh.OK {
		price = 0
	}
	due := obs.Candles != nil
	if l.Candles == nil {
		l.Bars.Add(tick, obs.MS, price, facts.Fresh.Volume)
		due = l.Bars.Due(tick)
	}
	if !due {
		return
	}
	if l.state.Exit != "" {
		l.Bars.Skip()
		return
	}
	ctx, cancel := l.Clock.WithTimeout(ctx, max(l.InputTime()-(l.Clock.Boot()-begun), 0))
	defer cancel()
	exiting := l.state.Position.Qty > 0 && facts.RequiredExit(obs) != ""
	if exiting && l.Candles != nil { // the next request has this candle as a missed one
		return
	}
	if l.deferred != nil && !exiting && !l.Strategy.WantsHistory() { // the history has that bar
		l.Strategy.Ask(ctx, l.deferred)
	}
	l.deferred = nil
	q := &l.request
	*q = strategy.Request{Tick: tick, Time: time.UnixMilli(obs.MS), Price: strategy.Number(facts.Price)}
	q.Bar, q.History, q.Missed = l.Bars.Next(!exiting && l.Strategy.WantsHistory())
	profit := facts.Profit
	if p, held := &l.boot.Params, &l.state.Position; l.Candles != nil { // in a backtest, the tick's price is the next open
		q.Price = strategy.Number(q.Bar.Close)
		profit, _ = guard.Profit(p.Costs, held.Qty, held.Cost, q.Bar.Close, p.MinProfit) // 0 on an overflow
	}
	q.May.Why = explain.EntryBlocked(facts, &l.state, obs)
	if q.May.Why == "" && obs.Candles != nil && obs.Candles.Stale {
		q.May.Why = explain.Reason(reason.StaleCandle)
	}
	q.May.Enter = q.May.Why == ""
	if held := &l.state.Position; held.Qty > 0 {
		costs := l.boot.Params.Costs
		costs.SlippageBps = 0
		marked, _ := guard.Profit(costs, held.Qty, held.Cost, facts.Price, 0) // 0 on an overflow
		q.Position = &strategy.Position{
			Quantity: strategy.Number(held.Qty), Entry: strategy.Number(held.Entry), Ticks: facts.TicksHeld,
			Profit: strategy.Number(profit.Profit), MarkedProfit: strategy.Number(marked.Profit),
		}
	}
	if exiting {
		l.deferred = new(*q)
		l.deferred.History = slices.Clone(q.History)
		return
	}
	l.proposal = l.Strategy.Ask(ctx, q)
	l.proposal.Clip()
	l.checkWindow()
	obs.Proposal = &l.proposal
	facts.Propose(&l.boot.Params, &l.state, obs)
}

// checkWindow warns once if the strategy declares a window that its history cannot fill.
func (l *Loop) checkWindow() {
	s, ok := l.Strategy.(interface{ Window() int })
	if !ok || s.Window() == l.window {
		return
	}
	l.window = s.Window()
	if warning := strategy.CheckHistory(l.Config.Strategy.History, l.window); warning != "" {
		logging.Warn(l.Log, warning)
	}
}

// takePushed drains the proposals pushed since the last tick. It runs on every tick, so that a
// stale long never causes an entry.
func (l *Loop) takePushed(obs *core.Observation) {
	if l.Inbox == nil {
		return
	}
	if obs.Pushed = l.Inbox.Take(); len(obs.Pushed) == 0 {
		obs.Proposal = &core.Proposal{Missing: "nothing was pushed"}
	}
}

// expectPushed gives the inbox the state that the next tick will see, for its responses to senders.
func (l *Loop) expectPushed(obs *core.Observation) {
	if l.Inbox == nil {
		return
	}
	facts := core.Assess(&l.boot.Params, &l.state, obs)
	l.Inbox.Expect(strategy.Next{
		Tick: l.state.Tick + 1, Held: l.Executor.Exposed(), Blocked: explain.EntryBlocked(&facts, &l.state, obs),
		Seen: l.state.Strategy.Seen,
	})
}
