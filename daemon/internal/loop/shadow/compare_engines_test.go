package shadow_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/shadow"
	"github.com/taudaemon/taudaemon/daemon/internal/tauprocess"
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

func embedded(t *testing.T, name string) *tau.Embedded {
	t.Helper()
	src, err := specs.FS.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	e, err := tau.NewEmbedded(name, src)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// both returns the stand-in for the binary, compared with the embedded engine.
func both(t *testing.T, name string, protocol tauprocess.Protocol) *shadow.Engine {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("the Tau binary is supported only on Linux")
	}
	path, err := double.Path()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("TAU_DOUBLE", "1")
	src, err := specs.FS.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	real, err := tauprocess.New(context.Background(), name, src, tauprocess.Options{
		Binary:        path,
		Protocol:      protocol,
		RunDir:        t.TempDir(),
		StepDeadline:  20 * time.Second,
		StartDeadline: 20 * time.Second,
	})
	if err != nil {
		t.Fatal(err)
	}
	e, err := shadow.New(real, embedded(t, name))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	})
	return e
}

func ticks(t *testing.T, e, model tau.Engine, rng *rand.Rand, n int) {
	t.Helper()
	out := make([]uint64, len(model.Info().Outputs))
	want := make([]uint64, len(model.Info().Outputs))
	for range n {
		in := make([]uint64, len(model.Info().Inputs))
		for i, s := range model.Info().Inputs {
			in[i] = rng.Uint64() & s.Max()
		}
		if err := model.Step(context.Background(), in, want); err != nil {
			t.Fatal(err)
		}
		if err := e.Step(context.Background(), in, out); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(out, want) || !slices.Equal(e.Snapshot(), model.Snapshot()) {
			t.Fatalf("expected %v, found %v", want, out)
		}
	}
}

func TestEnginesThatAgreeGiveTheVerdict(t *testing.T) {
	for _, name := range []string{specs.KernelV35, specs.ProfitWitness, specs.CooldownLimiter} {
		ticks(t, both(t, name, tauprocess.ProtocolSession), embedded(t, name), rand.New(rand.NewPCG(1, 2)), 300)
	}
}

func TestDisagreementNamesSpecStreamTickAndBothValues(t *testing.T) {
	for _, protocol := range []tauprocess.Protocol{tauprocess.ProtocolSession, tauprocess.ProtocolFile} {
		t.Run(string(protocol), func(t *testing.T) {
			t.Setenv("TAU_DOUBLE_ONCE", "../once")
			if protocol == tauprocess.ProtocolSession {
				t.Setenv("TAU_DOUBLE_FAULT", string(double.WrongOutput)+"@4")
			}
			e := both(t, specs.KernelV35, protocol)
			model := embedded(t, specs.KernelV35)
			rng := rand.New(rand.NewPCG(3, 4))
			ticks(t, e, model, rng, 4)
			if protocol == tauprocess.ProtocolFile {
				t.Setenv("TAU_DOUBLE_FAULT", string(double.WrongOutput)+"@0")
			}
			before := e.Snapshot()
			// On stale prices the kernel's state is always 0. So the wrong answer is 1.
			err := e.Step(context.Background(), []uint64{0, 0, 0, 0, 0}, make([]uint64, 18))
			var found *shadow.DisagreementError
			if !errors.As(err, &found) {
				t.Fatalf("expected a disagreement, found %v", err)
			}
			want := shadow.DisagreementError{
				Spec:     specs.KernelV35,
				Tick:     5,
				Stream:   "ostate",
				Decided:  1,
				Shadowed: 0,
				Engines:  [2]string{"tau", "embedded"},
				Streams:  1,
			}
			if *found != want {
				t.Errorf("expected %+v, found %+v", want, *found)
			}
			if want := specs.KernelV35 +
				": no verdict: engines disagree in step 5 on output ostate: tau found 1, " +
				"embedded found 0"; err.Error() != want {
				t.Errorf("expected %q, found %q", want, err)
			}
			if !slices.Equal(e.Snapshot(), before) {
				t.Errorf("expected the state %v unchanged, found %v", before, e.Snapshot())
			}
		})
	}
}

func TestFailureOfTheFirstEngineKeepsTheState(t *testing.T) {
	t.Setenv("TAU_DOUBLE_ONCE", "../once")
	t.Setenv("TAU_DOUBLE_FAULT", string(double.Exit)+"@4")
	e := both(t, specs.KernelV35, tauprocess.ProtocolSession)
	model := embedded(t, specs.KernelV35)
	rng := rand.New(rand.NewPCG(5, 6))
	ticks(t, e, model, rng, 4)
	err := e.Step(context.Background(), make([]uint64, 5), make([]uint64, 18))
	var disagree *shadow.DisagreementError
	if err == nil || errors.As(err, &disagree) || !strings.Contains(err.Error(), "the binary died") {
		t.Errorf("expected the death, found %v", err)
	}
	if !slices.Equal(e.Snapshot(), model.Snapshot()) {
		t.Errorf("expected the state %v unchanged, found %v", model.Snapshot(), e.Snapshot())
	}
}

// liar wraps an engine. It can change the engine's answers, or fail.
type liar struct {
	tau.Engine
	lie   func(out []uint64)
	fails bool
}

func (l *liar) Step(ctx context.Context, in, out []uint64) error {
	if l.fails {
		return errors.New("broken")
	}
	err := l.Engine.Step(ctx, in, out)
	if l.lie != nil {
		l.lie(out)
	}
	return err
}

func TestEveryOutputIsCompared(t *testing.T) {
	for i := range 18 {
		e, err := shadow.New(&liar{Engine: embedded(t, specs.KernelV35), lie: func(out []uint64) { out[i] ^= 1 }},
			embedded(t, specs.KernelV35))
		if err != nil {
			t.Fatal(err)
		}
		var found *shadow.DisagreementError
		err = e.Step(context.Background(), []uint64{0, 1, 1, 0, 0}, make([]uint64, 18))
		if !errors.As(err, &found) || found.Stream != e.Info().Outputs[i].Name {
			t.Errorf("expected a disagreement on %s, found %v", e.Info().Outputs[i].Name, err)
		}
	}
}

func TestFailureOfTheSecondEngineRestoresTheFirst(t *testing.T) {
	real := embedded(t, specs.KernelV35)
	e, err := shadow.New(real, &liar{Engine: embedded(t, specs.KernelV35), fails: true})
	if err != nil {
		t.Fatal(err)
	}
	if err := e.Step(context.Background(), []uint64{0, 1, 1, 0, 0}, make([]uint64, 18)); err == nil {
		t.Error("expected no verdict")
	}
	if !slices.Equal(real.Snapshot(), e.Snapshot()) {
		t.Errorf("expected %v, found %v", e.Snapshot(), real.Snapshot())
	}
}

func TestNewRefusesEnginesOfDifferentSpecs(t *testing.T) {
	if _, err := shadow.New(embedded(t, specs.KernelV35), embedded(t, specs.KernelLongHold)); err == nil ||
		!strings.Contains(err.Error(), "expected both engines to run the spec sha256:") {
		t.Errorf("expected a refusal, found %v", err)
	}
}

func TestRestoreReachesBothEngines(t *testing.T) {
	real := embedded(t, specs.KernelV35)
	other := embedded(t, specs.KernelV35)
	e, err := shadow.New(real, other)
	if err != nil {
		t.Fatal(err)
	}
	state := []uint64{1, 0, 1, 1, 1, 0, 1, 0, 0}
	if err := e.Restore(state); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(real.Snapshot(), state) || !slices.Equal(other.Snapshot(), state) {
		t.Errorf("expected %v in both, found %v and %v", state, real.Snapshot(), other.Snapshot())
	}
	if err := e.Restore([]uint64{2}); err == nil || !slices.Equal(real.Snapshot(), state) {
		t.Errorf("expected a refusal and an unchanged state, found %v", err)
	}
}
