package loop

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
)

// This file holds the complete rule for how long a reading waits for a late price source. The loop checks no
// stop meanwhile, so a source that hangs must not be awaited. But a source that is only slow must keep its
// vote wherever that vote matters. The two look alike until the request ends, so requests outlive their
// readings, and each source is judged by its last one: see oracle.Poller.
//
//  1. A source has lateTime, or half as long again as its last price took. If its last request failed,
//     and another source works, it has only failedSourceTime.
//  2. If most sources agree, the rest can't change the price. They get no more than about readingTime.
//  3. A tick waits to its deadline for a source without which it would sell for stale prices, or could
//     not ask the strategy. It keeps watching the other sources meanwhile.
//  4. An exit that is due ends any wait after lateTime, unless it needs a slow source for its price.
//  5. An agent without a position has no exit to delay, and one without any price has none to make. Both
//     wait to the deadline, except as rule 2 says.

// lateSources applies the rule to one reading.
type lateSources struct {
	*prices
	oracle.Progress
	atTick bool
	// fresh has the prices so far that count for an exit, in ascending order. bid is the venue's, or 0.
	fresh []fixed.Value
	bid   fixed.Value
	// agreed is what the quotes so far agree on.
	agreed guard.Consensus
	// found is what the reading would show if it ended now.
	found core.Finding
}

func newLateSources(p *prices, progress oracle.Progress, atTick bool) *lateSources {
	r := p.newReading()
	r.MS = progress.MS
	r.Quotes = progress.Quotes
	agreed := r.Consensus(p.params)
	r.Bid = cmp.Or(fixed.Value(p.venueBid.Load()), p.quotedBid(r, agreed))
	return &lateSources{
		prices:   p,
		Progress: progress,
		atTick:   atTick,
		fresh:    p.params.Freshness.ExitPrices(r.Quotes, r.MS),
		bid:      r.Bid,
		agreed:   agreed,
		found:    core.CheckReading(p.params, p.state, r),
	}
}

// askSources returns a quote from every source. ms is the Unix time in milliseconds. atTick is true for
// the reading of a tick.
func (p *prices) askSources(ctx context.Context, ms int64, atTick bool) []guard.Quote {
	switch {
	case p.Poller != nil:
	case atTick:
		return p.Gather(ctx, p.state.Tick+1, ms)
	default:
		return p.Check(ctx, ms)
	}
	wait := oracle.Wait{Continue: func(progress oracle.Progress) bool {
		return newLateSources(p, progress, atTick).worthWaiting()
	}}
	if p.checksStops() && p.state.Holds() {
		wait.Repeat = p.Config.Tick.StopCheck
	}
	return p.Poller.Poll(ctx, ms, wait)
}

// firstReadingTime returns the timeout of a reading between ticks. It is too short for a source that is
// known to be slow, and a reading without that source could sell at the false price of another.
func (p *prices) firstReadingTime() time.Duration {
	if p.Poller != nil && allowedTime(p.Poller.Slowest()) > readingTime {
		return p.InputTime()
	}
	return min(readingTime, p.InputTime())
}

// allowedTime returns the time that rule 1 gives a source whose last price took that long.
func allowedTime(took time.Duration) time.Duration { return max(lateTime, took*3/2) }

func (s *lateSources) worthWaiting() bool {
	switch {
	case s.mostAgree():
		return s.anyLate(s.deservesItsVote)
	case s.Elapsed < s.leastTime(), !s.state.Holds(), !s.hasPrice():
		return true
	case s.exitIsDue():
		// A sell may have missed because a false source has set its limit.
		return s.expectsASource() && (s.state.SellTried || s.oneSourceDecides())
	}
	return s.expectsASource() || s.atTick && (s.outageWouldSell() || s.strategyNeedsSource())
}

func (s *lateSources) anyLate(f func(oracle.LateSource) bool) bool {
	return slices.ContainsFunc(s.Late, f)
}

// leastTime returns how long even an exit waits for the late sources.
func (s *lateSources) leastTime() time.Duration {
	if len(s.fresh) > 0 && !s.anyMayRespond() {
		return failedSourceTime
	}
	return lateTime
}

// anyMayRespond reports whether the last request to a late source has given a price.
func (s *lateSources) anyMayRespond() bool {
	return s.anyLate(func(l oracle.LateSource) bool { return !l.Failed })
}

// expectsASource reports whether a late source still has time by rule 1.
func (s *lateSources) expectsASource() bool {
	return s.anyLate(func(l oracle.LateSource) bool { return !l.Failed && s.Elapsed < allowedTime(l.Took) })
}

// mostAgree reports whether more than half of all sources agree, and the agent needs no further one.
func (s *lateSources) mostAgree() bool {
	lacksBid := s.anyLate(func(l oracle.LateSource) bool { return l.Name == s.Config.Oracle.VenueSource })
	enough := s.agreed.HasBuyQuorum() || s.state.Holds() && !s.params.IsOutage(false, s.agreed.HasExitQuorum())
	return enough && s.agreed.MostAgree() && !lacksBid
}

// deservesItsVote reports whether rule 2 still waits for a source.
func (s *lateSources) deservesItsVote(l oracle.LateSource) bool {
	switch {
	case l.Failed, s.state.Holds() && l.Took > readingTime:
		return s.Elapsed < failedSourceTime
	case !s.state.Holds():
		return true
	}
	return s.Elapsed < min(allowedTime(l.Took), readingTime)
}

// hasPrice reports whether the reading could value the position as it is.
func (s *lateSources) hasPrice() bool {
	// A simulated venue has no bid while two sources contradict each other.
	if !s.executor.HasBid() && s.agreed.TwoDisagree() {
		return false
	}
	return s.found.Mark > 0 || s.state.Position.Qty == 0 // An open buy needs its status, and no price.
}

// oneSourceDecides reports whether the only fresh source sets the price, and no bid can overrule it.
func (s *lateSources) oneSourceDecides() bool {
	return len(s.fresh) == 1 && (!s.executor.HasBid() || s.params.Pool && s.params.Freshness.MinQuorum == 1)
}

// exitIsDue reports whether the whole position is to be sold, whatever the late sources say.
func (s *lateSources) exitIsDue() bool {
	pending := s.state.Exit != "" || s.state.PolicyExit() != "" || !s.state.Kernel.Holding
	return pending || s.stopIsReached() || s.exitRequested()
}

// stopIsReached reports whether most prices so far have reached the stop, and the late sources are too few
// to outvote them.
func (s *lateSources) stopIsReached() bool {
	prices := s.fresh
	switch expected := s.expectsASource(); {
	case expected && !s.found.Breach: // No exit would begin, so the next reading would drop that source too.
		return false
	case !expected && len(prices) == 0 && s.bid > 0:
		prices = []fixed.Value{s.bid}
	}
	held := *s.state
	if held.Position.Qty == 0 { // The open buy may have filled already.
		held.Position = core.Position{Qty: held.Open.Qty, Entry: held.Open.Reference, High: held.Open.Reference}
	}
	reached, _ := slices.BinarySearch(prices, held.StopPrice(s.params)+1)
	return 2*reached > len(prices) && reached >= len(s.Late)
}

// outageWouldSell reports whether a tick without the late sources would sell the position for stale prices.
func (s *lateSources) outageWouldSell() bool {
	grace := s.params.Outage.GraceMS
	graceIsOver := grace == 0 || s.outage.Reaches(grace) <= watch.Time(s.Clock.Boot())
	return graceIsOver && !s.state.OutlastsOutage(s.params)
}

// strategyNeedsSource reports whether a tick without the late sources could not ask a strategy whose bars are
// built from the ticks' prices. The venue's bid is read only once, so this wait ends at the next stop check.
func (s *lateSources) strategyNeedsSource() bool {
	samplesPrices := s.Strategy != nil && s.Inbox == nil && s.Candles == nil
	checkIsDue := s.checksStops() && s.Elapsed >= s.Config.Tick.StopCheck
	return samplesPrices && !s.agreed.HasExitQuorum() && s.anyMayRespond() && !checkIsDue
}

// exitRequested reports whether a command, the trading hours or a pushed flat will sell at the next tick.
func (p *prices) exitRequested() bool {
	if p.Policy != nil {
		if policy := p.Policy.Latest().Policy; policy != nil && policy.KillSwitch == core.KillSwitchFlatten {
			return true
		}
	}
	if p.sellsAfterHours() && p.Config.Hours.Closed(p.Clock.Wall()) != "" {
		return true
	}
	flattens := p.Leadership.Commands().Flatten || p.state.Latch.Flattened || p.control.FlattenWaits()
	return flattens || p.Inbox != nil && p.Inbox.HasFlat()
}
