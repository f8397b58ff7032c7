package paper

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Config configures the venue. The zero value fills every order immediately and at no cost.
type Config struct {
	// SlippageBps is how much worse each fill is than the reference price, in basis points.
	SlippageBps int64
	// FeeBpsBuy and FeeBpsSell are the fees in basis points of the notional, rounded up.
	FeeBpsBuy, FeeBpsSell int64
	// Gas is the cost of each action, in quote units.
	Gas fixed.Value

	// Seed determines the simulated outcome of each order.
	Seed int64
	// Latency is the delay until an order is executed, in whole milliseconds.
	Latency time.Duration
	// PartialBps, RejectBps and AmbiguousBps are the shares of orders that are partially filled,
	// rejected, and given an ambiguous response; 0 to 10000 each.
	PartialBps, RejectBps, AmbiguousBps int64
	// Now is the venue's clock; nil means a frozen clock.
	Now func() time.Time
	// ClientNow is the clock of an order's expiry; nil means Now.
	ClientNow func() time.Time
	// Market is a recorded market; nil fills at the reference price of the decision. It returns the
	// fill price for an order with these submission and arrival times, and when that price becomes
	// known. All times are Unix milliseconds.
	Market func(left, arrives int64) (price fixed.Value, known int64)
	// Candles returns the market's closed candles that end during a gap, oldest first, or none if it
	// fails. It runs in a goroutine of its own. It is nil if the prices come from no real market.
	Candles func(Missed) []Candle
	// Grace is how long an outage may last before a Live agent sells, or 0.
	Grace time.Duration
}

// Configured returns the venue's Config from the daemon's configuration.
func Configured(c *config.Config, now func() time.Time) Config {
	e := &c.Params.Costs
	p := &c.Venue.Paper
	return Config{
		SlippageBps:  p.SlippageBps,
		FeeBpsBuy:    e.FeeBpsBuy,
		FeeBpsSell:   e.FeeBpsSell,
		Gas:          e.Gas,
		Seed:         p.Seed,
		Latency:      p.Latency,
		PartialBps:   p.PartialBps,
		RejectBps:    p.RejectBps,
		AmbiguousBps: p.AmbiguousBps,
		Now:          now,
		Grace:        time.Duration(c.Params.Outage.GraceMS) * time.Millisecond,
	}
}
