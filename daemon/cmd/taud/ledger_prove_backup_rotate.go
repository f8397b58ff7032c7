package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func proveCommand() *cobra.Command {
	var out string
	c := &cobra.Command{
		Use: "prove LEDGER SEQ", Args: cobra.ExactArgs(2),
		Short: "Write a proof (C2SP tlog-proof) that record number SEQ is in the ledger",
		RunE: func(c *cobra.Command, args []string) error {
			seq, err := strconv.ParseUint(args[1], 10, 53)
			if err != nil {
				return fmt.Errorf("SEQ: expected a sequence number, found %q", args[1])
			}
			p, err := ledger.Prove(args[0], seq)
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			if out == "" {
				_, err = c.OutOrStdout().Write(p.Marshal())
				return err
			}
			return os.WriteFile(out, p.Marshal(), 0o600)
		},
	}
	c.Flags().StringVar(&out, "out", "", "the file to write (default: standard output)")
	return c
}

func verifyProofCommand() *cobra.Command {
	var key string
	var asJSON bool
	c := &cobra.Command{
		Use:   "verify-proof FILE --key KEY",
		Short: "Verify a proof from taud ledger prove offline, with the ledger's public key",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if key == "" {
				return errors.New("--key is required: " +
					"the ledger's verifier key (from its ledger.pub or the TauDaemon's status), or a file with it")
			}
			known, err := keyFlag(key)
			if err != nil {
				return err
			}
			text, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			p, err := ledger.ParseProof(text)
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			r, checkpoint, err := p.Verify(known)
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			if asJSON {
				return json.NewEncoder(c.OutOrStdout()).Encode(struct {
					Checkpoint ledger.Checkpoint `json:"checkpoint"`
					Seq        uint64            `json:"seq"`
					Leaf       ledger.Hash       `json:"leaf"`
					Record     json.RawMessage   `json:"record"`
				}{checkpoint, r.Seq, r.Leaf, r.Line})
			}
			o := terminal.NewPrinter(c.OutOrStdout())
			o.Linef("proven    record %d is in %s, of which %d records are signed",
				r.Seq, checkpoint.Origin, checkpoint.Size)
			o.Linef("kind      %s", r.Kind)
			o.Linef("time      %s", time.UnixMilli(r.UnixMilli).UTC().Format("2006-01-02T15:04:05.000Z"))
			o.Linef("epoch     %d", r.Epoch)
			o.Linef("leaf      %s", r.Leaf)
			o.Linef("body      %s", r.Body())
			return o.Err()
		},
	}
	c.Flags().StringVar(&key, "key", "", "the ledger's public key, or a file with it")
	jsonFlag(c, &asJSON)
	return c
}

func jsonFlag(c *cobra.Command, into *bool) { c.Flags().BoolVar(into, "json", false, "print JSON") }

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
			r, err := ledger.Backup(args[0], args[1], progress(c.ErrOrStderr()))
			if err != nil {
				return cli.AsCheckFailure(err)
			}
			return printVerified(c.OutOrStdout(), r, asJSON)
		},
	}
	jsonFlag(c, &asJSON)
	return c
}

func restoreCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "restore BACKUP LEDGER",
		Short: "Restore a backup under a new origin and key, with a record that references the old head",
		Long: "Restore a backup. The restored ledger gets a new unique name (its origin), a new signing key,\n" +
			"and a record that says where the backup ended.\n" +
			"If the folder LEDGER exists, it is moved to a new folder beside it, and never deleted.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			r, head, old, err := ledger.Replace(args[0], args[1], time.Now().UnixMilli(), progress(c.ErrOrStderr()))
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
	jsonFlag(c, &asJSON)
	return c
}

func rotateKeyCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "rotate-key LEDGER",
		Short: "Rotate a ledger's signing key, signing the new key with the old one; the daemon must be stopped",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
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
	jsonFlag(c, &asJSON)
	return c
}
