package venue

import (
	"context"
	"errors"
	"time"
)

// ErrTooManyOpenOrders means that the account's list of open orders is larger than the daemon reads. The
// exchange and the network are not at fault. Nothing is bought without that list, but no sale depends on it.
var ErrTooManyOpenOrders = errors.New("the account has more open orders than the daemon can read")

// Access describes how an exchange has responded to the latest requests. The zero value means that
// nothing is known to be wrong. The texts may quote the exchange, and contain no credentials.
type Access struct {
	// Refusal is why a private request was refused for a cause that waiting does not end, such as a
	// wrong key or a missing permission.
	Refusal string
	// Outage is why the exchange does not serve requests, or why the market is closed.
	Outage string
	// ResponseTime is httpx.Latency.Response, unless that is rare. Beside any slow response, a request that times
	// out is no Outage.
	ResponseTime time.Duration
	// Unlisted is true if the exchange does not know the market, and Restricted if it does not serve
	// the country of this IP address. Each is the cause of the Refusal or the Outage.
	Unlisted, Restricted bool
	// TooManyOpenOrders is true if a request has lately failed with ErrTooManyOpenOrders.
	TooManyOpenOrders bool
	// Maintenance is the next announced window that is not over. It is zero if none is known.
	Maintenance Maintenance
}

// Maintenance is a time in which the exchange expects to execute no order, not even a stop.
type Maintenance struct {
	Start, End time.Time
	// Near is true from shortly before Start, when a buy would be held through the window.
	Near bool
}

// String returns the window for people, as in "from 2026-05-11 09:00 to 10:00 UTC".
func (m Maintenance) String() string {
	const dayAndTime = "2006-01-02 15:04"
	endLayout := dayAndTime
	if m.End.UTC().Format(time.DateOnly) == m.Start.UTC().Format(time.DateOnly) {
		endLayout = "15:04"
	}
	return "from " + m.Start.UTC().Format(dayAndTime) + " to " + m.End.UTC().Format(endLayout) + " UTC"
}

// Prober is a venue that tracks its Access. No sale depends on it.
type Prober interface {
	// Access makes no request.
	Access() Access
	// Probe brings Access up to date. It reads the market's status. If flat is set and no private
	// request was made lately, it also reads the balances.
	Probe(ctx context.Context, flat bool)
}
