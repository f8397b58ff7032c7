package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// LeaseState is the daemon's leadership status, which determines whether it may trade.
type LeaseState string

const (
	// LeaseHeld: the Lease is held with enough time remaining. Outside Kubernetes, the ledger's
	// file lock takes the place of the Lease.
	LeaseHeld LeaseState = "held"
	// LeaseMarginThin: the Lease is held, but is about to expire. That blocks buys, and keeps the
	// exchange stop in place. It is no reason to sell.
	LeaseMarginThin LeaseState = "thin"
	// LeaseLost: no order may be submitted.
	LeaseLost LeaseState = "lost"
)

// Delisted is the Account.MarketStatus of a market that the venue no longer lists.
const Delisted = "delisted"

// Account holds the balances that the venue reports.
type Account struct {
	Base  fixed.Value `json:"base"`
	Quote fixed.Value `json:"quote"`
	// Held is the base balance reserved by open orders. It is not part of Base and cannot be sold.
	Held fixed.Value `json:"held,omitzero"`
	// Assumed is true if Base includes coins of the exchange stop that have just left the balance,
	// because its status may not show its fill yet, or that are still on hold after its cancel.
	Assumed bool `json:"assumed,omitempty"`
	// BaseUnit is the last decimal place to which the venue keeps the base balance, such as 0.0001;
	// 0 if the balance is exact. A smaller shortfall against the position is rounding, not a loss.
	BaseUnit fixed.Value `json:"base_unit,omitzero"`
	// MarketStatus is empty while the market is open for buys. Otherwise it is the venue's status in
	// a word or two, such as "cancel_only" or Delisted. It blocks buys. A closed or
	// delisted market is not an Err: the balances are still reported.
	MarketStatus string `json:"market_status,omitempty"`
	// SellsRejected is true if the venue is known to reject every sell now, because of the market's
	// status or a rate limit. An exchange stop is then kept. Other sells are still tried.
	SellsRejected bool `json:"sells_rejected,omitempty"`
	// Gap is set only by the paper venue.
	Gap PriceGap `json:"gap,omitzero"`
	// StopBandBps is how far below the market the venue accepts a stop's trigger; 0 for no limit.
	StopBandBps int64 `json:"stop_band_bps,omitzero"`
	// Bid is the venue's own best bid for the position; 0 if it is unknown. Venues leave it zero:
	// package execution sets it, and only while a position is held. See venue.Bidder.
	Bid fixed.Value `json:"bid,omitzero"`
	// Lot holds the venue's rules for the quantity of a buy.
	Lot Lot `json:"lot,omitzero"`
	// ResendToken is the data that the venue needs to rebuild the same order after a crash. Only
	// Uniswap uses it, for the account's nonce and the gas price. Records and package uniswapv2
	// call it the ticket. It is part of the tick's action, so it is durable before the order is
	// submitted.
	ResendToken string `json:"resend_token,omitempty"`
	// Server is the venue's clock. Asked and Received are the times of the request and the response
	// on our clock. All are Unix milliseconds, and 0 if the venue reports no time.
	Server   int64 `json:"srv,omitzero"`
	Asked    int64 `json:"asked,omitzero"`
	Received int64 `json:"rcv,omitzero"`
	// Err is why the balances could not be read; empty on success.
	Err string `json:"err,omitempty"`
}

// TakesNoSell reports whether the venue rejects sells, or has shown neither its balances nor its bid.
func (a *Account) TakesNoSell() bool { return a.SellsRejected || a.Err != "" && a.Bid == 0 }

// Clock returns the timestamps for measuring clock skew against the venue.
func (a *Account) Clock() guard.Clock {
	return guard.Clock{Server: a.Server, Asked: a.Asked, Received: a.Received}
}

// Block is a reason not to buy that is found outside core, such as a preflight check that has not
// passed. It never sells, and never delays a sell.
type Block struct {
	Code reason.Code `json:"code"`
	// Detail is for the user. No decision depends on it.
	Detail string `json:"detail,omitempty"`
}

// Observation holds all nondeterministic inputs of a tick, as gathered by the loop.
type Observation struct {
	// MS is the wall-clock time of the observation, in Unix milliseconds. It is stored in the
	// record's header.
	MS int64 `json:"-"`
	// Quotes has one quote for each source, in the configured order.
	Quotes []guard.Quote `json:"quotes"`
	// SourcesUnconfirmed is true if the sources were edited, and have not agreed with the venue's own
	// price yet. The tick then raises neither the position's high nor the peak of the equity.
	SourcesUnconfirmed bool `json:"sources_unconfirmed,omitempty"`
	// StaleMS is how long the current outage has lasted while a daemon was running, in milliseconds
	// and at least 1. It is set only if Quotes has no quorum and State.Holds is true.
	StaleMS int64 `json:"stale_ms,omitzero"`
	// LastMark is the latest earlier mark price, as in Reading. It is set only for a position, at a
	// tick without a quorum.
	LastMark fixed.Value `json:"last_mark,omitzero"`
	// RecentHigh, Fall and TieMS are as in Reading.
	RecentHigh fixed.Value `json:"recent_high,omitzero"`
	Fall       fixed.Value `json:"fall,omitzero"`
	TieMS      int64       `json:"tie_ms,omitzero"`
	// Account holds the balances at the venue.
	Account Account `json:"account"`
	// Lease is the leadership status.
	Lease LeaseState `json:"lease"`
	// Expires is the Unix time in milliseconds after which the venue must not execute this tick's
	// order. It is no later than the Lease's expiry, as known after the specs ran. For a buy, it is
	// also no later than the expiry of the daemon's cached copy of the RiskPolicy.
	Expires int64 `json:"expires,omitempty"`
	// Reconciling describes the orders of a previous process that startup reconciliation has not
	// resolved yet; empty if there are none. One of them may be live, so no other order is
	// submitted.
	Reconciling string `json:"reconciling,omitempty"`
	// Reconciled is true if startup reconciliation has completed since the previous tick, or if
	// this tick has learned that the exchange stop has ended. Either may have delayed an exit from
	// the previous tick.
	Reconciled bool `json:"reconciled,omitempty"`
	// Unresolved is the order whose status the venue failed to report, an open order on a chain, or nil.
	// Apart from the wait for a block, which is no stall, it only explains the tick.
	Unresolved *UnresolvedOrder `json:"unresolved,omitempty"`
	// Verified is the ID of a manually resolved order whose final status the venue has now reported.
	// Reported has its totals, if the report has any.
	Verified string  `json:"verified,omitempty"`
	Reported *Booked `json:"reported,omitempty"`
	// BalanceUnsettled is true if the balance may differ from the position for a known reason: it
	// may not include a recent buy yet, the exchange stop was not found and may just have filled, a
	// cancelled stop may still hold its coins, or a manual sale may not be listed yet.
	BalanceUnsettled bool `json:"balance_unsettled,omitempty"`
	// Resume is the ID of the quarantine that the user releases at this tick; empty for none.
	Resume string `json:"resume,omitempty"`
	// Flatten closes the position and blocks new entries.
	Flatten bool `json:"flatten,omitempty"`
	// Closed is empty during trading hours. Outside them, it is a message that includes when they
	// begin. Trading hours restrict only buys.
	Closed string `json:"closed,omitempty"`
	// Blocks are the reasons not to buy that were found outside core, the most important first.
	Blocks []Block `json:"blocks,omitempty"`
	// Candles holds the candles that closed since the last tick; nil if there are none.
	Candles *Candles `json:"candle,omitempty"`
	// Range covers the strategy's bars since the position was opened. It decides nothing. The next run
	// reads it from the last tick, and sends it to the strategy. It is zero in a backtest.
	Range PriceRange `json:"range,omitzero"`
	// Extra marks a tick between the regular ones: see extra_tick_counting.go.
	Extra bool `json:"extra,omitempty"`
	// TransientFault is true if a problem that can pass by itself, such as an outage, blocks buys. A long
	// then waits for its try: see entry_pending_long.go.
	TransientFault bool `json:"trouble,omitempty"`
	// CooldownSkipped is the number of ticks to deduct from the cooldown because they never ran,
	// for example while the machine was asleep.
	CooldownSkipped uint64 `json:"cooldown_skipped,omitzero"`
	// HoldSkipped is the number of such ticks to add to the position's age.
	HoldSkipped uint64 `json:"hold_skipped,omitzero"`
	// Unlock marks the tick after a sale: see State.Locked. It only explains the tick, and
	// affects no decision.
	Unlock bool `json:"unlock,omitempty"`
	// Proposal is the strategy's response. It is nil if the strategy was not queried at this tick,
	// and for the built-in signal.
	Proposal *Proposal `json:"proposal,omitempty"`
	// Response is set if the strategy did not answer a live candle within that candle's tick.
	Response Response `json:"response,omitzero"`
	// Pushed holds the proposals pushed since the last tick, oldest first. Each has an ID.
	Pushed []Proposal `json:"pushed,omitempty"`
	// RequestID is a random ID for the BuyRequest that this tick may open; empty if it can open none.
	RequestID string `json:"request_id,omitempty"`
	// Events are anomalies and warnings that the loop found since the last tick.
	Events []Anomaly `json:"events,omitempty"`
	// ClockStepMS is the size of the ClockStep among the Events, in milliseconds; 0 without one.
	ClockStepMS int64 `json:"clock_step_ms,omitzero"`
	// ZoneOffsets holds each owner rule's offset from UTC, in minutes. It is empty if no rule has a
	// time zone. It is recorded so that a replay needs no time zone database.
	ZoneOffsets []int16 `json:"zone_offsets,omitempty"`

	betweenTicks bool // built from a reading between ticks, so the owner's rules are skipped
}

// Clone returns a copy that shares neither the proposal nor the candles with o.
func (o *Observation) Clone() *Observation {
	c := *o
	if c.Proposal != nil {
		c.Proposal = new(*c.Proposal)
	}
	if c.Candles != nil {
		c.Candles = new(*c.Candles)
	}
	return &c
}
