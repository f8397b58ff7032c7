package control

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"math"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// This file delivers approvals to core, which has the rule (see core.Approval). An approval is a
// manual request, so a tick follows at once, however long the interval is. Its response is sent
// after that tick's order.

// DrawRequestID gives the tick an ID to use if its buy has to wait for approval. The ID is random,
// so an approval cannot be written in advance, or reused for a later buy.
func (h *Handler) DrawRequestID(obs *core.Observation) {
	if !h.Params.Approval.Required() || h.State.Holds() || h.State.RequestAt(obs.MS) != nil {
		return
	}
	var id [core.RequestIDLength / 2]byte
	_, _ = rand.Read(id[:]) // it never fails
	obs.RequestID = hex.EncodeToString(id[:])
}

// RequestExpiry returns when the open request to approve a buy expires, by Clock.Boot. Without one,
// it returns the largest duration.
func (h *Handler) RequestExpiry() time.Duration {
	open := h.OpenRequest()
	if open == nil {
		return math.MaxInt64
	}
	return h.Clock.Boot() + time.UnixMilli(open.Expires).Sub(h.Clock.Wall())
}

// LastApproval returns the response to the last approval or denial.
func (h *Handler) LastApproval() v1alpha1.ApprovalReport { return h.lastApproval }

// OpenRequest returns the unexpired request to approve a buy, or nil.
func (h *Handler) OpenRequest() *core.BuyRequest {
	if h.State.Request == nil {
		// Return before reading the clock, which would slow down a backtest.
		return nil
	}
	return h.State.RequestAt(h.Clock.Wall().UnixMilli())
}

// annotatedAnswer returns the denial or else the approval in the Lease's annotation. ok is true if
// the answer names the open request, and would change it.
func (h *Handler) annotatedAnswer(c *v1alpha1.Commands) (request command.Request, ok bool) {
	open := h.OpenRequest()
	if open == nil {
		return command.Request{}, false
	}
	if id, by := v1alpha1.ParseApproval(c.Deny); id == open.ID {
		return command.Request{Deny: id, By: by}, true
	}
	id, by := v1alpha1.ParseApproval(c.Approve)
	return command.Request{Approve: id, By: by}, id == open.ID && !open.Approved
}

// answerRecord returns the ledger's record of a request that approves or denies the buy with that ID.
func answerRecord(id string, request command.Request) core.Approval {
	answer := core.Approval{ID: id, Via: core.ViaLease, ClaimedBy: request.By}
	if request.Queued() {
		answer.Via = core.ViaFile
	}
	return answer
}

// takeApproval records an approval and queues the response, or refuses it at once.
func (h *Handler) takeApproval(ms int64, request command.Request) error {
	open := h.State.RequestAt(ms)
	if open == nil || open.ID != request.Approve {
		why := h.refusal(request.Approve, open != nil)
		h.reply(request, command.Response{Text: "nothing was approved, because " + why})
		return nil
	}
	h.approvals = append(h.approvals, request)
	if open.Approved {
		return nil
	}
	approval := answerRecord(open.ID, request)
	logging.Narrated(h.Log).Info("a buy is approved",
		"id", approval.ID, "via", string(approval.Via), "claimedBy", approval.ClaimedBy)
	return h.Commit(ms, &core.Command{Approval: &approval})
}

// takeDenial records the user's denial of a buy and queues the response, or refuses it at once. It
// also applies to a buy that is approved but not yet submitted.
func (h *Handler) takeDenial(ms int64, request command.Request) error {
	if open := h.State.RequestAt(ms); open == nil || open.ID != request.Deny {
		why := h.refusal(request.Deny, open != nil)
		h.reply(request, command.Response{Text: "nothing was denied, because " + why})
		return nil
	}
	logging.Narrated(h.Log).Info("a buy is denied", "id", request.Deny, "claimedBy", request.By)
	denial := answerRecord(request.Deny, request)
	if err := h.Commit(ms, &core.Command{Denial: &denial}); err != nil {
		return err
	}
	denied := command.Response{Done: true, Text: "denied, and nothing was bought"}
	h.lastApproval = v1alpha1.ApprovalReport{ID: request.Deny, Response: denied.Text, Denied: true}
	h.responses = append(h.responses, response{Response: denied, request: request})
	return nil
}

// refusal explains why nothing can be approved or denied under an ID.
func (h *Handler) refusal(id string, anotherWaits bool) string {
	if !h.Params.Approval.Required() {
		return "the agent runs without risk.approval, so its buys need no approval"
	}
	return explain.NoSuchBuy(id, anotherWaits)
}

// confirmApprovals responds to the approvals that this tick has taken. t is nil if a halt came
// before the tick could decide.
func (h *Handler) confirmApprovals(t *Tick) {
	for _, request := range h.approvals {
		r := command.Response{Text: "nothing was bought, because a halt came first. The request has lapsed"}
		if t != nil {
			r = h.approvalResult(request.Approve, t)
		}
		if deniedSince := h.lastApproval.Denied && h.lastApproval.ID == request.Approve; !deniedSince {
			h.lastApproval = v1alpha1.ApprovalReport{ID: request.Approve, Response: r.Text, Done: r.Done}
		}
		h.reply(request, r)
	}
	h.approvals = nil
}

// approvalResult describes what the last tick did with an approved request.
func (h *Handler) approvalResult(id string, t *Tick) command.Response {
	d := t.Decision
	held := &h.State.Position
	open := h.State.Request
	ordered := d.Action != nil && d.Action.Side == core.Buy
	switch {
	case ordered && held.Qty > 0:
		return command.Response{
			Done: true,
			Text: fmt.Sprintf("approved, and bought %s at %s",
				h.units.Quantity(held.Qty.String()), h.units.Price(held.Entry.String())),
		}
	case ordered && h.State.Holds():
		return command.Response{
			Done: true,
			Text: fmt.Sprintf("approved, and ordered a buy of %s, which has no final status yet",
				h.units.Quantity(d.Action.Qty.String())),
		}
	case ordered:
		return command.Response{
			Text: "the buy was ordered, but no position came of it, and the approval is used up. See the status",
		}
	case open != nil && open.ID == id:
		return command.Response{Done: true, Text: fmt.Sprintf(
			"approved, but not bought yet, because the price has moved too far, from %s to %s. "+
				"The agent buys if the price returns before %s",
			h.units.Price(open.Ask.String()), h.units.Price(d.Facts.Ask().String()),
			time.UnixMilli(open.Expires).UTC().Format("15:04:05 UTC"))}
	}
	return command.Response{
		Text: "nothing was bought, and the request has lapsed, because " +
			explain.Lapse(new(core.NewTick(t.Obs, t.Verdicts, t.Next, d))),
	}
}
