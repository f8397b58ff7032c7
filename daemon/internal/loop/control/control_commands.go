package control

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// ParseControl returns the control command in the Lease's commands, or zero if there is none.
func (h *Handler) ParseControl(c *v1alpha1.Commands) (v1alpha1.ControlRequest, error) {
	v, err := v1alpha1.ParseControl(c.Verb)
	if err != nil {
		return v, err
	}
	return v, h.checkSerial(v.Serial)
}

func (h *Handler) checkSerial(serial int64) error {
	if serial == 0 {
		return nil
	}
	return v1alpha1.CheckSerial(serial, h.State.Latch.Serial, h.Clock.Wall())
}

// NewCommand returns the control command in c, or zero if it is malformed or already applied.
func (h *Handler) NewCommand(c v1alpha1.Commands) v1alpha1.ControlRequest {
	if v, err := h.ParseControl(&c); err == nil && v.Serial > h.State.Latch.Serial {
		return v
	}
	return v1alpha1.ControlRequest{}
}

// takeCommand records and applies a control command, and queues the response.
func (h *Handler) takeCommand(ms int64, request command.Request) error {
	before := *h.State
	transition := before.ControlState().Apply(request.Control, request.Argument)
	c := request.Command(&before)
	h.halt = cmp.Or(c.Halt, h.halt) // set first, so that a failed commit does not trigger the fallback exit
	logging.Narrated(h.Log).Info("manual request", "verb", string(request.Control), "argument", request.Argument)
	if err := h.Commit(ms, &c); err != nil {
		return err
	}
	h.halt = h.State.Halted
	var r response
	switch {
	case transition.Refused:
		r = h.confirmSkip(transition)
	case c.Control == controlcmd.Resume:
		r = h.resume(&c, &before)
	default:
		r = h.confirmStop(c.Control, transition)
	}
	r.request = request
	r.transition = transition
	r.held = before.Position.Qty
	r.cash = before.Cash
	h.responses = append(h.responses, r)
	return nil
}

// ControlReport returns the incident in force and the response to the last control command with a serial number,
// for the daemon's report.
func (h *Handler) ControlReport() v1alpha1.ControlReport {
	r := v1alpha1.ControlReport{Incident: h.State.Incident(), Serial: h.State.Latch.Serial}
	if h.answered.request.Serial == r.Serial {
		r.Response = h.answered.Text
		r.Done = h.answered.Done
	}
	if h.left.incident == r.Incident {
		r.LeftOrder = h.left.id
	}
	return r
}

// confirmStop returns the response to a pause or a halt. confirmFlatten responds to a flatten.
func (h *Handler) confirmStop(v controlcmd.Name, t controlcmd.Transition) (r response) {
	switch {
	case v == controlcmd.Halt:
		r.Done = true
		r.Text = h.describeHalt()
	case v == controlcmd.Pause && t.To.IsHalted():
		r.Done = true
		r.Text = "stays halted with " + h.position() + ", so it neither buys nor sells. " +
			"The pause is recorded, and one resume ends both the halt and the pause"
	case v == controlcmd.Pause:
		r.Done = true
		r.Text = "paused with " + h.position() + ". It buys nothing until you resume"
	}
	return r
}

// describeHalt returns the response to a halt, for the current books.
func (h *Handler) describeHalt() string {
	text := fmt.Sprintf("halted after tick %d with %s. It stays halted until you resume", h.State.Tick, h.position())
	if h.State.Position.Qty > 0 {
		text += ". Until then the daemon does not sell, even at its stop"
	}
	if h.Params.StopStepBps > 0 && h.State.Holds() && !h.State.Protected() {
		text += ". No exchange stop is confirmed, so check the position at the exchange"
	}
	return text
}

// confirmSkip returns the response to a flatten of several agents that has found this one halted.
// It counts as done only if the books can be trusted, and show nothing to sell.
func (h *Handler) confirmSkip(t controlcmd.Transition) (r response) {
	r.Text = "skipped, because it is halted. It stays halted with " + h.position()
	switch {
	case !t.From.Apply(controlcmd.Flatten, "").EndsHalt():
		r.Text += ". The daemon has halted itself, so check the status, resume, and flatten again"
	case h.Orders.Exposed() || h.Orders.Reconciling() != "":
		r.Text += ". To end the halt and sell, flatten this agent alone"
	default:
		r.Done = true
	}
	return r
}

// position describes what the books hold.
func (h *Handler) position() string {
	if h.State.Position.Qty == 0 {
		return "no position"
	}
	return "a position of " + h.units.Quantity(h.State.Position.Qty.String())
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
func (h *Handler) resume(c *core.Command, before *core.State) (r response) {
	ended := c.Names(before.Incident())
	named := namedQuarantine(c, before)
	h.resumed = cmp.Or(named, h.resumed)

	var text []string
	if ended && before.Halted != "" {
		const longest = 80 // bytes; what stays in effect must fit into a report too
		text = append(text, "the halt has ended ("+clip.Bytes(before.Halted, longest)+")")
	}
	if ended && (before.Latch.Flattened || before.Latch.Paused) {
		text = append(text, "the pause has ended")
	}
	switch {
	case c.Count.HasLoss():
		text = append(text, "the loss limits now count "+h.units.UnrecordedLoss(c.Count))
	case ended && before.UnrecordedLosses.Found.HasLoss():
		text = append(text, "the loss limits don't count the unrecorded trades")
	}
	r.Done = len(text) > 0
	cause := v1alpha1.FaultReason(string(h.State.Quarantine.Reason))
	switch q := &h.State.Quarantine; {
	case named != "" && q.Active && named == q.Incident:
		r.Done = true
		r.releases = true
		text = append(text, fmt.Sprintf("quarantine %s (%s) ends at tick %d, which is the next one",
			q.Incident, cause, h.State.Tick+1))
	case named == "" && q.Active:
		text = append(text, fmt.Sprintf("still quarantined, because %s (%s). A quarantine needs its ID, so only "+
			"resume --incident %s %s",
			explain.Meaning(q.Reason), cause, q.Incident, explain.Release(q.Reason)))
	case named != "" && q.Active:
		text = append(text, fmt.Sprintf("nothing was released, because the incident is %s (%s), not %s",
			q.Incident, cause, named))
	case named != "":
		text = append(text, "the agent is not quarantined, so there is no incident "+named)
	case !r.Done:
		r.NothingToResume = h.State.Incident() == "" && h.State.Switch.Position == ""
		text = append(text, "nothing to resume, because there is no pause, flatten, halt or quarantine")
	}
	if h.State.Incident() != "" {
		text = append(text, "the "+incidentKind(h.State)+" stays in effect until you resume without --incident")
	}
	if h.State.Switch.Position != "" {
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
func (h *Handler) confirmFlatten() {
	const nothingHeld = "nothing is held, and nothing is bought until you resume"
	if len(h.responses) == 0 || h.awaitsBlock() {
		return
	}
	goesOn := ". Your request to sell everything stays in effect until you resume. See the status"
	switch {
	case !h.State.Latch.Flattened:
		goesOn = ". A later command has replaced the flatten"
	case h.State.Halted != "":
		goesOn = ". A halted daemon sells nothing, so check the status, resume, and flatten again"
	}
	for _, r := range h.responses {
		u := h.Orders.Unresolved()
		orders := h.Orders.Reconciling()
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
		case h.State.Position.Missing.Qty > 0:
			r.Text = h.units.Quantity(h.State.Position.Missing.Qty.String()) + " can't be sold, because the " +
				"coins have left the account, or are in an order of yours" + goesOn
		case h.Orders.Exposed():
			r.Text = h.position() + " is not sold yet" + goesOn
		default:
			r.Done = true
			r.Text = nothingHeld
			if r.held > 0 && h.State.Cash > r.cash { // a write-off brings no cash
				r.Text = fmt.Sprintf("closed its position of %s, and the trade's PnL is %s. "+
					"Apart from any remainder too small to sell, %s",
					h.units.Quantity(r.held.String()), h.units.PnL(h.State.TradePnL.String()), r.Text)
			}
		}
		h.respond(r)
	}
	h.responses = nil
}

// awaitsBlock reports whether the next blocks of a chain decide if a flatten succeeds. Its response waits
// for them, so that the command does not report a healthy sale as a failure.
func (h *Handler) awaitsBlock() bool {
	u := h.Orders.Unresolved()
	inForce := h.State.Latch.Flattened && h.State.Halted == ""
	return inForce && u.UnderWay() && u.Err == "" && (u.Side == core.Buy || u.Side == core.Sell && !u.Mined())
}

// AfterPoll responds to the flattens that have waited for a block. Call it after work between ticks.
func (h *Handler) AfterPoll() { h.confirmFlatten() }
