package prove

import (
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

const lockLine = "(olock[t]         = ostate[t])"

// lineOf returns the last line of a spec that contains the text.
func lineOf(s core.Spec, text string) int {
	return 1 + strings.Count(s.Text[:strings.LastIndex(s.Text, text)], "\n")
}

func TestKernelThatBuysOnceIsRefuted(t *testing.T) {
	race.Skip(t)
	t.Parallel()
	set := withEdit(t, contract.Kernel, lockLine, "(olock[t] = ostate[t] | olock[t-1])")
	r := prove(t, set, defaults, Options{})
	v := r.Refuted()
	if v == nil || v.Discipline != BuysAgain.String() || v.Trace.Loop == 0 {
		t.Fatalf("expected %q to be refuted by a loop, found %+v", BuysAgain, v)
	}
	if !r.Stopped || r.States > 10_000 || r.Never != nil || !r.Verdicts[Freshness].NotChecked {
		t.Errorf("expected the proof to stop early, and to claim nothing else, found %+v", r)
	}
	replay(t, set, defaults, Coordinator{}, v.Trace.Steps, nil)
	want := Difference{"v35_integrated.tau", lineOf(set[kernelAt], "(olock[t] ="), "olock", 4, 1}
	if v.Difference == nil || *v.Difference != want {
		t.Errorf("expected %v, found %v", &want, v.Difference)
	}
}

// The work is counted in ticks, of which a full proof runs more than 1,500,000.
func TestRefutationIsEarlyAndNamesTheEditLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	t.Parallel()
	longHold := bundled(t, specs.KernelLongHold)
	longHold[kernelAt] = spec("kernel.tau",
		strings.Replace(longHold[kernelAt].Text, lockLine, "(olock[t] = ostate[t] | olock[t-1])", 1))
	unlimited := defaults
	unlimited.MaxPositionTicks = agentspec.NoHoldingLimit
	unlimited.HoldIsProgress = true
	for _, c := range []struct {
		name   string
		set    [SpecCount]core.Spec
		limits Limits
		breaks Discipline
		stream string
		why    string
	}{
		{
			"a lock that only a failure opens",
			withEdit(t, contract.Kernel, lockLine, "(olock[t] = ostate[t] | olock[t-1] & ifailure_echo[t]')"),
			defaults, BuysAgain, "olock", "no market leads to a buy",
		},
		{"a lock that stays, without a holding limit", longHold, unlimited, BuysAgain, "olock", "no market"},
		{
			"a kernel that holds for longer than three ticks",
			withEdit(t, contract.Kernel, "(iprice[t] & oholding[t-1])' & "+timerUp, "(iprice[t] & oholding[t-1])'"),
			defaults, Timeout, "ostate", "start from specs/kernel/v35_long_hold.tau",
		},
		{
			"a monitor that allows more than three ticks",
			withEdit(t, contract.InvariantMonitor, "(ilong_hold[t]' & oage_b1[t-1]", "(ilong_hold[t] & oage_b1[t-1]"),
			defaults, Watch, "otimeout_exit", "start from specs/kernel/v35_long_hold.tau",
		},
		{
			"a cooldown that ends one tick early, at the tenth tick",
			withEdit(t, contract.CooldownCrossCheck,
				"isold[t]' & (oleft_b1[t-1] | oleft_b2[t-1] | oleft_b3[t-1] | oleft_b4[t-1] | oleft_b5[t-1]",
				"isold[t]' & (oleft_b2[t-1] | oleft_b3[t-1] | oleft_b4[t-1] | oleft_b5[t-1]"),
			defaults, Agreement, "oallow", "",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := prove(t, c.set, c.limits, Options{})
			v := r.Refuted()
			if v == nil || v.Discipline != c.breaks.String() || !strings.Contains(v.Why, c.why) {
				t.Fatalf("expected %q to be refuted with %q, found %+v", c.breaks, c.why, v)
			}
			if v.Difference == nil || v.Difference.Stream != c.stream {
				t.Errorf("expected a difference in %s, found %v", c.stream, v.Difference)
			}
			if r.Ticks > 300_000 {
				t.Errorf("expected at most 300,000 ticks, found %d", r.Ticks)
			}
		})
	}
}

func TestMonitorRowsNameTheirStreams(t *testing.T) {
	set := withEdit(t, contract.InvariantMonitor, "(isell[t]' | oheld[t-1])", "(isell[t]' | isell[t])")
	const want = "row 1 of 04_invariant_monitor_pack.tau: isell=1, the other inputs 0: it reports nothing"
	if got := prove(t, set, defaults, Options{}).Refuted().Trace.Steps[0].Text; got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestKernelThatBurnsOnceGetsAWarningLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	race.Skip(t)
	t.Parallel()
	set := withEdit(t, contract.Kernel, "(oburn_event[t]  = oprofit[t])",
		"(oburn_event[t] = oprofit[t] & ohas_burned[t-1]')")
	r := prove(t, set, shortest, Options{})
	if want := []string{"a burn"}; r.Refuted() != nil || !slices.Equal(r.NotAgain, want) {
		t.Errorf("expected a proof with a warning about %q, found %+v and %q", want, r.Refuted(), r.NotAgain)
	}
}
