package control

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
)

// ParseControl returns the control command in the Lease's commands, or zero if there is none.
func (k *Handler) ParseControl(c *v1alpha1.Commands) (v1alpha1.ControlRequest, error) {
	v, err := v1alpha1.ParseControl(c.Verb)
	if err != nil {
		return v, err
	}
	return v, k.checkSerial(v.Serial)
}

func (k *Handler) checkSerial(serial int64) error {
	if serial == 0 {
		return nil
	}
	return v1alpha1.CheckSerial(serial, k.State.Latch.Serial, k.Clock.Wall())
}

// NewCommand returns the control command in c, or zero if it is malformed or already applied.
func (k *Handler) NewCommand(c v1alpha1.Commands) v1alpha1.ControlRequest {
	if v, err := k.ParseControl(&c); err == nil && v.Serial > k.State.Latch.Serial {
		return v
	}
	return v1alpha1.ControlRequest{}
}

// takeCommand records and applies a control command, and queues the response.
func (k *Handler) takeCommand(ms int64, request command.Request) error {
	before := *k.State
	c := core.Command{Control: request.Control, Serial: request.Serial}
	switch request.Control {
	case controlcmd.Halt:
		c.Halt = request.Argument
		k.halt = c.Halt // set first, so that a failed commit does not trigger the fallback exit
	case controlcmd.Resume:
		c.Incidents = cmp.Or(request.Argument, k.State.Incident()) // never the quarantine's
	}
	logging.Narrated(k.Log).Info("manual request", "verb", string(request.Control), "argument", request.Argument)
	if err := k.Commit(ms, &c); err != nil {
		return err
	}
	k.halt = k.State.Halted
	r := k.confirmStop(c.Control)
	if c.Control == controlcmd.Resume {
		r = k.resume(&c, &before)
	}
	r.request = request
	r.held = before.Position.Qty
	r.cash = before.Cash
	k.responses = append(k.responses, r)
	return nil
}

// ControlReport returns the incident in force and the response to the last control command with a serial number,
// for the daemon's report.
func (k *Handler) ControlReport() v1alpha1.ControlReport {
	r := v1alpha1.ControlReport{Incident: k.State.Incident(), Serial: k.State.Latch.Serial}
	if k.answered.request.Serial == r.Serial {
		r.Response = k.answered.Text
		r.Done = k.answered.Done
	}
	if k.left.incident == r.Incident {
		r.LeftOrder = k.left.id
	}
	return r
}

// confirmStop returns the response to a pause or a halt. confirmFlatten responds to a flatten.
func (k *Handler) confirmStop(v controlcmd.Name) (r response) {
	switch {
	case v == controlcmd.Halt:
		r.Done = true
		r.Text = fmt.Sprintf("halted after tick %d with %s. It stays halted until you resume",
			k.State.Tick, k.position())
		if k.State.Position.Qty > 0 {
			r.Text += ". Until then the daemon does not sell, even at its stop"
		}
		if k.Params.StopStepBps > 0 && k.State.Holds() && !k.State.Protected() {
			r.Text += ". No exchange stop is confirmed, so check the position at the exchange"
		}
	case v == controlcmd.Pause && k.State.Halted != "":
		r.Text = explain.WithDetail("the daemon has halted itself, and only resume ends that", k.State.Halted)
	case v == controlcmd.Pause:
		r.Done = true
		r.Text = "paused with " + k.position() + ". It buys nothing until you resume"
	}
	return r
}

// position describes what the books hold.
func (k *Handler) position() string {
	return "a position of " + k.units.Quantity(k.State.Position.Qty.String())
}

// namedQuarantine returns the current quarantine's ID if the resume command c lists it. Otherwise
// it returns the first listed ID that is not that of the current pause, flatten or halt, or "".
func namedQuarantine(c *core.Command, before *core.State) string {
	if id := before.Quarantine.Incident; c.Names(id) {
		return id
	}
	for id := range strings.SplitSeq(c.Incidents, ",") {
		if id != "" && id != before.Incident() {
			return id
		}
	}
	return ""
}

// resume returns the response to a resume that is already recorded. If the resume names the
// quarantine, the next tick releases it. before is the state before the resume.
func (k *Handler) resume(c *core.Command, before *core.State) (r response) {
	ended := c.Names(before.Incident())
	named := namedQuarantine(c, before)
	k.resumed = cmp.Or(named, k.resumed)

	var text []string
	if ended && before.Halted != "" {
		const longest = 80 // bytes; what stays in effect must fit into a report too
		text = append(text, "the halt has ended ("+clip.Bytes(before.Halted, longest)+")")
	}
	switch {
	case ended && before.Latch.Flattened:
		text = append(text, "the pause that began with flatten has ended")
	case ended && before.Latch.Paused:
		text = append(text, "the pause has ended")
	}
	r.Done = len(text) > 0
	cause := v1alpha1.FaultReason(string(k.State.Quarantine.Reason))
	switch q := &k.State.Quarantine; {
	case named != "" && q.Active && named == q.Incident:
		r.Done = true
		r.releases = true
		text = append(text, fmt.Sprintf("quarantine %s (%s) ends at tick %d",
			q.Incident, cause, k.State.Tick+1))
	case named == "" && q.Active:
		text = append(text, fmt.Sprintf("still quarantined, because %s (%s); resume --incident %s %s",
			explain.Meaning(q.Reason), cause, q.Incident, explain.Release(q.Reason)))
	case named != "" && q.Active:
		text = append(text, fmt.Sprintf("nothing was released, because the incident is %s (%s), not %s",
			q.Incident, cause, named))
	case named != "":
		text = append(text, "the agent is not quarantined, so there is no incident "+named)
	case !r.Done:
		r.NothingToResume = k.State.Incident() == "" && k.State.Switch.Position == ""
		text = append(text, "nothing to resume, because there is no pause, flatten, halt or quarantine")
	}
	if k.State.Incident() != "" {
		text = append(text, "the "+incidentKind(k.State)+" stays in effect until you resume without --incident")
	}
	if k.State.Switch.Position != "" {
		text = append(text, "the kill switch still blocks buys, and only Off on the RiskPolicy lifts it")
	}
	r.Text = strings.Join(text, "; ")
	return r
}

// incidentKind names the strongest of the halt, flatten and pause in force.
func incidentKind(s *core.State) string {
	switch {
	case s.Halted != "":
		return "halt"
	case s.Latch.Flattened:
		return "flatten"
	default:
		return "pause"
	}
}

// confirmFlatten responds to the flatten requests once the tick's order has an outcome. A flatten
// succeeds only if nothing is held or open.
func (k *Handler) confirmFlatten() {
	const nothingHeld = "nothing is held, and nothing is bought until you resume"
	if len(k.responses) == 0 || k.awaitsBlock() {
		return
	}
	goesOn := ". Your request to sell everything stays in effect until you resume. See the status"
	switch {
	case !k.State.Latch.Flattened:
		goesOn = ". A later command has replaced the flatten"
	case k.State.Halted != "":
		goesOn = ". A halted daemon sells nothing, so check the status, resume, and flatten again"
	}
	for _, r := range k.responses {
		u := k.Orders.Unresolved()
		orders := k.Orders.Reconciling()
		switch {
		case u.Mined() && u.Side == core.Sell:
			r.Done = true
			r.Text = fmt.Sprintf("%s (transaction %s). Nothing is bought until you resume",
				explain.Transaction(u.Side, *u.Transaction), u.Transaction.Hash)
		case u != nil && u.Side == core.Burn:
			r.Done = true
			r.Text = nothingHeld
		case u != nil && u.Transaction != nil:
			r.Text = explain.WithDetail(explain.Transaction(u.Side, *u.Transaction), u.Err) + goesOn
		case u != nil:
			r.Text = fmt.Sprintf("the position is unknown, because %s %s has no final status (%s)",
				u.Side, u.ID, cmp.Or(u.Err, "pending")) + goesOn
		case orders != "":
			r.Text = "the position is unknown, because startup reconciliation is waiting for " + orders + goesOn
		case k.State.Position.Missing.Qty > 0:
			r.Text = k.units.Quantity(k.State.Position.Missing.Qty.String()) + " can't be sold, because the " +
				"coins have left the account, or are in an order of yours" + goesOn
		case k.Orders.Exposed():
			r.Text = k.position() + " is not sold yet" + goesOn
		default:
			r.Done = true
			r.Text = nothingHeld
			if r.held > 0 && k.State.Cash > r.cash { // a write-off brings no cash
				r.Text = fmt.Sprintf("closed its position of %s, and the trade's PnL is %s. "+
					"Apart from any remainder too small to sell, %s",
					k.units.Quantity(r.held.String()), k.units.PnL(k.State.TradePnL.String()), r.Text)
			}
		}
		k.respond(r)
	}
	k.responses = nil
}

// awaitsBlock reports whether the next blocks of a chain decide if a flatten succeeds. Its response waits
// for them, so that the command does not report a healthy sale as a failure.
func (k *Handler) awaitsBlock() bool {
	u := k.Orders.Unresolved()
	inForce := k.State.Latch.Flattened && k.State.Halted == ""
	return inForce && u.UnderWay() && u.Err == "" && (u.Side == core.Buy || u.Side == core.Sell && !u.Mined())
}

// AfterPoll responds to the flattens that have waited for a block. Call it after work between ticks.
func (k *Handler) AfterPoll() { k.confirmFlatten() }
