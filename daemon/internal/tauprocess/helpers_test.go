package tauprocess

import (
	"context"
	"encoding/csv"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/specs"
)

func TestMain(m *testing.M) {
	if double.Asked() {
		double.Main()
	}
	os.Exit(m.Run())
}

// useDouble makes this test program act as the Tau binary, and returns the options to run it. Each
// order is "NAME=value". The deadlines are long, because the machine may be busy. A test that waits
// for a deadline sets its own.
func useDouble(t testing.TB, protocol Protocol, orders ...string) Options {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the Tau binary is supported only on Linux")
	}
	path, err := double.Path()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("TAU_DOUBLE", "1")
	for _, o := range orders {
		name, value, _ := strings.Cut(o, "=")
		t.Setenv(name, value)
	}
	return Options{
		Binary:        path,
		Protocol:      protocol,
		RunDir:        t.TempDir(),
		StepDeadline:  20 * time.Second,
		StartDeadline: 20 * time.Second,
	}
}

func spec(t testing.TB, name string) []byte {
	t.Helper()
	src, err := specs.FS.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return src
}

func embedded(t testing.TB, name string, src []byte) *tau.Embedded {
	t.Helper()
	e, err := tau.NewEmbedded(name, src)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// healed makes sure that the double's fault does not happen again. On a busy machine the double may
// be killed before it could note that itself.
func healed(t *testing.T, once string) {
	t.Helper()
	if err := os.WriteFile(once, nil, 0o600); err != nil {
		t.Fatal(err)
	}
}

// start makes an engine and closes it at the end of the test.
func start(t testing.TB, name string, src []byte, o Options) tau.Engine {
	t.Helper()
	e, err := New(context.Background(), name, src, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Errorf("expected Close to leave nothing, found %v", err)
		}
	})
	return e
}

// linkOf returns the process of a Session.
func linkOf(e tau.Engine) *link { return e.(*Session).link }

// resume closes e, and starts another engine from its state.
func resume(t testing.TB, e tau.Engine, src []byte, o Options) tau.Engine {
	t.Helper()
	o.State = e.Snapshot()
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	return start(t, e.Info().SpecName, src, o)
}

// randomInputs returns a row of inputs. Bits are 1 more often than 0, so that the kernel trades.
func randomInputs(rng *rand.Rand, info tau.Info) []uint64 {
	in := make([]uint64, len(info.Inputs))
	for i, s := range info.Inputs {
		switch in[i] = rng.Uint64() & s.Max(); rng.IntN(5) {
		case 0:
			in[i] = s.Max()
		case 1:
			in[i] &= 3
		}
	}
	return in
}

// sameTicks runs n ticks in both engines, and compares every output and the state after each tick.
func sameTicks(t testing.TB, got, want tau.Engine, rng *rand.Rand, n int) {
	t.Helper()
	info := want.Info()
	a := make([]uint64, len(info.Outputs))
	b := make([]uint64, len(info.Outputs))
	for tick := range n {
		in := randomInputs(rng, info)
		if err := want.Step(context.Background(), in, b); err != nil {
			t.Fatal(err)
		}
		if err := got.Step(context.Background(), in, a); err != nil {
			t.Fatalf("tick %d: expected a verdict, found %v", tick, err)
		}
		if !slices.Equal(a, b) {
			t.Fatalf("tick %d, inputs %v: expected %v, found %v", tick, in, b, a)
		}
		if !slices.Equal(got.Snapshot(), want.Snapshot()) {
			t.Fatalf("tick %d: expected the state %v, found %v", tick, want.Snapshot(), got.Snapshot())
		}
	}
}

func allSpecs(t testing.TB) []string {
	t.Helper()
	var names []string
	err := fs.WalkDir(specs.FS, ".", func(path string, d fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".tau") {
			names = append(names, path)
		}
		return err
	})
	if err != nil || len(names) < 10 {
		t.Fatalf("expected ten specs, found %v, %v", names, err)
	}
	return names
}

// corpus returns the folders of recorded cases, each with spec.tau, inputs.csv and outputs.csv.
func corpus(t testing.TB, dir string) []string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, "*", "spec.tau"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range found {
		found[i] = filepath.Dir(found[i])
	}
	return found
}

func readRows(t testing.TB, file string) (rows [][]uint64) {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	lines, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range lines[1:] {
		row := make([]uint64, len(line))
		for i, s := range line {
			if row[i], err = strconv.ParseUint(s, 10, 64); err != nil {
				t.Fatal(err)
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// leftovers counts what an engine must not leave behind.
type leftovers struct {
	goroutines, files int
	processes         []string
}

func count(t testing.TB) (l leftovers) {
	t.Helper()
	l.goroutines = runtime.NumGoroutine()
	fds, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Fatal(err)
	}
	l.files = len(fds)
	l.processes = descendants(t)
	return l
}

// descendants returns the processes that this test started as the Tau binary, whatever their parent
// is now.
func descendants(t testing.TB) (found []string) {
	t.Helper()
	all, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		t.Fatal(err)
	}
	mark := "TAU_DOUBLE_OWNER=" + strconv.Itoa(os.Getpid()) + "\x00"
	for _, file := range all {
		if env, err := os.ReadFile(file); err == nil && strings.Contains(string(env), mark) &&
			filepath.Dir(file) != "/proc/"+strconv.Itoa(os.Getpid()) {
			found = append(found, filepath.Base(filepath.Dir(file)))
		}
	}
	return found
}

// watchLeftovers checks at the end of a test that no process, file or goroutine is left.
func watchLeftovers(t *testing.T) {
	t.Helper()
	t.Setenv("TAU_DOUBLE_OWNER", strconv.Itoa(os.Getpid()))
	before := count(t)
	t.Cleanup(func() {
		var after leftovers
		// The last goroutine may still be ending.
		for end := time.Now().Add(5 * time.Second); time.Now().Before(end); runtime.Gosched() {
			if after = count(t); after.goroutines <= before.goroutines && after.files <= before.files &&
				len(after.processes) == 0 {
				return
			}
		}
		buf := make([]byte, 1<<16)
		t.Errorf("expected %+v, found %+v\n%s", before, after, buf[:runtime.Stack(buf, true)])
	})
}

func requireEmpty(t testing.TB, dir string) {
	t.Helper()
	left, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range left {
		if e.Name() == "once" { // the double's own
			continue
		}
		t.Errorf("expected no folder of a process to be left, found %s", e.Name())
	}
}
