package preflight

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

const (
	// exitRequests is about how many sequential requests lie between a price drop and the sell, and
	// changeRequests how many if the exchange stop becomes that sell. The simulation compares them with
	// real exits.
	exitRequests   = 5
	changeRequests = 2
	// slowRoundTrip is the latency at which a tick's or a swap's requests risk missing the default
	// deadline.
	slowRoundTrip = 750 * time.Millisecond
)

// requests holds the network measurements of the preflight's requests.
type requests struct {
	mu sync.Mutex
	// took holds the duration of each request that got a response.
	took []time.Duration
	// lastLost is true if the latest request got no response.
	lastLost bool
}

// request is the preflight's httpx.Hook.
func (r *run) request(ctx context.Context) (context.Context, func(bool)) {
	ctx, cancel := r.Timeout(ctx)
	begun := r.Boot()
	return ctx, func(responded bool) {
		cancel()
		r.requests.mu.Lock()
		defer r.requests.mu.Unlock()
		r.requests.lastLost = !responded
		if responded {
			r.requests.took = append(r.requests.took, r.Boot()-begun)
		}
	}
}

const unlistedMarket = "the exchange does not list it; set spec.market to one that it does, " +
	"such as BTC/USDT on Binance or BTC/USD on Kraken and Binance.US"

// noAccount records why the balances can't be read.
func (r *run) noAccount(v venue.Venue, why string) {
	var access venue.Access
	if prober, ok := v.(venue.Prober); ok {
		access = prober.Access()
	}
	switch {
	case access.Unlisted:
		r.add("market", Fail, unlistedMarket)
	case access.Restricted: // The error has the next step, and trying again does not help.
		r.add("account", Fail, "%s", why)
	default:
		throttler, ok := v.(venue.BalanceThrottler)
		r.requestFailed("account", why, r.advice(), ok && throttler.BalancesHeld())
	}
}

// requestFailed fails a check whose request ended with the error text why. held is true if that
// error is venue.ErrHeld.
func (r *run) requestFailed(name, why, advice string, held bool) {
	if held {
		r.result = append(r.result, Check{Name: name, Verdict: Fail, Text: postponed, Postponed: true})
		return
	}
	r.add(name, Fail, "%s; %s", why, advice)
}

// advice returns what to do about a call that has just failed. It guesses no cause: the venue's
// error names that, and it may be a rate limit or an outage as well as the key.
func (r *run) advice() string {
	if r.requests.lastLost {
		return "check the network and any proxy, or raise spec.tick.deadline if they are slow"
	}
	return "try again in a minute, and fix this error if it stays"
}

// latency reports the median round trip, which leaves out the handshake of the first request.
func (r *run) latency() {
	const name = "latency"
	took := slices.Sorted(slices.Values(r.requests.took))
	if len(took) == 0 {
		return
	}
	trip := took[len(took)/2].Round(time.Millisecond)
	if r.Params.Pool {
		r.add(name, Pass, "the node answers in %d ms, and a sale also waits for a block",
			trip.Milliseconds())
		return
	}
	exit := core.ConfirmMS*time.Millisecond + exitRequests*trip
	if r.Params.StopStepBps > 0 {
		exit = core.ConfirmMS*time.Millisecond + changeRequests*trip
	}
	verdict := Pass
	advice := ""
	if trip > slowRoundTrip {
		verdict = Warn
		advice = "; run the agent closer to the exchange, and raise spec.tick.deadline if requests time out"
	}
	r.add(name, verdict, "the exchange answers in %d ms, so a sale takes about %.1f s%s",
		trip.Milliseconds(), exit.Seconds(), advice)
}
