package simulation

import (
	"maps"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
)

// These times are promised in docs/reference/protocol.md. They are not taken from the daemon's
// constants, so that a change of those fails here.
const (
	openTime      = time.Minute
	firstRepeat   = 20 * time.Second
	longestRepeat = 15 * time.Minute
	downTime      = 2 * time.Minute
	// closeDelay is the longest time between a close and its tick.
	closeDelay = 32 * time.Second
)

// judgeCandles judges the requests for each candle, and returns the answers that came before the
// next close.
func (s *signalRun) judgeCandles() (answers []givenSignal) {
	for _, closed := range slices.Sorted(maps.Keys(s.plot.wants)) {
		asks := only(s.asks, func(a *ask) bool { return a.closed == closed })
		answered := false
		for _, up := range s.uptimes {
			ofProcess := only(asks, func(a *ask) bool { return s.uptimeAt(a.from) == up })
			if answered && len(ofProcess) > 0 {
				s.find(wrongRequests, ofProcess[0].from, "a restart has repeated a request that was answered")
			}
			if answered {
				continue
			}
			a := s.judgeRequests(period{max(closed, up.from), min(closed+s.interval, up.to)}, ofProcess)
			// An answer that a restart has kept out of the ledger must be asked for again.
			if a != nil && (a.to+actionTime < up.to || s.isRecorded(a)) {
				answered = true
				answers = append(answers, s.signalOf(a, asks[0], ofProcess[0]))
			}
		}
	}
	return only(answers, func(g givenSignal) bool { return g.from < g.to })
}

// judgeRequests judges the requests of one process for a candle, which was the newest during the
// period. It returns the request that was answered, or nil.
func (s *signalRun) judgeRequests(newest period, asks []*ask) *ask {
	due := newest.from + closeDelay
	for _, a := range s.asks { // a strategy gets one request at a time
		if a.has(due) && !slices.Contains(asks, a) {
			due = a.to
		}
	}
	pause := firstRepeat
	for i, a := range asks {
		// The daemon asks once more before it counts the candle as missed, a minute after it got
		// it.
		if i > 0 && a.from >= newest.from+openTime && a.from <= asks[0].from+openTime+tickTime {
			due = min(due, a.from)
		}
		switch {
		case a.from > due+actionTime:
			s.find(lostCandles, a.from, "expected this request by %v", due)
		case a.abandoned && a.to < min(a.from+openTime-time.Second, newest.to):
			s.find(lostCandles, a.to, "expected a request to stay open for a minute, found %v", a.to-a.from)
		case i > 0 && a.from < due-time.Second:
			s.find(wrongRequests, a.from, "expected no repeat before %v", due)
		case i > 0 && a.history < s.asks[0].history:
			s.find(wrongRequests, a.from, "expected a repeat with the whole history, found %d bars", a.history)
		case a.answered && i+1 < len(asks):
			s.find(wrongRequests, asks[i+1].from, "a request that was answered is repeated")
		}
		if a.answered {
			return a
		}
		due = a.to + pause
		pause = nextRepeat(pause)
	}
	if due+actionTime < newest.to {
		s.find(lostCandles, due, "expected a request for the unanswered candle, found none after %d", len(asks))
	}
	return nil
}

// nextRepeat returns the documented pause that follows another one.
func nextRepeat(pause time.Duration) time.Duration {
	if pause < 80*time.Second {
		return 2 * pause
	}
	return min(pause*9/8, longestRepeat).Truncate(time.Second)
}

// isRecorded reports whether the process that got an answer has written it to the ledger.
func (s *signalRun) isRecorded(a *ask) bool {
	return slices.ContainsFunc(s.ticks, func(t timedTick) bool {
		hasAnswer := t.Obs.Proposal != nil && t.Obs.Proposal.Want != ""
		return hasAnswer && t.at > a.from-time.Second && s.uptimeAt(t.at) == s.uptimeAt(a.from)
	})
}

// signalOf returns the signal of an answer. first is the first request for its candle, and
// firstOfProcess the first since the daemon's start.
func (s *signalRun) signalOf(a, first, firstOfProcess *ask) givenSignal {
	g := givenSignal{period: period{a.to, a.closed + s.interval}, want: s.plot.wants[a.closed]}
	g.buyBy = firstOfProcess.from + max(s.interval/10, time.Minute)
	stale := a.closed < s.uptimeAt(a.from).from && firstOfProcess.from > a.closed+s.interval/10
	if stale || s.heldAt(first.from) {
		g.buyBy = 0
	}
	if a != first {
		s.seen[answeredRepeat]++
	}
	if a.to-a.from > tickTime {
		s.seen[answeredSlowly]++
	}
	return g
}

// isDown reports whether the strategy is down at the end of a period, by the requests that began in
// that period: one has failed, and no answer has come for two minutes.
func (s *signalRun) isDown(p period) bool {
	var firstFailed *ask
	for _, a := range s.asks {
		switch {
		case a.from < p.from || a.to > p.to:
		case a.answered:
			firstFailed = nil
		case firstFailed == nil:
			firstFailed = a
		}
	}
	return firstFailed != nil && p.to >= firstFailed.from+downTime
}

// mayBeDown allows a daemon to remember failures from before its start.
func (s *signalRun) mayBeDown(at time.Duration) bool {
	for t := at - actionTime; t <= at+time.Second; t += latency {
		if s.isDown(period{0, t}) {
			return true
		}
	}
	return false
}

func (s *signalRun) mustBeDown(at time.Duration) bool {
	started := s.uptimeAt(at).from
	return s.isDown(period{started, at - actionTime}) && s.isDown(period{started, at})
}

// judgeOutages compares the status and the notifications with what the strategy did.
func (s *signalRun) judgeOutages() {
	announced := s.announcedOutages()
	for _, status := range s.statuses {
		shown := status.NoSignals() != nil
		told := slices.ContainsFunc(announced, func(p period) bool { return p.has(status.at) })
		if shown && !s.mayBeDown(status.at) {
			s.find(falseStatuses, status.at, "a strategy that has not failed for two minutes is shown as down")
			return
		}
		if s.mustBeDown(status.at) && (!shown || !told) {
			s.find(hiddenOutages, status.at, "expected the strategy to be down; shown: %t, notified: %t", shown, told)
			return
		}
	}
}

// announcedOutages judges the notifications that the strategy is down. It returns the time from
// each to its all-clear, or to the end of its process.
func (s *signalRun) announcedOutages() (all []period) {
	for _, n := range only(s.messages, func(n notify.Notification) bool { return n.Reason == "StrategyDown" }) {
		at := n.Time.Sub(firstClose)
		stands := len(all) > 0 && all[len(all)-1].has(at)
		switch {
		case n.Event == notify.Resolved && stands:
			all[len(all)-1].to = at
		case n.Event == notify.Resolved:
		case stands || !s.mayBeDown(at):
			s.find(extraMessages, at, "%s", n.Text)
		default:
			s.seen[announcedDown]++
			all = append(all, period{at, s.uptimeAt(at).to})
		}
	}
	return all
}
