package core

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Want is a strategy's target position.
type Want string

// A strategy proposes one of these target positions.
const (
	// Long asks to hold a position.
	Long Want = "long"
	// Flat asks to hold no position.
	Flat Want = "flat"
	// Keep asks for no change. It counts as a response, not as silence.
	Keep Want = "keep"
)

// Proposal is a signal from a user strategy. It is a target position, never an order: the specs
// decide whether to trade.
type Proposal struct {
	// Want is empty if there is no proposal.
	Want Want `json:"want,omitempty"`
	// Size scales the entry that a Long opens. It is above 0 and at most 1, or 0 for a full entry.
	Size fixed.Value `json:"size,omitzero"`
	// Amount is the most that a Long spends, with its fee and slippage, in quote units; 0 for no such limit.
	Amount fixed.Value `json:"amount,omitzero"`
	// Below is the ask for which a Long waits, for up to ValidMS milliseconds; 0 if it buys at once. See
	// entry_pending_long.go.
	Below   fixed.Value `json:"below,omitzero"`
	ValidMS int64       `json:"valid_ms,omitzero"`
	// KeepShare is the share of the bought quantity that a Keep holds on to; 0 for no change. See exit_partial.go.
	KeepShare fixed.Value `json:"hold,omitzero"`
	// Stop and Target are prices at which the position is sold; 0 for no change.
	Stop   fixed.Value `json:"stop,omitzero"`
	Target fixed.Value `json:"target,omitzero"`
	// ID is the idempotency key of a proposal from the inbox. It is empty if the daemon asked the
	// strategy for the proposal.
	ID string `json:"id,omitempty"`
	// Why is the strategy's own reason.
	Why string `json:"why,omitempty"`
	// AgeMS is the time between the proposal's arrival and the tick, in milliseconds.
	AgeMS int64 `json:"age,omitzero"`
	// Missing is the reason why a request to the strategy produced no proposal.
	Missing string `json:"missing,omitempty"`
	// Ignored describes a part of a Flat or Keep proposal that has no effect, such as an unknown
	// key.
	Ignored string `json:"ignored,omitempty"`
}

// NothingPushed is the code that Proposal.Missing holds if the inbox is empty.
const NothingPushed = "NothingPushed"

// Inbox is the StrategyParams.Kind of a strategy that pushes.
const Inbox = "inbox"

// StrategyParams configures a user strategy.
type StrategyParams struct {
	// Kind is the strategy's transport, such as http. Empty means the built-in signal.
	Kind string `json:"kind,omitempty"`
	// SilentTicks is the number of consecutive missed responses after which an open position is
	// sold; 0 for never.
	SilentTicks uint64 `json:"silent_ticks,omitzero"`
	// Digest identifies the settings on which the strategy's responses depend, in hex.
	Digest string `json:"digest,omitempty"`
}

// StrategyState is the state that core keeps for a user strategy.
type StrategyState struct {
	// Seen holds the [ProposalDigest] of each recently pushed proposal, oldest first.
	Seen []string `json:"seen,omitempty"`
	// Working is the StrategyParams.Digest of the strategy that responded last: see strategy_silence_after_edit.go.
	Working string `json:"working,omitempty"`
	// Silent counts consecutive requests without a response.
	Silent uint64 `json:"silent,omitzero"`
	// Heard is true if an extra tick has taken a push since the last regular tick. The next regular
	// tick then counts no silence.
	Heard bool `json:"heard,omitempty"`
	// Stopped is true if a stop-loss was hit and the strategy has proposed long ever since. Its
	// long proposals are then ignored, so that it does not buy back at once.
	Stopped bool `json:"stopped,omitempty"`
	// Paused is true if the last response was not long, so that the next long is a new signal.
	Paused bool `json:"paused,omitempty"`
	// Stop and Target are the strategy's stop-loss and take-profit prices for the position; 0 for
	// none. Stop is never lowered while the position is held.
	Stop   fixed.Value `json:"stop,omitzero"`
	Target fixed.Value `json:"target,omitzero"`
	// Exiting is true if the last proposal from the inbox is flat, and a position is open or an
	// order could still open one.
	Exiting bool `json:"exiting,omitempty"`
	// CandleMS is the open time of the newest candle that a tick has seen, in Unix milliseconds.
	CandleMS int64 `json:"candle,omitzero"`
	// CandleLengthMS is the Candles.LengthMS of that candle.
	CandleLengthMS int64 `json:"candle_length,omitzero"`
	// Unanswered is set until the strategy has answered that candle: see strategy_late_response.go.
	Unanswered Unanswered `json:"unanswered,omitzero"`
	// Opened describes the long that opened the position.
	Opened Opened `json:"opened,omitzero"`
	// ScaleOut is the share of the position to hold: see exit_partial.go.
	ScaleOut ScaleOut `json:"scale_out,omitzero"`
	// Long is the long whose buy has not filled yet, or nil: see entry_pending_long.go.
	Long *PendingLong `json:"waiting,omitempty"`
	// ExitedMS is when an exit began that no tick has seen yet, in Unix milliseconds, or 0. The next tick
	// ends any long that arrived before it, even one that was still in the inbox.
	ExitedMS int64 `json:"exited,omitzero"`
	// StartedMS is the Unix time in milliseconds of the last boot. It is 0 without live candles.
	StartedMS int64 `json:"started,omitzero"`
}

// Opened holds the details of the position's entry, which are sent to the strategy.
type Opened struct {
	// MS is the Unix time in milliseconds of the tick that ordered the buy.
	MS int64 `json:"ms"`
	// Why is the reason of the long.
	Why string `json:"why,omitempty"`
}

// IsZero reports whether the state is empty, in which case records omit it.
func (s StrategyState) IsZero() bool {
	flags := s.Heard || s.Stopped || s.Paused || s.Exiting || s.Long != nil
	position := s.Stop != 0 || s.Target != 0 || s.ExitedMS != 0 || s.Opened != Opened{} || s.ScaleOut != ScaleOut{}
	candle := s.CandleMS != 0 || s.CandleLengthMS != 0 || s.StartedMS != 0 || s.Unanswered != Unanswered{}
	signals := len(s.Seen) > 0 || s.Silent > 0 || s.Working != ""
	return !flags && !position && !candle && !signals
}

// maxSeen is the number of proposal IDs kept for deduplication.
const maxSeen = 256

// Propose translates the strategy's proposals into market bits. Long sets the bits that let the
// specs enter, and Flat sets the bit that makes the kernel exit. A proposal therefore cannot bypass
// the freshness, cooldown, risk, quarantine, funds, nonce or Lease checks.
//
// Assess calls Propose. A caller that sets o.Proposal later can call it again, and gets the same
// facts as from a second Assess. With the built-in signal, the market bits are already set, and
// Propose only handles the approval and the owner's share to hold.
func (f *Facts) Propose(p *Params, s *State, o *Observation) {
	if p.Strategy.Kind == "" {
		f.proposeBuiltIn(p, s, o)
		return
	}
	got := f.takeSignal(p, s, o)
	f.continueExit(s, o)
	f.denyLong(s, o)
	got, held := f.followLong(s, o, got)
	f.applyLevels(s, o, got)
	f.entry = Proposal{}
	if f.Want == Long {
		f.entry = *got
	}
	f.sizeLong(p, s, o, &f.entry, held)
	f.setMarketBits(s)
	f.awaitApproval(p, s, o, held)
}

// proposeBuiltIn is Propose for the built-in signal.
func (f *Facts) proposeBuiltIn(p *Params, s *State, o *Observation) {
	f.strategy.noteResponse(p)
	held := f.carryLong(s, o)
	if held != nil {
		f.Market = entryBits
	}
	if s.Holds() {
		f.strategy.Stop = s.Strategy.Stop // the owner may have raised the exchange stop
		f.strategy.Opened = s.Strategy.Opened
		f.reduceBuiltIn(p, s)
	}
	// The IDs of an earlier strategy stay used, and the tick records the end of its long.
	f.strategy.Seen = s.Strategy.Seen
	if l := f.Long; l != nil && (l.Below > 0 || l.ID != "") {
		f.Long = l.end(reason.StrategyChanged)
	}
	f.awaitApproval(p, s, o, held)
}

// setWant sets the target position. why is "" if the target is what the strategy has proposed.
func (f *Facts) setWant(want Want, why reason.Code) {
	f.Want = want
	f.WantWhy = why
}

// takeSignal applies the strategy's response or the pushed proposals. It returns the proposal that
// counts, or nil.
func (f *Facts) takeSignal(p *Params, s *State, o *Observation) *Proposal {
	f.strategy = s.Strategy
	f.strategy.ExitedMS = 0
	f.strategy.Heard = o.Extra && (s.Strategy.Heard || len(o.Pushed) > 0)
	f.trackCandle(s, o)
	// Apply a stop-loss hit and the proposal in chronological order. A hit between ticks precedes
	// this tick's proposal, and a hit at this tick follows it.
	f.strategy.noteStop(s.StoppedOut.Stop)
	var got *Proposal
	if len(o.Pushed) > 0 {
		got = f.takePushed(p, s, o)
	} else {
		got = f.takeResponse(p, s, o)
	}
	var keepShare, stop fixed.Value
	if got != nil {
		keepShare = got.KeepShare
		stop = got.Stop
	}
	f.applyHold(p, s, keepShare, stop)
	f.applyReduce(p, s, stop)
	if s.StoppedOut.Stop == "" {
		f.strategy.noteStop(f.Risk.Stop)
	}
	return got
}

// takeResponse applies the response of a strategy that was asked, and returns it. It returns nil if
// the strategy owes this tick no response.
func (f *Facts) takeResponse(p *Params, s *State, o *Observation) *Proposal {
	got := o.Proposal
	if f.excusesSilence(s, o) {
		got = nil
	}
	f.setWant(f.strategy.applyResponse(p, got))
	return got
}

// takePushed applies the pushed proposals, and returns the one into which they are folded: see
// strategy_merge_signals.go. It returns nil if all of them are duplicates.
func (f *Facts) takePushed(p *Params, s *State, o *Observation) *Proposal {
	own := &f.strategy
	got := Fold(o.Pushed, own.Seen, s.KeepsPosition())
	own.noteResponse(p)
	for i := range o.Pushed {
		own.See(o.Pushed[i].ID)
	}
	if got.Want == "" {
		f.setWant(Keep, reason.DuplicateProposal)
		return nil
	}
	// A proposal with a new ID is a new signal, so an earlier stop no longer blocks it.
	own.Stopped = false
	if got.Want != Keep {
		own.Exiting = got.Want == Flat
	}
	f.setWant(got.Want, "")
	f.Counted = got.ID
	if len(o.Pushed) > 1 {
		f.Folded = got.Members
	}
	return &got.Proposal
}

// continueExit keeps a pushed flat in effect until the position is flat and no order could still
// buy, because a pushed proposal arrives only once.
func (f *Facts) continueExit(s *State, o *Observation) {
	f.strategy.Exiting = f.strategy.Exiting && (s.Position.Qty > 0 || unresolved(s, o))
	if f.Want == Keep && f.strategy.Exiting {
		f.setWant(Flat, reason.FlatStillInEffect)
	}
}

// denyLong turns a long into a keep if it would buy back after a stop-loss, or comes too late.
func (f *Facts) denyLong(s *State, o *Observation) {
	switch {
	case f.Want != Long:
	case f.strategy.Stopped:
		f.setWant(Keep, reason.StoppedOut)
	case s.tooLateToBuy(o):
		f.setWant(Keep, reason.StaleCandle)
	}
}

// sizeLong fits the buy to the terms of long, which is zero if no long is in effect.
func (f *Facts) sizeLong(p *Params, s *State, o *Observation, long *Proposal, held *BuyRequest) {
	// An earlier call of Propose may have sized the buy for a long that awaits approval or its price.
	// The strategy may since have withdrawn that long by responding flat.
	waited := s.Request != nil || s.Strategy.Long != nil
	if long.Size > 0 || long.Amount > 0 || waited {
		// Assess has already reported any overflow, when it sized a full buy.
		_ = f.sizeBuy(p, s, o, long, held)
	}
	if (f.Want == Long || waited) && f.onlyStopCanBlock {
		// Check the exchange stop again, because the proposal's size and stop price change that
		// order.
		f.Risk.NoEntry = f.stopBlocksBuy(p, s, o)
	}
}

// setMarketBits translates the target position into the bits that the specs read.
func (f *Facts) setMarketBits(s *State) {
	f.Market = signal.Bits{Warm: true, AboveTarget: f.Want == Flat && s.Position.Qty > 0}
	if f.Want == Long {
		f.Market = entryBits
	}
}

// excusesSilence reports whether the tick lacks a response through no fault of the strategy.
func (f *Facts) excusesSilence(s *State, o *Observation) bool {
	if o.Proposal == nil || o.Proposal.Missing == "" {
		return false
	}
	noneExpected := (o.Extra || s.Strategy.Heard) && o.Proposal.Missing == NothingPushed
	return f.heldInOutage() || s.Strategy.excusesWait(o) || noneExpected
}

// noteStop sets Stopped if a stop was hit while the strategy was long, because the strategy would
// otherwise buy again at once. stop is "" if none was hit. A take-profit does not count.
func (s *StrategyState) noteStop(stop reason.Code) {
	if stop != "" && stop != reason.TakeProfit && !s.Paused {
		s.Stopped = true
	}
}

// applyLevels adopts the stop and target prices of a proposal, which may be nil. It drops a buy
// whose stop or target is already reached. The prices apply in addition to the manifest's, so they
// can only bring an exit forward.
func (f *Facts) applyLevels(s *State, o *Observation, got *Proposal) {
	own := &f.strategy
	if !s.Holds() {
		own.forgetPosition()
	}
	switch {
	case got == nil:
	case s.Holds():
		own.Stop = max(own.Stop, got.Stop)
		own.Target = cmp.Or(got.Target, own.Target)
	case f.Want != Long:
	case got.Stop > 0 && got.Stop >= f.markAfterBuy(&o.Account), got.Target > 0 && got.Target <= f.Ask():
		f.setWant(Keep, reason.LevelReached)
	default:
		own.Stop = got.Stop
		own.Target = got.Target
		own.Opened = Opened{MS: o.MS, Why: clipJSON(got.Why, maxShortText)}
	}
}

// forgetPosition clears the state that applies only while a position is held.
func (s *StrategyState) forgetPosition() {
	s.Stop = 0
	s.Target = 0
	s.Opened = Opened{}
	s.ScaleOut = ScaleOut{}
}

// applyResponse applies the strategy's response. It returns the effective target, and the reason if
// that differs from the response.
func (s *StrategyState) applyResponse(p *Params, got *Proposal) (want Want, why reason.Code) {
	if got != nil && got.Missing == "" {
		s.noteResponse(p)
		s.Paused = got.Want != Long
		s.Stopped = s.Stopped && !s.Paused
		return got.Want, ""
	}
	if got != nil {
		s.Silent++
		if n := p.Strategy.SilentTicks; n > 0 && s.Silent >= n && !s.Edited(p) {
			return Flat, reason.StrategySilent
		}
	}
	return Keep, ""
}

// See remembers a pushed proposal's ID.
func (s *StrategyState) See(id string) {
	digest := ProposalDigest(id)
	if slices.Contains(s.Seen, digest) {
		return
	}
	kept := s.Seen[max(0, len(s.Seen)+1-maxSeen):]
	// Append to a copy, because the previous state shares the list.
	s.Seen = append(slices.Clip(kept), digest)
}

// ProposalDigest returns the form in which the state keeps a proposal's ID: 32 hex digits. So a
// sender cannot inflate a snapshot.
func ProposalDigest(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:16])
}
