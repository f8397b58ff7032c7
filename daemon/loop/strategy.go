package loop

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/strategy"
)

// Strategy is a user strategy that the loop queries.
type Strategy interface {
	// Ask returns the strategy's proposal, or the reason why there is none. It returns by ctx's
	// deadline even if the strategy hangs.
	Ask(ctx context.Context, q *strategy.Request) core.Proposal
	// WantsHistory reports whether the next request is the first since the strategy started.
	WantsHistory() bool
}

// mostPast is the maximum number of past ticks read from the ledger to build the first request's
// history.
const mostPast = 100_000

// ReadBars aggregates the most recent ticks of the ledger in dir into bars, so that a strategy's
// first request includes history from before the daemon started. records is the ledger's size. It
// returns nil if no history is configured.
func ReadBars(dir string, records uint64, c *config.Strategy) (*strategy.Bars, error) {
	if c.History == 0 {
		return nil, nil
	}
	bars := strategy.NewBars(c.Every, c.History)
	// Assume at most one outcome record per tick.
	past := 2 * uint64(min((c.History+1)*c.Every, mostPast))
	from := records - min(records, past)
	for {
		err := readTicks(dir, from, bars)
		gap := new(ledger.PrunedError)
		if !errors.As(err, &gap) {
			return bars, err
		}
		from = gap.To
	}
}

func readTicks(dir string, from uint64, bars *strategy.Bars) error {
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil {
			return err
		}
		if rec.Kind != ledger.KindTick {
			continue
		}
		var t struct {
			Tick  uint64
			Facts struct {
				Fresh struct {
					OK  bool
					Vol fixed.Value
				}
				Price fixed.Value
			}
		}
		if err := json.Unmarshal(rec.Line, &t); err != nil {
			return err
		}
		if !t.Facts.Fresh.OK {
			t.Facts.Price = 0
		}
		bars.Add(t.Tick, t.Facts.Price, t.Facts.Fresh.Vol)
	}
	return nil
}

// askStrategy queries the strategy if a request is due at this tick. It skips the request while an
// exit is pending, because the response could not change anything.
func (l *Loop) askStrategy(ctx context.Context, obs *core.Observation, begun time.Duration) {
	if l.Inbox != nil {
		l.takePushed(obs)
		return
	}
	if l.Strategy == nil {
		return
	}
	facts := core.Assess(&l.boot.Params, &l.state, obs)
	tick, price := l.state.Tick+1, facts.Price
	if !facts.Fresh.OK {
		price = 0
	}
	l.Bars.Add(tick, price, facts.Fresh.Volume)
	if l.state.Exit != "" || !l.Bars.Due(tick) {
		return
	}
	q := strategy.Request{Tick: tick, Time: time.UnixMilli(obs.MS), Price: strategy.Number(facts.Price)}
	q.Bar, q.History = l.Bars.Next(l.Strategy.WantsHistory())
	q.May.Why = facts.EntryBlocked(&l.state, obs)
	q.May.Enter = q.May.Why == ""
	if held := &l.state.Position; held.Qty > 0 {
		q.Position = &strategy.Position{
			Quantity: strategy.Number(held.Qty), Entry: strategy.Number(held.Entry), Ticks: facts.TicksHeld,
			Profit: strategy.Number(facts.Profit.Profit),
		}
	}
	ctx, cancel := l.Clock.within(ctx, max(l.inputTime()-(l.Clock.Boot()-begun), 0))
	defer cancel()
	p := l.Strategy.Ask(ctx, &q)
	p.Why, p.Missing = l.redacted(p.Why), l.redacted(p.Missing)
	obs.Proposal = &p
}

// takePushed drains the proposals pushed since the last tick. It runs on every tick, so that a
// stale long never causes an entry.
func (l *Loop) takePushed(obs *core.Observation) {
	obs.Pushed = l.Inbox.Take()
	for i := range obs.Pushed {
		obs.Pushed[i].Why = l.redacted(obs.Pushed[i].Why)
	}
	if len(obs.Pushed) == 0 {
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
		Tick: l.state.Tick + 1, Held: l.state.Position.Qty > 0 || l.state.Open != nil, Blocked: facts.EntryBlocked(&l.state, obs),
		Seen: l.state.Strategy.Seen,
	})
}
