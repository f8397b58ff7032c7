package tauprocess

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

func TestFileEqualsTheEmbeddedEngine(t *testing.T) {
	watchLeftovers(t)
	o := useDouble(t, ProtocolFile)
	ticks := tier.Size(t, 2, 20)
	for _, name := range allSpecs(t) {
		src := spec(t, name)
		sameTicks(t, start(t, name, src, o), embedded(t, name, src), rand.New(rand.NewPCG(1, uint64(len(name)))), ticks)
	}
	requireEmpty(t, o.RunDir)
}

func TestFileEqualsTheEmbeddedEngineLong(t *testing.T) {
	tier.Long(t)
	TestFileEqualsTheEmbeddedEngine(t)
}

// fileTraps maps each fault of a tick to what File's error must say. The files are complete when
// the process ends. So a late row means a late end.
var fileTraps = map[double.Fault]string{
	double.ErrorText: "a syntax error in a value",
	double.Exit: "output ostate: expected 2 rows, 1 initial ones and the tick's, found 1 (the binary died: " +
		"exit status 0",
	double.Die:          "expected 2 rows, 1 initial ones and the tick's, found 1 (the binary was killed",
	double.Hang:         "the process did not exit by",
	double.HalfHang:     "the process did not exit by",
	double.Late:         "the process did not exit by",
	double.Symbol:       `row 1: output ostate: expected one value, 0 to 1, found another text of length 6`,
	double.Garbage:      `row 1: output ostate: expected one value, 0 to 1, found another text of length 7`,
	double.Endless:      "output ostate: the last line is truncated",
	double.Range:        `row 1: output ostate: expected one value, 0 to 1, found another text of length 2`,
	double.EmptyLine:    `row 1: output ostate: expected one value, 0 to 1, found another text of length 0`,
	double.LeadingZero:  `row 1: output ostate: expected one value, 0 to 1, found another text of length 2`,
	double.Twice:        "output om_ifailure_echo: expected 2 rows, 1 initial ones and the tick's, found 3",
	double.Missing:      "output ostate: expected 2 rows, 1 initial ones and the tick's, found 1",
	double.WrongMirror:  "expected the mirror of input ivolume, 1, found 0",
	double.OrphanedKill: "the process did not exit by",
	double.CutLine:      "output om_ifailure_echo: the last line is truncated",
}

func TestFileReportsAndSurvivesEveryFaultOfATick(t *testing.T) {
	src := spec(t, specs.KernelV35)
	for _, fault := range tier.Share(t, 6, double.TickFaults) {
		t.Run(string(fault), func(t *testing.T) {
			watchLeftovers(t)
			o := useDouble(t, ProtocolFile)
			e := start(t, specs.KernelV35, src, o)
			model := embedded(t, specs.KernelV35, src)
			rng := rand.New(rand.NewPCG(3, 4))
			sameTicks(t, e, model, rng, 3)

			t.Setenv("TAU_DOUBLE_FAULT", fmt.Sprintf("%s@0=1h", fault))
			once := filepath.Join(o.RunDir, "once") // where the binary may write
			t.Setenv("TAU_DOUBLE_ONCE", once)
			before := e.Snapshot()
			if strings.Contains(fileTraps[fault], "did not exit by") {
				e.(*File).StepDeadline = 300 * time.Millisecond
			}
			err := e.Step(context.Background(), []uint64{0, 1, 1, 1, 0}, make([]uint64, 18))
			healed(t, once)
			if err == nil || !strings.Contains(err.Error(), fileTraps[fault]) {
				t.Errorf("expected an error that names %q, found %v", fileTraps[fault], err)
			}
			if !slices.Equal(e.Snapshot(), before) {
				t.Errorf("expected the state %v unchanged, found %v", before, e.Snapshot())
			}
			e.(*File).StepDeadline = 20 * time.Second
			sameTicks(t, e, model, rng, 5)
			requireEmpty(t, o.RunDir)
		})
	}
}

func TestFileReportsAndSurvivesEveryFaultOfATickLong(t *testing.T) {
	tier.Long(t)
	TestFileReportsAndSurvivesEveryFaultOfATick(t)
}

func TestFileReportsWhyItCannotStart(t *testing.T) {
	for fault, want := range map[double.Fault]string{
		double.NeverStart:   "to start; give it more CPU",
		double.Unsat:        "the spec is unsatisfiable",
		double.WrongInitial: "initial row 0, output ostate: expected 0, the state it was started with, found 1",
		double.NoInitial:    "expected 2 rows, 1 initial ones and the tick's, found 1",
		double.Crash:        "no such file or directory (the binary died: exit status 134",
	} {
		o := useDouble(t, ProtocolFile, "TAU_DOUBLE_FAULT="+string(fault))
		if fault == double.NeverStart {
			o.StartDeadline = 300 * time.Millisecond
		}
		if _, err := New(context.Background(), specs.KernelV35, spec(t, specs.KernelV35), o); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected %q, found %v", fault, want, err)
		}
		requireEmpty(t, o.RunDir)
	}
}

func TestBinaryThatExitsAtOnceMayBeTooOld(t *testing.T) {
	for _, protocol := range []Protocol{ProtocolFile, ProtocolSession} {
		o := useDouble(t, protocol, "TAU_DOUBLE_FAULT="+string(double.Crash))
		_, err := New(context.Background(), specs.KernelV35, spec(t, specs.KernelV35), o)
		if err == nil || !strings.Contains(err.Error(), "needs a Tau from April 2026 or later") {
			t.Errorf("%s: expected a hint at the version, found %v", protocol, err)
		}
	}
}

func TestContextEndsAStepOfFile(t *testing.T) {
	watchLeftovers(t)
	o := useDouble(t, ProtocolFile)
	src := spec(t, specs.KernelV35)
	e := start(t, specs.KernelV35, src, o)
	t.Setenv("TAU_DOUBLE_FAULT", string(double.Hang))
	ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
	defer cancel()
	if err := e.Step(ctx, make([]uint64, 5), make([]uint64, 18)); err == nil ||
		!strings.Contains(err.Error(), context.DeadlineExceeded.Error()) {
		t.Errorf("expected %v, found %v", context.DeadlineExceeded, err)
	}
	requireEmpty(t, o.RunDir)
}

func TestRelativePathsAreRelativeToTheDaemonsFolder(t *testing.T) {
	o := useDouble(t, ProtocolFile)
	src := spec(t, specs.EntryAdapter)
	dir, name := filepath.Split(o.Binary)
	t.Chdir(dir)
	o.Binary = name
	start(t, specs.EntryAdapter, src, o)
	o.Root = "."
	o.Binary = "/" + name
	start(t, specs.EntryAdapter, src, o)
}

func TestAdviceForAFailedStartFitsItsCauseAndItsPlace(t *testing.T) {
	for _, c := range []struct {
		fault     double.Fault
		inPod     bool
		want, not string
	}{
		{double.Killed, true, "ran out of memory; raise spec.pod.resources.limits.memory", "April"},
		{double.Killed, false, "ran out of memory; give taud more memory", "April"},
		{double.NeverStart, true, "more CPU in spec.pod.resources", "--"},
		{double.NeverStart, false, "raise --tau-start-deadline", "spec.pod"},
	} {
		for _, protocol := range []Protocol{ProtocolFile, ProtocolSession} {
			o := useDouble(t, protocol, "TAU_DOUBLE_FAULT="+string(c.fault))
			o.InPod = c.inPod
			if c.fault == double.NeverStart {
				o.StartDeadline = 300 * time.Millisecond
			}
			_, err := New(t.Context(), specs.KernelV35, spec(t, specs.KernelV35), o)
			if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), c.not) {
				t.Errorf("%s, %+v: found %v", protocol, c, err)
			}
		}
	}
}
