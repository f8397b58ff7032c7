package trades

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// Time formats a row's time as RFC 3339 in UTC. An unknown time is "".
func Time(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}

// WriteCSV writes the rows to out as RFC 4180 CSV, with exact decimals. Each part of a trade has a
// line of its own. The title and the warnings go to warn.
func (l *List) WriteCSV(out, warn io.Writer) error { return Merge([]*List{l}).WriteCSV(out, warn) }

// WriteCSV is [List.WriteCSV] for all agents.
func (p *Portfolio) WriteCSV(out, warn io.Writer) error {
	if _, err := io.WriteString(warn, p.heading()); err != nil {
		return err
	}
	out = terminal.Exact(out)
	_, onTerminal := out.(*terminal.Writer) // it would escape a carriage return
	w := csv.NewWriter(out)
	w.UseCRLF = !onTerminal
	records := [][]string{{
		"status", "entry_time", "exit_time", "base", "quote", "bought", "sold", "entry_price", "exit_price", "cost",
		"proceeds", "fees", "base_fees", "gas", "pnl", "burned", "exit_reason", "buy_orders", "sell_orders", "agent",
		"mode", "note", "entry_tick", "entry_why", "exit_why", "joined", "left", "written_off",
	}}
	for l, t := range p.Rows() {
		for sale := range t.Sales() {
			records = append(records, l.record(&sale))
		}
	}
	return w.WriteAll(records)
}

// record returns a line of the CSV.
func (l *List) record(t *Trade) []string {
	proceeds := t.Proceeds.String()
	if t.Status == WrittenOff && t.Sold == 0 { // they are unknown
		proceeds = ""
	}
	return []string{
		Cell(string(t.Status)), Time(t.EntryMS), Time(t.ExitMS), Cell(l.Base), Cell(l.Quote), t.Qty.String(),
		t.Sold.String(), Price(t.Entry), Price(t.Exit), t.Cost.String(), proceeds, t.Fees.String(),
		t.BaseFees.String(), t.Gas.String(), t.Net.String(), t.Burned.String(), Cell(t.Reason), Cell(t.BuyOrders),
		Cell(t.SellOrders), Cell(l.Name), Cell(l.Mode), Cell(t.Note), tick(t.EntryTick), Cell(t.EntryWhy),
		Cell(t.ExitWhy), t.Joined.String(), t.Left.String(), t.WrittenOff.String(),
	}
}

// tick returns a tick's number, or "" for a row that has none.
func tick(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}

// quoted returns a strategy's text for a table. The quotes keep it apart from the daemon's words.
func quoted(why string) string {
	const longest = 60
	if why == "" {
		return ""
	}
	if runes := []rune(why); len(runes) > longest {
		why = string(runes[:longest-1]) + "…"
	}
	return " " + strconv.Quote(why)
}

// Price returns a row's price as an exact decimal, or "" if no fill gave it one.
func Price(v fixed.Value) string {
	if v == 0 {
		return ""
	}
	return v.String()
}

// Cell returns text that a spreadsheet won't take for a formula: see OWASP's "CSV Injection". Many
// split a line at semicolons too, so each such part is checked.
func Cell(text string) string {
	parts := strings.Split(line(text), ";")
	for i, part := range parts {
		if strings.IndexAny(strings.TrimLeft(part, ` "`), "=+-@") == 0 {
			parts[i] = "'" + part
		}
	}
	return strings.Join(parts, ";")
}

// line escapes all that would let text leave its cell of a table.
func line(text string) string { return strings.ReplaceAll(terminal.Line(text), "\t", `\t`) }

func (l *List) heading() string {
	text := line(l.Title())
	if period := DescribePeriod(l.Period); period != "" {
		text += ", " + period
	}
	text += "\n"
	for _, warning := range l.Warnings {
		text += "warning: " + line(warning) + "\n"
	}
	return text
}

// Decimal formats v with at least two decimals, and enough for five digits of a typical value.
func Decimal(v, typical float64) string {
	decimals := 2
	for ; typical > 0 && typical < 100 && decimals < 9; typical *= 10 {
		decimals++
	}
	whole, fraction, _ := strings.Cut(strconv.FormatFloat(v, 'f', decimals, 64), ".")
	for i := len(whole) - 3; i > 0 && whole[i-1] != '-'; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	return whole + "." + fraction
}

// money returns the format of the list's sums of money. All get the same decimals: cents, or more if
// even the largest trade is below 10, as in a market that is quoted in BTC.
func (l *List) money() func(fixed.Value) string {
	float := func(v fixed.Value) float64 { return float64(v) / float64(fixed.One) }
	var largest fixed.Value
	for i := range l.Rows {
		t := &l.Rows[i]
		largest = max(largest, t.Cost, t.Net, -t.Net)
	}
	return func(v fixed.Value) string { return Decimal(float(v), 10*float(largest)) }
}

// ExitLabel returns a Trade's Reason for display, with internal terms such as kernel reworded. CSV
// and JSON keep the original.
func ExitLabel(exit string) string {
	switch exit {
	case explain.Reason(reason.FailureEcho):
		return "precaution after a fault"
	case explain.Reason(reason.Kernel):
		return "trading rules"
	case explain.Reason(reason.KernelFault):
		return "safety rule broken"
	}
	return exit
}

// Table returns the rows for people, with rounded amounts. The first one names the columns.
func (l *List) Table() [][]string { return l.table(slices.Repeat([]*List{l}, len(l.Rows))) }

// table is Table for rows that may be of several markets. of has the list that each row is from.
func (l *List) table(of []*List) [][]string {
	amount := orDash(rounded)
	money := orDash(l.money())
	clock := func(ms int64) string {
		if ms == 0 {
			return "-"
		}
		return time.UnixMilli(ms).UTC().Format(time.DateTime)
	}
	table := [][]string{{
		"status", "entry (UTC)", "exit (UTC)", "quantity", "bought at", "sold at", "fees", "PnL", "exit reason",
		"entry reason",
	}}
	for i := range l.Rows {
		t := &l.Rows[i]
		entry := "-"
		if t.EntryTick > 0 {
			entry = "signal at tick " + tick(t.EntryTick) + quoted(t.EntryWhy)
		}
		why := ExitLabel(t.Reason) + quoted(t.ExitWhy)
		if note := of[i].noteOn(t); note != "" {
			why = strings.TrimSpace(why + " (" + note + ")")
		}
		pnl := cmp.Or(t.unrealized, money(t.Net))
		if t.unrealized != "" && t.Net != 0 {
			pnl += ", and " + money(t.Net) + " realized"
		}
		table = append(table, []string{
			line(string(t.Status)), clock(t.EntryMS), clock(t.ExitMS), amount(t.Qty), amount(t.Entry), amount(t.Exit),
			money(t.AllFees()), pnl, cmp.Or(line(why), "-"), line(entry),
		})
	}
	return table
}

// noteOn returns a row's note, with the remainders that a closed trade took over and left. The books
// value a remainder at 0, so the row's prices and fees alone would not explain its PnL.
func (l *List) noteOn(t *Trade) string {
	note := t.Note
	add := func(qty fixed.Value, where string) {
		worth, _ := qty.Mul(cmp.Or(t.Exit, t.Entry), fixed.Floor) // 0 after an overflow
		if t.Status == Closed && worth > 0 {
			money := explain.Units{Quote: l.Quote}.Money(worth.String())
			note = with(note, "; ", money+" of "+cmp.Or(l.Base, "coins")+" "+where)
		}
	}
	add(t.Joined, "was left over from the previous trade")
	add(t.Left, "was too little to sell, and joins the next trade")
	return note
}

func rounded(v fixed.Value) string { return explain.Amount(v.String()) }

// orDash returns a format that shows 0 as a dash.
func orDash(format func(fixed.Value) string) func(fixed.Value) string {
	return func(v fixed.Value) string {
		if v == 0 {
			return "-"
		}
		return format(v)
	}
}

// Print writes the list for a terminal.
func (l *List) Print(out io.Writer) error {
	if len(l.Rows) == 0 {
		none := "no trades yet\n"
		if l.Period != (records.Period{}) {
			none = "no trades in this period\n"
		}
		_, err := io.WriteString(out, l.heading()+none)
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, l.heading())
	for _, row := range l.Table() {
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	fmt.Fprintf(w, "\n%s\n", l.sums(l.money()))
	return w.Flush()
}

// sums returns the list's totals in one line.
func (l *List) sums(money func(fixed.Value) string) string {
	w := &strings.Builder{}
	in := func(amount, currency string) string { return strings.TrimSpace(amount + " " + line(currency)) }
	fmt.Fprintf(w, "realized PnL %s; fees paid %s", in(money(l.RealizedPnL), l.Quote), in(money(l.Fees), l.Quote))
	if l.Gas != 0 {
		fmt.Fprintf(w, "; gas paid %s", in(money(l.Gas), l.Quote))
	}
	if l.Burned != 0 {
		fmt.Fprintf(w, "; %s burned", in(money(l.Burned), l.Quote))
	}
	if l.Held != 0 {
		fmt.Fprintf(w, "; %s still held", in(rounded(l.Held), l.Base))
	}
	if pnl, found := l.rehearsalPnL(); found {
		fmt.Fprintf(w, "; PnL of rehearsals %s, which these sums leave out", in(money(pnl), l.Quote))
	}
	return w.String()
}
