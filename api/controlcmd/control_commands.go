package controlcmd

// Name is the name of a control command, or empty for none.
type Name string

// The control commands. transitions.go has their effect in each state.
const (
	// Pause blocks buys.
	Pause Name = "pause"
	// Flatten sells the position, and blocks buys.
	Flatten Name = "flatten"
	// Halt stops the ticks, and keeps the position.
	Halt Name = "halt"
	// Resume ends the other three. It ends a quarantine only if the user names its incident.
	Resume Name = "resume"
	// Reduce sells a part of one position, and neither begins nor ends a pause, a flatten or a halt.
	// Its argument is a Reduction, and daemon/core/exit_reduce_command.go implements it.
	Reduce Name = "reduce"
	// KeepCoins is flatten --keep-coins, which ends one position without a sale. Its argument is a
	// Position, and daemon/core/flatten_keep_coins.go implements it. It is no argument of Flatten, because a
	// mistyped argument of Flatten in an annotation is ignored, and the daemon would sell.
	KeepCoins Name = "keep-coins"
)

// Valid reports whether n is one of the control commands.
func (n Name) Valid() bool {
	return n == Pause || n == Flatten || n == Halt || n == Resume || n == Reduce || n == KeepCoins
}
