// Package verb names the commands with which a user stops an agent, resumes it, or sells a part of
// its position. The command line, the annotation, the request file and the ledger all use this
// type. It needs only the standard library, so that the API and the daemon's core can import it.
package verb

// Verb is one of the verbs, or empty for none.
type Verb string

// The verbs. daemon/core/control_commands.go implements their effects.
const (
	// Pause blocks buys.
	Pause Verb = "pause"
	// Flatten sells the position, and blocks buys.
	Flatten Verb = "flatten"
	// Halt stops the ticks, and keeps the position.
	Halt Verb = "halt"
	// Resume ends the other three. It ends a quarantine only if the user names its incident.
	Resume Verb = "resume"
	// Reduce sells a part of one position, and neither begins nor ends a pause, a flatten or a halt.
	// Its argument is a Reduction, and daemon/core/exit_reduce_command.go implements it.
	Reduce Verb = "reduce"
	// KeepCoins is flatten --keep-coins, which ends one position without a sale. Its argument is a
	// Position, and daemon/core/flatten_keep_coins.go implements it. It is no argument of Flatten, because an
	// older daemon ignores that argument in an annotation, and would sell.
	KeepCoins Verb = "keep-coins"
)

// Valid reports whether v is one of the verbs.
func (v Verb) Valid() bool {
	return v == Pause || v == Flatten || v == Halt || v == Resume || v == Reduce || v == KeepCoins
}
