package loop

import (
	"context"
	"time"
)

// This file holds the rule for an approved buy whose price has left the approved band. The request usually
// expires long before the next hourly tick, so the loop reads the prices meanwhile. Once the ask is back, an
// extra tick decides as any tick does. A reading outside the band, or without a quorum, changes nothing.

// approvedAt returns when the price of an approved buy is read next, or Never. A source may have a quota,
// so it is asked no more often than for the stop checks.
func (l *Loop) approvedAt() time.Duration {
	open := l.control.OpenRequest()
	if open == nil || !open.Approved || !l.Rechecks || l.Check == nil {
		return Never
	}
	pause := remotePause
	if l.prices.checksStops() {
		pause = max(l.Config.Tick.StopCheck, recheckPause)
	}
	return l.due.approvalChecked + pause
}

// checkApproved reads the prices, and runs an extra tick if they allow the approved buy.
func (l *Loop) checkApproved(running context.Context) error {
	l.due.approvalChecked = l.Clock.Boot()
	ctx, cancel := l.Clock.WithTimeout(running, l.InputTime())
	defer cancel()
	r := l.prices.newReading()
	r.Quotes = l.Check(ctx, r.MS)
	agreed := r.Consensus(&l.boot.Params)
	l.prices.noteQuotes(r, agreed)
	l.heartbeat()
	if !agreed.HasBuyQuorum() ||
		!l.state.ApprovalAllows(&l.boot.Params, l.Clock.Wall().UnixMilli(), agreed.BuyPrice()) {
		return nil
	}
	l.prepareGates(running)
	return l.extraTick(running)
}
