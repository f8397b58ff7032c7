package core

import "github.com/taudaemon/taudaemon/daemon/core/reason"

// This file holds the complete rule for which ticks count towards a stall. The liveness monitor, spec 05,
// raises Stalled after StallLimit such ticks in a row. A tick that only waits does not count, and the count
// begins again after it. So the exit still gets all its tries once the wait is over.

// waits reports whether a tick with a position only waits, and so does not count towards a stall.
func (s *State) waits(p *Params, o *Observation) bool {
	venueDown := !o.Account.Open() || o.Account.SellsRejected
	switch {
	case o.Reconciling != "" && (s.Open == nil || s.Protected()): // An unresolved order would count.
	case venueDown && s.Stop() != nil: // This holds even if the stop's cancel has an unknown status.
	case o.Account.Gap.NoBid && s.Exit != "": // The paper venue can't sell without a price.
	case s.TooSmallToExit(): // Only the exchange stop can sell the position.
	case o.BalanceUnsettled && (s.Gone(&o.Account) > 0 || o.Account.Assumed):
		// The venue has yet to list a manual sale, or to free a cancelled stop's coins.
	case o.Unresolved.UnderWay(): // A transaction waits for its block and its confirmations.
	default:
		return s.choosesToWait(p, o)
	}
	return true
}

// choosesToWait reports whether a rule of ours keeps the working exchange stop in place of a pending exit.
// No sell is tried then, so none has failed.
func (s *State) choosesToWait(p *Params, o *Observation) bool {
	if s.Exit == "" || !s.Protected() {
		return false
	}
	switch s.tickKeepsStop(p, o) {
	case reason.LeftToStop, reason.BidTooLow, reason.StopKept:
		return true
	case reason.SellRefused: // If the venue still refuses after the first pause, the exit is stuck.
		return s.Refusals.Count <= refusalsBeforePause
	}
	return false
}
