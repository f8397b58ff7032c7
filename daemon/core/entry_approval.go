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
//  2. The request stores the signal with its terms and its reason, because a pushed
//     proposal or a candle arrives only once. A later long signal changes none of them, unless
//     one of the two waits for a price: see entry_pending_signal.go. A pushed keep can raise the stop and move
//     the target, as it could right after the buy: see strategy_merge_signals.go.
//  3. The request is dropped when it expires, on a flat signal, on a restart, and when anything
//     else blocks the buy.
//  4. A command record approves the request by its ID. The first tick whose ask is within BandBps
//     of the request's then consumes it, and buys at most its quantity.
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

// BuyRequest is a buy that waits for approval. It is never modified once a State has it.
type BuyRequest struct {
	// ID, Qty and Ask are the request ID, buy quantity and ask of the tick that opened the request.
	ID  string      `json:"id"`
	Qty fixed.Value `json:"qty"`
	Ask fixed.Value `json:"ask"`
	// Size, Amount, Below, Stop, Target and Why are copied from the strategy's proposal.
	Size   fixed.Value `json:"size,omitzero"`
	Amount fixed.Value `json:"amount,omitzero"`
	Below  fixed.Value `json:"below,omitzero"`
	Stop   fixed.Value `json:"stop,omitzero"`
	Target fixed.Value `json:"target,omitzero"`
	Why    string      `json:"why,omitempty"`
	// Expires is in Unix milliseconds.
	Expires  int64 `json:"expires"`
	Approved bool  `json:"approved,omitempty"`
	// Long and Missed are the ID and the earlier tries of the long that opened the request.
	Long   string `json:"long,omitempty"`
	Missed Missed `json:"missed,omitzero"`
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

// allows reports whether an approval of r permits a buy at that ask.
func (r *BuyRequest) allows(p *Params, ask fixed.Value) bool {
	return guard.Move(p.Approval.BandBps, r.Ask, ask).OK && (r.Below == 0 || ask <= r.Below)
}

// Levels returns the prices at which the position of r would be sold after a fill at its ask. Each is
// 0 if there is none.
func (r *BuyRequest) Levels(p *Params) (stop, target fixed.Value) {
	stops := p.Risk.StopsAt(0, r.Ask, r.Ask)
	target, _ = guard.Target(stops, r.Ask) // 0 on an overflow
	if r.Target > 0 {
		target = min(cmp.Or(target, r.Target), r.Target)
	}
	return max(guard.HighestStop(stops, r.Ask, r.Ask), r.Stop), target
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

// applyApproval approves or drops the waiting buy, if the command names it. It runs after any
// pause, flatten, halt or resume in the same command.
func (s *State) applyApproval(c *Command) {
	switch {
	case s.Request == nil:
	case s.Incident() != "":
		s.Request = nil
	case c.Denial != nil && c.Denial.ID == s.Request.ID:
		s.DeniedUntil = s.Request.Expires
		s.endWait(reason.ApprovalDenied)
		s.Request = nil
	case c.Approval != nil && c.Approval.ID == s.Request.ID:
		approved := *s.Request
		approved.Approved = true
		s.Request = &approved
	}
}

// proposal returns the long proposal, with its size, stop and target, that is waiting for approval.
func (r *BuyRequest) proposal() *Proposal {
	return &Proposal{
		Want: Long, Size: r.Size, Amount: r.Amount, Below: r.Below, Stop: r.Stop, Target: r.Target, Why: r.Why,
	}
}

// entryBits are the values of the built-in signal's conditions that ask the specs to buy.
var entryBits = signal.Bits{Warm: true, BelowBand: true, VolumeHigh: true, TrendUp: true}

// hasPushedSignal reports whether a pushed proposal counts at this tick, even after a wait.
func (f *Facts) hasPushedSignal(o *Observation) bool {
	return f.Counted != "" || f.Waiting.Waits(o.MS) && f.Waiting.ID != ""
}

// awaitApproval opens, keeps, consumes or drops the request for approval at this tick. long is the
// proposal in effect, or zero. held is the request that is open, or nil.
func (f *Facts) awaitApproval(p *Params, s *State, o *Observation, long *Proposal, held *BuyRequest) {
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
		f.request = &BuyRequest{
			ID: o.RequestID, Qty: f.BuyQty, Ask: f.Ask(), Size: long.Size, Why: clipJSON(long.Why, maxShortText),
			Stop: f.strategy.Stop, Target: f.strategy.Target, Expires: o.MS + p.Approval.TimeoutMS,
			Amount: long.Amount, Below: long.Below,
		}
		if f.Waiting.Waits(o.MS) {
			f.request.Long = f.Waiting.ID
			f.request.Missed = f.Waiting.Missed
		}
	case held != nil && held.Approved && held.allows(p, f.Ask()):
		f.Unapproved = false
		f.Approved = held.ID
	default:
		f.request = held
	}
}
