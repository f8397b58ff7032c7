package execution

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for a look that can't tell whether the owner has sold the position after cancelling its
// stop. That is so if the rate limit has prevented a reading of the balances, as it does at Kraken after two starts
// in a row. It is also so if the balances show that the coins have turned into cash, and no list has been read since.
//
// An order could then sell the owner's coins. So it is put off and gets another look, for at most doubtWait in all.
// An account without coins of the owner's has no such wait.

const (
	// doubtWait outlasts two of the pauses that follow a rate-limit error at Kraken.
	doubtWait = 25 * time.Second
	// doubtPause is for how long one inconclusive look puts an order off.
	doubtPause = 500 * time.Millisecond
	// doubtGap is the least time between the beginnings of two waits, so that a rate limit which comes and goes
	// can't hold an exit back for good.
	doubtGap = time.Minute
)

// doubt is the state of that rule. Times are those of Clock.Boot.
type doubt struct {
	// lasts is true from an inconclusive look before an order until a conclusive look.
	lasts bool
	// since is when the latest wait began, or 0. until is when the next order may be tried.
	since, until time.Duration
}

// noteLook takes the result of a look. known is false if the look was left out, or has failed.
func (e *Executor) noteLook(u venue.Urgency, known bool) {
	w := &e.cancelled
	d := &w.doubt
	inconclusive := w.cashRose && !w.fallListed || e.watcher().BalancesRationed(u) || d.lasts && !known
	if !inconclusive || w.found != nil || e.State.TooLittle(w.surplus, e.State.LastPrice) {
		*d = doubt{since: d.since}
		return
	}
	if u == venue.Routine {
		return
	}
	now := e.Clock.Boot()
	if !d.lasts && (d.since == 0 || now >= d.since+doubtGap) {
		d.since = now
	}
	d.lasts = true
	d.until = min(now+doubtPause, d.since+doubtWait)
}

// ordersAwaitLook reports whether a sell or a new stop is put off.
func (e *Executor) ordersAwaitLook() bool {
	_, wanted := e.SaleCheckAt()
	return wanted && e.State.Open == nil && e.Clock.Boot() < e.cancelled.doubt.until
}
