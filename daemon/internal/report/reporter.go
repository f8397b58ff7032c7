package report

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/time/rate"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Ledger is the subset of *ledger.Ledger that reports use.
type Ledger interface {
	Head() ledger.Head
	Origin() string
}

// Reporter turns the loop's events into log lines, metrics, /statusz and reports to the operator.
// Its methods must be called on the loop's goroutine, or after the loop has stopped.
type Reporter struct {
	// Preflight is gate.Preflight.Result. Set it before the loop is created.
	Preflight func() (checks preflight.Result, due bool)
	// Books is the copy of the books that reports carry, for recovery from a lost ledger.
	// Initialize it from the previous report. It is updated only after the first tick and startup
	// reconciliation.
	Books string
	// Unbooked holds books with a loss that the ledger lacks, or nil. Reports carry these books, so that the
	// cluster goes on remembering the loss. The Reporter clears the field once the ledger has caught up.
	Unbooked *core.OpeningBalances
	// Specs is Report.Specs. It must not be modified, because reports share it.
	Specs *v1alpha1.SpecsReport
	// SettingWarnings is Report.SettingWarnings, which reports share too.
	SettingWarnings []string
	// Archive returns Report.Archive. It is nil without an archive.
	Archive func() *v1alpha1.ArchiveReport
	// ArchiveRefused, if set, reports whether the archive fails for a cause that waiting does not end.
	ArchiveRefused func() bool
	// HeldEdit is why the daemon runs earlier settings than those in its files, or nil.
	HeldEdit error
	// DeliveryFailure, if set, returns why notifications do not arrive, or "".
	DeliveryFailure func() string
	// CandleSource is the name that the exchange of the strategy's candles has as a price source, or "".
	CandleSource string
	// Streams is loop.Deps.Streams. It is nil if no source streams.
	Streams loop.Streams
	// OnReport, if set, is called with each report that is published. It must not wait.
	OnReport func(loop.RunStatus, *v1alpha1.Report)

	server     *Server
	leadership lease.Leadership
	ledger     Ledger
	log        logr.Logger
	started    time.Time

	last    lastTick
	sources sourceStates
	rules   trades.RuleCounter
	// sourceLog limits the log lines about sources, because a flaky one may fail at every other reading.
	sourceLog    *rate.Limiter
	explanation  string // the last report's Decision, at its full length
	unfilled     string // why the last buy or burn failed, if it did
	soldSince    *sale  // the last sale, if it followed the last tick
	hadQuorum    bool   // at any tick with this configuration: see Continue
	quarantined  bool   // at the last tick, or in the recovered state
	ignored      string // the last part of a response that had no effect
	insufficient bool   // the account cannot pay for a buy; already logged
	// strategyError is the strategy's error at the last report, and loggedError the last one logged.
	strategyError, loggedError string
	// standIn is the last price on which a probe or the streams agreed while no position was held.
	standIn Price
	// testCall describes the test call that the strategy has failed, or is nil.
	testCall atomic.Pointer[string]
	// strategyProbe and candleProbe hold why the last probe has failed, if it has.
	strategyProbe atomic.Pointer[string]
	candleProbe   atomic.Pointer[error]
	// listing is the argument of the last NoteListing.
	listing         atomic.Pointer[listing.Finding]
	suspectsListing atomic.Bool
	// secrets is the argument of the last NoteSecrets, or nil.
	secrets      atomic.Pointer[UnusableSecrets]
	problemTimes problemTimes
	// fault has what is known of the fault that began the quarantine with its Incident.
	fault v1alpha1.QuarantineReport
	// lastQuarantine is Report.LastQuarantine.
	lastQuarantine *v1alpha1.LastQuarantine
	// startedSilent is true if the strategy had missed its last responses when this daemon started.
	startedSilent bool
	// listed has the problems of the last published report.
	listed []v1alpha1.Problem
	// earlierStrategyDown is that problem of the daemon before this one, or nil.
	earlierStrategyDown *v1alpha1.Problem
}

// lastTick holds the details of the last tick that reports need besides the state.
type lastTick struct {
	healthy, fresh bool
	warnings       []core.Anomaly
	breakEven      *breakEvenView
	decision       *core.Decision
	record         *core.Tick // nil until this process has ticked
}

// NewReporter returns a Reporter for a loop that resumes from the recovered state.
func NewReporter(s *Server, leadership lease.Leadership, l Ledger, recovered *core.State, log logr.Logger) *Reporter {
	return &Reporter{
		server: s, leadership: leadership, ledger: l, log: log, started: time.Now(),
		quarantined: recovered.Quarantine.Active, problemTimes: problemTimes{},
		startedSilent: recovered.Strategy.Silent > 1, sourceLog: rate.NewLimiter(rate.Every(10*time.Minute), 16),
	}
}

// Observer returns the Reporter as an observer of the loop.
func (r *Reporter) Observer() loop.Observer {
	metrics := r.server.metrics
	return loop.Observer{
		Tick: r.Tick, Idle: r.Publish, Commit: metrics.LedgerCommit,
		Outcome: func(order venue.Order, out *core.Outcome) {
			order.Action = order.WithTerms(out.Changed)
			r.noteSale(order, out)
			r.rules.Outcome(&order.Action, out)
			if out.Side != core.Sell {
				r.unfilled = explain.Unfilled(out)
			}
			metrics.Order(string(out.Side), string(out.Result))
			for _, f := range out.Fills {
				metrics.Fill(f)
			}
		},
	}
}

// Tick logs, counts and publishes a tick.
func (r *Reporter) Tick(e *loop.TickEvent) {
	// /statusz reads the copies later.
	obs := e.Obs.Clone()
	d := new(*e.Decision)
	metrics := r.server.metrics
	warnings := Warnings(e)
	r.noteWarnings(e, warnings)
	r.last = lastTick{
		healthy:   d.Healthy,
		fresh:     d.Facts.Fresh.OK,
		breakEven: newBreakEvenView(e),
		record:    new(core.NewTick(obs, &e.Verdicts, e.State, d)),
		warnings:  warnings,
		decision:  d,
	}
	if e.Step == nil {
		r.soldSince = nil
	}
	r.hadQuorum = r.hadQuorum || r.last.fresh
	r.noteQuarantine(e)
	r.noteFault(e)
	r.noteLastQuarantine(e.Boot, r.last.record)
	r.noteFunds(e)
	r.noteBurnEvent(e)
	if p := obs.Proposal; p != nil {
		r.noteIgnored(p)
	}
	if debug := r.log.V(1); debug.Enabled() {
		debug.Info("tick", "tick", e.State.Tick, "in", e.Verdicts.In.Names(), "out", e.Verdicts.Out.Names(),
			"price", d.Facts.Price.String(), "fresh", d.Facts.Fresh.OK, "quorum", d.Facts.Fresh.Quorum,
			"profit", d.Facts.Profit.Profit.String(), "breakEven", r.last.breakEven,
			"echo", d.Facts.Echo, "healthy", d.Healthy, "denied", string(d.Denied), "took", e.Took.String())
	}
	for _, a := range slices.Concat(d.Anomalies, warnings) {
		metrics.Anomaly(string(a.Code))
	}
	for i := range obs.Quotes {
		if q := &obs.Quotes[i]; q.Err != "" {
			metrics.SourceFailed(q.Source, q.Err)
		}
	}
	r.rules.Tick(obs, d)
	metrics.guards.Observe(e.GuardsTook.Seconds())
	metrics.Tick(e.Took, len(d.Anomalies)+len(warnings) == 0)
	r.Publish(e.RunStatus)
}

// noteIgnored logs a part of a response that had no effect, unless the last such part was the same.
func (r *Reporter) noteIgnored(p *core.Proposal) {
	if p.Ignored == "" || p.Ignored == r.ignored {
		return
	}
	r.ignored = p.Ignored
	r.log.Info("a part of the strategy's response is ignored", "warning", p.Ignored)
}

func sentences(clauses ...string) logging.Sentence {
	return logging.Sentence(explain.Sentences(clauses...))
}

// noteQuarantine logs the start and the end of a quarantine.
func (r *Reporter) noteQuarantine(e *loop.TickEvent) {
	q := &e.State.Quarantine
	switch {
	case q.Active && !r.quarantined:
		detail := []string{"a quarantine begins"}
		for i := range e.Decision.Anomalies {
			detail = append(detail, explain.UnitsAt(e.Boot).Anomaly(&e.Decision.Anomalies[i]))
		}
		logging.Warn(r.log, "quarantined", "reason", string(q.Reason), "tick", e.State.Tick, "incident", q.Incident,
			"manual", q.Manual, "anomalies", explain.Anomalies(e.Decision.Anomalies), "detail", sentences(detail...))
		r.server.metrics.Quarantine(string(q.Reason))
	case !q.Active && r.quarantined:
		detail := []string{"the quarantine has ended"}
		if !e.Decision.Facts.Fresh.OK {
			detail = append(detail, "the agent has no fresh price, and buys nothing until it has one")
		}
		r.log.Info("released from quarantine", "tick", e.State.Tick, "detail", sentences(detail...))
	}
	r.quarantined = q.Active
}

// noteBurnEvent logs a burn event of the kernel that has no effect, because no share is set.
func (r *Reporter) noteBurnEvent(e *loop.TickEvent) {
	if e.Decision.Denied == reason.NothingToBurn && e.Boot.Params.BurnShareBps == 0 && explain.MentionsBurns(e.Boot) {
		r.log.Info("burn event", "tick", e.State.Tick, "detail", sentences(explain.NoBurnShare))
	}
}

// noteFunds logs when the account stops or resumes being able to pay for a buy.
func (r *Reporter) noteFunds(e *loop.TickEvent) {
	f := &e.Decision.Facts
	account := &e.Obs.Account
	if e.State.Position.Qty != 0 || !f.Fresh.OK || account.Err != "" { // irrelevant or unknown
		return
	}
	units := explain.UnitsAt(e.Boot)
	switch {
	case !f.Affordable && !r.insufficient:
		logging.Warn(r.log, "the account can't pay for a buy", "detail", sentences(
			"it can't pay for "+units.Quantity(f.BuyQty.String())+" at "+units.Price(f.Price.String()),
			"the account has "+units.Money(account.Quote.String()),
			"the agent's own cash is "+units.Money(e.State.Cash.String())))
	case f.Affordable && r.insufficient:
		r.log.Info("the account can pay for a buy again")
	}
	r.insufficient = !f.Affordable
}

// Publish passes the current status to the server and to Leadership, which sends it to the operator
// when a report is due.
func (r *Reporter) Publish(run loop.RunStatus) {
	s := Snapshot{Report: r.Report(run, v1alpha1.PhaseRunning), DiskLow: run.DiskLow}
	s.Sources = r.sources.all
	r.rules.List(run.Boot.Params.OwnerRules)
	s.Rules = r.rules.Effects()
	s.Preflight, _ = r.Preflight()
	s.Price = r.latestPrice(run, s.Report.UnixMilli)
	if t := r.last.record; t != nil {
		if pnl, err := run.PnL(); err == nil {
			s.Equity = pnl.Equity.String()
			s.Limits = limitsOf(&run.Boot.Params, run.State, pnl.Equity)
		}
		s.NextCandle = run.NextCandle()
		s.NextTick = regularTick(run, 1).UTC()
		s.Why = r.explanation
		s.Solver = r.last.breakEven
		s.Detail = t
		for _, a := range slices.Concat(t.Anomalies, r.last.warnings) {
			s.Anomalies = append(s.Anomalies, string(a.Code))
		}
	}
	r.noteStrategy(run.Strategy)
	r.logProblems(&s.Report)
	r.server.Set(s)
	r.leadership.Publish(s.Report)
	if r.OnReport != nil {
		r.OnReport(run, &s.Report)
	}
}

const (
	reportedText = v1alpha1.MaxTextBytes
	// reportedDecision is longer, because the reason often comes in a decision's third sentence.
	reportedDecision = v1alpha1.MaxLongTextBytes
)

// Report returns the daemon's report to the operator. Only a tick can buy, and every tick rereads
// the commands, so a report with ReduceOnly set stays accurate until the operator withdraws that ban.
// This requires that a flat agent makes no report between a tick's reading of the commands and the
// commit of its intent.
func (r *Reporter) Report(run loop.RunStatus, phase v1alpha1.Phase) v1alpha1.Report {
	s := run.State
	deps := run.Dependencies()
	r.noteSources(run.Boot, &deps.Prices)
	lacksQuorum := deps.Prices.NoQuorum || r.last.record != nil && !r.last.fresh
	confirmed := lacksQuorum && !deps.Prices.Outage
	// A holder's restart during the maintenance of one source is no fault of its manifest.
	r.hadQuorum = r.hadQuorum || confirmed && s.Holds()
	commands := r.leadership.Commands() // once, so that the serial belongs to the ban
	out := v1alpha1.Report{
		UnixMilli:    time.Now().UnixMilli(),
		Phase:        phase,
		Epoch:        r.leadership.Epoch(),
		ConfigDigest: run.Boot.Config,
		Specs:        r.Specs,
		Engine:       clipped(run.Engine()),
		Tick:         int64(s.Tick),
		Healthy:      r.last.healthy && !s.Quarantine.Manual,
		OracleFresh:  r.last.fresh,
		QuorumLost:   r.hadQuorum && !r.last.fresh && r.last.record != nil,
		Quarantine:   r.quarantineReport(s.Quarantine),
		Position:     Position(run),
		Mark:         Mark(run),
		OpenIntent:   OpenIntent(s) || run.Reconciling,
		ExchangeStop: ExchangeStop(&run.Boot.Params, s),
		Draining:     run.Flatten,
		Verb:         run.Control,
		ReduceOnly:   commands.ReduceOnly,
		BanSerial:    commands.BanSerial,
		Policy:       policyReport(run),
	}
	if r.Archive != nil {
		out.Archive = r.Archive()
		out.Archive.Error = clipped(out.Archive.Error)
	}
	// Read the head last, so that a concurrent upload can't leave records out of both counts.
	out.Ledger = LedgerHead(r.ledger)
	out.Verb.Response = clipped(out.Verb.Response)
	out.SettingWarnings = r.SettingWarnings
	if secrets := r.secrets.Load(); secrets != nil {
		out.SecretWarning = clip.Bytes(secrets.UnusedEntries, v1alpha1.MaxLongTextBytes)
	}
	out.LastQuarantine = r.lastQuarantine
	out.ScaleOut = scaleOutReport(&run.Boot.Params, s)
	out.WaitingLong = waitingLongReport(s.Strategy.Long, out.UnixMilli)
	out.Approval = run.Approval
	out.Approval.Response = clipped(out.Approval.Response)
	if phase == v1alpha1.PhaseRunning {
		out.BuyRequest = BuyRequest(run)
	}
	if u := run.Unresolved; u != nil {
		out.UnresolvedOrder = &v1alpha1.UnresolvedOrder{
			ID:        u.ID,
			Side:      string(u.Side),
			Quantity:  u.Qty.String(),
			Since:     metav1.NewTime(time.UnixMilli(u.Since)),
			LastError: u.Err,
		}
		out.UnresolvedOrder.Transaction = transactionReport(u.Transaction)
		if u.Side == core.Sell && u.Mined() { // The coins are sold, although that is not booked yet.
			out.Position.ExitPending = false
			out.Position.Missing = ""
		}
		if stop := out.ExchangeStop; stop.Working() && stop.OrderID == u.ID {
			stop.State = v1alpha1.ExchangeStopUnconfirmed
		}
	}
	out.Preflight, out.PreflightFindings = preflightReport(r.Preflight())
	r.noteBooks(run, out.UnixMilli)
	out.Books = r.Books
	r.addProblems(run, &deps, &out)
	if r.last.record == nil { // no tick yet in this process
		return out
	}
	if pnl, err := run.PnL(); err == nil {
		out.Capital = s.Capital.String()
		out.Position.Value = pnl.Exposure.String()
		out.Position.PnL = pnl.Total.String()
		out.Position.PnLToday = pnl.Today.String()
	}
	out.Losses = status.ReportLosses(s.BudgetStatus(&run.Boot.Params, out.UnixMilli))
	out.Blocks = r.blocks(run, &out)
	explainBlocks(&out)
	out.Blocks = out.Blocks[:min(len(out.Blocks), v1alpha1.MaxBlocks)]
	if deps.Prices.Outage && s.Position.Qty > 0 {
		out.OutagePlan = outagePlan(run.Boot, s, &r.last.record.Obs.Account)
	}
	r.explanation = r.why(run, &out)
	out.Decision = clip.Sentences(r.explanation, reportedDecision)
	out.LimitWarning = clipped(explain.DrawdownFirst(explain.UnitsAt(run.Boot), &run.Boot.Params))
	describe := func(a *core.Anomaly) string {
		return clipped(explain.UnitsAt(run.Boot).AnomalyIn(r.last.record.Obs, a, explain.SourceFaults.Unquoted))
	}
	if len(r.last.record.Anomalies) > 0 {
		a := &r.last.record.Anomalies[0]
		out.Anomaly = &v1alpha1.AnomalyReport{Code: string(a.Code), Detail: describe(a)}
	}
	if err := run.EngineFailure; err != nil && out.Healthy { // with type Both, it is no anomaly of the tick
		out.Healthy = false
		cause := explain.WithDetail(fault.Of(reason.EngineUnavailable).Cause, err.Error())
		out.Anomaly = &v1alpha1.AnomalyReport{Code: string(reason.EngineUnavailable), Detail: clipped(cause)}
	}
	for i := range r.last.warnings {
		if w := &r.last.warnings[i]; out.Anomaly == nil && w.Code != core.TickOverrun { // it blocks buys
			out.Healthy = false
			out.Anomaly = &v1alpha1.AnomalyReport{Code: string(w.Code), Detail: describe(w)}
			out.Anomaly.Warning = w.Code.Warning()
		}
	}
	r.addStrategy(&out, &run)
	out.Sources = r.sources.report()
	out.Sources.Confirmed = confirmed && r.hadQuorum
	return out
}

// noteBooks updates r.Books, from which a lost ledger is recovered.
func (r *Reporter) noteBooks(run loop.RunStatus, ms int64) {
	if r.Unbooked != nil && r.Unbooked.MissingLoss(run.State) == 0 {
		r.Unbooked = nil
	}
	books := r.Unbooked
	if books == nil {
		if r.last.record == nil || run.Reconciling {
			return
		}
		books = run.State.OpeningBalances(run.Boot, ms)
	}
	if text := books.Text(v1alpha1.MaxBooksBytes); text != "" {
		r.Books = text
	}
}

// why explains the last tick, the last step or sale after it, the expiry of its request or its long, and the
// last buy if that ended unfilled. Without a position, it ends with the next chance of a buy.
func (r *Reporter) why(run loop.RunStatus, report *v1alpha1.Report) string {
	units := explain.UnitsAt(run.Boot)
	var step, since string
	if sold := r.soldSince; sold != nil && run.State.Position.Qty == 0 { // the exit's first step is out of date
		cause := explain.ExitCause(sold.cause, &run.State.Quarantine)
		step = fmt.Sprintf("since then it has sold %s at %s, because %s", units.Quantity(sold.quantity.String()),
			units.Price(sold.price.String()), explain.Because(cause, sold.rule))
	} else if run.Step != nil && !run.State.TooSmallToExit() { // then the step has cancelled nothing
		step = units.Step(run.Step).String()
		if run.Step.Position > 0 && run.State.Position.Qty == 0 { // without a sale, as by a write-off
			since = "the position has since been closed"
		}
	}
	tick := ExplainLatest(units, r.last.record, report.Blocks)
	request, _ := explain.RequestOutcome{}.Next(r.last.record) // Any command that ends it brings a tick.
	ended := explain.Sentences(
		units.RequestOutcome(request.At(run.NowMS())), units.WaitExpired(r.last.record, run.NowMS()))
	var next string
	if !run.State.Holds() && !run.State.Strategy.Awaits() {
		next = status.NextCandle(run.NextCandle())
	}
	return strings.TrimSpace(tick.String() + " " +
		explain.Sentences(step, since, ended, r.unfilled, BlockedSince(tick, report), next))
}
