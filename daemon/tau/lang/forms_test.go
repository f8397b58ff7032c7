package lang_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

const plainForm = `i1 : sbf := in file("i1").
i2 : bv[8] := in file("i2").
o1 : sbf := out file("o1").
o2 : sbf := out file("o2").
always (o1[t] = i1[t] & o1[t-1]') && ((i2[t] > {5}:bv[8]) ? (o2[t] = i1[t]) : (o2[t] = 0)).`

func TestOtherFormsGiveTheRowsOfThePlainForm(t *testing.T) {
	plain, err := lang.Parse("a.tau", []byte(plainForm))
	if err != nil {
		t.Fatal(err)
	}
	for name, edits := range map[string][]string{
		"the older =":            {":=", "="},
		"r":                      {"always", "r (", "0)).", "0)))"},
		"a byte order mark":      {"i1 :", "\uFEFFi1 :"},
		"run":                    {"always", "run"},
		"run always":             {"always", "run always"},
		"types on streams":       {"1[t]", "1[t]:sbf", "[t-1]", "[t-1]:sbf", "i2[t]", "i2[t] : bv[8]"},
		"a helper first":         {"i1 :", "both(a, b) := a & b.\ni1 :"},
		"a typed helper named r": {"always", "r(a : bv[8]) : bv[8] := a * a.\nalways"},
		"a recurrence":           {"always", "f[0](x) := x.\nf[n](x) := f[n-1](x)'.\nalways"},
	} {
		t.Run(name, func(t *testing.T) {
			spec, err := lang.Parse("a.tau", []byte(strings.NewReplacer(edits...).Replace(plainForm)))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(plain.String(), spec.String()); diff != "" {
				t.Errorf("what the binary's text is made of (-plain +got):\n%s", diff)
			}
			program, err := lang.Compile(spec)
			if err != nil {
				t.Fatal(err)
			}
			compareRows(t, program, map[string]string{"i1": "1\n1\n1\n0", "i2": "5\n6\n0\n9"},
				map[string][]string{"o1": {"0", "1", "0", "1", "0"}, "o2": {"0", "0", "1", "0", "0"}})
		})
	}
}

func TestUnsupportedFormsAreRejectedByName(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"i1[t] &", "both(i1[t], 1) &", "both is called, but definitions are not supported: write its body"},
		{"i1[t] &", "f[1](i1[t]) &", "f is called"},
		{"i1[t] &", "i1[t]:bv[8] &", "expected the declared type of i1, sbf, found bv[8]"},
		{"= 0", "= 0:sbf", "a type on a bare 0 is not supported"},
		{"always", "always all x", "'all' is not supported here: the subset has no quantifiers"},
		{"always", "sometimes", "'sometimes' is not supported"},
		{"&&", "&& always", "ONE always formula"},
		{"0)).", "0))\nq", "a command of Tau's REPL"},
		{"0)).", "0)).\nquit", "a command of Tau's REPL"},
		{"i1 : sbf := in ", "sbf i1 = i", "declare a stream as"},
		{"i1 : sbf", "i1 : tau", "expected a type, sbf or bv[N], found 'tau'"},
		{"i1 :", "f(a) := a\ni1 :", "'.' at the end of a definition"},
		{plainForm, "f(a) := a", "'.' at the end of a definition"},
		{"i1[t] &", "i1[t]", "an implicit conjunction is not supported"},
		{"i1[t] &", "(i1[t]):sbf &", "a type on an expression is not supported"},
		{"&&", "&& \\\n", "a line continuation is not supported"},
		{"always", "G", "write always"},
		{plainForm, "always o1[t]:sbf = i1[t]:sbf.", "undeclared streams are not supported: declare"},
		{plainForm, "o1[t] = i1[t].", `"always" before the formula`},
		{plainForm, "r/SECRET", "not a Tau spec"},
		{plainForm, "q+SECRET", "'q' is not supported"},
	} {
		_, err := lang.Load("a.tau", []byte(strings.Replace(plainForm, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("%q: want an error with %q, got %v", c.new, c.want, err)
		}
	}
}
