package agent

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/specs"
)

func TestAPositionEndsUnderItsSpecsAndThenTheNewOnesRun(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	kernel, err := fs.ReadFile(specs.FS, specs.KernelV35)
	file := filepath.Join(h.dir, "kernel.tau")
	if err == nil {
		err = os.WriteFile(file, append(kernel, "# a new comment\n"...), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	h.change = func(c *config.Config) { c.Paths.KernelSpec = file }
	if held, decision, err := h.run(1, func() {}); !held || err != nil {
		t.Fatalf("want the position to be kept, got %q and %v", decision, err)
	}
	h.change = func(c *config.Config) { c.Paths.KernelSpec, c.Tick.Interval = file, 50*time.Millisecond }
	buys := countRecords(h.dir, `"side":"buy","result"`)
	h.background(Host{Log: io.Discard})
	waitFor(t, "a boot with the new specs", func() bool { return countRecords(h.dir, "a new comment") > 0 })
	if more, anomalies := countRecords(h.dir, `"side":"buy","result"`)-buys, countRecords(h.dir, `"anomalies"`); more > 0 || anomalies > 0 {
		t.Errorf("want no buy and no anomaly, got %d and %d", more, anomalies)
	}
}
