package core

// This file holds the rule that ties counts of ticks to the clock. The state keeps the position's age and
// the cooldown as counts, so that a backtest skips weekends and a wrong clock stalls no limit. The clock
// only decides whether a tick counts.
//
//   - The next regular tick is due one interval after State.RegularMS, also across a restart. Any tick
//     before that is an extra tick: see extra_tick_counting.go.
//   - A buy or a sale begins the interval again, so that the holding time and the cooldown begin with a
//     whole interval.
//   - A boot with another interval converts both counts, so that they keep their length in time.

// intervalStart returns State.RegularMS after the tick. sold is true if the kernel has sold a position.
func (t *tickContext) intervalStart(sold bool) int64 {
	s := t.before
	o := t.o
	// The cooldown of an exit between ticks begins at the next regular tick.
	sells := sold && s.StoppedOut.Reason == ""
	buys := t.hasVerdict() && t.v.Out.Buy
	if !o.Extra || buys || sells {
		return o.MS
	}
	start := min(s.RegularMS+o.ClockStepMS, o.MS) // A jump of the clock skips no ticks.
	if overdue := o.MS-start >= s.IntervalMS; overdue && o.ClockContradicted() {
		return o.MS // The clock may have jumped while no daemon ran.
	}
	return start
}

// SetInterval converts the position's age and the rest of the cooldown to ticks of intervalMS
// milliseconds. Rounding never makes either end sooner. onCloses is as in [Boot].
func (s *State) SetInterval(intervalMS int64, onCloses bool) {
	oldMS := s.IntervalMS
	s.IntervalMS = intervalMS
	if oldMS <= 0 || intervalMS <= 0 || oldMS == intervalMS {
		return
	}
	if s.Position.Qty > 0 {
		s.convertAge(oldMS, onCloses)
	}
	if s.CooldownRest > 1 {
		s.convertCooldown(oldMS, onCloses)
	}
}

// convertCooldown counts the rest of the cooldown, which is in ticks of oldMS, in ticks of
// State.IntervalMS. If it can, it moves the regular ticks so that one falls on the cooldown's end.
// Otherwise a change to daily ticks would turn five minutes into a day.
func (s *State) convertCooldown(oldMS int64, onCloses bool) {
	endMS := s.RegularMS + int64(s.CooldownRest-1)*oldMS
	ticksFrom := func(ms int64) int64 { return (endMS - ms + s.IntervalMS - 1) / s.IntervalMS }
	if !onCloses && !s.Holds() && s.RegularMS > 0 {
		lastTickMS := min(max(s.Journal.MS, s.RegularMS), s.RegularMS+oldMS)
		s.RegularMS = endMS - ticksFrom(lastTickMS)*s.IntervalMS
	}
	s.CooldownRest = uint64(ticksFrom(s.RegularMS)) + 1
	s.CooldownConverted = true
}

// convertAge counts the position's age, which is in ticks of oldMS, in ticks of State.IntervalMS.
func (s *State) convertAge(oldMS int64, onCloses bool) {
	countedTo := s.RegularMS
	if s.Strategy.CandleLengthMS == oldMS {
		countedTo -= countedTo % oldMS
	}
	entryMS := countedTo - int64(s.Age())*oldMS
	if onCloses {
		countedTo -= countedTo % s.IntervalMS
	} else {
		countedTo -= (countedTo - entryMS) % s.IntervalMS
	}
	held := &s.Position
	held.ExtraTicks = s.Tick - held.EntryTick
	held.SkippedTicks = uint64(max(countedTo-entryMS, 0) / s.IntervalMS)
	if countedTo < entryMS { // The next close comes less than an interval after the buy.
		held.ExtraTicks++
	}
	s.RegularMS = max(countedTo, 0)
}
