package tauprocess

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// Protocol is how the daemon talks to the binary.
type Protocol string

// The protocols.
const (
	ProtocolSession Protocol = "Session" // one process for each spec, over named pipes
	// One process for each tick, on files; the kernel spec takes about half a second.
	ProtocolFile Protocol = "File"
)

// Options are the settings of the binary.
type Options struct {
	Binary string // the path of the Tau binary; inside Root, if that is set
	// The path of a mounted image with the binary, its loader and its libraries; empty for the host's.
	Root        string
	BinaryField string   // what errors call Binary; "binary" by default
	RootField   string   // what errors call Root; "root" by default
	Protocol    Protocol // ProtocolSession by default
	// An existing folder for the folders of the processes; the system's temporary folder by default.
	RunDir       string
	StepDeadline time.Duration // from the first input of a tick to its last output; 1 s by default
	// Startup timeout, until the initial rows are read; 10 s by default. --version gets the same,
	// but at least 5 s.
	StartDeadline time.Duration
	Guard         bool         // refuse to run the binary where the kernel cannot confine it
	InPod         bool         // errors advise the fields of a manifest, and not the flags of taud
	Log           *slog.Logger // nil for none
	State         []uint64     // the snapshot to start from; the spec's initial state by default
	// OnFailure, if set, is called when the process of a Session has failed or was stopped, also between
	// two steps. It runs on any goroutine, and must neither wait nor use the Session.
	OnFailure func()
}

func (o Options) withDefaults() (Options, error) {
	if o.Binary == "" {
		return o, errors.New("binary: expected the path of a Tau binary, found none")
	}
	o.BinaryField = cmp.Or(o.BinaryField, "binary")
	o.RootField = cmp.Or(o.RootField, "root")
	if o.Protocol == "" {
		o.Protocol = ProtocolSession
	}
	if o.Protocol != ProtocolSession && o.Protocol != ProtocolFile {
		return o, fmt.Errorf("protocol: expected %s or %s, found %q", ProtocolSession, ProtocolFile, o.Protocol)
	}
	if o.RunDir == "" {
		o.RunDir = os.TempDir()
	}
	if o.StepDeadline < 0 || o.StartDeadline < 0 {
		return o, fmt.Errorf("step deadline and start deadline must not be negative, got %v and %v",
			o.StepDeadline, o.StartDeadline)
	}
	if o.StepDeadline == 0 {
		o.StepDeadline = time.Second
	}
	if o.StartDeadline == 0 {
		o.StartDeadline = 10 * time.Second
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	// Make the paths absolute, because the child processes run in other working directories.
	var err error
	if o.Root != "" {
		o.Root, err = filepath.Abs(o.Root)
	} else {
		o.Binary, err = filepath.Abs(o.Binary)
	}
	return o, err
}

// New starts the binary on a spec. It makes one attempt, and returns when the binary is confirmed to
// be running.
//
// For a Session that means that the initial rows are the expected ones. For a File, and for a spec
// without initial rows, the binary must complete a first tick. That tick has only zeros as inputs
// and does not change the state.
//
// New rejects every spec that package lang rejects, with the same findings. It also fails if the
// options or o.State are invalid, or if the binary can't be started or is not confirmed in time.
func New(ctx context.Context, name string, src []byte, o Options) (tau.Engine, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}
	e, err := newEngine(ctx, name, src, o)
	if err != nil {
		return nil, err // A finding names its spec, and an error of the binary concerns every spec.
	}
	if len(o.State) > 0 {
		if err := e.checkState(o.State); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		copy(e.state, o.State)
	}
	// Do not return a nil *File or *Session as an interface: it would not equal nil, and the caller
	// would close it.
	if o.Protocol == ProtocolFile {
		f, err := newFile(ctx, e)
		if err != nil {
			return nil, fmt.Errorf("%s: start: %w", name, err)
		}
		return f, nil
	}
	s, err := newSession(ctx, e)
	if err != nil {
		return nil, fmt.Errorf("%s: start: %w", name, err)
	}
	return s, nil
}

// engine is what both protocols share: the spec, the state and the identity of the binary.
type engine struct {
	Options
	info   tau.Info
	spec   *lang.Spec
	binary binary
	state  []uint64 // for each slot of info.State
	slots  []int    // for each slot: the index of its output
}

func newEngine(ctx context.Context, name string, src []byte, o Options) (*engine, error) {
	spec, err := lang.Parse(name, src)
	if err != nil {
		return nil, err
	}
	p, err := lang.Compile(spec)
	if err != nil {
		return nil, err
	}
	b, err := identify(&o)
	if err != nil {
		return nil, err
	}
	version, err := Version(ctx, o, max(o.StartDeadline, versionDeadline))
	if err != nil {
		return nil, err
	}
	i := p.Info()
	at := make(map[string]int, len(i.Outputs))
	for n, s := range i.Outputs {
		at[s.Name] = n
	}
	var slots []int
	for _, slot := range i.State {
		slots = append(slots, at[slot.Output])
	}
	return &engine{
		slots:   slots,
		Options: o,
		spec:    spec,
		binary:  b,
		state:   p.NewMachine().Snapshot(nil),
		info: tau.Info{
			Engine: "tau", Version: version, BinaryDigest: b.digest, SpecName: name, SpecDigest: tau.Digest(src),
			Lookback: i.Lookback, Inputs: i.Inputs, Outputs: i.Outputs, State: i.State, Equations: p.Equations(),
		},
	}, nil
}

// Info implements tau.Engine.
func (e *engine) Info() tau.Info { return e.info }

// Snapshot implements tau.Engine.
func (e *engine) Snapshot() []uint64 { return append([]uint64(nil), e.state...) }

// checkArguments rejects values that must never reach the binary. The binary would read some of
// them as symbols, and end the run because of others.
func (e *engine) checkArguments(in, out []uint64) error {
	if len(in) != len(e.info.Inputs) {
		return &lang.ShapeError{What: "inputs", Want: len(e.info.Inputs), Found: len(in)}
	}
	if len(out) != len(e.info.Outputs) {
		return &lang.ShapeError{What: "outputs", Want: len(e.info.Outputs), Found: len(out)}
	}
	for i, s := range e.info.Inputs {
		if in[i] > s.Max() {
			return &lang.ValueError{Stream: s, Value: in[i]}
		}
	}
	return nil
}

func (e *engine) checkState(state []uint64) error {
	if len(state) != len(e.info.State) {
		return &lang.ShapeError{What: "snapshot values", Want: len(e.info.State), Found: len(state)}
	}
	for i, slot := range e.info.State {
		if s := e.info.Outputs[e.slots[i]]; state[i] > s.Max() {
			return fmt.Errorf("snapshot value %d, %s of %d ticks ago: expected 0 to %d, found %d",
				i, s.Name, slot.Back, s.Max(), state[i])
		}
	}
	return nil
}

// advance makes the outputs of a tick part of the state. The slots of an output are adjacent,
// oldest first.
func (e *engine) advance(out []uint64) {
	for i, slot := range e.info.State {
		if slot.Back > 1 {
			e.state[i] = e.state[i+1]
		} else {
			e.state[i] = out[e.slots[i]]
		}
	}
}

func (e *engine) noVerdict(err error) error {
	return fmt.Errorf("%s: no verdict: %w", e.info.SpecName, err)
}

// folderName returns the pattern for the folder of a process. It leaves out characters that a path
// should not have.
func (e *engine) folderName() string {
	keep := func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '_', r == '-':
			return r
		}
		return '_'
	}
	base := strings.Map(keep, strings.TrimSuffix(path.Base(e.info.SpecName), ".tau"))
	return "tau-" + base[:min(len(base), 40)] + "-*"
}
