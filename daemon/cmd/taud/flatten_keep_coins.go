package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// addKeepCoins adds --keep-coins to the command flatten, whose request is r.
func (f *requestFlags) addKeepCoins(c *cobra.Command, r *command.Request) {
	keep := c.Flags().Bool(string(controlcmd.KeepCoins), false, explain.KeepCoinsUsage)
	position := c.Flags().String("position", "", "for kubectl tau: the ID of the position whose coins are kept")
	c.Flag("position").Hidden = true
	sell := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		switch {
		case *keep && f.All: // the usual error for two such flags would suggest flatten --all, which sells
			return errors.New("--keep-coins takes a stop away, so it refuses --all. Name one agent with --agent")
		case *keep:
			return f.keepCoins(c, controlcmd.Position(*position), r.Serial)
		case *position != "":
			return errors.New("--position needs --keep-coins")
		}
		return sell(c, args)
	}
}

// keepCoins asks one agent to end a position without a sale. That is the one in its ledger, unless
// position is set. The ledger is read, because a halted agent on a host has no daemon to ask.
func (f *requestFlags) keepCoins(c *cobra.Command, position controlcmd.Position, serial int64) error {
	agent, err := f.Locate() // A position belongs to one agent.
	if err != nil {
		return err
	}
	if position == "" {
		head, err := replay.Head(agent.LedgerDir)
		if err != nil {
			return fmt.Errorf("%s: nothing was done, because the ledger can't be read: %w", agent.Identity, err)
		}
		held := head.State.Position
		if held.Qty == 0 {
			return cli.CheckError{Err: fmt.Errorf("%s: nothing was done, because there is no position", agent.Identity)}
		}
		position = head.State.PositionID()
		notice := explain.UnitsAt(head.Boot).KeepCoins(held.Qty.String(), held.Cost.String())
		fmt.Fprintf(c.ErrOrStderr(), "%s.\n", notice)
	}
	return f.give(c, command.Request{Control: controlcmd.KeepCoins, Argument: position.Argument(), Serial: serial})
}
