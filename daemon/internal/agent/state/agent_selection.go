package state

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
)

// This file holds the rule for which agents a command names. It never picks one of two.
//
//  1. --agent names a state folder, and needs no manifest.
//  2. A file names its agents, and those that it started and that still run or hold a position.
//  3. If the default manifest's agents have never run, and another one runs, the user must choose.
//  4. A manifest that is invalid or gone names the agents that it started, so that a bad edit cannot
//     disable the kill switch.
//  5. Without any manifest, the command is for the only process that runs, or the only one that ran.
//  6. A command that adds up also reads the rest of the portfolio's history: see [Others].

// Selector is how a command names its agents.
type Selector struct {
	// File is the manifest. FileGiven is set if the user named it.
	File      string
	FileGiven bool
	// Machine holds the settings of this machine.
	Machine config.Machine
	// Agent and All are the flags --agent and --all.
	Agent string
	All   bool
	// Manifests has the files that the command has parsed so far.
	Manifests manifest.Cache
}

// Locate returns the agent of a command that takes only one.
func (s *Selector) Locate() (*Agent, error) {
	named, err := s.LocateAll()
	if err != nil {
		return nil, err
	}
	if len(named) > 1 {
		return nil, Unclear(named, fmt.Errorf("%s has %d agents, and this command takes one", s.File, len(named)))
	}
	return named[0], nil
}

// LocateAll returns the agents that the command names, in the order of their file.
func (s *Selector) LocateAll() ([]*Agent, error) {
	m, ids, invalid := s.Manifests.Locate(s.File, s.Machine)
	if InPod() && invalid != nil {
		ids = []agentspec.Identity{{Name: os.Getenv("POD_NAME"), Mode: "unknown mode"}}
	}
	var listed []*Agent
	for _, id := range ids {
		listed = append(listed, Find(&m, id))
	}
	if InPod() {
		return listed, nil
	}
	all, unreadable := List(m.DataDir)
	if s.Agent != "" {
		named := s.selected(listed, all)
		if len(named) != 1 {
			err := fmt.Errorf("--agent: expected one agent in %s to match %q, found %d", m.DataDir, s.Agent, len(named))
			return nil, Unclear(all, errors.Join(err, unreadable))
		}
		return named, nil
	}
	started := Filter(all, func(each *Agent) bool { return each.Daemon.Manifest == Canonical(s.File) })
	if invalid == nil && len(started) > 0 && !slices.ContainsFunc(started, Among(listed)) {
		// The file no longer lists any agent that was started from it, perhaps through a typo such
		// as "mod: Live". Validation is slow, so it runs only in this case.
		invalid = s.validate()
	}
	if invalid == nil {
		running := Filter(started, (*Agent).Running)
		hasRun := slices.ContainsFunc(all, Among(listed))
		anotherRuns := len(running) == 0 && slices.ContainsFunc(all, (*Agent).Running)
		if !s.FileGiven && !hasRun && anotherRuns && unreadable == nil {
			return nil, Unclear(all, fmt.Errorf("%s names %s, which has never run here", s.File, ids[0]))
		}
		left := Filter(slices.DeleteFunc(started, Among(listed)), func(each *Agent) bool {
			counts := each.Mode == agentspec.Live || each.Mode == ids[0].Mode
			return each.Running() || counts && each.Holding() != ""
		})
		return append(listed, left...), nil
	}
	if _, err := os.Stat(s.File); len(started) == 0 && !s.FileGiven && errors.Is(err, fs.ErrNotExist) {
		started = all
	}
	if running := Filter(started, (*Agent).Running); len(running) > 0 {
		// Include the portfolio's stopped agents. Flat ones do not run while the file is invalid, but
		// a flatten must reach them too.
		started = Filter(started, func(each *Agent) bool {
			sibling := isPortfolio([]*Agent{running[0], each})
			return Among(running)(each) || sibling && !s.removed(each, running[0].KeptManifest())
		})
	}
	if !isPortfolio(started) {
		return nil, Unclear(all, errors.Join(invalid, unreadable))
	}
	return started, nil
}

// validate returns why the file is invalid, or nil.
func (s *Selector) validate() error {
	file, err := s.Manifests.Select(s.File, s.Machine, "")
	if err == nil {
		_, err = file.ConfigsToRun()
	}
	return err
}

// selected returns the agents that match --agent. Matches in the file win, unless the user named no
// file and another match is running. If the file has none, matches of the file's mode win, unless
// one of another mode is running or has real money at risk.
func (s *Selector) selected(listed, all []*Agent) []*Agent {
	matches := func(each *Agent) bool { return each.Matches(s.Agent) }
	inFile := Filter(listed, matches)
	namesakes := slices.DeleteFunc(Filter(all, matches), Among(inFile))
	meansFile := s.FileGiven || !slices.ContainsFunc(namesakes, (*Agent).Running)
	if len(inFile) > 0 && meansFile {
		return inFile
	}
	ofMode := Filter(namesakes, func(each *Agent) bool { return len(listed) > 0 && each.Mode == listed[0].Mode })
	competes := func(each *Agent) bool {
		return !Among(ofMode)(each) && (each.Running() || each.Mode == agentspec.Live && each.Holding() != "")
	}
	if len(inFile) == 0 && len(ofMode) > 0 && !slices.ContainsFunc(namesakes, competes) {
		return ofMode
	}
	return Filter(all, matches)
}

// removed reports whether a valid file lacks the agent, and the agent holds nothing.
func (s *Selector) removed(agent *Agent, file string) bool {
	_, ids, invalid := s.Manifests.Locate(file, s.Machine)
	return invalid == nil && !slices.Contains(ids, agent.Identity) && agent.Holding() == ""
}

// Suspended reports whether taud run does not start the agent, because it has spec.suspend and holds nothing.
func (s *Selector) Suspended(agent *Agent) bool {
	if InPod() || agent.Running() {
		return false
	}
	file, err := s.Manifests.Select(cmp.Or(agent.Daemon.Manifest, s.File), s.Machine, agent.Path())
	if err != nil {
		return false
	}
	td, err := file.Agents[0].Unvalidated()
	return err == nil && td.Spec.Suspend && agent.Holding() == ""
}

// NamesPortfolio reports whether the command is for the portfolio of a file on this host.
func (s *Selector) NamesPortfolio() bool { return s.Agent == "" && !s.All && !InPod() }

// isPortfolio reports whether the agents last ran from one file, in one mode.
func isPortfolio(agents []*Agent) bool {
	return len(agents) > 0 && !slices.ContainsFunc(agents, func(each *Agent) bool {
		first := agents[0]
		return each.Mode != first.Mode || each.Daemon.Manifest != first.Daemon.Manifest
	})
}

// Among returns a function that reports whether an agent is one of agents.
func Among(agents []*Agent) func(*Agent) bool {
	return func(a *Agent) bool {
		return slices.ContainsFunc(agents, func(each *Agent) bool { return each.Dir == a.Dir })
	}
}

// Unclear returns the error why, followed by the --agent flag that selects each of the agents.
func Unclear(all []*Agent, why error) error {
	if len(all) == 0 {
		return why
	}
	var choices strings.Builder
	for _, each := range all {
		fmt.Fprintf(&choices, "\n  --agent %s", each.Path())
		if each.Running() {
			choices.WriteString("  (running)")
		}
	}
	return fmt.Errorf("%w\nnothing was done; name the agent with --config, or with one of:%s", why, &choices)
}

// Filter returns the agents for which keep is true.
func Filter(all []*Agent, keep func(*Agent) bool) []*Agent {
	return slices.DeleteFunc(slices.Clone(all), func(each *Agent) bool { return !keep(each) })
}

// InPod reports whether this process runs in an agent's pod.
func InPod() bool { return os.Getenv(lease.EnvPodUID) != "" }

// Agents returns the agents that the command names. With --all, it may return some and an error.
func (s *Selector) Agents() ([]*Agent, error) {
	if !s.All || InPod() {
		return s.LocateAll()
	}
	all, err := List(s.DataDir())
	if len(all) == 0 && err == nil {
		err = fmt.Errorf("--all: expected agents in %s, found none; run this next to their manifests, "+
			"or set --data-dir", s.DataDir())
	}
	return all, err
}

// DataDir returns the folder with the state folders.
func (s *Selector) DataDir() string {
	m, _, _ := s.Manifests.Locate(s.File, s.Machine) // any manifest has a data folder
	return m.DataDir
}

// Idle returns the stopped agents that are on paper or removed from their file. Nothing is at risk,
// so a command does not fail for them. It returns nil without --all, or if no agent is running.
func (s *Selector) Idle(agents []*Agent) []*Agent {
	if !s.All || !slices.ContainsFunc(agents, (*Agent).Running) {
		return nil
	}
	return Filter(agents, func(each *Agent) bool {
		return !each.Running() && (each.Mode == agentspec.Paper || s.removed(each, each.Daemon.Manifest))
	})
}
