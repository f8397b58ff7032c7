package mcp

import (
	"context"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
)

// This file holds what a model is told about a blocked buy. The limits exist to bind the model, and some
// clients can edit files. So the remedies and findings that are meant for the owner never reach a model.

// handsOff is all the advice that a model gets about a limit or a fault.
const handsOff = "Tell the user. Do not try to change the agent's settings or limits"

// quotesOutside lists the blocks whose detail is only the error of a venue or a price source.
var quotesOutside = []reason.Code{reason.StalePrices, reason.BalancesUnknown, reason.MarketClosed}

// passingFaults lists the blocks that usually end by themselves within seconds.
var passingFaults = []reason.Code{
	reason.StalePrices, reason.BalancesUnknown, reason.MarketClosed, reason.Reconciling, reason.LeaseAtRisk,
	reason.AnomalyDetected, reason.FailureEcho, reason.Warning, reason.EngineStarting, reason.ResourceUnreadable,
}

// forModel returns a block without what is meant for the owner. It moves any text from outside to quotes.
func forModel(b v1alpha1.Block, quotes *history.Quotes) v1alpha1.Block {
	out := v1alpha1.Block{Code: b.Code, Kind: b.Kind, Message: b.Message}
	if slices.Contains(quotesOutside, reason.Code(b.Code)) {
		out.Detail = quotes.Add(history.FromOutside, b.Detail)
	}
	if b.Kind != v1alpha1.BlockTrade {
		out.Remedy = handsOff
	}
	return out
}

// publicCode returns the code that a model sees. The kernel's own steps after a trade are a short
// cooldown to it.
func publicCode(code reason.Code) reason.Code {
	if code == reason.NonceSet || code == reason.BurnPending {
		return reason.Cooldown
	}
	return code
}

// mergeCooldowns returns the blocks with at most one cooldown, which is the owner's if that applies. The
// kernel's reset after a sale is no block for a model, because its long starts that reset and then buys.
func mergeCooldowns(blocks []v1alpha1.Block) []v1alpha1.Block {
	has := func(code reason.Code) bool {
		return slices.ContainsFunc(blocks, func(b v1alpha1.Block) bool { return reason.Code(b.Code) == code })
	}
	public := slices.DeleteFunc(slices.Clone(blocks), func(b v1alpha1.Block) bool {
		return b.Kind == v1alpha1.BlockTrade && publicCode(reason.Code(b.Code)) != reason.Code(b.Code)
	})
	if len(public) == len(blocks) || !has(reason.BurnPending) || has(reason.Cooldown) {
		return public
	}
	return append(public, v1alpha1.Block{
		Code: string(reason.Cooldown), Kind: v1alpha1.BlockTrade, Message: explain.Reason(reason.BurnPending),
	})
}

// knownDenial returns the denial of a long that the status already shows as blocked, or nil. Unlike a
// webhook's sender, a model reads the reply, and can decide again when the block has ended.
func (in *proposeInput) knownDenial(s *report.Status) *reply {
	r := s.Report
	setsLevels := r.Position.Cost != "" && (in.Stop != nil || in.Target != nil)
	i := slices.IndexFunc(r.Blocks, in.deniedBy)
	replacesLong := r.WaitingLong != nil || r.BuyRequest != nil // Only a tick can end the earlier long.
	if in.Want != core.Long || setsLevels || replacesLong || i < 0 {
		return nil
	}
	p := &reply{ID: in.ID, Want: in.Want, Outcome: history.Denied, Tick: uint64(r.Tick)}
	b := forModel(r.Blocks[i], &p.Untrusted)
	p.Reason = reason.Code(b.Code)
	p.Message = explain.Sentences("this proposal bought nothing, because "+b.Cause(),
		"the agent has dropped it, and will not retry it", b.Remedy)
	return p
}

// recordDenial sends a keep in place of a long that was denied at once. The long itself could buy after
// the model has heard no. The keep shows the owner what was asked, and the agent that the model is not silent.
func (a *agent) recordDenial(ctx context.Context, in *proposeInput) {
	id := explain.DeniedAtOnce + core.ProposalDigest(in.ID)
	// The denial holds even if the inbox is full or unreachable.
	_, _ = a.push(ctx, &proposeInput{Want: core.Keep, ID: id, Why: in.Why})
}

// deniedBy reports whether a block denies this long. The status knows only of a full buy at once.
func (in *proposeInput) deniedBy(b v1alpha1.Block) bool {
	switch code := reason.Code(b.Code); {
	case in.Below != nil: // it outlasts a limit
		return b.Kind == v1alpha1.BlockPause
	case slices.Contains(passingFaults, code): // the long waits for the fault's end, as a webhook's does
		return false
	case code == reason.InsufficientFunds, code == reason.InsufficientCapital, code == reason.OrderTooLarge:
		return in.Size == nil && in.Amount == nil
	case code == reason.StopTooWide:
		return in.Stop == nil
	case b.Kind == v1alpha1.BlockTrade: // the others may be over by the next tick, even the position
		return code == reason.Cooldown
	}
	return true
}
