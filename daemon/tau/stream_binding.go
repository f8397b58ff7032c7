package tau

import (
	"errors"
	"fmt"
	"path"
	"slices"
)

// Port is a stream that the daemon knows by its file name. File names are fixed. The names of the
// streams inside a spec are up to its author.
type Port struct {
	// File is the last element of the stream's path, such as "price.in".
	File string
	// Bits is 0 for type sbf, else the width of the bit vector.
	Bits int
	// Optional means that a spec may leave out this input.
	Optional bool
}

// Wiring connects the daemon's ports with the streams of a spec. Ports are in the daemon's order,
// and streams are in the order of the spec.
type Wiring struct {
	spec    string
	in, out []int // the port of each stream; -1 for an output that the daemon does not know
	ports   []Port
	names   []string
	has     []bool // for each input port: whether the spec has it
}

// Wire finds the ports among the streams of a spec. It returns an error for each port that is
// missing, declared twice or of the wrong type, and for each input that no port feeds. So a spec is
// always fed and read completely. A spec may have further outputs, for its own use.
func Wire(info Info, inputs, outputs []Port) (*Wiring, error) {
	w := &Wiring{spec: info.SpecName, ports: outputs, has: make([]bool, len(inputs))}
	hasOut := make([]bool, len(outputs))
	var errs []error
	for _, s := range info.Inputs {
		w.in = append(w.in, wire(s, "input", inputs, w.has, &errs))
		if w.in[len(w.in)-1] < 0 {
			errs = append(errs, fmt.Errorf("input %s reads %q, expected one of %s", s.Name, s.Path, files(inputs)))
		}
	}
	for _, s := range info.Outputs {
		w.out = append(w.out, wire(s, "output", outputs, hasOut, &errs))
		w.names = append(w.names, s.Name)
	}
	for i, p := range inputs {
		if !w.has[i] && !p.Optional {
			errs = append(errs, fmt.Errorf("no input stream reads %s", p.File))
		}
	}
	for i, p := range outputs {
		if !hasOut[i] {
			errs = append(errs, fmt.Errorf("no output stream writes %s", p.File))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("spec %s does not have the streams that the daemon needs: %w", info.SpecName, err)
	}
	return w, nil
}

func wire(s Stream, kind string, ports []Port, has []bool, errs *[]error) int {
	i := slices.IndexFunc(ports, func(p Port) bool { return p.File == path.Base(s.Path) })
	switch {
	case i < 0:
	case ports[i].Bits != s.Bits:
		*errs = append(*errs,
			fmt.Errorf("%s %s (%s): expected %s, found %s",
				kind, s.Name, s.Path, typeName(ports[i].Bits), typeName(s.Bits)))
	case has[i]:
		*errs = append(*errs, fmt.Errorf("%s file %s is declared twice", kind, ports[i].File))
	}
	if i >= 0 {
		has[i] = true
	}
	return i
}

func typeName(bits int) string {
	if bits == 0 {
		return "sbf"
	}
	return fmt.Sprintf("bv[%d]", bits)
}

func files(ports []Port) string {
	s := ""
	for i, p := range ports {
		if i > 0 {
			s += ", "
		}
		s += p.File
	}
	return s
}

// Has reports whether the spec reads input port i.
func (w *Wiring) Has(i int) bool { return w.has[i] }

// Outputs returns the index of each output port's stream.
func (w *Wiring) Outputs() []int {
	streams := make([]int, len(w.ports))
	for p := range streams {
		streams[p] = slices.Index(w.out, p)
	}
	return streams
}

// Encode copies the values of the input ports to the positions of their streams.
func (w *Wiring) Encode(ports, streams []uint64) {
	for i, p := range w.in {
		streams[i] = ports[p]
	}
}

// Decode copies the values of the output streams to the positions of their ports. It fails if the
// number of values is wrong or if a value does not fit its type. The error names the stream.
func (w *Wiring) Decode(streams, ports []uint64) error {
	if len(streams) != len(w.out) {
		return fmt.Errorf("%s: expected %d output values, found %d", w.spec, len(w.out), len(streams))
	}
	for i, p := range w.out {
		if p < 0 {
			continue
		}
		if highest := uint64(1)<<max(w.ports[p].Bits, 1) - 1; streams[i] > highest {
			return fmt.Errorf("%s: output %s (%s): expected at most %d, found %d",
				w.spec, w.names[i], w.ports[p].File, highest, streams[i])
		}
		ports[p] = streams[i]
	}
	return nil
}
