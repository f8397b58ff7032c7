package execution

import (
	"context"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds what the Executor does only on a chain. Package uniswapv2 has the rules for its orders.
//
// A reorganisation can change a transaction that is already booked. So each tick and each probe checks
// the last one, and so does the poll that is about to book the next. A change is the anomaly
// ChainReorganized. Only the user can end its quarantine, because the books are wrong.
//
// No ledger can know that it is an old copy. So each start compares it with the wallet, once that can be
// read, and pauses for swaps that the ledger lacks. A buy needs a read wallet too, so none comes first.

// followChain lets a chain read the ledger's last transactions and its position.
func (e *Executor) followChain() {
	if chain, ok := e.Venue.(venue.Chain); ok {
		// An open buy counts, because the tick that books it may sell at once, with the ticket that it read before.
		chain.Follow(func() core.ChainState { return e.State.Chain }, func() bool { return e.State.Holds() })
	}
}

// ExpectWallet makes the next poll or tick compare the wallet with ticket, which is the resend token of one
// of the ledger's last ticks. A new ledger has none, and lacks all of the wallet's swaps. Call Reconcile first.
func (e *Executor) ExpectWallet(ticket string) {
	s := &e.startup
	s.ticket = ticket
	s.walletDue = ticket != "" || s.firstLedger
}

// compareWallet sets Unrecorded if the wallet has made swaps that the ledger lacks. It leaves half of the time
// for reads to a sale, and holds back no order.
func (e *Executor) compareWallet(ctx context.Context) {
	s := &e.startup
	chain, ok := e.Venue.(venue.Chain)
	if !ok || !s.walletDue {
		return
	}
	search, cancel := e.Clock.WithTimeout(ctx, min(chainProbeTimeout, e.readTimeout()/2))
	defer cancel()
	found, ok := chain.UnrecordedSince(search, venue.Seen{Ticket: s.ticket, Open: e.State.Open, Exit: e.State.Fallback})
	s.walletDue = !ok
	if found.Block > 0 {
		swaps := Unrecorded{ID: core.FromBlock + strconv.FormatUint(found.Block, 10)}
		s.unrecorded = e.withTrades(swaps, found.Executions, e.bidFor(ctx, found.Executions))
		s.unrecorded.Trades.Partial = s.unrecorded.Trades.Partial || found.Partial
	}
}

// OnChain reports whether orders are transactions.
func (e *Executor) OnChain() bool {
	_, ok := e.Venue.(venue.Chain)
	return ok
}

// SwapWait returns how long after a reading of the prices a swap may be mined, or 0 at any other venue. That is
// one block, with a margin for the age of the prices and for a block that is late.
func (e *Executor) SwapWait() time.Duration {
	chain, ok := e.Venue.(venue.Chain)
	if !ok {
		return 0
	}
	return chain.BlockTime()*3/2 + time.Second
}

// stepLife returns the time to live of an execution step's order. A swap must outlast several blocks.
func (e *Executor) stepLife() time.Duration {
	if e.OnChain() {
		return e.Tick.OrderLife()
	}
	return e.SellLife(min(e.Tick.OrderLife(), stepOrderLife))
}

// checkReceipt notes whether the last booked transaction has changed, unless that is known already.
func (e *Executor) checkReceipt(ctx context.Context) {
	if chain, ok := e.Venue.(venue.Chain); ok && e.reorganized == "" {
		e.reorganized = chain.Reorganized(ctx)
	}
}

// replacesReceipt reports whether the reply is about to book a transaction.
func (r *Reply) replacesReceipt() bool {
	return r.open != nil && r.open.Chain.Receipt.Tx != "" || r.fallback != nil && r.fallback.Chain.Receipt.Tx != ""
}

// Reorganized reports whether a booked transaction has changed, and no tick has raised that anomaly yet.
func (e *Executor) Reorganized() bool { return e.reorganized != "" }

// takeReorganization returns that anomaly, once.
func (e *Executor) takeReorganization() []core.Anomaly {
	if !e.Reorganized() {
		return nil
	}
	found := core.Anomaly{Code: core.ChainReorganized, Detail: e.reorganized}
	e.reorganized = ""
	return []core.Anomaly{found}
}

// ProbeChain checks the last booked transaction, and all that the next swap needs. It does nothing at any
// other venue.
func (e *Executor) ProbeChain(ctx context.Context) {
	chain, ok := e.Venue.(venue.Chain)
	if !ok {
		return
	}
	ctx, cancel := e.Clock.WithTimeout(ctx, min(chainProbeTimeout, e.readTimeout()))
	defer cancel()
	chain.CheckWallet(ctx, e.State.Position.Qty)
	e.checkReceipt(ctx)
}

// Obstacles returns what would prevent the next swap. It is zero at any other venue.
func (e *Executor) Obstacles() venue.Obstacles {
	chain, ok := e.Venue.(venue.Chain)
	if !ok {
		return venue.Obstacles{}
	}
	found := chain.Obstacles(e.State.Position.Qty)
	if e.State.Open != nil || e.Reconciling() != "" { // The order may have changed the wallet already.
		return venue.Obstacles{Node: found.Node, NodeFor: found.NodeFor, Unread: true}
	}
	return found
}
