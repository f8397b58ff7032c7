package tauprocess

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

func TestSessionEqualsTheEmbeddedEngineOverThousandsOfTicks(t *testing.T) {
	watchLeftovers(t)
	o := useDouble(t, ProtocolSession)
	for _, name := range allSpecs(t) {
		t.Run(name, func(t *testing.T) {
			src := spec(t, name)
			n := 1000
			if name == specs.KernelV35 {
				n = 5000
			}
			n = tier.Size(t, 50, n)
			sameTicks(t, start(t, name, src, o), embedded(t, name, src), rand.New(rand.NewPCG(1, uint64(len(name)))), n)
		})
	}
	requireEmpty(t, o.RunDir)
}

func TestSessionEqualsTheEmbeddedEngineOverThousandsOfTicksLong(t *testing.T) {
	tier.Long(t)
	TestSessionEqualsTheEmbeddedEngineOverThousandsOfTicks(t)
}

// recorded holds recorded runs of the real Tau binary. Its README describes them.
const recorded = "../../tau/testdata/recorded"

// TestRecordedRuns answers as in every recorded run, and compares inputs and outputs on both sides.
func TestRecordedRuns(t *testing.T) {
	for _, c := range []struct {
		name, dir string
		atLeast   int
	}{
		{"of the real binary", recorded, 91},
		{"of our own corpus", "../../tau/lang/testdata/cases", 5},
	} {
		t.Run(c.name, func(t *testing.T) {
			cases := corpus(t, c.dir)
			if len(cases) < c.atLeast {
				t.Fatalf("expected at least %d cases, found %d", c.atLeast, len(cases))
			}
			for _, dir := range tier.Share(t, 6, cases) {
				t.Run(filepath.Base(dir), func(t *testing.T) { replay(t, dir) })
			}
		})
	}
}

func TestRecordedRunsLong(t *testing.T) {
	tier.Long(t)
	TestRecordedRuns(t)
}

func replay(t *testing.T, dir string) {
	src, err := os.ReadFile(filepath.Join(dir, "spec.tau"))
	if err != nil {
		t.Fatal(err)
	}
	o := useDouble(t, ProtocolSession, "TAU_DOUBLE_REPLAY=../recorded")
	if err := os.CopyFS(filepath.Join(o.RunDir, "recorded"), os.DirFS(dir)); err != nil { // where the binary may read
		t.Fatal(err)
	}
	e := start(t, "spec.tau", src, o)
	k := e.Info().Lookback
	out := make([]uint64, len(e.Info().Outputs))
	want := readRows(t, filepath.Join(dir, "outputs.csv"))
	for tick, in := range readRows(t, filepath.Join(dir, "inputs.csv")) {
		if err := e.Step(context.Background(), in, out); err != nil {
			t.Fatalf("tick %d: expected a verdict, found %v", tick, err)
		}
		if !slices.Equal(out, want[tick+k]) {
			t.Fatalf("tick %d: expected %v, found %v", tick, want[tick+k], out)
		}
	}
}

func TestInfoNamesTheBinaryAndTheSpec(t *testing.T) {
	o := useDouble(t, ProtocolSession)
	i := start(t, specs.KernelV35, spec(t, specs.KernelV35), o).Info()
	want := embedded(t, specs.KernelV35, spec(t, specs.KernelV35)).Info()
	if i.Engine != "tau" || i.Version != double.Version || i.SpecDigest != want.SpecDigest ||
		i.SpecName != want.SpecName {
		t.Errorf("expected the binary, its version and the spec, found %+v", i)
	}
	b, err := os.ReadFile(o.Binary)
	if err != nil {
		t.Fatal(err)
	}
	if i.BinaryDigest != tau.Digest(b) {
		t.Errorf("binary digest: expected %s, found %s", tau.Digest(b), i.BinaryDigest)
	}
	if i.Lookback != want.Lookback || !slices.Equal(i.Inputs, want.Inputs) || !slices.Equal(i.Outputs, want.Outputs) ||
		!slices.Equal(i.State, want.State) {
		t.Errorf("expected the interface %+v, found %+v", want, i)
	}
}

// traps maps each fault of a tick to what Session's error must say.
var traps = map[double.Fault]string{
	double.ErrorText:    "a syntax error in a value",
	double.Exit:         "the binary died: exit status 0",
	double.Die:          "the binary was killed, which usually means that it ran out of memory",
	double.Hang:         "output ostate: expected a line, found none",
	double.HalfHang:     "output om_ifailure_echo: expected a line, found none",
	double.Late:         "output ostate: expected a line, found none",
	double.Symbol:       `output ostate: expected one value, 0 to 1, found another text of length 6`,
	double.Garbage:      `output ostate: expected one value, 0 to 1, found another text of length 7`,
	double.Endless:      "output ostate: expected a line of at most 20 digits, found more than 512 bytes",
	double.Range:        `output ostate: expected one value, 0 to 1, found another text of length 2`,
	double.EmptyLine:    `output ostate: expected one value, 0 to 1, found another text of length 0`,
	double.LeadingZero:  `output ostate: expected one value, 0 to 1, found another text of length 2`,
	double.Twice:        "output om_ifailure_echo: expected one line, found more",
	double.Missing:      "output ostate: expected a line, found none",
	double.WrongMirror:  "expected the mirror of input ivolume, 1, found 0",
	double.OrphanedKill: "output ostate: expected a line, found none",
	double.CutLine:      "the binary died: exit status 0",
}

func TestSessionReportsEveryFaultOfATick(t *testing.T) {
	if len(traps) != len(double.TickFaults) {
		t.Errorf("expected an error for each of %d faults, found %d", len(double.TickFaults), len(traps))
	}
	for _, fault := range tier.Share(t, 6, double.TickFaults) {
		t.Run(string(fault), func(t *testing.T) {
			watchLeftovers(t)
			o := useDouble(t, ProtocolSession, fmt.Sprintf("TAU_DOUBLE_FAULT=%s@3=1h", fault))
			once := filepath.Join(o.RunDir, "once") // where the binary may write
			t.Setenv("TAU_DOUBLE_ONCE", once)
			src := spec(t, specs.KernelV35)
			e := start(t, specs.KernelV35, src, o)
			model := embedded(t, specs.KernelV35, src)
			rng := rand.New(rand.NewPCG(3, 4))
			sameTicks(t, e, model, rng, 3)

			before := e.Snapshot()
			// Else the binary answers, perhaps late on a busy machine.
			if strings.HasSuffix(traps[fault], "found none") {
				e.(*Session).StepDeadline = 300 * time.Millisecond
			}
			begin := time.Now()
			err := e.Step(context.Background(), []uint64{0, 1, 1, 1, 0}, make([]uint64, 18))
			healed(t, once)
			if took := time.Since(begin); took > 15*time.Second {
				t.Errorf("expected an end soon after the deadline of 300ms, or after the fault; found %v", took)
			}
			if err == nil || !strings.HasPrefix(err.Error(), specs.KernelV35+": no verdict: ") ||
				!strings.Contains(err.Error(), traps[fault]) {
				t.Errorf("expected an error that names %q, found %v", traps[fault], err)
			}
			if !slices.Equal(e.Snapshot(), before) {
				t.Errorf("expected the state %v unchanged, found %v", before, e.Snapshot())
			}
			if again := e.Step(context.Background(), make([]uint64, 5), make([]uint64, 18)); again == nil {
				t.Error("expected no verdict from a process that has failed")
			}
			sameTicks(t, resume(t, e, src, o), model, rng, 30)
		})
	}
}

func TestSessionReportsEveryFaultOfATickLong(t *testing.T) {
	tier.Long(t)
	TestSessionReportsEveryFaultOfATick(t)
}

func TestSessionReportsEveryFaultOfAStartLong(t *testing.T) {
	tier.Long(t)
	for fault, want := range map[double.Fault]string{
		double.NeverStart:   "start: the binary needs more than 300ms to start; give it more CPU",
		double.Unsat:        "start: the binary reported an error: the spec is unsatisfiable",
		double.Crash:        "start: the binary died: exit status 134, having reported: an uncaught exception",
		double.WrongInitial: "start: initial row 0, output ostate: expected 0, the state it was started with, found 1",
		double.NoInitial:    "(initial row 0: output ostate: expected a line, found none",
		double.NoVersion:    "--version: no output within 5s",
	} {
		t.Run(string(fault), func(t *testing.T) {
			watchLeftovers(t)
			o := useDouble(t, ProtocolSession, "TAU_DOUBLE_FAULT="+string(fault))
			o.StartDeadline = 300 * time.Millisecond
			if fault == double.WrongInitial || fault == double.Crash || fault == double.Unsat {
				o.StartDeadline = 20 * time.Second
			}
			e, err := New(context.Background(), specs.KernelV35, spec(t, specs.KernelV35), o)
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("expected %q, found %v", want, err)
			}
			if e != nil {
				t.Errorf("expected no engine with an error, found %T", e)
			}
			requireEmpty(t, o.RunDir)
		})
	}
}

func TestProcessThatDiesBetweenTicksFailsTheNext(t *testing.T) {
	for _, how := range []string{"killed", "ended by itself after a row"} {
		t.Run(how, func(t *testing.T) {
			watchLeftovers(t)
			orders := []string{}
			if how != "killed" {
				orders = []string{"TAU_DOUBLE_FAULT=" + string(double.ExitAfter) + "@19",
					"TAU_DOUBLE_ONCE=../once"}
			}
			o := useDouble(t, ProtocolSession, orders...)
			src := spec(t, specs.KernelV35)
			rng := rand.New(rand.NewPCG(7, 8))
			e := start(t, specs.KernelV35, src, o)
			model := embedded(t, specs.KernelV35, src)
			sameTicks(t, e, model, rng, 20)
			l := linkOf(e)
			if how == "killed" {
				if err := syscall.Kill(l.pid, syscall.SIGKILL); err != nil {
					t.Fatal(err)
				}
			}
			<-l.done
			err := e.Step(context.Background(), make([]uint64, 5), make([]uint64, 18))
			if err == nil || !errors.As(err, new(*deathError)) {
				t.Errorf("expected the death, found %v", err)
			}
		})
	}
}

func TestExtraLineIsNotReadByTheNextTick(t *testing.T) {
	watchLeftovers(t)
	o := useDouble(t, ProtocolSession)
	src := spec(t, specs.KernelV35)
	rng := rand.New(rand.NewPCG(9, 10))
	e := start(t, specs.KernelV35, src, o)
	model := embedded(t, specs.KernelV35, src)
	sameTicks(t, e, model, rng, 1)
	outs := linkOf(e).outs
	if _, err := outs[len(outs)-1].file.WriteString("0\n"); err != nil {
		t.Fatal(err)
	}
	err := e.Step(context.Background(), make([]uint64, 5), make([]uint64, 18))
	if err == nil || !strings.Contains(err.Error(),
		"output om_ifailure_echo: found an extra or late line before this tick's inputs") {
		t.Errorf("expected the line too many to be named, found %v", err)
	}
}

func TestMegabyteOfTextIsIgnored(t *testing.T) {
	o := useDouble(t, ProtocolSession, "TAU_DOUBLE_FAULT="+string(double.Chatter)+"@1")
	src := spec(t, specs.KernelV35)
	e := start(t, specs.KernelV35, src, o)
	sameTicks(t, e, embedded(t, specs.KernelV35, src), rand.New(rand.NewPCG(11, 12)), 20)
	out := &linkOf(e).out
	out.mu.Lock() // the process may still print
	defer out.mu.Unlock()
	if n := cap(out.kept); n > 1<<17 {
		t.Errorf("expected a bounded part of the text in memory, found %d bytes", n)
	}
}

func TestContextEndsAStepOfSession(t *testing.T) {
	src := spec(t, specs.KernelV35)
	for name, with := range map[string]func() (context.Context, context.CancelFunc){
		"a deadline before the tick's own": func() (context.Context, context.CancelFunc) {
			return context.WithTimeout(context.Background(), 100*time.Millisecond)
		},
		"cancelled in mid-tick": func() (context.Context, context.CancelFunc) {
			ctx, cancel := context.WithCancel(context.Background())
			time.AfterFunc(100*time.Millisecond, cancel)
			return ctx, cancel
		},
	} {
		t.Run(name, func(t *testing.T) {
			watchLeftovers(t)
			o := useDouble(t, ProtocolSession, "TAU_DOUBLE_FAULT="+string(double.Hang)+"@0",
				"TAU_DOUBLE_ONCE=../once")
			e := start(t, specs.KernelV35, src, o)
			ctx, cancel := with()
			defer cancel()
			if err := e.Step(ctx, make([]uint64, 5), make([]uint64, 18)); err == nil {
				t.Error("expected an error")
			}
		})
	}
	t.Run("done before the tick: nothing is written and the process stays", func(t *testing.T) {
		e := start(t, specs.KernelV35, src, useDouble(t, ProtocolSession))
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		if err := e.Step(ctx, make([]uint64, 5), make([]uint64, 18)); !errors.Is(err, context.Canceled) {
			t.Errorf("expected %v, found %v", context.Canceled, err)
		}
		sameTicks(t, e, embedded(t, specs.KernelV35, src), rand.New(rand.NewPCG(15, 16)), 10)
	})
}

func TestSessionStartsFromAStateAndCannotChangeIt(t *testing.T) {
	watchLeftovers(t)
	o := useDouble(t, ProtocolSession)
	for _, name := range []string{specs.KernelV35, specs.CooldownLimiter} {
		src := spec(t, name)
		rng := rand.New(rand.NewPCG(19, 20))
		model := embedded(t, name, src)
		out := make([]uint64, len(model.Info().Outputs))
		for range 50 {
			if err := model.Step(context.Background(), randomInputs(rng, model.Info()), out); err != nil {
				t.Fatal(err)
			}
		}
		o.State = model.Snapshot()
		e := start(t, name, src, o)
		if err := e.Restore(o.State); err != nil {
			t.Fatal(err)
		}
		sameTicks(t, e, model, rng, 50)

		other := e.Snapshot()
		other[0] ^= 1
		if err := e.Restore(other); err != nil {
			t.Fatal(err)
		}
		if err := e.Step(context.Background(), randomInputs(rng, model.Info()), out); !errors.Is(err, errStopped) {
			t.Errorf("expected no verdict from a process with another state, found %v", err)
		}
	}
}

func TestWrongRestoreKeepsTheState(t *testing.T) {
	for _, protocol := range []Protocol{ProtocolSession, ProtocolFile} {
		e := start(t, specs.KernelV35, spec(t, specs.KernelV35), useDouble(t, protocol))
		before := e.Snapshot()
		for want, state := range map[string][]uint64{
			"expected 9 snapshot values, found 2":                                     {0, 1},
			"snapshot value 1, osell_signal of 1 ticks ago: expected 0 to 1, found 2": {0, 2, 0, 0, 0, 0, 0, 0, 0},
		} {
			if err := e.Restore(state); err == nil || !strings.HasSuffix(err.Error(), want) {
				t.Errorf("expected %q, found %v", want, err)
			}
		}
		if !slices.Equal(e.Snapshot(), before) {
			t.Errorf("expected %v, found %v", before, e.Snapshot())
		}
	}
}

func TestInputsThatDoNotFitAreNeverWritten(t *testing.T) {
	for _, protocol := range []Protocol{ProtocolSession, ProtocolFile} {
		src := spec(t, specs.KernelV35)
		e := start(t, specs.KernelV35, src, useDouble(t, protocol))
		var value *lang.ValueError
		if err := e.Step(context.Background(), []uint64{0, 0, 2, 0, 0}, make([]uint64, 18)); !errors.As(err, &value) ||
			value.Stream.Name != "itrend" {
			t.Errorf("expected itrend to be named, found %v", err)
		}
		var shape *lang.ShapeError
		if err := e.Step(context.Background(), []uint64{0}, make([]uint64, 18)); !errors.As(err, &shape) {
			t.Errorf("expected the number of inputs, found %v", err)
		}
		sameTicks(t, e, embedded(t, specs.KernelV35, src), rand.New(rand.NewPCG(21, 22)), 3)
	}
}

func TestBinaryThatWasReplacedIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tau")
	self, err := double.Path()
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	// What follows a program's end changes its bytes and not what it does.
	script := func(comment string) {
		if err := os.WriteFile(path, append(program[:len(program):len(program)], comment...), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	script("one")
	o := useDouble(t, ProtocolFile)
	o.Binary = path
	e := start(t, specs.EntryAdapter, spec(t, specs.EntryAdapter), o)
	in := make([]uint64, len(e.Info().Inputs))
	out := make([]uint64, len(e.Info().Outputs))
	script("one") // the same bytes, written again
	if err := e.Step(context.Background(), in, out); err != nil {
		t.Errorf("expected the same bytes to be good, found %v", err)
	}
	script("two")
	if err := e.Step(context.Background(), in, out); err == nil ||
		!strings.Contains(err.Error(), "the file has changed since startup") {
		t.Errorf("expected the other binary to be refused, found %v", err)
	}
}

func TestNewRefuses(t *testing.T) {
	good := useDouble(t, ProtocolSession)
	for want, change := range map[string]func(*Options){
		"binary: expected the path of a Tau binary, found none": func(o *Options) { o.Binary = "" },
		"binary: open /nowhere/tau: no such file or directory":  func(o *Options) { o.Binary = "/nowhere/tau" },
		"expected an executable file, found mode drwx":          func(o *Options) { o.Binary = t.TempDir() },
		`protocol: expected Session or File, found "Telepathy"`: func(o *Options) { o.Protocol = "Telepathy" },
		"step deadline and start deadline must not be negative": func(o *Options) { o.StepDeadline = -1 },
		"run chmod +x on it": func(o *Options) { o.Binary = "doc.go" },
		"/nowhere/run":       func(o *Options) { o.RunDir = "/nowhere/run" },
	} {
		o := good
		change(&o)
		if _, err := New(context.Background(), specs.KernelV35, spec(t, specs.KernelV35), o); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("expected %q, found %v", want, err)
		}
	}
	if _, err := New(context.Background(), "bad.tau", []byte("always"), good); len(lang.Findings(err)) == 0 {
		t.Errorf("expected the checker's findings, found %v", err)
	}
}
