package state

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
)

// Stray is a ledger that may have been left behind: by an edit of the manifest's name, mode or
// market.
type Stray struct {
	// Text states what was found, and what to do.
	Text string
	// blocks is set for a Live ledger. No new ledger may be created while it is unguarded.
	blocks bool
}

// Strays returns the ledgers in the data folder root that may hold a position which no daemon
// guards. It leaves out the ledger in the folder except, and the agents that are starting. Paper
// is left out too, because it endangers nothing.
func Strays(root, except string, starting ...agentspec.Identity) (all []Stray) {
	// Unreadable folders are ignored: they belong to another user, who must watch those agents.
	agents, _ := listOnly(root, func(id agentspec.Identity) bool {
		return id.Mode != agentspec.Paper && !slices.Contains(starting, id)
	})
	var manifests manifest.Cache
	for _, a := range agents {
		if Canonical(a.LedgerDir) == Canonical(except) || a.Running() {
			continue
		}
		if held := a.Holding(); held != "" {
			all = append(all, Stray{
				blocks: a.Mode == agentspec.Live,
				Text:   fmt.Sprintf("%s %s, and no daemon guards it; %s", a.Identity, held, a.strayAdvice(&manifests)),
			})
		}
	}
	return all
}

// strayAdvice returns how to guard a stopped agent's position again. It names the last manifest only
// if that still leads to this state folder, because any other would run without this ledger.
func (a *Agent) strayAdvice(manifests *manifest.Cache) string {
	m, listed, err := manifests.Locate(a.Daemon.Manifest, config.Machine{})
	isListed := err == nil && slices.Contains(listed, a.Identity)
	if isListed && Canonical(Find(&m, a.Identity).Dir) == Canonical(a.Dir) {
		return "start it again with taud run" + suggest.Join(suggest.Flag{Name: "--config", Value: a.Daemon.Manifest})
	}
	return "start it again from a manifest with that name, mode and market. Keep " + a.Dir +
		" in the data folder until the position is sold and its orders at the exchange are cancelled"
}

// Holding describes what the agent has at risk, or returns "".
func (a *Agent) Holding() string {
	head, err := replay.Head(a.LedgerDir)
	switch {
	case err != nil:
		return fmt.Sprintf("may hold a position (%v)", err)
	case head.State.Position.Qty != 0 && ledger.Provisional(a.LedgerDir):
		return "may hold a position, if its restored ledger is of this account"
	case head.State.Position.Qty != 0:
		return "holds a position of " + head.State.Position.Qty.String()
	case head.State.Open != nil:
		return "has an open order"
	}
	return ""
}

// CheckStrays returns a warning for each stray ledger besides that of c. It returns an error instead
// if c would begin a new ledger while one of them has real money at risk. An agent that has a
// ledger always starts, because it may have a position to guard. The agents of its file are no
// strays, nor are the others that start with it.
func CheckStrays(c *config.Config, starting ...agentspec.Identity) (warnings []string, err error) {
	blocked := false
	starting = slices.Concat(c.Portfolio, starting)
	strays := Strays(c.Paths.DataRoot, c.Paths.LedgerDir, starting...)
	if loose := LooseLedger(c, starting...); loose != nil {
		strays = append(strays, *loose)
	}
	for _, s := range strays {
		warnings = append(warnings, s.Text)
		blocked = blocked || s.blocks
	}
	if !blocked || mayHoldLedger(LedgerOf(c)) {
		return warnings, nil
	}
	lines := append([]string{
		fmt.Sprintf("%s: no new ledger is begun while another one may be left behind", Of(c).Identity),
	}, warnings...)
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
