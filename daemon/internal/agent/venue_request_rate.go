package agent

import (
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
)

// Load is how many requests a minute an agent that holds a position sends to an exchange or a price source. It counts
// those that an exchange limits by IP address, and leaves out the start, orders and retries.
type Load struct {
	// Streaming applies while the streams are live, and Polling while they are down.
	Streaming, Polling float64
}

// Loads returns the load on each exchange, by its name in lower case, and on each polled entry of
// oracle.sources, as `the source "NAME"`.
func Loads(c *config.Config) map[string]Load {
	loads := map[string]Load{}
	add := func(exchange string, streaming, polling float64) {
		name := strings.ToLower(exchange)
		loads[name] = Load{loads[name].Streaming + streaming, loads[name].Polling + polling}
	}
	ticks := float64(time.Minute) / float64(c.Tick.Interval)
	readings := ticks * float64(1+loop.ChecksPerTick(&c.Tick))
	for _, exchange := range c.Resource.Spec.Oracle.Exchanges {
		add(string(exchange), 0, readings)
	}
	for _, s := range c.Resource.Spec.Oracle.Sources {
		streams := s.Pyth != nil && s.Pyth.Updates == v1alpha1.PythStream
		if !streams && s.Simulated == nil && s.Replay == nil {
			add("the source "+strconv.Quote(s.Name), readings, readings)
		}
	}
	if candles := c.Strategy.Candles; candles != nil {
		add(candles.Exchange, ticks, ticks)
	}
	for _, s := range c.Strategy.Series {
		closes := float64(time.Minute) / float64(s.Source.Interval)
		add(s.Source.Exchange, closes, closes)
	}
	if v, ok := c.Venue.Live.(*config.ExchangeVenue); ok {
		requests := kraken.RequestsPerMinute(c.Tick.Interval)
		if v.Name == "binance" {
			requests = binance.RequestsPerMinute(c.Tick.Interval, c.Params.StopStepBps > 0)
		}
		if c.Oracle.VenueSource == "" { // each reading asks for the bid
			requests += readings
		}
		add(v.Name, requests, requests)
	}
	return loads
}
