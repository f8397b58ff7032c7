package explain

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// This file follows a request for approval to its end, for taud why, taud status, taud history and the
// dashboard. No record announces an expiry, and the next tick may be a day away, so a reader of the ledger
// must also look at the clock.

// RequestEnd is how a request for approval has ended. It is "" while the request is open.
type RequestEnd string

// The ends of a request.
const (
	RequestOrdered RequestEnd = "ordered"
	RequestDenied  RequestEnd = "denied"
	RequestLapsed  RequestEnd = "lapsed"
)

// RequestOutcome is a request for approval and its status. The zero value stands for no request. Each method
// returns the outcome after an event. An outcome that has ended never changes.
type RequestOutcome struct {
	core.BuyRequest
	End RequestEnd
	// EndMS is the Unix time of the end, in milliseconds.
	EndMS int64
	// Cause is a clause that says why the request has lapsed before its expiry. It may quote an exchange.
	Cause string
}

// Open reports whether there is a request that has not ended.
func (o RequestOutcome) Open() bool { return o.ID != "" && o.End == "" }

// At returns the outcome at a Unix time in milliseconds.
func (o RequestOutcome) At(ms int64) RequestOutcome {
	if o.Open() && ms >= o.Expires {
		o.End = RequestLapsed
		o.EndMS = o.Expires
	}
	return o
}

func (o RequestOutcome) end(ms int64, end RequestEnd, cause string) RequestOutcome {
	if o = o.At(ms); o.Open() {
		o.End = end
		o.EndMS = ms
		o.Cause = cause
	}
	return o
}

// AfterTick returns the outcome after a tick. If that tick opens another request, see [RequestOutcome.Next].
func (o RequestOutcome) AfterTick(t *core.Tick) RequestOutcome {
	switch {
	case !o.Open():
		return o
	case t.Request != nil && t.Request.ID == o.ID:
		o.BuyRequest = *t.Request
		return o
	case t.Request != nil:
		return o.end(t.Obs.MS, RequestLapsed, Reason(reason.NewerLong))
	case t.Facts.Approved == o.ID && t.Act != nil && t.Act.Side == core.Buy:
		return o.end(t.Obs.MS, RequestOrdered, "")
	}
	return o.end(t.Obs.MS, RequestLapsed, Lapse(t))
}

// Next returns the outcome of the request that a tick opens. ok is false if the tick opens none.
func (o RequestOutcome) Next(t *core.Tick) (next RequestOutcome, ok bool) {
	if t.Request == nil || t.Request.ID == o.ID {
		return RequestOutcome{}, false
	}
	return RequestOutcome{BuyRequest: *t.Request}, true
}

// AfterCommand returns the outcome after a command that was recorded at the Unix time ms.
func (o RequestOutcome) AfterCommand(ms int64, c *core.Command) RequestOutcome {
	stops := c.Control == controlcmd.Pause || c.Control == controlcmd.Flatten || c.Control == controlcmd.Halt ||
		c.KeepsCoins() || c.Unrecorded
	switch {
	case !o.Open():
	case stops:
		return o.end(ms, RequestLapsed, Reason(reason.AgentStopped))
	case c.Denial != nil && c.Denial.ID == o.ID:
		return o.end(ms, RequestDenied, "")
	case c.Approval != nil && c.Approval.ID == o.ID:
		o.Approved = true
	}
	return o
}

// AfterRestart returns the outcome after a shutdown or a boot that was recorded at the Unix time ms.
func (o RequestOutcome) AfterRestart(ms int64) RequestOutcome {
	return o.end(ms, RequestLapsed, "the daemon was stopped or restarted")
}

// RequestOutcome says in a sentence how a request has ended. It returns "" if there is none, or it is open.
func (u Units) RequestOutcome(o RequestOutcome) string {
	if o.End == "" {
		return ""
	}
	buy := fmt.Sprintf("to buy %s at about %s", u.quantity(o.Qty), u.price(o.Ask))
	var text string
	switch {
	case o.End == RequestOrdered:
		return Sentences("the request " + buy + " was approved, and the buy was ordered at " + timeOfDay(o.EndMS))
	case o.End == RequestDenied:
		return Sentences("the request " + buy + " was denied at " + timeOfDay(o.EndMS))
	case o.Approved:
		text = "your approval " + buy + " lapsed at " + timeOfDay(o.EndMS) + ", and nothing was bought"
	case o.EndMS == o.Expires:
		text = "the request " + buy + " expired at " + timeOfDay(o.EndMS) + " without an answer"
	default:
		text = "the request " + buy + " lapsed at " + timeOfDay(o.EndMS) + ", and nothing was bought"
	}
	if o.Cause == "" {
		return Sentences(text)
	}
	return Sentences(text, "it ended because "+o.Cause)
}
