package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/mod/sumdb/note"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/span"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func ledgerCommand() *cobra.Command {
	c := &cobra.Command{Use: "ledger", Short: "Verify, inspect, prove, back up and restore a ledger"}
	c.AddCommand(verifyCommand(), cli.OnLedger(showCommand(), 1, 0),
		cli.OnLedger(rotateKeyCommand(), 1, 0), cli.OnLedger(backupCommand(), 2, 0),
		cli.OnLedger(restoreCommand(), 2, 1))
	// prove's LEDGER must stay required: config/policy/who-may-go-live.yaml forbids --out by
	// counting the arguments.
	c.AddCommand(fetchCommand(), proveCommand(), verifyProofCommand())
	return c
}

// verifyFlags are the flags of taud ledger verify.
type verifyFlags struct {
	agent   cli.AgentFlags
	heads   headFlags
	options ledger.VerifyOptions
	since   string
	asJSON  bool
}

func verifyCommand() *cobra.Command {
	var v verifyFlags
	c := &cobra.Command{
		Use:   "verify LEDGER",
		Short: "Verify every byte, hash and signature of a ledger and print its head",
		RunE:  v.verify,
	}
	f := c.Flags()
	f.Uint64Var(&v.options.Size, "size", 0, "verify only the first N records (0: all)")
	v.heads.addTo(f)
	f.StringVar(&v.options.Key, "key", "",
		"the public key that must have signed the ledger, or a file with it (default: the key of --checkpoint, or "+
			"else the key in the ledger, which detects damage but not a forged ledger)")
	f.StringVar(&v.since, "since", "",
		"skip the ledger's finished files that are older than a time (2026-01-02T15:04:05Z) or an age (24h)")
	jsonFlag(c, &v.asJSON)

	onLedgers := v.agent.OnLedger(c, 1, 0).RunE
	c.Args = func(c *cobra.Command, args []string) error {
		_, folders := v.heads.split(args)
		return cobra.MaximumNArgs(1)(c, folders)
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		files, folders := v.heads.split(args)
		v.heads.files = append(v.heads.files, files...)
		if err := v.read(c); err != nil {
			return err
		}
		if len(folders) == 0 && len(v.options.Saved) > 0 { // A head would fail every agent but its own.
			if _, err := v.agent.Locate(); err != nil {
				return err
			}
		}
		return onLedgers(c, folders)
	}
	return c
}

// read completes the options from the flags.
func (v *verifyFlags) read(c *cobra.Command) (err error) {
	// Reject an empty value, as from an unset shell variable, because it would skip the check.
	for _, name := range []string{"key", "head", "root"} {
		if f := c.Flags().Lookup(name); f.Changed && f.Value.String() == "" {
			return fmt.Errorf("--%s: expected a value, found an empty one", name)
		}
	}
	if v.since != "" {
		at, err := parseSince(v.since, time.Now())
		if err != nil {
			return err
		}
		v.options.SinceMS = at.UnixMilli()
	}
	v.options.Saved, err = v.heads.read(c)
	if err != nil {
		return err
	}
	v.options.Key, err = keyFlag(v.options.Key)
	return err
}

func (v *verifyFlags) verify(c *cobra.Command, args []string) error {
	if err := v.heads.checkOutside(args[0]); err != nil {
		return err
	}
	v.options.Progress = progress(c.ErrOrStderr())
	r, err := ledger.Verify(args[0], v.options)
	if errors.As(err, new(*ledger.SignatureError)) {
		err = fmt.Errorf("%w\nCheck that --key is this agent's current key. A rotation or a restore changes the key, "+
			"but so does a forger", err)
	}
	if err != nil {
		return cli.AsCheckFailure(err)
	}
	return printVerified(c.OutOrStdout(), r, v.asJSON)
}

// parseSince reads a time or an age.
func parseSince(text string, now time.Time) (time.Time, error) {
	if ms, ok := span.Parse(text); ok {
		return now.Add(-time.Duration(ms) * time.Millisecond), nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return time.Time{}, fmt.Errorf("--since: expected a time such as 2026-01-02T15:04:05Z or an age such as "+
			"24h or 7d, found %q", text)
	}
	return at, nil
}

// keyFlag returns a verifier key. The flag holds the key itself, or the name of a file with it. The
// content of any other kind of file is not returned, because errors quote the key.
func keyFlag(text string) (string, error) {
	if _, err := note.NewVerifier(text); text == "" || err == nil {
		return text, nil
	}
	b, err := os.ReadFile(text)
	if err != nil && strings.Contains(text, "+") {
		return "", errors.New("--key: expected a public key as in ledger.pub, found one that is incomplete or mistyped")
	}
	if err != nil {
		return "", err
	}
	key := strings.TrimSpace(string(b))
	if _, err := note.NewVerifier(key); err != nil {
		return "", fmt.Errorf("--key: %s does not contain a verifier key", text)
	}
	return key, nil
}

// progress prints to w at most every two seconds. So it prints nothing for a small ledger.
func progress(w io.Writer) ledger.Progress {
	last := time.Now()
	return func(read, total int64) {
		if now := time.Now(); now.Sub(last) >= 2*time.Second {
			last = now
			fmt.Fprintf(w, "%d of %d MiB\n", read>>20, total>>20)
		}
	}
}

func printVerified(w io.Writer, r ledger.VerifyResult, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(w).Encode(r)
	}
	p := terminal.NewPrinter(w)
	p.Linef("records   %d", r.Head.Size)
	p.Linef("head      %s", r.Head.Leaf)
	p.Linef("root      %s", r.Head.Root)
	if signed := r.Head.Size - r.Unsigned; signed > 0 {
		p.Linef("signed    the first %d records, by %s", signed, r.Key)
	}
	if len(r.Matches) == 0 {
		p.Linef("unsigned  %d records, which no verified signature covers", r.Unsigned)
	} else if newer := r.Head.Size - longestMatch(r.Matches).Size; newer > 0 {
		p.Linef("newer     %d records, which no head of yours covers", newer)
	}
	if r.From > 0 {
		p.Linef("skipped   records 0 to %d, older than --since: only their hashes were used", r.From-1)
	}
	if r.Pruned > 0 {
		p.Linef("pruned    %d records, according to the signed manifest: only their hashes were checked", r.Pruned)
	}
	if t := r.TornTail; t != nil {
		p.Linef("torn tail %d bytes at offset %d of %s: an incomplete record that was never committed",
			t.Bytes, t.Offset, t.Segment)
	}
	p.Linef("verified  every record that was read is intact and chained to the previous one")
	if len(r.Matches) > 0 {
		p.Linef("%s", matchSentence(r.Matches))
	}
	return p.Err()
}

// recordKinds are the values of --kind.
var recordKinds = []string{
	string(ledger.KindBoot), string(ledger.KindTick), string(ledger.KindStep), string(ledger.KindOutcome),
	string(ledger.KindCommand), string(ledger.KindSnapshot), string(ledger.KindShutdown),
}

func showCommand() *cobra.Command {
	var f ledger.ShowFilter
	var kinds []string
	var since, until string
	var follow bool
	c := &cobra.Command{
		Use: "show LEDGER", Short: "Print a ledger's records", Args: cobra.ExactArgs(1),
		Annotations: map[string]string{cli.JSONLines: "true"},
		RunE: func(c *cobra.Command, args []string) error {
			for _, k := range kinds {
				if !slices.Contains(recordKinds, k) {
					return fmt.Errorf("--kind: expected one of %s, found %q", strings.Join(recordKinds, ", "), k)
				}
				f.Kinds = append(f.Kinds, ledger.Kind(k))
			}
			for _, t := range []struct {
				text string
				into *int64
			}{{since, &f.SinceMS}, {until, &f.UntilMS}} {
				if t.text == "" {
					continue
				}
				at, err := parseSince(t.text, time.Now())
				if err != nil {
					return err
				}
				*t.into = at.UnixMilli()
			}
			out := c.OutOrStdout()
			if f.JSON {
				out = terminal.Exact(out)
			}
			if follow {
				return cli.AsCheckFailure(ledger.Follow(c.Context(), out, args[0], f, 200*time.Millisecond))
			}
			if isEmpty(args[0]) {
				return fmt.Errorf("%s is not a ledger: expected records in it, found none", args[0])
			}
			return cli.AsCheckFailure(ledger.Show(out, args[0], f))
		},
	}
	c.Flags().StringSliceVar(&kinds, "kind", nil, "only these kinds: "+strings.Join(recordKinds, ", "))
	c.Flags().Uint64Var(&f.From, "from", 0, "the number of the first record to print")
	c.Flags().Uint64Var(&f.Limit, "limit", 0, "maximum number of records (0: all)")
	c.Flags().Uint64Var(&f.FromTick, "from-tick", 0, "only records of this tick and later")
	c.Flags().Uint64Var(&f.ToTick, "to-tick", 0, "only records of this tick and earlier (0: no limit)")
	c.Flags().StringVar(&since, "since", "", "only records at or after a time (2026-01-02T15:04:05Z) or an age (24h)")
	c.Flags().StringVar(&until, "until", "", "only records up to this time or age")
	c.Flags().BoolVarP(&follow, "follow", "f", false, "follow new records until interrupted")
	c.Flags().BoolVar(&f.JSON, "json", false, "print the raw JSON lines")
	return c
}

// isEmpty reports whether a folder can be read, and has no record.
func isEmpty(dir string) bool {
	for range ledger.Scan(dir, 0) {
		return false
	}
	return true
}
