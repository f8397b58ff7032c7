package binance

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds Binance's times on the way to a sale.

const (
	// requestTimeout is for a caller whose context has no deadline.
	requestTimeout = 30 * time.Second
	// An order needs a recvWindow of at least minWindow, and the exchange accepts at most maxWindow.
	minWindow = 250 * time.Millisecond
	maxWindow = time.Minute
	// usualPause applies to a rate limit without Retry-After. maxPause is the longest interval of the
	// exchange's limits by IP address, and maxBan its longest ban.
	usualPause = 10 * time.Second
	maxPause   = 5 * time.Minute
	maxBan     = 72 * time.Hour
	// fresh is how long balances and the clock's offset are used. Reading both costs 21 of the
	// exchange's 6000 request weight a minute.
	fresh = time.Second
	// preparedAge is how long the data read before cancelling a stop stays valid for the next sell.
	preparedAge = 10 * time.Second
	// slowPreparedAge replaces preparedAge at a slow exchange. Three requests and a reading of the price
	// lie between those reads and the sell.
	slowPreparedAge = 5 * venue.SlowTimeout
	// stopQueryPause is how often the loop queries a working stop between ticks.
	stopQueryPause = 10 * time.Second
)
