package notify

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/halt"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// This file holds the rule for problems. One is announced when it has lasted for its grace period, and
// again only if its remedy changes. Its end is announced at once. If it then returns within quietTime,
// it is flapping: its next end is announced only when it has been absent for quietTime. The symptoms
// of an outage follow outage_grouping.go instead. Each refused signal may be another lost exit, so a
// further one is announced too, once quietTime has passed since the last message.

const (
	// usualGrace is long enough to ignore the transient problems of a start, an update or an exit.
	usualGrace = 30 * time.Second
	// swapGrace replaces it while a transaction waits for blocks. The sale of a buy that is still open takes
	// three blocks of Ethereum.
	swapGrace = time.Minute
	// suspectGrace replaces it while the daemon suspects a cause of the block, which then gets the message.
	suspectGrace = time.Minute
	// balancesGrace replaces it for unknown balances. They are read again only every 20 s, and two slow responses
	// in a row are ordinary. An outage of the exchange has a message of its own, which comes sooner.
	balancesGrace = 90 * time.Second
	// missingGrace lets the message about missing coins wait for the command that writes them off.
	missingGrace = 150 * time.Second
	quietTime    = 30 * time.Minute
	// A working exchange stop is queried every 10 s, so no confirmation for stopOverdue means that
	// a query failed. The owner is notified stopGrace later, within a minute in all. That takes five failures
	// in a row, because ordinary slow responses cause three about twice a month.
	stopOverdue = 15 * time.Second
	stopGrace   = 40 * time.Second
)

// seeStatus replaces an explanation that may contain a strategy's text. Owners run commands that
// they read in notifications, so such untrusted text may appear there only as an explain.Quotation.
const seeStatus = "the agent's status has the details"

// The notifier finds these itself, from the position in a report.
const (
	coinsMissing    = string(reason.CoinsMissing)
	exitPending     = string(fault.ExitPending)
	noExchangeStop  = string(fault.NoExchangeStop)
	stopUnconfirmed = string(fault.StopUnconfirmed)
)

// aboutPosition lists those findings, the worst first. A report has only the worst one. No cause hides them.
var aboutPosition = []string{coinsMissing, exitPending, noExchangeStop, stopUnconfirmed}

// finding is a problem as one report shows it.
type finding struct {
	code string
	// text is whole sentences, and remedy is a clause.
	text, remedy string
	// more is true if the status has details that a notification must not quote.
	more  bool
	grace time.Duration
	role  fault.Role
	// limit is true if a limit blocks buys. Its end is not announced during an outage, when a tick
	// can't evaluate it.
	limit bool
	// occurred is when the last signal was refused. It is zero for any other problem.
	occurred time.Time
}

func (f *finding) beginning(a *alarm) Notification {
	text := f.text
	if f.remedy != "" {
		text += " " + explain.Sentences(f.remedy)
	}
	if f.more {
		text += " " + explain.Sentences(seeStatus)
	}
	return Notification{Event: Problem, Reason: f.code, Text: text, alarm: a}
}

// allClear ends the alarm, and returns the notification of that.
func (f *finding) allClear(a *alarm) Notification {
	a.over.Store(true)
	text := cmp.Or(fault.Of(f.code).AllClear, "An earlier problem is over. It was “"+f.text+"”")
	return Notification{Event: Resolved, Reason: f.code, Text: text, alarm: a}
}

// findingOf returns the finding for a code, in the words of its row.
func findingOf(code string) finding {
	row := fault.Of(code)
	f := finding{code: code, text: explain.Sentences(row.Statement()), remedy: row.Remedy, role: row.Outage}
	if row.Notify != fault.AtOnce {
		f.grace = usualGrace
	}
	return f
}

// problemsOf returns what needs the owner's attention. It is all in the report, so every status shows
// it too.
func (n *Notifier) problemsOf(r *v1alpha1.Report, now time.Time) []finding {
	return slices.Concat(n.blockFindings(r, now), listedProblems(r), n.positionFindings(r))
}

// blockFindings returns a finding for each block that nothing else in the report explains.
func (n *Notifier) blockFindings(r *v1alpha1.Report, now time.Time) (all []finding) {
	blind := slices.ContainsFunc(n.rules, func(v rules.Verdict) bool { return v.Blind })
	needsFix := slices.ContainsFunc(r.Problems, func(p v1alpha1.Problem) bool { return p.NeedsFix })
	losses := status.LossesOf(n.units, r, r.Time().UTC())
	command := func(name string, args ...string) string {
		return strings.Join(append([]string{n.command(name)}, args...), " ")
	}
	for _, b := range r.Blocks {
		subject := n.subjectOf(b)
		ruleWorks := b.Code == string(reason.OwnerRule) && !blind // see announceRules
		silent := b.Kind == v1alpha1.BlockTrade || fault.Of(subject).Notify == fault.Never || ruleWorks
		// The daemon only sells while its setup has a fault. That fault is a problem too, if it needs a fix.
		silent = silent || b.Code == string(reason.ReduceOnly) && b.Detail != "" && needsFix
		// One failed source blocks only buys, and an agent with a position would not buy anyway.
		silent = silent || b.Code == string(reason.StalePrices) && r.Sources.Confirmed && r.Position.Cost != ""
		if silent || explainedIn(r, subject) || n.recovers(subject, now) {
			continue
		}
		f := findingOf(subject)
		f.text = cmp.Or(losses.NotBuying(reason.Code(b.Code)), explain.NotBuying(b.Cause()))
		f.remedy = status.Remedy(r, b, command)
		f.limit = b.Kind == v1alpha1.BlockLimit
		if f.role == fault.Symptom { // Unlike a listed problem, a block may have only just begun.
			f.grace = usualGrace
		}
		if slices.ContainsFunc(r.Suspected, func(cause string) bool { return fault.Covers(cause, subject) }) {
			f.grace = suspectGrace
		}
		if fault.Subject(subject) == reason.BalancesUnknown {
			f.grace = balancesGrace
		}
		if b.Code == string(reason.PreflightNotPassed) && n.clockWrong { // all agents have that clock
			f.role = fault.Symptom
		}
		all = append(all, f)
	}
	return all
}

// subjectOf returns the code of a block. For the block Warning, it returns the code of the warning that is
// the least likely to end by itself.
func (n *Notifier) subjectOf(b v1alpha1.Block) string {
	if b.Code != string(reason.Warning) || len(n.warnings) == 0 {
		return b.Code
	}
	rank := func(w core.Anomaly) int {
		switch row := fault.Of(w.Code); {
		case row.Notify == fault.Never:
			return 0
		case row.Outage == fault.Symptom:
			return 1
		}
		return 2
	}
	return string(slices.MaxFunc(n.warnings, func(a, b core.Anomaly) int { return rank(a) - rank(b) }).Code)
}

// explainedIn reports whether r has a cause whose message covers the fault with that code.
func explainedIn(r *v1alpha1.Report, code string) bool {
	listed := func(p v1alpha1.Problem) bool { return fault.Covers(p.Code, code) }
	blocks := func(b v1alpha1.Block) bool { return b.Kind != v1alpha1.BlockTrade && fault.Explains(b.Code, code) }
	// The message about missing coins says how their quarantine ends.
	coinsLeft := code == string(reason.Quarantined) && r.Position.Missing != "" && !status.Reorganized(r)
	return coinsLeft || slices.ContainsFunc(r.Problems, listed) || slices.ContainsFunc(r.Blocks, blocks)
}

// recovers reports whether a block may be left over from a problem that has only just ended. A block lasts
// until the next tick or test sell. The symptoms of an outage are not meant, because they delay its all-clear.
func (n *Notifier) recovers(code string, now time.Time) bool {
	for cause, listed := range n.lastListed {
		if now.Sub(listed) < recoveryTime && fault.Of(cause).Outage != fault.Symptom && fault.Covers(cause, code) {
			return true
		}
	}
	return false
}

// listedProblems returns the findings for r.Problems. It leaves out each detail that may quote a stranger.
func listedProblems(r *v1alpha1.Report) (all []finding) {
	for _, p := range r.Problems {
		row := fault.Of(p.Code)
		// A quarantine, and coins that a tick has missed, have messages of their own.
		told := r.Quarantine.Active && fault.Covers(r.Quarantine.Reason, p.Code) && row.Outage != fault.Symptom ||
			p.Code == coinsMissing && r.Position.Missing != ""
		if row.Notify == fault.Never || told {
			continue
		}
		f := findingOf(p.Code)
		if row.OwnDetail {
			f.text = explain.Sentences(f.text, p.Detail)
		}
		if row.NamesSources {
			f.text = explain.Sentences(f.text, r.Sources.Unquoted)
		}
		if p.Code == string(fault.SignalRefused) {
			f.occurred = p.Since.Time
		}
		f.more = !row.OwnDetail && p.Detail != ""
		all = append(all, f)
	}
	return all
}

// positionFindings returns what is wrong with the position, whatever the cause is.
func (n *Notifier) positionFindings(r *v1alpha1.Report) (all []finding) {
	p := &r.Position
	// With another account's key, nothing is known of the coins or of their stop.
	rightKey := r.Problem(string(reason.AnotherAccount)) == nil
	live := r.Preflight != ""
	overdue := time.UnixMilli(r.UnixMilli).Sub(p.StopConfirmTime.Time) > stopOverdue
	switch {
	case p.Missing != "" && status.Reorganized(r): // The quarantine's message says why.
	case p.Missing != "" && rightKey:
		f := finding{code: coinsMissing, text: status.Unguarded(n.units, p), grace: missingGrace}
		f.remedy = status.WriteOff(&r.Quarantine, n.command("resume"))
		if r.Quarantine.Reason == string(core.PositionGone) {
			f.grace = 0
		}
		all = append(all, f)
	case p.ExitPending:
		all = append(all, pendingExit(r))
	case p.Cost != "" && r.ExchangeStop.Due():
		all = append(all, findingOf(noExchangeStop))
	case live && rightKey && r.ExchangeStop.Placed() && overdue:
		f := findingOf(stopUnconfirmed)
		f.grace = stopGrace
		if outage := string(fault.VenueUnavailable); slices.Contains(r.Suspected, outage) {
			f.text = explain.Sentences(f.text, fault.Of(outage).Cause) // That outage gets no further message.
		}
		all = append(all, f)
	}
	if bid := r.Mark.IgnoredBid; bid != "" && bid != v1alpha1.QuantityUnknown && !p.ExitPending {
		all = append(all, findingOf(string(fault.BidBelowFloor)))
	}
	return all
}

// pendingExit returns the finding for an exit that has not succeeded yet.
func pendingExit(r *v1alpha1.Report) finding {
	f := findingOf(exitPending)
	if p := r.Problem(string(fault.ExitBelowFloor)); p != nil {
		f = findingOf(p.Code)
		f.code = exitPending
	}
	if r.UnresolvedOrder.Progresses() {
		f.grace = swapGrace
	}
	return f
}

// problem tracks one kind of problem across reports: when it was present, announced and resolved.
type problem struct {
	code string
	// present is whether the last report had the problem, and changed is when that last changed.
	present bool
	changed time.Time
	// announced is the finding that was announced and not yet reported as resolved, or zero.
	announced   finding
	announcedAt time.Time
	// resolved is when an end was last announced. flapping is set if the problem soon returned.
	resolved time.Time
	flapping bool
	// alarm belongs to announced.
	alarm *alarm
}

// announceProblems announces the problems that have begun or ended.
func (n *Notifier) announceProblems(r *v1alpha1.Report, now time.Time) {
	for _, p := range r.Problems {
		n.lastListed[p.Code] = now
	}
	findings := n.problemsOf(r, now)
	n.noteSymptoms(r, findings, now)
	if r.Problem(string(reason.AnotherAccount)) == nil { // With a wrong key, nothing shows whether an outage is over.
		n.shared.outages.observe(n, n.symptoms, now)
	}
	for _, f := range findings {
		if !slices.ContainsFunc(n.problems, func(p *problem) bool { return p.code == f.code }) {
			n.problems = append(n.problems, &problem{code: f.code})
		}
	}
	for _, p := range n.problems {
		i := slices.IndexFunc(findings, func(f finding) bool { return f.code == p.code })
		if present := i >= 0; present != p.present {
			p.present = present
			p.changed = now
		}
		if p.present {
			n.begin(p, findings[i], r, now)
		} else if !n.masked(p.code, r, findings, now) {
			n.end(p, now)
		}
	}
}

// noteSymptoms brings n.symptoms up to date.
func (n *Notifier) noteSymptoms(r *v1alpha1.Report, findings []finding, now time.Time) {
	var current []sighting
	for _, f := range findings {
		if f.role != fault.Symptom {
			continue
		}
		since := now
		if i := slices.IndexFunc(n.symptoms, func(s sighting) bool { return s.code == f.code }); i >= 0 {
			since = n.symptoms[i].since
		}
		current = append(current, sighting{f, since})
		if f.code != string(fault.VenueSlow) { // It can last for days, and makes nothing else fail.
			n.lastSymptom = now
		}
	}
	for _, s := range n.symptoms {
		found := slices.ContainsFunc(current, func(c sighting) bool { return c.code == s.code })
		if !found && n.masked(s.code, r, findings, now) && (s.grace == 0 || s.lasted(n.lastSymptom)) {
			current = append(current, s)
		}
	}
	if len(current) == 0 && len(n.symptoms) > 0 { // The machine may have slept since they were seen.
		n.lastSymptom = now
	}
	n.symptoms = current
}

// masked reports whether a fault that is no longer among the findings may well go on, because a cause or a
// worse fault has taken its place. Such a fault gets no all-clear yet.
func (n *Notifier) masked(code string, r *v1alpha1.Report, findings []finding, now time.Time) bool {
	i := slices.Index(aboutPosition, code)
	if i < 0 {
		renamed := func(f finding) bool { return fault.Subject(f.code) == fault.Subject(code) } // as a pause by flatten
		recovering := r.HasBlock(code) && n.recovers(code, now)
		// An unknown bid, or one that holds up an exit, has not recovered.
		lowBid := code == string(fault.BidBelowFloor) && r.Mark.IgnoredBid != ""
		return explainedIn(r, code) || recovering || lowBid || slices.ContainsFunc(findings, renamed)
	}
	worse := func(f finding) bool { return slices.Contains(aboutPosition[:i], f.code) }
	wrongKey := r.Problem(string(reason.AnotherAccount)) != nil
	return slices.ContainsFunc(findings, worse) || wrongKey
}

// mayHaveOutage reports whether the agent has had a symptom lately, or suspects one that is not listed yet.
func (n *Notifier) mayHaveOutage(r *v1alpha1.Report, now time.Time) bool {
	isSymptom := func(code string) bool { return fault.Of(code).Outage == fault.Symptom }
	return now.Sub(n.lastSymptom) < recoveryTime || slices.ContainsFunc(r.Suspected, isSymptom)
}

func (n *Notifier) begin(p *problem, f finding, r *v1alpha1.Report, now time.Time) {
	known := p.announced.code != "" && p.announced.remedy == f.remedy
	explained := f.role == fault.Symptom || f.role == fault.SideEffect && n.mayHaveOutage(r, now)
	recurred := f.occurred.After(p.announced.occurred) && now.Sub(p.announcedAt) >= quietTime
	if known && !recurred || explained || now.Sub(p.changed) < f.grace {
		return
	}
	if p.announced.code == "" {
		p.alarm = &alarm{}
	}
	p.announced = f
	p.announcedAt = now
	if !known {
		p.flapping = now.Sub(p.resolved) < quietTime
	}
	n.post(f.beginning(p.alarm))
}

func (n *Notifier) end(p *problem, now time.Time) {
	unknown := p.announced.limit && len(n.symptoms) > 0
	if p.announced.code == "" || unknown || p.flapping && now.Sub(p.changed) < quietTime {
		return
	}
	n.post(p.announced.allClear(p.alarm))
	p.announced = finding{}
	p.resolved = now
}

// haltText announces a halt. left describes the position, and may be empty.
func (n *Notifier) haltText(err *loop.HaltError, left string) string {
	var r v1alpha1.Report
	err.Describe(&r)
	t := halt.Describe(&r)
	if t.Command != "" {
		t.Remedy += ": " + n.command(t.Command)
	}
	return explain.Sentences(explain.WithDetail(t.Statement(), t.Detail), left, t.Remedy)
}
