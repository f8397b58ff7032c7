package state

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

const recordName = "agent.json"

// Agent locates an agent's files on this host. Its folders may not exist yet.
type Agent struct {
	agentspec.Identity
	// Dir is the state folder.
	Dir       string `json:"-"`
	LedgerDir string `json:"ledgerDir"`
	// Daemon describes the agent's current or most recent daemon. It is zero if none has run.
	Daemon Daemon `json:"daemon"`
}

// Daemon is what a daemon records about itself.
type Daemon struct {
	PID int `json:"pid"`
	// Manifest is the [Canonical] path of the manifest that the daemon was started with.
	Manifest string `json:"manifest"`
	// Spec is a digest of the configuration that the daemon runs.
	Spec string `json:"spec"`
	// SpecsDir is the [Canonical] path of --specs-dir, or "". TauFiles is a digest of its files at the start.
	SpecsDir string `json:"specsDir,omitempty"`
	TauFiles string `json:"tauFiles,omitempty"`
	// ID is the value that clients send in an HTTP header to name this agent. It stays the same
	// across restarts.
	ID          string `json:"id"`
	Listen      string `json:"listen"`
	InboxListen string `json:"inboxListen,omitempty"`
	// InboxPath is the URL path of the agent's inbox: "/NAME", or "" if the inbox is also served at
	// the root.
	InboxPath string `json:"inboxPath,omitempty"`
	// ReadToken lets whoever can read this record read the daemon's status, and press no button. It stays
	// the same across restarts, so that taud status works even if a full disk keeps the record old.
	ReadToken string `json:"readToken,omitempty"`
	// TokenFile is the path of the inbox's token.
	TokenFile string `json:"tokenFile,omitempty"`
	// Failure is the error with which the daemon ended. It is "" while the daemon runs, after a clean
	// stop, and if the daemon was killed or could not write this record.
	Failure string `json:"failure,omitempty"`
}

// Find returns the agent with the name, mode and market in id, with its paths on machine m.
func Find(m *config.Machine, id agentspec.Identity) *Agent {
	dir, ledgerDir := m.Folders(id)
	if l := findLoose(m.DataDir, ledgerDir); l != nil && l.fits(id) && !mayHoldLedger(ledgerDir) {
		ledgerDir = l.dir // Its next start moves it.
	}
	return &Agent{Identity: id, Dir: dir, LedgerDir: ledgerDir, Daemon: readRecord(dir).Daemon}
}

// Of returns the agent that a configuration describes, with its paths on this host.
func Of(c *config.Config) *Agent {
	dir := c.Paths.StateDir
	return &Agent{
		Identity:  agentspec.IdentityOf(c.Resource),
		Dir:       dir,
		LedgerDir: c.Paths.LedgerDir,
		Daemon:    readRecord(dir).Daemon,
	}
}

// readRecord reads agent.json in a state folder. A missing or damaged file gives an empty record:
// the file only helps to find a daemon, and must not keep one from starting.
func readRecord(dir string) *Agent {
	a := &Agent{Dir: dir}
	text, err := os.ReadFile(filepath.Join(dir, recordName))
	if err != nil || stored.Unmarshal(text, a) != nil {
		return &Agent{Dir: dir}
	}
	return a
}

// CheckRecord returns an error if a later release has written agent.json in a format that this one can't read.
func (a *Agent) CheckRecord() error {
	path := filepath.Join(a.Dir, recordName)
	text, _ := os.ReadFile(path) // A missing file has no format.
	if err := stored.Unmarshal(text, new(Agent)); errors.Is(err, stored.ErrNewer) {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// KeptManifest returns the path of the copy of the file that the agent last ran with.
func (a *Agent) KeptManifest() string {
	if strings.EqualFold(filepath.Ext(a.Daemon.Manifest), ".toml") {
		return filepath.Join(a.Dir, "manifest.toml")
	}
	return filepath.Join(a.Dir, "manifest.yaml")
}

// StartedFrom reports whether the agent last ran from the file at path. That is also true if a folder
// with both the file and the state folder has been moved since. It is false for a copy of that folder,
// because the original may still guard the position.
func (a *Agent) StartedFrom(path string) bool {
	file := Canonical(path)
	was := a.Daemon.Manifest
	if Canonical(was) == file { // The old path may now be a link to the new folder.
		return true
	}
	if !a.LostManifest() || filepath.Base(was) != filepath.Base(file) {
		return false
	}
	// The ID shows where the state folder was. Files in several folders may share one data folder.
	relative, err := filepath.Rel(filepath.Dir(file), Canonical(a.Dir))
	return err == nil && a.Daemon.ID == idOf(filepath.Join(filepath.Dir(was), relative))
}

// LostManifest reports whether the file that the agent last ran from is no longer at its path.
func (a *Agent) LostManifest() bool {
	_, err := os.Stat(a.Daemon.Manifest)
	return a.Daemon.Manifest != "" && errors.Is(err, fs.ErrNotExist)
}

// idOf returns the Daemon.ID of the state folder with that [Canonical] path.
func idOf(dir string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(dir))) }

// LastDaemon rereads the daemon's record from disk, because another process may have updated it.
func (a *Agent) LastDaemon() Daemon { return readRecord(a.Dir).Daemon }

// List returns the agents that have a state folder in the data folder root, sorted by path. If it
// can't read a folder, it returns the error with the other agents.
func List(root string) ([]*Agent, error) {
	return listOnly(root, func(agentspec.Identity) bool { return true })
}

// listOnly is List for the agents that are wanted. It does not read the records of the others.
func listOnly(root string, wanted func(agentspec.Identity) bool) (all []*Agent, err error) {
	// An agent that is configured by TOML keeps its state in the data folder itself.
	if a := readRecord(root); a.Name != "" && wanted(a.Identity) {
		all = append(all, a)
	}
	names, err := folders(root)
	for _, name := range names {
		inner, unreadable := folders(filepath.Join(root, name))
		err = errors.Join(err, unreadable)
		for _, folder := range inner {
			if id, ok := agentspec.ParseIdentity(name + "/" + folder); ok && wanted(id) {
				all = append(all, Find(&config.Machine{DataDir: root}, id))
			}
		}
	}
	return all, err
}

// Within is [List] for a folder that a user names. That is a data folder, or the folder of one name in it.
func Within(dir string) ([]*Agent, error) {
	all, err := List(dir)
	if len(all) > 0 || err != nil {
		return all, err
	}
	dir = filepath.Clean(dir)
	names, err := folders(dir)
	for _, folder := range names {
		if id, ok := agentspec.ParseIdentity(filepath.Base(dir) + "/" + folder); ok {
			all = append(all, Find(&config.Machine{DataDir: filepath.Dir(dir)}, id))
		}
	}
	return all, err
}

// folders returns the names of the folders in dir, and of the links to folders.
func folders(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		isDir := e.IsDir()
		if e.Type() == fs.ModeSymlink {
			info, err := os.Stat(filepath.Join(dir, e.Name()))
			isDir = err == nil && info.IsDir()
		}
		// Skip lost+found, which only root can read.
		if isDir && e.Name() != "lost+found" {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// Canonical returns the absolute path of a file, with the links to its folder resolved. The file
// itself may be missing.
func Canonical(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if dir, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
		return filepath.Join(dir, filepath.Base(path))
	}
	return path
}

// Running reports whether a daemon holds the state folder. It returns true if that cannot be
// determined.
func (a *Agent) Running() bool {
	f, err := os.Open(a.Dir)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	defer unlock(f)
	return unix.Flock(int(f.Fd()), unix.LOCK_SH|unix.LOCK_NB) != nil
}

// unlock releases f's lock and closes it. Closing alone would not release the lock while a forked
// child that has not yet called exec shares the descriptor.
func unlock(f *os.File) {
	_ = unix.Flock(int(f.Fd()), unix.LOCK_UN)
	_ = f.Close()
}

// Hold creates the state folder, and locks it until release is called or the process ends. It fails
// if another daemon holds it.
func (a *Agent) Hold() (release func(), err error) {
	if err := os.MkdirAll(a.Dir, 0o750); err != nil {
		return nil, fmt.Errorf("--data-dir: expected a folder that this user may write to: %w", err)
	}
	f, err := os.Open(a.Dir)
	if err != nil {
		return nil, err
	}
	// Retry, because Running in another process briefly takes a shared lock, which must not make a
	// start fail.
	for range 1000 {
		err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if err == nil {
			return func() { unlock(f) }, nil
		}
		if a.Running() {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	unlock(f)
	if !errors.Is(err, unix.EWOULDBLOCK) {
		return nil, &fs.PathError{Op: "flock", Path: a.Dir, Err: err}
	}
	return nil, a.InUse("stop it, or give this agent another metadata.name")
}

// InUse returns the error for a state folder that another process has locked. It includes remedy
// only if the daemon recorded in agent.json is still running. A rehearsal is not recorded there.
func (a *Agent) InUse(remedy string) error {
	if _, err := os.ReadDir(a.Dir); errors.Is(err, fs.ErrPermission) { // Running takes that for a lock too.
		return a.closedFolder(err)
	}
	first := a.LastDaemon()
	if first.PID == 0 || errors.Is(unix.Kill(first.PID, 0), unix.ESRCH) {
		return fmt.Errorf("%s is already running, perhaps in a rehearsal or a container, which holds %s; "+
			"try again once that has ended", a.Identity, a.Dir)
	}
	return fmt.Errorf("%s is already running: process %d, started with %s, holds %s; %s",
		a.Identity, first.PID, first.Manifest, a.Dir, remedy)
}

// Record writes a.Daemon to the state folder, with this process's PID and the agent's ID. The
// caller must hold the folder.
func (a *Agent) Record() error {
	a.Daemon.PID = os.Getpid()
	a.Daemon.ID = idOf(Canonical(a.Dir))
	if a.Daemon.ReadToken == "" {
		a.Daemon.ReadToken = rand.Text()
	}
	if a.Daemon == readRecord(a.Dir).Daemon {
		return nil
	}
	record := *a
	record.LedgerDir = Canonical(a.LedgerDir)
	text, err := stored.MarshalIndent(record)
	if err != nil {
		return err
	}
	return durable.Replace(filepath.Join(a.Dir, recordName), append(text, '\n'))
}
