package lang

// Program is a compiled spec: a list of instructions that work on 64-bit registers. It is
// immutable, and any number of machines may run it concurrently.
type Program struct {
	info    Info
	initial [][]uint64 // the rows before the first input line
	code    []run
	regs    int      // the number of registers
	consts  []uint64 // the first registers hold the constants
	inputs  int      // the first register of the inputs
	max     []uint64 // for each input: its largest value
	outs    []uint32 // for each output: the register that holds its value after a tick
	state   []history

	equations  []Equation
	unportable error // see CheckPortable
}

// Info describes the streams of a spec and how far it looks back.
type Info struct {
	Inputs, Outputs []Stream // in the order of their declarations
	Lookback        int      // the number of rows before the first input line
	State           []Slot   // what each value of a snapshot means
}

// Slot names one value of a snapshot: the output Output, Back ticks before the next one. The real
// binary resumes from a snapshot if the spec gives each slot the initial value
// Output[Lookback-Back] = value.
type Slot struct {
	Output string
	Back   int
}

// run is a sequence of equal operations. A step then branches once for each run and not once for
// each instruction. That makes it about twice as fast.
type run struct {
	op   opcode
	code []instr
}

// instr computes the register dst from its operands. Only a selection uses c, its condition.
type instr struct{ dst, a, b, c uint32 }

type opcode uint8

const (
	opAnd    opcode = iota
	opAndNot        // a &^ b
	opOr
	opXor
	opAdd
	opSub
	opEq
	opNe
	opLt
	opLe
	opSelect // a if c is 1, b if c is 0
	opCount
)

// history locates the past values of an output. The value of one tick ago is in register first, and
// the oldest one in register first+depth-1.
type history struct {
	output, first, depth int
}

// Load parses, checks and compiles a spec. It fails if [Parse] or [Compile] rejects the spec.
// [Findings] returns each [*Error].
func Load(file string, src []byte) (*Program, error) {
	s, err := Parse(file, src)
	if err != nil {
		return nil, err
	}
	return Compile(s)
}

// Validate checks a spec and describes it. It fails as [Load] does.
func Validate(file string, src []byte) (Info, error) {
	p, err := Load(file, src)
	if err != nil {
		return Info{}, err
	}
	return p.Info(), nil
}

// Compile checks a spec and translates it. It fails as [Spec.Check] does.
func Compile(s *Spec) (*Program, error) {
	m, err := s.resolve()
	if err != nil {
		return nil, err
	}
	p := m.compile()
	p.unportable = s.unportable(m)
	return p, nil
}

// Info describes the spec. The caller must not change the slices.
func (p *Program) Info() Info { return p.info }

// InitialRows returns the rows before the first input line. The caller must not change them.
func (p *Program) InitialRows() [][]uint64 { return p.initial }

func (m *model) compile() *Program {
	p := &Program{}
	for _, d := range m.inputs {
		p.info.Inputs = append(p.info.Inputs, d.Stream)
		p.max = append(p.max, d.Max())
	}
	for o, d := range m.outputs {
		p.info.Outputs = append(p.info.Outputs, d.Stream)
		p.equations = append(p.equations, m.describe(o))
		for back := m.depth[o]; back >= 1; back-- {
			p.info.State = append(p.info.State, Slot{Output: d.Name, Back: back})
		}
	}
	p.info.Lookback = m.lookback
	for r := range m.lookback {
		values := make([]uint64, len(m.outputs))
		for o := range values {
			values[o] = m.init[row{o, r}]
		}
		p.initial = append(p.initial, values)
	}

	b := newBuilder(m)
	for _, o := range m.order {
		b.output[o] = b.value(o, m.def[o])
	}
	b.emit(p)
	return p
}

// emit assigns the registers and writes the instructions. The registers hold constants, inputs,
// state and computed nodes, in this order.
func (b *builder) emit(p *Program) {
	needed := b.needed()
	reg := make([]uint32, len(b.nodes))
	for _, id := range needed {
		if n := b.nodes[id]; n.kind == constant {
			reg[id] = uint32(len(p.consts))
			p.consts = append(p.consts, n.value)
		}
	}
	p.inputs = len(p.consts)
	next := p.inputs + len(b.model.inputs)
	first := make([]int, len(b.model.outputs))
	for o, depth := range b.model.depth {
		if first[o] = next; depth > 0 {
			p.state = append(p.state, history{o, next, depth})
			next += depth
		}
	}
	var computing []int
	for _, id := range needed {
		switch n := b.nodes[id]; n.kind {
		case input:
			reg[id] = uint32(p.inputs + n.stream)
		case past:
			reg[id] = uint32(first[n.stream] + n.back - 1)
		case computed:
			reg[id] = uint32(next)
			next++
			computing = append(computing, id)
		default: // constants have their registers already
		}
	}
	p.regs = next
	for _, id := range b.schedule(computing) {
		n := b.nodes[id]
		if len(p.code) == 0 || p.code[len(p.code)-1].op != n.op {
			p.code = append(p.code, run{op: n.op})
		}
		last := &p.code[len(p.code)-1]
		last.code = append(last.code, instr{dst: reg[id], a: reg[n.a], b: reg[n.b], c: reg[n.c]})
	}
	for _, id := range b.output {
		p.outs = append(p.outs, reg[id])
	}
}
