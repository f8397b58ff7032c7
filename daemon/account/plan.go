package account

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/agent"
	"github.com/taudaemon/taudaemon/daemon/agent/state"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
)

// This file holds the rule for which agents run.
//
//  1. A valid file's agents run. Of an invalid file, nothing is used.
//  2. So does an agent that the file has started, that it no longer runs, and that holds a position.
//     It has the manifest that it last ran with, and buys nothing.
//  3. If two of these conflict, real money goes first: the file's agent waits, unless the position
//     is on paper.
//  4. If one agent can't start and none has a position to guard, none starts.

// plan is the agents of a process.
type plan struct {
	members []*agent.Member
	// missing is why some agents of the file are not among them, or nil.
	missing error
}

func newPlan(path string, m config.Machine) *plan {
	p := &plan{}
	listed, invalid := read(path, m)
	p.members = listed
	p.missing = invalid
	m, _, _ = manifest.Locate(path, m) // An invalid file has a data folder too.
	known, _ := state.List(m.DataDir)  // An agent whose folder can't be read can't be run either.
	for _, a := range known {
		isListed := slices.ContainsFunc(p.members, func(each *agent.Member) bool {
			return each.Config.Identity() == a.Identity
		})
		if isListed || a.Daemon.Path == "" || a.Daemon.Manifest != state.Canonical(path) || a.Holding() == "" {
			continue
		}
		guard, err := readKept(a, m)
		if err != nil {
			p.missing = errors.Join(p.missing, fmt.Errorf("%s %s, and can't be started: %w", a.Identity, a.Holding(), err))
			continue
		}
		guard.Fault = cmp.Or(invalid, fmt.Errorf("%s is no longer in %s, and runs only to guard its position", a.Name, path))
		p.addGuard(guard)
	}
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
	return p
}

// read returns the agents of a file.
func read(path string, m config.Machine) (members []*agent.Member, err error) {
	file, err := manifest.ReadAccount(path, m)
	if err != nil {
		return nil, err
	}
	configs, err := file.ConfigsToRun()
	if err := cmp.Or(err, Check(configs)); err != nil {
		return nil, err
	}
	for _, c := range configs {
		members = append(members, &agent.Member{Config: c, Configs: configs, Manifest: file.Text})
	}
	return members, nil
}

// readKept returns an agent with the manifest that it last ran with.
func readKept(a *state.Agent, m config.Machine) (*agent.Member, error) {
	file, err := manifest.ReadAccount(a.KeptManifest(), m)
	if err != nil {
		return nil, err
	}
	file, err = file.Select(a.Path())
	if err != nil {
		return nil, err
	}
	configs, err := file.ConfigsToRun()
	if err != nil {
		return nil, err
	}
	return &agent.Member{Config: configs[0], Manifest: file.Text}, nil
}

// addGuard adds an agent that only guards its position, by rule 3.
func (p *plan) addGuard(guard *agent.Member) {
	id := guard.Config.Identity()
	conflicts := func(m *agent.Member) bool {
		return id.Conflict(m.Config.Identity()) != nil ||
			m.Fault == nil && Check([]*config.Config{guard.Config, m.Config}) != nil
	}
	if id.Mode != agentspec.Live && slices.ContainsFunc(p.members, conflicts) {
		return // It is a stray, of which every command warns.
	}
	for _, m := range p.members {
		if conflicts(m) {
			p.missing = errors.Join(p.missing, fmt.Errorf("%s is not started while %s holds a position; "+
				"run taud flatten --agent %s, and restart", m.Config.Identity(), id, id.Path()))
		}
	}
	p.members = append(slices.DeleteFunc(p.members, conflicts), guard)
}

// lone reports whether the file has one agent, and has left no other behind.
func (p *plan) lone() bool { return len(p.members) == 1 && p.members[0].Fault == nil }

// refusal returns why the process does not start, or nil.
func (p *plan) refusal() error {
	problems := p.missing
	for _, m := range p.members {
		if a := state.Of(m.Config); a.Running() {
			return fmt.Errorf("%s is already running: process %d, started with %s, holds %s; stop it first",
				a.Identity, a.Daemon.PID, a.Daemon.Manifest, a.Dir)
		}
		if err := m.CheckStart(); err != nil {
			problems = errors.Join(problems, fmt.Errorf("%s: %w", m.Config.Name, err))
		}
	}
	if problems == nil || slices.ContainsFunc(p.members, (*agent.Member).MayHold) {
		return nil
	}
	return problems
}
