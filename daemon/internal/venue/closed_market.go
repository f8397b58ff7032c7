package venue

import "context"

// Closable is a venue whose market can stop taking sells while its order book still shows a bid.
type Closable interface {
	// ClosedToSells reads the market's status, and reports whether it rules out every sell. It returns false
	// if the status can't be read.
	ClosedToSells(ctx context.Context) bool
}
