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
)

// poll is how often Wait looks for the answer.
const poll = 50 * time.Millisecond

// Given is a request that was left for the daemon.
type Given struct{ path string }

// Give leaves a request for the daemon that uses this data folder, whether it runs or not. Give
// fails if the folder does not exist: its name may be wrong, and no daemon would ever look there.
func Give(dataDir string, o Request) (*Given, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	if info, err := os.Stat(dataDir); err != nil {
		return nil, fmt.Errorf("expected the data folder of a daemon, found none: %w", err)
	} else if !info.IsDir() {
		return nil, fmt.Errorf("expected the data folder of a daemon, found a file: %s", dataDir)
	}
	if err := makeFolder(dataDir); err != nil {
		return nil, err
	}
	b, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	var random [4]byte
	if _, err := rand.Read(random[:]); err != nil {
		return nil, err
	}
	dir := filepath.Join(dataDir, folder)
	g := &Given{filepath.Join(dir, fmt.Sprintf("%020d-%s", time.Now().UnixNano(), hex.EncodeToString(random[:])))}
	temp := g.path + tempEnd
	if err := os.WriteFile(temp, b, 0o600); err != nil {
		return nil, fmt.Errorf("commands: %w", err)
	}
	for _, path := range []string{dir, temp} {
		if err := handOver(path, dataDir); err != nil {
			return nil, err
		}
	}
	if err := os.Rename(temp, g.path+requestEnd); err != nil {
		return nil, fmt.Errorf("commands: %w", err)
	}
	return g, nil
}

// handOver makes the owner of the data folder the owner of path, if root runs this. Otherwise the
// daemon could not enter the folder and read the request.
func handOver(path, dataDir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	var owner unix.Stat_t
	if err := unix.Stat(dataDir, &owner); err != nil {
		return fmt.Errorf("the owner of %s: %w", dataDir, err)
	}
	return os.Lchown(path, int(owner.Uid), int(owner.Gid))
}

// Path returns the file in which the request waits.
func (g *Given) Path() string { return g.path + requestEnd }

// Wait returns the daemon's answer. If ctx ends first, Wait returns its error, and the request
// still waits.
func (g *Given) Wait(ctx context.Context) (Response, error) {
	look := time.NewTicker(poll)
	defer look.Stop()
	for {
		b, err := os.ReadFile(g.path + responseSuffix)
		if err == nil {
			var a Response
			if err := json.Unmarshal(b, &a); err != nil {
				return Response{}, fmt.Errorf("the answer in %s: %w", g.path+responseSuffix, err)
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
