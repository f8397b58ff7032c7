package simulation

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// judgePushes checks that a tick has taken each accepted push, and returns the longs and flats that
// must count. The ledger is only asked which pushes came between the same two ticks.
func (s *signalRun) judgePushes() (all []givenSignal) {
	taken := map[int]bool{}
	stops := map[time.Duration]fixed.Value{}
	for _, t := range s.ticks {
		var batch []plannedPush
		for _, p := range t.Obs.Pushed {
			if id := must(strconv.Atoi(p.ID)); !taken[id] {
				taken[id] = true
				batch = append(batch, s.accepted[id])
			}
		}
		if len(batch) > 1 {
			s.seen[pushedTogether]++
		}
		want, stop := intentOf(batch, s.heldAt(t.at))
		stops[t.at] = stop
		if want == core.Keep {
			continue
		}
		if n := len(all); n > 0 && want == core.Long && t.Act == nil && s.awaitsTry(all[n-1], t.at) {
			// This long takes over the remaining tries, with its own stop.
			replaced := period{all[n-1].from, t.at}
			maps.DeleteFunc(stops, func(at time.Duration, _ fixed.Value) bool { return replaced.has(at) })
			continue
		}
		if len(all) > 0 {
			all[len(all)-1].to = t.at
		}
		all = append(all, givenSignal{period: period{t.at, s.plot.to}, want: want, buyBy: s.plot.to})
	}
	for id, p := range s.accepted {
		switch {
		case taken[id]:
		case s.uptimeAt(p.at).to <= p.at+s.interval && s.mayDrop(p):
			s.seen[queuedAtRestart]++
		default:
			s.find(lostSignals, p.at, "no tick has taken the %s with the ID %d", p.want, id)
		}
	}
	for _, g := range all {
		s.judgeStops(g, stops)
	}
	return all
}

// mayDrop reports whether a restart may drop a push: it asks for nothing, or a flat overrides it.
func (s *signalRun) mayDrop(p plannedPush) bool {
	end := s.uptimeAt(p.at).to
	if p.want != core.Long || s.heldAt(p.at) {
		return p.want != core.Flat && p.stop == 0
	}
	for _, other := range s.accepted {
		if other.want == core.Flat && (period{end - s.interval, end}).has(other.at) {
			return true
		}
	}
	return false
}

// awaitsTry reports whether a signal has missed by a time, and still has a try left.
func (s *signalRun) awaitsTry(g givenSignal, at time.Duration) bool {
	tries := len(s.ordersIn(period{g.from, at}, core.Buy))
	return tries > 0 && tries < maxTries && !s.heldAt(at)
}

// intentOf returns what the pushes between two ticks ask for. A flat wins, and a keep takes nothing
// away. Without a position, a long replaces what came before it, but a flat only after a second.
func intentOf(batch []plannedPush, held bool) (want core.Want, stop fixed.Value) {
	want = core.Keep
	for _, p := range batch {
		switch p.want {
		case core.Flat:
			replaces := func(next plannedPush) bool { return next.want == core.Long && next.at-p.at > time.Second }
			if held || !slices.ContainsFunc(batch, replaces) {
				return core.Flat, 0
			}
		case core.Long:
			want = core.Long
			if !held {
				stop = 0
			}
		}
		stop = max(stop, p.stop)
	}
	return want, stop
}

// judgeStops checks that a position has each stop that was pushed with its long, or after it. stops
// has them by the time of their tick.
func (s *signalRun) judgeStops(g givenSignal, stops map[time.Duration]fixed.Value) {
	for at, stop := range stops {
		if g.want != core.Long || !g.has(at) || stop == 0 {
			continue
		}
		holding := only(s.statuses, func(status timedStatus) bool {
			return period{at + tickTime, g.to}.has(status.at) && s.heldAt(status.at-tickTime)
		})
		s.seen[stopApplied] += min(len(holding), 1)
		if i := slices.IndexFunc(holding, func(status timedStatus) bool {
			return fixed.MustParse(cmp.Or(status.Position.StopPrice, "0")) < stop
		}); i >= 0 {
			s.find(lostStops, holding[i].at, "expected the stop %s, found %q", stop, holding[i].Position.StopPrice)
		}
	}
}
