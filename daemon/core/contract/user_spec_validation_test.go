package contract_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/specs"
)

// withOutputs returns a bundled spec with more equations, and with factors at the start of oall.
func withOutputs(file, factors string, equations ...string) string {
	text := strings.Replace(specs.Bundled()[file], "(oall[t] = ", "(oall[t] = "+factors, 1)
	for _, equation := range equations {
		name, _, _ := strings.Cut(equation, "[")
		added := fmt.Sprintf("\n%s : sbf := out file(%q).\nalways\n(%s) &&", name, name[1:]+".out", equation)
		text = strings.Replace(text, "\nalways\n", added, 1)
	}
	return text
}

func TestConfiguredSpecHasNoOutputWithoutAnEffect(t *testing.T) {
	const (
		mine = "omine[t] = isell[t]'"
		add  = "x: the output omine has no effect: add omine to oall with &, or remove it"
		read = "x: the output omine has no effect: read omine in the equation of an output that the daemon uses, " +
			"or remove it"
	)
	monitor := func(factors string, equations ...string) string {
		return withOutputs(specs.InvariantPack, factors, equations...)
	}
	for name, c := range map[string]struct {
		id                     contract.ID
		text, warning, refusal string
	}{
		"read":           {contract.InvariantMonitor, monitor("omine[t] & ", mine), "", ""},
		"read later":     {contract.InvariantMonitor, monitor("ob[t] & ", mine, "ob[t] = omine[t-1]"), "", ""},
		"unread":         {contract.InvariantMonitor, monitor("", mine), "", add},
		"read by itself": {contract.InvariantMonitor, monitor("", mine+" & omine[t-1]"), "", add},
		"cancelled":      {contract.InvariantMonitor, monitor("(omine[t] | 1) & ", mine), "", add},
		"a mirror":       {contract.InvariantMonitor, monitor("", "om_buy[t] = ibuy[t]"), "", ""},
		"maybe a mirror": {contract.InvariantMonitor, monitor("", "omine[t] = ifresh[t]"), add, ""},
		"joined with or": {
			contract.InvariantMonitor, monitor("omine[t] | ", mine),
			"x: oall can be 1 while an invariant is 0: join the invariants with &, not with |", "",
		},
		"many": {
			contract.InvariantMonitor, monitor("", "oa[t] = 0", "ob[t] = 0", "oc[t] = 0", "od[t] = 0", mine), "",
			"x: the outputs oa, ob, oc, od and 1 more have no effect: add them to oall with &, or remove them",
		},
		"in 07":          {contract.EntryAdapter, withOutputs(specs.EntryAdapter, "", "omine[t] = 0"), read, ""},
		"a mirror in 07": {contract.EntryAdapter, withOutputs(specs.EntryAdapter, "", "oa[t] = ifresh[t]"), "", ""},
		"in a kernel":    {contract.Kernel, withOutputs("v35_integrated.tau", "", "omine[t] = 0"), read, ""},
	} {
		warning, err := c.id.CheckConfigured("x", c.text)
		got := []string{warning, strings.TrimPrefix(fmt.Sprint(err), "<nil>")}
		if diff := cmp.Diff([]string{c.warning, c.refusal}, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestBundledSpecsPassAsConfiguredOnes(t *testing.T) {
	ids := map[string]contract.ID{"v35_integrated.tau": contract.Kernel, "v35_long_hold.tau": contract.Kernel}
	for id := range contract.Supporting {
		ids[id.File()] = id
	}
	for file, id := range ids {
		if warning, err := id.CheckConfigured(file, specs.Bundled()[file]); warning != "" || err != nil {
			t.Errorf("expected no finding, found %q and %v", warning, err)
		}
	}
}

// numbered returns spec 04 with 40 more invariants, of which those from the given one on fail.
func numbered(firstToFail int) string {
	var factors, equations []string
	for n := 1; n <= 40; n++ {
		value := 1
		if n >= firstToFail {
			value = 0
		}
		factors = append(factors, fmt.Sprintf("oinvariant_number_%d[t] & ", n))
		equations = append(equations, fmt.Sprintf("oinvariant_number_%d[t] = %d", n, value))
	}
	return withOutputs(specs.InvariantPack, strings.Join(factors, ""), equations...)
}

func TestViolationsNameTheAddedInvariants(t *testing.T) {
	mine := withOutputs(specs.InvariantPack, "omine[t] & ofine[t] & ", "omine[t] = 0", "ofine[t] = 1")
	for _, c := range []struct{ text, want string }{
		{specs.Bundled()[specs.InvariantPack], ""},
		{mine, "mine,all"},
		{withOutputs(specs.InvariantPack, "", "omine[t] = 0"), ""}, // An old ledger can have this spec.
		{withOutputs(specs.InvariantPack, "obad[t]' & ", "obad[t] = 0"), ""},
		{withOutputs(specs.InvariantPack, "obad[t]' & ", "obad[t] = 1"), "bad,all"},
		{strings.Replace(mine, "mine.out", "@everyone, <b>\u202e.out", 1), "omine,all"},
		{strings.Replace(mine, `"mine.out`, `"exclusive`, 1), "omine,all"},
		{strings.ReplaceAll(mine, "mine", strings.Repeat("x", 500)), strings.Repeat("x", 32) + ",all"},
		{numbered(1), "invariant_number_1,invariant_number_2,invariant_number_3,invariant_number_4,others,all"},
		{numbered(24), "invariant_number_24,all"},
		{numbered(25), "all"},
	} {
		e, err := tau.NewEmbedded("x", []byte(c.text))
		if err != nil {
			t.Fatal(err)
		}
		b, err := contract.InvariantMonitor.Bind(e.Info())
		if err != nil {
			t.Fatal(err)
		}
		out := make([]uint64, len(e.Info().Outputs))
		if err := e.Step(t.Context(), make([]uint64, len(e.Info().Inputs)), out); err != nil {
			t.Fatal(err)
		}
		verdict, err := b.Decode(out)
		if got := contract.Violations(verdict, b.FailedInvariants(verdict)); got != c.want || err != nil {
			t.Errorf("expected %q, found %q and %v", c.want, got, err)
		}
	}
}

func TestExampleInOneOfTheNineSpecsIsRefused(t *testing.T) {
	for id, file := range map[contract.ID]string{
		contract.Kernel: "v35_integrated.tau", contract.EntryAdapter: specs.EntryAdapter,
	} {
		for comment, refused := range map[string]bool{
			"# example: lost -> blocked":   true,
			"#Example : price low => buys": true,
			"# Example: a low price buys":  false,
			"# low -> buy":                 false,
		} {
			_, err := id.CheckConfigured("x", "\n"+comment+"\n"+specs.Bundled()[file])
			if found := strings.HasPrefix(fmt.Sprint(err), "x:2: this example would never run"); found != refused {
				t.Errorf("%s with %q: expected a refusal: %t, found %v", file, comment, refused, err)
			}
		}
	}
}
