package agent

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// stateFolder is the agent's state folder outside Kubernetes. The process keeps it locked across
// all its runs.
type stateFolder struct {
	agent   *state.Agent // agent is nil until the state folder is locked.
	release func()
}

// unlock releases the state folder, if it was locked.
func (f *stateFolder) unlock() {
	if f.agent != nil {
		f.release()
	}
}

// id returns the agent ID that clients send with their requests, or "" if no state folder is
// locked.
func (f *stateFolder) id() string {
	if f.agent == nil {
		return ""
	}
	return f.agent.Daemon.ID
}

// readToken returns the agent's state.Daemon.ReadToken, or "" if no state folder is locked.
func (f *stateFolder) readToken() string {
	if f.agent == nil {
		return ""
	}
	return f.agent.Daemon.ReadToken
}

// occupy locks nothing, because the Lease keeps other daemons away.
func (inPod) occupy(d *daemon, _ string) error {
	if loose := state.LooseLedger(d.Config); loose != nil {
		logging.Warn(d.log, loose.Text)
	}
	return d.moveLooseLedger()
}

// moveLooseLedger takes over the agent's ledger if that lies outside its folder.
func (d *daemon) moveLooseLedger() error {
	from, err := state.MoveLooseLedger(d.Config)
	if from != "" {
		logging.Warn(d.log, fmt.Sprintf("the agent's ledger has moved from %s to %s; update backups and scripts",
			from, d.Config.Paths.LedgerDir))
	}
	return err
}

// occupy locks the agent's state folder, and records this daemon in it. It does nothing if this process
// still holds the folder from an earlier run.
func (onHost) occupy(d *daemon, manifest string) error {
	f := &d.stateFolder
	if f.agent != nil && f.agent.Running() {
		return nil
	}
	f.unlock() // The lock of a folder that was deleted keeps no other daemon out.
	f.agent = nil
	warnings, err := state.CheckStrays(d.Config, d.member.Process...)
	if err := errors.Join(err, state.CheckBudget(d.Config)); err != nil {
		return err
	}
	own := state.Of(d.Config)
	f.release, err = own.Hold()
	if err != nil {
		return err
	}
	f.agent = own
	if err := d.moveLooseLedger(); err != nil {
		return err
	}
	if err := own.CheckRecord(); err != nil { // It only helps to find a daemon, so it must not trap a position.
		warnings = append(warnings, "the record of the last daemon is replaced: "+err.Error())
	}
	if rehearsal.Unfinished(own.Dir) {
		warnings = append(warnings, rehearsal.Leftovers)
	}
	for _, w := range warnings {
		logging.Warn(d.log, w)
	}
	own.Daemon.Manifest = state.Canonical(manifest)
	own.Daemon.Failure = ""
	d.record()
	return nil
}

// publishAddresses records where the daemon listens, and warns if that has changed.
func (d *daemon) publishAddresses() {
	if d.stateFolder.agent == nil {
		return
	}
	own := &d.stateFolder.agent.Daemon
	warnIfMoved := func(what, before, now string) {
		if before != "" && before != now {
			logging.Warn(d.log, fmt.Sprintf("the %s has moved from %s to %s; update bookmarks and clients",
				what, before, now))
		}
	}
	last := *own
	own.Listen = d.server.Addr().String()
	warnIfMoved("dashboard", last.Listen, own.Listen)
	own.Spec = d.Config.SpecDigest
	own.TauFiles = d.Config.TauFilesDigest
	own.SpecsDir = ""
	if dir := d.Config.Paths.SpecsRoot; dir != "" {
		own.SpecsDir = state.Canonical(dir)
	}
	own.TokenFile = ""
	if d.pushes != nil {
		own.InboxListen = d.pushes.Listener().Addr().String()
		own.InboxPath = d.inboxPath()
		warnIfMoved("inbox", last.InboxListen+last.InboxPath, own.InboxListen+own.InboxPath)
		own.TokenFile = state.Canonical(string(d.Config.Strategy.Inbox.Token))
	}
	d.record()
}

// inboxPath returns the agent's state.Daemon.InboxPath.
func (d *daemon) inboxPath() string {
	if d.member.Inbox == nil || d.member.InboxAtRoot {
		return ""
	}
	return d.member.Inbox.Path
}

// keepManifest saves the manifest that the agent started with, unless the configuration has a
// fault. Package portfolio uses this copy to guard the position if an edit breaks the file.
func (d *daemon) keepManifest(text []byte) {
	if text == nil || d.fault != nil {
		return
	}
	path := d.stateFolder.agent.KeptManifest()
	err := bounded.Run(path, bounded.FileTime, func() error { return durable.Replace(path, text) })
	if err != nil {
		d.log.Error(err, "the manifest was not saved, so flatten this agent before you edit its file")
	}
}

// recordFailure saves the error that ends the daemon, for taud status. err may be nil. A halt that the
// ledger records is left out, because taud status reads it there, and knows when it is over.
func (d *daemon) recordFailure(err error) {
	own := d.stateFolder.agent
	if own == nil || err == nil || haltReason(err) == fault.HaltOrdered {
		return
	}
	const longest = 1024 // bytes
	own.Daemon.Failure = clip.Bytes(err.Error(), longest)
	if err := bounded.Run(own.Dir, bounded.FileTime, own.Record); err != nil {
		d.log.Error(err, "the daemon could not record why it ended, so taud status will not show that")
	}
}

// record saves the daemon's PID and addresses in the state folder. A failure is only logged,
// because a full disk must not keep the daemon from guarding a position.
func (d *daemon) record() {
	if err := d.stateFolder.agent.Record(); err != nil {
		d.log.Error(err, "the daemon could not record its address, so taud status may not find it")
	}
}
