package tauprocess

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func parsed(t rapid.TB, name string, src []byte) (*lang.Spec, *tau.Embedded) {
	t.Helper()
	s, err := lang.Parse(name, src)
	if err != nil {
		t.Fatal(err)
	}
	e, err := tau.NewEmbedded(name, src)
	if err != nil {
		t.Fatal(err)
	}
	return s, e
}

// after returns the state of an engine after n random ticks.
func after(t rapid.TB, e *tau.Embedded, rng *rand.Rand, n int) []uint64 {
	t.Helper()
	out := make([]uint64, len(e.Info().Outputs))
	for range n {
		if err := e.Step(context.Background(), randomInputs(rng, e.Info()), out); err != nil {
			t.Fatal(err)
		}
	}
	return e.Snapshot()
}

// requireRendered checks a rendered spec. Its formula must be one line, and every input needs a
// mirror. From the state on, it must give the rows of model, which has the same state.
func requireRendered(t rapid.TB, r *rendering, model *tau.Embedded, rng *rand.Rand) {
	t.Helper()
	info := model.Info()
	state := model.Snapshot()
	e, err := tau.NewEmbedded("rendered", []byte(r.file()))
	if err != nil {
		t.Fatalf("expected text that loads: %v\n%s", err, r.file())
	}
	got := e.Info()
	if got.Lookback != info.Lookback {
		t.Fatalf("expected look-back %d, found %d\n%s", info.Lookback, got.Lookback, r.file())
	}
	for i, s := range info.State {
		at := slices.IndexFunc(got.Outputs, func(o tau.Stream) bool { return o.Name == s.Output })
		if v := e.InitialRows()[info.Lookback-s.Back][at]; v != state[i] {
			t.Fatalf("initial row %d of %s: expected %d, found %d\n%s",
				info.Lookback-s.Back, s.Output, state[i], v, r.file())
		}
	}
	if lines := strings.Split(strings.TrimSpace(r.file()), "\n"); len(lines) != len(info.Inputs)+len(r.outputs)+1 {
		t.Fatalf("expected a line a stream and one for the formula, found %d\n%s", len(lines), r.file())
	}
	mirrored := map[int]bool{}
	for _, o := range r.outputs {
		mirrored[o.mirrors] = true
	}
	row := make([]uint64, len(r.outputs))
	want := make([]uint64, len(info.Outputs))
	for range 12 {
		in := randomInputs(rng, info)
		if err := model.Step(context.Background(), in, want); err != nil {
			t.Fatal(err)
		}
		if err := e.Step(context.Background(), in, row); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(row[:len(want)], want) {
			t.Fatalf("expected %v, found %v\n%s", want, row, r.file())
		}
		if err := r.checkMirrors(in, row); err != nil {
			t.Fatal(err)
		}
	}
	for i, s := range info.Inputs {
		if !mirrored[i] {
			t.Fatalf("expected a mirror of %s, found none\n%s", s.Name, r.file())
		}
	}
}

func TestRenderedSpecsContinueFromAnyStateLong(t *testing.T) {
	tier.Long(t)
	dirs := slices.Concat(corpus(t, recorded), corpus(t, "../../tau/lang/testdata/cases"))
	sources := map[string][]byte{}
	for _, name := range allSpecs(t) {
		sources[name] = spec(t, name)
	}
	for _, dir := range dirs {
		src, err := os.ReadFile(filepath.Join(dir, "spec.tau"))
		if err != nil {
			t.Fatal(err)
		}
		sources[dir] = src
	}
	for name, src := range sources {
		s, model := parsed(t, name, src)
		rng := rand.New(rand.NewPCG(1, 2))
		for n := range 20 {
			r, err := render(s, model.Info(), after(t, model, rng, n))
			if err != nil {
				t.Fatalf("%s: expected a rendered spec, found %v", name, err)
			}
			requireRendered(t, r, model, rng)
		}
	}
	t.Logf("%d specs, 20 states each", len(sources))
}

// TestRenderedTextIsAsRecorded compares the text for each spec in a later state with a recorded
// one.
func TestRenderedTextIsAsRecorded(t *testing.T) {
	for _, name := range allSpecs(t) {
		s, model := parsed(t, name, spec(t, name))
		r, err := render(s, model.Info(), after(t, model, rand.New(rand.NewPCG(1, 2)), 7))
		if err != nil {
			t.Fatal(err)
		}
		text := r.file()
		if r.words {
			text = r.commands()
		}
		text = "# tau " + strings.Join(r.args(), " ") + "\n" + text
		golden.Compare(t, filepath.Join("testdata/rendered", filepath.Base(name)), text)
	}
}

func TestRenderedForms(t *testing.T) {
	for name, c := range map[string]struct {
		src   string
		state []uint64
		want  []string // parts of the formula
		not   string
	}{
		"an input gets a mirror": {
			"ia : sbf := in console.\noa : sbf := out console.\nalways oa[t] = ia[t]'.", nil,
			[]string{"always (oa[t] = ia[t]') && (om_ia[t] = ia[t])."}, "[0]",
		},
		"a mirror that is there is used": {
			"ia : sbf := in console.\noa : sbf := out console.\nalways oa[t] = ia[t].", nil,
			[]string{"always (oa[t] = ia[t])."}, "om_",
		},
		"a name that is taken is not taken again": {
			"ia : sbf := in console.\nom_ia : sbf := out console.\nalways om_ia[t] = ia[t]'.", nil,
			[]string{"(om_ia_[t] = ia[t])"}, "om_ia__",
		},
		"initial values come from the state, not from the text": {
			"ia : sbf := in console.\noa : sbf := out console.\nalways oa[t] = oa[t-1] ^ ia[t] && oa[0] = 0.",
			[]uint64{1}, []string{"(oa[0] = 1)."}, "(oa[0] = 0)",
		},
		"a deeper look-back gets a value a row, the oldest first": {
			"ia : sbf := in console.\noa : sbf := out console.\nalways oa[t] = oa[t-3] ^ ia[t].", []uint64{1, 0, 1},
			[]string{"(oa[0] = 1) && (oa[1] = 0) && (oa[2] = 1)."}, "",
		},
		"a whole conditional stands in parentheses": {
			"ia : bv[8] := in console.\noa : bv[8] := out console.\n" +
				"always (ia[t] > {3}:bv[8]) ? (oa[t] = ia[t]) : (oa[t] = 0).", nil,
			[]string{"always ((ia[t] > {3}:bv[8]) ? (oa[t] = ia[t]) : (oa[t] = 0)) && (om_ia[t] = ia[t])."}, "",
		},
		"a group that looks back less far than the spec gets no initial values while they are 0": {
			"ia : sbf := in console.\noa : sbf := out console.\nob : sbf := out console.\n" +
				"always oa[t] = oa[t-1] ^ ia[t] && ob[t] = ob[t-2]' & ia[t].", []uint64{0, 1, 0},
			[]string{"(ob[0] = 1) && (ob[1] = 0)."}, "oa[0]",
		},
		"else it is held back to the spec's own": {
			"ia : sbf := in console.\noa : sbf := out console.\nob : sbf := out console.\n" +
				"always oa[t] = oa[t-1] ^ ia[t] && ob[t] = ob[t-2]' & ia[t].", []uint64{1, 0, 1},
			[]string{"(oh_oa[t] = oa[t-2])", "(oa[1] = 1)"}, "oa[0]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, model := parsed(t, "x.tau", []byte(c.src))
			r, err := render(s, model.Info(), c.state)
			if err != nil {
				t.Fatal(err)
			}
			for _, part := range c.want {
				if !strings.Contains(r.formula, part) {
					t.Errorf("expected %q in %s", part, r.formula)
				}
			}
			if c.not != "" && strings.Contains(r.formula, c.not) {
				t.Errorf("expected no %q in %s", c.not, r.formula)
			}
			if err := model.Restore(c.state); err != nil {
				t.Fatal(err)
			}
			requireRendered(t, r, model, rand.New(rand.NewPCG(1, 2)))
		})
	}
}

// TestRandomSpecsKeepTheirMeaningWhenRendered renders random specs in a later state. They have
// several groups, look-backs and types.
func TestRandomSpecsKeepTheirMeaningWhenRendered(t *testing.T) {
	all := 0
	held := 0
	rapid.Check(t, func(t *rapid.T) {
		text := drawSpec(t)
		s, err := lang.Parse("random.tau", []byte(text))
		if err != nil {
			t.Fatalf("expected a rendered spec, found %v\n%s", err, text)
		}
		if s.Check() != nil {
			t.Skip("refused by the checker")
		}
		_, model := parsed(t, "random.tau", []byte(text))
		rng := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 1))
		r, err := render(s, model.Info(), after(t, model, rng, rapid.IntRange(0, 9).Draw(t, "ticks")))
		if err != nil {
			t.Fatalf("expected a rendered spec, found %v\n%s", err, text)
		}
		all++
		if strings.Contains(r.formula, "oh_") {
			held++
		}
		requireRendered(t, r, model, rng)
	})
	t.Logf("%d specs rendered, %d with outputs held back", all, held)
	if held == 0 && tier.DrawsEnough() {
		t.Error("expected some specs whose groups look back less far than the spec: the generator has lost its aim")
	}
}

func drawSpec(t *rapid.T) string {
	var decls, clauses []string
	add := func(name string, bits int, dir string) {
		typ := "sbf"
		if bits > 0 {
			typ = fmt.Sprintf("bv[%d]", bits)
		}
		decls = append(decls, fmt.Sprintf("%s : %s := %s file(%q).", name, typ, dir, dir+"_"+name))
	}
	inputs := rapid.IntRange(1, 3).Draw(t, "inputs")
	for i := range inputs {
		add(fmt.Sprintf("i%d", i), 0, "in")
	}
	add("iw", 8, "in")
	for o := range rapid.IntRange(1, 5).Draw(t, "outputs") {
		add(fmt.Sprintf("o%d", o), 0, "out")
		in := fmt.Sprintf("i%d[t]", rapid.IntRange(0, inputs-1).Draw(t, "input"))
		back := rapid.IntRange(0, 3).Draw(t, "back")
		from := rapid.IntRange(0, o).Draw(t, "from")
		switch {
		case back > 0:
			clauses = append(clauses,
				fmt.Sprintf("o%d[t] = o%d[t-%d] %s %s",
					o, from, back, rapid.SampledFrom([]string{"^", "&", "|"}).Draw(t, "op"), in))
		case from < o && rapid.Bool().Draw(t, "join"):
			clauses = append(clauses, fmt.Sprintf("o%d[t] = o%d[t] ^ %s", o, from, in))
		default:
			clauses = append(clauses, fmt.Sprintf("o%d[t] = %s%s",
				o, in, rapid.SampledFrom([]string{"", "'"}).Draw(t, "sign")))
		}
	}
	if rapid.Bool().Draw(t, "counter") {
		add("ow", 8, "out")
		clauses = append(clauses, "((iw[t] < ow[t-1]) ? (ow[t] = ow[t-1] - {1}:bv[8]) : (ow[t] = iw[t]))",
			"ow[0] = {7}:bv[8]")
	}
	if rapid.Bool().Draw(t, "initial") {
		clauses = append(clauses, "o0[0] = 1")
	}
	for i, c := range clauses {
		clauses[i] = "(" + c + ")"
	}
	return strings.Join(decls, "\n") + "\nalways " + strings.Join(clauses, " &&\n  ") + ".\n"
}

func TestTextIsWhatTheBinaryGetsButForThePaths(t *testing.T) {
	src := []byte(`ia : sbf := in file("lost").
		ib : sbf := in file("new_day").
		os : sbf := out file("seen").
		always (os[t] = os[t-1] & ib[t]' | ia[t]) && (os[0] = 1).`)
	spec, e := parsed(t, "rule", src)
	r, err := render(spec, e.Info(), e.Snapshot())
	if err != nil {
		t.Fatal(err)
	}
	paths := strings.NewReplacer("in/ia", "lost", "in/ib", "new_day", "out/om_", "om_", "out/os", "seen")
	want := "# Save as spec.tau, and run: tau spec.tau -q -S error -b false\n" + paths.Replace(r.file())
	if got, err := Text("rule", src); err != nil || got != want || !strings.Contains(got, "(om_ib[t] = ib[t])") {
		t.Errorf("expected\n%s\nfound\n%s%v", want, got, err)
	}
}
