package venue

import "time"

// This file holds the times that apply to every exchange. Each driver has its own in its timing.go.

const (
	// SlowTimeout is the timeout of one request to a slow exchange. It leaves a margin above the 10 s for
	// which a sale is promised, and two such requests still fit into a default Lease.
	SlowTimeout = 12 * time.Second
	// SlowLife is the time to live of a sell or a stop at a slow exchange. It must be well above
	// SlowTimeout, or a stop could be cancelled for a sell that always arrives too late.
	SlowLife = 20 * time.Second
	// OrderLead is how far ahead an order's expiry must be for every exchange to accept it.
	OrderLead = 3500 * time.Millisecond
	// longestSeries bounds a whole Series, including its waits between requests, as for a shared key.
	longestSeries = 10 * SlowTimeout
	// optionalInSeries bounds the optional requests of a Series. It is the quarter that they get of the
	// shortest deadline of a Live tick.
	optionalInSeries = 1250 * time.Millisecond

	// ListsLag is how long an exchange's queries may lag behind its matching engine. An order that is
	// new, or has just closed, may be in none of its lists for that long.
	ListsLag = 10 * time.Second
	// FreeLag is how long an exchange may keep the coins of a cancelled order on hold.
	FreeLag = 30 * time.Second
	// SweepTime is for how long the ID of a repeated stop is cancelled after the stop has ended.
	SweepTime = 3 * time.Minute
	// MaxSkew is the tolerated skew between a venue's clock and ours. An order that expired longer ago
	// than this can no longer execute.
	MaxSkew = 2 * time.Second
)
