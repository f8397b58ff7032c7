package agent

import (
	"errors"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
)

// This file holds what an agent on a host does about edited price sources of another market. If it has
// a position, it starts over with the last manifest that worked, and buys nothing until the process is
// restarted. So a new manifest replaces that one only once its sources are accepted.

// hasEarlierSources reports whether the agent can still go back to the sources of its kept manifest.
func (d *daemon) hasEarlierSources() bool { return d.member.Kept != nil && d.wrongSources == nil }

// useEarlierSources makes this run use the kept manifest, if why is not nil.
func (d *daemon) useEarlierSources(why error) {
	if why == nil {
		return
	}
	d.wrongSources = why
	d.load = func() (*config.Config, error) { return d.member.Kept, nil }
}

// refuseSources returns errRestart if err says that the sources are wrong, and otherwise err.
func (d *daemon) refuseSources(err error) error {
	if !errors.Is(err, loop.ErrWrongSources) {
		return err
	}
	d.wrongSources = err
	logging.Warn(d.log, "guarding the position with the last manifest that worked", "why", err.Error())
	return errRestart
}

// noteSources keeps the manifest once its sources are accepted, and ends the run if they are rejected.
func (d *daemon) noteSources(s loop.Status) {
	switch {
	case !s.SourcesUnconfirmed:
		d.keepManifest(d.manifest)
		d.manifest = nil
	case s.WrongSources != nil && s.State.Holds() && d.hasEarlierSources():
		d.stopLoop(d.refuseSources(s.WrongSources))
	}
}
