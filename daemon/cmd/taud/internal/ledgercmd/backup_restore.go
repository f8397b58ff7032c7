package ledgercmd

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func backupCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "backup LEDGER FOLDER",
		Short: "Back up a ledger without its signing key, and verify the copy; the daemon can keep running",
		Long: "Back up a ledger without its signing key, and verify the copy; the daemon can keep running.\n" +
			"FOLDER is a new folder, or - for a tar archive on standard output. A tar archive needs no disk\n" +
			"space. With -, only the original is verified, so run taud ledger verify on the unpacked copy.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if args[1] == "-" {
				return cli.AsCheckFailure(ledger.BackupTar(args[0], terminal.Exact(c.OutOrStdout())))
			}
			if err := checkOutput("FOLDER", args[1], args[0]); err != nil {
				return err
			}
			r, err := ledger.Backup(args[0], args[1], progress(c))
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			return printVerified(c.OutOrStdout(), r, asJSON)
		},
	}
	cli.JSONFlag(c, &asJSON)
	return c
}

func restoreCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "restore BACKUP LEDGER",
		Short: "Restore a backup under a new origin and key, with a record that references the old head",
		Long: "Restore a backup. The restored ledger gets a new unique name (its origin), a new signing key,\n" +
			"and a record that says where the backup ended.\n" +
			"If the folder LEDGER exists, it is moved to a new folder beside it, and never deleted.\n" +
			"For an agent in a cluster, follow docs/kubernetes/recovery.md#restore-a-backup-in-a-cluster.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if err := checkOutput("LEDGER", args[1], args[0]); err != nil {
				return err
			}
			if err := state.RefuseRoot(args[1], filepath.Dir(args[1])); err != nil {
				return err
			}
			r, head, old, err := ledger.Replace(args[0], args[1], time.Now().UnixMilli(), progress(c))
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			key, err := ledger.FolderKey(args[1])
			if err != nil {
				return err
			}
			origin, _, _ := strings.Cut(key, "+")
			if asJSON {
				return json.NewEncoder(c.OutOrStdout()).Encode(struct {
					// Restored is what the restored ledger records about the ledger that it was
					// copied from.
					Restored ledger.Restored `json:"restored"`
					Origin   string          `json:"origin"`
					Key      string          `json:"key"`
					Head     ledger.Head     `json:"head"`
					Old      string          `json:"old,omitempty"` // where the previous ledger was moved to
				}{r, origin, key, head, old})
			}
			o := terminal.NewPrinter(c.OutOrStdout())
			o.Linef("restored  %d records of %s, root %s", r.Size, r.Origin, r.Root)
			o.Linef("origin    %s", origin)
			o.Linef("key       %s", key)
			o.Linef("head      %d records, root %s", head.Size, head.Root)
			if old != "" {
				o.Linef("kept      the previous ledger, in %s", old)
			}
			return o.Err()
		},
	}
	cli.JSONFlag(c, &asJSON)
	return c
}
