package lang_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// threeOutputs loads a spec with the input ia and the outputs oa, ob and oc.
func threeOutputs(t *testing.T, text string) *lang.Program {
	t.Helper()
	const streams = "ia:sbf := in console. oa:sbf := out console. ob:sbf := out console. oc:sbf := out console.\n"
	p, err := lang.Load("x", []byte(streams+text))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestComparisonOfAnEquivalenceIsPortableOnlyWithOne(t *testing.T) {
	const refused = "write oa[t] = 1 or !(oa[t] = 1)"
	for _, c := range []struct{ ob, condition, want string }{
		{"ia[t]", "oa[t] = 1", "<nil>"},
		{"ia[t]", "1 = oa[t]", "<nil>"},
		{"ia[t]", "!(oa[t] = 1)", "<nil>"},
		{"ia[t]", "oa[t] & ia[t] | ob[t] = 1", "<nil>"},
		{"ia[t]", "ob[t] = 0", "<nil>"},
		{"oa[t]'", "ia[t] = 0", "<nil>"},
		{"oa[t]", "ob[t] = 1", "<nil>"},
		{"ia[t]", "oa[t] = 0", refused},
		{"ia[t]", "oa[t-1] = 0", refused},
		{"ia[t]", "ia[t] = 1 && oa[t] != 0", refused},
		{"ia[t]", "ia[t] = oa[t]", refused},
		{"ia[t]", "oa[t]' = 1", refused},
		{"oa[t]", "oa[t] | ob[t] = 1", refused},
		{"oa[t]", "ob[t] = 0", "write ob[t] = 1 or"},
		{"oa[t]'", "ob[t] = 1", "ob is computed from a <->"},
	} {
		text := fmt.Sprintf("always (oa[t] = 1 <-> ia[t] = 1) && (ob[t] = %s) && (oc[t] = 1 <-> %s)", c.ob, c.condition)
		if got := fmt.Sprint(threeOutputs(t, text).CheckPortable()); !strings.Contains(got, c.want) {
			t.Errorf("%s: expected %q, found %s", text, c.want, got)
		}
		text = strings.Replace(text, "oa[t] = 1 <-> ia[t] = 1", "(ia[t] = 1) ? (oa[t] = 1) : (oa[t] = 0)", 1)
		if err := threeOutputs(t, text).CheckPortable(); err != nil {
			t.Errorf("expected the remedy to be accepted, found %v", err)
		}
	}
}

func TestCallIsPortableOnlyWithTypedParameters(t *testing.T) {
	for _, c := range []struct{ definition, term, want string }{
		{"f(a:sbf, b:sbf):sbf := a & b'.", "f(ia[t], oa[t])", "<nil>"},
		{"f(a, b) := a & b'.", "ia[t]", "<nil>"},
		{"f(a, b) := a & b'.", "f(ia[t], oa[t])", "x:2:3: expected a type for the parameter a"},
		{"f(a:sbf, b):sbf := a & b'.", "f(ia[t], oa[t])", "write b:sbf"},
		{"g(b) := b'. f(a:sbf):sbf := g(a).", "f(ia[t])", "write b:sbf"},
		{"f():sbf := ia[t].", "f()", "as in f(x:sbf)"},
	} {
		p := threeOutputs(t, c.definition+"\nalways oa[t] = ia[t] && ob[t] = ia[t] && oc[t] = "+c.term)
		if got := fmt.Sprint(p.CheckPortable()); !strings.Contains(got, c.want) {
			t.Errorf("%s: expected %q, found %s", c.definition, c.want, got)
		}
	}
}

func TestStreamWithoutATypeIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"always o1[t] = i1[t]:sbf.": "x:1:8: expected a type for o1",
		"always o1[t]:sbf = i1[t].": "x:1:20: expected a type for i1",
	} {
		if _, err := lang.Load("x", []byte(text)); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%s: expected %q, found %v", text, want, err)
		}
	}
}

func TestEquationNeedsItsFactors(t *testing.T) {
	both := []lang.Need{{Output: 0, Value: 1}, {Output: 1, Value: 0}}
	for clause, want := range map[string][]lang.Need{
		"oc[t] = oa[t] & ob[t]' & ia[t] & oa[t]":       both,
		"oc[t] = (oa[t]' | ob[t])'":                    both,
		"oc[t] = 1 <-> oa[t] = 1 && ob[t] != 1":        both,
		"(oa[t] = 0) ? (oc[t] = 0) : (oc[t] = ob[t]')": both,
		"oc[t] = oa[t] | ob[t]":                        nil,
		"oc[t] = oa[t] ^ ob[t]":                        nil,
		"oc[t] = oa[t-1]":                              nil,
	} {
		p := threeOutputs(t, "always oa[t] = ia[t] && ob[t] = ia[t] && ("+clause+")")
		if diff := cmp.Diff(want, p.Equations()[2].Needs); diff != "" {
			t.Errorf("%s (-want +got):\n%s", clause, diff)
		}
	}
}
