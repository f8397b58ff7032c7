package explain

import (
	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
)

// ControlHelp is the help of a control command, which taud and kubectl tau share. Flag is its own flag, if it has one.
type ControlHelp struct {
	Control                           controlcmd.Name
	Short, Long, Flag, Default, Usage string
}

// ControlCommands are the four control commands that stop and resume an agent: see core/control_commands.go.
var ControlCommands = []ControlHelp{
	{
		Control: controlcmd.Pause, Short: "Buy nothing until resume; stops and the strategy still sell",
		Long: "Buy nothing until resume, even after a restart. Stops and the strategy still sell.\n" +
			"A halted agent stays halted, and one resume then ends both the halt and the pause.",
	},
	{
		Control: controlcmd.Flatten, Short: "Sell the position now, and buy nothing until resume",
		Long: "Sell the position now, and buy nothing until resume, even after a restart.\n" +
			"The command fails if coins or an open order remain after the next tick.\n" +
			"The daemon then keeps trying to sell.\n\n" +
			"A flatten of one agent ends a user's halt. A flatten of several agents skips each halted one.\n\n" +
			"With --keep-coins, nothing is sold. The agent cancels its stop order, and writes the position off at\n" +
			"the current bid, but never at a profit. A loss counts against the loss limits. Use it to keep the\n" +
			"coins, or after you have sold them manually. It applies only to the position that is held now.",
	},
	{
		Control: controlcmd.Halt,
		Short:   "Neither buy nor sell until resume; only a stop order at the exchange can sell",
		Long: "Neither buy nor sell, even after a restart, until you resume, or flatten this agent alone.\n" +
			"Orders that are already under way are settled. The position is KEPT, and the daemon no longer\n" +
			"checks its stops. Only a stop order at the exchange, if there is one, can still sell it.",
		Flag: "reason", Default: controlcmd.NoReason,
		Usage: "the reason, for the ledger and the status; one line",
	},
	{
		Control: controlcmd.Resume,
		Short:   "End a pause, flatten or halt, or with --incident a quarantine",
		Long: "Let the agent trade again after the command pause, flatten or halt.\n" +
			"After a pause for orders that the ledger lacks, their loss then counts against the loss limits.\n" +
			"To end a quarantine, pass --incident with the ID that the status shows.\n" +
			"This command does not lift a RiskPolicy's kill switch, or a halt that the Kubernetes operator\n" +
			"has ordered: see docs/kubernetes/recovery.md.",
		Flag:  "incident",
		Usage: "incident IDs, such as q41 or m3,q41 (default: the current pause, flatten or halt)",
	},
}

// Release describes the effect of resume on a quarantine that has this reason.
func Release(reason core.AnomalyCode) string {
	if reason == core.PositionGone {
		return "ends it, and writes off any coins still missing"
	}
	return "ends it"
}

// Reduce is the help of the control command that sells a part: see core/exit_reduce_command.go.
var Reduce = ControlHelp{
	Control: controlcmd.Reduce, Short: "Sell a part of the position now, and go on trading",
	Long: "Sell a part of the position now. --keep is the share of the bought quantity that stays: " +
		"if the agent bought 4 ETH,\n" +
		"--keep 75% sells 1 ETH. Repeating the command sells nothing more, " +
		"and it never applies to a later position.\n" +
		"The agent is not paused, and its stops guard the rest.",
	Flag: "keep", Usage: "how much of the bought quantity to keep, from 1% to 99%",
}

// NewBudgetUsage is the help of the flag --new-budget of resume: see core/loss_unrecorded_trades.go.
const NewBudgetUsage = "don't count the loss of the trades that the ledger lacks against the loss limits"

// KeepCoinsUsage is the help of the flag --keep-coins of flatten: see core/flatten_keep_coins.go.
const KeepCoinsUsage = "sell nothing; cancel the stop order, and leave the position's coins to you"

// KeepCoins tells the user what flatten --keep-coins is about to do. quantity and cost are those of the
// position, as decimals.
func (u Units) KeepCoins(quantity, cost string) string {
	return "This cancels the agent's stop order, and leaves " + u.Quantity(quantity) + " to you without a sale. " +
		"If the coins are worth less than their cost of " + u.Money(cost) + ", the difference counts against " +
		"the loss limits. A gain does not count"
}
