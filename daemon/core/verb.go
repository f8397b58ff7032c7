package core

import "strconv"

// This file holds the complete rule for the four verbs with which a user stops an agent.
//
//	         buys  sells
//	pause    no    by stops and strategy
//	flatten  no    now, and keeps running
//	halt     no    no; the exchange stop stays
//	resume   yes
//
// Each of the first three replaces the one before, begins a new incident, and latches: it lasts
// across restarts, edits and upgrades, until a resume names that incident.
//
// A daemon also halts itself, if its books may be wrong. Only a resume ends that halt, because only a
// resume confirms the books.

// Latch is what the verbs keep besides State.Selling and State.Halted.
type Latch struct {
	// Paused is true after a pause.
	Paused bool `json:"paused,omitempty"`
	// HaltVerb is true if State.Halted is a user's halt, and not the daemon's own.
	HaltVerb bool `json:"halt_verb,omitempty"`
	// Incidents counts the pauses, flattens and halts.
	Incidents uint64 `json:"incidents,omitzero"`
	// Serial is the highest Command.Serial so far.
	Serial int64 `json:"serial,omitzero"`
}

// Incident returns the ID of the pause, flatten or halt in force, such as "m3", or "".
func (s *State) Incident() string {
	if !s.Latch.Paused && !s.Selling && s.Halted == "" {
		return ""
	}
	return "m" + strconv.FormatUint(s.Latch.Incidents, 10)
}

// applyVerb applies the command's verb, if it has one.
func (s *State) applyVerb(c *Command) {
	s.Latch.Serial = max(s.Latch.Serial, c.Serial)
	switch {
	case c.Release:
		s.Latch.Paused, s.Selling = false, false
		s.Latch.HaltVerb, s.Halted = false, ""
	case c.Pause || c.Sell:
		s.Latch.Incidents++
		s.Latch.Paused, s.Selling = c.Pause, c.Sell
		if s.Latch.HaltVerb {
			s.Latch.HaltVerb, s.Halted = false, ""
		}
	case c.Unrecorded:
		s.haltItself(c.Halt)
	case c.Local && c.Halt != "":
		s.Latch.Incidents++
		if s.Halted == "" || s.Latch.HaltVerb {
			s.Latch.HaltVerb, s.Halted = true, c.Halt
		}
	}
}

// haltItself begins the daemon's own halt.
func (s *State) haltItself(why string) {
	s.Latch.Incidents++
	s.Latch.HaltVerb, s.Halted = false, why
}
