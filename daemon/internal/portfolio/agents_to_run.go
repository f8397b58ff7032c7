package portfolio

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

// This file holds the rule for which agents run.
//
//  1. A valid file's agents run. Of an invalid file, nothing is used.
//  2. An agent that the file has started, that holds a position, and that the file now lacks or can't
//     start, runs with the last manifest that worked. It is reduce-only: it buys nothing.
//  3. An agent of the file that conflicts with a reduce-only one waits. But a position that is not
//     real money holds up no agent of another mode.
//  4. If one agent can't start and none has a position to protect, none starts.
//  5. A holder whose file is gone may have belonged to another file, so it is not started. If the
//     process then refuses to start, that holder's owner is notified.
//  6. The file can't start a Live agent whose new limit looks like a percentage: see hold_back_mistyped_limits.go.
//  7. An agent with spec.suspend only guards its position. Without one it does not start, but the other
//     agents of the file do.

// plan is the agents of a process.
type plan struct {
	members []*agent.Member
	// missing is why some agents of the file are not among them, or nil.
	missing error
	// orphans are the last configurations of the holders of rule 5.
	orphans []*config.Config
	// text is the file, and configs are its agents, if it is valid.
	text    []byte
	configs []*config.Config
}

func newPlan(path string, m config.Machine) *plan {
	p := &plan{}
	manifests := new(manifest.Cache)
	invalid := p.read(manifests, path, m)
	p.missing = invalid
	located, _, _ := manifests.Locate(path, m) // An invalid file has a data folder too.
	m.Dir = located.Dir                        // The paths of a kept manifest start at the original's folder.
	known, _ := state.List(located.DataDir)    // An agent whose folder can't be read can't be run either.
	for _, a := range known {
		if !a.StartedFrom(path) {
			p.noteOrphan(manifests, a, m)
			continue
		}
		at := slices.IndexFunc(p.members, func(each *agent.Member) bool { return each.Config.Identity() == a.Identity })
		reduceOnly, unreadable := readKept(manifests, a, m)
		switch {
		case at >= 0 && unreadable == nil:
			reduceOnly.Fault = brokenByEdit(reduceOnly.Config, p.members[at].Config)
			if reduceOnly.Fault != nil && a.Holding() != "" {
				reduceOnly.Config = agent.Fallback(reduceOnly.Config, p.members[at].Config)
				p.members[at] = reduceOnly
			} else if hasOtherSources(reduceOnly.Config, p.members[at].Config) {
				p.members[at].Kept = reduceOnly.Config
			}
		case at >= 0 || a.Holding() == "":
		case unreadable != nil:
			p.leaveOut("%s %s, and can't be started: %w", a.Identity, a.Holding(), unreadable)
		default:
			reduceOnly.Fault = cmp.Or(invalid, fmt.Errorf("%s is no longer in %s", a.Name, path))
			reduceOnly.Config = agent.Fallback(reduceOnly.Config, nil)
			p.addReduceOnly(reduceOnly)
		}
	}
	p.holdMistypedLimits(manifests, m)
	p.holdSuspended()
	p.introduce()
	return p
}

// holdSuspended applies rule 7. If every agent is suspended, they all stay, so that refusal names the cause.
func (p *plan) holdSuspended() {
	for _, m := range p.members {
		if m.Fault == nil && m.Config.Suspended {
			m.Fault = config.ErrSuspended
		}
	}
	idle := func(m *agent.Member) bool { return m.Config.Suspended && !m.MayHold() }
	if running := slices.DeleteFunc(slices.Clone(p.members), idle); len(running) > 0 {
		p.members = running
	}
}

// noteOrphan remembers an agent of another file, if it holds a position and that file is gone.
func (p *plan) noteOrphan(manifests *manifest.Cache, a *state.Agent, m config.Machine) {
	if !a.LostManifest() || a.Running() || a.Holding() == "" {
		return
	}
	if kept, err := readKept(manifests, a, m); err == nil { // Otherwise its receivers are unknown.
		p.orphans = append(p.orphans, kept.Config)
	}
}

// introduce gives each agent the identities of all agents in the process, and their shared API
// keys.
func (p *plan) introduce() {
	var configs []*config.Config
	var ids []agentspec.Identity
	for _, each := range p.members {
		ids = append(ids, each.Config.Identity())
		configs = append(configs, each.Config)
	}
	keys := agent.NewKeys(configs)
	for _, each := range p.members {
		each.Process = ids
		each.Keys = keys
	}
}

// named returns an agent's error, with its name if there are several.
func (p *plan) named(m *agent.Member, err error) error {
	if err == nil || len(p.members) == 1 {
		return err
	}
	return fmt.Errorf("%s: %w", m.Config.Name, err)
}

func (p *plan) leaveOut(format string, args ...any) {
	p.missing = errors.Join(p.missing, fmt.Errorf(format, args...))
}

// read adds the agents of a file, or returns why it is invalid.
func (p *plan) read(manifests *manifest.Cache, path string, m config.Machine) error {
	file, err := manifests.Select(path, m, "")
	if err != nil {
		return err
	}
	configs, err := file.ConfigsToRun()
	if err := cmp.Or(err, Check(configs)); err != nil {
		return err
	}
	for _, c := range configs {
		p.members = append(p.members, &agent.Member{Config: c, Configs: configs})
	}
	p.text = file.Text
	p.configs = configs
	return nil
}

// brokenByEdit returns why an open position needs the last working configuration, kept, rather than
// the edited one, or nil.
func brokenByEdit(kept, edited *config.Config) error {
	_, fault := agent.NewSetup(edited)
	if kept.Venue.Market() != edited.Venue.Market() {
		fault = fmt.Errorf("spec.venue: the position is at %s; flatten it before you change that", kept.Venue.Market())
	}
	if kept.Venue.Kind != edited.Venue.Kind || kept.Venue.Secret != edited.Venue.Secret {
		fault = fmt.Errorf("spec.venue: the position is at %s with the Secret %s; flatten it before you change "+
			"either. To replace a key, put the new key into that Secret, which needs no restart",
			kept.Venue.Kind, kept.Venue.Secret)
	}
	if kept.Paths.LedgerDir != edited.Paths.LedgerDir {
		fault = fmt.Errorf("paths.ledger_dir: the position is in the ledger %s; flatten it before you change that",
			kept.Paths.LedgerDir)
	}
	changed := kept.SpecDigest != edited.SpecDigest || kept.Paths != edited.Paths
	if changed && kept.CheckFilesForExit() == nil {
		return fault
	}
	return nil
}

// hasOtherSources reports whether kept has other price sources than edited, and could still sell.
func hasOtherSources(kept, edited *config.Config) bool {
	return kept.Oracle.Digest != edited.Oracle.Digest && kept.CheckFilesForExit() == nil
}

// readKept returns an agent with the manifest that it last ran with.
func readKept(manifests *manifest.Cache, a *state.Agent, m config.Machine) (*agent.Member, error) {
	file, err := manifests.Select(a.KeptManifest(), m, a.Path())
	if err != nil {
		return nil, err
	}
	file.IgnoreStrayDocuments()
	configs, err := file.ConfigsToRun()
	if err != nil {
		return nil, err
	}
	return &agent.Member{Config: configs[0]}, nil
}

// addReduceOnly adds an agent that only protects its position, and drops the agents that conflict with it
// (rule 3 above).
func (p *plan) addReduceOnly(reduceOnly *agent.Member) {
	id := reduceOnly.Config.Identity()
	conflicts := func(m *agent.Member) bool {
		return id.Conflict(m.Config.Identity()) != nil ||
			m.Fault == nil && Check([]*config.Config{reduceOnly.Config, m.Config}) != nil
	}
	if id.Mode != agentspec.Live && len(p.members) > 0 && p.members[0].Config.Identity().Mode != id.Mode {
		return // It is a stray, of which every command warns.
	}
	for _, m := range p.members {
		if conflicts(m) {
			p.leaveOut("%s is not started while %s holds a position; "+
				"run taud flatten --agent %s, and restart", m.Config.Identity(), id, id.Path())
		}
	}
	p.members = append(slices.DeleteFunc(p.members, conflicts), reduceOnly)
}

// refusal returns why the process does not start, or nil.
func (p *plan) refusal() error {
	problems := p.missing
	for _, m := range p.members {
		if a := state.Of(m.Config); a.Running() {
			return a.InUse("stop it first")
		}
		if err := m.CheckStart(); err != nil {
			problems = errors.Join(problems, p.named(m, err))
		}
	}
	if problems == nil || slices.ContainsFunc(p.members, (*agent.Member).MayHold) {
		return nil
	}
	return problems
}
