package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the complete rule for a buy that needs the owner's approval:
//
//  1. A buy signal that nothing else blocks opens a request, and the kernel is told not to buy.
//  2. The signal's terms and its reason stay in the record of the long, because a pushed proposal or a
//     candle arrives only once: see entry_pending_long.go. A newer long takes over the request with the
//     stricter of each term, so that the buy obeys both the owner and the strategy. If one of the two longs
//     waits for a price, the newer one needs a request of its own, unless it only repeats a response.
//  3. The request is dropped when it expires, on a flat signal, on a restart, and when anything
//     else blocks the buy.
//  4. A command record approves the request by its ID. The first tick whose ask is within BandBps
//     of the request's then consumes it, and buys at most its quantity. The loop runs an extra tick for that.
//  5. A command record may deny the request instead, which drops it. Until it would have expired,
//     only a newly pushed proposal opens another, so that a signal that lasts does not ask at once.
//
// No sell ever needs an approval.

// ApprovalParams configures approvals. It is zero if buys need none.
type ApprovalParams struct {
	// TimeoutMS is how long a buy waits for approval, in milliseconds.
	TimeoutMS int64 `json:"timeout_ms"`
	// BandBps is how far the ask may move, in either direction, between the request for approval
	// and the buy.
	BandBps int64 `json:"band_bps"`
}

// Required reports whether buys need an approval.
func (a ApprovalParams) Required() bool { return a.TimeoutMS > 0 }

// RequestIDLength is the number of hex digits in a BuyRequest's ID.
const RequestIDLength = 12

// BuyRequest asks the owner to approve the buy of StrategyState.Long. It is never modified once a State
// has it.
type BuyRequest struct {
	// ID, Qty and Ask are the request ID, buy quantity and ask of the tick that opened the request.
	ID  string      `json:"id"`
	Qty fixed.Value `json:"qty"`
	Ask fixed.Value `json:"ask"`
	// Expires is in Unix milliseconds.
	Expires  int64 `json:"expires"`
	Approved bool  `json:"approved,omitempty"`
}

// WorstPrice returns the highest limit price that an approval of r allows: the request's ask, plus
// the approval band, plus the slippage limit.
func (r *BuyRequest) WorstPrice(p *Params) fixed.Value {
	var m math
	highestAsk := m.keep(guard.LimitAbove(r.Ask, p.Approval.BandBps))
	worst := m.keep(guard.LimitAbove(highestAsk, p.Costs.SlippageBps))
	if m.err != nil {
		return fixed.Max
	}
	return worst
}

// allows reports whether an approval of r permits a buy for long at that ask.
func (r *BuyRequest) allows(p *Params, long *Proposal, ask fixed.Value) bool {
	return guard.Move(p.Approval.BandBps, r.Ask, ask).OK && (long.Below == 0 || ask <= long.Below)
}

// Levels returns the prices at which the position of r would be sold after a fill at its ask. long has the
// terms of the long that awaits the approval. Each price is 0 if there is none.
func (r *BuyRequest) Levels(p *Params, long *Proposal) (stop, target fixed.Value) {
	stops := p.Risk.StopsAt(0, r.Ask, r.Ask)
	target, _ = guard.Target(stops, r.Ask) // 0 on an overflow
	return max(guard.HighestStop(stops, r.Ask, r.Ask), long.Stop), lowestSet(target, long.Target)
}

// WorstLoss returns the most that the buy r can lose if it is approved, in quote units. If the
// manifest sets no stop, that is the buy's whole cost.
func (r *BuyRequest) WorstLoss(p *Params, s *State) fixed.Value {
	worst := p.budgetTerms(s.Precision.Dust()).Worst(num(r.Qty), num(r.WorstPrice(p)))
	if worst.Err != nil {
		worst.V = fixed.Max
	}
	if p.Budget.IsSet() { // at a higher price, the buy is cut again
		return min(worst.V, p.Budget.FullRoom())
	}
	return worst.V
}

// Approval is the owner's approval or denial of a BuyRequest.
type Approval struct {
	ID string `json:"id"`
	// Via is how the approval reached the daemon. The daemon knows nothing else about the sender.
	Via Channel `json:"via"`
	// ClaimedBy is the name that the sender gave. Nothing verifies it.
	ClaimedBy string `json:"claimed_by,omitempty"`
}

// Channel is a way in which an approval reaches the daemon.
type Channel string

// An approval arrives through one of these channels.
const (
	// ViaFile is an approval in a file. Its sender had write access to the agent's state folder.
	// The daemon writes one itself for a button of the dashboard or of a notification.
	ViaFile Channel = "file"
	// ViaLease is an approval on the Lease. Its sender had access to edit the TauDaemon or the
	// Lease.
	ViaLease Channel = "lease"
)

// RequestAt returns the buy that awaits approval at a Unix time in milliseconds, or nil.
func (s *State) RequestAt(ms int64) *BuyRequest {
	if s.Request == nil || ms >= s.Request.Expires || s.Holds() {
		return nil
	}
	return s.Request
}

// ApprovalAllows reports whether an approved buy waits at a Unix time in milliseconds, and may be made at that ask.
func (s *State) ApprovalAllows(p *Params, ms int64, ask fixed.Value) bool {
	r := s.RequestAt(ms)
	return r != nil && r.Approved && r.allows(p, new(s.Strategy.Long.Terms()), ask)
}

// applyApproval approves or drops the waiting buy, if the command names it. It runs after any
// pause, flatten, halt or resume in the same command.
func (s *State) applyApproval(c *Command) {
	switch {
	case s.Request == nil:
	case s.Incident() != "":
		s.Request = nil
	case c.Denial != nil && c.Denial.ID == s.Request.ID:
		s.DeniedUntil = s.Request.Expires
		s.endLong(reason.ApprovalDenied)
		s.Request = nil
	case c.Approval != nil && c.Approval.ID == s.Request.ID:
		approved := *s.Request
		approved.Approved = true
		s.Request = &approved
	}
}

// withoutRequest returns a long whose request for approval is gone. A long with a price waits for that
// price again, and any other ends for that reason.
func (l *PendingLong) withoutRequest(why reason.Code) *PendingLong {
	if l.Below == 0 {
		return l.end(why)
	}
	waits := *l
	waits.Phase = Waiting
	return &waits
}

// confirms reports whether a newer long still wants the buy of the older one, which awaits approval.
func (f *Facts) confirms(older *PendingLong, newer *Proposal) bool {
	if older.Below == 0 || newer.Below == 0 {
		return older.Below == newer.Below
	}
	return newer.ID == "" && (newer.Below >= older.Below || f.askAtMost(newer.Below))
}

// takeOverRequest lets a new long await the approval that was requested for an older one. No term becomes
// looser than the owner has seen it, and the reason stays the one that the owner was given.
func (l *PendingLong) takeOverRequest(older *PendingLong) {
	l.Phase = AwaitingApproval
	l.Due = false
	l.Missed = older.Missed
	l.Missed.HighestAsk = 0
	l.Why = older.Why
	l.Size = lowestSet(l.Size, older.Size)
	l.Amount = lowestSet(l.Amount, older.Amount)
	l.Below = min(l.Below, older.Below)
	l.Stop = max(l.Stop, older.Stop)
	l.Target = cmp.Or(l.Target, older.Target)
	if l.Below == 0 { // Only the request can expire.
		l.Expires = older.Expires
		l.ValidMS = older.ValidMS
	}
}

// lowestSet returns the lower of two limits, of which 0 means that there is none.
func lowestSet(a, b fixed.Value) fixed.Value { return min(cmp.Or(a, b), cmp.Or(b, a)) }

// entryBits are the values of the built-in signal's conditions that ask the specs to buy.
var entryBits = signal.Bits{Warm: true, BelowBand: true, VolumeHigh: true, TrendUp: true}

// hasPushedSignal reports whether a pushed proposal counts at this tick, even after a wait.
func (f *Facts) hasPushedSignal(o *Observation) bool {
	return f.Counted != "" || f.Long.Waits(o.MS) && f.Long.ID != ""
}

// awaitApproval opens, keeps, consumes or drops the request for approval at this tick. held is the
// request that is open, or nil.
func (f *Facts) awaitApproval(p *Params, s *State, o *Observation, held *BuyRequest) {
	if !p.Approval.Required() {
		return
	}
	f.Unapproved = true
	f.Approved = ""
	f.DeniedUntil = 0
	f.request = nil
	if !f.WantsEntry() || f.EntryBlocked(s, o) != "" {
		return
	}
	switch {
	case held == nil && o.MS < s.DeniedUntil && !f.hasPushedSignal(o):
		f.DeniedUntil = s.DeniedUntil
	case held == nil && o.RequestID != "":
		f.request = &BuyRequest{ID: o.RequestID, Qty: f.BuyQty, Ask: f.Ask(), Expires: o.MS + p.Approval.TimeoutMS}
	case held != nil && held.Approved && held.allows(p, &f.entry, f.Ask()):
		f.Unapproved = false
		f.Approved = held.ID
	default:
		f.request = held
	}
}
