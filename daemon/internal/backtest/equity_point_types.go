package backtest

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// Point is one candle of a run, and the account at its close. In a recording of trades it is one
// tick, and its four prices are equal.
type Point struct {
	// Candle belongs to the recording, and must not be changed. For a tick, MS is the tick's time.
	*candle.Candle
	// Equity is marked at Close, with burned amounts added back.
	Equity fixed.Value
	// Stop is the higher of the stop-loss and the trailing stop during the candle, and Target is the
	// take-profit. Each is 0 if it is not set, or without a position.
	Stop, Target fixed.Value
	// Tick is the tick at the close. Quarantine is the reason of an active one.
	Tick       uint64
	Quarantine core.AnomalyCode
	// Held is true if a position was open at any time in the candle.
	Held bool
}

// MissedEntries counts the buy signals that came while flat but opened no position, for one reason.
type MissedEntries struct {
	Code reason.Code `json:"code"`
	// Reason is Code in words, and Setting names the settings behind it, with their values.
	Reason  string `json:"reason"`
	Setting string `json:"setting,omitempty"`
	// Buys counts a signal once, however long it lasts. Signals counts it at each tick.
	Buys    int `json:"buys"`
	Signals int `json:"signals"`

	breach reason.Code // the limit, if Code is RiskLimit
}
