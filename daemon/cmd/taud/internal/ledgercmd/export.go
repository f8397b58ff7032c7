package ledgercmd

import (
	"encoding/json"
	"errors"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func exportCommand() *cobra.Command {
	var asJSON bool
	var last uint64
	c := &cobra.Command{
		Use:   "export LEDGER FOLDER",
		Short: "Copy a ledger up to a record, so that the release which wrote that record can replay it",
		Long: "Copy a ledger up to a record, so that the release which wrote that record can replay it.\n" +
			"FOLDER is a new folder. The whole ledger is verified first, and the daemon can keep running.\n" +
			"The copy is signed with a throwaway key, so its head is what ties it to the ledger. It is not a backup.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if !c.Flags().Changed("last") {
				return errors.New("--last: expected the number of the last record to copy, found none. " +
					"taud replay prints it for each range that it did not replay")
			}
			if err := checkOutput("FOLDER", args[1], args[0]); err != nil {
				return err
			}
			head, err := ledger.CopyPrefix(args[0], args[1], last, progress(c))
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			if asJSON {
				return json.NewEncoder(c.OutOrStdout()).Encode(struct {
					Head ledger.Head `json:"head"`
				}{head})
			}
			p := terminal.NewPrinter(c.OutOrStdout())
			p.Linef("records   %d", head.Size)
			p.Linef("head      %s is the hash of the last record", head.Leaf)
			p.Linef("root      %s is a second hash, of all records, which signatures and proofs refer to", head.Root)
			p.Linef("exported  records 0 to %d, which have the same head and root in the ledger", last)
			return p.Err()
		},
	}
	c.Flags().Uint64Var(&last, "last", 0, "the number of the last record to copy (required)")
	cli.JSONFlag(c, &asJSON)
	return c
}
