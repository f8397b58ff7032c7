package tauprocess

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/daemon/test/langtest"
	"github.com/taudaemon/taudaemon/specs"
)

// The tests in this file run the real Tau binary. It is not part of the project, so they are
// skipped unless TAUD_TAU_BINARY names one. They show that the stand-in for the binary behaves like
// the real one. TAUD_TAU_ROUNDS makes them longer.
//
//	TAUD_TAU_BINARY=/usr/bin/tau go test -run Real -timeout 0 -v ./daemon/internal/tauprocess

// realBinary returns the path of the binary, or skips the test.
func realBinary(t testing.TB) string {
	t.Helper()
	path := os.Getenv("TAUD_TAU_BINARY")
	if path == "" {
		t.Skip("TAUD_TAU_BINARY names no Tau binary")
	}
	return path
}

// useReal returns options that run the real binary. The deadlines are long, because the machine may
// be busy.
func useReal(t testing.TB, protocol Protocol) Options {
	t.Helper()
	return Options{Binary: realBinary(t), Protocol: protocol, RunDir: t.TempDir(), StepDeadline: 5 * time.Minute,
		StartDeadline: 5 * time.Minute}
}

func rounds(t testing.TB) int {
	t.Helper()
	n, err := strconv.Atoi(os.Getenv("TAUD_TAU_ROUNDS"))
	if err != nil || n < 1 {
		return 1
	}
	return n
}

// TestRealBinaryEqualsTheEmbeddedEngineOnTheShippedSpecs also logs what each process costs in
// memory and in processor time. A busy machine hardly changes the processor time.
func TestRealBinaryEqualsTheEmbeddedEngineOnTheShippedSpecs(t *testing.T) {
	realBinary(t)
	for _, name := range allSpecs(t) {
		t.Run(name, func(t *testing.T) {
			o := useReal(t, ProtocolSession)
			n := 50 * rounds(t)
			src := spec(t, name)
			e := start(t, name, src, o).(*Session)
			started := processorTime(t, e.link.pid)
			model := embedded(t, name, src)
			rng := rand.New(rand.NewPCG(1, uint64(len(name))))
			var ticks []time.Duration
			for range n {
				before := processorTime(t, e.link.pid)
				sameTicks(t, e, model, rng, 1)
				ticks = append(ticks, processorTime(t, e.link.pid)-before)
			}
			t.Logf("%d ticks equal; processor time: %v to start, %v a tick, at most %v; %d MB",
				n, started.Round(time.Millisecond), median(ticks).Round(10*time.Microsecond),
				slices.Max(ticks).Round(10*time.Microsecond),
				residentBytes(t, e.link.pid)/1_000_000)
			sameTicks(t, resume(t, e, src, o), model, rng, 5)
		})
	}
}

func TestRealBinaryEqualsTheEmbeddedEngineWithAProcessATick(t *testing.T) {
	realBinary(t)
	for _, name := range allSpecs(t) {
		t.Run(name, func(t *testing.T) {
			src := spec(t, name)
			sameTicks(t, start(t, name, src, useReal(t, ProtocolFile)), embedded(t, name, src),
				rand.New(rand.NewPCG(1, uint64(len(name)))), 3*rounds(t))
		})
	}
}

// processorTime returns the processor time that all threads of a process used.
func processorTime(t testing.TB, pid int) (sum time.Duration) {
	t.Helper()
	threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range threads {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		ns, err := strconv.ParseInt(strings.Fields(string(text))[0], 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		sum += time.Duration(ns)
	}
	return sum
}

func residentBytes(t testing.TB, pid int) int {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		t.Fatal(err)
	}
	pages, err := strconv.Atoi(strings.Fields(string(text))[1])
	if err != nil {
		t.Fatal(err)
	}
	return pages * os.Getpagesize()
}

func TestRealBinaryGivesTheRecordedRows(t *testing.T) {
	realBinary(t)
	for _, dir := range slices.Concat(corpus(t, recorded), corpus(t, "../../tau/lang/testdata/cases")) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			src, err := os.ReadFile(filepath.Join(dir, "spec.tau"))
			if err != nil {
				t.Fatal(err)
			}
			e := start(t, "spec.tau", src, useReal(t, ProtocolSession))
			out := make([]uint64, len(e.Info().Outputs))
			want := readRows(t, filepath.Join(dir, "outputs.csv"))[e.Info().Lookback:]
			for tick, in := range readRows(t, filepath.Join(dir, "inputs.csv")) {
				if err := e.Step(context.Background(), in, out); err != nil {
					t.Fatalf("tick %d: expected a verdict, found %v", tick, err)
				}
				if !slices.Equal(out, want[tick]) {
					t.Fatalf("tick %d: expected %v, found %v", tick, want[tick], out)
				}
			}
		})
	}
}

// TestRealBinaryEqualsTheEmbeddedEngineOnRandomSpecs uses specs that the checker accepts. The
// binary calls some of them unsatisfiable, never starts on some, or is too slow. Such specs have no
// verdict. The test counts them and does not fail. All other specs must give the rows of the
// embedded engine.
func TestRealBinaryEqualsTheEmbeddedEngineOnRandomSpecs(t *testing.T) {
	realBinary(t)
	for name, shape := range map[string]langtest.Shape{
		"bits":              {BitsOnly: true, Flat: true},
		"bits in branches":  {BitsOnly: true},
		"words":             {Flat: true},
		"words in branches": {},
	} {
		t.Run(name, func(t *testing.T) {
			o := useReal(t, ProtocolSession)
			o.StartDeadline = 30 * time.Second
			o.StepDeadline = 20 * time.Second
			equal := 0
			outcomes := map[string]int{}
			for seed := range 25 * rounds(t) {
				text := rapid.Custom(shape.Draw).Example(seed)
				if _, err := lang.Validate("random.tau", []byte(text)); err != nil {
					outcomes["refused by the checker"]++
					continue
				}
				switch outcome := compareRandom(t, text, uint64(seed), o); outcome {
				case "":
					equal++
				default:
					outcomes[outcome]++
					t.Logf("seed %d: %s\n%s", seed, outcome, text)
				}
			}
			t.Logf("%d equal, others: %v", equal, outcomes)
		})
	}
}

// compareRandom runs a spec in both engines, and again from a later state. If nothing could be
// compared, it returns the reason.
func compareRandom(t *testing.T, text string, seed uint64, o Options) (outcome string) {
	t.Helper()
	model := embedded(t, "random.tau", []byte(text))
	rng := rand.New(rand.NewPCG(seed, 1))
	e, err := New(context.Background(), "random.tau", []byte(text), o)
	if err != nil {
		return why(err)
	}
	defer func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	}()
	info := model.Info()
	got := make([]uint64, len(info.Outputs))
	want := make([]uint64, len(info.Outputs))
	for tick := range 30 {
		if tick == 20 {
			o.State = e.Snapshot()
			later, err := New(context.Background(), "random.tau", []byte(text), o)
			if err != nil {
				return why(err)
			}
			if err := e.Close(); err != nil {
				t.Error(err)
			}
			e = later
		}
		in := randomInputs(rng, info)
		if err := model.Step(context.Background(), in, want); err != nil {
			t.Fatal(err)
		}
		if err := e.Step(context.Background(), in, got); err != nil {
			return why(err)
		}
		if !slices.Equal(got, want) {
			t.Errorf("seed %d, tick %d, inputs %v: expected %v, found %v\n%s", seed, tick, in, want, got, text)
			return "different"
		}
	}
	return ""
}

func why(err error) string {
	for _, text := range []string{"unsat", "mirror", "reported", "died"} {
		if strings.Contains(err.Error(), text) {
			return err.Error()
		}
	}
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded) {
		return "too slow"
	}
	return err.Error()
}

func TestRealBinaryThatIsKilledIsReplaced(t *testing.T) {
	o := useReal(t, ProtocolSession)
	src := spec(t, specs.KernelV35)
	e := start(t, specs.KernelV35, src, o)
	model := embedded(t, specs.KernelV35, src)
	rng := rand.New(rand.NewPCG(5, 6))
	sameTicks(t, e, model, rng, 20)
	for range 3 {
		l := linkOf(e)
		if err := syscall.Kill(l.pid, syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		<-l.done
		e = resume(t, e, src, o)
		sameTicks(t, e, model, rng, 20)
	}
}
