package tauprocess

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// rendering is the spec that the binary gets for one user's spec in one state.
type rendering struct {
	decls   []string
	formula string // the line from "always" to its dot
	inputs  []lang.Stream
	outputs []output // the user's outputs in their order, then ours
	words   bool     // the spec has bit vectors
	k       int
}

// output is one output of the rendered spec.
type output struct {
	lang.Stream
	mirrors int // the input that it repeats, or -1
}

// Text returns a spec as the binary gets it at its start, but with the spec's own file paths. So it
// has an output that mirrors each input. Without one, the binary skips an input at a step where it
// cannot matter, and reads the rest of that file a step late. A stream of the console gets a
// file with the stream's name. The first line is a comment with the command that runs the text.
//
// Text fails if package lang rejects the spec, or the text that is made from it.
func Text(name string, src []byte) (string, error) {
	spec, err := lang.Parse(name, src)
	if err != nil {
		return "", err
	}
	e, err := tau.NewEmbedded(name, src)
	if err != nil {
		return "", err
	}
	r, err := render(spec, e.Info(), e.Snapshot())
	if err != nil {
		return "", err
	}
	r.decls = nil
	for _, s := range r.inputs {
		s.Path = cmp.Or(s.Path, s.Name)
		r.decls = append(r.decls, lang.Decl{Stream: s, Dir: lang.In}.String())
	}
	for _, o := range r.outputs {
		o.Path = cmp.Or(o.Path, o.Name)
		r.decls = append(r.decls, lang.Decl{Stream: o.Stream, Dir: lang.Out}.String())
	}
	usage := "# Save as " + specFile + ", and run: tau " + strings.Join(r.args(), " ")
	if r.words {
		return usage + " <" + specFile + "\n" + r.commands(), nil
	}
	return usage + "\n" + r.file(), nil
}

// render writes the spec so that it continues from state after its initial rows. Paths are relative
// to the folder of the process: in/NAME and out/NAME.
func render(spec *lang.Spec, info tau.Info, state []uint64) (*rendering, error) {
	// First try to write all initial values. The checker rejects one whose group of outputs looks
	// back less far than the spec, because that group would start too early. In that case write
	// only nonzero values, and let padLookback extend their groups' look-back.
	r := newRendering(spec, info)
	text := r.with(initialValues(info, state, false))
	if _, err := lang.Validate("", []byte(text)); err == nil {
		return r, nil
	}
	r = newRendering(spec, info)
	r.padLookback(info, state)
	text = r.with(initialValues(info, state, true))
	if _, err := lang.Validate("rendered.tau", []byte(text)); err != nil {
		return nil, fmt.Errorf("the state cannot be passed to the binary: %w", err)
	}
	return r, nil
}

func newRendering(spec *lang.Spec, info tau.Info) *rendering {
	r := &rendering{inputs: info.Inputs, k: info.Lookback}
	var clauses []string
	mirrored := map[string]string{} // maps each mirror to its input
	for _, c := range spec.Clauses() {
		if c.Op == lang.OpEq && c.A.Row {
			continue // initial values come from the state
		}
		if c.Op == lang.OpEq && c.B.Op == lang.OpRef && c.B.At == 0 {
			mirrored[c.A.Name] = c.B.Name
		}
		clauses = append(clauses, "("+c.String()+")")
	}
	r.formula = "always " + strings.Join(clauses, " && ")
	index := map[string]int{}
	for i, s := range info.Inputs {
		index[s.Name] = i
		r.declare(s, lang.In)
	}
	has := map[int]bool{}
	for _, s := range info.Outputs {
		o := output{s, -1}
		if i, ok := index[mirrored[s.Name]]; ok {
			o.mirrors = i
			has[i] = true
		}
		r.declare(s, lang.Out)
		r.outputs = append(r.outputs, o)
	}
	for i, s := range info.Inputs {
		if !has[i] {
			r.add("om_"+s.Name, s.Bits, i, s.Name+"[t]")
		}
	}
	return r
}

func (r *rendering) declare(s lang.Stream, dir lang.Dir) {
	s.Path = "out/" + s.Name
	if dir == lang.In {
		s.Path = "in/" + s.Name
	}
	r.decls = append(r.decls, lang.Decl{Stream: s, Dir: dir}.String())
	r.words = r.words || s.Bits > 0
}

// add gives the spec one more output. It chooses a name that the spec does not use.
func (r *rendering) add(name string, bits, mirrors int, term string) {
	for r.taken(name) {
		name += "_"
	}
	s := lang.Stream{Name: name, Bits: bits}
	r.declare(s, lang.Out)
	r.outputs = append(r.outputs, output{s, mirrors})
	r.formula += fmt.Sprintf(" && (%s[t] = %s)", name, term)
}

func (r *rendering) taken(name string) bool {
	for _, o := range r.outputs {
		if o.Name == name {
			return true
		}
	}
	return false
}

// padLookback adds dummy outputs, so that all stateful groups of outputs have the spec's lookback
// and start at the same step. Each dummy reads the past of an output whose state is not zero.
func (r *rendering) padLookback(info tau.Info, state []uint64) {
	depth := map[string]int{}
	keeps := map[string]bool{}
	for i, slot := range info.State {
		depth[slot.Output] = max(depth[slot.Output], slot.Back)
		keeps[slot.Output] = keeps[slot.Output] || state[i] != 0
	}
	for _, s := range info.Outputs {
		// Skip bit vectors: a valid spec never has a stateful one in a group of outputs with a
		// shorter look-back.
		if s.Bits == 0 && keeps[s.Name] && depth[s.Name] < r.k {
			r.add("oh_"+s.Name, s.Bits, -1, fmt.Sprintf("%s[t-%d]", s.Name, r.k))
		}
	}
}

// initialValues writes o[k-back] = value for each slot of the state. sparse omits one-bit outputs
// whose slots are all 0, the default. A bit vector always needs its value.
func initialValues(info tau.Info, state []uint64, sparse bool) (clauses []string) {
	bits := map[string]int{}
	keeps := map[string]bool{}
	for _, s := range info.Outputs {
		bits[s.Name] = s.Bits
	}
	for i, slot := range info.State {
		keeps[slot.Output] = keeps[slot.Output] || state[i] != 0
	}
	for i, slot := range info.State {
		n := bits[slot.Output]
		if sparse && n == 0 && !keeps[slot.Output] {
			continue
		}
		value := lang.Node{Op: lang.OpConst, Value: state[i], Bits: n}
		clauses = append(clauses, fmt.Sprintf("(%s[%d] = %s)", slot.Output, info.Lookback-slot.Back, value.String()))
	}
	return clauses
}

// with adds the initial values to the formula and returns the whole text.
func (r *rendering) with(initial []string) string {
	r.formula = strings.Join(append([]string{r.formula}, initial...), " && ") + "."
	r.words = r.words || strings.Contains(r.formula, ":bv[") // the formula compares constants
	return r.file()
}

// file returns the text of a spec file.
func (r *rendering) file() string { return strings.Join(r.decls, "\n") + "\n" + r.formula + "\n" }

// commands returns the input of the interactive form: the declarations first, then the formula on
// one line.
func (r *rendering) commands() string {
	return strings.Join(r.decls, "\n") + "\nrun " + r.formula + "\n"
}

// args returns the binary's arguments. The spec file must come first. After an option the binary
// starts the interactive form and does not read the file.
func (r *rendering) args() []string {
	if r.words {
		return []string{"-c", "false", "-s", "false", "-S", "error", "-B", "false", "-b", "false"}
	}
	return []string{specFile, "-q", "-S", "error", "-b", "false"}
}

const specFile = "spec.tau"
