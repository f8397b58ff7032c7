package explain

import "github.com/taudaemon/taudaemon/api/verb"

// VerbHelp is the help of a verb, which taud and kubectl tau share. Flag is its own flag, if it has one.
type VerbHelp struct {
	Verb                              verb.Verb
	Short, Long, Flag, Default, Usage string
}

// Verbs are the four verbs: see core/verb.go.
var Verbs = []VerbHelp{
	{
		Verb: verb.Pause, Short: "Buy nothing until resume; stops and the strategy still sell",
		Long: "Buy nothing until resume, even after a restart. Stops and the strategy still sell.",
	},
	{
		Verb: verb.Flatten, Short: "Sell the position now, and buy nothing until resume",
		Long: "Sell the position now, and buy nothing until resume, even after a restart. The daemon keeps ticking.\n" +
			"It succeeds only if nothing is held or open after the next tick. " +
			"Otherwise the daemon keeps trying to sell.",
	},
	{
		Verb: verb.Halt, Short: "Neither buy nor sell until resume; only the exchange stop guards",
		Long: "Stop ticking, even after a restart, until another verb. Open orders are settled. " +
			"The position is KEPT, and only an\n" +
			"exchange stop guards it.",
		Flag: "reason", Default: "ordered by the user", Usage: "the reason, for the ledger and the status; one line",
	},
	{
		Verb:  verb.Resume,
		Short: "End a pause, flatten or halt, and the current quarantine",
		Long: "End a pause, flatten or halt, and the current quarantine. With --incident, only that incident ends, " +
			"never a newer one\n" +
			"that you have not reviewed. It lifts neither the kill switch nor a halt by the operator: " +
			"see docs/recovery.md.",
		Flag:  "incident",
		Usage: "incident IDs, such as m3 or m3,q41 (default: the current ones, except a PositionGone)",
	},
}
