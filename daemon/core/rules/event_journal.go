package rules

import (
	"encoding/json"
	"slices"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Kind is a set of events. Its values are part of the ledger's format.
type Kind uint8

// The events. A sale is either Won or Lost, and may be Stopped or TimedOut too. One that is Won may
// also be Burned.
const (
	Bought Kind = 1 << iota
	Won
	Lost
	Stopped
	Quarantined
	newDay
	TimedOut
	Burned

	sold = Won | Lost
)

// Event is an entry of the journal.
type Event struct {
	// MS is the Unix time in milliseconds of the event's record. Each later jump of the wall clock
	// shifts it by the same amount.
	MS int64
	// Day is a running number for the event's UTC day. Unlike MS, it is not affected by jumps of
	// the wall clock.
	Day  uint16
	Kind Kind
	// Profit is set for a sale. It is the whole trade's PnL, in quote units. Gain is the profit as
	// a share of the cost.
	Profit, Gain fixed.Value
}

// MarshalJSON returns the fields as an array of integers. With their names, the journal would not
// fit a snapshot. It never fails.
func (e Event) MarshalJSON() ([]byte, error) {
	b := make([]byte, 0, 64) // by hand, because each snapshot encodes MaxEvents of them
	for _, n := range [...]int64{e.MS, int64(e.Day), int64(e.Kind), int64(e.Profit), int64(e.Gain)} {
		b = strconv.AppendInt(append(b, ','), n, 10)
	}
	b[0] = '['
	return append(b, ']'), nil
}

// UnmarshalJSON reads what MarshalJSON returns. It fails if data can't be decoded as an array of
// integers.
func (e *Event) UnmarshalJSON(data []byte) error {
	var v [5]int64
	err := json.Unmarshal(data, &v)
	*e = Event{MS: v[0], Day: uint16(v[1]), Kind: Kind(v[2]), Profit: fixed.Value(v[3]), Gain: fixed.Value(v[4])}
	return err
}

// Journal holds the recent events and each rule's memory. It is part of core's state. Its methods
// never modify a list in place, so a copy of a Journal is independent. Other logic versions read it
// from snapshots, so its keys are as stable as those of the books.
type Journal struct {
	// Events holds the latest events, oldest first. Unseen is how many of the newest no tick has
	// processed yet.
	Events []Event `json:"events,omitempty"`
	Unseen uint16  `json:"unseen,omitzero"`
	// Horizon is the time up to which the journal may lack events. It is zero if the journal is
	// complete.
	Horizon Event `json:"horizon,omitzero"`
	// LostMS is when the rules' state was lost, or 0. To be safe, each rule assumes that it started
	// a pause just before then.
	LostMS int64 `json:"lost_ms,omitzero"`
	// MS and Day are the time and the day number of the last tick.
	MS  int64  `json:"ms"`
	Day uint16 `json:"day"`
	// Cost is the highest cost basis of the open trade so far, which a partial sale does not lower.
	Cost fixed.Value `json:"cost,omitzero"`
	// Highs holds the prices from which a fall is measured, oldest and highest first: see price_fall.go.
	Highs []High `json:"highs,omitempty"`
	// Runs holds the memory of each rule that ran at the last tick.
	Runs []Run `json:"runs,omitempty"`
}

// Incomplete returns an empty journal for an agent whose events up to the Unix time ms are unknown.
// Each rule then blocks buys until its longest time window or pause has elapsed since ms.
func Incomplete(ms int64) Journal {
	j := Journal{LostMS: ms}
	j.Horizon = j.at(ms)
	j.MS = ms
	j.Day = j.Horizon.Day
	return j
}

// at returns an Event without a Kind that holds the time ms and its day number. The time is never
// earlier than the last tick or event.
func (j *Journal) at(ms int64) Event {
	ms = max(ms, j.MS)
	if n := len(j.Events); n > 0 && j.Events[n-1].MS > ms {
		return Event{MS: j.Events[n-1].MS, Day: j.Events[n-1].Day}
	}
	return Event{MS: ms, Day: j.Day + midnights(j.MS, ms)}
}

// midnights returns the number of UTC midnights between two Unix times in milliseconds.
func midnights(from, to int64) uint16 { return uint16(to/dayMS - from/dayMS) }

// Note appends the event e, whose Kind must be set, and fills in its Day. Copies of j share memory,
// so they must not call it concurrently.
func (j *Journal) Note(e Event) {
	when := j.at(e.MS)
	e.MS = when.MS
	e.Day = when.Day
	kept := j.Events
	if len(kept) >= MaxEvents {
		j.Horizon = Event{MS: kept[0].MS, Day: kept[0].Day}
		kept = kept[1:]
	}
	// Copies of a journal share the slice's spare capacity. If another copy has appended there,
	// force a reallocation.
	if free := kept[len(kept):cap(kept)]; len(free) > 0 && free[0].Kind != 0 {
		kept = slices.Clip(kept)
	}
	j.Events = append(kept, e)
	j.Unseen = min(j.Unseen+1, MaxEvents)
}

// seen returns the number of events that a tick has seen.
func (j *Journal) seen() int { return max(len(j.Events)-int(j.Unseen), 0) }

// maxAheadMS is how far an event's time may be after that of the tick that first sees it. A tick is
// dated when its prices are requested, and it books order outcomes after that.
const maxAheadMS = 10 * minuteMS

// setClock advances the journal to a tick at the time ms. step is how far the wall clock has jumped
// since the last tick.
//
// All stored times are shifted by the jump, so that it ends no pause, window or day. A clock that
// was set back while no daemon ran is treated as a jump too. One that was set forward meanwhile
// cannot be detected.
func (j *Journal) setClock(ms, step int64) {
	if step == 0 && ms < j.MS {
		step = ms - j.MS
	}
	j.Day += midnights(j.MS, max(ms-step, j.MS))
	j.MS = ms
	ahead := j.Unseen > 0 && j.at(ms).MS > ms+maxAheadMS
	if step == 0 && !ahead {
		return
	}
	j.Events = slices.Clone(j.Events)
	j.Runs = slices.Clone(j.Runs)
	for i := range j.Events {
		e := &j.Events[i]
		e.MS += step
		if i >= j.seen() { // an unseen event may predate the jump or not, so date it at this tick
			e.MS = ms
			e.Day = j.Day
		}
	}
	move := func(ms *int64) {
		if *ms != 0 {
			*ms += step
		}
	}
	move(&j.Horizon.MS)
	move(&j.LostMS)
	j.Highs = slices.Clone(j.Highs)
	for i := range j.Highs {
		move(&j.Highs[i].MS)
	}
	for i := range j.Runs {
		run := &j.Runs[i]
		move(&run.Since)
		for k := range run.Until {
			move(&run.Until[k])
		}
	}
}

// MaxTrades is how many trades the journal holds. A trade takes two events, and a quarantine takes one.
const MaxTrades = MaxEvents / 2

// Overflows returns the text of the rule's longest time window if more than MaxTrades trades fit in it, at
// ticks that are tickMS apart, and otherwise "". With that many trades, the rule cannot be evaluated and
// blocks buys: see Verdict.Blind.
func (r *Rule) Overflows(tickMS int64) (window string) {
	longest := MaxTrades * tickMS
	for i := range r.facts {
		if f := &r.facts[i]; f.isWindow() && f.length() >= longest {
			longest = f.length()
			window = f.text
		}
	}
	return window
}
