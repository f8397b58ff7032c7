package agenttest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/gate"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/recovery"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// DefaultSpec is a paper agent that ticks every second and buys as soon as it may.
const DefaultSpec = configtest.Simulated + configtest.Eager + `
quarantine: {clearTicks: 3}
economics: {capital: "1000", feeBpsBuy: 10, feeBpsSell: 10, burnShareBps: 1000}
`

// Clock is a fake clock, safe for concurrent use. The zero value shows 2023-11-14 22:13:20 UTC.
type Clock struct{ elapsed atomic.Int64 }

// Now returns the wall time.
func (c *Clock) Now() time.Time { return time.UnixMilli(1_700_000_000_000).Add(c.Elapsed()) }

// Elapsed returns the monotonic time.
func (c *Clock) Elapsed() time.Duration { return time.Duration(c.elapsed.Load()) }

// Machine returns the clock as a venue takes it.
func (c *Clock) Machine() venue.Clock { return venue.Clock{Wall: c.Now, Boot: c.Elapsed} }

// Advance moves the clock forward.
func (c *Clock) Advance(d time.Duration) { c.elapsed.Add(int64(d)) }

// Agent is an agent under test. Create one with New.
type Agent struct {
	T testing.TB
	// Dir is the ledger's folder.
	Dir string
	// Spec is the manifest's spec, as configtest fragments. Append to it to override a field.
	Spec    string
	Machine config.Machine
	// Edit, if set, changes what a manifest cannot. Before it runs, SnapshotTicks is set to 10.
	Edit func(*config.Config)
	// PodUID is that of the next process.
	PodUID string
	// Restored is core.Boot.Restored of the next process only.
	Restored bool
	// LedgerOptions default to syncing only when a segment is sealed.
	LedgerOptions ledger.Options

	// Clock is the fake clock.
	Clock *Clock
	// Time is the loop's clock. By default it reads Clock, and its timeouts never fire. Set
	// Time.Within to context.WithTimeout for real timeouts. With nil, the venue is also read while
	// Sources runs, which therefore must not move the venue's prices.
	Time loop.Clock
	// Wait runs before each tick. By default it advances Clock by a second.
	Wait func()

	// Price is what three sources named s0 to s2 quote at a tick; "" is no price. The default is 100.
	Price func(tick uint64) string
	// Sources, if set, replaces Price.
	Sources func(ctx context.Context, tick uint64, ms int64) []guard.Quote
	// SteppedPrices makes the sources unreadable between ticks, as simulated ones are.
	SteppedPrices bool
	// Streams, if set, delivers streamed prices while the loop runs.
	Streams loop.Streams
	// Readings counts how often the sources were read between ticks: see Idle.
	Readings int
	// Strategy or Inbox replaces the built-in signal, and selects the long-hold kernel. Spec must
	// configure a strategy too.
	Strategy proposal.Strategy
	Inbox    *strategy.Inbox
	// NewCandles, if set, creates a process's source of candles.
	NewCandles func(c *config.Config, s *core.State) proposal.Candles
	// Policy, if set, delivers the RiskPolicy.
	Policy riskpolicy.Source
	// GateInputs feed the gates that ship. Gates and Observers are added to those of each process.
	GateInputs gate.Inputs
	Gates      []loop.Gate
	Observers  []loop.Observer
	// Local delivers manual requests.
	Local *command.Inbox
	// Archive is loop.Deps.Archive.
	Archive loop.Archive
	// ReportedBooks are the books that the next process finds on its Lease.
	ReportedBooks string
	// EarlierReport is the report from which the next process takes the last quarantine.
	EarlierReport v1alpha1.Report

	// NewVenue creates a process's venue. The default is a paper venue with the ledger's balances,
	// which forgets its orders with the process. See also UseVenue.
	NewVenue func(c *config.Config, s *core.State) (venue.Venue, error)
	// Market is the venue that UseMarket created.
	Market *Market
	// BeforeOrder, if set, runs when an intent is durable, before its order is submitted.
	BeforeOrder func(core.Action)
	// Specs, if set, replaces the bundled specs.
	Specs *[contract.Count]core.Spec
	// Engines, if set, replaces the embedded engines.
	Engines func(c *config.Config, set [contract.Count]core.Spec, recovered *core.State) (*engine.Set, error)
	// Disk injects faults into the ledger.
	Disk Disk
	// Lease is the agent's right to act, unless Leadership is set.
	Lease      Lease
	Leadership lease.Leadership
	Log        logr.Logger

	// Loop, Ledger and Server belong to the latest process. Server has the status and the metrics,
	// and responds once the test calls its Serve.
	Server *report.Server
	Loop   *loop.Loop
	Ledger *ledger.Ledger

	reporter *report.Reporter
	event    *loop.TickEvent // of the process's last tick
	blocked  reason.Code     // why that tick could not buy
}

// New returns an agent that has not started. The fragments are merged into DefaultSpec.
func New(t testing.TB, spec ...string) *Agent {
	a := &Agent{
		T: t, Dir: t.TempDir(), Spec: DefaultSpec + strings.Join(spec, "\n") + "\n", Clock: &Clock{}, Price: At("100"),
		LedgerOptions: ledger.Options{Durability: ledger.AtSeal}, NewVenue: newPaper, Log: logr.Discard(),
		Lease: Lease{TimeLeft: lease.NewUnfenced(1).Margin()},
	}
	a.Wait = func() { a.Clock.Advance(time.Second) }
	a.Time = loop.Clock{
		Wall: func() time.Time { return a.Clock.Now() },
		Boot: func() time.Duration { return a.Clock.Elapsed() },
		Within: func(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
			return ctx, func() {}
		},
	}
	return a
}

func newPaper(c *config.Config, s *core.State) (venue.Venue, error) {
	cash := s.CashWith(c.Params.Capital)
	costs := &c.Params.Costs
	return paper.New(paper.Config{FeeBpsBuy: costs.FeeBpsBuy, FeeBpsSell: costs.FeeBpsSell}, s.Position.Qty, cash), nil
}

// At returns a constant price for Agent.Price.
func At(price string) func(tick uint64) string { return func(uint64) string { return price } }

// Wave is a price that causes trades. It rises and falls, and is missing for 3 of every 40 ticks.
func Wave(tick uint64) string {
	if tick%40 > 36 {
		return ""
	}
	return []string{"100", "101", "103", "99.5", "98", "100.25"}[tick%6]
}

// UseVenue makes v the venue of every later process.
func (a *Agent) UseVenue(v venue.Venue) {
	a.NewVenue = func(*config.Config, *core.State) (venue.Venue, error) { return v, nil }
}

// Must fails the test if err is not nil.
func (a *Agent) Must(err error) {
	a.T.Helper()
	if err != nil {
		a.T.Fatal(err)
	}
}

// Start starts a process, which opens the ledger and recovers as taud does.
func (a *Agent) Start() {
	a.T.Helper()
	a.Must(a.TryStart())
}

// TryStart is Start, but returns the error of recovery or of loop.New.
func (a *Agent) TryStart() error {
	a.T.Helper()
	cfg := configtest.New(a.T, a.Machine, a.Spec)
	cfg.Ledger.SnapshotTicks = 10
	if a.Edit != nil {
		a.Edit(cfg)
	}
	led, found, err := ledger.Open(a.Dir, a.LedgerOptions)
	if err != nil {
		return err
	}
	a.Ledger = led
	a.event = nil
	a.blocked = ""
	recovered, err := replay.Recover(a.Dir, found)
	if err != nil {
		return errors.Join(err, led.Close())
	}
	bars, err := replay.ReadBars(context.Background(), a.Dir, led.Head().Size, cfg, a.Log)
	a.Must(err)

	epoch := int64(found.HighestEpoch) + 1
	a.Lease.Unfenced = lease.NewUnfenced(epoch)
	leadership := a.Leadership
	if leadership == nil {
		leadership = &a.Lease
	}
	boot := core.Boot{
		Version: "test",
		Name:    "test",
		PodUID:  a.PodUID,
		BootID:  fmt.Sprint("boot", epoch),
		Mode:    "paper",
		Market:  cfg.Venue.Market(),
		Symbol:  cfg.Venue.Symbol(),
		Oracle:  cfg.Oracle.Record(),
	}
	if cfg.Venue.Live != nil {
		boot.Mode = "live"
	}
	boot.Restored = a.Restored
	a.Restored = false
	if found.TornTail != nil {
		boot.Torn = found.TornTail.Bytes
	}
	engines := a.startEngines(cfg, &boot, &recovered.State)
	a.Server, err = report.Listen(report.Options{Listen: "127.0.0.1:0", Interval: time.Second})
	a.Must(err)
	a.reporter = report.NewReporter(a.Server, leadership, led, &recovered.State, a.Log)
	a.reporter.RecallQuarantine(context.Background(), a.Dir, recovered.Boot, &recovered.State.Quarantine)
	a.reporter.RecallLastQuarantine(context.Background(), a.Dir, &a.EarlierReport, &recovered.State)
	resumed, err := recovery.Resume(&recovery.Start{
		Config: cfg, Ledger: recovered, Books: a.ReportedBooks, Lease: recovery.NoHead,
	})
	if err != nil {
		return err
	}
	deps := loop.Deps{
		Config:          cfg,
		Specs:           engines,
		Gather:          a.gather,
		Check:           a.check,
		Strategy:        a.Strategy,
		Bars:            bars,
		Inbox:           a.Inbox,
		Local:           a.Local,
		Policy:          a.Policy,
		Ledger:          faultyLedger{led, a},
		Leadership:      leadership,
		WatchDisk:       true,
		Rechecks:        true,
		Clock:           a.Time,
		Log:             a.Log,
		Boot:            boot,
		OpeningBalances: resumed.OpeningBalances,
		Streams:         a.Streams,
		NewVenue:        func(s *core.State) (venue.Venue, error) { return a.NewVenue(cfg, s) },
		Observers: append([]loop.Observer{{Tick: a.noteTick}, a.reporter.Observer()},
			a.Observers...),
	}
	if a.SteppedPrices {
		deps.Check = nil
	}
	if a.NewCandles != nil {
		deps.Candles = a.NewCandles(cfg, &recovered.State)
	}
	a.reporter.Preflight = gate.Add(&deps, a.GateInputs).Result
	deps.Archive = a.Archive
	deps.Gates = append(deps.Gates, a.Gates...)
	a.Loop, err = loop.New(context.Background(), deps, recovered)
	return err
}

// noteTick keeps a tick's event. It fails the test if one reason has denied a buy in two ticks in a row,
// and the report between them did not show it. So every test that provokes a reason checks the status.
func (a *Agent) noteTick(e *loop.TickEvent) {
	a.event = e
	blocked := e.Decision.Blocked
	if r := e.State.Request; r != nil && r.Approved {
		blocked = reason.AwaitingPrice
	}
	newRequest := e.State.Request != nil && e.Obs.RequestID != "" // The one before has ended between the ticks.
	lasts := a.blocked != "" && blocked == a.blocked && !newRequest
	a.blocked = blocked
	// A report describes the next regular tick, at which the cooldown may be over.
	if !lasts || e.Obs.Response.Late && a.blocked == reason.Cooldown {
		return
	}
	shown := a.Server.Status().Report
	listed := slices.ContainsFunc(shown.Blocks, func(b v1alpha1.Block) bool { return b.Code == string(a.blocked) })
	if !listed {
		a.T.Errorf("tick %d: want %s in the last report's blocks, got %v", e.State.Tick, a.blocked, shown.Blocks)
	}
}

// startEngines loads the bundled specs into their engines and into the boot record.
func (a *Agent) startEngines(cfg *config.Config, boot *core.Boot, recovered *core.State) (engines *engine.Set) {
	a.T.Helper()
	kernel := specs.KernelV35
	if a.Strategy != nil || a.Inbox != nil {
		kernel = specs.KernelLongHold
	}
	var err error
	boot.Specs, err = engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, kernel)
	a.Must(err)
	if a.Specs != nil {
		boot.Specs = *a.Specs
	}
	if a.Engines != nil {
		engines, err = a.Engines(cfg, boot.Specs, recovered)
	} else {
		engines, err = engine.Embedded(boot.Specs)
	}
	a.Must(err)
	a.T.Cleanup(func() { a.Must(engines.Close()) })
	return engines
}

func (a *Agent) gather(ctx context.Context, tick uint64, ms int64) []guard.Quote {
	if a.Sources != nil {
		return a.Sources(ctx, tick, ms)
	}
	quotes := make([]guard.Quote, 3)
	price := a.Price(tick)
	for i := range quotes {
		quotes[i] = guard.Quote{Source: fmt.Sprint("s", i), Published: ms, Received: ms, Err: "scripted"}
		if price != "" {
			quotes[i].Price = fixed.MustParse(price)
			quotes[i].Err = ""
		}
	}
	return quotes
}

// check reads the sources between ticks, as of the last tick's number.
func (a *Agent) check(ctx context.Context, ms int64) []guard.Quote {
	a.Readings++
	if a.Loop == nil { // The first start is trying its sources.
		return a.gather(ctx, 0, ms)
	}
	return a.gather(ctx, a.State().Tick, ms)
}

// Idle advances Clock by d without a tick, and runs what falls due between ticks.
func (a *Agent) Idle(d time.Duration) {
	a.T.Helper()
	a.Must(a.TryIdle(d))
}

// TryIdle is Idle, but returns the error that stopped the loop.
func (a *Agent) TryIdle(d time.Duration) error {
	end := a.Clock.Elapsed() + d
	for task := a.Loop.Next(); task.At <= end; task = a.Loop.Next() {
		a.Clock.Advance(max(task.At-a.Clock.Elapsed(), 0))
		if err := a.Loop.Between(context.Background()); err != nil {
			return err
		}
	}
	a.Clock.Advance(max(end-a.Clock.Elapsed(), 0))
	return nil
}

// Tick runs n ticks.
func (a *Agent) Tick(n int) {
	a.T.Helper()
	a.Must(a.TryTick(n))
}

// TryTick runs up to n ticks, and returns the error that stopped the loop.
func (a *Agent) TryTick(n int) error {
	for range n {
		a.Wait()
		if err := a.Loop.Tick(context.Background()); err != nil {
			return err
		}
	}
	return nil
}

// Until ticks until done returns true, which it asks first. It fails the test after limit ticks.
func (a *Agent) Until(what string, limit int, done func() bool) {
	a.T.Helper()
	for n := 0; !done(); n++ {
		if n == limit {
			s := a.State()
			last := a.LastTick()
			a.T.Fatalf("want %s within %d ticks, got position %s, exit %q, "+
				"open order %+v, quarantine %+v, denied %q, anomalies %+v, outcomes %+v",
				what, limit, s.Position.Qty, s.Exit, s.Open, s.Quarantine, last.Denied, last.Anomalies, a.Outcomes())
		}
		a.Tick(1)
	}
}

// Shutdown ends the loop gracefully, and leaves the ledger open.
func (a *Agent) Shutdown() error {
	return a.Loop.Drive(context.Background(), func() bool { return false }, func() string { return "asked to stop" })
}

// Stop ends the process gracefully.
func (a *Agent) Stop() {
	a.T.Helper()
	a.Must(a.Shutdown())
	a.Crash()
}

// Crash ends the process without a shutdown record.
func (a *Agent) Crash() {
	a.T.Helper()
	a.Must(a.Ledger.Close())
}

// Restart crashes the process and starts the next one.
func (a *Agent) Restart() {
	a.T.Helper()
	a.Crash()
	a.Start()
}

// State returns the loop's current state, not a copy.
func (a *Agent) State() *core.State { return a.Loop.Status().State }

// Holding reports whether the agent has a position.
func (a *Agent) Holding() bool { return a.State().Position.Qty > 0 }

// Flat reports whether the agent has neither a position nor an open order.
func (a *Agent) Flat() bool { return !a.Holding() && a.State().Open == nil }

// Resolved reports whether every order has a final status, other than a working exchange stop.
func (a *Agent) Resolved() bool { return a.Loop.Executor.Resolved() }

// Protected reports whether an exchange stop is working.
func (a *Agent) Protected() bool { return a.State().Protected() }

// Acknowledge commands the release of the current incident, if there is one.
func (a *Agent) Acknowledge() {
	if q := &a.State().Quarantine; q.Active {
		a.Lease.Resume(q.Incident)
	}
}

// LastTick returns the record of this process's last tick, with the state after its order. It is
// empty before the first tick.
func (a *Agent) LastTick() *core.Tick {
	e := a.event
	if e == nil {
		return &core.Tick{}
	}
	return new(core.NewTick(e.Obs.Clone(), &e.Verdicts, e.State, new(*e.Decision)))
}

// Report returns the unsigned report that the daemon would publish in this phase.
func (a *Agent) Report(phase v1alpha1.Phase) v1alpha1.Report {
	return a.reporter.Report(a.Loop.Status(), phase)
}
