package command

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

// abandonedAfter is the age at which a response or a temporary file is considered abandoned.
const abandonedAfter = time.Hour

// Inbox is the folder in which the daemon finds its requests.
type Inbox struct {
	dir string
}

// Open creates the folder if needed, restricts it to the current user, and removes abandoned
// responses. Recent ones are kept, because the user may not have read them before the daemon
// restarted.
func Open(stateDir string) (*Inbox, error) {
	i := &Inbox{dir: filepath.Join(stateDir, folder)}
	if err := makeFolder(stateDir); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(i.dir)
	if err != nil {
		return nil, fmt.Errorf("commands: %w", err)
	}
	for _, e := range entries {
		info, err := e.Info()
		permanent := strings.HasSuffix(e.Name(), requestEnd) || strings.HasSuffix(e.Name(), spareEnd) ||
			e.Name() == grantFile
		if err != nil || !info.Mode().IsRegular() || permanent || time.Since(info.ModTime()) < abandonedAfter {
			continue
		}
		if err := os.Remove(filepath.Join(i.dir, e.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("commands: %w", err)
		}
	}
	i.restock()
	return i, nil
}

// makeFolder creates the commands folder in the state folder.
func makeFolder(stateDir string) error {
	dir := filepath.Join(stateDir, folder)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("commands folder: %w", err)
	}
	// Reject a symlink. The daemon's user could plant one to make a root caller chmod its target.
	if info, err := os.Lstat(dir); err == nil && !info.IsDir() {
		return fmt.Errorf("commands folder: expected a folder at %s, found a link", dir)
	}
	if err := os.Chmod(dir, 0o700); err != nil {
		return fmt.Errorf("commands folder: %w; it must belong to this user, and be on a writable disk, "+
			"not on an SMB share such as Azure Files", err)
	}
	return nil
}

// Pending returns the queued requests, oldest first. An invalid request is skipped and gets an
// error response. Like Done, it gives up on a folder that hangs.
func (i *Inbox) Pending() ([]Request, error) { return bounded.Do(i.dir, bounded.FileTime, i.pending) }

func (i *Inbox) pending() ([]Request, error) {
	entries, err := os.ReadDir(i.dir) // ReadDir sorts by name, which puts the oldest request first.
	if err != nil {
		return nil, fmt.Errorf("commands: %w", err)
	}
	var requests []Request
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), requestEnd) || !e.Type().IsRegular() {
			continue
		}
		o, err := read(filepath.Join(i.dir, e.Name()))
		o.name = strings.TrimSuffix(e.Name(), requestEnd)
		if errors.Is(err, fs.ErrNotExist) { // Another process removed the file in the meantime.
			continue
		}
		if err != nil {
			if err := i.done(o, Response{Text: "denied: " + err.Error()}); err != nil {
				return nil, err
			}
			continue
		}
		requests = append(requests, o)
	}
	return requests, nil
}

func read(path string) (Request, error) {
	f, err := os.Open(path)
	if err != nil {
		return Request{}, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, maxRequest+1))
	if err != nil {
		return Request{}, err
	}
	return parse(b)
}

// AfterQueue returns the state s with the pause, flatten or halt that is in force once the agent has
// applied its queued control commands. It writes nothing.
func AfterQueue(stateDir string, s core.State) core.State {
	dir := filepath.Join(stateDir, folder)
	entries, _ := os.ReadDir(dir) // without the folder, nothing is queued
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), requestEnd) || !e.Type().IsRegular() {
			continue
		}
		o, err := read(filepath.Join(dir, e.Name()))
		if err != nil {
			continue
		}
		c := o.Command(&s)
		if o.Control == controlcmd.KeepCoins && o.Argument == s.PositionID().Argument() {
			c = s.KeepCoins(0)
		}
		s = core.ApplyCommand(s, &c)
	}
	return s
}

// Waiting reports whether a request is queued. A halted daemon then restarts its loop to respond,
// even if the halt continues afterwards.
func (i *Inbox) Waiting() bool {
	requests, _ := i.Pending() // a folder that can't be read delivers nothing
	return len(requests) > 0
}

// Done replaces the request with its response. Call it once the request's record is durable.
func (i *Inbox) Done(o Request, a Response) error {
	return bounded.Run(i.dir, bounded.FileTime, func() error { return i.done(o, a) })
}

func (i *Inbox) done(o Request, a Response) error {
	b, err := json.Marshal(a)
	if err != nil {
		return err
	}
	path := filepath.Join(i.dir, o.name)
	if err := write(path+responseSuffix, b); err != nil {
		return err
	}
	if err := os.Remove(path + requestEnd); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("commands: %w", err)
	}
	i.restock()
	return nil
}

// write creates a file atomically, by a rename.
func write(path string, content []byte) error {
	temp := path + tempEnd
	if err := create(temp, content); err != nil {
		return fmt.Errorf("commands: %w", err)
	}
	if err := os.Rename(temp, path); err != nil {
		return fmt.Errorf("commands: %w", err)
	}
	return nil
}
