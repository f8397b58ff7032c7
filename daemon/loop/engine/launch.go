package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/task"
	"github.com/taudaemon/taudaemon/daemon/tau/shadow"
)

// This file holds the rule for a Tau binary that is unavailable, or "away": it is starting, has
// died, hangs, or returned wrong outputs. The embedded engine then runs the specs, and buys are
// blocked. Nothing waits for the binary.
//
// Each attempt to start it begins at the specs' current state. The binary then catches up on the
// ticks that have passed meanwhile, and takes over between two ticks. A failed attempt's state and
// inputs are dropped, because they may be what made it fail.

// maxBacklog is how many ticks the binary may be behind. It leaves ample room for a slow start: at
// the shortest tick interval, 600 ticks pass within the longest start deadline.
const maxBacklog = 2000

var errBehind = fmt.Errorf("it is more than %d ticks behind", maxBacklog)

// Away reports whether the Tau binary is unavailable, so that the embedded engine runs the specs in
// its place.
func (s *Set) Away() bool { return s.launch != nil }

// Failure returns why the Tau binary is unavailable. It returns nil if the binary is running, or is
// still on its first start.
func (s *Set) Failure() error {
	if !s.Away() {
		return nil
	}
	s.launch.mu.Lock()
	defer s.launch.mu.Unlock()
	if s.launch.failure == nil {
		return nil
	}
	return fmt.Errorf("the Tau binary is not running: %w", s.launch.failure)
}

// Absence returns what a tick must record while the Tau binary is unavailable: the cause, and its
// anomalies. A disagreement is returned once. Any other failure is an anomaly only with engine type
// Tau, where the user trusts only the binary's verdicts.
func (s *Set) Absence() (cause string, anomalies []core.Anomaly) {
	if err := s.launch.takeDisagreement(); err != nil {
		anomalies = append(anomalies, core.Anomaly{Code: core.EngineDisagreement, Detail: err.Error()})
	}
	failure := s.Failure()
	if failure == nil {
		return "the Tau binary is starting", anomalies
	}
	if !s.binary.both {
		anomalies = append(anomalies, core.Anomaly{Code: core.NoVerdict, Detail: failure.Error()})
	}
	return failure.Error(), anomalies
}

// Adopt switches to the Tau binary if it has caught up, and reports whether it did. Info changes
// then, and the caller must record that before the next Consult.
func (s *Set) Adopt() bool {
	if !s.Away() {
		return false
	}
	started, ok := s.launch.take()
	if ok {
		s.engines = started
		s.launch = nil
	}
	return ok
}

// consultBinary runs a tick's specs in the Tau binary. The binary gets three quarters of the time
// until the deadline, so that the tick can still finish if it hangs. It always gets at least
// specsTime, even if a stall has used up the deadline.
func (s *Set) consultBinary(
	ctx context.Context, p *core.Params, st *core.State, o *core.Observation, f *core.Facts,
) core.Verdicts {
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		allowed := max(time.Until(deadline)*3/4, s.binary.specsTime)
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), allowed)
		defer cancel()
	}
	s.ctx = ctx
	v := core.Consult(p, st, o, f, s)
	if v.Err == "" {
		s.failures = 0
		return v
	}
	failed := s.engines
	s.engines = s.binary.embedded
	if err := s.restoreAll(st.Words); err != nil {
		v.Err += fmt.Sprintf("; and the embedded engine could not take over: %v", err)
	}
	s.failures++
	s.launch = newLaunch(s.binary, s.Words())
	s.launch.failures = s.failures
	s.launch.fail(errors.New(v.Err), v.Disagreement)
	s.launch.begin(failed) //nolint:contextcheck // it outlives the tick
	return v
}

// inputs holds one tick's input values for each spec.
type inputs = [contract.Count][]uint64

// launch starts the Tau binary in the background, and retries with backoff until it is ready to
// take over from the embedded engine.
type launch struct {
	binary   *binary
	failures int // failures counts failed starts, for the backoff. After begin, only run uses it.
	cancel   context.CancelFunc
	done     chan struct{} // done is closed when the background goroutine has returned.
	// recorded signals a new tick to a Tau binary that has caught up and is waiting.
	recorded chan struct{}

	mu    sync.Mutex
	words core.Words // words is the specs' current internal state.
	// backlog holds the ticks that the starting Tau binary must still catch up on.
	backlog []inputs
	// abort cancels the current attempt to start the Tau binary. It is nil between attempts.
	abort context.CancelCauseFunc
	// started holds the current attempt's engines. It is nil until they have started.
	started *running
	// taken is set once the Set has taken over the started engines, and must close them.
	taken   bool
	failure error // failure is why the Tau binary last failed.
	// disagreement is a difference between the engines' outputs that no tick has recorded yet.
	disagreement error
}

func newLaunch(b *binary, words core.Words) *launch {
	return &launch{binary: b, words: words, done: make(chan struct{}), recorded: make(chan struct{}, 1)}
}

// begin closes the engines of a binary that has failed and starts the next, in the background.
func (l *launch) begin(failed engines) {
	ctx, cancel := context.WithCancel(context.Background())
	l.cancel = cancel
	task.Go(func(p *task.PanicError) { l.fail(p, false) }, func() {
		defer close(l.done)
		l.stop(failed)
		l.run(ctx)
	})
}

func (l *launch) run(ctx context.Context) {
	for ; ; l.failures++ {
		select {
		case <-time.After(backoff(l.failures)):
		case <-ctx.Done():
			return
		}
		err := l.attempt(ctx)
		if ctx.Err() != nil {
			return
		}
		l.fail(err, errors.As(err, new(*shadow.DisagreementError)))
	}
}

// backoff returns the delay of an attempt: 50 ms after one failure, doubling up to 30 s.
func backoff(failures int) time.Duration {
	if failures == 0 {
		return 0
	}
	return min(50*time.Millisecond<<min(failures-1, 10), 30*time.Second)
}

// attempt starts the binary from the current state and keeps it up to date, until that fails or ctx
// is done.
func (l *launch) attempt(ctx context.Context) error {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	l.mu.Lock()
	words := l.words
	l.abort = abort
	l.mu.Unlock()

	started, err := l.binary.startAll(ctx, words)
	if err == nil {
		err = l.catchUp(ctx, &started)
	}

	l.mu.Lock()
	taken := l.taken
	l.abort = nil
	l.started = nil
	l.backlog = nil
	l.mu.Unlock()
	if !taken {
		l.stop(started.deciding)
	}
	return cmp.Or(context.Cause(ctx), err)
}

// catchUp runs each tick of the backlog in the binary, until that fails or ctx is done. A tick
// leaves the backlog only after it has succeeded, so an empty backlog means that the engines are
// idle and have the current state.
func (l *launch) catchUp(ctx context.Context, started *running) error {
	l.mu.Lock()
	l.started = started
	l.mu.Unlock()
	l.binary.options.Log.Info("the Tau binary is ready: it takes over at the first tick after it has caught up")
	for {
		tick, ok := l.oldest()
		if !ok {
			select {
			case <-l.recorded:
				continue
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		for i, e := range started.shadowed {
			if err := e.Step(ctx, tick[i], make([]uint64, len(e.Info().Outputs))); err != nil {
				return err
			}
		}
		l.mu.Lock()
		l.backlog = l.backlog[1:]
		l.mu.Unlock()
	}
}

func (l *launch) oldest() (tick inputs, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.backlog) == 0 {
		return tick, false
	}
	return l.backlog[0], true
}

// record notes a tick that the embedded engine has run, and the state after it.
func (l *launch) record(in *inputs, after core.Words) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.words = after
	if l.abort == nil {
		return
	}
	var tick inputs
	for i := range in {
		tick[i] = slices.Clone(in[i])
	}
	l.backlog = append(l.backlog, tick)
	if len(l.backlog) > maxBacklog {
		l.abort(errBehind) // The aborted attempt discards its backlog of ticks when it ends.
	}
	select {
	case l.recorded <- struct{}{}:
	default:
	}
}

// take hands over the Tau binary's engines and stops the background work. It does so only if they
// have caught up, and no disagreement between the engines still has to be recorded.
func (l *launch) take() (started engines, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.started == nil || len(l.backlog) > 0 || l.disagreement != nil {
		return started, false
	}
	l.taken = true
	l.cancel()
	return l.started.deciding, true
}

func (l *launch) fail(err error, disagreement bool) {
	l.binary.options.Log.Warn("the Tau binary has failed: the embedded engine runs the specs until it is back, "+
		"and buys are denied", "error", err)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failure = err
	if disagreement {
		l.disagreement = err
	}
}

func (l *launch) takeDisagreement() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.disagreement
	l.disagreement = nil
	return err
}

// stop ends the processes of engines that nothing uses any more.
func (l *launch) stop(unused engines) {
	if err := closeAll(unused); err != nil {
		l.binary.options.Log.Error("stopping the Tau binary failed", "error", err)
	}
}

// abandon cancels the attempts, and waits until their processes have ended.
func (l *launch) abandon() {
	l.cancel()
	<-l.done
}
