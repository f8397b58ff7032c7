package tauprocess

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/tau"
)

// Session keeps one process of the binary for a spec. Each tick writes a line to every input and
// reads one from every output. Session implements tau.Engine.
//
// A Session does not replace a process that has failed: every later Step fails too. The caller
// closes it, and starts another one from the state that it wants. Only Close waits for the process
// to end.
type Session struct {
	*engine
	link   *link
	shown  *rendering // what the process got
	row    []uint64
	end    func() error // link.end, once
	memory memoryWatch
}

var _ tau.Engine = (*Session)(nil)

func newSession(ctx context.Context, e *engine) (*Session, error) {
	shown, err := render(e.spec, e.info, e.state)
	if err != nil {
		return nil, err
	}
	l, err := e.start(ctx, shown)
	if err != nil {
		return nil, err
	}
	return &Session{
		engine: e,
		link:   l,
		shown:  shown,
		row:    make([]uint64, len(shown.outputs)),
		end:    sync.OnceValue(l.end),
	}, nil
}

// Step implements tau.Engine. It ends at Options.StepDeadline, or at an earlier deadline of ctx.
func (s *Session) Step(ctx context.Context, in, out []uint64) error {
	if err := s.checkArguments(in, out); err != nil {
		return s.noVerdict(err)
	}
	if err := cmp.Or(ctx.Err(), s.link.err()); err != nil {
		return s.noVerdict(err)
	}
	if err := s.ask(ctx, in); err != nil {
		s.link.fail(err)
		return s.noVerdict(err)
	}
	copy(out, s.row)
	s.advance(out)
	s.memory.tick(s.link.pid)
	return nil
}

// Growth implements tau.Growing.
func (s *Session) Growth() int64 { return s.memory.latest - s.memory.first }

// Failure implements tau.Fallible.
func (s *Session) Failure() error {
	if err := s.link.err(); err != nil {
		return fmt.Errorf("%s: %w", s.info.SpecName, err)
	}
	return nil
}

// ask runs one tick in the running process.
func (s *Session) ask(ctx context.Context, in []uint64) error {
	l := s.link
	deadline := time.Now().Add(s.StepDeadline)
	if d, ok := ctx.Deadline(); ok && d.Before(deadline) {
		deadline = d
	}
	stop := context.AfterFunc(ctx, func() { l.fail(ctx.Err()) })
	l.arm(deadline)
	err := explain(l, tick(l, s.shown, in, s.row), deadline)
	if !stop() && err == nil { // the interruption may still be in progress
		err = ctx.Err()
	}
	return err
}

// tick runs one tick of a rendered spec and compares the mirrors.
func tick(l *link, r *rendering, in, row []uint64) error {
	if err := l.tick(in, row); err != nil {
		return err
	}
	return r.checkMirrors(in, row)
}

// explain replaces the error of an aborted wait by its cause.
func explain(l *link, err error, deadline time.Time) error {
	if err == nil {
		return nil
	}
	if cause := l.err(); cause != nil && errors.Is(err, os.ErrDeadlineExceeded) {
		if errors.As(cause, new(*deathError)) { // Which output was awaited says nothing about a death.
			return cause
		}
		return fmt.Errorf("%w (%w)", cause, err)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%w (deadline %s, %w%s)", err, deadline.Format("15:04:05.000"), errAlive, l.out.tail())
	}
	return err
}

// end stops the process and closes its pipes.
func (l *link) end() error {
	err := l.stop()
	l.closePipes()
	return err
}

// Restore implements tau.Engine. A running process's state can't be set, so after a Restore to
// another state every Step fails.
func (s *Session) Restore(state []uint64) error {
	if err := s.checkState(state); err != nil {
		return fmt.Errorf("%s: restore: %w", s.info.SpecName, err)
	}
	if !slices.Equal(s.state, state) {
		copy(s.state, state)
		s.link.fail(errStopped)
	}
	return nil
}

// Close implements tau.Engine. If it returns nil, the session has left no process, pipe, folder or
// goroutine.
func (s *Session) Close() error {
	if err := s.end(); err != nil {
		return fmt.Errorf("%s: close: %w", s.info.SpecName, err)
	}
	return nil
}

// start starts a process in a folder of its own. It returns when the process waits for the first
// inputs.
func (e *engine) start(ctx context.Context, r *rendering) (*link, error) {
	if err := e.binary.unchanged(); err != nil {
		return nil, err
	}
	dir, err := newFolder(e.RunDir, e.folderName())
	if err != nil {
		return nil, err
	}
	l, err := connect(dir, r)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	commands := ""
	if r.words {
		commands = r.commands()
	} else if err := os.WriteFile(filepath.Join(dir, specFile), []byte(r.file()), 0o600); err != nil {
		l.closePipes()
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	l.child, err = spawn(&e.Options, r.args(), dir, commands, true, func() {
		l.interrupt()
		if e.OnFailure != nil {
			e.OnFailure()
		}
	})
	if err != nil {
		l.closePipes()
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	stop := context.AfterFunc(ctx, func() { l.fail(ctx.Err()) })
	deadline := time.Now().Add(e.StartDeadline)
	l.arm(deadline)
	err = explain(l, e.firstRows(l, r, e.state), deadline)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		return nil, errors.Join(e.beforeFirstRow(err), l.end())
	}
	e.Log.Debug("tau: process started", "spec", e.info.SpecName, "pid", l.pid, "folder", l.dir)
	return l, nil
}

// firstRows reads the initial rows and compares them with the state. A spec without look-back has
// neither. It must complete a tick of zeros instead, which may take as long as a start.
func (e *engine) firstRows(l *link, r *rendering, state []uint64) error {
	row := make([]uint64, len(r.outputs))
	if r.k == 0 {
		return tick(l, r, make([]uint64, len(r.inputs)), row)
	}
	for n := range r.k {
		if err := l.row(row); err != nil {
			return fmt.Errorf("initial row %d: %w", n, err)
		}
		if err := e.checkInitial(n, row, state); err != nil {
			return err
		}
	}
	return l.quiet()
}

// checkInitial compares an initial row with the state that the process had to start from.
func (e *engine) checkInitial(n int, row, state []uint64) error {
	for i, slot := range e.info.State {
		if e.info.Lookback-slot.Back == n && row[e.slots[i]] != state[i] {
			return fmt.Errorf("initial row %d, output %s: expected %d, the state it was started with, found %d",
				n, slot.Output, state[i], row[e.slots[i]])
		}
	}
	return nil
}

// checkMirrors compares what the binary read with what was written.
func (r *rendering) checkMirrors(in, row []uint64) error {
	for i, o := range r.outputs {
		if o.mirrors >= 0 && row[i] != in[o.mirrors] {
			return fmt.Errorf("output %s: expected the mirror of input %s, %d, found %d: the binary read another line",
				o.Name, r.inputs[o.mirrors].Name, in[o.mirrors], row[i])
		}
	}
	return nil
}
