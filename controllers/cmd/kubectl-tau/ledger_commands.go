package main

import (
	"archive/tar"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func ledgerCommand(p *plugin) *cobra.Command {
	c := &cobra.Command{Use: "ledger", Short: "Back up, verify and inspect an agent's ledger"}
	prove := &cobra.Command{
		Use:               "prove NAME SEQ",
		Short:             "Write a proof that record number SEQ is in the ledger, for use offline",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			return p.onLedger(c, args[0], []string{"prove"}, args[1:])
		},
	}
	backup := &cobra.Command{
		Use:               "backup NAME FOLDER",
		Short:             "Copy the ledger to a new local folder and verify the copy",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			found, err := p.backup(c, args[0], filepath.Clean(args[1]))
			if err != nil {
				return err
			}
			return p.printVerified(c.OutOrStdout(), found)
		},
	}
	verify := &cobra.Command{
		Use: "verify NAME", Short: "Download the ledger and verify that no record known to the operator has changed",
		Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			dir, err := os.MkdirTemp("", "kubectl-tau")
			if err != nil {
				return err
			}
			defer interrupt.Remove(dir)()
			found, err := p.check(c, args[0], filepath.Join(dir, "ledger"))
			if err := errors.Join(err, os.RemoveAll(dir)); err != nil {
				return err
			}
			return p.printVerified(c.OutOrStdout(), found)
		},
	}
	p.outputFlag(verify, backup)
	c.AddCommand(verify, showCommand(p), prove, backup, restoreCommand())
	return c
}

// restoreCommand only points to the procedure. Without this command, the plugin would take restore
// for a misspelling of restart.
func restoreCommand() *cobra.Command {
	refuse := func(*cobra.Command, []string) error {
		return errors.New("nothing was restored, because a restore takes several steps in a cluster. " +
			"Follow docs/kubernetes/recovery.md#restore-a-backup-in-a-cluster")
	}
	// Arguments are checked before the plugin connects, so the answer needs no cluster.
	return &cobra.Command{
		Use:   "restore",
		Short: "Say where to find the steps that restore a backup",
		Args:  refuse,
		RunE:  refuse,
	}
}

// ledgerPath returns the folder of the agent's ledger in its pod.
func (p *plugin) ledgerPath(ctx context.Context, name string) (string, error) {
	pod, err := p.pod(ctx, name)
	if err != nil {
		return "", err
	}
	return path.Join(desired.LedgerDir, pod.Annotations[desired.AnnotationLedger]), nil
}

// onLedger runs a command of `taud ledger` in the pod.
func (p *plugin) onLedger(c *cobra.Command, name string, command, args []string) error {
	dir, err := p.ledgerPath(c.Context(), name)
	if err != nil {
		return err
	}
	return p.taud(c, name, append(append([]string{"ledger"}, append(command, dir)...), args...)...)
}

// verified is what `taud ledger verify --json` prints, and what the plugin adds to it.
type verified struct {
	ledger.VerifyResult
	Name string `json:"name"`
	// Witnessed is the number of records that the operator witnessed.
	Witnessed uint64 `json:"witnessed"`
}

func (p *plugin) printVerified(out io.Writer, v *verified) error {
	if p.output.structured() {
		return p.output.write(out, v)
	}
	_, err := fmt.Fprintf(out, "%s: %d records verified. The first %d, which the operator already knew of, "+
		"are unchanged.\n", v.Name, v.Head.Size, v.Witnessed)
	return err
}

// backup copies the ledger, and renames the copy to folder once it is verified. A complete copy
// that fails verification is evidence, so it is kept under its temporary name.
func (p *plugin) backup(c *cobra.Command, name, folder string) (*verified, error) {
	if _, err := os.Lstat(folder); err == nil {
		return nil, fmt.Errorf("FOLDER %s already exists; choose a new name", folder)
	}
	if _, err := os.Stat(filepath.Dir(folder)); err != nil {
		return nil, err // A later error would name the temporary folder, which the user never typed.
	}
	temporary := folder + ".unverified-" + rand.Text()[:8]
	defer interrupt.Remove(temporary)()
	found, err := p.check(c, name, temporary)
	if err == nil {
		return found, os.Rename(temporary, folder)
	}
	if _, missing := os.Lstat(temporary); missing == nil {
		err = fmt.Errorf("%w; the copy is kept in %s", err, temporary)
	}
	return nil, err
}

// check copies the ledger into a new folder and verifies it locally, against the key and head in
// the agent's status. That detects a daemon that misreports its own ledger.
func (p *plugin) check(c *cobra.Command, name, folder string) (*verified, error) {
	td, err := p.agent(c.Context(), name)
	if err != nil {
		return nil, err
	}
	witnessed := td.Status.Ledger
	if witnessed == nil || witnessed.Key == "" {
		return nil, fmt.Errorf("%s: the operator knows of no ledger yet; see kubectl tau status %s", name, name)
	}
	known := ledger.SavedHead{
		Name: "the head in the status of " + name, Origin: witnessed.Origin, Size: uint64(witnessed.Size),
	}
	known.Leaf, err = ledger.ParseHash(witnessed.Head)
	if err != nil {
		return nil, fmt.Errorf("status.ledger.head: %w", err)
	}
	known.Root, err = ledger.ParseHash(witnessed.Root)
	if err != nil {
		return nil, fmt.Errorf("status.ledger.root: %w", err)
	}
	terminal.Doing(c.Context(), "downloading the ledger")
	if err := p.download(c.Context(), name, folder, c.ErrOrStderr()); err != nil {
		return nil, err
	}
	found, err := ledger.Verify(folder, ledger.VerifyOptions{
		Saved: []ledger.SavedHead{known}, Key: witnessed.Key,
		Progress: func(done, total int64) { terminal.Progress(c.Context(), done, total, "verified") },
	})
	if err != nil {
		return nil, err
	}
	return &verified{VerifyResult: found, Name: name, Witnessed: known.Size}, nil
}

// download copies the ledger from the pod into a new folder. It leaves no partial copy.
func (p *plugin) download(ctx context.Context, name, folder string, warn io.Writer) error {
	dir, err := p.ledgerPath(ctx, name)
	if err != nil {
		return err
	}
	if err := os.Mkdir(folder, 0o750); err != nil {
		return err
	}
	reader, writer := io.Pipe()
	go func() { _ = writer.CloseWithError(p.run(ctx, name, writer, warn, "ledger", "backup", dir, "-")) }()
	if err = unpack(reader, folder); err == nil {
		_, err = io.Copy(io.Discard, io.LimitReader(reader, 1<<20)) // waits for the sender's exit code
	}
	_ = reader.CloseWithError(err) // stops the sender
	if err != nil {
		return errors.Join(err, os.RemoveAll(folder))
	}
	return nil
}

// maxArchive bounds what unpack writes, in bytes. Each file counts as at least leastFile, which
// bounds their number too.
const (
	maxArchive = 16 << 30
	leastFile  = 16 << 10
)

// unpack extracts a tar archive into a folder. The archive comes from the daemon, which may be
// compromised, so names with a path and entries other than regular files are rejected.
func unpack(archive io.Reader, folder string) error {
	files := tar.NewReader(archive)
	for room := int64(maxArchive); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if header.Typeflag != tar.TypeReg || header.Name != filepath.Base(header.Name) || header.Name == ".." {
			return fmt.Errorf("expected an archive of regular files only, found %q of type %q",
				header.Name, header.Typeflag)
		}
		if room -= max(header.Size, leastFile); room < 0 {
			return fmt.Errorf("expected an archive of at most %d GiB, found more at %q; "+
				"run taud ledger backup on the volume instead", maxArchive>>30, header.Name)
		}
		f, err := os.OpenFile(filepath.Join(folder, header.Name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
		if err != nil {
			return err
		}
		if _, err := io.Copy(f, files); err != nil {
			return errors.Join(err, f.Close())
		}
		if err := f.Close(); err != nil {
			return err
		}
	}
}
