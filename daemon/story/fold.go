package story

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// This file folds the entries, so that a frequent event can't hide a rare one:
//
//  1. A beginning and its end share a line.
//  2. Blocks and faults of sources that last less than briefMS share one line for each kind.
//  3. Above screenLines, the most frequent topic becomes one line, with its longest case. Trades fold last,
//     by the shortest period that fits.

const (
	briefMS     = 5000
	screenLines = 40

	minuteMS = 60_000
	hourMS   = 60 * minuteMS
	dayMS    = 24 * hourMS
)

// tradePeriods are the lengths by which trades are folded. The last one holds any ledger.
var tradePeriods = []int64{10 * minuteMS, hourMS, 6 * hourMS, dayMS, 7 * dayMS, 30 * dayMS, math.MaxInt64}

// Line is an entry, or several that are folded. MS and Tick are then those of the first.
type Line struct {
	Entry
	// Events is the number of events in the line, where a beginning and its end count as one.
	Events int
	// before and after are the sentences around Message.
	before, after string
}

// Text returns the line's sentences, with its Detail in parentheses.
func (l *Line) Text() string { return l.before + l.quoted() + l.after }

// Unquoted is Text without the Detail.
func (l *Line) Unquoted() string { return l.before + l.Message + l.after }

// quoted returns the message, with the detail at the end of its first sentence.
func (e *Entry) quoted() string {
	if e.Detail == "" {
		return e.Message
	}
	first, rest, _ := strings.Cut(e.Message, ". ")
	return strings.TrimSpace(explain.WithDetail(strings.TrimSuffix(first, "."), e.Detail) + ". " + rest)
}

// event is an entry, with the end of the state that it begins.
type event struct {
	*Entry
	// end is nil for an entry that begins no state, and for a state that has not ended.
	end *Entry
	// topic is equal for events that may be folded into one line.
	topic topic
}

type topic struct {
	kind Kind
	code string
	// brief is true for the topic of all brief events of a kind.
	brief bool
}

func (e *event) lastedMS() int64 {
	if e.end == nil {
		return 0
	}
	return e.end.LastedMS
}

// events joins each beginning with its end.
func (s *Story) events() (all []event) {
	open := map[topic]int{} // by the kind and the code of the end
	for i := range s.Entries {
		e := &s.Entries[i]
		own := topic{kind: e.Kind, code: e.Code}
		if at, ends := open[own]; ends {
			delete(open, own)
			began := &all[at]
			began.end = e
			if e.LastedMS < briefMS && !began.Earlier && (began.Kind == Blocked || began.Kind == SourceDown) {
				began.topic = topic{kind: began.Kind, brief: true}
			}
			continue
		}
		if end, begins := endOf[e.Kind]; begins {
			open[topic{kind: end, code: e.Code}] = len(all)
		}
		switch {
		case e.trading():
			own = topic{kind: Traded}
		case e.Kind == Edited: // No edit stands for another one.
			own.code = e.Message
		}
		all = append(all, event{Entry: e, topic: own})
	}
	return all
}

// Lines returns a line for each entry if full is set, and otherwise folds them to fit a screen.
func (s *Story) Lines(full bool) []Line {
	lines := []Line{}
	if full {
		for _, e := range s.Entries {
			line := Line{Entry: e, Events: 1}
			if e.Earlier {
				line.after = " " + beganEarlier + "."
			}
			lines = append(lines, line)
		}
		return lines
	}
	events := s.events()
	folded := foldedTopics(events)
	groups := group(events, folded, 0)
	for _, periodMS := range tradePeriods {
		if len(groups) > screenLines {
			groups = group(events, folded, periodMS)
		}
	}
	for _, g := range groups {
		lines = append(lines, s.line(g))
	}
	return lines
}

// foldedTopics returns the topics, other than the trades, that get only one line.
func foldedTopics(events []event) map[topic]bool {
	counts := map[topic]int{}
	var topics []topic
	for _, e := range events {
		if counts[e.topic]++; counts[e.topic] == 1 && e.topic.kind != Traded {
			topics = append(topics, e.topic)
		}
	}
	traded := counts[topic{kind: Traded}]
	room := screenLines - traded
	if room < len(topics) { // The trades must be folded anyway, and then get half of the screen.
		room = screenLines / 2
	}
	slices.SortStableFunc(topics, func(a, b topic) int { return counts[b] - counts[a] })
	lines := len(events) - traded
	folded := map[topic]bool{}
	for _, brief := range []bool{true, false} {
		for _, t := range topics {
			if t.brief == brief && (brief || lines > room) {
				folded[t] = true
				lines -= counts[t] - 1
			}
		}
	}
	return folded
}

// group returns the events of each line. Trades that begin in the same periodMS share a line, unless that is 0.
func group(events []event, folded map[topic]bool, periodMS int64) (groups [][]event) {
	lineOf := map[topic]int{}
	holding := false
	for _, e := range events {
		at, joins := lineOf[e.topic]
		if e.topic.kind == Traded {
			continues := holding || e.Kind != Bought
			joins = joins && periodMS > 0 && (continues || groups[at][0].MS/periodMS == e.MS/periodMS)
		} else {
			joins = joins && folded[e.topic]
		}
		holding = e.Closed == nil && (holding || e.Kind == Bought)
		if joins {
			groups[at] = append(groups[at], e)
			continue
		}
		if e.Kind == Edited { // The results before and after an edit stay apart.
			delete(lineOf, topic{kind: Traded})
		}
		lineOf[e.topic] = len(groups)
		groups = append(groups, []event{e})
	}
	return groups
}

const beganEarlier = "It began before this period"

// line words a group of events.
func (s *Story) line(events []event) Line {
	first, last := events[0], events[len(events)-1]
	l := Line{Entry: *first.Entry, Events: len(events)}
	until := s.clock(cmp.Or(last.end, last.Entry).MS)
	longest := slices.MaxFunc(events, func(a, b event) int { return cmp.Compare(a.lastedMS(), b.lastedMS()) })
	switch {
	case len(events) == 1 && first.Earlier && first.end != nil:
		l.after = " " + beganEarlier + ", and ended at " + until + "."
	case len(events) == 1 && first.Earlier:
		l.after = " " + beganEarlier + "."
	case len(events) == 1 && first.end != nil:
		l.after = " It lasted " + span(first.lastedMS()) + "."
	case len(events) == 1:
	case first.topic.kind == Traded:
		var pnl fixed.Value
		var closed []Closed
		for _, e := range events {
			pnl += e.PnL
			if e.Closed != nil {
				closed = append(closed, *e.Closed)
			}
		}
		l.Entry = Entry{MS: first.MS, Tick: first.Tick, Kind: Traded, PnL: pnl}
		l.Message = "Until " + until + ": " + s.sum(closed, pnl)
	case longest.end == nil:
		l.before = fmt.Sprintf("%s times until %s. The first: ", explain.Count(len(events)), until)
	default:
		var lastedMS int64
		for _, e := range events {
			lastedMS += e.lastedMS()
		}
		l.Code, l.Message, l.Detail = longest.Code, longest.Message, longest.Detail
		l.before = fmt.Sprintf("%s times until %s, %s in all. The longest, %s at %s: ",
			explain.Count(len(events)), until, span(lastedMS), span(longest.lastedMS()), s.clock(longest.MS))
	}
	return l
}

// sum returns the end of a sentence on some trades, as in "3 closed, 1 won, -1.20 USD (3 timeout)".
func (s *Story) sum(closed []Closed, pnl fixed.Value) string {
	won := 0
	exits := map[string]int{}
	for _, trade := range closed {
		exits[trades.ExitLabel(trade.Reason)]++
		if trade.PnL > 0 {
			won++
		}
	}
	var reasons []string
	for _, exit := range slices.SortedFunc(maps.Keys(exits), func(a, b string) int {
		return cmp.Or(exits[b]-exits[a], strings.Compare(a, b))
	}) {
		reasons = append(reasons, explain.Count(exits[exit])+" "+exit)
	}
	text := fmt.Sprintf("%s closed, %s won, %s",
		explain.Count(len(closed)), explain.Count(won), s.units().PnL(pnl.String()))
	return explain.WithDetail(text, strings.Join(reasons, ", ")) + "."
}
