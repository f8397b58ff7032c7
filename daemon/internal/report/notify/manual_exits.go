package notify

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
)

// noteCommand queues the write-off of a flatten --keep-coins, so that it is announced with its result.
func (n *Notifier) noteCommand(c *core.Command) {
	if c.KeepsCoins() && !c.Split {
		n.kept = c.WriteOff
	}
}

// announceLeftOrder announces an order that the agent no longer tracks. Only flatten --keep-coins
// leaves one on another account, and the message about the kept coins must name that order too.
func (n *Notifier) announceLeftOrder(order execution.LeftOrder) {
	if order.Cause == execution.OnAnotherAccount {
		n.keptOrder = order.ID
	}
	n.post(Notification{Event: OrderLeft, Text: order.String()})
}

// announceKeptCoins announces a position that flatten --keep-coins has ended.
func (n *Notifier) announceKeptCoins(s *core.State) {
	if n.kept.Qty == 0 {
		return
	}
	n.post(n.withResult(Notification{
		Event:    WrittenOff,
		Quantity: n.kept.Qty.String(),
		Price:    n.kept.Price.String(),
		Text:     n.units.Kept(n.kept, n.keptOrder),
	}, s))
	n.kept = core.Fill{}
	n.keptOrder = ""
}

// ownCoins is the state of announceManualSale for one position.
type ownCoins struct {
	// most and last are the highest and the latest balance beyond the position, in base units.
	most, last fixed.Value
	told       bool
}

// announceManualSale names flatten --keep-coins once per position, if the owner's own coins have shrunk
// by the position's size, give or take a tenth. Without a cancel of its stop, the agent goes on guarding a
// position that the owner may believe closed.
func (n *Notifier) announceManualSale(status loop.RunStatus) {
	s := status.State
	held := s.Position.Qty
	own := &n.ownCoins
	if held == 0 || s.Position.EntryTick != n.last.Position.EntryTick {
		*own = ownCoins{}
		return
	}
	if s.Exit != "" { // The exchange stop may have sold the coins, and its status may be late.
		return
	}
	if own.most == 0 {
		own.most = n.last.Covered.Surplus
		own.last = own.most
	}
	if c := s.Position.Cancel; c.MS != 0 && status.NowMS() <= c.LastMS+core.SaleWindowMS { // The sale may be booked.
		return
	}
	now := s.Covered.Surplus
	if !own.told && (s.AboutThePosition(own.most-now) || s.AboutThePosition(own.last-now)) {
		own.told = true
		n.post(Notification{
			Event:    SoldByHand,
			Position: held.String(),
			Text: "Your own coins have shrunk by about the agent's position of " + n.coins(held) + ". If you " +
				"meant to sell that position, run " + n.command("flatten") + " --keep-coins.",
		})
	}
	own.most = max(own.most, now)
	own.last = now
}
