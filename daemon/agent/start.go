package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agent/gate"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop"
	requests "github.com/taudaemon/taudaemon/daemon/loop/command"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/report"
	"github.com/taudaemon/taudaemon/daemon/report/notify"
	"github.com/taudaemon/taudaemon/daemon/report/page"
	"github.com/taudaemon/taudaemon/daemon/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// daemon is one run. How far startup got determines how it can report an error.
type daemon struct {
	*Setup      // nil until the configuration was read
	load        func() (*config.Config, error)
	home        home
	version     string
	host        Host
	log         logr.Logger
	logQueue    *logging.Queue // what log writes to
	level       *slog.LevelVar
	activeLevel logLevel // level, or what the operator orders
	server      *report.Server
	reporter    *report.Reporter // nil until the loop is created
	page        *page.Page
	stopServer  func() // stops the server, and frees its address
	stopProof   func() // ends the proof of the user's specs; nil if none was started
	stopCandles func() // stops fetching candles; nil if that was not started
	stopPolicy  func() // stops polling the RiskPolicy; nil if that was not started
	bootID      string
	podUID      string
	leadership  lease.Leadership
	// strategy is the user-supplied strategy, and pushes the push-based one; nil for the built-in
	// signal.
	strategy Strategy
	pushes   *strategy.Inbox
	// api is the pod's Lease; nil outside Kubernetes.
	api   lease.API
	inbox *requests.Inbox
	// notifier sends notifications; nil if none are configured.
	notifier *notify.Notifier
	known    leaseHistory
	waits    string // what startup is waiting for, as last logged
	ledger   *ledger.Ledger
	// retried is the report of a halt after which the ledger is reopened; zero after any other run.
	retried v1alpha1.Report
	// found is the origin of a ledger that was not accepted.
	found string
	// locked is set if this run has the ledger's lock, or had it and found the ledger unusable.
	locked bool
	// epoch and lastBoot are what the ledger knows of earlier daemons. lastBoot is nil until the
	// ledger was replayed.
	epoch    int64
	lastBoot *core.Boot
	// noSandbox is the result of sandbox.Check.
	noSandbox error
	// earlier is why the configured specs, strategy or rules wait for the position to end, or nil: see specs.go.
	earlier error
	// stopLoop shuts the loop down gracefully.
	stopLoop context.CancelCauseFunc
	// fault is the last result of findFault: see guard.go.
	fault error
}

// Options configure Run.
type Options struct {
	// Load reads the configuration. It is called again whenever the agent starts over.
	Load func() (*config.Config, error)
	// Manifest is the file that Load reads. Commands find the daemon by it, also once it is invalid.
	Manifest string
	// Version is the program's version, for the boot record and the metrics.
	Version string
	// Warnings returns what to log about a valid configuration before the first tick.
	Warnings func(context.Context, *Setup) []string
	// Lease finds the pod's Lease, as lease.FromEnv does.
	Lease func(getenv func(string) string) (api lease.API, podUID string, err error)
	// Host is zero, except in a simulation.
	Host Host
}

// Run runs the agent until ctx is done. It starts over within the process after the Lease is lost
// or a halt has ended. Outside a pod, a halt is returned as a *loop.HaltError, unless the disk
// failed while a position may be held: see reopens.
func Run(ctx context.Context, o Options) error {
	var retried v1alpha1.Report
	logQueue := logging.NewQueue(terminal.NewWriter(o.Host.log()))
	defer logQueue.Close()
	var held home
	defer held.leave()
	for {
		d := &daemon{
			load: o.Load, home: held, version: o.Version, host: o.Host, logQueue: logQueue, level: new(slog.LevelVar),
			bootID: lease.NewBootID(), podUID: os.Getenv(lease.EnvPodUID),
		}
		d.noSandbox = sandbox.Check()
		d.known.report = retried // in a pod, the Lease's report replaces it
		err := d.run(ctx, &o)
		held = d.home
		if !errors.Is(err, errRestart) {
			return err
		}
		retried = d.retried
	}
}

func (d *daemon) run(ctx context.Context, o *Options) error {
	d.activeLevel.own = d.level
	newLog := logging.New
	if isTerminal(d.host.log()) {
		newLog = logging.NewText // the user is watching a terminal
	}
	d.log = newLog(d.logQueue, &d.activeLevel)
	logging.SetDefault(d.log)
	defer func() {
		if d.stopProof != nil {
			d.stopProof()
		}
		if d.stopCandles != nil {
			d.stopCandles()
		}
		if d.stopPolicy != nil {
			d.stopPolicy()
		}
		if d.stopServer != nil {
			d.stopServer()
		}
	}()
	api, _, err := o.Lease(os.Getenv)
	if err != nil {
		return d.refuse(ctx, loop.HaltNoLease, err)
	}
	d.api = api

	if err := d.configure(); err != nil {
		return d.refuse(ctx, loop.HaltInvalidConfig, err)
	}
	if err := d.moveIn(o.Manifest); err != nil {
		return err
	}
	s := d.Setup
	for _, w := range o.Warnings(ctx, s) {
		logging.Warn(d.log, w)
	}
	dashboard, inbox := d.addresses()
	if err := d.listen(ctx, dashboard[0], s.Config.Tick, dashboard[1:]...); err != nil {
		return err
	}
	if i := s.Config.Strategy.Inbox; i != nil {
		//nolint:contextcheck // it outlives the signal
		d.pushes, err = strategy.NewInbox(inbox[0], i.Token, s.Config.Paths.StateDir, s.Config.Tick.Interval, d.log.WithName("inbox"), inbox[1:]...)
		if err != nil {
			return err
		}
		d.pushes.AgentID = d.home.id()
		d.pushes.OnUnauthorized = d.server.Metrics().InboxUnauthorized
		d.server.WatchInbox(d.pushes.Listener())
		d.log.Info("proposals may be pushed", "to", d.pushes.Listener().Addr().String())
	}
	d.publishAddresses()
	running, stopLoop := context.WithCancelCause(ctx)
	defer stopLoop(nil)
	d.stopLoop = stopLoop
	l, err := d.start(ctx)
	if err == nil {
		d.log.Info("ticking", "version", d.version, "every", s.Config.Tick.Interval, "epoch", d.leadership.Epoch(),
			"ledger", d.ledger.Origin(), "records", d.ledger.Head().Size, "kernel", s.Specs.Info().SpecDigest, "venue", l.Executor.Venue.Name())
		d.notifier.Started(l.State())
		err = l.Run(running)
		if d.haltedManually(err) {
			d.notifier.Stopped(l, err)
			d.log.Info("halted manually: run taud resume, then start the daemon again", "why", err.Error())
			return d.end(ctx, l, nil)
		}
	}
	if err := d.end(ctx, l, err); err != nil || ctx.Err() != nil {
		return err
	}
	return context.Cause(running)
}

// configure loads the configuration, and sets the log's level.
func (d *daemon) configure() error {
	c, err := d.load()
	if err != nil {
		return err
	}
	c = d.sameAgent(c)
	level, err := logging.ParseLevel(c.Log.Level)
	if err != nil {
		return fmt.Errorf("--log-level: %w", err)
	}
	d.level.Set(level)
	if d.fault = d.findFault(c); d.fault != nil && !mayGuard(c) {
		return d.fault
	}
	s, err := readSetup(c)
	if err != nil {
		return err
	}
	d.fault = errors.Join(s.Config.BadRules, d.fault) // it lasts for the whole run: see withEarlierRules
	if d.fault != nil && !mayGuard(c) {
		return d.fault
	}
	d.Setup = s
	return nil
}

// start brings the daemon to its first tick, also after a crash. It opens and replays the ledger,
// starts the engine, takes the Lease, writes the boot record, and runs startup reconciliation of
// open orders with the venue. It ends by signing a checkpoint.
func (d *daemon) start(ctx context.Context) (_ *loop.Loop, err error) {
	c := d.Config
	d.notifier = notify.New(c, d.log) //nolint:contextcheck // the last notifications are sent after the signal to stop
	riskPolicy := d.pollPolicy(ctx)   // first, so that the first tick has a copy without waiting for it
	oracle.OnSwitch(d.Sources, d.logSwitch)
	recovery, err := d.waitForLedger(ctx)
	if err != nil {
		return nil, err
	}
	if d.inbox, err = requests.Open(c.Paths.StateDir); err != nil {
		return nil, &loop.HaltError{Reason: loop.HaltCommandsUnreadable, Err: err}
	}
	d.server.Waiting("replaying the ledger")
	recovered, err := replay.Recover(c.Paths.LedgerDir, recovery) //nolint:contextcheck // it is whole or nothing
	if err != nil {
		return nil, &loop.HaltError{Reason: ledgerReason(err), Err: err}
	}
	d.epoch, d.lastBoot = int64(recovery.HighestEpoch), &core.Boot{}
	if recovered.Boot != nil {
		d.lastBoot = recovered.Boot
	}
	// If the daemon halts before its first tick, its report must not hide what the ledger holds.
	if s := &recovered.State; s.Tick > 0 {
		d.known.report.Position.Quantity, d.known.report.OpenIntent = s.Position.Qty.String(), s.Open != nil && !s.Protected()
		d.known.report.ExchangeStop = report.ExchangeStop(&d.lastBoot.Params, s)
		if s.Open == nil {
			d.known.report.UnresolvedOrder = nil
		}
	}
	if err := d.requirePosition(&recovered.State); err != nil {
		return nil, err
	}
	c = d.withEarlierRules(d.configToRun(recovered))
	texts := d.specsToRun(c, recovered)
	//nolint:contextcheck // the binary runs until Close
	nine, err := engine.Start(c, texts, &recovered.State, runDir(c), slog.New(logr.ToSlogHandler(d.log.WithName("tau"))))
	if err != nil {
		return nil, &loop.HaltError{Reason: loop.HaltEngineState, Err: err}
	}
	d.Specs = nine
	// A wrong credential is detected before the wait for the Lease, which may last minutes. The
	// venue is recreated after that: it reads the credentials then, and measures time from then on.
	if _, err := newLiveVenue(c, d.host.clock()); err != nil {
		return nil, &loop.HaltError{Reason: loop.HaltVenueFailed, Err: err}
	}
	if err := d.awaitClearance(ctx); err != nil {
		return nil, err
	}
	if err := d.acquire(ctx); err != nil {
		return nil, err
	}
	// While the operator orders a halt, nothing is written.
	if why := d.leadership.Commands().Halt; why != "" {
		return nil, &loop.HaltError{Reason: loop.HaltOrdered, Err: errors.New(why)}
	}
	boot := core.Boot{Version: d.version, Name: c.Name, PodUID: d.podUID, BootID: d.bootID, Mode: string(c.Mode), Market: c.Venue.Market(),
		Symbol: c.Venue.Symbol(), Specs: texts}
	if d.api != nil {
		boot.LeaseMS = c.Report.LeaseDuration.Milliseconds()
	}
	if t := recovery.TornTail; t != nil {
		boot.Torn, boot.Kept = t.Bytes, t.Kept
		d.log.Info("truncated a torn tail of the ledger", "segment", t.Segment, "offset", t.Offset, "bytes", t.Bytes, "kept", t.Kept)
	}
	bars, err := replay.ReadBars(c.Paths.LedgerDir, d.ledger.Head().Size, &c.Strategy)
	if err != nil {
		return nil, &loop.HaltError{Reason: ledgerReason(err), Err: err}
	}
	if err := checkSandbox(c, d.noSandbox); err != nil {
		d.strategy = absentStrategy{}
	} else {
		bound := *c // the sandbox closes the port that the daemon has got
		bound.Report.Listen = d.server.Addr().String()
		d.strategy = NewStrategy(&bound, c.Strategy.Timeout, d.log)
	}
	d.reporter = report.NewReporter(d.server, d.leadership, d.ledger, &recovered.State, d.log)
	d.reporter.Books = cmp.Or(d.known.report.Books, d.leadership.Commands().Books) // the operator's may have come meanwhile
	d.notifier.Resume(&recovered.State, recovered.Boot != nil && !recovered.ShutDown)
	d.reporter.OnReport = d.notifier.Observe
	parts := loop.Parts{
		Config: c, Specs: d.Specs, Leadership: d.leadership, WatchDisk: true,
		Ledger: boundedLedger{d.host.wrap(d.page.Wrap(d.ledger)), c.Paths.LedgerDir, c.ReportLife() / 2},
		Clock:  d.host.clock(), Log: d.log, Boot: boot, Local: d.inbox, Policy: riskPolicy, ReportedBooks: d.reporter.Books,
		Gather: d.gather, Check: d.checker(), Strategy: d.strategy, Bars: bars, Candles: d.followCandles(ctx, &recovered.State), Inbox: d.pushes,
		Observers: []loop.Observer{d.notifier.Observer(), d.reporter.Observer(), d.startOverWhenFlat()},
		NewVenue: func(s *core.State) (venue.Venue, error) {
			if live, err := newLiveVenue(c, d.host.clock()); live != nil || err != nil {
				return live, err
			}
			return paperVenue(c, s, d.host.clock()), nil
		},
	}
	if watcher := oracle.Watch(d.Sources); watcher != nil {
		parts.Streams = watcher
	}
	d.reporter.Preflight = gate.Add(&parts, gate.Inputs{Fault: d.currentFault, Unproven: d.gateSpecs(ctx, runProver)}).Result
	l, err := loop.New(ctx, parts, recovered)
	if err != nil {
		return l, err
	}
	// Verification with a key needs a checkpoint, and the first snapshot may be hours away. A failure
	// does not halt the daemon, which may have a position to exit.
	if _, err := d.ledger.Checkpoint(); err != nil {
		d.log.Error(err, "signing a checkpoint at startup failed")
	}
	return l, nil
}

// logSwitch logs that a source has switched between its stream and its ticker.
func (d *daemon) logSwitch(source, why string) {
	if why == "" {
		d.log.Info("a price source is streaming", "source", source)
		return
	}
	d.log.Info("a price source is polled until its stream is live", "source", source, "reason", why)
}

func (d *daemon) gather(ctx context.Context, tick uint64, ms int64) []guard.Quote {
	return oracle.Gather(ctx, d.Sources, tick, ms)
}

// checker returns loop.Parts.Check for the sources.
func (d *daemon) checker() func(context.Context, int64) []guard.Quote {
	if slices.ContainsFunc(d.Sources, oracle.SteppedByTick) {
		return nil
	}
	return func(ctx context.Context, ms int64) []guard.Quote {
		return oracle.Check(ctx, d.Sources, ms)
	}
}

// diskThresholds returns the ledger's low-disk-space thresholds. On a small disk they are a share
// of it, so that an empty volume is not below them.
func diskThresholds(c *config.Config) (o ledger.SpaceOptions) {
	var fs unix.Statfs_t
	if err := unix.Statfs(c.Paths.LedgerDir, &fs); err != nil || fs.Bsize <= 0 {
		return o // the ledger's default thresholds, which are higher
	}
	total := int64(min(fs.Blocks*uint64(fs.Bsize), 1<<62))
	o.Warn = min(16*c.Ledger.SegmentBytes, total/8)
	o.Stop = min(4*c.Ledger.SegmentBytes, total/32)
	return o
}

// ledgerReason returns the reason of a halt after an error of the ledger.
func ledgerReason(err error) loop.HaltReason {
	switch {
	case errors.As(err, new(*ledger.CorruptionError)):
		return loop.HaltLedgerDamaged
	case errors.As(err, new(*ledger.LockedError)):
		return loop.HaltLedgerLocked
	case errors.As(err, new(*replay.DivergedError)):
		return loop.HaltReplayDiverged
	case errors.As(err, new(*replay.RulesError)):
		return loop.HaltRulesMismatch
	}
	return loop.HaltLedgerUnreadable
}
