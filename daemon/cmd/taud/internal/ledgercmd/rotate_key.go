package ledgercmd

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func rotateKeyCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "rotate-key LEDGER",
		Short: "Rotate a ledger's signing key, signing the new key with the old one; the daemon must be stopped",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := state.RefuseRoot(args[0]); err != nil {
				return err
			}
			defer interrupt.Postpone()() // The user must see the new key.
			before, after, err := ledger.RotateKey(args[0])
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			if asJSON {
				return json.NewEncoder(c.OutOrStdout()).Encode(struct {
					Before string `json:"before"`
					Key    string `json:"key"`
				}{before, after})
			}
			o := terminal.NewPrinter(c.OutOrStdout())
			o.Linef("before    %s", before)
			o.Linef("key       %s", after)
			return o.Err()
		},
	}
	cli.JSONFlag(c, &asJSON)
	return c
}
