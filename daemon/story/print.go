package story

import (
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

func (s *Story) units() explain.Units {
	return explain.Units{Base: s.Result.Base, Quote: s.Result.Quote}
}

// clock formats a time of the story. It has a date if the time of day alone could mean two times.
func (s *Story) clock(ms int64) string {
	const slackMS = minuteMS // A period of 24 hours ends a moment after it was chosen.
	if s.ToMS-s.FromMS > dayMS+slackMS || ms < s.FromMS {
		return clock(ms, time.DateTime)
	}
	return clock(ms, time.TimeOnly)
}

// FullUsage describes the flag that is Print's argument full.
const FullUsage = "list every event, and fold no repeats"

// Print writes the story for a terminal, with the lines of [Story.Lines]. It returns the error of out.
func (s *Story) Print(out io.Writer, full bool) error {
	p := terminal.NewPrinter(out)
	p.Linef("%s, from %s to %s UTC", terminal.Line(s.Result.Title()),
		clock(s.FromMS, time.DateTime), clock(s.ToMS, time.DateTime))
	for _, warning := range s.Warnings {
		p.Linef("warning: %s", terminal.Line(warning))
	}
	p.Linef("")
	lines := s.Lines(full)
	s.printTable(p, lines)
	p.Linef("%s", terminal.Line(s.Summary()))
	for _, e := range s.Lasting {
		since := s.clock(e.MS)
		if e.Earlier {
			since = "before this period"
		}
		p.Linef("Ongoing since %s: %s", since, terminal.Line(e.quoted()))
	}
	if slices.ContainsFunc(lines, func(l Line) bool { return l.Events > 1 }) {
		p.Linef("Repeats are folded. --full lists all %s events, and why --tick explains one.",
			explain.Count(len(s.Entries)))
	}
	return p.Err()
}

func (s *Story) printTable(p *terminal.Printer, lines []Line) {
	if len(lines) == 0 {
		return
	}
	timeWidth, tickWidth, kindWidth := 0, len("TICK"), len("EVENT")
	for i := range lines {
		timeWidth = max(timeWidth, len(s.clock(lines[i].MS)))
		tickWidth = max(tickWidth, len(strconv.FormatUint(lines[i].Tick, 10)))
		kindWidth = max(kindWidth, len(lines[i].Kind))
	}
	row := func(when, tick, kind, text string) {
		p.Linef("%-*s  %*s  %-*s  %s", timeWidth, when, tickWidth, tick, kindWidth, terminal.Line(kind),
			terminal.Line(text))
	}
	row("TIME", "TICK", "EVENT", "MESSAGE")
	for i := range lines {
		l := &lines[i]
		row(s.clock(l.MS), strconv.FormatUint(l.Tick, 10), string(l.Kind), l.Text())
	}
	p.Linef("")
}

// Summary returns sentences with the result of the period, its trades, and the position at its end.
func (s *Story) Summary() string {
	u := s.units()
	position := u.Holding(&core.Position{Qty: s.Position.Qty, Entry: s.Position.Entry})
	if s.Position.Qty > 0 {
		position += " The last price was " + u.Price(s.Price.String()) + ", and the result counts only what is sold."
	}
	if s.Capital == 0 { // No books were read.
		position = ""
	}
	if s.Records == 0 {
		return explain.Sentences("the ledger has no record in this period", position)
	}
	var closed []Closed
	var net, missing fixed.Value
	for i := range s.Result.Rows {
		switch row := &s.Result.Rows[i]; row.Status {
		case trades.Closed, trades.WrittenOff:
			closed = append(closed, Closed{row.Reason, row.Net})
			net += row.Net
		case trades.Missing:
			missing += row.Net
		}
	}
	result := "in this period it " + u.Result(s.Result.RealizedPnL, s.Capital)
	var unknown, burned string
	switch {
	case s.Result.Behind:
		result = "the result of this period is unknown"
	case missing != 0:
		unknown = "that includes " + u.PnL(missing.String()) + " from missing records, which may be older"
	}
	traded := "no trade ended"
	if closed != nil {
		traded = "Trades: " + s.sum(closed, net)
	}
	if s.Result.Burned != 0 {
		burned = "it burned " + u.Money(s.Result.Burned.String())
	}
	return explain.Sentences(result, unknown, traded, burned, position)
}
