package shadow

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/tau"
)

// Engine runs two engines side by side. It implements tau.Engine.
type Engine struct {
	real, shadow tau.Engine
	info         tau.Info
	tick         uint64
	row          []uint64
}

var _ tau.Engine = (*Engine)(nil)

// New joins two engines that run the same spec. The second engine takes over the state of the first
// one. New owns both engines, and closes them on an error. It fails if their specs or streams
// differ, or if the second engine rejects the state.
func New(deciding, shadow tau.Engine) (*Engine, error) {
	a := deciding.Info()
	b := shadow.Info()
	err := sameSpec(a, b)
	if err == nil {
		err = shadow.Restore(deciding.Snapshot())
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("shadow of %s: %w", a.SpecName, err), deciding.Close(), shadow.Close())
	}
	info := a
	info.Engine = a.Engine + "+" + b.Engine
	info.Version = a.Version + " + " + b.Version
	return &Engine{real: deciding, shadow: shadow, info: info, row: make([]uint64, len(a.Outputs))}, nil
}

func sameSpec(a, b tau.Info) error {
	switch {
	case a.SpecDigest != b.SpecDigest:
		return fmt.Errorf("expected both engines to run the spec %s, found %s in %s",
			a.SpecDigest, b.SpecDigest, b.Engine)
	case a.Lookback != b.Lookback || !slices.Equal(a.Inputs, b.Inputs) || !slices.Equal(a.Outputs, b.Outputs) ||
		!slices.Equal(a.State, b.State):
		return fmt.Errorf("expected both engines to read the same streams and state in the spec, found others in %s",
			b.Engine)
	}
	return nil
}

// DisagreementError reports that two engines gave different outputs for the same state and inputs.
type DisagreementError struct {
	Spec     string // the file name of the spec
	Tick     uint64 // the number of the Step, counted from 1
	Stream   string // the first output that differs, in the order of the declarations
	Decided  uint64 // its value in the first engine
	Shadowed uint64 // its value in the second engine
	Engines  [2]string
	Streams  int // how many outputs differ
}

func (e *DisagreementError) Error() string {
	more := ""
	if e.Streams > 1 {
		more = fmt.Sprintf(" (and %d more outputs)", e.Streams-1)
	}
	return fmt.Sprintf("%s: no verdict: engines disagree in step %d on output %s: %s found %d, %s found %d%s",
		e.Spec, e.Tick, e.Stream, e.Engines[0], e.Decided, e.Engines[1], e.Shadowed, more)
}

// Info implements tau.Engine.
func (e *Engine) Info() tau.Info { return e.info }

// Step implements tau.Engine. If the first engine fails, its error is returned and the second
// engine is not run. Step also fails if the second engine does, and with a [*DisagreementError] if
// their outputs differ. After an error both engines have the state before the tick. If that state
// cannot be restored, the error reports that, and the engines disagree from then on.
func (e *Engine) Step(ctx context.Context, in, out []uint64) error {
	e.tick++
	before := e.shadow.Snapshot()
	if err := e.real.Step(ctx, in, out); err != nil {
		return err
	}
	// The first engine has already stepped. If ctx were canceled now, the two engines would have
	// different states.
	if err := e.shadow.Step(context.WithoutCancel(ctx), in, e.row); err != nil {
		return errors.Join(fmt.Errorf("shadow: %w", err), e.real.Restore(before))
	}
	if err := e.compare(out); err != nil {
		return errors.Join(err, e.real.Restore(before), e.shadow.Restore(before))
	}
	return nil
}

// compare returns an error if any output differs.
func (e *Engine) compare(out []uint64) error {
	var found *DisagreementError
	for i, s := range e.info.Outputs {
		switch {
		case out[i] == e.row[i]:
		case found != nil:
			found.Streams++
		default:
			found = &DisagreementError{
				Spec: e.info.SpecName, Tick: e.tick, Stream: s.Name, Decided: out[i], Shadowed: e.row[i],
				Engines: [2]string{e.real.Info().Engine, e.shadow.Info().Engine}, Streams: 1,
			}
		}
	}
	if found == nil { // returning a nil pointer would make a non-nil error
		return nil
	}
	return found
}

// Failure implements tau.Fallible.
func (e *Engine) Failure() error { return tau.Failure(e.real) }

// Growth implements tau.Growing.
func (e *Engine) Growth() int64 { return tau.Growth(e.real) }

// Snapshot implements tau.Engine.
func (e *Engine) Snapshot() []uint64 { return e.shadow.Snapshot() }

// Restore implements tau.Engine.
func (e *Engine) Restore(state []uint64) error {
	before := e.shadow.Snapshot()
	if err := e.shadow.Restore(state); err != nil {
		return err
	}
	if err := e.real.Restore(state); err != nil {
		return errors.Join(err, e.shadow.Restore(before))
	}
	return nil
}

// Close implements tau.Engine.
func (e *Engine) Close() error { return errors.Join(e.real.Close(), e.shadow.Close()) }
