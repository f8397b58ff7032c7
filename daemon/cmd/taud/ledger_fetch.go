package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func fetchCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "fetch URL FOLDER",
		Short: "Copy every record from a ledger's archive to a new folder, and verify the copy",
		Long: "Copy every record from a ledger's archive in an object store to a new folder, and verify the copy.\n" +
			"URL is the url from the archive's Secret, followed by the agent's path, as in\n" +
			"https://HOST/BUCKET/PREFIX/eth/live-ETH-USD.\n" +
			"Set AWS_REGION, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary keys, AWS_SESSION_TOKEN.\n" +
			"The keys need only the rights to list and to read.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			a, err := archive.OpenToRead(credential.Archive{
				URL:             args[0],
				Region:          cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")),
				AccessKeyID:     os.Getenv("AWS_ACCESS_KEY_ID"),
				SecretAccessKey: os.Getenv("AWS_SECRET_ACCESS_KEY"),
				SessionToken:    os.Getenv("AWS_SESSION_TOKEN"),
			})
			if err != nil {
				return err
			}
			defer a.Close()
			dir := args[1]
			if err := os.Mkdir(dir, 0o750); err != nil {
				return fmt.Errorf("FOLDER: expected the name of a new folder: %w", err)
			}
			result, err := a.Fetch(c.Context(), dir)
			switch {
			case errors.Is(err, archive.ErrEmpty):
				err = fmt.Errorf("%w: the URL must end with /NAME/MODE-MARKET, such as /eth/paper-ETH-USD", err)
			case err != nil && os.Getenv("AWS_ACCESS_KEY_ID") == "":
				err = fmt.Errorf("%w (no key was sent, because AWS_ACCESS_KEY_ID is not set)", err)
			}
			if err != nil {
				// Remove the partial download, so that it is not mistaken for the whole ledger.
				return errors.Join(cli.AsCheckFailure(err), os.RemoveAll(dir))
			}
			return printVerified(c.OutOrStdout(), result, false)
		},
	}
}
