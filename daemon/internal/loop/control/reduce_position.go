package control

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// takeReduce records a reduce, and queues the response. A refused reduce is recorded without its
// share, which uses up its serial number. Otherwise its annotation would sell at some later time.
func (h *Handler) takeReduce(ms int64, request command.Request) error {
	asked, _ := controlcmd.ParseReduction(request.Argument) // both the inbox and ParseControl have checked it
	c := core.Command{Control: controlcmd.Reduce, Serial: request.Serial}
	r := response{request: request, held: h.State.Position.Qty, cash: h.State.Cash}
	if why := h.refuseReduce(asked); why != "" {
		r.Text = "no part is sold, because " + why
	} else {
		c.KeepShare = fixed.Value(asked.KeepPercent) * (fixed.One / 100)
	}
	logging.Narrated(h.Log).Info("manual request", "verb", string(request.Control), "argument", request.Argument)
	if err := h.Commit(ms, &c); err != nil {
		return err
	}
	h.reductions = append(h.reductions, r)
	return nil
}

// refuseReduce returns why no tick is asked to sell the part, or "".
func (h *Handler) refuseReduce(asked controlcmd.Reduction) string {
	transition := h.State.ControlState().Apply(controlcmd.Reduce, "")
	switch s := h.State; {
	case transition.Refused && transition.From.IsHalted():
		return "the agent is halted. Resume it first"
	case s.Open != nil && s.Open.Side == core.Buy:
		return "the buy is still open. Try again when it has ended"
	case s.Position.Qty == 0:
		return "there is no position"
	case int64(s.Position.EntryTick) != asked.EntryTick:
		return fmt.Sprintf("the command is for the position of tick %d, and this one was bought at tick %d",
			asked.EntryTick, s.Position.EntryTick)
	case s.Exit != "" || transition.Refused:
		return "the whole position is being sold"
	}
	return ""
}

// confirmReductions responds to the reduce requests once the tick's orders have their outcomes.
// judged is what that tick has made of the share.
func (h *Handler) confirmReductions(judged core.PartialExit) {
	for _, r := range h.reductions {
		if r.Text == "" {
			r.Text, r.Done = h.describeReduction(&r, judged)
		}
		h.respond(r)
	}
	h.reductions = nil
}

// describeReduction returns the result of a reduce that was not refused, and whether the position
// has reached its share.
func (h *Handler) describeReduction(r *response, judged core.PartialExit) (text string, done bool) {
	s := h.State
	holds := "The agent holds " + h.units.Quantity(s.Position.Qty.String())
	sold := ""
	if qty := r.held - s.Position.Qty; qty > 0 {
		sold = fmt.Sprintf("sold %s for %s after fees. ",
			h.units.Quantity(qty.String()), h.units.Money((s.Cash - r.cash).String()))
	}
	switch left := s.PartialExit(h.Params, s.LastPrice); {
	case s.Position.Qty == 0:
		return "the whole position was closed for another reason. See the list of trades", false
	case s.Halted != "":
		return "the agent was halted before it could sell the part, and tries to sell it after you resume", false
	case s.Exit != "":
		return "the whole position is being sold, because " + explain.Because(s.Exit, s.ExitRule), false
	case judged.ByOwner && judged.Denied != "":
		return explain.PartialExitDenied(judged.Denied) + ". " + holds, false
	case left.Denied != "":
		return sold + holds + ", and sells no more, because " + explain.Reason(left.Denied), false
	case left.Qty > 0:
		return sold + h.units.Quantity(left.Qty.String()) + " is still to be sold, and the agent keeps trying. " +
			"See the status", false
	case sold == "":
		return "nothing more is sold, because the position is already down to that share. " + holds, true
	}
	return sold + holds, true
}
