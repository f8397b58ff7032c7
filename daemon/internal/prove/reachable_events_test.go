package prove

import (
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// everything lists all events in the order of the report.
var everything = []string{
	"a buy", "a sale at the target", "a sale by timeout", "a sale by a failure", "a sale by a stop",
	"an exit between ticks", "an exchange stop", "a burn",
	"an Auto quarantine", "a Manual quarantine", "a quarantine by drawdown",
}

func TestReportSaysWhatAKernelNeverReachesLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for _, c := range []struct {
		name, kernel string
		changes      [2]string // old and new text
		never        []string
		trivial      []Discipline // the disciplines that are vacuous
		vacuous      bool
	}{
		{
			name: "V35 that wants a low and a high price at once", kernel: specs.KernelV35,
			changes: [2]string{"ostate[t-1]' & iprice[t]' &", "ostate[t-1]' & iprice[t]' & iprice[t] &"},
			never:   everything[:8], vacuous: true,
			trivial: []Discipline{
				Freshness, Profit, Echo, Nonce, Timeout, Exclusivity, Burned, Trapped, Agreement, Stops, BuysAgain,
			},
		},
		{
			name: "long hold that enters only when its time is up", kernel: specs.KernelLongHold,
			changes: [2]string{"& ihold_expired[t]' & ononce[t-1]'", "& ihold_expired[t] & ononce[t-1]'"},
			never:   everything[:8], vacuous: true,
			trivial: []Discipline{
				Freshness, Profit, Echo, Nonce, Timeout, Exclusivity, Burned, Trapped, Agreement, Stops, BuysAgain,
			},
		},
		{
			name:    "V35 that never burns",
			kernel:  specs.KernelV35,
			changes: [2]string{"(oburn_event[t]  = oprofit[t])", "(oburn_event[t]  = oprofit[t] & oprofit[t]')"},
			never:   []string{"a burn"},
			trivial: []Discipline{Profit, Burned},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			set := bundled(t, c.kernel)
			text := set[kernelAt].Text
			if !strings.Contains(text, c.changes[0]) {
				t.Fatalf("expected %q in the kernel, found none", c.changes[0])
			}
			text = strings.Replace(text, c.changes[0], c.changes[1], 1)
			set[kernelAt] = spec(set[kernelAt].Name, text)
			r := prove(t, set, Limits{FailHoldTicks: 2, ClearTicks: 1, MaxPositionTicks: 4},
				Options{Audit: DefaultAudit})
			if !slices.Equal(r.Never, c.never) || len(r.Reached)+len(r.Never) != len(everything) {
				t.Errorf("expected %q among what is never reached, found %q; reached: %q", c.never, r.Never, r.Reached)
			}
			if (r.Vacuous != "") != c.vacuous {
				t.Errorf("expected the proof to be vacuous: %t, found %q", c.vacuous, r.Vacuous)
			}
			for d, v := range r.Verdicts {
				if want := slices.Contains(c.trivial, Discipline(d)); v.Vacuous != want {
					t.Errorf("%s: expected vacuous to be %t, found %t (proven: %t)",
						v.Discipline, want, v.Vacuous, v.Proven)
				}
			}
		})
	}
}
