package simulation

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// promisedDelay is the longest response time of an exchange for which a sale and a stop are promised.
const promisedDelay = 10 * time.Second

// The things that can be slow. A script can also name one class of requests: see classify.
const (
	privateCalls = "private"
	publicCalls  = "public"
	priceSources = "sources" // Their streams are silent if the delay is above a second.
	handshakes   = "tls"     // with the exchange
	diskWrites   = "disk"
	apiServer    = "api"
)

// delay is the time that each request to one thing takes.
type delay struct {
	longest time.Duration
	// when is "before" or "after" the request takes effect. With "random", each request takes another
	// time up to longest, and takes effect at any moment of that time. "spikes" is the same, but a request
	// takes 50 to 800 ms, and only one in twenty takes from 2 s up to longest.
	when string
}

// delays is what is slow in a world. The zero value has no delay.
type delays struct {
	of     map[string]delay
	random *rand.Rand
}

// set takes the argument of the event delay, such as private+public/random/8s.
func (d *delays) set(arg string) {
	if d.of == nil {
		*d = delays{map[string]delay{}, rand.New(rand.NewPCG(1, 2))}
	}
	parts := strings.Split(arg, "/")
	for thing := range strings.SplitSeq(parts[0], "+") {
		d.of[thing] = delay{longest: duration(parts[2]), when: parts[1]}
	}
}

// next returns how long the next request takes before its effect, and after it.
func (d *delays) next(thing string) (before, after time.Duration) {
	switch of := d.of[thing]; of.when {
	case "after":
		return 0, of.longest
	case "random":
		return d.draw(0, of.longest)
	case "spikes":
		if chance(d.random, 5) {
			return d.draw(2*time.Second, of.longest)
		}
		return d.draw(50*time.Millisecond, 800*time.Millisecond)
	default:
		return of.longest, 0
	}
}

// draw returns a time from shortest up to longest, split at a random moment.
func (d *delays) draw(shortest, longest time.Duration) (before, after time.Duration) {
	whole := shortest + time.Duration(d.random.Int64N(int64(longest-shortest)))
	before = time.Duration(d.random.Int64N(int64(whole) + 1))
	return before, whole - before
}

// whole returns how long the next request takes in all.
func (d *delays) whole(thing string) time.Duration {
	before, after := d.next(thing)
	return before + after
}

// longest returns the longest delay of any of the things.
func (d *delays) longest(things ...string) (longest time.Duration) {
	for _, thing := range things {
		longest = max(longest, d.of[thing].longest)
	}
	return longest
}

// beyondPromise reports whether responses are too slow for a sale to be promised.
func (d *delays) beyondPromise() bool {
	return d.longest(privateCalls, publicCalls, priceSources, handshakes, apiServer) > promisedDelay
}

// mayStopTheDaemon reports whether the API server is too slow for a default Lease, or the disk for a commit.
func (d *delays) mayStopTheDaemon() bool {
	return d.longest(apiServer) > 5*time.Second || d.longest(diskWrites) >= 15*time.Second
}

// allowance returns how much longer a sale may take. It needs five private requests, three readings
// of the price and six records, and its first try may time out or miss.
func (d *delays) allowance() time.Duration {
	once := 5*d.longest(privateCalls) + 3*d.longest(publicCalls, priceSources) + 6*d.longest(diskWrites) +
		d.longest(handshakes) + d.longest(apiServer)
	return 2 * once
}

// drawDelay returns an argument for the event delay. Five of six are within promisedDelay.
func drawDelay(r *rand.Rand) string {
	things := pick(r, "private", "private", "private+public", "private+public", "private+public+sources",
		"private+public+tls", "public", "sources", "public+sources", "disk", "api", "private+public+api")
	tenths := 10 + r.IntN(91)
	if r.IntN(6) == 0 {
		tenths = 101 + r.IntN(100)
	}
	return fmt.Sprintf("%s/%s/%v", things, pick(r, "before", "after", "random"), time.Duration(tenths)*time.Second/10)
}

// callsOf returns whether a request to Kraken or Binance is one of the privateCalls or the publicCalls.
func callsOf(r *http.Request) string {
	if r.Header.Get("API-Key") != "" || r.Header.Get("X-Mbx-Apikey") != "" || r.Host == nodeHost {
		return privateCalls
	}
	return publicCalls
}

// orderDeadline returns until when Kraken or Binance would accept the order with these parameters.
func orderDeadline(parameters string) time.Time {
	form := must(url.ParseQuery(parameters))
	if form.Has("recvWindow") {
		return time.UnixMilli(number(form.Get("timestamp")) + number(form.Get("recvWindow")))
	}
	return must(time.Parse(time.RFC3339, form.Get("deadline")))
}

// outlivesLease returns by how much an order that is sent now could arrive after the end of the Lease.
func (w *world) outlivesLease(r *http.Request, body []byte) time.Duration {
	if r.Host == nodeHost {
		return swapDeadline(body).Sub(w.cluster.expires)
	}
	return orderDeadline(r.URL.RawQuery + string(body)).Sub(w.cluster.expires)
}

// stopGap measures for how long coins that once had an exchange stop have none.
type stopGap struct {
	since   time.Time
	longest time.Duration
}

// note takes the present state. Call it at least every second.
func (g *stopGap) note(holds bool, b books) {
	var hadStop bool
	for _, o := range b.orders {
		hadStop = o.stop || hadStop && o.side != core.Buy
	}
	if !holds || !hadStop || len(b.open()) > 0 {
		g.since = time.Now()
	}
	g.longest = max(g.longest, time.Since(g.since).Round(time.Second))
}
