package control

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
)

// Deps is what a Handler needs.
type Deps struct {
	// State and Params are only read.
	State  *core.State
	Params *core.Params
	// Market is BASE/QUOTE, for the amounts in responses. It may be empty.
	Market string
	// Local delivers the requests from this machine. It may be nil.
	Local *command.Inbox
	// Commands returns what the operator has written on the Lease.
	Commands func() v1alpha1.Commands
	Clock    *execution.Clock
	// Commit records a command at the Unix time ms, and applies it to State.
	Commit func(ms int64, c *core.Command) error
	// Mark reads the position's current price. It returns 0 if that is unknown.
	Mark func() fixed.Value
	// ArchiveErr returns why records are not being archived. It is nil without an archive.
	ArchiveErr func() error
	Log        logr.Logger
}

// Handler holds the requests between their arrival and their response. Create one with New.
type Handler struct {
	Deps
	// Orders must be set before Take is called.
	Orders *execution.Executor

	units explain.Units

	halt    string // why the tick in progress must halt
	resumed string // the quarantine's incident that the next tick ends

	responses    []response        // sent once the next tick's record is durable
	approvals    []command.Request // answered after that tick's order
	reductions   []response        // answered after that tick's order too
	answered     response          // the response to the last request with a serial number
	lastApproval v1alpha1.ApprovalReport
	left         leftOrder
}

// New returns a Handler without requests.
func New(d Deps) *Handler { return &Handler{Deps: d, units: explain.UnitsOf(d.Market)} }

// Tick is what a committed tick observed and decided.
type Tick struct {
	Obs      *core.Observation
	Verdicts *core.Verdicts
	Next     *core.State
	Decision *core.Decision
}

// Halt returns why the tick in progress must halt, or "".
func (h *Handler) Halt() string { return h.halt }

// Resumed returns the ID of the quarantine that a resume command has asked to release since the
// last tick, or "".
func (h *Handler) Resumed() string { return h.resumed }

// AfterOrder sends the responses that depend on the outcome of the tick's order.
func (h *Handler) AfterOrder(t Tick) {
	h.confirmFlatten()
	h.confirmReductions(t.Decision.Facts.PartialExit)
	h.confirmApprovals(&t)
}

// AfterHalt sends all remaining responses when the daemon halts. A quarantine is not released then,
// because that takes a tick.
func (h *Handler) AfterHalt() {
	for i := range h.responses {
		switch r := &h.responses[i]; {
		case r.releases:
			r.Response = command.Response{
				Text: "nothing was released, because a halt was ordered before the next tick. Resume again",
			}
		case r.request.Control == controlcmd.Halt: // A buy may have filled since, and have got its stop.
			r.Text = h.describeHalt()
		}
	}
	h.AfterCommit()
	h.confirmFlatten()
	h.confirmReductions(core.PartialExit{})
	h.confirmApprovals(nil)
}

// StopIfUnrecorded records a pause if the venue has an agent's order that the ledger lacked. It records
// a halt instead if that order may have sold the position, and could not be booked.
func (h *Handler) StopIfUnrecorded(ms int64) error {
	order := h.Orders.Unrecorded()
	if order.ID == "" {
		return nil
	}
	c := core.Command{Unrecorded: true, OrderID: order.Name(), Found: order.Trades, FoundUntilMS: order.UntilMS}
	if order.Halts {
		h.halt = fmt.Sprintf("the exchange has the sell %s of this position, which the ledger lacks and can't book. "+
			"Cancel the agent's open orders, and make sure that the account holds the ledger's position of %s",
			order.Name(), h.State.Position.Qty)
		c.Halt = h.halt
	}
	err := h.Commit(ms, &c)
	if err == nil {
		h.Orders.ForgetUnrecorded()
	}
	return err
}

// response is a queued response to a request. releases is true if it confirms the release of an
// incident, which the next tick performs.
type response struct {
	command.Response
	request  command.Request
	releases bool
	// transition is what a control command has done to the agent.
	transition controlcmd.Transition
	// held and cash are the position's quantity and the cash before the control command was applied.
	held, cash fixed.Value
}

// pending returns the manual requests, oldest first, and then what is new in the annotations. An
// unreadable request folder is an error that does not hide the annotations.
func (h *Handler) pending() (all []command.Request, err error) {
	if h.Local != nil {
		all, err = h.Local.Pending()
	}
	commands := h.Commands()
	if v := h.NewCommand(commands); v.Serial != 0 {
		r := command.Request{Control: v.Control, Serial: v.Serial}
		switch v.Control {
		case controlcmd.Halt:
			r.Argument = cmp.Or(v.Argument, controlcmd.NoReason)
		case controlcmd.Resume, controlcmd.Reduce, controlcmd.KeepCoins:
			r.Argument = v.Argument
		case controlcmd.Flatten:
			if v.Argument == controlcmd.UnlessHalted { // any other text is a comment
				r.Argument = v.Argument
			}
		}
		all = append(all, r)
	}
	if r, ok := h.annotatedAnswer(&commands); ok {
		all = append(all, r)
	}
	return all, err
}

// Take records and applies pending manual requests. An unreadable request folder is logged and
// does not halt the daemon. A flatten --keep-coins waits for TakeBeforeTick.
func (h *Handler) Take(ms int64) error { return h.take(ms, true) }

// TakeBeforeTick is Take, and also applies a flatten --keep-coins. Within a tick, that command's requests
// to the venue could use up the specs' time, which would start a quarantine.
func (h *Handler) TakeBeforeTick(ms int64) error { return h.take(ms, false) }

func (h *Handler) take(ms int64, inTick bool) error {
	pending, err := h.pending()
	if err != nil {
		h.Log.Error(err, "manual requests could not be read")
	}
	keepWaits := false
	for i, request := range pending {
		var err error
		switch ahead := h.checkSerial(request.Serial); {
		case h.awaitsResponse(request):
			// This request is already recorded, and its response is queued until the tick's record
			// is committed.
		case request.Serial != 0 && request.Serial <= h.State.Latch.Serial:
			h.reply(request, command.Response{
				Text: "the annotation has delivered this command, or a later one. See the status",
			})
		case ahead != nil:
			h.reply(request, command.Response{Text: ahead.Error()})
		case request.Approve != "":
			err = h.takeApproval(ms, request)
		case request.Deny != "":
			err = h.takeDenial(ms, request)
		case request.Resolve.ID != "":
			err = h.resolve(request)
		case request.Control == controlcmd.Reduce:
			err = h.takeReduce(ms, request)
		case request.Control == controlcmd.KeepCoins && slices.ContainsFunc(pending[i+1:], h.sells):
			const replaced = "no coins were kept, because a later flatten has replaced this command"
			h.reply(request, command.Response{Text: replaced})
		case inTick && h.keepsPosition(request):
			keepWaits = true
		case request.Control == controlcmd.KeepCoins:
			var waits bool
			waits, err = h.takeKeepCoins(ms, request)
			keepWaits = keepWaits || waits
		default:
			err = h.takeCommand(ms, request)
		}
		if err != nil {
			return err
		}
	}
	if h.Orders != nil {
		h.Orders.HoldOrders(keepWaits)
	}
	return nil
}

func isFlatten(r command.Request) bool { return r.Control == controlcmd.Flatten }

// sells reports whether a request is a flatten that does not skip this agent.
func (h *Handler) sells(r command.Request) bool {
	return isFlatten(r) && !h.State.ControlState().Apply(r.Control, r.Argument).Refused
}

func (h *Handler) awaitsResponse(request command.Request) bool {
	same := func(r response) bool { return r.request == request }
	return slices.ContainsFunc(h.responses, same) || slices.ContainsFunc(h.reductions, same)
}

// resolve records the outcome that a request states for an order, and queues the response.
func (h *Handler) resolve(request command.Request) (err error) {
	r := response{request: request}
	r.Text, r.Done, err = h.Orders.Resolve(request.Resolve)
	if err != nil {
		return err
	}
	h.Log.Info("manual resolution", "id", request.Resolve.ID, "by", request.Resolve.By, "result", r.Text)
	h.responses = append(h.responses, r)
	return nil
}

// AfterCommit sends the queued responses, except to a flatten that is still in force. Call it once the
// tick's record is durable.
func (h *Handler) AfterCommit() {
	var flattens []response
	for _, r := range h.responses {
		switch {
		case !isFlatten(r.request) || r.transition.Refused:
			h.respond(r)
		case h.State.Latch.Flattened:
			flattens = append(flattens, r)
		default: // If its file outlasted that of the later command, a crash would apply it alone, and sell.
			r.Text = "the ledger shows " + h.position() + ". A later command has replaced the flatten"
			h.respond(r)
		}
	}
	h.halt = ""
	h.resumed = ""
	h.responses = flattens
}

func (h *Handler) respond(r response) {
	if r.transition.EndsHalt() && r.request.Control != controlcmd.Resume && h.State.Halted == "" {
		r.Text = "the halt has ended; " + r.Text
	}
	if r.Done && h.ArchiveErr != nil && h.ArchiveErr() != nil {
		r.Text += " (not archived yet, so it would be lost with the volume)"
	}
	if r.request.Serial != 0 && r.request.Serial == h.State.Latch.Serial {
		h.answered = r
	}
	h.reply(r.request, r.Response)
}

// reply writes the response to a request that came as a file.
func (h *Handler) reply(request command.Request, r command.Response) {
	if !request.Queued() {
		return
	}
	if err := h.Local.Done(request, r); err != nil {
		h.Log.Error(err, "the response to a manual request was not written")
	}
}

// FlattenWaits reports whether a flatten is pending that has not been applied yet.
func (h *Handler) FlattenWaits() bool {
	pending, _ := h.pending() // Take logs the error
	return slices.ContainsFunc(pending, func(r command.Request) bool { return h.sells(r) && !h.awaitsResponse(r) })
}

// Waiting reports whether manual requests are pending.
func (h *Handler) Waiting() bool {
	pending, _ := h.pending() // Take logs the error
	return len(pending) > 0
}
