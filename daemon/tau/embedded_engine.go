package tau

import (
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// EmbeddedVersion is the version of the embedded engine. It changes when a spec could give a
// different result, so that old and new records can be told apart.
const EmbeddedVersion = "tau-subset/1"

// Embedded runs a spec inside this process. A Step takes well under a microsecond and allocates
// nothing. It fails only if its arguments are wrong.
type Embedded struct {
	info    Info
	program *lang.Program
	machine *lang.Machine
}

var _ Engine = (*Embedded)(nil)

// NewEmbedded compiles a spec. name appears in messages and in Info. It fails if the spec is
// invalid. The error lists every finding about the spec with its position; see lang.Findings.
func NewEmbedded(name string, src []byte) (*Embedded, error) {
	p, err := lang.Load(name, src)
	if err != nil {
		return nil, err
	}
	i := p.Info()
	return &Embedded{
		program: p,
		machine: p.NewMachine(),
		info: Info{
			Engine: "embedded", Version: EmbeddedVersion, SpecName: name, SpecDigest: Digest(src),
			Lookback: i.Lookback, Inputs: i.Inputs, Outputs: i.Outputs, State: i.State, Equations: p.Equations(),
		},
	}, nil
}

// Fresh returns another engine for the same spec, in its initial state. It compiles nothing, and may be
// called concurrently.
func (e *Embedded) Fresh() *Embedded {
	return &Embedded{info: e.info, program: e.program, machine: e.program.NewMachine()}
}

// Info implements Engine.
func (e *Embedded) Info() Info { return e.info }

// CheckPortable returns an error if the spec's text means something else in Tau: see
// [lang.Program.CheckPortable].
func (e *Embedded) CheckPortable() error { return e.program.CheckPortable() }

// InitialRows returns the rows before the first input line, for callers that print a whole run.
func (e *Embedded) InitialRows() [][]uint64 { return e.program.InitialRows() }

// Step implements Engine. It never blocks, so it ignores the deadline. A timeout would force a
// sell, which must not happen just because the machine is busy. It fails only as
// [lang.Machine.Step] does.
func (e *Embedded) Step(_ context.Context, in, out []uint64) error {
	if err := e.machine.Step(in, out); err != nil {
		return fmt.Errorf("%s: no verdict: %w", e.info.SpecName, err)
	}
	return nil
}

// Snapshot implements Engine.
func (e *Embedded) Snapshot() []uint64 {
	if len(e.info.State) == 0 {
		return nil // records have null here, not an empty list
	}
	return e.AppendSnapshot(make([]uint64, 0, len(e.info.State)))
}

// AppendSnapshot appends the snapshot to dst.
func (e *Embedded) AppendSnapshot(dst []uint64) []uint64 { return e.machine.Snapshot(dst) }

// Restore implements Engine.
func (e *Embedded) Restore(state []uint64) error {
	if err := e.machine.Restore(state); err != nil {
		return fmt.Errorf("%s: restore: %w", e.info.SpecName, err)
	}
	return nil
}

// Close implements Engine. It has nothing to release, and never fails.
func (e *Embedded) Close() error { return nil }
