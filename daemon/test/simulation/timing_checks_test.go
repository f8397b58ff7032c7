package simulation

import (
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
)

const (
	// longLife is how long a pushed long may buy. longDeadline is the running time within which it
	// must have bought, or its end must have been announced.
	longLife     = 5 * time.Minute
	longDeadline = 6 * time.Minute
	// candleDelay bounds the time from a close to its tick. The tick of a start can come sooner.
	candleDelay = 30 * time.Second
)

const (
	earlyLimits  harm = "timed limits that ended early"
	lateLimits   harm = "timed limits that ended late"
	lostLongs    harm = "longs without a buy or a message"
	falseReasons harm = "longs that ended for a false reason"
)

const (
	limitExact     signalCase = "timed limits that had to end within a minute of the twin's"
	limitRounded   signalCase = "timed limits that downtime or an edit may delay further"
	boughtAtOnce   signalCase = "longs that bought at once"
	boughtLater    signalCase = "longs that waited and then bought"
	endAnnounced   signalCase = "longs whose end was announced: "
	endKnown       signalCase = "excused: longs that met a block which the last message had named"
	pushAtStart    signalCase = "excused: pushes that a starting daemon did not accept"
	longWhileHolds signalCase = "excused: longs that found a position"
)

// stoppages are the disruptions during which the daemon does not run.
var stoppages = append([]disruption{asleep}, downtimes...)

// judgeLimit compares the length of a position or a cooldown with its length in the undisturbed twin.
// credit is how much shorter it may be.
func (r *timingRun) judgeLimit(name string, got period, alone, credit time.Duration) {
	margin := tickTime
	if !r.pushed() {
		margin = candleDelay
	}
	due := got.from + alone
	latest := r.afterRunning(due+r.allowedDelay(got), margin+actionTime)
	if latest <= due+time.Minute {
		r.seen[limitExact]++
	} else {
		r.seen[limitRounded]++
	}
	switch length := got.to - got.from; {
	case got.to < due-credit-margin:
		r.find(earlyLimits, got.to, "expected the %s to last %v, found %v", name, alone, length)
	case got.to > latest:
		r.find(lateLimits, latest, "expected the %s to last %v to %v, found %v", name, alone, latest-got.from, length)
	}
}

// allowedDelay returns how late a limit may end. Each downtime may add its length, but at most an
// interval. An edit rounds the limit up to ticks of the new interval.
func (r *timingRun) allowedDelay(p period) (delay time.Duration) {
	edited := r.intervalAt(p.to)
	if edited != r.interval {
		delay = edited
	}
	for _, s := range r.plan.spells {
		if down := min(s.to, p.to) - max(s.from, p.from); down > 0 && slices.Contains(stoppages, s.disruption) {
			delay += min(down, max(r.interval, edited))
		}
	}
	return delay
}

func (r *timingRun) intervalAt(at time.Duration) time.Duration {
	interval := r.interval
	for _, c := range r.cues {
		if c.name == "interval" && c.at <= at {
			interval = must(time.ParseDuration(c.arg))
		}
	}
	return interval
}

// afterRunning returns the time at which the daemon has run for length since from.
func (r *timingRun) afterRunning(from, length time.Duration) time.Duration {
	end := from + length
	for _, s := range r.plan.spells {
		if slices.Contains(stoppages, s.disruption) && s.from < end && s.to > from {
			end += s.to - max(s.from, from)
		}
	}
	return end
}

// judgeLongs looks for the end of each accepted long, and for the long of each buy.
func (r *timingRun) judgeLongs() {
	for _, at := range r.longs {
		r.judgeLong(at)
	}
	for _, p := range r.positions {
		if r.pushed() && !slices.ContainsFunc(r.longs, func(at time.Duration) bool {
			return period{at, at + longLife + tickTime}.has(p.from) && len(r.endsIn(period{at, p.from})) == 0
		}) {
			r.find(needlessOrders, p.from, "found a buy, although every long had expired or was announced as ended")
		}
	}
}

func (r *timingRun) judgeLong(at time.Duration) {
	life := period{at, r.afterRunning(at, longDeadline)}
	// A buy after the next long does not show that this one was kept.
	own := life
	if i := slices.IndexFunc(r.longs, func(next time.Duration) bool { return next > at }); i >= 0 {
		own.to = min(own.to, r.longs[i])
	}
	bought := func(p period) bool {
		return slices.ContainsFunc(r.positions, func(held period) bool { return p.has(held.from) })
	}
	told := r.endsIn(life)
	switch {
	case bought(period{at, min(own.to, at+tickTime)}):
		r.seen[boughtAtOnce]++
	case bought(own):
		r.seen[boughtLater]++
	case slices.ContainsFunc(r.positions, func(p period) bool { return p.has(at) && !r.flatSent(period{p.from, at}) }):
		r.seen[longWhileHolds]++
	case len(told) > 0 && r.bearsOut(told[0], at):
		r.seen[endAnnounced+signalCase(endReason(told[0]))]++
	case r.blockIsKnown(at):
		r.seen[endKnown]++
	case len(told) > 0:
		r.find(falseReasons, at, "%s: %s", told[0].Reason, told[0].Text)
	case own.to < at+recoveryTime:
		r.seen[replacedSignal]++
	default:
		r.find(lostLongs, at, "expected a buy or a message by %v", life.to)
	}
}

func (r *timingRun) flatSent(p period) bool {
	return slices.ContainsFunc(r.cues, func(c cue) bool { return c.name == "flat" && p.from <= c.at && c.at <= p.to })
}

// endsIn returns the notifications of a period which say that a long has ended without a buy.
func (r *timingRun) endsIn(p period) []notify.Notification {
	return only(r.messages, func(n notify.Notification) bool {
		return p.has(n.Time.Sub(firstClose)) && (n.Event == notify.WaitEnded || n.Event == notify.BuyMissed)
	})
}

func endReason(n notify.Notification) string {
	if n.Event == notify.BuyMissed {
		return string(n.Event)
	}
	return n.Reason
}

// bearsOut reports whether the script and the exchange's books confirm the reason of a notification,
// for a long that was pushed at a time.
func (r *timingRun) bearsOut(n notify.Notification, at time.Duration) bool {
	life := period{at, at + longLife}
	outlasted := r.lengthOf(life, remoteDisruptions...)+r.lengthOf(life, stoppages...) > longLife-recoveryTime
	switch reason.Code(endReason(n)) {
	case reason.Cooldown:
		return r.limits.cooldown > 0 && slices.ContainsFunc(r.positions, func(p period) bool {
			return period{p.to, p.to + r.limits.cooldown + r.allowedDelay(period{p.to, at}) + tickTime}.has(at)
		})
	case reason.Paused, reason.AgentStopped:
		return slices.ContainsFunc(r.pauses, func(p period) bool { return period{p.from, p.to + tickTime}.has(at) })
	case reason.LongExpired:
		return outlasted
	}
	return n.Event == notify.BuyMissed && (outlasted || r.lengthOf(life, venueDearer) > 0)
}

// blockIsKnown reports whether the last message named a cooldown or a pause that still lasts. A
// sender may repeat its long, so the same block is announced only once.
func (r *timingRun) blockIsKnown(at time.Duration) bool {
	blocks := slices.Clone(r.pauses)
	for _, p := range r.positions {
		blocks = append(blocks, period{p.to, p.to + r.limits.cooldown + r.allowedDelay(period{p.to, at}) + tickTime})
	}
	return slices.ContainsFunc(blocks, func(block period) bool {
		told := r.endsIn(period{block.from, at})
		return block.has(at) && len(told) > 0 && r.bearsOut(told[len(told)-1], at)
	})
}
