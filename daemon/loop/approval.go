package loop

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/loop/command"
)

// This file delivers approvals to the rule in core/approval.go. An approval is a manual request, so a
// tick follows at once, however long the interval is. Its response is sent after that tick's order.

// drawRequestID gives the tick an ID for the request that it may open. The ID is random, so an
// approval that was written before the request existed, or for an earlier one, approves nothing.
func (l *Loop) drawRequestID(obs *core.Observation) {
	if !l.boot.Params.Approval.Required() || l.state.Holds() || l.state.RequestAt(obs.MS) != nil {
		return
	}
	var id [core.RequestIDLength / 2]byte
	_, _ = rand.Read(id[:]) // it never fails
	obs.RequestID = hex.EncodeToString(id[:])
}

// openRequest returns the request that is open now, or nil.
func (l *Loop) openRequest() *core.BuyRequest {
	if l.state.Request == nil {
		return nil // without reading the clock, which slows down a backtest
	}
	return l.state.RequestAt(l.Clock.Wall().UnixMilli())
}

// annotatedApproval returns the annotation's approval, if the open request still lacks it.
func (l *Loop) annotatedApproval(c *v1alpha1.Commands) (request command.Request, ok bool) {
	open := l.openRequest()
	if open == nil || open.Approved {
		return command.Request{}, false
	}
	id, by := v1alpha1.ParseApproval(c.Approve)
	return command.Request{Approve: id, By: by}, id == open.ID
}

// takeApproval records an approval and queues the response, or refuses it at once.
func (l *Loop) takeApproval(ms int64, request command.Request) error {
	open := l.state.RequestAt(ms)
	if open == nil || open.ID != request.Approve {
		l.reply(request, command.Response{Text: l.refusal(request.Approve)})
		return nil
	}
	l.requests.approvals = append(l.requests.approvals, request)
	if open.Approved {
		return nil
	}
	approval := core.Approval{ID: open.ID, Via: core.ViaLease, ClaimedBy: request.By}
	if request.Queued() {
		approval.Via = core.ViaFile
	}
	l.Log.Info("a buy is approved", "id", approval.ID, "via", string(approval.Via), "claimedBy", approval.ClaimedBy)
	return l.command(ms, &core.Command{Flatten: l.flatten, Approval: &approval})
}

// refusal explains why nothing can be approved under an ID.
func (l *Loop) refusal(id string) string {
	if !l.boot.Params.Approval.Required() {
		return "nothing was approved: the agent runs without risk.approval, so its buys do not wait"
	}
	return fmt.Sprintf("nothing was approved: no buy waits as %q. It has lapsed or was used, or the ID is wrong: see the status", id)
}

// confirmApprovals responds to the approvals that this tick has taken. halted is true if a halt came
// before the tick could decide.
func (l *Loop) confirmApprovals(halted bool) {
	for _, request := range l.requests.approvals {
		r := command.Response{Text: "nothing was bought: a halt was ordered first, and the request has lapsed"}
		if !halted {
			r = l.approvalResult(request.Approve)
		}
		l.approval = v1alpha1.ApprovalReport{ID: request.Approve, Response: r.Text, Done: r.Done}
		l.reply(request, r)
	}
	l.requests.approvals = nil
}

// approvalResult describes what the last tick did with an approved request.
func (l *Loop) approvalResult(id string) command.Response {
	d, held, open := &l.decision, &l.state.Position, l.state.Request
	ordered := d.Action != nil && d.Action.Side == core.Buy
	switch {
	case ordered && held.Qty > 0:
		return command.Response{Done: true, Text: fmt.Sprintf("approved, and bought %s at %s", held.Qty, held.Entry.Rounded())}
	case ordered && l.state.Holds():
		return command.Response{Done: true, Text: fmt.Sprintf("approved, and ordered a buy of %s, which has no final status yet", d.Action.Qty)}
	case ordered:
		return command.Response{Text: "the buy was ordered, but no position came of it, and the approval is used up: see the status"}
	case open != nil && open.ID == id:
		return command.Response{Done: true, Text: fmt.Sprintf(
			"approved, but not bought yet: the ask of %s is more than %d bps from %s. A tick before %s buys if it is back in that band",
			d.Facts.Ask().Rounded(), l.boot.Params.Approval.BandBps, open.Ask.Rounded(), time.UnixMilli(open.Expires).UTC().Format("15:04:05 UTC"))}
	}
	tick := core.NewTick(&l.obs, &l.last.Verdicts, &l.next, d)
	return command.Response{Text: "nothing was bought, and the request has lapsed: " + explain.Lapse(&tick)}
}

// requestExpiry returns when the open request expires, by Clock.Boot, or Never.
func (l *Loop) requestExpiry() time.Duration {
	open := l.openRequest()
	if open == nil {
		return Never
	}
	return l.Clock.Boot() + time.UnixMilli(open.Expires).Sub(l.Clock.Wall())
}
