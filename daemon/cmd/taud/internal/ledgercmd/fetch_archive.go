package ledgercmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func fetchCommand() *cobra.Command {
	var audit, asJSON bool
	c := &cobra.Command{
		Use:   "fetch URL FOLDER",
		Short: "Copy every record from a ledger's archive to a new folder, and verify the copy",
		Long: "Copy every record from a ledger's archive in an object store to a new folder, and verify the copy.\n" +
			"URL is the url from the archive's Secret, followed by the agent's path, as in\n" +
			"https://HOST/BUCKET/PREFIX/eth/live-ETH-USD.\n" +
			"Set AWS_REGION, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary keys, AWS_SESSION_TOKEN.\n" +
			"The keys need only the rights to list and to read.\n" +
			"With --audit they need GetBucketVersioning, ListBucketVersions and GetObjectVersion.\n" +
			"The exit code is 1 for a broken history, and 2 for a check that could not be completed.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			if audit {
				return lastLineOf(auditArchive(c, args[0], args[1], asJSON))
			}
			if asJSON {
				return errors.New("--json needs --audit")
			}
			return fetchArchive(c, args[0], args[1])
		},
	}
	c.Flags().BoolVar(&audit, "audit", false,
		"also check in a versioned bucket that no record was replaced or deleted, show when the records arrived, "+
			"replay them, and print a statement")
	cli.JSONFlag(c, &asJSON)
	return c
}

func fetchArchive(c *cobra.Command, url, dir string) error {
	var fetched archive.Fetched
	err := downloadArchive(url, dir, func(a *archive.Archive) (err error) {
		fetched, err = a.Fetch(c.Context(), dir, objectProgress(c.ErrOrStderr()))
		return err
	})
	if err != nil {
		return err
	}
	printObjects(terminal.NewPrinter(c.OutOrStdout()), &fetched)
	return printVerified(c.OutOrStdout(), fetched.VerifyResult, false)
}

// downloadArchive creates the folder dir, and calls fill with the archive at url. If fill fails,
// the folder is removed, so that a partial download is not mistaken for the whole ledger.
func downloadArchive(url, dir string, fill func(*archive.Archive) error) error {
	a, err := archive.OpenToRead(archive.FromEnvironment(url))
	if err != nil {
		return err
	}
	defer a.Close()
	if err := os.Mkdir(dir, 0o750); err != nil {
		return fmt.Errorf("FOLDER: expected the name of a new folder: %w", err)
	}
	defer interrupt.Remove(dir)()
	err = fill(a)
	switch {
	case err == nil:
		return nil
	case errors.As(err, new(*archive.BrokenError)):
		err = cli.CheckError{Err: err}
	case errors.Is(err, archive.ErrEmpty):
		err = fmt.Errorf("%w: the URL must end with /NAME/MODE-MARKET, such as /eth/paper-ETH-USD", err)
	case strings.HasPrefix(url, "s3://") && os.Getenv("AWS_ACCESS_KEY_ID") != "":
		err = fmt.Errorf("%w (s3:// means Amazon S3; for another store, write https://HOST/BUCKET/...)", err)
	case os.Getenv("AWS_ACCESS_KEY_ID") == "":
		err = fmt.Errorf("%w (no key was sent, because AWS_ACCESS_KEY_ID is not set)", err)
	}
	return errors.Join(err, os.RemoveAll(dir))
}

// objectProgress prints to w at most every two seconds.
func objectProgress(w io.Writer) archive.Progress {
	last := time.Now()
	return func(done, total int) {
		if time.Since(last) < 2*time.Second {
			return
		}
		last = time.Now()
		if total == 0 {
			fmt.Fprintf(w, "%d objects listed\n", done)
		} else {
			fmt.Fprintf(w, "%d of %d objects\n", done, total)
		}
	}
}

func printObjects(p *terminal.Printer, f *archive.Fetched) {
	p.Linef("objects   %d, and the ledger has the head that each of them states", f.Checked)
	if f.Unchecked > 0 {
		p.Linef("unchecked the heads of %d more objects, because the copy lacks their records", f.Unchecked)
	}
}
