package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	requests "github.com/taudaemon/taudaemon/daemon/command"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/engine"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/logging"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/oracle"
	"github.com/taudaemon/taudaemon/daemon/replay"
	"github.com/taudaemon/taudaemon/daemon/report"
	"github.com/taudaemon/taudaemon/daemon/report/notify"
	"github.com/taudaemon/taudaemon/daemon/report/page"
	"github.com/taudaemon/taudaemon/daemon/sandbox"
	"github.com/taudaemon/taudaemon/daemon/strategy"
	"github.com/taudaemon/taudaemon/daemon/terminal"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/specs"
)

// defaultListen is the address of a daemon in a pod whose configuration can't be read.
const defaultListen = ":8080"

// Setup is what is read before anything is started or written.
type Setup struct {
	Config *config.Config
	// Texts are the nine specs, and Specs their engines.
	Texts   [contract.Count]core.Spec
	Specs   *engine.Set
	Sources []oracle.Source
}

// NewSetup checks the files that a configuration names, and reads its specs.
func NewSetup(c *config.Config) (*Setup, error) {
	if err := c.CheckFiles(); err != nil {
		return nil, err
	}
	return readSetup(c)
}

// readSetup is NewSetup without the check of the files.
func readSetup(c *config.Config) (*Setup, error) {
	if err := checkSandbox(c, sandbox.Check()); err != nil {
		return nil, err
	}
	set, err := ReadSpecs(c)
	if err != nil {
		return nil, err
	}
	// A spec that the embedded engine rejects is rejected with every engine, before a process is
	// started.
	nine, err := engine.Embedded(set)
	if err != nil {
		return nil, err
	}
	if err := c.Params.CheckStallLimit(nine.LongHold()); err != nil {
		return nil, err
	}
	sources, err := oracle.New(c.Oracle.Sources)
	if err != nil {
		return nil, err
	}
	return &Setup{Config: c, Texts: set, Specs: nine, Sources: sources}, nil
}

// runDir returns the folder of the Tau binary's files, which is emptied at every start. In a pod,
// TMPDIR names a small file system in memory for it. Elsewhere it is in the data folder.
func runDir(c *config.Config) string {
	if dir := os.Getenv("TMPDIR"); dir != "" && os.Getenv(lease.EnvPodUID) != "" {
		return filepath.Join(dir, "taud-run")
	}
	return filepath.Join(c.Paths.DataDir, "taud-run")
}

// ReadSpecs reads the kernel and the supporting specs. If the user's folder holds one of the
// supporting specs, it must hold all. What the user does not supply is taken from the bundled set,
// whose long-hold kernel serves a user's strategy.
func ReadSpecs(c *config.Config) (set [contract.Count]core.Spec, err error) {
	own := func(name string) bool {
		_, err := os.Stat(filepath.Join(c.Paths.SpecsRoot, name))
		return c.Paths.SpecsRoot != "" && !errors.Is(err, fs.ErrNotExist)
	}
	read := specs.FS.ReadFile
	for id := range contract.Supporting {
		if own(id.File()) {
			read = func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(c.Paths.SpecsRoot, name)) }
		}
	}
	switch {
	case c.Paths.KernelSpec != "":
		return engine.ReadTexts(read, os.ReadFile, c.Paths.KernelSpec)
	case own("kernel.tau"):
		return engine.ReadTexts(read, os.ReadFile, filepath.Join(c.Paths.SpecsRoot, "kernel.tau"))
	case c.Strategy.Kind() != "":
		return engine.ReadTexts(read, specs.FS.ReadFile, specs.KernelLongHold)
	}
	return engine.ReadTexts(read, specs.FS.ReadFile, specs.KernelV35)
}

// daemon is one run. How far startup got determines how it can report an error.
type daemon struct {
	*Setup      // nil until the configuration was read
	load        func() (*config.Config, error)
	version     string
	log         logr.Logger
	level       *slog.LevelVar
	activeLevel logLevel // level, or what the operator orders
	server      *report.Server
	reporter    *report.Reporter // nil until the loop is created
	page        *page.Page
	stopServer  func() // stops the server, and frees its address
	stopProof   func() // ends the proof of the user's specs; nil if none was started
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
	// secretErr is a problem of a Secret that no sell depends on. It halts only a start without a
	// position.
	secretErr error
}

// Options configure Run.
type Options struct {
	// Load reads the configuration. It is called again whenever the agent starts over.
	Load func() (*config.Config, error)
	// Version is the program's version, for the boot record and the metrics.
	Version string
	// Warnings returns what to log about a valid configuration before the first tick.
	Warnings func(context.Context, *Setup) []string
	// Lease finds the pod's Lease, as lease.FromEnv does.
	Lease func(getenv func(string) string) (api lease.API, podUID string, err error)
}

// Run runs the agent until ctx is done. It starts over within the process after the Lease is lost
// or a halt has ended. Outside a pod, a halt is returned as a *loop.HaltError, unless the disk
// failed while a position may be held: see reopens.
func Run(ctx context.Context, o Options) error {
	var retried v1alpha1.Report
	for {
		d := &daemon{load: o.Load, version: o.Version, level: new(slog.LevelVar), bootID: lease.NewBootID(), podUID: os.Getenv(lease.EnvPodUID)}
		d.known.report = retried // in a pod, the Lease's report replaces it
		if err := d.run(ctx, &o); !errors.Is(err, errRestart) {
			return err
		}
		retried = d.retried
	}
}

func (d *daemon) run(ctx context.Context, o *Options) error {
	d.activeLevel.own = d.level
	newLog := logging.New
	if info, err := os.Stdout.Stat(); err == nil && info.Mode()&os.ModeCharDevice != 0 {
		newLog = logging.NewText // the user is watching a terminal
	}
	d.log = newLog(terminal.NewWriter(os.Stdout), &d.activeLevel)
	logging.SetDefault(d.log)
	defer func() {
		if d.stopProof != nil {
			d.stopProof()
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
	s := d.Setup
	for _, w := range o.Warnings(ctx, s) {
		logging.Warn(d.log, w)
	}
	if err := d.listen(ctx, s.Config.Report.Listen, s.Config.Tick.Interval); err != nil {
		return err
	}
	if i := s.Config.Strategy.Inbox; i != nil {
		//nolint:contextcheck // it outlives the signal
		d.pushes, err = strategy.NewInbox(i.Listen, i.Token, s.Config.Paths.DataDir, s.Config.Tick.Interval, d.log.WithName("inbox"))
		if err != nil {
			return err
		}
		d.pushes.OnUnauthorized = d.server.Metrics().InboxUnauthorized
		d.server.WatchInbox(d.pushes.Listener())
		d.log.Info("proposals may be pushed", "to", d.pushes.Listener().Addr().String())
	}
	l, err := d.start(ctx)
	if err == nil {
		d.log.Info("ticking", "version", d.version, "every", s.Config.Tick.Interval, "epoch", d.leadership.Epoch(),
			"ledger", d.ledger.Origin(), "records", d.ledger.Head().Size, "kernel", s.Specs.Info().SpecDigest, "venue", l.Executor.Venue.Name())
		if err = l.Run(ctx); d.haltedManually(err) {
			d.notifier.Stopped(err)
			d.log.Info("halted manually: run taud release, then start the daemon again", "why", err.Error())
			err = nil
		}
	}
	return d.end(ctx, l, err)
}

// configure loads the configuration, and sets the log's level.
func (d *daemon) configure() error {
	c, err := d.load()
	if err != nil {
		return err
	}
	level, err := logging.ParseLevel(c.Log.Level)
	if err != nil {
		return fmt.Errorf("--log-level: %w", err)
	}
	d.level.Set(level)
	if err := c.CheckFiles(); err != nil {
		// Only a ledger can show a position, which must be guarded even if nothing may be bought.
		if entries, _ := os.ReadDir(c.Paths.LedgerDir); len(entries) == 0 || c.CheckFilesForExit() != nil {
			return err
		}
		d.secretErr = err
	}
	d.Setup, err = readSetup(c)
	return err
}

// labels returns the values as labels of a metric.
func labels[T ~string](values ...T) []string {
	all := make([]string, len(values))
	for i, v := range values {
		all[i] = string(v)
	}
	return all
}

func (d *daemon) listen(ctx context.Context, addr string, interval time.Duration) (err error) {
	options := report.Options{
		Listen: addr, Interval: interval, Version: d.version, Log: d.log.WithName("http"),
		Anomalies: labels(core.Codes()...), Sides: labels(core.Buy, core.Sell, core.Burn), Results: labels(core.Results()...),
	}
	d.server, err = report.Listen(options) //nolint:contextcheck // it outlives the signal
	if err != nil {
		return err
	}
	serving, stop := context.WithCancel(context.WithoutCancel(ctx))
	shown := page.Options{Name: "TauDaemon", Status: d.server.Status} // without a configuration, the page only shows why it halted
	if d.Setup != nil {
		shown.Name, shown.LedgerDir = d.Config.Name+", "+string(d.Config.Mode), d.Config.Paths.LedgerDir
	}
	d.page = page.New(shown)
	d.server.Handle("GET /{$}", d.page.Document())
	d.server.Handle("GET /events", d.page.Events())
	go d.page.Run(serving)
	if d.server.NotListening() == "" {
		d.log.Info("a browser shows the agent", "at", "http://"+d.server.Addr().String()+"/")
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := d.server.Serve(serving); err != nil {
			d.log.Error(err, "the HTTP server ended")
		}
	}()
	d.stopServer = func() { stop(); <-ended }
	return nil
}

// start brings the daemon to its first tick, also after a crash. It opens and replays the ledger,
// starts the engine, takes the Lease, writes the boot record, and runs startup reconciliation of
// open orders with the venue. It ends by signing a checkpoint.
func (d *daemon) start(ctx context.Context) (_ *loop.Loop, err error) {
	c := d.Config
	d.notifier = notify.New(c, d.log) //nolint:contextcheck // the last notifications are sent after the signal to stop
	recovery, err := d.waitForLedger(ctx)
	if err != nil {
		return nil, err
	}
	if d.inbox, err = requests.Open(c.Paths.DataDir); err != nil {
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
	if d.secretErr != nil {
		if s := &recovered.State; s.Position.Qty == 0 && s.Open == nil {
			return nil, &loop.HaltError{Reason: loop.HaltInvalidConfig, Err: d.secretErr}
		}
		d.log.Error(d.secretErr, "starting to guard the position; what the Secret does not allow is denied until it is corrected")
	}
	// The engine starts before the Lease is taken, which would expire if that took long.
	d.server.Waiting("starting the engine")
	nine, err := engine.Start(ctx, c, d.Texts, &recovered.State, runDir(c), slog.New(logr.ToSlogHandler(d.log.WithName("tau"))))
	if err != nil {
		return nil, cmp.Or[error](ctx.Err(), &loop.HaltError{Reason: loop.HaltEngineState, Err: err})
	}
	d.Specs = nine
	// A wrong credential is detected before the wait for the Lease, which may last minutes. The
	// venue is recreated after that: it reads the credentials then, and measures time from then on.
	if _, err := newLiveVenue(c); err != nil {
		return nil, &loop.HaltError{Reason: loop.HaltVenueFailed, Err: err}
	}
	if err := d.acquire(ctx); err != nil {
		return nil, err
	}
	// While the operator orders a halt, nothing is written.
	if why := d.leadership.Commands().Halt; why != "" {
		return nil, &loop.HaltError{Reason: loop.HaltOrdered, Err: errors.New(why)}
	}
	boot := core.Boot{Version: d.version, Name: c.Name, PodUID: d.podUID, BootID: d.bootID, Mode: string(c.Mode), Market: c.Venue.Market(),
		Specs: d.Texts}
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
	d.strategy = NewStrategy(c, c.Strategy.Timeout, d.log)
	d.reporter = report.NewReporter(d.server, d.leadership, d.ledger, &recovered.State, d.log)
	d.notifier.Resume(&recovered.State)
	l, err := loop.New(ctx, loop.Parts{
		Config: c, Specs: d.Specs, Ledger: d.page.Wrap(d.ledger), Leadership: d.leadership, WatchDisk: true,
		Clock: loop.SystemClock(), Log: d.log, Boot: boot, Local: d.inbox,
		Gather: d.gather, Check: d.checker(), Strategy: d.strategy, Bars: bars, Inbox: d.pushes,
		Metrics: d.server.Metrics(), Unproven: d.gateSpecs(ctx, runProver),
		OnIdle: func(s loop.Status) {
			d.notifier.Changed(s.State)
			d.reporter.Publish(s)
		},
		OnTick: func(e *loop.TickEvent) {
			d.notifier.Tick(e)
			d.reporter.Tick(e)
		},
		NewVenue: func(s *core.State) (venue.Venue, error) {
			if live, err := newLiveVenue(c); live != nil || err != nil {
				return live, err
			}
			return paperVenue(c, s), nil
		},
	}, recovered)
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

// Strategy is a user-supplied strategy, which must be closed.
type Strategy interface {
	loop.Strategy
	io.Closer
}

// NewStrategy returns the configured strategy, or nil if there is none to call. A request waits for
// at most timeout.
func NewStrategy(c *config.Config, timeout time.Duration, log logr.Logger) Strategy {
	switch s := &c.Strategy; s.Kind() {
	case "exec":
		return strategy.NewExec(strategy.Program{Command: s.Exec, Timeout: timeout, Pause: time.Second,
			Log: log.WithName("strategy"), Private: privatePaths(c), Port: portOf(c.Report.Listen), Unconfined: s.Unconfined})
	case "http":
		if s.Image != "" {
			return strategy.NewContainer(s.HTTP, timeout)
		}
		return strategy.NewHTTP(s.HTTP, s.HTTPToken, timeout)
	}
	return nil
}

// portOf returns the port of a listen address, or 0 if it names none.
func portOf(address string) uint16 {
	port, _ := strconv.ParseUint(address[strings.LastIndexByte(address, ':')+1:], 10, 16) // the configuration has checked it
	return uint16(port)
}

// privatePaths returns what a local strategy must not read. A Secret or a key may be a link to
// another place, so each is listed.
func privatePaths(c *config.Config) []string {
	paths := []string{c.Paths.DataDir, c.Paths.LedgerDir, c.Paths.SecretsDir}
	for _, pattern := range []string{"*", "*/*"} {
		names, _ := fs.Glob(os.DirFS(c.Paths.SecretsDir), pattern) // it fails only for a bad pattern
		for _, name := range names {
			paths = append(paths, filepath.Join(c.Paths.SecretsDir, name))
		}
	}
	return paths
}

// checkSandbox returns an error if a Live agent's program would not be confined, and the user has
// not accepted that. lacks is the result of sandbox.Check.
func checkSandbox(c *config.Config, lacks error) error {
	if lacks == nil || c.Mode == config.ModePaper || len(c.Strategy.Exec) == 0 || c.Strategy.Unconfined {
		return nil
	}
	return fmt.Errorf("the strategy's program cannot be confined: %w; to trust it with the keys in mode Live, set --unconfined-strategy", lacks)
}

func (d *daemon) gather(ctx context.Context, tick uint64, ms int64) []guard.Quote {
	return oracle.Gather(ctx, d.Sources, tick, ms)
}

// checker returns loop.Parts.Check for the sources.
func (d *daemon) checker() func(context.Context, int64, []bool) []guard.Quote {
	if slices.ContainsFunc(d.Sources, oracle.SteppedByTick) {
		return nil
	}
	return func(ctx context.Context, ms int64, resting []bool) []guard.Quote {
		return oracle.Check(ctx, d.Sources, resting, ms)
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

// acquire takes the Lease. Outside Kubernetes it takes the ledger's next epoch, because the
// ledger's lock is what grants Leadership there.
func (d *daemon) acquire(ctx context.Context) error {
	if d.api == nil {
		d.leadership = lease.NewUnfenced(d.epoch + 1)
		d.server.SetFence(d.leadership)
		return nil
	}
	held, err := lease.Acquire(ctx, d.leaseOptions())
	if err != nil {
		return err
	}
	d.leadership = held
	d.activeLevel.leadership.Store(held)
	d.server.SetFence(held)
	return nil
}

// leaseOptions returns how this run takes the Lease, with all that it knows of earlier daemons. If
// it could not read its configuration or the ledger, it assumes that an earlier daemon may act for
// the maximum possible time.
func (d *daemon) leaseOptions() lease.Options {
	o := lease.Options{
		API: d.api, PodUID: d.podUID, BootID: d.bootID, Duration: 30 * time.Second, ReportInterval: 10 * time.Second,
		LedgerLocked: d.locked, LedgerEpoch: d.epoch, OtherDuration: lease.MaxDuration,
		Attest: d.attest, Log: d.log.WithName("lease"), Waiting: d.server.Waiting,
	}
	if d.Setup != nil {
		o.Duration, o.ReportInterval = d.Config.Report.LeaseDuration, d.Config.Report.Interval
	}
	if d.lastBoot != nil {
		o.OtherDuration = time.Duration(d.lastBoot.LeaseMS) * time.Millisecond
	}
	return o
}
