package loop

import (
	"context"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/control"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/maintenance"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Clock is the loop's source of time, which it shares with its Executor.
type Clock = execution.Clock

// SystemClock returns the machine's clock.
func SystemClock() Clock { return Clock{Wall: time.Now, Boot: lease.Boottime} }

// Ledger is the subset of *ledger.Ledger that the loop uses.
type Ledger interface {
	Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error)
	ProbeWrite() error
	maintenance.Ledger
}

// Archive is the copy of the ledger outside its volume. Its methods may be called from any goroutine.
type Archive interface {
	// Await returns nil once the first size records are archived, or an error when ctx ends.
	Await(ctx context.Context, size uint64) error
	// Err returns why records are not being archived, or nil.
	Err() error
	// Archived returns the archived head.
	Archived() ledger.Checkpoint
}

// Deps holds the loop's dependencies.
type Deps struct {
	// These fields are required.

	Config *config.Config
	// Specs are the nine specs in their engines.
	Specs *engine.Set
	// Gather returns a quote from every source, in the configured order. ms is the tick's Unix time
	// in milliseconds.
	Gather func(ctx context.Context, tick uint64, ms int64) []guard.Quote
	// NewVenue creates the venue. s holds the position and cash according to the ledger, before
	// this boot applies its capital.
	NewVenue   func(s *core.State) (venue.Venue, error)
	Ledger     Ledger
	Leadership lease.Leadership
	Clock      Clock
	Log        logr.Logger
	// Boot is the boot record. The loop fills in rules, parameters, Secret, engine and baseline.
	Boot core.Boot

	// The remaining fields are optional.

	// Gates are checks that can forbid buys. The first one that does gives the reason.
	Gates []Gate
	// ConfirmBuy is called just before a buy is submitted, and returns why it must not be.
	ConfirmBuy func(context.Context, RunStatus) error
	// Policy delivers the RiskPolicy of the agent's namespace or file.
	Policy riskpolicy.Source
	// Check returns a quote from every source between ticks. It must not change what Gather returns
	// at later ticks. It is nil if the sources have no prices between ticks.
	Check func(ctx context.Context, ms int64) []guard.Quote
	// Poller replaces Gather and Check wherever a late source could delay an exit: see
	// late_price_sources.go. It needs Check.
	Poller *oracle.Poller
	// HasEarlierSources makes New fail with ErrWrongSources or ErrDeadSources if edited sources can't
	// guard the position. Otherwise such sources count as down.
	HasEarlierSources bool
	// Streams delivers streamed prices, so that stops are checked as soon as a price changes. It is
	// nil if no source streams.
	Streams Streams
	// Strategy is the user's strategy; nil for the built-in signal.
	Strategy proposal.Strategy
	// Bars holds price history from the ledger for the strategy's first request; nil if there is
	// none.
	Bars *strategy.Bars
	// Candles delivers the strategy's price bars. It is nil if they are built from the ticks'
	// prices.
	Candles proposal.Candles
	// Inbox receives the proposals of a strategy that pushes. It replaces Strategy.
	Inbox *strategy.Inbox
	// KeyDigest returns the digest of the API key that is in the Secret now, or "" if it can't be read.
	KeyDigest func() string
	Archive   Archive
	// Pressed fires when a button of the dashboard has queued a request, which would otherwise wait for
	// the next heartbeat. It may be nil.
	Pressed <-chan struct{}
	// LastTicket is the result of replay.LastTicket for an agent on a chain, and otherwise "".
	LastTicket string
	// LoweredStop is execution.Executor.LoweredStop of this process's previous loop.
	LoweredStop string
	// Unrecorded skips encoding record bodies, for a Ledger that only counts records. It speeds up
	// parameter searches, whose records are never read.
	Unrecorded bool
	// WatchDisk raises an anomaly when disk space runs low. Backtests leave it off, because their
	// ledgers can be regenerated.
	WatchDisk bool
	// Rechecks runs extra ticks when a transient fault has passed: see transient_fault_recheck.go.
	// Backtests on price files leave it off.
	Rechecks bool
	// Repeats is set for a backtest on a ledger: see recorded_inputs.go. Next then returns only the work that
	// the loop's own orders need, because the ledger supplies all other ticks and readings.
	Repeats bool
	// Frozen, if set, reports whether Run leaves out the regular ticks while no position is held.
	Frozen func() bool
	// Observers are notified, in this order, of what the loop has done, such as each tick.
	Observers []Observer
	// Local delivers manual requests from this machine.
	Local *command.Inbox
	// OpeningBalances is the books of a lost ledger, which this one must start from, or nil: see opening_balances.go.
	OpeningBalances *core.OpeningBalances
	// LostLedger is the last known head of a ledger that was lost with its volume, or zero.
	LostLedger core.LostLedger
}

// Loop is the tick loop. Create one with New.
type Loop struct {
	Deps
	// Executor manages the orders. It is nil if New found the agent manually halted, and so did not
	// contact the venue.
	Executor *execution.Executor

	state   core.State
	boot    core.Boot
	bootSeq uint64
	zones   zones

	// These fields hold the values of the current or last tick. They are reused, because allocating
	// them for each tick slows down parameter searches.
	obs      core.Observation
	facts    core.Facts
	decision core.Decision
	next     core.State // next is the state after the tick, until the tick's record is durable.
	last     TickEvent

	// These components keep state of their own between ticks.
	control     *control.Handler
	policy      riskpolicy.Tracker
	proposals   proposal.Collector
	maintenance *maintenance.Maintainer
	prices      prices
	records     recorder
	pushes      pushes
	account     tradeAccount
	rechecker   rechecker
	lastTick    tickStart
	grace       shutdownClock

	due   schedule
	ended error // ended is why the loop stopped, or nil.
	// validation is the state of the hourly check that the API key may still sell.
	validation sellValidation
	// events are the anomalies that the loop has found since the last tick.
	events []core.Anomaly
	// flatten is the operator's order to flatten, as the ledger last recorded it.
	flatten bool
	// reconciling is set if startup reconciliation was in progress at the last tick. Without an
	// Executor, it is set if a halt postpones the search for orders that the ledger may lack.
	reconciling bool
	// recoveryPause is the ID of the pause with which a lost or restored ledger has begun, or "".
	recoveryPause string
}

// New returns a loop that resumes at the head of the recovered ledger. It writes the boot record
// and begins startup reconciliation: it queries the venue for the open intent and for a fallback
// exit that may have been submitted. Run keeps polling until they are resolved, and submits no
// other order until then.
//
// During a manual halt, New returns both the loop and a *HaltError: the loop can report but must
// not tick. Unless new requests are pending, New then writes nothing and does not contact the
// venue.
func New(ctx context.Context, deps Deps, recovered *replay.Replayer) (*Loop, error) {
	l := assemble(deps, recovered.State)
	l.account = tradeAccount{state: &l.state, lastFilled: recovered.LastFilled, key: recovered.FilledKey}
	first := recovered.Boot == nil
	if err := checkMarket(deps.Boot.Market, recovered.Boot); err != nil {
		return nil, err
	}
	var err error
	l.zones, err = loadZones(l.boot.Params.OwnerRules)
	// The rules' time zones were validated earlier. If one can't be loaded now, its rule blocks
	// buys.
	if err != nil {
		deps.Log.Error(err, "a time zone is unavailable")
	}
	if o := deps.OpeningBalances; o != nil {
		if err := l.open(o); err != nil { //nolint:contextcheck // a Tau binary runs until Close
			return nil, err
		}
		recovered = recovered.AfterOpeningBalances(l.boot, l.state, o.MS)
		first = false
	}
	if recovered.PausedByRecovery {
		l.recoveryPause = l.state.Incident()
	}
	if err := checkSecret(deps.Config, recovered.Boot, &l.state); err != nil {
		return nil, err
	}
	if why := l.state.Halted; why != "" && !l.control.Waiting() {
		l.boot = *recovered.Boot
		l.reconciling = recovered.Incomplete
		return l, haltOf(&l.state, why)
	}
	l.restoreInbox(recovered)
	v, err := deps.NewVenue(&l.state)
	if err != nil {
		return nil, &HaltError{fault.HaltVenueFailed, err}
	}
	l.account.checkKeys(v, deps.KeyDigest, recovered.Boot)
	l.Executor = execution.New(execution.Deps{
		State:      &l.state,
		Commit:     l.commitOutcome,
		Margin:     func() time.Duration { return l.Leadership.Margin() },
		CommitStep: l.commitStep,
		Command:    l.commitCommand,
		CommitTook: func() time.Duration { return l.records.took },
		Lease:      l.leaseState,
		Renew:      func() { l.Leadership.Progress() },
		Heartbeat:  l.heartbeat,
		GraceLeft:  l.grace.left,
		ReadPrices: l.prices.readForOrder,
		BuyTime:    l.policy.BuyTime,
		ConfirmBuy: l.buyConfirmation(),
		Raise:      l.raise,
		OnOutcome:  l.noteOutcome,
		OnLeft:     l.noteLeft,
		NewBudget:  deps.Config.NewBudget,
		Venue:      v,
		Params:     &l.boot.Params,
		Tick:       &deps.Config.Tick,
		Clock:      &l.Clock,
		Log:        deps.Log,

		PaperLatency: deps.Config.Venue.Paper.Latency,
	})
	if deps.Archive != nil {
		l.Executor.AwaitArchive = deps.Archive.Await
	}
	l.control.Orders = l.Executor
	l.prices.executor = l.Executor
	l.rechecker.executor = l.Executor
	if err := l.checkSources(ctx, recovered.Boot); err != nil {
		return nil, err
	}
	running := ctx
	ctx, cancel := l.bootContext(ctx, first)
	defer cancel()
	l.boot.EndsWait = recovered.EndsWait(&l.boot)
	l.boot.Baseline = v.Account(ctx)
	if err := l.commitBoot(l.Clock.Wall().UnixMilli()); err != nil {
		return nil, err
	}
	l.Executor.LoweredStop = deps.LoweredStop
	l.Executor.Reconcile(recovered, &deps.Boot)
	l.Executor.ExpectWallet(deps.LastTicket)
	if err := deps.Specs.Restore(l.state.Words); err != nil {
		return nil, &HaltError{fault.HaltEngineState, err}
	}
	// Query twice, because the venue's first response may reveal a fallback exit to ask about.
	for range 2 {
		if err := asHalt(l.Executor.Poll(ctx)); err != nil {
			return nil, err
		}
	}
	if err := l.takeAtStart(); err != nil {
		return nil, err
	}
	if err := l.awaitKeepCoins(running); err != nil {
		return nil, err
	}
	if l.state.Halted != "" {
		return l, l.haltAsRecorded(ctx, l.state.Halted)
	}
	return l, nil
}

// restoreInbox requeues the saved proposals, and opens the inbox. A halted agent and a restored ledger may
// still end without a tick, so their inbox opens only in Run.
func (l *Loop) restoreInbox(recovered *replay.Replayer) {
	if l.Inbox == nil {
		return
	}
	l.Inbox.Restore(l.state.Tick+1, l.state.Strategy.Seen, recovered.Restored || recovered.MayLackOrders(&l.boot))
	if l.state.Halted == "" && !l.boot.Restored {
		l.proposals.OpenInbox()
	}
}

// takeAtStart applies the pending requests, and what startup reconciliation has found, without a tick.
func (l *Loop) takeAtStart() error {
	if err := asHalt(l.control.TakeBeforeTick(l.Clock.Wall().UnixMilli())); err != nil {
		return err
	}
	return l.control.StopIfUnrecorded(l.Clock.Wall().UnixMilli())
}

// bootContext returns the context for the venue requests at startup. A first boot has no exit to
// delay, so it waits for the rate limiter. It also gets a longer timeout, because it makes more
// requests than a tick.
func (l *Loop) bootContext(ctx context.Context, first bool) (context.Context, context.CancelFunc) {
	if !first {
		return l.Clock.WithTimeout(ctx, l.Config.Tick.Deadline)
	}
	if pacer, ok := l.Executor.Venue.(venue.Pacer); ok {
		pacer.AwaitRoom(ctx, true)
		l.Leadership.Progress()
	}
	return l.Clock.WithTimeout(ctx, 2*l.Config.Tick.Deadline)
}

// assemble returns a loop in the given state, with every part but the Executor.
func assemble(deps Deps, s core.State) *Loop {
	if deps.Bars == nil {
		deps.Bars = strategy.NewBars(max(deps.Config.Strategy.Every, 1), deps.Config.Strategy.History)
	}
	l := &Loop{Deps: deps, state: s, boot: deps.Boot}
	l.boot.LogicVersion = core.LogicVersion
	l.boot.IntervalMS = deps.Config.Tick.Interval.Milliseconds()
	l.boot.Params = deps.Config.Params
	l.boot.Config = "sha256:" + deps.Config.Digest
	l.boot.Secret = deps.Config.Venue.Secret
	params := &l.boot.Params

	l.control = control.New(control.Deps{
		State: &l.state, Params: params, Local: deps.Local, Commands: deps.Leadership.Commands, Clock: &l.Clock,
		Commit: l.command, Mark: l.currentMark, Log: deps.Log, Market: deps.Boot.Symbol,
	})
	l.policy = riskpolicy.Tracker{Source: deps.Policy, State: &l.state, Now: deps.Clock.Boot}
	_, live := deps.Candles.(LiveCandles)
	l.boot.OnCloses = live
	l.proposals = proposal.Collector{
		Units:    explain.UnitsAt(&l.boot),
		Strategy: deps.Strategy, Inbox: deps.Inbox, Candles: deps.Candles, Bars: deps.Bars,
		History: deps.Config.Strategy.History,
		Series:  emptySeries(deps.Config), IntervalMS: deps.Config.Tick.Interval.Milliseconds(),
		State: &l.state, Params: params, Clock: &l.Clock, Log: deps.Log,
		Live: live, Timeout: deps.Config.Strategy.Timeout,
		BarLength: barLength(deps.Config), LongBars: deps.Rechecks && hasLongBars(deps.Config),
	}
	l.maintenance = maintenance.New(maintenance.Deps{
		Ledger: deps.Ledger, Config: &deps.Config.Ledger, Commands: deps.Leadership.Commands,
		WatchDisk: deps.WatchDisk, Log: deps.Log,
	})
	if deps.Archive != nil {
		l.maintenance.Archived = deps.Archive.Archived
		l.control.ArchiveErr = deps.Archive.Err
	}
	l.prices = prices{
		Deps: &l.Deps, state: &l.state, params: params, heartbeat: l.heartbeat, warn: l.warnOnce,
		control: l.control,
		watch:   watch.New(params, &l.state, watch.Time(deps.Config.Tick.StopCheck)), outage: newOutage(&deps, &s),
		tie: watch.NewTie(watch.Time(deps.longestTieDelay(0))),
	}
	l.records = recorder{Deps: &l.Deps}
	l.pushes = newPushes(&l.Deps, &l.state, ticksTimePosition(deps.Specs, params))
	l.rechecker = rechecker{
		Deps: &l.Deps, state: &l.state, params: params, prices: &l.prices, maintenance: l.maintenance,
		idle: l.idle, lease: l.leaseState, blocks: func() []core.Block { return l.Status().CurrentBlocks() },
	}
	return l
}

// commitBoot commits the boot record with the current engine, and applies it.
func (l *Loop) commitBoot(ms int64) error {
	info := l.Specs.Info()
	l.boot.Engine = strings.TrimSpace(info.Engine + " " + info.Version)
	l.boot.Binary = info.BinaryDigest
	l.boot.MS = ms
	l.boot.Clip()
	next := core.ApplyBoot(l.state, &l.boot)
	receipt, err := l.records.commit(ledger.KindBoot, ms, l.boot, next.BooksToRecord())
	if err != nil {
		return err
	}
	l.boot.EndsWait = "" // a later boot record of this process must not end a newer long
	l.bootSeq = receipt.Seq
	l.state = next
	return nil
}
