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
	"github.com/taudaemon/taudaemon/daemon/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
)

// This file delivers approvals to the rule in core/entry_approval.go. An approval is a manual request, so a
// tick follows at once, however long the interval is. Its response is sent after that tick's order.

// DrawRequestID gives the tick an ID to use if its buy has to wait for approval. The ID is random,
// so an approval cannot be written in advance, or reused for a later buy.
func (k *Handler) DrawRequestID(obs *core.Observation) {
	if !k.Params.Approval.Required() || k.State.Holds() || k.State.RequestAt(obs.MS) != nil {
		return
	}
	var id [core.RequestIDLength / 2]byte
	_, _ = rand.Read(id[:]) // it never fails
	obs.RequestID = hex.EncodeToString(id[:])
}

// RequestExpiry returns when the open request to approve a buy expires, by Clock.Boot. Without one,
// it returns the largest duration.
func (k *Handler) RequestExpiry() time.Duration {
	open := k.OpenRequest()
	if open == nil {
		return math.MaxInt64
	}
	return k.Clock.Boot() + time.UnixMilli(open.Expires).Sub(k.Clock.Wall())
}

// LastApproval returns the response to the last approval or denial.
func (k *Handler) LastApproval() v1alpha1.ApprovalReport { return k.lastApproval }

// OpenRequest returns the unexpired request to approve a buy, or nil.
func (k *Handler) OpenRequest() *core.BuyRequest {
	if k.State.Request == nil {
		// Return before reading the clock, which would slow down a backtest.
		return nil
	}
	return k.State.RequestAt(k.Clock.Wall().UnixMilli())
}

// annotatedAnswer returns the denial or else the approval in the Lease's annotation. ok is true if
// the answer names the open request, and would change it.
func (k *Handler) annotatedAnswer(c *v1alpha1.Commands) (request command.Request, ok bool) {
	open := k.OpenRequest()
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
func (k *Handler) takeApproval(ms int64, request command.Request) error {
	open := k.State.RequestAt(ms)
	if open == nil || open.ID != request.Approve {
		why := k.refusal(request.Approve, open != nil)
		k.reply(request, command.Response{Text: "nothing was approved, because " + why})
		return nil
	}
	k.approvals = append(k.approvals, request)
	if open.Approved {
		return nil
	}
	approval := answerRecord(open.ID, request)
	logging.Narrated(k.Log).Info("a buy is approved",
		"id", approval.ID, "via", string(approval.Via), "claimedBy", approval.ClaimedBy)
	return k.Commit(ms, &core.Command{Approval: &approval})
}

// takeDenial records the user's denial of a buy and queues the response, or refuses it at once. It
// also applies to a buy that is approved but not yet submitted.
func (k *Handler) takeDenial(ms int64, request command.Request) error {
	if open := k.State.RequestAt(ms); open == nil || open.ID != request.Deny {
		why := k.refusal(request.Deny, open != nil)
		k.reply(request, command.Response{Text: "nothing was denied, because " + why})
		return nil
	}
	logging.Narrated(k.Log).Info("a buy is denied", "id", request.Deny, "claimedBy", request.By)
	denial := answerRecord(request.Deny, request)
	if err := k.Commit(ms, &core.Command{Denial: &denial}); err != nil {
		return err
	}
	denied := command.Response{Done: true, Text: "denied, and nothing was bought"}
	k.lastApproval = v1alpha1.ApprovalReport{ID: request.Deny, Response: denied.Text, Denied: true}
	k.responses = append(k.responses, response{Response: denied, request: request})
	return nil
}

// refusal explains why nothing can be approved or denied under an ID.
func (k *Handler) refusal(id string, anotherWaits bool) string {
	if !k.Params.Approval.Required() {
		return "the agent runs without risk.approval, so its buys need no approval"
	}
	return explain.NoSuchBuy(id, anotherWaits)
}

// confirmApprovals responds to the approvals that this tick has taken. t is nil if a halt came
// before the tick could decide.
func (k *Handler) confirmApprovals(t *Tick) {
	for _, request := range k.approvals {
		r := command.Response{Text: "nothing was bought, because a halt came first. The request has lapsed"}
		if t != nil {
			r = k.approvalResult(request.Approve, t)
		}
		if deniedSince := k.lastApproval.Denied && k.lastApproval.ID == request.Approve; !deniedSince {
			k.lastApproval = v1alpha1.ApprovalReport{ID: request.Approve, Response: r.Text, Done: r.Done}
		}
		k.reply(request, r)
	}
	k.approvals = nil
}

// approvalResult describes what the last tick did with an approved request.
func (k *Handler) approvalResult(id string, t *Tick) command.Response {
	d := t.Decision
	held := &k.State.Position
	open := k.State.Request
	ordered := d.Action != nil && d.Action.Side == core.Buy
	switch {
	case ordered && held.Qty > 0:
		return command.Response{
			Done: true,
			Text: fmt.Sprintf("approved, and bought %s at %s",
				k.units.Quantity(held.Qty.String()), k.units.Price(held.Entry.String())),
		}
	case ordered && k.State.Holds():
		return command.Response{
			Done: true,
			Text: fmt.Sprintf("approved, and ordered a buy of %s, which has no final status yet",
				k.units.Quantity(d.Action.Qty.String())),
		}
	case ordered:
		return command.Response{
			Text: "the buy was ordered, but no position came of it, and the approval is used up. See the status",
		}
	case open != nil && open.ID == id:
		return command.Response{Done: true, Text: fmt.Sprintf(
			"approved, but not bought yet, because the price has moved too far, from %s to %s. "+
				"It buys if the price is back at a tick before %s",
			k.units.Price(open.Ask.String()), k.units.Price(d.Facts.Ask().String()),
			time.UnixMilli(open.Expires).UTC().Format("15:04:05 UTC"))}
	}
	return command.Response{
		Text: "nothing was bought, and the request has lapsed, because " +
			explain.Lapse(new(core.NewTick(t.Obs, t.Verdicts, t.Next, d))),
	}
}
