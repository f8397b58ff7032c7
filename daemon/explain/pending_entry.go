package explain

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// This file holds the wording for a long that waits for its price.

// Waiting describes in a clause a long that waits until a Unix time in milliseconds. below is the price
// for which it waits, or "" if it only waits for its try.
func (u Units) Waiting(below string, expires int64) string {
	if below == "" {
		return "waiting to buy as soon as possible, until " + minute(expires)
	}
	return "waiting to buy at or below " + u.Price(below) + ", until " + minute(expires)
}

// WaitExpired says that the long which waited after the newest tick t has expired by the Unix time ms, or returns
// "". Only the next tick records that, and it may be a day away.
func (u Units) WaitExpired(t *core.Tick, ms int64) string {
	if w := t.Facts.Long.IfWaiting(); w.Live() && !w.Waits(ms) {
		return Sentences("that buy signal expired at " + minute(w.Expires) + ", and nothing was bought")
	}
	return ""
}

// WaitEnded says why the tick's waiting long has ended without a buy.
func (u Units) WaitEnded(t *core.Tick) string {
	w := t.Facts.Long
	why := u.InTick(w.Ended, t)
	if w.Below > 0 {
		return "no longer waiting to buy at or below " + u.price(w.Below) + ", because " + why
	}
	if delay := u.Delay(t); w.Ended == reason.LongExpired && delay != "" {
		why += ". Buying is blocked, because " + delay
	}
	return "dropped the signal to buy, because " + why
}

// Delay says in a clause what has kept a long from buying at t. It returns "" if nothing blocked buys.
func (u Units) Delay(t *core.Tick) string {
	switch {
	case t.Exit != "":
		return "the last position is not sold yet"
	case t.Position > 0:
		return "the last position may still be held"
	case t.Act != nil && t.Act.Side == core.Burn:
		return Reason(reason.BurnPending)
	}
	return u.InTick(t.FirstBlock(), t)
}
