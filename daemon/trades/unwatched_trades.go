package trades

import (
	"cmp"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file shows what happened to a trade while the daemon saw no prices.

var unwatchedNotes = map[core.Unwatched]string{
	core.UnwatchedOutage: "it was kept through an outage of the prices",
	core.UnwatchedGap:    "no candles show whether the stop was reached during a gap in the prices",
	core.UnwatchedJump:   "the price fell so fast that a real stop order might not have filled",
}

// markUnwatched marks the trade, unless why is empty.
func (t *Trade) markUnwatched(why core.Unwatched) {
	if why != "" {
		t.Unwatched = true
		t.note("unwatched: " + cmp.Or(unwatchedNotes[why], "its prices had a gap"))
	}
}

// noteUnwatched marks the open trade as soon as a tick shows that it is unwatched. So does an exit that waits
// for a price, which the venue can't know of while its stop order is kept.
func (r *Reader) noteUnwatched(t *core.Tick) {
	gap := t.Obs.Account.Gap
	if gap.NoBid && t.Exit != "" {
		gap.Unwatched = core.UnwatchedOutage
	}
	r.open.markUnwatched(gap.Unwatched)
}

// unwatchedWarning returns the warning about the unwatched trades among rows, or "" if there is none.
func unwatchedWarning(rows []Trade) string {
	count := 0
	var lastMS int64
	for i := range rows {
		if rows[i].Unwatched {
			count++
			lastMS = rows[i].EntryMS
		}
	}
	began := time.UnixMilli(lastMS).UTC().Format(time.DateTime) + " UTC"
	switch count {
	case 0:
		return ""
	case 1:
		return "the trade that began on " + began + " was unwatched for a time, so its result may differ " +
			"from that with real money"
	}
	return fmt.Sprintf("%d trades were unwatched for a time, so their results may differ from those with "+
		"real money; the last of them began on %s", count, began)
}

// earlyFillMS returns when the exchange stop of an outcome has filled, if that was after the trade's entry, and
// clearly before the fill was booked. Otherwise it returns 0, because the venue's clock differs a little from ours.
func earlyFillMS(out *core.Outcome, entryMS, bookedMS int64) int64 {
	const leastDelayMS = 30_000
	if out.Stop && out.VenueMS > entryMS && out.VenueMS <= bookedMS-leastDelayMS {
		return out.VenueMS
	}
	return 0
}
