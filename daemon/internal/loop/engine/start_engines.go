package engine

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/shadow"
	"github.com/taudaemon/taudaemon/daemon/internal/tauprocess"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// Start returns a Set that runs the specs in the configured engines, starting from the recovered
// state. The Tau binary's processes run until Close, in folders under runDir, which is emptied before
// each start of the binary.
//
// Start does not wait for the binary, which starts in the background: see tau_binary_restart.go.
func Start(
	c *config.Config, set [contract.Count]core.Spec, recovered *core.State, runDir string, log *slog.Logger,
) (*Set, error) {
	s, err := Embedded(set)
	if err != nil {
		return nil, err
	}
	// A spec whose text has changed starts from its initial state.
	words := core.ApplyBoot(*recovered, &core.Boot{Specs: set}).Words
	if err := s.Restore(words); err != nil {
		return nil, err
	}
	if c.Engine.Type == config.EngineEmbedded {
		return s, nil
	}
	s.binary = newBinary(c, set, runDir)
	s.binary.embedded = s.engines
	s.binary.options.Log = log
	s.history = &history{}
	s.failed = make(chan struct{}, 1)
	s.binary.options.OnFailure = func() { signal(s.failed) }
	log.Info("the Tau binary is starting: the embedded engine runs the specs meanwhile, and buys are denied")
	s.launch = newLaunch(s.binary, s.history, s.Words())
	s.launch.begin(engines{})
	return s, nil
}

func options(c *config.Config) tauprocess.Options {
	o := tauprocess.Options{
		Binary: c.Paths.TauBin, Protocol: tauprocess.ProtocolSession, StepDeadline: c.Tick.Deadline,
		StartDeadline: c.Engine.StartDeadline, InPod: c.Engine.InPod, Guard: c.Engine.InPod || len(c.Credentials()) > 0,
		Root: c.Paths.TauRoot, BinaryField: c.Engine.BinaryField, RootField: c.Engine.RootField,
	}
	if c.Engine.FileProtocol {
		o.Protocol = tauprocess.ProtocolFile
	}
	return o
}

// binary describes how the specs run in the user's Tau binary. It does not change after Start.
type binary struct {
	settings config.Engine
	options  tauprocess.Options
	set      [contract.Count]core.Spec
	// specsTime is the least time that the binary gets to run one tick's specs.
	specsTime time.Duration
	interval  time.Duration // interval is the time between two ticks.
	// embedded runs the specs while the binary is unavailable. Only the Set uses it.
	embedded engines
}

func newBinary(c *config.Config, set [contract.Count]core.Spec, runDir string) *binary {
	b := &binary{
		settings:  c.Engine,
		options:   options(c),
		set:       set,
		specsTime: c.SpecsTime(),
		interval:  c.Tick.Interval,
	}
	b.options.RunDir = runDir
	return b
}

// checked reports whether the embedded engine also runs every step, to check the binary's outputs.
func (b *binary) checked() bool { return b.settings.Type == config.EngineBoth }

// tickTime returns the Tau binary's timeout: three quarters of the tick's remaining time, so that
// the tick can finish even if the binary hangs. It is at least specsTime, even if the deadline has
// passed.
func (b *binary) tickTime(left time.Duration) time.Duration { return max(left*3/4, b.specsTime) }

// running holds the engines of a Tau binary that has started.
type running struct {
	// shadowed runs the catch-up ticks, and compares the binary with the embedded engine.
	shadowed engines
	// deciding runs later ticks in the same processes. It compares only with engine type Both.
	deciding engines
	// version is what the binary printed for --version.
	version string
}

// failureOf returns why the first of the engines that has failed can't be used any more, or nil.
func failureOf(all *engines) error {
	for _, e := range all {
		if err := tau.Failure(e); err != nil {
			return err
		}
	}
	return nil
}

// compare runs one tick in each spec that has started, and in the embedded engine.
func (r *running) compare(ctx context.Context, tick *inputs) error {
	for i, e := range r.shadowed {
		if e == nil {
			continue
		}
		if err := e.Step(ctx, tick[i], make([]uint64, len(e.Info().Outputs))); err != nil {
			return err
		}
	}
	return nil
}

// startAll starts every spec from its state in words. If one fails, it stops the others. It returns
// only the first error: most causes, such as a missing library, are the same for every spec.
func (b *binary) startAll(ctx context.Context, words core.Words) (r running, err error) {
	if err := b.checkMemory(); err != nil {
		return r, err
	}
	// Remove files left by a killed daemon. We hold the ledger's lock, so no other daemon is
	// running.
	if err := os.RemoveAll(b.options.RunDir); err != nil {
		return r, err
	}
	if err := os.MkdirAll(b.options.RunDir, 0o750); err != nil {
		return r, err
	}
	var errs [contract.Count]error
	var started task.Group
	for i := range b.set {
		started.Go(func() { errs[i] = b.start(ctx, i, words[i], &r) })
	}
	started.Wait()
	if err := cmp.Or(errs[:]...); err != nil {
		return running{}, errors.Join(err, closeAll(r.deciding))
	}
	return r, nil
}

// start starts spec i from the state words, and adds its engines to r.
func (b *binary) start(ctx context.Context, i int, words []uint64, r *running) error {
	spec := b.set[i]
	embedded, err := newEmbedded(spec)
	if err != nil {
		return err
	}
	if b.settings.KernelOnly && i != int(contract.Kernel) {
		r.shadowed[i] = embedded
		r.deciding[i] = embedded
		return embedded.Restore(words)
	}
	o := b.options
	o.State = words
	real, err := tauprocess.New(ctx, spec.Name, []byte(spec.Text), o)
	if err != nil {
		return err
	}
	if i == int(contract.Kernel) {
		r.version = real.Info().Version
	}
	both, err := shadow.New(real, embedded)
	if err != nil {
		return err
	}
	r.shadowed[i] = both
	r.deciding[i] = real
	if b.checked() {
		r.deciding[i] = both
	}
	return nil
}
