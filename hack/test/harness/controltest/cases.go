package controltest

import "github.com/taudaemon/taudaemon/api/controlcmd"

// Case is one command for an agent that holds a position.
type Case struct {
	Command controlcmd.Name
	// Several is true if the command goes to several agents.
	Several  bool
	From, To controlcmd.State
	// Response is a part of the daemon's response.
	Response string
}

const (
	trading      = controlcmd.Trading
	paused       = controlcmd.Paused
	flattening   = controlcmd.Flattening
	halted       = controlcmd.Halted
	haltedItself = controlcmd.HaltedItself
)

// Cases has each command in each state that the ledger records.
var Cases = []Case{
	{controlcmd.Pause, false, trading, paused, "paused with"},
	{controlcmd.Pause, false, paused, paused, "paused with"},
	{controlcmd.Pause, false, flattening, paused, "paused with"},
	{controlcmd.Pause, false, halted, halted, "one resume ends both the halt and the pause"},
	{controlcmd.Pause, false, haltedItself, haltedItself, "stays halted"},
	{controlcmd.Pause, true, halted, halted, "stays halted"},

	{controlcmd.Flatten, false, trading, flattening, "closed its position"},
	{controlcmd.Flatten, false, paused, flattening, "closed its position"},
	{controlcmd.Flatten, false, flattening, flattening, "is bought until you resume"},
	{controlcmd.Flatten, false, halted, flattening, "the halt has ended"},
	{controlcmd.Flatten, false, haltedItself, haltedItself, "A halted daemon sells nothing"},

	{controlcmd.Flatten, true, trading, flattening, "closed its position"},
	{controlcmd.Flatten, true, paused, flattening, "closed its position"},
	{controlcmd.Flatten, true, flattening, flattening, "is bought until you resume"},
	{controlcmd.Flatten, true, halted, halted, "To end the halt and sell, flatten this agent alone"},
	{controlcmd.Flatten, true, haltedItself, haltedItself, "skipped, because it is halted"},

	{controlcmd.KeepCoins, false, trading, flattening, "wrote off"},
	{controlcmd.KeepCoins, false, paused, flattening, "wrote off"},
	{controlcmd.KeepCoins, false, flattening, flattening, "wrote off"},
	{controlcmd.KeepCoins, false, halted, flattening, "the halt has ended; wrote off"},
	{controlcmd.KeepCoins, false, haltedItself, haltedItself, "wrote off"},

	{controlcmd.Reduce, false, trading, trading, "sold "},
	{controlcmd.Reduce, false, paused, paused, "sold "},
	{controlcmd.Reduce, false, flattening, flattening, "no part is sold"},
	{controlcmd.Reduce, false, halted, halted, "the agent is halted"},
	{controlcmd.Reduce, false, haltedItself, haltedItself, "the agent is halted"},

	{controlcmd.Halt, false, trading, halted, "stays halted"},
	{controlcmd.Halt, false, paused, halted, "stays halted"},
	{controlcmd.Halt, false, flattening, halted, "stays halted"},
	{controlcmd.Halt, false, halted, halted, "stays halted"},
	{controlcmd.Halt, false, haltedItself, haltedItself, "stays halted"},

	{controlcmd.Resume, false, trading, trading, "nothing to resume"},
	{controlcmd.Resume, false, paused, trading, "the pause has ended"},
	{controlcmd.Resume, false, flattening, trading, "the pause has ended"},
	{controlcmd.Resume, false, halted, trading, "the halt has ended"},
	{controlcmd.Resume, false, haltedItself, trading, "the halt has ended"},
}
