package state

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// This file holds the rule for the folder "ledger" directly in the data folder, where the first release
// kept its only ledger. The agent that it belongs to moves it into its own folder at the start. To every
// other agent it is a [Stray].

// movingSuffix marks such a ledger while it moves. In a pod, its new folder lies inside its old one.
const movingSuffix = ".moving"

// looseLedger is a ledger outside any state folder.
type looseLedger struct {
	dir string
	// boot is its last boot record. It is nil if that can't be read, and err then says why.
	boot *core.Boot
	err  error
}

// findLoose returns the loose ledger in the data folder root, or nil. The ledger in the folder except is not
// loose, nor is one that a TOML file names.
func findLoose(root, except string) *looseLedger {
	for _, name := range []string{"ledger" + movingSuffix, "ledger"} {
		l := &looseLedger{dir: filepath.Join(root, name)}
		if !hasSegments(l.dir) ||
			slices.Contains([]string{Canonical(except), readRecord(root).LedgerDir}, Canonical(l.dir)) {
			continue
		}
		boot, err := ledger.Newest(l.dir, ledger.KindBoot, func(*ledger.Record) bool { return true })
		l.err = err
		if err == nil && boot == nil {
			continue
		}
		if err == nil {
			l.boot, l.err = records.StableBoot(boot)
		}
		return l
	}
	return nil
}

func hasSegments(dir string) bool {
	segments, _ := fs.Glob(os.DirFS(dir), "0*.log*") // The pattern is valid.
	return len(segments) > 0
}

// fits reports whether the ledger has the name, the mode and the market of id. A Live ledger names its market as
// the venue does, which is not always as the manifest does.
func (l *looseLedger) fits(id agentspec.Identity) bool {
	switch {
	case l.boot == nil || l.boot.Name != id.Name:
		return false
	case id.Mode == agentspec.Paper:
		return l.boot.Mode == agentspec.Paper && strings.TrimPrefix(l.boot.Market, "paper ") == string(id.Market)
	}
	pair := " " + strings.ReplaceAll(string(id.Market), "/", "")
	return strings.Contains(l.boot.Market, " testnet ") == (id.Mode == agentspec.Testnet) &&
		strings.HasSuffix(l.boot.Market, pair)
}

// isNextOf reports whether the agent would continue this ledger, because it is its own and it has no other.
func (l *looseLedger) isNextOf(c *config.Config) bool {
	return l.boot != nil && l.boot.Name == Of(c).Name && l.boot.Market == c.Venue.Market() &&
		!mayHoldLedger(c.Paths.LedgerDir)
}

// LedgerOf returns the folder of the ledger that a start with that configuration continues.
func LedgerOf(c *config.Config) string {
	if l := findLoose(c.Paths.DataRoot, c.Paths.LedgerDir); l != nil && l.isNextOf(c) {
		return l.dir
	}
	return c.Paths.LedgerDir
}

// LooseLedger returns a Stray for a loose ledger that the agent would not continue, or nil. It is reported
// even if it holds nothing, because its history would otherwise go missing without a word.
func LooseLedger(c *config.Config, starting ...agentspec.Identity) *Stray {
	// The first release took this variable on a host too.
	if dir := os.Getenv(agentspec.EnvLedgerDir); dir != "" && hasSegments(dir) &&
		Canonical(dir) != Canonical(c.Paths.LedgerDir) {
		return &Stray{blocks: true, Text: fmt.Sprintf("%s names the ledger in %s, but applies only in a pod; to "+
			"continue that ledger, move it to %s, and otherwise unset the variable",
			agentspec.EnvLedgerDir, dir, c.Paths.LedgerDir)}
	}
	l := findLoose(c.Paths.DataRoot, c.Paths.LedgerDir)
	if l == nil || l.isNextOf(c) {
		return nil
	}
	if l.boot == nil {
		return &Stray{blocks: true, Text: fmt.Sprintf("%s has a ledger that may hold a position, and that can't be "+
			"read (%v); restore it from a backup, or move it out of the data folder to retire it", l.dir, l.err)}
	}
	held := (&Agent{LedgerDir: l.dir}).Holding()
	// Another agent of this process takes it over, or reports it.
	ofSibling := l.boot.Name != Of(c).Name &&
		slices.ContainsFunc(starting, func(id agentspec.Identity) bool { return id.Name == l.boot.Name })
	if ofSibling {
		return nil
	}
	return &Stray{
		blocks: held != "" && l.boot.Mode != agentspec.Paper && !ledger.Locked(l.dir),
		Text: fmt.Sprintf("%s has an earlier ledger of the agent %s (%s), which %s and which this start does not "+
			"continue; move it to the folder \"ledger\" of an empty data folder, and to continue it, run a manifest "+
			"with that name, venue and market there",
			l.dir, l.boot.Name, cmp.Or(l.boot.Market, agentspec.Paper), cmp.Or(held, "holds no position")),
	}
}

// MoveLooseLedger moves the agent's loose ledger to its own folder, and returns where it was. It returns "" if
// there is none to move. After an error, the agent must not start, because it would begin a new ledger.
func MoveLooseLedger(c *config.Config) (from string, err error) {
	to := c.Paths.LedgerDir
	l := findLoose(c.Paths.DataRoot, to)
	if l == nil || !l.isNextOf(c) {
		return "", nil
	}
	if ledger.Locked(l.dir) {
		return "", fmt.Errorf("%s is already running with the ledger in %s; stop that daemon first",
			Of(c).Identity, l.dir)
	}
	if err := moveLedger(l.dir, to); err != nil {
		return "", fmt.Errorf("the agent's ledger is in %s, and must be in %s; move its files there, because "+
			"the daemon could not: %w", l.dir, to, err)
	}
	return l.dir, nil
}

// moveLedger moves a folder by two renames. After a crash between them, findLoose finds it again.
func moveLedger(from, to string) error {
	if err := os.Remove(to); err != nil && !errors.Is(err, fs.ErrNotExist) { // It is empty.
		return err
	}
	if info, err := os.Lstat(from); err != nil || !info.IsDir() {
		return cmp.Or(err, errors.New("it is a link"))
	}
	inner, err := folders(from)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(inner, func(name string) bool { return hasSegments(filepath.Join(from, name)) }) {
		return errors.New("it has other ledgers inside")
	}
	moving := strings.TrimSuffix(from, movingSuffix) + movingSuffix
	if from != moving {
		if err := os.Rename(from, moving); err != nil {
			return err
		}
	}
	parent := filepath.Dir(to)
	if err := os.MkdirAll(parent, 0o750); err != nil {
		return err
	}
	// The new parents must be durable before the ledger is in them.
	root := filepath.Dir(from)
	if err := errors.Join(durable.SyncFolder(filepath.Dir(parent)), durable.SyncFolder(root)); err != nil {
		return err
	}
	if err := os.Rename(moving, to); err != nil {
		return err
	}
	return errors.Join(durable.SyncFolder(parent), durable.SyncFolder(root))
}
