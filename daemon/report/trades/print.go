package trades

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// Time formats a row's time as RFC 3339 in UTC. An unknown time is "".
func Time(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}

// WriteCSV writes the rows to out as RFC 4180 CSV, with exact decimals. The title and the warnings
// go to warn.
func (l *List) WriteCSV(out, warn io.Writer) error {
	if _, err := io.WriteString(warn, l.heading()); err != nil {
		return err
	}
	out = terminal.Exact(out)
	_, onTerminal := out.(*terminal.Writer) // it would escape a carriage return
	w := csv.NewWriter(out)
	w.UseCRLF = !onTerminal
	records := [][]string{{
		"status", "entry_time", "exit_time", "base", "quote", "bought", "sold", "entry_price", "exit_price", "cost", "proceeds", "fees",
		"base_fees", "gas", "pnl", "burned", "exit_reason", "buy_orders", "sell_orders", "agent", "mode", "note",
	}}
	for i := range l.Rows {
		t := &l.Rows[i]
		records = append(records, []string{
			cell(string(t.Status)), Time(t.EntryMS), Time(t.ExitMS), cell(l.Base), cell(l.Quote), t.Qty.String(), t.Sold.String(),
			Price(t.Entry), Price(t.Exit), t.Cost.String(), t.Proceeds.String(), t.Fees.String(), t.BaseFees.String(), t.Gas.String(),
			t.Net.String(), t.Burned.String(), cell(t.Reason), cell(t.BuyOrders), cell(t.SellOrders), cell(l.Name), cell(l.Mode), cell(t.Note),
		})
	}
	return w.WriteAll(records)
}

// Price returns a row's price as an exact decimal, or "" if no fill gave it one.
func Price(v fixed.Value) string {
	if v == 0 {
		return ""
	}
	return v.String()
}

// cell returns text that a spreadsheet won't take for a formula: see OWASP's "CSV Injection". Many
// split a line at semicolons too, so each such part is checked.
func cell(text string) string {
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
	text := line(l.Title()) + "\n"
	for _, warning := range l.Warnings {
		text += "warning: " + line(warning) + "\n"
	}
	return text
}

// Table returns the rows for people, with rounded amounts. The first one names the columns.
func (l *List) Table() [][]string {
	amount := func(v fixed.Value) string {
		if v == 0 {
			return "-"
		}
		return explain.Amount(v.String())
	}
	clock := func(ms int64) string {
		if ms == 0 {
			return "-"
		}
		return time.UnixMilli(ms).UTC().Format(time.DateTime)
	}
	table := [][]string{{"status", "entry (UTC)", "exit (UTC)", "quantity", "bought at", "sold at", "fees", "PnL", "exit reason"}}
	for i := range l.Rows {
		t := &l.Rows[i]
		why := t.Reason
		if t.Note != "" {
			why = strings.TrimSpace(why + " (" + t.Note + ")")
		}
		table = append(table, []string{
			line(string(t.Status)), clock(t.EntryMS), clock(t.ExitMS), amount(t.Qty), amount(t.Entry), amount(t.Exit), amount(t.Fees),
			amount(t.Net), cmp.Or(line(why), "-"),
		})
	}
	return table
}

// Print writes the list for a terminal.
func (l *List) Print(out io.Writer) error {
	if len(l.Rows) == 0 {
		_, err := io.WriteString(out, l.heading()+"no trades yet\n")
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, l.heading())
	for _, row := range l.Table() {
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	in := func(v fixed.Value, currency string) string {
		return strings.TrimSpace(explain.Amount(v.String()) + " " + line(currency))
	}
	fmt.Fprintf(w, "\nrealized PnL %s, after fees of %s", in(l.RealizedPnL, l.Quote), in(l.Fees, l.Quote))
	if l.Gas != 0 {
		fmt.Fprintf(w, " and gas of %s", in(l.Gas, l.Quote))
	}
	if l.Burned != 0 {
		fmt.Fprintf(w, "; %s burned", in(l.Burned, l.Quote))
	}
	if l.Held != 0 {
		fmt.Fprintf(w, "; %s still held", in(l.Held, l.Base))
	}
	fmt.Fprintln(w)
	return w.Flush()
}
