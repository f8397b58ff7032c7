package strategy_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// analyst passes prices through a file, a fork, a subprocess and a thread, and exits with a mean.
const analyst = `
import asyncio, io, multiprocessing, os, subprocess, sys, pandas
sys.stdin.readline()
path = os.environ["TMPDIR"] + "/prices.csv"
writer = multiprocessing.get_context("fork").Process(target=pandas.DataFrame({"close": [1, 2, 6]}).to_csv, args=[path])
writer.start()
writer.join()
frame = pandas.read_csv(io.BytesIO(subprocess.check_output(["cat", path], timeout=60)))
sys.exit(f"mean {asyncio.run(asyncio.to_thread(frame.close.rolling(2).mean)).iloc[-1]}")
`

func TestPandasRunsOnEveryLandlockLong(t *testing.T) {
	tier.Long(t)
	const python = "/usr/bin/python3"
	if err := exec.CommandContext(t.Context(), python, "-c", "import pandas").Run(); err != nil {
		tier.Missing(t, "pandas for %s", python)
	}
	sandboxtest.EachVersion(t, func(t *testing.T, _ int) {
		got := lastWords(t, strategy.Program{
			Command: []string{python, "-c", analyst}, Dir: t.TempDir(), Network: true, Port: 8080,
		})
		if want := "it exited: exit status 1: mean 4.0"; got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	})
}

func TestWarningsNameThePortThatLandlockLeavesOpen(t *testing.T) {
	t.Setenv("PYTHONPATH", "")
	const open = "the strategy's program can read the dashboard and a cloud's metadata service"
	want := map[int]string{1: open, 2: open, 3: open}
	sandboxtest.EachVersion(t, func(t *testing.T, version int) {
		p := strategy.Program{Command: []string{"sh"}, Network: true}
		got, _, _ := strings.Cut(strings.Join(p.Warnings(sandbox.Check()), "\n"), ",")
		if got != want[version] {
			t.Errorf("want %q, got %q", want[version], got)
		}
	})
}
