package execution

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for an order that the agent stops tracking, although the venue has not
// confirmed its end. If such a stop is still open, it later sells coins of the owner, and no ledger
// records that. So each one is reported once, when its last outcome is recorded.

// LeftCause is why the agent has stopped tracking an order.
type LeftCause int

// The causes.
const (
	// OnAnotherAccount: flatten --keep-coins has ended the position while the API key was another account's.
	OnAnotherAccount LeftCause = iota
	// NotFoundByVenue: the venue has repeatedly reported that it has no such stop.
	NotFoundByVenue
	// ResolvedManually: the user has stated the order's outcome.
	ResolvedManually
	// OpenAfterItsEnd: the ledger has the order as ended, but the venue shows it as open before a buy.
	OpenAfterItsEnd
)

// LeftOrder is an order that may still be open, and that the agent no longer tracks.
type LeftOrder struct {
	// ID is the client order ID.
	ID string
	// Stop is true for an exchange stop.
	Stop  bool
	Cause LeftCause
}

// String returns what has happened and what the owner should do, in full sentences.
func (o LeftOrder) String() string {
	name := "order " + o.ID
	if o.Stop {
		name = "stop " + name
	}
	why := "its outcome was stated with resolve"
	where := "at the exchange"
	switch o.Cause {
	case OnAnotherAccount:
		why = "the API key now belongs to another account"
		where = "on the previous account"
	case NotFoundByVenue:
		why = "the exchange can't find it"
	case OpenAfterItsEnd:
		return "The agent buys nothing, because the exchange shows its earlier " + name + " as open again. " +
			"Cancel the order with that client order ID at the exchange. Otherwise it can still trade your coins."
	case ResolvedManually:
	}
	return "The agent no longer tracks its " + name + ", because " + why + ". Look for that client order ID " +
		where + ", and cancel the order if it is open. Otherwise it can still trade your coins."
}

// leave reports an order that is left behind. A simulated venue's orders end with its process.
func (e *Executor) leave(order *core.Intent, cause LeftCause) {
	if _, simulated := e.Venue.(venue.Simulator); simulated {
		return
	}
	left := LeftOrder{ID: order.ID, Stop: order.Trigger > 0, Cause: cause}
	logging.Warn(e.Log, left.String(), "id", left.ID)
	if e.OnLeft != nil {
		e.OnLeft(left)
	}
}
