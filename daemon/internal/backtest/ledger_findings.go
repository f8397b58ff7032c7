package backtest

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// This file finds out why a trade of a rerun differs from the recorded one.

// findings collects what a rerun notices on its way. All ticks are those of the ledger.
type findings struct {
	// hits are the times at which a limit applied, oldest first.
	hits []hit
	// recordedBuys and ownBuys are the buy orders of each side, oldest first.
	recordedBuys, ownBuys []buy
	// changed is how the tested settings differ from those of the current boot. edits are the recorded edits.
	changed string
	edits   []string
	// unlike is true while an edit separates the recorded settings from the tested ones.
	unlike bool
	// everChanged is true if changed was ever set, and everEqual if it was ever empty.
	everChanged, everEqual                   bool
	heldAtStart, otherSources, otherInterval bool
}

// hit is a time at which a limit of a rerun applied. It lasts until both agents are in the same state again.
type hit struct {
	limit       Limit
	from, until uint64
}

// buy is a buy order of one side.
type buy struct {
	tick uint64
	// other explains that tick of the other side, or is empty if that side has ordered a buy too.
	other string
}

const stillOpen = math.MaxUint64

// hit notes that a limit applies at a tick.
func (f *findings) hit(limit Limit, tick uint64) {
	for i := len(f.hits) - 1; i >= 0 && f.hits[i].until >= tick-min(tick, 1); i-- {
		if f.hits[i].limit == limit {
			f.hits[i].until = stillOpen
			return
		}
	}
	f.hits = append(f.hits, hit{limit, tick, stillOpen})
}

func (f *findings) wasHit(limit Limit) bool {
	return slices.ContainsFunc(f.hits, func(h hit) bool { return h.limit == limit })
}

// compareSettings compares the tested settings with those of a recorded boot.
func (f *findings) compareSettings(boot *core.Boot, o *Options) {
	tested := *boot
	tested.LogicVersion = core.LogicVersion
	tested.Params = o.Config.Params
	if own := &tested.Params.Strategy; own.Kind != "" && HasSignals(boot, o.Config) {
		own.Kind = boot.Params.Strategy.Kind // A program runs as a service in a pod.
		own.Digest = boot.Params.Strategy.Digest
	}
	tested.Specs = o.Specs
	tested.IntervalMS = o.Config.Tick.Interval.Milliseconds()
	f.changed = story.Changes(boot, &tested)
	f.everChanged = f.everChanged || f.changed != ""
	f.everEqual = f.everEqual || f.changed == ""
	// The tested settings are those of the last boot, perhaps with changes, unless an earlier boot had them.
	last := o.Data.Boot()
	if f.changed == "" {
		f.unlike = story.Changes(boot, last) == story.UnrecordedEdit
	} else {
		f.unlike = story.Changes(boot, last) != "" || f.everEqual
	}
}

// noteEdit notes the edit between two recorded boots, if there is one.
func (f *findings) noteEdit(before, after *core.Boot) {
	if edit := story.Changes(before, after); edit != "" {
		cause := " an edit "
		if before.Version != after.Version { // The ledger can't tell a new default from an edit.
			cause = " an upgrade or an edit "
		}
		f.edits = append(f.edits, "at "+second(after.MS)+cause+edit)
	}
}

// beginTick notes the limits that apply to all ticks of a boot.
func (f *findings) beginTick(tick uint64, boot *core.Boot) {
	switch {
	case boot.BootID == trades.BacktestBootID:
		f.hit(BacktestLedger, tick)
	case boot.LogicVersion != core.LogicVersion:
		f.hit(OtherRelease, tick)
	case f.unlike:
		f.hit(Edited, tick)
	}
}

// compareTick compares a tick of the loop with the recorded tick that it repeats.
func (f *findings) compareTick(u explain.Units, e *loop.TickEvent, recorded *core.Tick) {
	buys := func(a *core.Action) bool { return a != nil && a.Side == core.Buy }
	switch d := e.Decision; {
	case buys(recorded.Act) && buys(d.Action):
		f.recordedBuys = append(f.recordedBuys, buy{tick: recorded.Tick})
		f.ownBuys = append(f.ownBuys, buy{tick: recorded.Tick})
	case buys(recorded.Act):
		own := core.NewTick(e.Obs, &e.Verdicts, e.State, d)
		f.recordedBuys = append(f.recordedBuys, buy{recorded.Tick, whyNoBuy(u, &own)})
	case buys(d.Action):
		f.ownBuys = append(f.ownBuys, buy{recorded.Tick, whyNoBuy(u, recorded)})
	case len(f.hits) > 0 && agree(e, recorded):
		for i := len(f.hits) - 1; i >= 0; i-- {
			if h := &f.hits[i]; h.until == stillOpen {
				h.until = recorded.Tick
			}
		}
	}
}

func whyNoBuy(u explain.Units, t *core.Tick) string {
	if t.Facts.BeganWithPosition() || t.Position > 0 {
		return "It still held an earlier position."
	}
	return u.Tick(t).Text()
}

// agree reports whether both agents are flat and free to buy, so that no earlier event can still separate them.
func agree(e *loop.TickEvent, recorded *core.Tick) bool {
	flat := recorded.Position == 0 && recorded.Act == nil && stanceOf(e.State) == stance{}
	free := recorded.Blocked == "" && e.Decision.Blocked == ""
	return flat && free && recorded.Facts.WantsEntry() == e.Decision.Facts.WantsEntry()
}

// limitOf returns the limit that applied to a difference, or "". earlier are the differences before it.
func (f *findings) limitOf(d *Difference, earlier []Difference) Limit {
	from := uint64(stillOpen)
	var until uint64
	for _, t := range []*trades.Trade{d.Recorded, d.Backtest} {
		if t != nil {
			from = min(from, t.EntryTick)
			until = max(until, cmp.Or(t.ExitTick, stillOpen))
		}
	}
	for _, h := range f.hits {
		if h.from <= until && h.until >= from {
			return h.limit
		}
	}
	if n := len(earlier); d.Kind == OtherSize && n > 0 { // The earlier result has changed the equity.
		return earlier[n-1].Limit
	}
	return ""
}

// why explains a difference.
func (f *findings) why(u explain.Units, d *Difference) string {
	was := d.Recorded
	is := d.Backtest
	switch {
	case d.Kind == NotMade, d.Kind == OtherEntry && was.EntryTick < is.EntryTick:
		return whyOnlyOneBought("backtest", f.recordedBuys, was.EntryTick)
	case d.Kind == NewTrade, d.Kind == OtherEntry:
		return whyOnlyOneBought("agent", f.ownBuys, is.EntryTick)
	case d.Kind == OtherExit:
		return explain.Sentences("the agent "+describeExit(was), "the backtest "+describeExit(is))
	case d.Kind == OtherSize && was.Qty == is.Qty:
		return fmt.Sprintf("The agent sold %s, and the backtest %s.",
			u.Quantity(was.Sold.String()), u.Quantity(is.Sold.String()))
	case d.Kind == OtherSize:
		return fmt.Sprintf("The agent bought %s, and the backtest %s.",
			u.Quantity(was.Qty.String()), u.Quantity(is.Qty.String()))
	}
	var fees string
	if was.AllFees()+was.Gas != is.AllFees()+is.Gas {
		fees = fmt.Sprintf("its fees were %s, and those of the backtest %s",
			u.Money((was.AllFees() + was.Gas).String()), u.Money((is.AllFees() + is.Gas).String()))
	}
	prices := "the agent bought " + comparePrices(was.Entry, is.Entry)
	if was.Sold > 0 {
		prices += ", and sold " + comparePrices(was.Exit, is.Exit)
	}
	return explain.Sentences(prices, fees)
}

// whyOnlyOneBought explains why a side lacks the position that the other has had since the tick entry. buys are
// the orders of that other side.
func whyOnlyOneBought(side string, buys []buy, entry uint64) string {
	n, _ := slices.BinarySearchFunc(buys, entry+1, func(b buy, tick uint64) int { return cmp.Compare(b.tick, tick) })
	if n == 0 {
		return "No order of the period has bought this position."
	}
	order := buys[n-1]
	if order.other == "" {
		return fmt.Sprintf("The %s ordered the buy at tick %d too, but that order did not fill then.", side, order.tick)
	}
	return fmt.Sprintf("The %s did not buy at tick %d. %s", side, order.tick, order.other)
}

func describeExit(t *trades.Trade) string {
	switch t.Status {
	case trades.Open:
		return "still holds the position"
	case trades.Incomplete:
		return "sold in records that the ledger lacks"
	case trades.WrittenOff:
		return fmt.Sprintf("wrote off coins, and was flat after tick %d", t.ExitTick)
	}
	return fmt.Sprintf("sold at tick %d (%s)", t.ExitTick, trades.ExitLabel(t.Reason))
}

// comparePrices returns a phrase such as "4.5 bps higher".
func comparePrices(price, with fixed.Value) string {
	if samePrice(price, with) || with == 0 {
		return "at the same price"
	}
	bps := float(price-with) / float(with) * fixed.BpsScale
	if bps < 0 {
		return fmt.Sprintf("%.1f bps lower", -bps)
	}
	return fmt.Sprintf("%.1f bps higher", bps)
}
