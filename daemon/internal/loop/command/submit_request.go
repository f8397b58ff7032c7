package command

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

// poll is how often Wait checks for the response.
const poll = 50 * time.Millisecond

// Submitted is a request that has been queued for the daemon.
type Submitted struct{ path string }

// Submit queues a request for the daemon that uses stateDir, whether or not it is running. It fails
// if the folder does not exist, because no daemon would ever read a mistyped path.
func Submit(stateDir string, o Request) (*Submitted, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	if info, err := os.Stat(stateDir); err != nil {
		return nil, fmt.Errorf("the daemon's state folder is not accessible: %w", err)
	} else if !info.IsDir() {
		return nil, fmt.Errorf("the daemon's state folder is a file: %s", stateDir)
	}
	b, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	var random [4]byte
	if _, err := rand.Read(random[:]); err != nil {
		return nil, err
	}
	name := fmt.Sprintf("%020d-%s", time.Now().UnixNano(), hex.EncodeToString(random[:]))
	if err := place(stateDir, name, name+requestEnd, b); err != nil {
		return nil, err
	}
	return &Submitted{filepath.Join(stateDir, folder, name)}, nil
}

// place writes a file into the commands folder atomically. unique names its temporary file.
func place(stateDir, unique, name string, content []byte) error {
	if err := makeFolder(stateDir); err != nil {
		return err
	}
	dir := filepath.Join(stateDir, folder)
	temp := filepath.Join(dir, unique+tempEnd)
	if err := create(temp, content); err != nil {
		return fmt.Errorf("commands: %w", err)
	}
	for _, path := range []string{dir, temp} {
		if err := chownToOwner(path, stateDir); err != nil {
			return err
		}
	}
	if err := os.Rename(temp, filepath.Join(dir, name)); err != nil {
		return fmt.Errorf("commands: %w", err)
	}
	return nil
}

// chownToOwner chowns path to the owner of the state folder when running as root, so that the daemon
// can read the request.
func chownToOwner(path, stateDir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	var owner unix.Stat_t
	if err := unix.Stat(stateDir, &owner); err != nil {
		return fmt.Errorf("the owner of %s: %w", stateDir, err)
	}
	return os.Lchown(path, int(owner.Uid), int(owner.Gid))
}

// Path returns the path of the request file.
func (g *Submitted) Path() string { return g.path + requestEnd }

// Wait blocks until the daemon responds. If ctx is done first, it returns ctx's error and the
// request stays queued.
func (g *Submitted) Wait(ctx context.Context) (Response, error) {
	look := time.NewTicker(poll)
	defer look.Stop()
	for {
		b, err := os.ReadFile(g.path + responseSuffix)
		if err == nil {
			var a Response
			if err := json.Unmarshal(b, &a); err != nil {
				return Response{}, fmt.Errorf("response in %s: %w", g.path+responseSuffix, err)
			}
			return a, os.Remove(g.path + responseSuffix)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return Response{}, err
		}
		select {
		case <-ctx.Done():
			return Response{}, ctx.Err()
		case <-look.C:
		}
	}
}

// SubmitBounded is Submit for use within the daemon. It gives up on a folder that hangs.
func SubmitBounded(stateDir string, o Request) (*Submitted, error) {
	return bounded.Do(stateDir, bounded.FileTime, func() (*Submitted, error) { return Submit(stateDir, o) })
}

// AskTime is how long Ask waits for a response.
const AskTime = 30 * time.Second

// Ask submits a request from within the daemon, for a button that the user has pressed, and waits for
// the response. Once the request is queued, it signals on queued, unless that is nil or full.
func Ask(ctx context.Context, stateDir string, o Request, queued chan<- struct{}) (Response, error) {
	given, err := SubmitBounded(stateDir, o)
	if err != nil {
		return Response{}, err
	}
	select {
	case queued <- struct{}{}:
	default:
	}
	ctx, cancel := context.WithTimeout(ctx, AskTime)
	defer cancel()
	response, err := bounded.Do(given.path, AskTime, func() (Response, error) { return given.Wait(ctx) })
	if err != nil {
		return Response{}, errors.New("the agent has not responded, and the request stays queued. See its status")
	}
	return response, nil
}
