package story

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// DefaultLength is the length of the period if the user names no beginning.
const DefaultLength = "24h"

// SharedMemoryEntries is the Query.MaxEntries for a process that shares its memory limit with a daemon.
const SharedMemoryEntries = 20_000

// Query says what to read.
type Query struct {
	Period records.Period
	// Now ends a period that has no end of its own, or a later one.
	Now time.Time
	// MaxEntries bounds the memory. 0 is no limit.
	MaxEntries int
}

// ErrTooLong reports a period with more than Query.MaxEntries events.
var ErrTooLong = errors.New("choose a shorter period")

// Read returns the story of the ledger in dir. It takes no lock, so the agent may be running. It fails as
// [trades.ReadPeriod] does, and with [ErrTooLong].
func Read(ctx context.Context, dir string, q Query) (*Story, error) {
	t := &teller{
		story:  Story{FromMS: q.Period.SinceMS, Entries: []Entry{}, Lasting: []Entry{}},
		period: q.Period,
		boot:   &core.Boot{},
	}
	t.readTick = func(number uint64) (*core.Tick, error) { return records.ReadTick(ctx, dir, number) }
	err := trades.Walk(ctx, dir, q.Period, func(rec *records.Record) error {
		if q.MaxEntries > 0 && len(t.story.Entries) > q.MaxEntries {
			return fmt.Errorf("expected at most %s events, found more until %s UTC; %w",
				explain.Count(q.MaxEntries), clock(rec.MS, time.DateTime), ErrTooLong)
		}
		return t.take(rec)
	})
	if err != nil {
		return nil, err
	}
	if err := t.trades.NameAgent(ctx, dir); err != nil {
		return nil, err
	}
	endMS := q.Now.UnixMilli()
	if q.Period.EndsBefore(endMS) {
		endMS = q.Period.UntilMS
	}
	return t.finish(endMS), nil
}

// teller turns records into entries.
type teller struct {
	story  Story
	period records.Period
	// begun is false while the records are from before the period.
	begun    bool
	trades   trades.Reader
	readTick func(number uint64) (*core.Tick, error)

	// ms is the time of the current record, and tick the number of the last tick.
	ms   int64
	tick uint64
	// lastMS and lastKind are those of the record before.
	lastMS   int64
	lastKind ledger.Kind
	// boot has the settings in force. Its BootID is empty while they are unknown.
	boot  *core.Boot
	units explain.Units

	// silent is true if the strategy had stopped responding at the last tick.
	silent bool
	// flatten is true while the operator orders the position closed.
	flatten bool
	// request is the last request for approval.
	request explain.RequestOutcome
	states  states
}

// books returns the newest books.
func (t *teller) books() *core.State { return &t.trades.State }

// tell adds an entry for the current record, unless that is from before the period. It returns the entry.
func (t *teller) tell(e Entry) Entry {
	e.MS = t.ms
	e.Tick = cmp.Or(e.Tick, t.tick)
	if t.begun {
		t.story.Entries = append(t.story.Entries, e)
	}
	return e
}

// begin starts the period with the states that apply already.
func (t *teller) begin() {
	t.begun = true
	if t.period.SinceMS > 0 {
		t.trades.BeginPeriod(t.period.SinceMS)
	}
	for i := range t.states.open {
		e := &t.states.open[i].entry
		e.MS = t.period.SinceMS
		e.Earlier = true
		t.story.Entries = append(t.story.Entries, *e)
	}
}

func (t *teller) take(rec *records.Record) error {
	if !rec.Early {
		if !t.begun {
			t.begin()
		}
		t.story.FromMS = cmp.Or(t.story.FromMS, rec.MS)
		t.story.Records++
	}
	t.expireRequest(rec.MS)
	t.ms = rec.MS
	previous := t.boot
	if boot := rec.Boot(); boot != nil && boot != t.boot {
		t.boot = boot
		t.units = explain.UnitsAt(boot)
	}
	t.tellGap(rec)
	before := t.before(rec)
	if err := t.trades.Take(rec); err != nil {
		return err
	}
	if rec.Kind == ledger.KindSnapshot {
		t.tick = t.books().Tick
	}
	var err error
	switch rec.Kind {
	case ledger.KindTick:
		err = t.takeTick(rec)
	case ledger.KindBoot:
		t.followRequest(t.request.AfterRestart(rec.MS))
		t.takeBoot(previous)
	case ledger.KindOutcome:
		err = t.takeOutcome(rec, &before)
	case ledger.KindCommand:
		err = t.takeCommand(rec, &before)
	case ledger.KindShutdown:
		t.followRequest(t.request.AfterRestart(rec.MS))
		err = t.takeShutdown(rec)
	}
	t.settle(&before)
	t.lastMS = rec.MS
	t.lastKind = rec.Kind
	return err
}

// tellGap tells of the records that are missing before rec, and of a time in which a daemon wrote none.
func (t *teller) tellGap(rec *records.Record) {
	if gap := rec.Pruned; gap != nil {
		t.tell(Entry{Kind: Missing, Code: "Pruned", Message: fmt.Sprintf(
			"Records %d to %d were deleted by retention, or left out by a restore.", gap.From, gap.To-1)})
		t.states.open = nil // Their ends may be among those records.
		t.lastKind = ""
		return
	}
	restarts := rec.Kind == ledger.KindBoot || t.lastKind == ledger.KindShutdown || t.lastKind == ""
	if !restarts && t.overdue(rec.MS) {
		t.tell(Entry{Kind: Missing, Code: "NoTicks", Message: "Nothing was recorded for " + span(rec.MS-t.lastMS) +
			", although the daemon was not restarted. Its machine may have slept, or its clock was set."})
	}
}

// overdue reports whether a running daemon would have written another record by the Unix time ms. A
// backtest has no ticks where its prices have a gap.
func (t *teller) overdue(ms int64) bool {
	const marginMS = 60_000
	known := t.boot.IntervalMS > 0 && t.boot.BootID != trades.BacktestBootID
	return known && ms-t.lastMS > 2*t.boot.IntervalMS+marginMS
}

// finish returns the story of a period that ends at the Unix time endMS.
func (t *teller) finish(endMS int64) *Story {
	if !t.begun {
		t.begin()
	}
	t.expireRequest(endMS)
	s := &t.story
	books := t.books()
	s.ToMS = max(endMS, t.lastMS)
	s.Result = *t.trades.List()
	s.Result.Period = t.period
	s.Warnings = slices.Clone(s.Result.Warnings)
	s.Capital = books.Capital
	s.Position = Position{books.Position.Qty, books.Position.Entry}
	s.Price = cmp.Or(s.Price, books.LastPrice)
	last := Entry{MS: t.lastMS, Tick: t.tick}
	switch {
	case t.lastMS == 0:
		s.Warnings = append(s.Warnings, "the ledger begins after this period")
	case books.Halted != "":
		last.Kind = Halted
		last.Message = "The agent is halted, and does not sell until you resume it."
		last.Detail = books.Halted
	case t.lastKind == ledger.KindShutdown:
		last.Kind = Stopped
		last.Message = "The agent is not running."
	case t.overdue(endMS):
		last.Kind = Missing
		last.Message = "Nothing is recorded, so the agent's state is unknown."
	}
	if last.Kind != "" {
		s.Lasting = append(s.Lasting, last)
	}
	for _, open := range t.states.open {
		if last.Kind == "" || open.outlastsDaemon() {
			s.Lasting = append(s.Lasting, open.entry)
		}
	}
	if s.Records == 0 {
		s.Entries = s.Entries[:0] // Lasting has the states from before the period.
	}
	return s
}

// earlier is what the books and the story had before a record.
type earlier struct {
	entries        int
	held, realized fixed.Value
	remainder      fixed.Value
	// complete is false if records were missing since those books.
	complete bool
	// unnamedResumes is true for an old release, in which a resume worked without naming an incident.
	unnamedResumes bool
	// open and fallback are the orders that an outcome can belong to.
	open     *core.Intent
	fallback *core.FallbackExit
	policy   *core.Policy
	// exit is set by a record that sells, and has the reason.
	exit string
}

func (t *teller) before(rec *records.Record) earlier {
	s := t.books()
	return earlier{
		entries: len(t.story.Entries), held: s.Position.Qty, realized: s.RealizedPnL, remainder: s.Remainder,
		complete: t.trades.Current() && rec.Pruned == nil, open: s.Open, fallback: s.Fallback, policy: s.Policy,
		unnamedResumes: rec.Converted(),
	}
}

// settle gives the change of the books to the record's last entry. It adds an entry if the record has none,
// so that no change goes untold, whichever kind of record a later release uses for it.
func (t *teller) settle(before *earlier) {
	s := t.books()
	pnl := s.RealizedPnL - before.realized // Package trades has computed the same without an overflow.
	closed := before.complete && before.held > 0 && s.Position.Qty == 0
	if !t.begun || pnl == 0 && !closed {
		return
	}
	all := t.story.Entries
	switch told := len(all) > before.entries && all[len(all)-1].movesMoney(); {
	case told:
	case !before.complete:
		t.tell(Entry{Kind: Missing, Code: "Books",
			Message: "The missing records have changed the realized PnL by " + t.units.PnL(pnl.String()) + "."})
	case closed:
		t.tell(Entry{Kind: WrittenOff, Message: t.units.Gone(before.held, s.Remainder-before.remainder)})
	default:
		t.tell(Entry{Kind: Corrected,
			Message: "The realized PnL changed by " + t.units.PnL(pnl.String()) + " without a fill."})
	}
	e := &t.story.Entries[len(t.story.Entries)-1]
	e.PnL = pnl
	if closed {
		e.Closed = &Closed{Reason: cmp.Or(before.exit, "written off"), PnL: s.TradePnL}
		e.Message += " " + t.units.AfterSale(s)
	}
}

// movesMoney reports whether an entry of this kind can change the books.
func (e *Entry) movesMoney() bool {
	return e.trading() || e.Kind == Order || e.Kind == WrittenOff || e.Kind == Corrected
}

// trading reports whether the entry is a part of ordinary trading.
func (e *Entry) trading() bool { return e.Kind == Bought || e.Kind == Sold || e.Kind == Burned }

func (t *teller) takeBoot(previous *core.Boot) {
	// A process writes another boot record when the Tau binary has started.
	sameRun := previous.BootID == t.boot.BootID && previous.Engine != t.boot.Engine && t.lastKind != ledger.KindShutdown
	if !sameRun {
		t.flatten = false
		t.tell(t.started())
	}
	if previous.Mode == "" {
		return
	}
	if text := describeEdit(previous, t.boot); text != "" {
		t.tell(Entry{Kind: Edited, Message: text})
	}
}

func (t *teller) started() Entry {
	unclean := t.lastKind != "" && t.lastKind != ledger.KindShutdown
	var idle, restored string
	if t.lastKind != "" && t.ms-t.lastMS >= briefMS {
		idle = "nothing was recorded for " + span(t.ms-t.lastMS)
	}
	if t.boot.Restored {
		restored = "its ledger may lack the last records of another daemon"
	}
	e := Entry{Kind: Started}
	e.Message = explain.Sentences(explain.Started(unclean), t.units.Holding(&t.books().Position), idle, restored)
	if unclean {
		e.Code = "Unclean"
	}
	return e
}

func (t *teller) takeShutdown(rec *records.Record) error {
	end, err := records.As[core.Shutdown](rec)
	if err != nil {
		return err
	}
	e := Entry{Kind: Stopped, Message: explain.Stopped + " " + t.units.Holding(&t.books().Position)}
	if end.Reason != "asked to stop" && t.books().Halted == "" { // A halt has its own entry.
		e.Detail = end.Reason
	}
	t.tell(e)
	return nil
}

func clock(ms int64, layout string) string { return time.UnixMilli(ms).UTC().Format(layout) }

// span returns a duration in words. It rounds to the nearest unit, where explain.Duration rounds up.
func span(ms int64) string {
	for _, unitMS := range []int64{dayMS, hourMS, minuteMS, 1000} {
		if ms >= 5*unitMS || unitMS == 1000 && ms >= unitMS {
			return explain.Duration((ms + unitMS/2) / unitMS * unitMS)
		}
	}
	return explain.Duration(ms)
}
