package venue

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// FillReporter is a venue that can report on an order that the ledger already has as ended.
type FillReporter interface {
	// ReportedFill returns all fills of the order as one, which is zero if it has ended without any. known is
	// false until the venue shows the order as ended, with its cost and its fees. The request gives way to an
	// exit, and leaves the tracking of the open order alone.
	ReportedFill(ctx context.Context, o Order) (fill core.Fill, known bool)
	// TakerRate returns the account's fee as a fraction of an order's value, as far as it is known. It makes no
	// request.
	TakerRate() fixed.Value
}

// Urgency says how much of the rate limit a request of a BalanceWatcher may use.
type Urgency int

const (
	// Routine uses what the rate limit can sustain.
	Routine Urgency = iota
	// Urgent leaves the calls that an exit needs.
	Urgent
	// LastChance may use the last call, unless other markets share the limit. It is for a request before a sell.
	// That sell needs no call, but its status may then be late.
	LastChance
)

// BalanceWatcher is a venue whose balances can be followed more closely than Account's cache allows.
type BalanceWatcher interface {
	// WatchBalances returns what Account does, from a reading that is as recent as the rate limit can sustain.
	// Unless u is Routine, it is at most a second old if the rate limit has room.
	WatchBalances(ctx context.Context, u Urgency) core.Account
	// WatchPause returns the time to leave between two such calls that are Routine.
	WatchPause() time.Duration
	// HasRoomToWatch reports whether the rate limit allows a look at the balances and a new stop now, without a gap
	// in the Routine readings that follow.
	HasRoomToWatch() bool
	// BalancesRationed reports whether the exchange refuses readings of the balances for its rate limit. With
	// LastChance, it is also true if the last reading is over a second old, and no call is left for another.
	BalancesRationed(u Urgency) bool
	// UrgentTradesSince is SaleLister.TradesSince for a caller that expects a sale which ends the position. It
	// may use the calls that the rate limit keeps for an exit, except one for the status of a cancel. With
	// LastChance, it may use that one too.
	UrgentTradesSince(ctx context.Context, c core.Covered, u Urgency) ([]Trade, error)
}
