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

// BalanceWatcher is a venue whose balances can be followed more closely than Account's cache allows.
type BalanceWatcher interface {
	// WatchBalances returns what Account does, from a reading that is as recent as the rate limit can sustain.
	// With urgent, it is at most a second old if the rate limit then still has room for an exit.
	WatchBalances(ctx context.Context, urgent bool) core.Account
	// WatchPause returns the time to leave between two such calls that are not urgent.
	WatchPause() time.Duration
	// UrgentTradesSince is SaleLister.TradesSince for a caller that expects a sale which ends the position. It
	// may use the calls that the rate limit keeps for an exit, except one for the status of a cancel.
	UrgentTradesSince(ctx context.Context, c core.Covered) ([]Trade, error)
}
