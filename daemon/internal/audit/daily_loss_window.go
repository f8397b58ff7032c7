package audit

import (
	"fmt"
	"slices"
)

const (
	dayMS = 24 * 60 * 60 * 1000
	// clockToleranceMS is how far the daemon's clock may be off at a tick that timestamps or
	// expires a loss.
	clockToleranceMS = 60_000
	// daemonMemory is how many losses the daemon stores separately. With more, it may overstate the
	// day's loss.
	daemonMemory = 7
)

// loss is a realized loss that no later gain has offset. MS is 0 until a tick with a confirmed
// clock timestamps it.
type loss struct {
	MS     int64
	Amount number
}

// window holds every loss of the last 24 hours, oldest first. Their sum is how far realized PnL is
// below its highest value of that time, and so the largest loss of any period that ends now.
type window struct {
	losses []loss
	// overflowed is set once there are more than daemonMemory losses, and cleared when the ledger's
	// books list none.
	overflowed bool
}

func withoutZeros(losses []loss) []loss {
	return slices.DeleteFunc(slices.Clone(losses), func(l loss) bool { return l.Amount.isZero() })
}

// lostSince returns the sum of the losses that are dated at or after ms, or not yet dated.
func lostSince(losses []loss, ms int64) (sum number) {
	for _, l := range losses {
		if l.MS == 0 || l.MS >= ms {
			sum = sum.add(l.Amount)
		}
	}
	return sum
}

func (w *window) lost() number { return lostSince(w.losses, 0) }

// book adds a result, which is negative for a loss. A gain makes up for the newest losses.
func (w *window) book(result number) {
	for n := len(w.losses); n > 0 && (result.positive() || w.losses[n-1].MS == 0); n-- {
		newest := &w.losses[n-1]
		result = result.sub(newest.Amount)
		if result.below(zero) {
			newest.Amount = result.neg()
			return
		}
		w.losses = w.losses[:n-1]
	}
	if result.below(zero) {
		w.losses = append(w.losses, loss{Amount: result.neg()})
		w.overflowed = w.overflowed || len(w.losses) > daemonMemory
	}
}

// changesAt reports whether a tick at ms with a confirmed clock would timestamp or expire a loss.
func (w *window) changesAt(ms int64) bool {
	n := len(w.losses)
	return n > 0 && (w.losses[n-1].MS == 0 || ms-w.losses[0].MS >= dayMS)
}

// advance timestamps new losses and expires old ones at time ms. Timestamps never decrease, even if
// the clock went back.
func (w *window) advance(ms int64) {
	date := ms
	for i := range w.losses {
		if w.losses[i].MS == 0 {
			w.losses[i].MS = date
		}
		date = max(date, w.losses[i].MS)
	}
	w.losses = slices.DeleteFunc(w.losses, func(l loss) bool { return ms-l.MS >= dayMS })
}

// compare returns an error if the stated losses would expire too early, or add up to too much.
func (w *window) compare(stated []loss) error {
	const never = 1<<63 - 1
	var own number
	for _, l := range slices.Backward(w.losses) {
		own = own.add(l.Amount)
		if l.MS == 0 {
			if found := lostSince(stated, never); found.below(own) {
				return fmt.Errorf("books.losses: expected %s that no confirmed tick has dated, found %s", own, found)
			}
		} else if found := lostSince(stated, l.MS); found.below(own) {
			return fmt.Errorf("books.losses: expected %s dated %d or later, found %s", own, l.MS, found)
		}
	}
	w.overflowed = w.overflowed && len(stated) > 0
	if found := lostSince(stated, 0); found.above(own) && !w.overflowed {
		return fmt.Errorf("books.losses: expected %s in all, found %s", own, found)
	}
	return nil
}

// isOff reports whether the server's clock certainly differs from the daemon's by more than limitMS.
// A server may cut its time to whole seconds.
func (c clock) isOff(limitMS int64) bool {
	return c.Srv != 0 && (c.Srv > c.Rcv+limitMS || c.Srv < c.Asked-999-limitMS)
}

// isConfirmed reports whether a tick's time is reliable enough to timestamp and expire losses. The
// tick needs fresh prices and known balances. Neither the venue's clock nor those of most sources
// may contradict its time.
func (t *tickRecord) isConfirmed() bool {
	var known, off int
	for _, q := range t.Obs.Quotes {
		if q.Srv != 0 {
			known++
		}
		if q.isOff(clockToleranceMS) {
			off++
		}
	}
	responded := t.Facts.Fresh.OK && t.Obs.Account.Err == ""
	return responded && 2*off <= known && !t.Obs.Account.isOff(clockToleranceMS)
}
