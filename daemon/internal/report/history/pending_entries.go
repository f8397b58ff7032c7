package history

import (
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file follows the record of a pushed long through its phases. The proposal stays listed under its
// original tick, and each later record updates its outcome.

// followLong updates the outcome of the long that is pending at t, the newest tick.
func (l *Log) followLong(t *core.Tick) {
	long := t.Facts.Long
	if l.long != nil && l.long.ID != long.Terms().ID && !l.long.In(core.Ordered) {
		l.decide(l.long.ID, denial(l.lapse(t.Obs.MS, reason.NewerLong)))
	}
	l.long = nil
	l.request = t.Request
	if long.Terms().ID == "" {
		return
	}
	units := l.agent.Units()
	var now Decision
	switch {
	case t.Act != nil && t.Act.Side == core.Buy:
		now = Decision{Outcome: Ordered, Reduced: whyReduced(t)}
	case long.In(core.Ordered): // The order's status says the rest.
		l.long = long
		return
	case !long.Live():
		now = Decision{Outcome: Denied, Reason: long.Ended, Message: units.InTick(long.Ended, t)}
	case long.In(core.AwaitingApproval):
		now = Decision{Outcome: AwaitingApproval, Reason: reason.AwaitingApproval}
	case long.Below == 0:
		now = Decision{Outcome: Delayed, Reason: t.FirstBlock(), Message: units.Delay(t)}
	default:
		why := t.FirstBlock()
		now = Decision{Outcome: AwaitingPrice, Reason: why, Message: units.InTick(why, t)}
	}
	if long.Live() {
		l.long = long
	}
	if !l.decide(long.ID, now) { // a long can wait for more ticks than the Log keeps
		newest := &l.ticks[len(l.ticks)-1]
		newest.Proposals = append(newest.Proposals, proposalOf(&long.Proposal))
		l.decide(long.ID, now)
	}
}

// whyReduced returns a clause that says why the buy of t is smaller than its long asked for, or "".
func whyReduced(t *core.Tick) string {
	if t.Facts.Cut {
		return "the loss limits allow no more"
	}
	// The venue's step takes a little off every buy, which is no reduction worth naming.
	worth, _ := t.Act.Qty.Mul(t.Act.Limit, fixed.Ceil) // core has sized the buy without an overflow
	if amount := t.Facts.Long.Amount; worth < amount-amount/10 {
		return "the amount is more than a buy of that size costs"
	}
	return ""
}

// followLongInBooks applies a change of the long between two ticks, as by an outcome or a command.
func (l *Log) followLongInBooks(long *core.PendingLong) {
	switch {
	case l.long == nil:
	case long.Terms().ID != l.long.ID: // Its buy has filled, or was rejected.
		l.long = nil
	case long.In(core.Ordered):
	case !long.Live():
		l.decide(long.ID, denial(long.Ended))
		l.long = nil
	case l.long.In(core.Ordered):
		l.decide(long.ID, Decision{Outcome: Delayed, Message: "its last order ended without a fill"})
		l.long = long
	}
}

// lapse returns why the pending long has ended by the Unix time ms, or else otherwise.
func (l *Log) lapse(ms int64, otherwise reason.Code) reason.Code {
	switch {
	case l.long.IfWaiting() != nil && !l.long.Waits(ms):
		return reason.LongExpired
	case l.long.IfWaiting() == nil && l.request != nil && ms >= l.request.Expires:
		return reason.ApprovalLapsed
	}
	return otherwise
}

// expire applies to a response the ends that the clock has brought, because the next tick may be hours away.
func (l *Log) expire(r *Response, now time.Time) {
	if l.long == nil || l.long.In(core.Ordered) {
		return
	}
	ms := now.UnixMilli()
	if why := l.lapse(ms, ""); why != "" {
		update(r.Ticks, l.long.ID, func(p *Proposal) { p.settle(denial(why)) })
		return
	}
	if l.request != nil && ms >= l.request.Expires {
		update(r.Ticks, l.long.ID, func(p *Proposal) { p.settle(Decision{Outcome: AwaitingPrice}) })
	}
	r.PendingBuy = &Levels{Stop: l.long.Stop, Target: l.long.Target}
}

// settle replaces the decision on p, but keeps its tick.
func (p *Proposal) settle(d Decision) {
	d.Tick = p.Tick
	p.Decision = d
}

func denial(why reason.Code) Decision {
	return Decision{Outcome: Denied, Reason: why, Message: explain.Reason(why)}
}

// decide replaces the decision on the first proposal with that ID, and dates it at the newest tick. It
// reports whether the Log has such a proposal.
func (l *Log) decide(id string, d Decision) bool {
	d.Tick = l.ticks[len(l.ticks)-1].Tick
	return update(l.ticks, id, func(p *Proposal) { p.Decision = d })
}

// update changes the first proposal with that ID, and reports whether ticks has one.
func update(ticks []Tick, id string, change func(*Proposal)) bool {
	for i := range ticks {
		at := slices.IndexFunc(ticks[i].Proposals, func(p Proposal) bool { return p.ID == id })
		if at < 0 {
			continue
		}
		ticks[i].Proposals = slices.Clone(ticks[i].Proposals) // a response in flight may hold the old ones
		change(&ticks[i].Proposals[at])
		return true
	}
	return false
}
