package state

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
)

// Stray is a ledger that may have been left behind: by an upgrade, or by an edit of the manifest's
// name, mode or market.
type Stray struct {
	// Text states what was found, and what to do.
	Text string
	// blocks is set if no new ledger may be begun.
	blocks bool
}

// Strays returns the ledgers in the data folder root that are in the old layout, or that may hold a
// position which no daemon guards. It leaves out the ledger in the folder except.
func Strays(root, except string) (all []Stray) {
	for _, dir := range oldLedgers(root, except) {
		all = append(all, Stray{blocks: true, Text: dir + " is a ledger outside any state folder, which no manifest reaches; stop its daemon " +
			"and move it to " + filepath.Join(root, "NAME", "MODE-MARKET", "ledger") + ", or out of the data folder to retire it"})
	}
	agents, _ := List(root) // another user's agents are theirs to watch
	for _, a := range agents {
		if Canonical(a.LedgerDir) == Canonical(except) || a.Running() {
			continue
		}
		if held := a.holding(); held != "" {
			all = append(all, Stray{blocks: a.Mode == agentspec.Live, Text: fmt.Sprintf("%s %s, and no daemon guards it; run a manifest "+
				"with that name, mode and market, or move %s out of the data folder to retire it", a.Identity, held, a.Dir)})
		}
	}
	return all
}

// holding describes what the agent has at risk, or returns "".
func (a *Agent) holding() string {
	head, err := replay.Head(a.LedgerDir)
	switch {
	case err != nil:
		return fmt.Sprintf("may hold a position (%v)", err)
	case head.State.Position.Qty != 0:
		return "holds a position of " + head.State.Position.Qty.String()
	case head.State.Open != nil:
		return "has an open order"
	}
	return ""
}

// oldLedgers returns the ledgers that lie directly in the data folder, as they did before there were
// state folders. A backup has no signing key, and does not count. Nor does the ledger that the
// mission's TOML still uses there.
func oldLedgers(root, except string) (dirs []string) {
	names, _ := folders(root) // a daemon can't start in such a folder either
	inUse := []string{Canonical(except), readRecord(root).LedgerDir}
	for _, name := range names {
		dir := filepath.Join(root, name)
		if ledger.HasSigningKey(dir) && !slices.Contains(inUse, Canonical(dir)) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// CheckStrays returns a warning for each stray ledger besides that of c. It returns an error instead
// if c would begin a new ledger while one of them is in the old layout or has real money at risk. An
// agent that has a ledger always starts, because it may have a position to guard.
func CheckStrays(c *config.Config) (warnings []string, err error) {
	blocked := false
	for _, s := range Strays(c.Paths.DataRoot, c.Paths.LedgerDir) {
		warnings = append(warnings, s.Text)
		blocked = blocked || s.blocks
	}
	if !blocked || mayHoldLedger(c.Paths.LedgerDir) {
		return warnings, nil
	}
	lines := append([]string{fmt.Sprintf("%s: no new ledger is begun while another one may be left behind", Of(c).Identity)}, warnings...)
	for _, dir := range oldLedgers(c.Paths.DataRoot, c.Paths.LedgerDir) {
		if head, err := replay.Head(dir); err == nil && head.Boot != nil && head.Boot.Market == c.Venue.Market() {
			lines = append(lines, dir+" has this agent's mode and market; to continue it, run: "+moveCommand(dir, &c.Paths))
		}
	}
	return nil, errors.New(strings.Join(lines, "\n"))
}

// mayHoldLedger reports whether dir is neither missing nor empty. One that can't be read may have a
// position, so the daemon must start, and keep trying to open it.
func mayHoldLedger(dir string) bool {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return !errors.Is(err, os.ErrNotExist)
	}
	return len(entries) > 0
}

// moveCommand returns the shell command that moves an old ledger into a state folder, with the
// queued commands, the pending flat and the day's buys.
func moveCommand(old string, to *config.Paths) string {
	quoted := func(path string) string { return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'" }
	steps := []string{"mkdir -p " + quoted(to.StateDir), "mv " + quoted(old) + " " + quoted(to.LedgerDir)}
	for _, name := range []string{"commands", "pushed-flat.json", "buys.json"} {
		file := filepath.Join(to.DataRoot, name)
		if _, err := os.Stat(file); err == nil {
			steps = append(steps, "mv "+quoted(file)+" "+quoted(to.StateDir))
		}
	}
	return strings.Join(steps, " && ")
}
