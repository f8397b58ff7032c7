package budget

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// DayMS is how long a loss counts toward the daily limit, in milliseconds.
const DayMS = 24 * 60 * 60 * 1000

// Loss is a realized loss that no later gain has made up for. MS is the time of the first later
// tick whose clock was confirmed, or 0 until there is one.
type Loss struct {
	MS     int64       `json:"ms,omitzero"`
	Amount fixed.Value `json:"amount,omitzero"`
}

// Window holds the losses of the last 24 hours, oldest first, and then zeros. It is an array because
// the books are compared with ==.
type Window [7]Loss

func (w *Window) len() (n int) {
	for n < len(w) && w[n].Amount > 0 {
		n++
	}
	return n
}

// Lost returns how far realized PnL is below its highest value of the last 24 hours. After
// more than seven losses it may return more, but never less.
func (w *Window) Lost() (sum fixed.Value) {
	for _, l := range w {
		sum = saturatingAdd(sum, l.Amount)
	}
	return sum
}

// Book adds a realized result, which is negative for a loss. A gain makes up for the newest losses,
// and the rest of it is forgotten.
func (w *Window) Book(result fixed.Value) {
	n := w.len()
	switch {
	case result >= 0:
		w.payOff(result)
	case n > 0 && w[n-1].MS == 0:
		w[n-1].Amount = saturatingAdd(w[n-1].Amount, -result)
	case n < len(w):
		w[n].Amount = -result
	default:
		w.mergeClosest()
		w[n-1].Amount = -result
	}
}

// payOff takes a gain off the losses, newest first.
func (w *Window) payOff(gain fixed.Value) {
	for i := w.len() - 1; i >= 0; i-- {
		if gain < w[i].Amount {
			w[i].Amount -= gain
			return
		}
		gain -= w[i].Amount
		w[i] = Loss{}
	}
}

// mergeClosest frees the last place of a full window. The two losses that are closest in time become
// one with the later time, so neither is forgotten early.
func (w *Window) mergeClosest() {
	at := 0
	for i := range len(w) - 1 {
		if w[i+1].MS-w[i].MS < w[at+1].MS-w[at].MS {
			at = i
		}
	}
	w[at+1].Amount = saturatingAdd(w[at+1].Amount, w[at].Amount)
	w.drop(at)
}

// BelowAt returns the Unix time in milliseconds from which Lost is at most the given amount, if
// nothing more is booked. A loss without a time counts as dated now. The result is 0 if Lost is that
// low already.
func (w *Window) BelowAt(amount fixed.Value, nowMS int64) int64 {
	var newer fixed.Value
	for i := w.len() - 1; i >= 0; i-- {
		newer = saturatingAdd(newer, w[i].Amount)
		if newer > amount {
			return cmp.Or(w[i].MS, nowMS) + DayMS
		}
	}
	return 0
}

// saturatingAdd returns the sum of two amounts that are not negative, but at most fixed.Max.
func saturatingAdd(a, b fixed.Value) fixed.Value { return a + min(b, fixed.Max-a) }

// Advance gives the newest loss the time ms if it has none, and forgets losses that are 24 hours
// old. The caller must have confirmed ms against other clocks.
func (w *Window) Advance(ms int64) {
	if n := w.len(); n > 0 && w[n-1].MS == 0 {
		w[n-1].MS = max(ms, w[max(n-2, 0)].MS)
	}
	for w[0].Amount > 0 && ms-w[0].MS >= DayMS {
		w.drop(0)
	}
}

func (w *Window) drop(i int) {
	copy(w[i:], w[i+1:])
	w[len(w)-1] = Loss{}
}
