package backtest

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/report/picture"
)

// reportPage has placeholders like {{name}}, which this file fills in. html/template was avoided
// when the binary had a size limit: linking it keeps every exported method of every type, which
// made the daemon a fifth larger.
//
//go:embed report.html
var reportPage string

// Report writes a run as one HTML page that needs no network and no other file. p is what Run was
// given as Watch. Equal runs give equal pages.
func Report(w io.Writer, name string, s *Summary, p *picture.Picture) error {
	if p.Empty() {
		return fmt.Errorf("report of %s: expected a picture that watched a run, found an empty one", name)
	}
	drawn, err := json.Marshal(p) // escapes what could end a script
	if err != nil {
		return err
	}
	cards, err := s.cards()
	if err != nil {
		return err
	}
	trades, err := s.tradeTable()
	if err != nil {
		return err
	}
	_, err = strings.NewReplacer(
		"{{name}}", html.EscapeString(name),
		"{{period}}", fmt.Sprintf("%d %s, %s to %s, a tick every %v", s.Data.Rows, s.Data.Kind, moment(s.Data.FirstMS), moment(s.Data.LastMS),
			time.Duration(s.Data.TickMS)*time.Millisecond),
		"{{ended}}", s.endedEarly(),
		"{{cards}}", cards,
		"{{facts}}", s.facts(),
		"{{count}}", strconv.Itoa(len(s.Trades)),
		"{{trades}}", trades,
		"{{notes}}", s.noteList(),
		"{{exits}}", s.exitTable(),
		"{{origin}}", s.origin(),
		"{{style}}", picture.Style,
		"{{charts}}", picture.Charts,
		"{{script}}", picture.Script,
		"{{picture}}", string(drawn),
	).WriteString(w, reportPage)
	return err
}

// cards returns the figures at the top of the page.
func (s *Summary) cards() (string, error) {
	var m checked
	trades := fmt.Sprintf("%d won", s.Won)
	if s.OpenQty > 0 {
		trades += fmt.Sprintf(", %s still open", s.OpenQty)
	}
	if s.RejectedOrders > 0 {
		trades += fmt.Sprintf(", %d orders refused", s.RejectedOrders)
	}
	var b strings.Builder
	card := func(name, class, figure, small string) {
		fmt.Fprintf(&b, "<div><dt>%s</dt><dd class=\"%s\">%s<small>%s</small></dd></div>\n", name, class, figure, small)
	}
	card("Net", direction(s.PnL.Net), signed(s.PnL.Net), fmt.Sprintf("equity %s to %s", s.EquityStart, s.EquityEnd))
	card("Buy and hold", direction(s.Hold.Net), signed(s.Hold.Net), fmt.Sprintf("%s, from %s to %s", s.Hold.Qty, s.Hold.Entry, s.Hold.Exit))
	card("Gross", "", signed(s.PnL.Gross), "at the prices of the decisions, before all costs")
	card("Costs", "", s.PnL.total(&m).String(), fmt.Sprintf("fees %s<br>slippage %s<br>gas %s", s.PnL.Fees, s.PnL.Slippage, s.PnL.Gas))
	card("Round trips", "", strconv.Itoa(len(s.Trades)), trades)
	card("Max drawdown", "", percent(s.MaxDrawdownBps), s.MaxDrawdown.String()+" at most")
	return b.String(), m.err
}

func (s *Summary) facts() string {
	quarantines := "none"
	for i, q := range s.Quarantines {
		one := fmt.Sprintf("%d %s (%d ticks)", q.Incidents, html.EscapeString(string(q.Reason)), q.Ticks)
		if i == 0 {
			quarantines = one
		} else {
			quarantines += ", " + one
		}
	}
	return definition("Ticks", fmt.Sprintf("%d, %s with fresh prices", s.Ticks, share(s.FreshTicks, s.Ticks))) +
		definition("Exposure", percent(s.ExposureBps)+" of the ticks") + definition("Quarantines", quarantines) + s.moreFacts()
}

// moreFacts returns what only some runs have.
func (s *Summary) moreFacts() (more string) {
	if s.Releases > 0 {
		more += definition("Ended by a person", fmt.Sprintf("%d quarantines", s.Releases))
	}
	if a := s.Strategy; a != nil {
		text := fmt.Sprintf("asked %d times, %d answers missing", a.Requests, a.Missing)
		if a.Missing > 0 {
			text += ", the first one because " + html.EscapeString(a.Why)
		}
		more += definition("Strategy", text)
	}
	if s.Burned > 0 {
		more += definition("Burned", s.Burned.String())
	}
	return more
}

// endedEarly returns a line for a run that ended before its recording.
func (s *Summary) endedEarly() string {
	if s.Ended == "" {
		return ""
	}
	return `<p class="ended"><b>Ended early.</b> ` + html.EscapeString(s.Ended) + "</p>"
}

// origin returns where the figures come from.
func (s *Summary) origin() string {
	recording := definition("Recording", code(s.Data.Digest))
	if s.Ledger == nil {
		return recording
	}
	return recording + definition(fmt.Sprintf("Ledger: %d records", s.Ledger.Records), code(s.Ledger.Origin)) +
		definition("Head", code(s.Ledger.Head))
}

// exitTable returns the trades by exit reason.
func (s *Summary) exitTable() string {
	if len(s.Exits) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("<table class=\"exits\">\n<thead><tr><th class=\"l\">sold by</th><th>trips</th><th>won</th><th>net</th></tr></thead>\n<tbody>\n")
	for _, e := range s.Exits {
		fmt.Fprintf(&b, "<tr><td class=\"l\">%s</td><td>%d</td><td>%d</td><td class=\"%s\">%s</td></tr>\n", html.EscapeString(e.Reason), e.Trades,
			e.Won, direction(e.Net), signed(e.Net))
	}
	b.WriteString("</tbody></table>")
	return b.String()
}

// tradeColumns are the columns of the table of trades. Columns with text are aligned to the left.
var tradeColumns = []struct {
	name string
	left bool
}{
	{"#", false}, {"sold by", true}, {"net", false}, {"entry", true}, {"exit", true}, {"ticks", false}, {"qty", false}, {"bought at", false},
	{"sold at", false}, {"gross", false}, {"costs", false}, {"burned", false},
}

func (s *Summary) tradeTable() (string, error) {
	if len(s.Trades) == 0 {
		return "<p>No position was opened and closed.</p>", nil
	}
	var m checked
	var b strings.Builder
	cell := func(tag, class, text string) {
		if class != "" {
			class = ` class="` + class + `"`
		}
		b.WriteString("<" + tag + class + ">" + text + "</" + tag + ">")
	}
	left := func(i int) string {
		if tradeColumns[i].left {
			return "l"
		}
		return ""
	}
	columns := tradeColumns
	if s.Burned == 0 {
		columns = columns[:len(columns)-1] // the last one is for burns
	}
	b.WriteString("<div class=\"scroll\" tabindex=\"0\"><table>\n<thead><tr>")
	for i, c := range columns {
		cell("th", left(i), c.name)
	}
	b.WriteString("</tr></thead>\n<tbody>\n")
	for n, t := range s.Trades {
		reason, burned := html.EscapeString(t.Reason), "" // nothing rather than 0
		if t.Forced {
			reason += `<span class="tag">forced</span>`
		}
		if t.Burned != 0 {
			burned = t.Burned.String()
		}
		b.WriteString("<tr>")
		for i, text := range []string{
			strconv.Itoa(n + 1), reason, signed(t.Net), time.UnixMilli(t.EntryMS).UTC().Format("2006-01-02 15:04:05"),
			exitClock(t.EntryMS, t.ExitMS), fmt.Sprintf("%d&thinsp;&ndash;&thinsp;%d", t.EntryTick, t.ExitTick), t.Qty.String(), t.Entry.String(),
			t.Exit.String(), signed(t.Gross), t.total(&m).String(), burned,
		}[:len(columns)] {
			class := left(i)
			if tradeColumns[i].name == "net" {
				class = direction(t.Net)
			}
			cell("td", class, text)
		}
		b.WriteString("</tr>\n")
	}
	b.WriteString("</tbody></table></div>")
	return b.String(), m.err
}

// exitClock returns the exit's time, with its day if that differs from the entry's.
func exitClock(entry, exit int64) string {
	const day = 86_400_000
	layout := "15:04:05"
	if exit/day != entry/day {
		layout = "01-02 " + layout
	}
	return time.UnixMilli(exit).UTC().Format(layout)
}

func (s *Summary) noteList() string {
	var b strings.Builder
	for _, n := range s.Notes {
		b.WriteString("<li>" + html.EscapeString(n) + "</li>")
	}
	return b.String()
}

func definition(name, text string) string {
	return "<div><dt>" + name + "</dt><dd>" + text + "</dd></div>\n"
}

func code(text string) string { return "<code>" + html.EscapeString(text) + "</code>" }

// direction returns the CSS class of a gain or a loss.
func direction(v fixed.Value) string {
	switch {
	case v > 0:
		return "up"
	case v < 0:
		return "down"
	}
	return ""
}

func signed(v fixed.Value) string {
	if v > 0 {
		return "+" + v.String()
	}
	return v.String()
}
