package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/released"
)

func main() {
	archive := flag.Bool("archive", true, "give the agent an archive")
	flag.Parse()
	if flag.NArg() != 2 {
		log.Fatal("usage: record [-archive=false] TAUD FOLDER")
	}
	if err := record(flag.Arg(0), flag.Arg(1), *archive); err != nil {
		log.Fatal(err)
	}
}

func record(taud, set string, archive bool) (err error) {
	dir, err := os.MkdirTemp("", "record")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	canonical, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return err
	}
	world := released.NewWorld(100)
	defer world.Close()
	if err := world.WriteManifest(dir, archive); err != nil {
		return err
	}
	if err := trade(taud, dir, world); err != nil {
		return err
	}
	world.Store.Edit(func(objects map[string][]byte) {
		for name, content := range objects {
			err = errors.Join(err, save(filepath.Join(set, "archive", name), content))
		}
	})
	return errors.Join(err, saveData(canonical, set))
}

// trade runs the daemon until it has held its second position for some ticks.
func trade(taud, dir string, world *released.World) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	var output bytes.Buffer
	daemon := exec.CommandContext(ctx, taud, "run", "--config", filepath.Join(dir, "agent.yaml"),
		"--segment-bytes", released.SegmentBytes, "--listen", "127.0.0.1:0")
	daemon.Stdout = &output
	daemon.Stderr = &output
	if err := daemon.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- daemon.Wait() }()
	for world.Tick.Load() < released.SecondBuy+4 {
		select {
		case err := <-ended:
			return errors.Join(fmt.Errorf("the daemon ended too early:\n%s", &output), err)
		case <-time.After(20 * time.Millisecond):
		}
	}
	return errors.Join(daemon.Process.Signal(syscall.SIGTERM), <-ended)
}

// saveData copies the data folder, without the files that only reserve room or hold a lock.
func saveData(dir, set string) error {
	data := filepath.Join(dir, "data")
	return fs.WalkDir(os.DirFS(data), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(data, name))
		if err != nil || strings.HasPrefix(e.Name(), "reserve") || len(bytes.Trim(content, "\x00")) == 0 {
			return err
		}
		if e.Name() == "agent.json" {
			content = bytes.ReplaceAll(content, []byte(dir), []byte("/srv/holder"))
		}
		return save(filepath.Join(set, "state", name), content)
	})
}

func save(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o600)
}
