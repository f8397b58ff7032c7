package process

import (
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

// Session keeps one process of the binary for each spec. Each tick writes a line to every input and
// reads one from every output. Session implements tau.Engine.
//
// A supervisor goroutine replaces the process as soon as it fails or dies, also between ticks. The
// new one starts from the saved state. So a start may take longer than a tick, and neither Step nor
// Restore waits for a process to end.
type Session struct {
	*engine
	stop    context.CancelFunc // ends the supervisor
	stopped chan error         // the supervisor's result

	mu          sync.Mutex    // guards the fields below and writes to engine.state
	link        *link         // nil while a process is starting
	shown       *rendering    // what the process of link got
	changed     chan struct{} // closed and replaced when a start has ended
	cancelStart func()        // abandons the start that is under way
	failures    int           // failed starts and lost processes since the last verdict
	failure     error         // why no process is running; nil during the first attempt to replace one
	row         []uint64
}

var _ tau.Engine = (*Session)(nil)

func newSession(ctx context.Context, e *engine) (*Session, error) {
	l, shown, err := e.startTries(ctx, e.state)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", e.info.SpecName, err)
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	s := &Session{
		engine: e, stop: stop, stopped: make(chan error, 1), link: l, shown: shown, changed: make(chan struct{}), cancelStart: func() {},
		row: make([]uint64, len(shown.outputs)),
	}
	go func() { s.stopped <- s.supervise(ctx, l) }()
	return s, nil
}

// Step implements tau.Engine. Options.StepDeadline begins when the process is ready. An earlier
// deadline of ctx takes precedence.
func (s *Session) Step(ctx context.Context, in, out []uint64) error {
	if err := s.checkArguments(in, out); err != nil {
		return s.noVerdict(err)
	}
	if err := ctx.Err(); err != nil {
		return s.noVerdict(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.await(ctx); err != nil {
		return s.noVerdict(err)
	}
	if err := s.ask(ctx, in); err != nil {
		s.link.fail(err)
		return s.noVerdict(err)
	}
	copy(out, s.row)
	s.advance(out)
	s.failures = 0
	return nil
}

// ask runs one tick in the running process.
func (s *Session) ask(ctx context.Context, in []uint64) error {
	l, deadline := s.link, time.Now().Add(s.StepDeadline)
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
		return fmt.Errorf("%w (%w)", cause, err)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%w (deadline %s, the process is alive%s)", err, deadline.Format("15:04:05.000"), l.out.tail())
	}
	return err
}

// Ready returns nil if a process waits for the next inputs. It waits for the first attempt to
// replace a process, until ctx is done. After a failed attempt it returns that failure immediately.
func (s *Session) Ready(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.await(ctx); err != nil {
		return s.noVerdict(err)
	}
	return nil
}

// Restarting reports whether Ready would wait.
func (s *Session) Restarting() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.usable() && s.failure == nil
}

func (s *Session) usable() bool { return s.link != nil && s.link.err() == nil }

// await implements Ready. The caller holds s.mu, which await releases while it waits.
func (s *Session) await(ctx context.Context) error {
	for !s.usable() {
		if s.failure != nil {
			return s.failure
		}
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("the process is still starting: %w", err)
		}
		changed := s.changed
		s.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		s.mu.Lock()
	}
	return nil
}

// supervise keeps a process running until ctx ends, beginning with l. It returns the error of
// ending the last one.
func (s *Session) supervise(ctx context.Context, l *link) error {
	for l != nil {
		select {
		case <-ctx.Done():
			return l.end()
		case <-l.failed:
		}
		s.mu.Lock() // waits for a Step that still uses the pipes
		s.link = nil
		if cause := l.err(); !errors.Is(cause, errStopped) {
			s.Log.Warn("tau: process lost", "spec", s.info.SpecName, "pid", l.pid, "error", cause)
			if s.failures++; s.failures > 1 { // a crash loop
				s.setFailure(cause)
			}
		}
		s.mu.Unlock()
		if err := l.end(); err != nil {
			s.Log.Error("tau: stopping a process", "spec", s.info.SpecName, "error", err)
		}
		for l = nil; l == nil && s.pause(ctx); {
			l = s.restart(ctx)
		}
	}
	return nil
}

// setFailure stores the result of a start and wakes await. The caller holds s.mu.
func (s *Session) setFailure(err error) {
	s.failure = err
	close(s.changed)
	s.changed = make(chan struct{})
}

// pause backs off unless the next start is the first attempt. It returns false if ctx has ended.
func (s *Session) pause(ctx context.Context) bool {
	s.mu.Lock()
	failed, failures := s.failure != nil, s.failures
	s.mu.Unlock()
	if failed {
		select {
		case <-time.After(Backoff(failures)):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}

// restart makes one attempt to start a process from the saved state. It returns nil if that fails,
// or if Restore changed the state meanwhile.
func (s *Session) restart(ctx context.Context) *link {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.mu.Lock()
	state := s.Snapshot()
	s.cancelStart = cancel
	s.mu.Unlock()

	var l *link
	shown, err := render(s.spec, s.info, state)
	if err == nil {
		l, err = s.startOnce(ctx, shown, state)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case ctx.Err() != nil:
		if l != nil {
			l.fail(errStopped) // it has an old state, so the supervisor ends it
		}
	case err != nil:
		s.Log.Warn("tau: start failed", "spec", s.info.SpecName, "error", err)
		s.failures++
		s.setFailure(fmt.Errorf("restart: %w", err))
	default:
		s.link, s.shown = l, shown
		s.setFailure(nil)
	}
	return l
}

// end stops the process and closes its pipes.
func (l *link) end() error {
	err := l.stop()
	l.closePipes()
	return err
}

// Restore implements tau.Engine. If the process has another state, it is replaced in the
// background.
func (s *Session) Restore(state []uint64) error {
	if err := s.checkState(state); err != nil {
		return fmt.Errorf("%s: restore: %w", s.info.SpecName, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Equal(s.state, state) {
		return nil
	}
	copy(s.state, state)
	s.cancelStart()
	if s.link != nil {
		s.link.fail(errStopped)
	}
	return nil
}

// Close implements tau.Engine. If it returns nil, the session has left no process, pipe, folder or
// goroutine.
func (s *Session) Close() error {
	s.stop()
	err := <-s.stopped
	s.stopped <- nil // for a second Close
	if err != nil {
		return fmt.Errorf("%s: close: %w", s.info.SpecName, err)
	}
	return nil
}

// startTries starts a process that continues from state. It makes at most Tries attempts, with
// exponential backoff.
func (e *engine) startTries(ctx context.Context, state []uint64) (*link, *rendering, error) {
	r, err := render(e.spec, e.info, state)
	if err != nil {
		return nil, nil, err
	}
	for try := 1; ; try++ {
		l, err := e.startOnce(ctx, r, state)
		if err == nil {
			return l, r, nil
		}
		err = fmt.Errorf("start %d of %d: %w", try, e.Tries, err)
		e.Log.Warn("tau: start failed", "spec", e.info.SpecName, "error", err)
		if try == e.Tries {
			return nil, nil, err
		}
		select {
		case <-time.After(Backoff(try)):
		case <-ctx.Done():
			return nil, nil, err
		}
	}
}

// Backoff returns the delay after a failed start: 50 ms, doubling each time, up to 30 s.
func Backoff(try int) time.Duration {
	return min(50*time.Millisecond<<min(try-1, 10), 30*time.Second)
}

// startOnce starts a process in a folder of its own. It returns when the process waits for the
// first inputs.
func (e *engine) startOnce(ctx context.Context, r *rendering, state []uint64) (*link, error) {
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
	l.child, err = spawn(&e.Options, r.args(), dir, commands, true, l.interrupt)
	if err != nil {
		l.closePipes()
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	stop := context.AfterFunc(ctx, func() { l.fail(ctx.Err()) })
	deadline := time.Now().Add(e.StartDeadline)
	l.arm(deadline)
	err = explain(l, e.firstRows(l, r, state), deadline)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		return nil, errors.Join(err, l.end())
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
			return fmt.Errorf("initial row %d, output %s: expected %d, the state it was started with, found %d", n, slot.Output, state[i],
				row[e.slots[i]])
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
