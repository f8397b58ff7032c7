package notify

import (
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// This file announces requests for approval, and their ends.

// noteLostRequest notes why a tick has dropped the request for approval, if something blocked its buy.
func (n *Notifier) noteLostRequest(e *loop.TickEvent) {
	d := e.Decision
	switch r := n.request; {
	case r == nil || e.State.Request != nil || n.requestLost != "":
	case d.Facts.Approved == r.ID && d.Action != nil: // Another try needs a new request.
		n.asked = core.BuyRequest{}
	case d.Blocked != "" && d.Facts.Want != core.Flat:
		n.requestLost = explain.Lapse(new(core.NewTick(e.Obs, &e.Verdicts, e.State, d)))
	}
}

// announceLapse announces the end of the request r without a buy, at the Unix time ms. It is silent if
// the owner did not approve r, and r has expired or was withdrawn.
func (n *Notifier) announceLapse(r *core.BuyRequest, ms int64) {
	lost := n.requestLost != "" && ms < r.Expires
	awaited := r.ID == n.asked.ID || n.requestPushed
	var text string
	switch {
	case r.Approved:
		text = "Your approval for " + n.coins(r.Qty) + " has lapsed, and nothing was bought."
	case lost && awaited:
		text = "The request to buy " + n.coins(r.Qty) + " has lapsed, and nothing was bought."
	default:
		return
	}
	if lost {
		text += " " + explain.Sentences("it ended because "+n.requestLost)
	}
	n.post(Notification{Event: Lapsed, Request: r.ID, Text: text})
	// The owner must hear of the next request. But a lasting signal and a block that comes and goes
	// must not send two messages for each tick.
	if n.requestPushed || time.Since(n.askedAgain) >= quietTime {
		n.asked = core.BuyRequest{}
		n.askedAgain = time.Now()
	}
}

// announceRequest announces a new request for approval, and one that has lapsed. A strategy could flood
// the owner with requests, so a new one is announced only after the previous one is answered, is lost or
// would have expired.
func (n *Notifier) announceRequest(s loop.RunStatus, ms int64) {
	before := n.request
	now := s.Request
	n.request = now
	ended := before != nil && (now == nil || before.ID != now.ID)
	if ended && n.askedAlarm != nil {
		n.askedAlarm.over.Store(true)
	}
	if ended && !s.State.Holds() {
		n.announceLapse(before, ms)
	}
	n.requestLost = ""
	n.requestPushed = s.State.Strategy.Long.Terms().ID != ""
	switch {
	case ended && s.State.DeniedUntil > n.last.DeniedUntil:
		n.narrator.say(explain.BuyDenied)
	case now != nil && now.Approved && before != nil && !before.Approved:
		n.narrator.say("The buy was approved, and waits for the price to come back.")
	}
	if s.State.Holds() || now != nil && now.Approved { // the owner has answered
		n.asked = core.BuyRequest{}
		return
	}
	if s.State.DeniedUntil != n.last.DeniedUntil { // so has one who denies
		n.asked = core.BuyRequest{}
	}
	left := n.asked.Expires - ms // more than the timeout only if the clock was set back
	awaitsAnswer := left > 0 && left <= s.Boot.Params.Approval.TimeoutMS && n.pressed.Load() != n.asked.ID
	if now == nil || now.ID == n.asked.ID || awaitsAnswer {
		return
	}
	n.asked = *now
	n.askedAlarm = &alarm{}
	m := n.describeRequest(s, ms)
	m.alarm = n.askedAlarm
	n.post(m)
}

// describeRequest asks for an approval. A lock screen shows the first line, which ends with the
// strategy's text.
func (n *Notifier) describeRequest(s loop.RunStatus, ms int64) Notification {
	r := s.Request
	value, _ := r.Qty.Mul(r.Ask, fixed.Floor) // core has sized the buy without an overflow
	m := Notification{
		Event:    Approval,
		Request:  r.ID,
		Quantity: r.Qty.String(),
		Price:    r.Ask.String(),
		Value:    value.String(),
		expires:  time.Now().Add(time.Duration(r.Expires-ms) * time.Millisecond),
	}
	m.question = n.units.Question(m.Quantity, m.Price)
	m.Text = strings.TrimSpace(m.question + " " + explain.Quotation(explain.Excerpt(s.State.Strategy.Long.Terms().Why)))
	m.Text += "\n" + status.Terms(n.units, report.BuyRequest(s))
	command := "taud approve " + r.ID + n.commandFlags
	if n.inCluster {
		command = n.command("approve") + " " + r.ID
	}
	m.Text += "\nApprove before " + time.UnixMilli(r.Expires).UTC().Format("2 Jan 15:04:05 UTC") + ": " + command
	return m
}
