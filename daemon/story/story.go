package story

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Kind is the kind of an entry. Where Kubernetes has an Event for the same, it is that Event's reason.
type Kind string

// The kinds of entries. docs/trading/daily.md describes them.
const (
	Bought     Kind = v1alpha1.EventBought
	Sold       Kind = v1alpha1.EventSold
	Burned     Kind = v1alpha1.EventBurned
	WrittenOff Kind = v1alpha1.EventWrittenOff
	Corrected  Kind = "Corrected"
	Order      Kind = "Order"
	Approval   Kind = "Approval"

	Quarantined  Kind = "Quarantined"
	Escalated    Kind = "Escalated"
	Released     Kind = "Released"
	Blocked      Kind = "Blocked"
	Unblocked    Kind = "Unblocked"
	SourceDown   Kind = "SourceDown"
	SourceBack   Kind = "SourceBack"
	StrategyDown Kind = "StrategyDown"
	StrategyBack Kind = "StrategyBack"

	Started  Kind = "Started"
	Stopped  Kind = "Stopped"
	Halted   Kind = "Halted"
	Edited   Kind = "Edited"
	Command  Kind = "Command"
	Policy   Kind = "Policy"
	Restored Kind = "Restored"
	Missing  Kind = "Missing"

	// Traded is the kind of a line that folds several trades. No entry has it.
	Traded Kind = "Traded"
)

// endOf has, for each kind that begins a lasting state, the kind that ends it.
var endOf = map[Kind]Kind{
	Quarantined: Released, Blocked: Unblocked, SourceDown: SourceBack, StrategyDown: StrategyBack,
}

// Entry is one change. Times are Unix milliseconds, and amounts are in quote units.
type Entry struct {
	MS int64 `json:"ms"`
	// Tick is the last tick at that time, or the one at which a quarantine from before the period began.
	Tick uint64 `json:"tick"`
	Kind Kind   `json:"kind"`
	// Code names the cause, the rule, the source or the command. An end has the code of its beginning.
	Code string `json:"code,omitempty"`
	// Message is one or more sentences. Detail is untrusted text, such as an exchange's error.
	Message string `json:"message"`
	Detail  string `json:"detail,omitempty"`
	// Earlier is true for a state that began before the period. MS is then the period's beginning.
	Earlier bool `json:"earlier,omitempty"`
	// LastedMS is set if the entry ends a state. It counts from the MS of that state's entry.
	LastedMS int64 `json:"lasted_ms,omitzero"`
	// PnL is the change of the realized PnL.
	PnL fixed.Value `json:"pnl,omitzero"`
	// Closed is set if the entry ends a trade.
	Closed *Closed `json:"closed,omitempty"`
}

// Closed is the end of a trade.
type Closed struct {
	// Reason is why the agent sold, as in [trades.Trade].
	Reason string `json:"reason"`
	// PnL is that of the whole trade, after the costs that were known at that time.
	PnL fixed.Value `json:"pnl"`
}

// Story is the history of a period. It is also the output of taud history --json.
type Story struct {
	// FromMS and ToMS are the ends of the period, in Unix milliseconds.
	FromMS int64 `json:"from_ms"`
	ToMS   int64 `json:"to_ms"`
	// Records is the number of records in the period.
	Records int `json:"records"`
	// Entries are in the order of the ledger.
	Entries []Entry `json:"events"`
	// Lasting has the beginning of each state that still applies at the end of the period.
	Lasting []Entry `json:"lasting"`
	// Result is what taud trades lists for the period. It also names the agent and its market.
	Result trades.List `json:"result"`
	// Warnings say what the story lacks. They include those of Result.
	Warnings []string `json:"warnings,omitempty"`
	// Capital, Position and Price are those at the end of the period. Price is the last good one.
	Capital  fixed.Value `json:"capital"`
	Position Position    `json:"position"`
	Price    fixed.Value `json:"price"`
}

// Position is a quantity in base units, and the price at which it was bought.
type Position struct {
	Qty   fixed.Value `json:"qty"`
	Entry fixed.Value `json:"entry"`
}
