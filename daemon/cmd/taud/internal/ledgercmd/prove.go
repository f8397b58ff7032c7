package ledgercmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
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
			if err := checkOutput("--out", out, args[0]); err != nil {
				return err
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
			text, err := usertext.ReadFile(args[0], maxProofBytes)
			if err != nil {
				return err
			}
			p, err := ledger.ParseProof(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))) // It may come by mail.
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
	cli.JSONFlag(c, &asJSON)
	return c
}
