package control

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// KeepCoinsWaits reports whether a flatten --keep-coins for the present position is pending.
func (h *Handler) KeepCoinsWaits() bool {
	if h.State.Position.Qty == 0 {
		return false
	}
	pending, _ := h.pending() // Take logs the error
	return slices.ContainsFunc(pending, h.keepsPosition)
}

// Due reports whether a pending request calls for a tick. A flatten --keep-coins needs one to begin its
// hold on orders. It gets no more while it waits for a poll, because ticks would use up the rate limit
// that the poll needs. If it is withdrawn meanwhile, a tick must end the hold.
func (h *Handler) Due() bool {
	pending, _ := h.pending() // Take logs the error
	if h.Orders == nil {
		return len(pending) > 0
	}
	withdrawn := h.Orders.OrdersHeld() && !slices.ContainsFunc(pending, h.keepsPosition)
	return withdrawn || slices.ContainsFunc(pending, func(r command.Request) bool {
		if isFlatten(r) && h.awaitsResponse(r) { // It waits for a block.
			return false
		}
		return !h.keepsPosition(r) || !h.Orders.OrdersHeld() || h.Orders.MayEndOrder()
	})
}

// keepsPosition reports whether a request is a flatten --keep-coins for the present position.
func (h *Handler) keepsPosition(r command.Request) bool {
	return r.Control == controlcmd.KeepCoins && h.State.Position.Qty > 0 &&
		r.Argument == h.State.PositionID().Argument()
}

// takeKeepCoins ends the position without a sale, and queues the response. If an order is in the way,
// the request stays pending, and waits is true. A refused request is recorded without a write-off,
// which uses up its serial number.
func (h *Handler) takeKeepCoins(ms int64, request command.Request) (waits bool, _ error) {
	var left string
	if h.keepsPosition(request) {
		h.Orders.HoldOrders(true) // set first, so that a failed commit does not trigger the fallback exit
		ended, id, err := h.Orders.EndOrder()
		if err != nil || !ended {
			return true, err
		}
		left = id
	}
	c := core.Command{Control: controlcmd.KeepCoins}
	r := response{request: request}
	switch {
	case h.keepsPosition(request): // the stop may have filled before its cancel
		c = h.State.KeepCoins(h.Mark())
		r.transition = h.State.ControlState().Apply(request.Control, request.Argument)
	case h.State.Position.Qty == 0:
		r.Text = "no coins were kept, because the position has already ended. See the list of trades"
	default:
		r.Text = "no coins were kept, because the command is for another position than the one that is held now"
	}
	c.Serial = request.Serial
	realized := h.State.RealizedPnL
	logging.Narrated(h.Log).Info("manual request", "verb", string(request.Control), "argument", request.Argument)
	if err := h.Commit(ms, &c); err != nil {
		return true, err
	}
	h.halt = h.State.Halted
	if c.KeepsCoins() {
		r.Done = true
		r.Text = fmt.Sprintf("wrote off %s at %s without a sale. A loss of %s counts against the limits. ",
			h.units.Quantity(c.WriteOff.Qty.String()), h.units.Price(c.WriteOff.Price.String()),
			h.units.Money((realized - h.State.RealizedPnL).String()))
		r.Text += explain.KeptCoins(left) + " Nothing is bought until you resume"
		h.left = leftOrder{id: left, incident: h.State.Incident()}
	}
	h.responses = append(h.responses, r)
	return false, nil
}

// leftOrder is an order that flatten --keep-coins has left on another account. It is reported as
// long as the incident that the command began.
type leftOrder struct{ id, incident string }
