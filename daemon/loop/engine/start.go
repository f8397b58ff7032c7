package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/tau/process"
	"github.com/taudaemon/taudaemon/daemon/tau/shadow"
)

// Start returns a Set that runs the specs in the configured engines, starting from the recovered
// state. With engine type "auto", the Tau binary is used if it exists. Its processes run until
// Close, in folders under runDir, which Start empties first.
//
// Start waits for the first attempt to start the binary, up to the start deadline, unless an exit
// is pending. If the binary is not running by then, it is retried in the background: see
// [Set.Adopt].
func Start(
	ctx context.Context, c *config.Config, set [contract.Count]core.Spec, recovered *core.State, runDir string, log *slog.Logger,
) (*Set, error) {
	s, err := Embedded(set)
	if err != nil {
		return nil, err
	}
	words := core.ApplyBoot(*recovered, &core.Boot{Specs: set}).Words // changed specs lose their state
	if err := s.Restore(words); err != nil {
		return nil, err
	}
	kind := c.Engine.Type
	if kind == config.EngineAuto {
		kind = config.EngineEmbedded
		if info, err := os.Stat(c.Paths.TauBin); c.Paths.TauBin != "" && err == nil && info.Mode().IsRegular() {
			kind = config.EngineTau
		}
	}
	if kind == config.EngineEmbedded {
		return s, nil
	}
	b := binary{both: kind == config.EngineBoth, kernelOnly: c.Engine.KernelOnly, options: options(c), set: set, words: words}
	b.options.RunDir, b.options.Log = runDir, log
	background, cancel := context.WithCancel(context.WithoutCancel(ctx))
	s.launch = &launch{cancel: cancel, tried: make(chan struct{}), done: make(chan struct{}), err: errors.New("it has not started yet")}
	go s.launch.run(background, b)
	if recovered.Exit == "" {
		select {
		case <-s.launch.tried:
		case <-time.After(c.Engine.StartDeadline):
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), s.Close())
		}
	}
	s.Adopt()
	return s, nil
}

// Check returns an error if the configuration requires the Tau binary and it is missing. Start
// tolerates that, because a daemon without its binary must still run to sell its position.
func Check(c *config.Config) error {
	if c.Engine.Type != config.EngineTau && c.Engine.Type != config.EngineBoth {
		return nil
	}
	return process.Check(options(c))
}

func options(c *config.Config) process.Options {
	o := process.Options{
		Binary: c.Paths.TauBin, Protocol: process.ProtocolSession, StepDeadline: c.Tick.Deadline,
		StartDeadline: c.Engine.StartDeadline, Guard: c.Engine.RequireSandbox || len(c.Credentials()) > 0,
		Root: c.Paths.TauRoot, BinaryField: c.Engine.BinaryField, RootField: c.Engine.RootField,
	}
	if c.Engine.FileProtocol {
		o.Protocol = process.ProtocolFile
	}
	return o
}

// Adopt switches to the Tau binary if it has started since the last call, and reports whether it
// did. Info changes then, and the caller must record that before the next Consult.
func (s *Set) Adopt() bool {
	if s.launch == nil {
		return false
	}
	select {
	case <-s.launch.done: // no tick had a verdict since Start, so the state is still the recovered one
		s.engines, s.sessions = s.launch.engines, s.launch.sessions
		s.launch.cancel()
		s.launch = nil
		return true
	default:
		return false
	}
}

// Restarting reports whether a process is being restarted and no attempt has failed yet.
func (s *Set) Restarting() bool {
	return slices.ContainsFunc(s.sessions, (*process.Session).Restarting)
}

// ready returns nil if every spec can be stepped. It waits for restarts for up to half of the
// remaining time. The other half is for the steps, because a process that misses the deadline is
// restarted again.
func (s *Set) ready(ctx context.Context) error {
	if s.launch != nil {
		return fmt.Errorf("the Tau binary is not running: %w", s.launch.failure())
	}
	if deadline, ok := ctx.Deadline(); ok && len(s.sessions) > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	for _, session := range s.sessions {
		if err := session.Ready(ctx); err != nil {
			return err
		}
	}
	return nil
}

// launch starts the Tau binary in the background, and retries with backoff until it runs.
type launch struct {
	running // valid once done is closed

	cancel context.CancelFunc
	tried  chan struct{} // closed after the first attempt
	done   chan struct{} // closed after a success or after cancel

	mu  sync.Mutex
	err error // of the last attempt
}

// running holds the engines of all specs, and the sessions behind them.
type running struct {
	engines  [contract.Count]tau.Engine
	sessions []*process.Session
}

func (l *launch) run(ctx context.Context, b binary) {
	tried := sync.OnceFunc(func() { close(l.tried) })
	defer tried() // after done, so that Start adopts a first success
	defer close(l.done)
	for try := 1; ; try++ {
		var err error
		if l.running, err = b.startAll(ctx); err == nil || ctx.Err() != nil {
			return
		}
		b.options.Log.Warn("tau: the binary did not start; retrying", "error", err)
		l.mu.Lock()
		l.err = err
		l.mu.Unlock()
		tried()
		select {
		case <-time.After(process.Backoff(try)):
		case <-ctx.Done():
			return
		}
	}
}

func (l *launch) failure() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.err
}

// abandon cancels the retries, and stops the processes of an attempt that succeeded.
func (l *launch) abandon() error {
	l.cancel()
	<-l.done
	return closeAll(l.engines)
}

// binary starts specs in the user's Tau binary. If both is set, the embedded engine shadows it.
type binary struct {
	both       bool
	kernelOnly bool
	options    process.Options
	set        [contract.Count]core.Spec
	words      core.Words
}

// startAll starts all specs or none. It returns only the first error: most causes, such as a
// missing library, are the same for every spec.
func (b binary) startAll(ctx context.Context) (r running, err error) {
	// Remove files left by a killed daemon. We hold the ledger's lock, so no other daemon is
	// running.
	if err := os.RemoveAll(b.options.RunDir); err != nil {
		return r, err
	}
	if err := os.MkdirAll(b.options.RunDir, 0o750); err != nil {
		return r, err
	}
	var sessions [contract.Count]*process.Session
	var errs [contract.Count]error
	var started sync.WaitGroup
	for i := range b.set {
		started.Go(func() { r.engines[i], sessions[i], errs[i] = b.start(ctx, i) })
	}
	started.Wait()
	if err := cmp.Or(errs[:]...); err != nil {
		return running{}, errors.Join(err, closeAll(r.engines))
	}
	r.sessions = slices.DeleteFunc(sessions[:], func(s *process.Session) bool { return s == nil })
	return r, nil
}

// start returns the engine of spec i, and its session if it has one.
func (b binary) start(ctx context.Context, i int) (tau.Engine, *process.Session, error) {
	spec := b.set[i]
	embedded, err := tau.NewEmbedded(spec.Name, []byte(spec.Text))
	if err == nil && len(b.words[i]) > 0 {
		err = embedded.Restore(b.words[i])
	}
	if err != nil {
		return nil, nil, err
	}
	if b.kernelOnly && i != int(contract.Kernel) {
		return embedded, nil, nil
	}
	b.options.State = b.words[i]
	real, err := process.New(ctx, spec.Name, []byte(spec.Text), b.options)
	session, _ := real.(*process.Session)
	if err != nil || !b.both {
		return real, session, err
	}
	both, err := shadow.New(real, embedded)
	if err != nil {
		return nil, nil, err
	}
	return both, session, nil
}
