package venue

import (
	"context"
	"time"
)

// LookBack is how far a new ledger searches for the orders of an earlier one. The total loss limit never
// expires, so the trades of a ledger that was lost would still count towards it.
const LookBack = 365 * 24 * time.Hour

// HistoryLister is an OrderLister that can also search the older history of an account.
type HistoryLister interface {
	// OrdersWithHistory is OrdersSince, and adds orders that were placed up to LookBack before ms. Of those it
	// returns all that are open, but only the newest closed ones. The venue chooses how many, so that a busy
	// account does not delay the first buy for minutes.
	OrdersWithHistory(ctx context.Context, ms int64) ([]Listed, error)
}
