package loop_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/hack/test/harness/agenttest"
)

// doubles returns the processes of the double that carry a mark, by the names of their folders.
func doubles(t *testing.T, mark string) map[string]int {
	t.Helper()
	files, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]int{}
	for _, file := range files {
		env, _ := os.ReadFile(file) // the process may be gone, or not ours
		dir := filepath.Dir(file)
		if cwd, err := os.Readlink(dir + "/cwd"); err == nil && strings.Contains(string(env), "TAU_DOUBLE_OWNER="+mark+"\x00") {
			found[filepath.Base(cwd)], _ = strconv.Atoi(filepath.Base(dir))
		}
	}
	return found
}

// The monitor 05 is asked last, so the other eight specs would have to be set back.
func TestNoSpecIsAskedWhileOneIsNotReady(t *testing.T) {
	r, mark := agenttest.New(t), t.TempDir()
	withDouble(r, config.Engine{Type: config.EngineTau}, time.Minute, "TAU_DOUBLE_OWNER", mark)
	r.Start()
	for r.State().Position.Qty == 0 {
		r.Tick(1)
	}
	t.Setenv("TAU_DOUBLE_FAULT", "never-start")
	before := doubles(t, mark)
	for name, pid := range before {
		if strings.HasPrefix(name, "tau-05") {
			r.Must(syscall.Kill(pid, syscall.SIGKILL))
			for !r.Loop.Specs.Restarting() { // until the session has noticed
				time.Sleep(time.Millisecond)
			}
			delete(before, name)
		}
	}
	r.Loop.Config.Tick.Deadline = time.Second
	r.Tick(1)
	if tick := r.LastTick(); !strings.Contains(tick.NoVerdict, "still starting") || r.State().Position.Qty != 0 {
		t.Errorf("want a sell without a verdict, got %s", explain.Tick(tick))
	}
	after := doubles(t, mark)
	for name, pid := range before {
		if after[name] != pid {
			t.Errorf("%s was restarted", name)
		}
	}
	if len(before) != 8 {
		t.Errorf("want eight other processes, got %v", before)
	}
}
