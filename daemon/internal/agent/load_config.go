package agent

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
)

// Setup holds the configuration, the specs and the price sources, which are loaded before anything
// is started or written.
type Setup struct {
	Config *config.Config
	// Texts are the nine specs, and Specs their engines.
	Texts   [contract.Count]core.Spec
	Specs   *engine.Set
	Sources []oracle.Source
	// InCluster is set for a check that can't see the agent's Lease, and perhaps not its ledger.
	InCluster bool
	// fault is a configuration problem that blocks buys but not sells, or nil.
	fault error
	// badSpecs is why the bundled specs stand in for the configured ones, or nil. It lasts for the run.
	badSpecs error
	// noSpecsDir is set if the daemon was started without --specs-dir. Config does not show that if
	// the bundled specs stand in.
	noSpecsDir bool
}

// NewSetup checks the files that a configuration names, and reads its specs.
func NewSetup(c *config.Config) (*Setup, error) {
	if err := c.CheckFiles(); err != nil {
		return nil, err
	}
	if err := checkSandbox(c, sandbox.Check()); err != nil {
		return nil, err
	}
	return NewUncheckedSetup(c)
}

// NewUncheckedSetup is NewSetup for an agent that runs elsewhere: this machine need not have its
// credentials, its program or a sandbox.
func NewUncheckedSetup(c *config.Config) (*Setup, error) {
	s, err := readSetup(c)
	if err != nil {
		return nil, err
	}
	return s, errors.Join(s.Config.BadRules, s.CheckPolicy())
}

// readSetup is NewSetup without the checks of the files and the sandbox. If the user's rules
// fail checkRules, it drops them and sets Config.BadRules.
func readSetup(c *config.Config) (*Setup, error) {
	set, err := specfiles.Of(c).Read()
	if err != nil {
		return nil, err
	}
	// Compile with the embedded engine whichever engine is configured. An invalid spec then fails
	// the same way for all, before a Tau process is started.
	nine, err := engine.Embedded(set)
	if err != nil {
		return nil, err
	}
	if err := c.Params.CheckStallLimit(nine.LongHold()); err != nil {
		return nil, err
	}
	sources, err := oracle.New(c.Oracle.Sources)
	if err != nil {
		return nil, err
	}
	if err := checkRules(c, &set); err != nil {
		without := *c
		without.Params.OwnerRules = nil
		without.BadRules = err
		c = &without
	}
	return &Setup{Config: c, Texts: set, Specs: nine, Sources: sources}, nil
}

// checkRules returns an error if the rules are too large for a ledger record, or may be incomplete. A
// missing folder must block buys until the next start, because only a start reads its rule files.
func checkRules(c *config.Config, set *[contract.Count]core.Spec) error {
	if dir := c.Paths.SpecsRoot; dir != "" && !config.IsFolder(dir) {
		return errors.Join(c.BadRules, fmt.Errorf("the rule files can't be read without the folder %s", dir))
	}
	var texts []string
	for _, spec := range set {
		texts = append(texts, spec.Text)
	}
	return agentspec.CheckRulesFit(c.Params.OwnerRules, texts)
}

// runDir returns the folder of the Tau binary's files, which is emptied at every start. In a pod,
// TMPDIR names a small file system in memory for it. Elsewhere it is in the state folder.
func runDir(c *config.Config) string {
	if dir := os.Getenv("TMPDIR"); dir != "" && os.Getenv(lease.EnvPodUID) != "" {
		return filepath.Join(dir, "taud-run")
	}
	return filepath.Join(c.Paths.StateDir, "taud-run")
}
