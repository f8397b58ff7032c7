package simulation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const (
	cent      = fixed.One / 100
	fullDepth = 5 * fixed.One
	// Within these prices, the capital pays for a buy.
	lowestPrice  = 1400 * fixed.One
	highestPrice = 2600 * fixed.One
)

// scale returns a price changed by bps, in whole cents.
func scale(price fixed.Value, bps int64) fixed.Value {
	return must(price.MulBps(10_000+bps, fixed.Floor)) / cent * cent
}

func (w *world) move(bps int64) {
	w.price = min(max(scale(w.price, bps), lowestPrice), highestPrice)
}

// quote refills the exchange's book at the current price.
func (w *world) quote() {
	w.exchange.quote(scale(w.price, w.basis), w.depth, w.status())
	w.quoteStreams()
	if n := len(w.bids); n == 0 || w.bids[n-1].price != scale(w.price, w.basis) {
		w.bids = append(w.bids, pastBid{time.Now(), scale(w.price, w.basis)})
	}
}

// pastBid is a bid of the exchange, and since when it had it.
type pastBid struct {
	since time.Time
	price fixed.Value
}

// shownBid returns the exchange's bid of quoteLag ago.
func (w *world) shownBid() fixed.Value {
	shown := w.bids[0]
	for _, bid := range w.bids {
		if time.Since(bid.since) >= w.quoteLag {
			shown = bid
		}
	}
	return shown.price
}

// laggingTicker returns an exchange with the book of quoteLag ago.
func (w *world) laggingTicker() exchange {
	past := newExchange(w)
	past.quote(w.shownBid(), w.depth, w.status())
	return past
}

// status returns the market's status, as Kraken names it.
func (w *world) status() string {
	switch {
	case w.during(closed):
		return "cancel_only"
	case w.during(limitOnly):
		return "limit_only"
	}
	return "online"
}

// wick drops the exchange's price for an instant, which no source sees.
func (w *world) wick(bps int64) {
	w.exchange.quote(scale(w.price, -bps), w.depth, w.status())
	w.quote()
}

// source returns the price of source n, and its state as the event "source" names it.
func (w *world) source(n int64) (price fixed.Value, state string) {
	price = scale(w.price, (3+w.apart)*(n-1))
	state = "ok"
	if n == 0 && !w.during(blackout) {
		state = cmp.Or(w.firstSource, "ok")
	} else if w.during(noQuorum) {
		state = "down"
	}
	switch state {
	case "frozen":
		price = 2000 * fixed.One
	case "wrong":
		price = scale(price, -1000)
	}
	return price, state
}

// serveSource serves source n. Each has a latency and a price of its own.
func (w *world) serveSource(rw http.ResponseWriter, r *http.Request, n int64) {
	before, after := w.delays.next(priceSources)
	w.sleep(time.Duration(11+6*n)*time.Millisecond + before)
	defer w.sleep(after)
	price, state := w.source(n)
	published := time.Now()
	switch state {
	case "down":
		rw.WriteHeader(http.StatusServiceUnavailable)
		return
	case "hung":
		w.wait(r.Context().Done())
		return
	case "garbage":
		_, _ = io.WriteString(rw, "<html>")
		return
	case "frozen":
		published = w.begun.Add(-time.Minute)
	}
	if w.streams != nil {
		w.streams[n].ServeHTTP(rw, r)
		return
	}
	fmt.Fprintf(rw, `{"price": "%s", "time": %d}`, price, published.UnixMilli())
}

// serveStrategy serves a strategy that wants w.want.
func (w *world) serveStrategy(rw http.ResponseWriter, r *http.Request, body []byte) {
	if w.during(noStrategy) {
		w.wait(r.Context().Done())
		return
	}
	var request struct {
		Tick     uint64
		Position *struct{}
	}
	check(json.Unmarshal(body, &request))
	w.sleep(3 * time.Millisecond)
	w.answered = w.want
	// After a forced exit, only a new signal buys.
	if request.Position == nil && request.Tick%2 == 0 && w.approver.waiting == nil {
		w.answered = core.Flat
	}
	if w.has("onelong") && w.want == core.Long && len(w.submitted) > 0 {
		w.answered = core.Keep
	}
	if request.Position != nil && !w.healed.IsZero() && !w.boughtAgain() { // the last buy must be a new one
		w.answered = core.Flat
	}
	level := w.level + w.scaleOut(request.Position != nil)
	if w.answered == core.Flat {
		level = ""
	}
	if w.answered == core.Flat && request.Position != nil {
		w.allowSale(strategyFlat, reactionTime)
	}
	fmt.Fprintf(rw, `{"tick": %d, "want": %q%s}`, request.Tick, w.answered, level)
}
