package prove

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// withLookBacks returns specs whose 07 remembers a term for n ticks, and buys only if it was 0.
func withLookBacks(t *testing.T, term string, n int) [SpecCount]core.Spec {
	t.Helper()
	var declared, defined, read strings.Builder
	for i := range n {
		fmt.Fprintf(&declared, "oq%d : sbf := out file(\"q%[1]d.out\").\n", i)
		fmt.Fprintf(&defined, "(oq%d[t] = %s) && (oq%[1]d[0] = 0) && ", i, term)
		term = fmt.Sprintf("oq%d[t-1]", i)
		read.WriteString(term + "' & ")
	}
	return withEdit(t, contract.EntryAdapter, "oentry_price : sbf", declared.String()+"oentry_price : sbf",
		"(otrend[t] = ", defined.String()+"(otrend[t] = "+read.String())
}

func TestSpecsThatCannotFitAreRefusedBeforeTheSearchLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	t.Parallel()
	o := Options{Progress: func(int) { t.Fatal("expected no search, found one") }}
	_, err := Prove(t.Context(), withLookBacks(t, "iquarantined[t]", 10), defaults, o)
	for _, want := range []string{"07_entry_adapter.tau remembers 10 bits", "when: in_quarantine, for: 10m"} {
		if !errors.Is(err, ErrTooLarge) || !strings.Contains(err.Error(), want) {
			t.Errorf("expected ErrTooLarge with %q, found %v", want, err)
		}
	}
}

func TestSpecsThatCanFitAreNotRefusedLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	t.Parallel()
	for name, set := range map[string][SpecCount]core.Spec{
		"four look-backs": withLookBacks(t, "iquarantined[t]", 4),
		// The entry adapter has 1,024 states, but the kernel never holds during a cooldown.
		"ten look-backs that stay 0": withLookBacks(t, "iholding[t] & icooldown_ok[t]'", 10),
	} {
		if err := newProver(set, defaults, Options{}).checkSize(); err != nil {
			t.Errorf("%s: expected no refusal, found %v", name, err)
		}
	}
}
