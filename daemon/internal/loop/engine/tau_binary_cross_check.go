package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/internal/tauprocess"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// Checker repeats steps in the Tau binary, with one process for each Step.Place. Unlike a Set, it
// never falls back to the embedded engine, and it caches no result.
type Checker struct {
	// Version and Digest identify the binary. They are empty until a process has started.
	Version, Digest string

	options   tauprocess.Options
	starting  func(spec string)
	processes map[int]tau.Engine
	// cancelCleanup ends the promise to remove the binary's folder if a signal ends this process.
	cancelCleanup func()
}

// Mismatch is an output for which the Tau binary computes another value.
type Mismatch struct {
	Spec   string `json:"spec"`
	Stream string `json:"stream"`
	// Tau and Embedded are the values in the two engines.
	Tau      uint64 `json:"tau"`
	Embedded uint64 `json:"embedded"`
	// Recorded is the value in the ledger, or nil if the record leaves that output out.
	Recorded *uint64 `json:"recorded,omitempty"`
}

// NewChecker returns a Checker that calls starting before each start of a process. The binary runs
// only in its sandbox and in a folder of its own, whatever o has, because the specs may come from a
// stranger's ledger. The caller must close the Checker.
func NewChecker(o tauprocess.Options, starting func(spec string)) (*Checker, error) {
	if err := sandbox.Check(); err != nil {
		return nil, fmt.Errorf("the Tau binary runs only in a sandbox, but %w", err)
	}
	dir, err := os.MkdirTemp("", "tau-replay-*")
	if err != nil {
		return nil, err
	}
	o.RunDir = dir
	o.Guard = true
	return &Checker{
		options: o, starting: starting, processes: map[int]tau.Engine{}, cancelCleanup: interrupt.Remove(dir),
	}, nil
}

// Check runs a step in the binary, and returns the outputs that differ from the embedded engine's or
// from the recorded ones. An error means that the step was not checked.
func (c *Checker) Check(ctx context.Context, s *Step) ([]Mismatch, error) {
	e, err := c.processFor(ctx, s)
	if err != nil {
		return nil, err
	}
	out := make([]uint64, len(s.Out))
	if err := e.Step(ctx, s.In, out); err != nil {
		return nil, err
	}
	if found := s.compareOutputs(e.Info().Outputs, out); len(found) > 0 {
		return found, nil
	}
	return s.compareState(e.Info().State, e.Snapshot()), nil
}

func (s *Step) compareOutputs(streams []tau.Stream, out []uint64) (found []Mismatch) {
	for i, stream := range streams {
		m := Mismatch{Spec: s.Name, Stream: stream.Name, Tau: out[i], Embedded: s.Out[i]}
		if recorded, ok := s.Recorded[i]; ok {
			m.Recorded = &recorded
		}
		if m.Embedded != m.Tau || m.Recorded != nil && *m.Recorded != m.Tau {
			found = append(found, m)
		}
	}
	return found
}

// compareState finds an engine that computes the right outputs, but remembers others. Its next step
// would otherwise look like a reset, and the binary would be restarted from the wrong state.
func (s *Step) compareState(slots []tau.Slot, state []uint64) (found []Mismatch) {
	for i, slot := range slots {
		if state[i] != s.After[i] {
			stream := fmt.Sprintf("%s[t-%d]", slot.Output, slot.Back)
			found = append(found, Mismatch{Spec: s.Name, Stream: stream, Tau: state[i], Embedded: s.After[i]})
		}
	}
	return found
}

// processFor returns a process that has the step's spec and state. It keeps the running one if it
// can, also across the agent's restarts, because a start from a saved state can take minutes.
func (c *Checker) processFor(ctx context.Context, s *Step) (tau.Engine, error) {
	if e := c.processes[s.Place]; e != nil {
		if s.continues(e) && tau.Growth(e) < maxGrowth {
			return e, nil
		}
		delete(c.processes, s.Place)
		if err := e.Close(); err != nil {
			return nil, err
		}
	}
	c.starting(s.Name)
	o := c.options
	o.State = s.Before
	e, err := tauprocess.New(ctx, s.Name, []byte(s.Text), o)
	if err != nil {
		return nil, err
	}
	c.processes[s.Place] = e
	if c.Digest != "" && c.Digest != e.Info().BinaryDigest {
		return nil, errors.New("the file of the Tau binary has changed during the check")
	}
	c.Version = e.Info().Version
	c.Digest = e.Info().BinaryDigest
	return e, nil
}

// continues reports whether e runs the step's spec, and has the state before the step.
func (s *Step) continues(e tau.Engine) bool {
	return e.Info().SpecDigest == tau.Digest([]byte(s.Text)) && slices.Equal(e.Snapshot(), s.Before)
}

// Close ends all processes, and removes their folder.
func (c *Checker) Close() (err error) {
	defer c.cancelCleanup()
	for _, e := range c.processes {
		err = errors.Join(err, e.Close())
	}
	return errors.Join(err, os.RemoveAll(c.options.RunDir))
}
