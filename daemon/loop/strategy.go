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

// Strategy is a strategy of the user's own.
type Strategy interface {
	// Ask returns what the strategy wants, or why there is no answer. It returns in time, whatever
	// the strategy does.
	Ask(ctx context.Context, q *strategy.Request) core.Proposal
	// WantsHistory reports whether the next question is the first one after a start of the
	// strategy.
	WantsHistory() bool
}

// mostPast is how many of the ledger's last ticks are read for the bars of a first question.
const mostPast = 100_000

// ReadBars sums up the last ticks of the ledger in dir, which has so many records. So a strategy's
// first question has bars from before the daemon's start. It returns nil if no question has any.
func ReadBars(dir string, records uint64, c *config.Strategy) (*strategy.Bars, error) {
	if c.History == 0 {
		return nil, nil
	}
	bars := strategy.NewBars(c.Every, c.History)
	// Beside each tick there is at most the record of one order.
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

// askStrategy asks the strategy what it wants, if it is to be asked at this tick. It asks nothing
// while an exit is due: the answer could change nothing.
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

// takePushed takes up what was pushed since the last tick. It does so at every tick, so that an old
// long never enters.
func (l *Loop) takePushed(obs *core.Observation) {
	obs.Pushed = l.Inbox.Take()
	for i := range obs.Pushed {
		obs.Pushed[i].Why = l.redacted(obs.Pushed[i].Why)
	}
	if len(obs.Pushed) == 0 {
		obs.Proposal = &core.Proposal{Missing: "nothing was pushed"}
	}
}

// expectPushed tells those who push what the next tick will find.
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
