package specs_test

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/specs"
)

// Each state meets every combination of the flags, with the lowest limit, the highest, and one that
// varies with the state, so that every limit occurs.
func TestShortFormsOfTheReadmeEqualTheirSpecs(t *testing.T) {
	for file, flags := range map[string]int{specs.FailureEcho: 2, specs.LivenessMonitor: 3, specs.CooldownLimiter: 1} {
		gates := load(t, file)
		long := newPacked(gates)
		short := newPacked(shortForm(t, file, gates.Info()))
		want := pack(long.state, long.Snapshot(nil))
		if got := pack(short.state, short.Snapshot(nil)); got != want {
			t.Errorf("%s: expected the initial state %b, found %b", file, want, got)
		}
		for state := range uint64(1) << len(long.state) {
			for _, limit := range []uint64{0, 1023, state, state >> 1} {
				for set := range uint64(1) << flags {
					in := limit<<flags | set
					want := long.step(t, state, in)
					if got := short.step(t, state, in); got != want {
						t.Fatalf("%s, state %b, inputs %b: expected the outputs %b, found %b",
							file, state, in, want, got)
					}
				}
			}
		}
	}
}

// shortForm loads the README's formula for a spec. It has the spec's streams, with one number in
// place of each run of binary digits.
func shortForm(t *testing.T, file string, info lang.Info) *lang.Program {
	t.Helper()
	readme, err := os.ReadFile("README.md")
	formula := regexp.MustCompile("(?s)### " + file[:2] + ".*?```text\n(.*?)```").FindSubmatch(readme)
	if formula == nil {
		t.Fatalf("expected a formula for %s, found none and %v", file, err)
	}
	var decls []lang.Decl
	for _, s := range slices.Concat(info.Inputs, info.Outputs) {
		name, digit, isNumber := strings.Cut(s.Name, "_b")
		if !isNumber || digit == "0" {
			decls = append(decls, lang.Decl{Stream: lang.Stream{Name: name}, Dir: name[0] == 'o'})
		}
		if isNumber {
			decls[len(decls)-1].Bits++
		}
	}
	var text []byte
	for _, d := range decls {
		text = append(text, d.String()+"\n"...)
	}
	p, err := lang.Load("README.md", append(text, formula[1]...))
	if err == nil {
		err = p.CheckPortable()
	}
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// packed runs a spec whose state, inputs and outputs are each packed into one number.
type packed struct {
	*lang.Machine
	state, inputs, outputs []lang.Stream
}

func newPacked(p *lang.Program) packed {
	info := p.Info()
	state := slices.DeleteFunc(slices.Clone(info.Outputs), func(s lang.Stream) bool {
		return !slices.Contains(info.State, lang.Slot{Output: s.Name, Back: 1})
	})
	return packed{p.NewMachine(), state, info.Inputs, info.Outputs}
}

func (p *packed) step(t *testing.T, state, in uint64) uint64 {
	out := make([]uint64, len(p.outputs))
	if err := errors.Join(p.Restore(unpack(p.state, state)), p.Step(unpack(p.inputs, in), out)); err != nil {
		t.Fatal(err)
	}
	return pack(p.outputs, out)
}

func pack(streams []lang.Stream, values []uint64) (bits uint64) {
	for i, s := range slices.Backward(streams) {
		bits = bits<<max(s.Bits, 1) | values[i]
	}
	return bits
}

func unpack(streams []lang.Stream, bits uint64) []uint64 {
	values := make([]uint64, len(streams))
	for i, s := range streams {
		values[i] = bits & s.Max()
		bits >>= max(s.Bits, 1)
	}
	return values
}
