package controlcmd

// State is what the control commands have made of an agent. A quarantine is no such state.
type State int

// The states, which are the columns of the table in this file.
const (
	// Trading means that no control command is in force.
	Trading State = iota
	// Paused means that the agent buys nothing. Its stops and its strategy still sell.
	Paused
	// Flattening means that the agent sells its position, and buys nothing.
	Flattening
	// Halted means that a user has halted the agent, so that it neither buys nor sells.
	Halted
	// HaltedItself means that the daemon has recorded a halt, because its position may be wrong.
	// Only a resume ends that halt, because only a resume confirms the books.
	HaltedItself
	// Faulted means that a fault or the Kubernetes operator has halted the daemon. It can't record
	// a command, so every command waits until that halt has ended.
	Faulted
)

// IsHalted reports whether an agent in this state neither buys nor sells.
func (s State) IsHalted() bool { return s >= Halted }

// UnlessHalted is the argument of a flatten that goes to several agents. Its sender has not looked
// at each agent, so it must not overrule the user who has halted one.
const UnlessHalted = "unless-halted"

// flattenSeveral is the row of a flatten with the argument UnlessHalted.
const flattenSeveral Name = Flatten + " " + UnlessHalted

// refused is the cell of a command that has no effect in a state.
const refused State = -1

// transitions has the state after each command, for each state before it. The daemon and all of
// its clients use this one table, through [State.Apply].
//
// The kill switch, a deletion and the end of the trading hours act at a tick. A halted agent has
// no ticks, so they never end a halt, and they take effect when it has ended.
var transitions = map[Name][Faulted + 1]State{
	// Before:       Trading, Paused, Flattening, Halted, HaltedItself, Faulted
	Pause:          {Paused, Paused, Paused, Halted, HaltedItself, Faulted},
	Flatten:        {Flattening, Flattening, Flattening, Flattening, HaltedItself, Faulted},
	flattenSeveral: {Flattening, Flattening, Flattening, refused, refused, Faulted},
	KeepCoins:      {Flattening, Flattening, Flattening, Flattening, HaltedItself, Faulted},
	Reduce:         {Trading, Paused, refused, refused, refused, Faulted},
	Halt:           {Halted, Halted, Halted, Halted, HaltedItself, Faulted},
	Resume:         {Trading, Trading, Trading, Trading, Trading, Faulted},
}

// Transition is what a control command does to an agent.
type Transition struct {
	From, To State
	// Refused is true if the command has no effect, now or later.
	Refused bool
}

// EndsHalt reports whether a halted agent runs again after the command.
func (t Transition) EndsHalt() bool { return t.From.IsHalted() && !t.To.IsHalted() }

// Apply returns what the command n with its argument does in this state. It assumes that a resume
// names the current incident, and that a reduce or a keep-coins names the current position. An
// unknown command is refused.
func (s State) Apply(n Name, argument string) Transition {
	if n == Flatten && argument == UnlessHalted {
		n = flattenSeveral
	}
	row, known := transitions[n]
	if !known || row[s] == refused {
		return Transition{From: s, To: s, Refused: true}
	}
	return Transition{From: s, To: row[s]}
}
