package prove

import (
	"context"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

var (
	// small limits have a first, a middle and a last value for every count.
	small = Limits{FailHoldTicks: 2, ClearTicks: 3, CooldownTicks: 2, MaxPositionTicks: 4}
	// tiny limits are for disciplines that need all states.
	tiny = Limits{FailHoldTicks: 2, ClearTicks: 2, CooldownTicks: 1, MaxPositionTicks: 2}
	// defaults are the default limits of daemon/internal/config.
	defaults = Limits{FailHoldTicks: 2, ClearTicks: 10, CooldownTicks: 8, MaxPositionTicks: 12}
)

// bundled returns the project's own specs with one of its kernels.
func bundled(t testing.TB, kernel string) (set [SpecCount]core.Spec) {
	t.Helper()
	for i := range set {
		name := kernel
		if i < kernelAt {
			name = specs.Supporting[i]
		}
		src, err := specs.FS.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		set[i] = spec(path.Base(name), string(src))
	}
	return set
}

func spec(name, text string) core.Spec {
	return core.Spec{Name: name, Digest: tau.Digest([]byte(text)), Text: text}
}

func prove(t testing.TB, set [SpecCount]core.Spec, l Limits, o Options) *Report {
	t.Helper()
	r, err := Prove(context.Background(), set, l, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func requireProven(t *testing.T, r *Report) {
	t.Helper()
	if len(r.Verdicts) != int(disciplines) {
		t.Errorf("expected %d verdicts, found %d", disciplines, len(r.Verdicts))
	}
	want := slices.DeleteFunc(slices.Clone(everything), func(event string) bool {
		// After one tick the time is always up, so no sale has another cause alone.
		other := r.Limits.MaxPositionTicks == 1 && event != "a sale by timeout" && strings.HasPrefix(event, "a sale ")
		return other || r.Limits.ManualRelease && event == "an Auto quarantine"
	})
	if !slices.Equal(r.Reached, want) || r.Vacuous != "" {
		t.Errorf("expected %q to be reached, found %q; vacuous: %q", want, r.Reached, r.Vacuous)
	}
	// This pins what edited specs are compared with.
	for e := range keptAfter {
		if reached := !slices.Contains(r.Never, e.String()); reached != r.Limits.bundledReach(e) {
			t.Errorf("expected bundledReach to be %t for %s", reached, e)
		}
	}
	for _, v := range r.Verdicts {
		if !v.Proven {
			t.Errorf("expected %s to be proven, found a breach: %s", v.Discipline, v.Why)
			for i, s := range v.Trace.Steps {
				t.Logf("%3d  %s", i+1, s.Text)
			}
		}
	}
}

// TestBundledSpecsAreProvenWithTheDefaultLimits does what taud spec prove specs/ does.
func TestBundledSpecsAreProvenWithTheDefaultLimits(t *testing.T) {
	race.Skip(t)
	t.Parallel()
	r := prove(t, bundled(t, specs.KernelV35), defaults, Options{Audit: DefaultAudit})
	requireProven(t, r)
	if want := defaults.shortened(); r.Explored != want || want == defaults {
		t.Errorf("expected the limits to be cut to %+v, found %+v", want, r.Explored)
	}
	for _, v := range r.Verdicts {
		if want := defaults.ClearTicks + defaults.FailHoldTicks; v.Discipline == Release.String() && v.Bound > want {
			t.Errorf("expected a quarantine to end within %d ticks, found %d", want, v.Bound)
		}
	}
	t.Logf("%d states, %d transitions, %d ticks run, %d of them audits", r.States, r.Transitions, r.Ticks, r.Audited)
}

func TestEveryKernelIsProvenUnderEverySettingLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for _, c := range []struct {
		name   string
		kernel string
		limits Limits
	}{
		{"long hold", specs.KernelLongHold,
			Limits{FailHoldTicks: 2, ClearTicks: 1, CooldownTicks: 1, MaxPositionTicks: 3}},
		{"a share of equity", specs.KernelV35,
			Limits{FailHoldTicks: 2, ClearTicks: 1, CooldownTicks: 1, MaxPositionTicks: 2, Share: true}},
		{"a share of equity, long hold", specs.KernelLongHold,
			Limits{
				FailHoldTicks:    2,
				ClearTicks:       1,
				CooldownTicks:    1,
				MaxPositionTicks: 2,
				HoldIsProgress:   true,
				Share:            true,
			}},
		{"a manual release", specs.KernelV35,
			Limits{FailHoldTicks: 3, ClearTicks: 2, CooldownTicks: 1, MaxPositionTicks: 1, ManualRelease: true}},
		{"the shortest limits", specs.KernelV35,
			Limits{FailHoldTicks: 2, ClearTicks: 1, CooldownTicks: 0, MaxPositionTicks: 1}},
		{"a quarantine shorter than the echo", specs.KernelV35,
			Limits{FailHoldTicks: 4, ClearTicks: 1, CooldownTicks: 0, MaxPositionTicks: 2}},
	} {
		if !tier.InQuarter(t, c.name) {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := prove(t, bundled(t, c.kernel), c.limits, Options{Audit: 0.1, Exact: true})
			requireProven(t, r)
			t.Logf("%d states, %d audits", r.States, r.Audited)
		})
	}
}

func TestProveRefusesALimitOutOfRange(t *testing.T) {
	limits := tiny
	limits.FailHoldTicks = 1
	_, err := Prove(t.Context(), bundled(t, specs.KernelV35), limits, Options{})
	const want = "failHoldTicks: expected 2 to 63, found 1"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("expected %q, found %v", want, err)
	}
}
