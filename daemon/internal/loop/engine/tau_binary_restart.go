package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/shadow"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the rule for a Tau binary that is unavailable, or "away": it is starting, has
// died, hangs, or returned wrong outputs. The embedded engine then runs the specs, and buys are
// blocked. Nothing waits for the binary.
//
// Each attempt to start it begins at the specs' current state. The binary then catches up on the
// ticks that have passed meanwhile, and takes over between two ticks. A failed attempt's state and
// inputs are dropped, because they may be what made it fail. An attempt that has not caught up by the
// start deadline has failed. A process that dies between two ticks begins the next attempt at once.
//
// Until the binary has worked once, each attempt begins before the last tick instead, and must run that
// tick. With daily ticks, a binary that starts but can't run a tick would otherwise look ready for a day.

// maxSlowTicks is the number of consecutive slow ticks after which Failure reports the binary as
// too slow.
const maxSlowTicks = 8

// Away reports whether the Tau binary is unavailable, so that the embedded engine runs the specs in
// its place.
func (s *Set) Away() bool { return s.launch != nil }

// Failure returns why the Tau binary does not work: it has failed and is not back yet, keeps failing, is
// too slow for the tick interval, or has a process that can't be replaced. It returns nil if the binary
// works, or is still on its first start.
func (s *Set) Failure() error {
	if s.binary == nil {
		return nil
	}
	if s.slowTicks >= maxSlowTicks {
		return fmt.Errorf("it is slower than tick.interval, %v, so ticks are late", s.binary.interval)
	}
	if s.renewal != nil && s.renewal.lastFailure() != nil {
		return fmt.Errorf("one of its processes has grown, and the replacement fails: %w", s.renewal.lastFailure())
	}
	if s.Away() && !s.launch.ready() {
		return s.launch.lastFailure()
	}
	if err := s.history.repeatedFailure(); err != nil {
		return fmt.Errorf("it keeps failing soon after each start: %w", err)
	}
	return nil
}

// NeverWorked reports whether there is a Tau binary that has yet to keep up with a tick of this daemon.
// Its failure is then more likely a wrong setting than a crash.
func (s *Set) NeverWorked() bool { return s.binary != nil && !s.history.hasWorked() }

// Block returns why a tick that began now would run without the Tau binary. blocked is false if the binary
// would run it, or if there is none.
func (s *Set) Block() (_ core.Block, blocked bool) {
	if !s.Away() || s.launch.ready() {
		return core.Block{}, false
	}
	return s.block(s.launch.lastFailure()), true
}

// block returns the block of a binary that is away after that failure, which may be nil.
func (s *Set) block(failure error) core.Block {
	switch {
	case failure != nil:
		return core.Block{Code: reason.EngineUnavailable, Detail: failure.Error()}
	case s.NeverWorked():
		return core.Block{Code: reason.EngineStarting}
	}
	return core.Block{Code: reason.EngineUnavailable, Detail: "it is being restarted"}
}

// Absence returns what a tick must record while the Tau binary is unavailable: its block, and its
// anomalies. A disagreement is returned once. Any other failure is an anomaly only with engine type
// Tau, where the user trusts only the binary's verdicts, and only if protected is false. protected
// means that an exchange stop is working.
func (s *Set) Absence(protected bool) (_ core.Block, anomalies []core.Anomaly) {
	if err := s.launch.takeDisagreement(); err != nil {
		anomalies = append(anomalies, core.Anomaly{Code: core.EngineDisagreement, Detail: err.Error()})
	}
	var failure error
	if !s.launch.ready() {
		failure = s.launch.lastFailure()
	}
	if failure != nil && !s.binary.checked() && !protected {
		anomalies = append(anomalies, core.Anomaly{Code: core.NoVerdict, Detail: failure.Error()})
	}
	return s.block(failure), anomalies
}

// Failed returns a channel that delivers a value when a process of the Tau binary may have failed. The
// caller should then call Revive. The channel is nil without a binary.
func (s *Set) Failed() <-chan struct{} { return s.failed }

// Revive restarts the Tau binary if one of its processes has failed since the last tick, so that the next
// tick need not do without it. It never waits.
func (s *Set) Revive() {
	if s.Away() {
		signal(s.launch.changed)
		return
	}
	if err := failureOf(&s.engines); err != nil {
		_ = s.restart(s.Words(), err, false) // A spec's own state always fits it.
	} else if s.renewal != nil {
		signal(s.renewal.changed)
	}
}

// signal wakes the reader of a channel with a buffer of one, without waiting.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Adopt switches to the Tau binary if it has caught up, and reports whether it did. The caller must
// then record the new Info before the next Consult. Adopt also replaces a process that uses too
// much memory: see tau_process_recycling.go.
func (s *Set) Adopt() bool {
	if !s.Away() {
		s.renew()
		return false
	}
	started, ok := s.launch.take(engines{})
	if ok {
		s.engines = started
		s.launch = nil
	}
	return ok
}

// consultBinary runs a tick's specs in the Tau binary.
func (s *Set) consultBinary(
	ctx context.Context, p *core.Params, st *core.State, o *core.Observation, f *core.Facts,
) core.Verdicts {
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), s.binary.tickTime(time.Until(deadline)))
		defer cancel()
	}
	s.ctx = ctx
	begun := time.Now()
	v := core.Consult(p, st, o, f, s)
	if v.Err != "" {
		//nolint:contextcheck // the restart outlives the tick
		if err := s.restart(st.Words, errors.New(v.Err), v.Disagreement); err != nil {
			v.Err += fmt.Sprintf("; and the embedded engine could not take over: %v", err)
		}
		return v
	}
	s.history.noteTick()
	s.slowTicks++
	if time.Since(begun) <= s.binary.interval {
		s.slowTicks = 0
	}
	if s.renewal != nil {
		s.renewal.record(&s.in, v.Words)
	}
	return v
}

// restart switches to the embedded engine, restores the saved state words, and restarts the Tau
// binary. failure is nil unless the binary has failed.
func (s *Set) restart(words core.Words, failure error, disagreement bool) error {
	old := s.engines
	s.engines = s.binary.embedded
	err := s.restoreAll(words)
	s.slowTicks = 0
	s.launch = newLaunch(s.binary, s.history, s.Words())
	s.launch.after = s.renewal
	s.renewal = nil
	if failure != nil {
		s.launch.fail(failure, disagreement)
	}
	s.launch.begin(old)
	return err
}

// inputs holds one tick's input values for each spec.
type inputs = [contract.Count][]uint64

// launch starts the Tau binary in the background, and retries with backoff until it is ready to
// take over from the embedded engine.
type launch struct {
	binary *binary
	// start starts the processes of an attempt.
	start func(context.Context, core.Words) (running, error)
	// meanwhile is the log text that tells the user what happens while attempts fail.
	meanwhile string
	// after is a launch that must end before this one starts a process, or nil.
	after   *launch
	history *history
	cancel  context.CancelFunc
	done    chan struct{} // done is closed when the background goroutine has returned.
	// changed wakes an attempt that has caught up, because a tick has passed or a process may have failed.
	changed chan struct{}

	mu    sync.Mutex
	words core.Words // words is the specs' current internal state.
	// last has the inputs of the latest tick or is nil, and beforeLast is the state before that tick.
	last       *inputs
	beforeLast core.Words
	// backlog holds the ticks that the starting Tau binary must still catch up on.
	backlog []inputs
	// attempting is false between two attempts.
	attempting bool
	// started holds the current attempt's engines. It is nil until they have started, and once taken.
	started *running
	failure error // failure is why the Tau binary last failed.
	// disagreement is a difference between the engines' outputs that no tick has recorded yet.
	disagreement error
}

func newLaunch(b *binary, h *history, words core.Words) *launch {
	return &launch{
		start: b.startAll, meanwhile: "the embedded engine runs the specs until it is back, and buys are denied",
		binary: b, history: h, words: words, done: make(chan struct{}), changed: make(chan struct{}, 1),
	}
}

// begin closes the engines of a binary that has failed and starts the next, in the background.
func (l *launch) begin(failed engines) {
	ctx, cancel := context.WithCancel(context.Background())
	l.cancel = cancel
	task.Go(func(p *task.PanicError) { l.fail(p, false) }, func() {
		defer close(l.done)
		l.stop(failed)
		if l.after != nil {
			l.after.abandon()
		}
		l.run(ctx)
	})
}

func (l *launch) run(ctx context.Context) {
	for {
		select {
		case <-time.After(l.history.backoff()):
		case <-ctx.Done():
			return
		}
		err := l.attempt(ctx)
		if ctx.Err() != nil {
			return
		}
		l.fail(err, errors.As(err, new(*shadow.DisagreementError)))
		l.binary.options.OnFailure() // The status then shows the failure at once.
	}
}

// attempt starts the binary from the current state and keeps it up to date, until that fails or ctx
// is done.
func (l *launch) attempt(ctx context.Context) error {
	l.mu.Lock()
	words := l.words
	if l.last != nil && !l.history.hasWorked() {
		words = l.beforeLast
		l.backlog = []inputs{*l.last}
	}
	l.attempting = true
	l.mu.Unlock()

	started, err := l.start(ctx, words)
	if err == nil {
		// Catching up has a deadline of its own, so that a slow start is not blamed on the interval.
		err = l.catchUp(ctx, &started, time.Now().Add(l.binary.options.StartDeadline))
	}

	l.mu.Lock()
	l.attempting = false
	l.started = nil
	l.backlog = nil
	l.mu.Unlock()
	l.stop(started.deciding) // After take, these are the engines that were replaced.
	return err
}

// catchUp runs each tick of the backlog in the binary, until that fails or ctx is done. A tick
// leaves the backlog only after it has succeeded, so an empty backlog means that the engines are
// idle and have the current state.
func (l *launch) catchUp(ctx context.Context, started *running, deadline time.Time) error {
	inTime, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	l.history.noteStart(started.version)
	l.mu.Lock()
	l.started = started
	l.mu.Unlock()
	l.binary.options.Log.Info("the Tau binary is ready: it takes over at the first tick after it has caught up")
	for {
		if err := failureOf(&started.shadowed); err != nil {
			return err
		}
		tick, ok := l.oldest()
		if !ok {
			select {
			case <-l.changed:
				continue
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if err := started.compare(inTime, &tick); err != nil {
			if time.Now().Before(deadline) || errors.As(err, new(*shadow.DisagreementError)) {
				return err
			}
			return fmt.Errorf("it is too slow for tick.interval, %v, and has not caught up within %v; %s",
				l.binary.interval, l.binary.options.StartDeadline, l.binary.options.MoreTime())
		}
		l.mu.Lock()
		l.backlog = l.backlog[1:]
		if len(l.backlog) == 0 {
			l.history.noteTick()
		}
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

// record queues a tick's inputs for the starting binary to catch up on, and saves the state after
// that tick.
func (l *launch) record(in *inputs, after core.Words) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var tick inputs
	for i := range in {
		tick[i] = slices.Clone(in[i])
	}
	l.last = &tick
	l.beforeLast = l.words
	l.words = after
	if l.attempting {
		l.backlog = append(l.backlog, tick)
		signal(l.changed)
	}
}

// ready reports whether the started engines have caught up, and no disagreement between the engines
// still has to be recorded. They then stay ready until the next record or take, or until a process fails.
func (l *launch) ready() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.caughtUp()
}

// caughtUp is ready for a caller that holds l.mu.
func (l *launch) caughtUp() bool {
	return l.started != nil && len(l.backlog) == 0 && l.disagreement == nil
}

// take replaces engines in current by the newly started ones, if those are ready, and returns the
// result. The background goroutine then closes the replaced engines, and ends.
func (l *launch) take(current engines) (_ engines, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.caughtUp() {
		return current, false
	}
	started := &l.started.deciding
	for i := range started {
		if started[i] != nil {
			current[i], started[i] = started[i], current[i]
		}
	}
	l.started = nil
	l.cancel()
	return current, true
}

func (l *launch) lastFailure() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.failure
}

func (l *launch) fail(err error, disagreement bool) {
	l.binary.options.Log.Warn("the Tau binary has failed: "+l.meanwhile, "error", err)
	l.history.noteFailure(err)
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
