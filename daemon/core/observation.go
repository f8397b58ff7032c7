package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// LeaseState says how sure the daemon is of its right to act.
type LeaseState string

const (
	// LeaseHeld: the Lease is held with a margin that is wide enough. Outside Kubernetes the
	// ledger's lock is the right to act.
	LeaseHeld LeaseState = "held"
	// LeaseMarginThin: the Lease is held, with time left for little more than an exit.
	LeaseMarginThin LeaseState = "thin"
	// LeaseLost: nothing may leave the process.
	LeaseLost LeaseState = "lost"
)

// Account is what the venue says that we have.
type Account struct {
	Base  fixed.Value `json:"base"`
	Quote fixed.Value `json:"quote"`
	// Held is in the account besides Base, in base units. Open orders hold it, so it can't be sold.
	Held fixed.Value `json:"held,omitzero"`
	// ResendToken is what the venue needs to make the same order again after a crash. Only Uniswap has
	// one: the account's nonce and the price of gas. Records and package uniswapv2 call it the ticket.
	// The tick's action contains it, so it is durable before the order leaves.
	ResendToken string `json:"ticket,omitempty"`
	// Server is the venue's own time. Asked and Received say on our clock when it was asked and had
	// answered. All are Unix milliseconds, and 0 if the venue states no time.
	Server   int64 `json:"srv,omitzero"`
	Asked    int64 `json:"asked,omitzero"`
	Received int64 `json:"rcv,omitzero"`
	// Err says why the balances could not be read; empty if they were.
	Err string `json:"err,omitempty"`
}

// Clock returns the venue's clock beside ours.
func (a *Account) Clock() guard.Clock {
	return guard.Clock{Server: a.Server, Asked: a.Asked, Received: a.Received}
}

// Observation is what the loop gathered for a tick: all that is timed, remote or random.
type Observation struct {
	// MS is the wall clock at the gathering, in Unix milliseconds. The record's header holds it.
	MS int64 `json:"-"`
	// Quotes has one quote for each source, in the configured order.
	Quotes []guard.Quote `json:"quotes"`
	// Account at the venue.
	Account Account `json:"account"`
	// Lease is the right to act.
	Lease LeaseState `json:"lease"`
	// Expires is the Unix time in milliseconds after which the venue must not execute an order of
	// this tick. It is no later than the Lease's end, as it was known after the specs were asked.
	Expires int64 `json:"expires,omitempty"`
	// Reconciling says which orders of an earlier process are not resolved yet; empty if all are. Until
	// then one of them may be live, so no other order leaves.
	Reconciling string `json:"asking,omitempty"`
	// Reconciled: the tick before had to ask, and since then the venue has answered everything. An
	// exit that the tick before ordered could not leave until now.
	Reconciled bool `json:"answered,omitempty"`
	// Release names the incident that a person releases at this tick; empty for none.
	Release string `json:"ack,omitempty"`
	// Flatten: the position is to be sold, and nothing to be taken on.
	Flatten bool `json:"flatten,omitempty"`
	// Closed says that it is outside the hours in which the agent may buy, and when they begin; empty
	// within them. It may always sell.
	Closed string `json:"closed,omitempty"`
	// ReduceOnly: nothing is to be bought. The strategy may still sell the position.
	ReduceOnly bool `json:"rest,omitempty"`
	// Proposal is what the strategy said. It is nil if the strategy was not asked at this tick, and
	// for the built-in signal.
	Proposal *Proposal `json:"proposal,omitempty"`
	// Pushed are the proposals that were pushed since the last tick, the oldest first. Each has an ID.
	Pushed []Proposal `json:"pushed,omitempty"`
	// Events are anomalies that the loop found since the last tick.
	Events []Anomaly `json:"events,omitempty"`
}
