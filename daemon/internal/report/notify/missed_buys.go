package notify

import (
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// This file announces a signal to buy that has ended without a buy. Senders such as TradingView show no
// reply, so the owner would otherwise believe that the agent holds a position.

// repeatGap is the longest pause of a sender that counts as repeating its long. It allows for a signal
// with each candle of five minutes.
const repeatGap = 6 * time.Minute

// denials keeps a sender that repeats its long from flooding the owner. It holds when each reason last
// denied a long on arrival, since the last position.
type denials map[reason.Code]time.Time

// repeats notes a denial, and reports whether it continues a series that was announced.
func (d denials) repeats(why reason.Code, now time.Time) bool {
	last := d[why]
	d[why] = now
	return now.Sub(last) < repeatGap
}

// announceEndedWait announces a long that has ended without a buy, unless the strategy itself has ended
// it or has its position. It leaves out a response that was denied on arrival, because a strategy that is
// asked sees the position, and may repeat its long at every tick.
func (n *Notifier) announceEndedWait(e *loop.TickEvent, now time.Time) {
	f := &e.Decision.Facts
	w := f.Long.IfWaiting()
	waited := n.waiting
	n.waiting = e.State.Strategy.Long.IfWaiting() != nil
	if e.State.KeepsPosition() {
		clear(n.denials)
	}
	if overridesLong(f, e.Obs.Pushed) && !n.denials.repeats(reason.LongWithdrawn, now) {
		n.post(Notification{
			Event: WaitEnded, Reason: string(reason.LongWithdrawn),
			Text: "Dropped the signal to buy, because a flat that arrived just before it takes priority.",
		})
	}
	switch {
	case w == nil || w.Ended == "" || e.MissedBuy.Tries > 0:
	case w.Ended == reason.NewerLong || w.Ended == reason.LongWithdrawn || w.Ended == reason.PositionOpen:
	case w.ID == "" && w.Ended != reason.LedgerRestored && (!waited || w.Below == 0):
	case f.IsNew(w) && n.denials.repeats(w.Ended, now):
	default:
		text := n.units.WaitEnded(new(core.NewTick(e.Obs, &e.Verdicts, e.State, e.Decision)))
		n.post(Notification{Event: WaitEnded, Reason: string(w.Ended), Text: explain.Sentences(text)})
	}
}

// overridesLong reports whether the proposal that counts is a flat, although a long followed it.
func overridesLong(f *core.Facts, pushed []core.Proposal) bool {
	at := slices.IndexFunc(pushed, func(p core.Proposal) bool { return p.ID == f.Counted && p.Want == core.Flat })
	return at >= 0 && slices.ContainsFunc(pushed[at:], func(p core.Proposal) bool { return p.Want == core.Long })
}

// announceMissedBuy announces a signal that was given up, because none of its buys filled. Each
// pushed signal is announced. Any other may return at every tick, so it is announced at most once
// in quietTime, unless a buy has filled in between.
func (n *Notifier) announceMissedBuy(e *loop.TickEvent, now time.Time) {
	if e.State.Position.Qty > 0 {
		n.missAnnounced = time.Time{}
	}
	missed := e.MissedBuy
	if missed.Tries == 0 || e.Boot.Params.Strategy.Kind != core.Inbox && now.Sub(n.missAnnounced) < quietTime {
		return
	}
	n.missAnnounced = now
	text := fmt.Sprintf("Gave up a buy after %d tries, and bought nothing.", missed.Tries)
	if missed.Tries == 1 {
		text = "Gave up a buy after one try, and bought nothing."
	}
	if missed.PriceRose {
		text += " The price has risen by more than 1 % since the first try."
	}
	if missed.Limit == 0 && e.Boot.Params.Pool { // A chain's reasons quote nobody.
		why := explain.WithDetail("no transaction was mined", n.lastBuyEnd)
		n.post(Notification{Event: BuyMissed, Text: text + " " + explain.Sentences(why)})
		return
	}
	if missed.Limit == 0 {
		n.post(Notification{Event: BuyMissed, Text: text + " No order reached the exchange. The log says why."})
		return
	}
	text += " No offer met the agent's limit of " + n.price(missed.Limit) + "."
	if missed.Ask > 0 {
		text += " The exchange now asks " + n.price(missed.Ask) + "."
	}
	text += fmt.Sprintf(" If this happens often, raise economics.slippageBpsLimit, which is %d.",
		e.Boot.Params.Costs.SlippageBps)
	n.post(Notification{Event: BuyMissed, Text: text})
}
