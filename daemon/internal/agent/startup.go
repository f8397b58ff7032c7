package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/gate"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// daemon is one run of the agent, from reading its configuration to closing its ledger. A run can
// halt in any phase of startup, and then reports what the earlier phases have found.
type daemon struct {
	// These fields are set before startup begins.
	load        func() (*config.Config, error)
	version     string
	host        Host
	stateFolder stateFolder
	member      *Member // member is empty in a pod.
	bootID      string
	token       *dashboard.Token
	// manifest is Options.Text, until the state folder has it.
	manifest []byte
	// refusal is about edited price sources. Run passes it to the next run: see edit_price_sources.go.
	refusal sourceRefusal
	// sandboxErr is why strategy programs can't be sandboxed on this machine, or nil.
	sandboxErr error
	log        logr.Logger
	logQueue   *logging.Queue // logQueue buffers the log's output.
	level      logLevel

	// These are the results of the phases, in the order of startup. Each is zero until its phase
	// has run.
	platform platform
	*Setup
	warnings []string // warnings is the result of Options.Warnings.
	web
	// pushes is the strategy's inbox for proposals, or nil if it has none.
	pushes   *strategy.Inbox
	notifier *notify.Notifier // notifier is nil if no notifications are configured.
	// notifications outlasts the run, so that a restart forgets neither a quota nor a waiting message.
	notifications *notify.Shared
	known         leaseHistory
	openedLedger
	archive    *archiving     // archive is nil if the ledger has none.
	inbox      *command.Inbox // inbox holds the user's queued commands.
	replayed   *replayedLedger
	editNotice string // editNotice describes what an edit does to the position, if anything.
	leadership lease.Leadership
	reporter   *report.Reporter

	closers closers
	// stopLoop shuts the loop down gracefully.
	stopLoop context.CancelCauseFunc
	// appliesEdit is set by the loop's goroutine when it stops the loop for an edit that waited.
	appliesEdit bool
	// lastWait is the reason for waiting that startup logged last.
	lastWait string
	// announced is the last argument of announce.
	announced atomic.Pointer[v1alpha1.Report]
	// retried is the report of a halt that is retried by reopening the ledger. Run passes it to the
	// next run. It is zero if the run ended in any other way.
	retried v1alpha1.Report
	// loweredStop is loop.Deps.LoweredStop. It is passed from each run to the next.
	loweredStop string
	// provisional is set until a restored ledger has taken over: see the method restoring.
	provisional atomic.Bool
}

// Options configure Run.
type Options struct {
	// Load reads the configuration. It is called again whenever the agent starts over.
	Load func() (*config.Config, error)
	// Manifest is the path of the file that Load reads. The daemon records it, so that other
	// commands can find the daemon even after an edit has made the file invalid.
	Manifest string
	// Text is what that file contained at startup. The state folder keeps it, unless it is nil.
	Text []byte
	// Version is the program's version, for the boot record and the metrics.
	Version string
	// Warnings returns what to log and to report about a valid configuration.
	Warnings func(context.Context, *Setup) []string
	// Lease finds the pod's Lease, as lease.FromEnv does. Run keeps the first client that it gets.
	Lease FindLease
	// Host replaces the log, the clock and the ledger in a simulation. Otherwise it is the zero
	// value.
	Host Host
	// Member is the agent's part of its portfolio on a host. Without one it opens its own ports.
	Member *Member
	// Token unlocks the dashboard's controls. Without one, the dashboard is read-only.
	Token *dashboard.Token
}

// Run runs the agent until ctx is done. It starts over within the process after the Lease is lost
// or a halt has ended. Outside a pod, a halt is returned as a *loop.HaltError, with two exceptions.
// A disk failure is retried: see retriesHalt. A Member that has
// panicked or shares its process halts without returning: see supervise.go.
func Run(ctx context.Context, o Options) error {
	var retried v1alpha1.Report
	var refusal sourceRefusal
	var loweredStop string
	o.Lease = keepLeaseClient(o.Lease)
	logQueue := o.Host.NewLogQueue()
	defer logQueue.Close()
	var held stateFolder
	defer held.unlock()
	notifications := cmp.Or(cmp.Or(o.Member, &Member{}).Notifications, &notify.Shared{})
	for {
		d := &daemon{
			load: o.Load, stateFolder: held, version: o.Version, host: o.Host, logQueue: logQueue,
			bootID: lease.NewBootID(), member: cmp.Or(o.Member, &Member{}), notifications: notifications,
		}
		d.token = o.Token
		d.manifest = o.Text
		d.loweredStop = loweredStop
		d.useEarlierSources(refusal)
		d.sandboxErr = sandbox.Check()
		// Start from the report of the halt that is being retried. In a pod, the report on the
		// Lease replaces it.
		d.known.report = retried
		run := d.run
		if o.Member != nil {
			run = d.supervise
		}
		err := run(ctx, &o)
		held = d.stateFolder
		if !errors.Is(err, errRestart) {
			d.recordFailure(err)
			return err
		}
		retried = d.retried
		loweredStop = d.loweredStop
		refusal = d.refusal.after(err)
	}
}

// run performs the phases of startup, runs the loop, and shuts down. It returns errRestart if the
// agent must start over.
func (d *daemon) run(ctx context.Context, o *Options) error {
	d.log = d.host.NewLogger(d.logQueue, &d.level)
	if o.Member == nil {
		logging.SetDefault(d.log)
	} else if len(d.member.Process) > 1 {
		d.log = d.log.WithValues("agent", d.member.Config.Name)
	}
	defer d.stopBackground()
	var err error
	d.platform, err = findPlatform(o)
	if err != nil {
		return d.failStart(ctx, fault.HaltNoLease, err)
	}
	d.Setup, err = d.configure()
	if err != nil {
		return d.failStart(ctx, fault.HaltInvalidConfig, err)
	}
	if err := d.platform.occupy(d, o.Manifest); err != nil {
		return err
	}
	s := d.Setup
	d.warnings = o.Warnings(ctx, s)
	for _, w := range d.warnings {
		logging.Warn(d.log, w)
	}
	d.web, err = d.listen(ctx, cmp.Or(s.Config.Report.Listen, defaultListen), s.Config.Tick)
	if err != nil {
		return err
	}
	d.pushes, err = d.listenForProposals() //nolint:contextcheck // it keeps serving after ctx is cancelled
	if err != nil {
		return err
	}
	d.publishAddresses()
	running, stopLoop := context.WithCancelCause(ctx)
	defer stopLoop(nil)
	d.stopLoop = stopLoop
	l, err := d.start(ctx)
	started := err == nil
	if started {
		logging.Narrated(d.log).Info("ticking",
			"version", d.version, "every", s.Config.Tick.Interval, "epoch", d.leadership.Epoch(),
			"ledger", d.ledger.Origin(), "records", d.ledger.Head().Size, "kernel", s.Specs.Info().SpecDigest,
			"venue", l.Executor.Venue.Name())
		d.probeSources(ctx)
		d.noteSources(l.Status())
		d.notifier.Introduce(s.Config, &l.Status().Boot.Params)
		d.notifier.Started(l.State(), d.editNotice)
		err = l.Run(running)
	}
	err = d.endArchive(ctx, d.refuseSources(err))
	if started && d.exitsCleanly(err) {
		d.notifier.Stopped(l, err)
		d.log.Info("exiting after a halt", "why", err.Error(), "detail", logging.Sentence(
			"The agent shuts down because of the halt. To trade again, run taud resume, then restart taud run."))
		return d.end(ctx, l, nil)
	}
	if err := d.end(ctx, l, err); err != nil || ctx.Err() != nil {
		return err
	}
	return context.Cause(running)
}

// configure loads the configuration and the specs, and sets the log's level. It returns a Setup
// despite a fault if there may be a position to guard: see config_faults.go.
func (d *daemon) configure() (*Setup, error) {
	c, err := d.load()
	if err != nil {
		return nil, err
	}
	level, err := logging.ParseLevel(c.Log.Level)
	if err != nil {
		return nil, fmt.Errorf("--log-level: %w", err)
	}
	d.level.own.Set(level)
	d.provisional.Store(needsRestore(c))
	fault := d.findFault(c)
	if fault != nil && !mayGuard(c) {
		return nil, fault
	}
	s, err := readSetup(c)
	if err != nil && mayGuard(c) {
		s, err = readSetupToGuard(c, err)
	}
	if err != nil {
		return nil, err
	}
	s.noSpecsDir = c.Paths.SpecsRoot == ""
	s.fault = errors.Join(s.Config.BadRules, s.CheckPolicy(), cmp.Or(fault, s.badSpecs))
	if s.fault != nil && !mayGuard(c) {
		return nil, s.fault
	}
	return s, nil
}

// start brings the daemon to its first tick, also after a crash. It opens and replays the ledger,
// starts the engine, takes the Lease, writes the boot record, and runs startup reconciliation of
// open orders with the venue. It ends by signing a checkpoint.
func (d *daemon) start(ctx context.Context) (_ *loop.Loop, err error) {
	d.closers.add(priceSources, "the sources", func() error { return oracle.Close(d.Sources) })
	d.closers.add(specEngines, "the engines", d.Specs.Close)
	d.startNotifier(ctx)
	// Polling starts early, so that the first tick need not wait for the RiskPolicy.
	riskPolicy := d.platform.pollPolicy(ctx, d)
	oracle.OnSwitch(d.Sources, d.logSwitch)

	d.openedLedger, err = d.waitForLedger(ctx)
	if err != nil {
		return nil, err
	}
	d.provisional.Store(ledger.Provisional(d.Config.Paths.LedgerDir))
	d.archive = d.startArchive(ctx)
	d.inbox, err = command.Open(d.Config.Paths.StateDir)
	if err != nil {
		return nil, &loop.HaltError{Reason: fault.HaltCommandsUnreadable, Err: err}
	}
	d.replayed, err = d.replayLedger() //nolint:contextcheck // a partial replay is of no use
	if err != nil {
		return nil, err
	}
	if err := d.switchLedgerForPrices(); err != nil {
		return nil, err
	}
	// An older copy of the ledger must halt before its position gets into a report.
	if _, err := d.resume(d.known.report.Books); err != nil {
		return nil, err
	}
	if !d.restoring() || d.known.hasHead() { // Otherwise the position may be another account's.
		d.known.notePosition(d.replayed)
		d.notifier.Resume(&d.replayed.State, false) // If the start fails, its message has the position.
	}
	recovered := d.replayed.Replayer
	d.fault = errors.Join(d.fault, d.checkSpecsDirGiven(), d.checkRuleFilesIntact())
	if err := d.requirePosition(&recovered.State); err != nil {
		return nil, err
	}
	active := d.activeSettings(recovered)
	d.Sources = active.sources
	engines, err := d.startEngines(active) //nolint:contextcheck // the binary runs until Close
	if err != nil {
		return nil, err
	}
	d.Specs = engines
	// Creating the venue detects a wrong credential before the wait for the Lease, which may last
	// minutes. The loop creates it again afterwards, with the credentials and the time as of then.
	live, err := newLiveVenue(active.config, d.host.clock())
	if err != nil {
		return nil, &loop.HaltError{Reason: fault.HaltVenueFailed, Err: err}
	}
	d.leadership, err = d.platform.acquire(ctx, d)
	if err != nil {
		return nil, err
	}
	// While the operator orders a halt, nothing is written to a ledger that it may have rejected. A ledger
	// that replaces that one needs its first records, because only a head that is accepted ends the halt.
	replaces := recovered.Boot == nil && d.known.lostLedger(d.ledger.Origin()).Size > 0
	if why := d.leadership.Commands().Halt; why != "" && !replaces {
		return nil, &loop.HaltError{Reason: fault.HaltOrdered, Err: errors.New(why)}
	}
	if err := d.awaitArchive(ctx, live); err != nil {
		return nil, err
	}
	d.known.notePosition(d.replayed)
	return d.newLoop(ctx, active, riskPolicy)
}

// startEngines starts the configured engine for the active specs, in the recovered state. They
// replace the embedded engines of the Setup.
func (d *daemon) startEngines(active settings) (*engine.Set, error) {
	log := slog.New(logr.ToSlogHandler(d.log.WithName("tau")))
	engines, err := engine.Start(active.config, active.specs, &d.replayed.State, runDir(active.config), log)
	if err != nil {
		return nil, &loop.HaltError{Reason: fault.HaltEngineState, Err: err}
	}
	d.closers.add(specEngines, "the engines", engines.Close)
	return engines, nil
}

// bootRecord returns this run's boot record, for the loop to complete and write.
func (d *daemon) bootRecord(active settings) core.Boot {
	c := active.config
	boot := core.Boot{
		Version: d.version,
		Name:    c.Name,
		PodUID:  d.platform.podUID(),
		BootID:  d.bootID,
		Mode:    string(c.Mode),
		Prices:  string(pricesOf(c)),
		Market:  c.Venue.Market(),
		Symbol:  c.Venue.Symbol(),
		Oracle:  c.Oracle.Record(),
		Specs:   active.specs,
	}
	boot.Restored = d.restoring()
	boot.KeyDigest = d.keyDigest()
	if d.known.onLease() {
		boot.LeaseMS = c.Report.LeaseDuration.Milliseconds()
	}
	if t := d.recovery.TornTail; t != nil {
		boot.Torn = t.Bytes
		boot.Kept = t.Kept
		d.log.Info("truncated a torn tail of the ledger", "segment", t.Segment, "offset", t.Offset, "bytes", t.Bytes,
			"kept", t.Kept)
	}
	return boot
}

// newLoop connects the parts of the loop and creates it, which writes the boot record. The daemon
// must hold the Lease.
func (d *daemon) newLoop(ctx context.Context, active settings, riskPolicy riskpolicy.Source) (*loop.Loop, error) {
	c := active.config
	recovered := d.replayed.Replayer
	// While startup waited, the operator may have supplied the last reported books of a lost ledger.
	books := cmp.Or(d.known.report.Books, d.leadership.Commands().Books)
	resumed, err := d.resume(books)
	if err != nil {
		return nil, err
	}
	boot := d.bootRecord(active)
	// A signal during these short reads is left to the loop, which records the shutdown.
	reading := context.WithoutCancel(ctx)
	bars, err := replay.ReadBars(reading, c.Paths.LedgerDir, d.ledger.Head().Size, c, d.log)
	if err != nil {
		return nil, &loop.HaltError{Reason: ledgerReason(err), Err: err}
	}
	proposer := d.startStrategy(c)
	d.startChart(ctx, proposer)
	d.reporter = report.NewReporter(d.server, d.leadership, d.reportedLedger(), &recovered.State, d.log)
	d.reporter.Specs = active.describeSpecs()
	d.reporter.SettingWarnings = report.SettingWarnings(d.warnings)
	d.reporter.Books = books
	d.reporter.Unbooked = resumed.Unbooked
	d.notifier.Resume(&recovered.State, recovered.Boot != nil && !recovered.ShutDown)
	d.notifier.ResendTrades(ctx, c.Paths.LedgerDir, d.ledger)
	d.reporter.OnReport = d.notifier.Observe
	d.reporter.DeliveryFailure = d.notifier.DeliveryFailure
	d.reporter.HeldEdit = d.heldEdit(active)
	d.reporter.Continue(&d.known.report, c.Digest)
	d.reporter.RecallQuarantine(reading, c.Paths.LedgerDir, recovered.Boot, &recovered.State.Quarantine)
	d.reporter.RecallLastQuarantine(ctx, c.Paths.LedgerDir, &d.known.report, &recovered.State)
	if held, ok := d.leadership.(*lease.Held); ok && d.notifier != nil {
		d.notifier.OnTrade = held.NoteTrade
	}
	d.watchSecrets(ctx)
	d.probeStrategy(ctx)
	d.watchListing(ctx)
	d.startTestCall(ctx, &recovered.State)
	deps := loop.Deps{
		Config:          c,
		Specs:           d.Specs,
		Leadership:      d.leadership,
		WatchDisk:       true,
		KeyDigest:       d.keyDigest,
		Rechecks:        true,
		Pressed:         d.page.Pressed(),
		Ledger:          boundedLedger{d.host.wrap(d.page.Wrap(d.ledger)), c.Paths.LedgerDir, loop.CommitTimeout(c)},
		Clock:           d.host.clock(),
		Log:             d.log,
		Boot:            boot,
		Local:           d.inbox,
		Policy:          riskPolicy,
		OpeningBalances: resumed.OpeningBalances,
		LostLedger:      d.known.lostLedger(d.ledger.Origin()),
		Gather:          d.gather,
		Check:           d.checker(),
		Strategy:        proposer,
		Bars:            bars,
		Candles:         d.followCandles(ctx, &recovered.State),
		Inbox:           d.pushes,
		Observers:       []loop.Observer{d.notifier.Observer(), d.reporter.Observer(), d.startOverWhenFlat(active)},
		NewVenue: func(s *core.State) (venue.Venue, error) { //nolint:contextcheck // it sets its own deadlines
			return d.newVenue(c, s)
		},
	}
	if deps.Check != nil {
		deps.Poller = oracle.NewPoller(d.Sources, deps.InputTime())
		d.closers.addStop(priceRequests, deps.Poller.Stop)
	}
	deps.LastTicket = d.lastTicket(reading)
	deps.LoweredStop = d.loweredStop
	deps.HasEarlierSources = d.hasEarlierSources()
	deps.Observers = append(deps.Observers, loop.Observer{Idle: d.noteSources})
	d.freezeAtLimit(&deps)
	if watcher := oracle.Watch(d.Sources); watcher != nil {
		deps.Streams = watcher
		d.reporter.Streams = watcher
	}
	if d.archive != nil {
		d.archive.connect(&deps, d.reporter, d.replayed.epoch)
	}
	fault := func() error { return cmp.Or(d.currentFault(active), d.unbookedLoss()) }
	inputs := gate.Inputs{Fault: fault, Unproven: d.gateSpecs(ctx), Siblings: d.findSiblings(c)}
	inputs.Resource = d.platform.resourceReader(c.Resource.Name)
	inputs.Waiting = strings.Join(active.waiting, ", ")
	d.reporter.Preflight = gate.Add(&deps, inputs).Result
	if d.pushes != nil {
		d.pushes.Fence = d.leadership.Err
	}
	d.server.NoteRecovered(&recovered.State)
	d.server.Waiting("checking the prices and the venue")
	l, err := loop.New(ctx, deps, recovered)
	if err != nil {
		return l, err
	}
	if err := d.claimArchive(ctx); err != nil {
		return nil, err // The loop never ran, and its books may not be the archive's.
	}
	// Verification with a key needs a checkpoint, and the first snapshot may be hours away. A
	// failure does not halt the daemon, which may have a position to exit.
	if _, err := d.ledger.Checkpoint(); err != nil {
		d.log.Error(err, "signing a checkpoint at startup failed")
	}
	return l, nil
}

// lastTicket returns loop.Deps.LastTicket. A failure must not keep the daemon from guarding a position.
func (d *daemon) lastTicket(ctx context.Context) string {
	if _, onChain := d.Config.Venue.Live.(*config.UniswapV2Venue); !onChain {
		return ""
	}
	ticket, err := replay.LastTicket(ctx, d.Config.Paths.LedgerDir, d.replayed.State.Tick)
	if err != nil {
		d.log.Error(err, "the last tick can't be read, so the wallet's swaps are not compared with the ledger")
	}
	return ticket
}

// logSwitch reports that a source has switched between streaming and polling its prices.
func (d *daemon) logSwitch(source, why string) {
	switch wasDown := d.server.NoteStream(source, why == ""); {
	case why != "":
		d.log.Info("a source sends no live prices, so the agent asks it for prices at intervals",
			"source", source, "reason", why)
	case wasDown: // A stream that works from the start needs no line.
		d.log.Info("a source now sends live prices", "source", source)
	}
}

func (d *daemon) gather(ctx context.Context, tick uint64, ms int64) []guard.Quote {
	return oracle.Gather(ctx, d.Sources, tick, ms)
}

// checker returns the function that reads prices between ticks (loop.Deps.Check). It returns nil
// if a source advances only with ticks.
func (d *daemon) checker() func(context.Context, int64) []guard.Quote {
	if slices.ContainsFunc(d.Sources, oracle.SteppedByTick) {
		return nil
	}
	return func(ctx context.Context, ms int64) []guard.Quote {
		return d.gather(ctx, 0, ms)
	}
}

// diskThresholds returns the ledger's low-disk-space thresholds. On a small disk they are a share
// of it, so that an empty volume is not below them.
func diskThresholds(c *config.Config) (o ledger.SpaceOptions) {
	var fs unix.Statfs_t
	if err := unix.Statfs(c.Paths.LedgerDir, &fs); err != nil || fs.Bsize <= 0 {
		return o // Keep the ledger's default thresholds, which are higher.
	}
	total := int64(min(fs.Blocks*uint64(fs.Bsize), 1<<62))
	o.Warn = min(16*c.Ledger.SegmentBytes, total/8)
	o.Stop = min(4*c.Ledger.SegmentBytes, total/32)
	return o
}

// ledgerReason returns the reason of a halt after an error of the ledger.
func ledgerReason(err error) fault.HaltReason {
	switch {
	case errors.As(err, new(*ledger.CorruptionError)):
		return fault.HaltLedgerDamaged
	case errors.As(err, new(*ledger.LockedError)):
		return fault.HaltLedgerLocked
	case errors.As(err, new(*replay.DivergedError)):
		return fault.HaltReplayDiverged
	}
	return fault.HaltLedgerUnreadable
}
