package core

import (
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/api/controlcmd"
)

// This file applies the four control commands with which a user stops and resumes an agent.
//
//	         buys  sells
//	pause    no    by stops and strategy
//	flatten  no    now, and keeps running
//	halt     no    no; the exchange stop stays, or is placed first
//	resume   yes
//
// Each of the first three begins a new incident, and latches: it lasts across restarts, edits and
// upgrades, until a resume names that incident. The table in package controlcmd decides which
// command ends a halt. A pause during a halt is latched too, and one resume ends both.
//
// A daemon pauses itself if the venue has an agent's order that the ledger lacked, and halts itself if
// its position may be wrong. Only a resume ends that halt, because only a resume confirms the books.
//
// A fifth control command sells a part of the position, and stops nothing: see exit_reduce_command.go. A sixth is a
// flatten that sells nothing: see flatten_keep_coins.go.

// Latch is the lasting effect of pause, flatten and halt. A halt's reason is in State.Halted.
type Latch struct {
	// Paused is true after a pause.
	Paused bool `json:"paused,omitempty"`
	// Unrecorded is the ID of the order for which the daemon has paused itself, or "".
	Unrecorded string `json:"unrecorded,omitempty"`
	// ManualSale is true from a sale of reconcile_sale_after_cancel.go until the next resume.
	ManualSale bool `json:"manual_sale,omitempty"`
	// Split is true from a split of reconcile_unlisted_change.go until the next resume.
	Split bool `json:"split,omitempty"`
	// Flattened is true after a flatten.
	Flattened bool `json:"flattened,omitempty"`
	// ManualHalt is true if State.Halted is a user's halt, and not the daemon's own.
	ManualHalt bool `json:"halt_verb,omitempty"`
	// Incidents counts the pauses, flattens and halts.
	Incidents uint64 `json:"incidents,omitzero"`
	// Serial is the highest serial number of any user command so far. It keeps a command from being
	// applied twice.
	Serial int64 `json:"serial,omitzero"`
}

// PausedByUser reports whether a pause is in force that has no reason of its own.
func (l *Latch) PausedByUser() bool {
	return l.Paused && l.Unrecorded == "" && !l.ManualSale && !l.Split
}

// Incident returns the ID of the pause, flatten or halt in force, such as "m3", or "".
func (s *State) Incident() string {
	if !s.Latch.Paused && !s.Latch.Flattened && s.Halted == "" {
		return ""
	}
	return "m" + strconv.FormatUint(s.Latch.Incidents, 10)
}

// Names reports whether the command lists this incident ID. It is false for "".
func (c *Command) Names(incident string) bool {
	return incident != "" && slices.Contains(strings.Split(c.Incidents, ","), incident)
}

// ControlState returns the agent's column in the table of control commands.
func (s *State) ControlState() controlcmd.State {
	switch {
	case s.Halted != "" && s.Latch.ManualHalt:
		return controlcmd.Halted
	case s.Halted != "":
		return controlcmd.HaltedItself
	case s.Latch.Flattened:
		return controlcmd.Flattening
	case s.Latch.Paused:
		return controlcmd.Paused
	}
	return controlcmd.Trading
}

// applyControl applies the control command in c, if there is one.
func (s *State) applyControl(c *Command) {
	s.Latch.Serial = max(s.Latch.Serial, c.Serial)
	transition := s.ControlState().Apply(c.Control, "")
	switch {
	case c.Control == controlcmd.Resume && c.Names(s.Incident()):
		s.Latch.Paused = false
		s.Latch.Unrecorded = ""
		s.UnrecordedLosses.Found = UnrecordedTrades{}
		s.Latch.ManualSale = false
		s.Latch.Split = false
		s.Latch.Flattened = false
		s.endHaltAfter(transition)
	case c.Split:
		s.Latch.Incidents++
		s.Latch.Paused = !s.Latch.Flattened
		s.Latch.Split = true
	case c.Control == controlcmd.Pause || c.Control == controlcmd.Flatten || c.KeepsCoins():
		s.Latch.Incidents++
		s.Latch.Paused = c.Control == controlcmd.Pause
		s.Latch.Flattened = c.Control != controlcmd.Pause
		s.Refusals = Refusals{} // the user may have removed the cause
		s.endHaltAfter(transition)
	case c.Control == controlcmd.Reduce && c.KeepShare > 0:
		s.Strategy.ScaleOut.ask(c.KeepShare)
	case c.Unrecorded && c.Halt == "":
		s.Latch.Incidents++
		s.Latch.Paused = !s.Latch.Flattened
		s.Latch.Unrecorded = c.OrderID
	case c.Unrecorded:
		s.haltItself(c.Halt)
	case c.Control == controlcmd.Halt && c.Halt != "":
		s.Latch.Incidents++
		if transition.To == controlcmd.Halted {
			s.Latch.ManualHalt = true
			s.Halted = c.Halt
		}
	}
}

// endHaltAfter ends the halt if the transition does.
func (s *State) endHaltAfter(t controlcmd.Transition) {
	if t.EndsHalt() {
		s.Latch.ManualHalt = false
		s.Halted = ""
	}
}

// haltItself starts a halt that the daemon decided on, and not the user.
func (s *State) haltItself(why string) {
	s.Latch.Incidents++
	s.Latch.ManualHalt = false
	s.Halted = why
}
