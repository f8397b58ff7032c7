package backtest

import (
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// ShownRows is how many of the best candidates a table shows. WriteCSV and JSON have all.
const ShownRows = 10

// shown returns the indexes of Tried that a table shows: the best, and every walk-forward choice.
func (f *SearchResult) shown() (rows []int) {
	for i := range min(ShownRows, len(f.Tried)) {
		rows = append(rows, i)
	}
	for i := range f.Chosen {
		rows = append(rows, f.Chosen[i].Row-1)
	}
	slices.Sort(rows)
	return slices.Compact(rows)
}

// choiceMark says for which folds the candidate Tried[i] was chosen. It is empty if there is none.
func (f *SearchResult) choiceMark(i int) string {
	var folds []string
	for fold := range f.Chosen {
		if f.Chosen[fold].Row == i+1 {
			folds = append(folds, strconv.Itoa(fold+1))
		}
	}
	switch {
	case folds == nil:
		return ""
	case len(f.Chosen) == 1:
		return "chosen"
	case len(folds) == 1:
		return "chosen for fold " + folds[0]
	}
	return "chosen for folds " + strings.Join(folds, ", ")
}

// advice follows the headline.
func (f *SearchResult) advice() string {
	if len(f.Tried) == 1 {
		return "There was only one combination to choose from."
	}
	return fmt.Sprintf("Expect that, not the top of the table: of %s, some are lucky.",
		counted(len(f.Tried), "combination"))
}

// Print writes a human-readable table.
func (f *SearchResult) Print(w io.Writer) error {
	var b strings.Builder
	b.WriteString(f.headline() + "\n" + f.advice() + "\n")
	for _, warning := range f.Warnings {
		fmt.Fprintln(&b, "WARNING", warning)
	}
	b.WriteString("\n")
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
	cells := func(all ...string) {
		for _, text := range all {
			fmt.Fprint(t, inLine(text), "\t")
		}
	}
	// The ranking metric is the first result column, and the only metric shown for the in-sample
	// part.
	others := slices.DeleteFunc([]Rank{"net", "return", "sharpe", "drawdown"}, func(k Rank) bool { return k == f.Rank })
	header := slices.Concat([]string{""}, f.Keys, []string{"OUT OF SAMPLE " + string(f.Rank)})
	for _, k := range others {
		header = append(header, string(k))
	}
	cells(append(header, "holding one buy", "trades", "won", "in sample "+string(f.Rank))...)
	fmt.Fprintln(t)
	shown := f.shown()
	for _, i := range shown {
		c := &f.Tried[i]
		out := &c.OutOfSample
		row := slices.Concat([]string{strconv.Itoa(i + 1)}, c.Values, []string{f.Rank.text(out) + endedMark(out)})
		for _, k := range others {
			row = append(row, k.text(out))
		}
		cells(append(row, out.holding(), strconv.Itoa(out.Trades),
			strconv.Itoa(out.Won), f.Rank.text(&c.InSample)+endedMark(&c.InSample))...)
		if mark := f.choiceMark(i); mark != "" {
			fmt.Fprint(t, "  <- ", mark)
		}
		if codes := joinCodes(c.InSample.Warning, out.Warning); codes != "" {
			fmt.Fprint(t, "  warning: ", codes)
		}
		fmt.Fprintln(t)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	if more := len(f.Tried) - len(shown); more > 0 {
		fmt.Fprintf(&b, "and %s more; use --csv or --json for all results\n", explain.Count(more))
	}
	if slices.ContainsFunc(f.Tried, func(t Tried) bool { return t.OutOfSample.Ended+t.InSample.Ended > 0 }) {
		b.WriteString("* a limit ended a run early; after the drawdown limit, --release-after continues\n")
	}
	f.printProbeWarnings(&b)
	fmt.Fprintf(&b, "\nin sample      %s\n", f.describePeriod(f.InSample))
	for _, c := range f.Chosen {
		fmt.Fprintf(&b, "out of sample  %s: the best so far (%s) made %s\n",
			f.describePeriod(c.Period), describe(f.Keys, c.Values), f.gain(c.Net))
	}
	all := &f.WalkForward
	if all.parts() != nil {
		fmt.Fprintln(t, "\nwalk-forward\tnet\treturn\tsharpe\tdrawdown\ttrades\twon\t")
		for _, m := range append(slices.Clone(all.Markets), MarketResult{"total", *all}) {
			cells(m.Name, signed(m.Net)+endedMark(&m.Result), change(&m.Return), plain(m.Sharpe),
				percent(m.MaxDrawdownBps), strconv.Itoa(m.Trades), strconv.Itoa(m.Won))
			fmt.Fprintln(t)
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	if len(all.Rules) > 0 {
		b.WriteString("\nwhat the rules did out of sample\n")
		t = tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		printRules(t, "walk-forward", all.Rules)
		printRules(t, "row 1", f.Tried[0].OutOfSample.Rules)
		if err := t.Flush(); err != nil {
			return err
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// printProbeWarnings names the rows whose probes gave a warning, and quotes the best row's.
func (f *SearchResult) printProbeWarnings(b *strings.Builder) {
	var rows []string
	for _, i := range f.shown() {
		warning := f.Tried[i].ProbeWarning
		if warning == "" {
			continue
		}
		if rows == nil {
			fmt.Fprintf(b, "the probes of row %d warn: %s\n", i+1, warning)
		}
		rows = append(rows, strconv.Itoa(i+1))
	}
	if len(rows) > 1 {
		fmt.Fprintf(b, "rows with a warning from their probes: %s; --csv and --json have each warning\n",
			strings.Join(rows, ", "))
	}
}

// headline returns the walk-forward result in two sentences.
func (f *SearchResult) headline() string {
	all := &f.WalkForward
	money := func(v fixed.Value) string { return strings.TrimPrefix(f.gain(v), "+") }
	result := fmt.Sprintf("the walk-forward choice %s (return %s, Sharpe %s, drawdown %s), after %s in fees",
		outcome(all.Net, money), change(&all.Return), plain(all.Sharpe), percent(all.MaxDrawdownBps), money(all.Fees))
	if all.Ended == 0 {
		return explain.Sentences(result)
	}
	return explain.Sentences(result,
		fmt.Sprintf("a limit ended %d of its %d runs", all.Ended, len(all.Markets)*len(f.Chosen)))
}

// parts returns the markets that a table shows besides their total. A single one would repeat it.
func (r *Result) parts() []MarketResult {
	if len(r.Markets) == 1 {
		return nil
	}
	return r.Markets
}

// holding formats the buy-and-hold PnL.
func (r *Result) holding() string {
	return sign(r.BuyAndHold) + trades.Decimal(r.BuyAndHold, math.Abs(r.BuyAndHold))
}

func endedMark(r *Result) string {
	if r.Ended > 0 {
		return "*"
	}
	return ""
}

// field returns a figure for CSV, which is empty if it is undefined.
func field(f *float64) string {
	if f == nil {
		return ""
	}
	return strconv.FormatFloat(*f, 'f', -1, 64)
}

// textCells returns a user's values as cells that a spreadsheet won't take for formulas. A negative
// number stays a number.
func textCells(values []string) []string {
	cells := slices.Clone(values)
	for i, value := range values {
		if _, err := strconv.ParseFloat(value, 64); err != nil {
			cells[i] = trades.Cell(value)
		}
	}
	return cells
}

// WriteCSV writes all candidates in the order of Tried.
func (f *SearchResult) WriteCSV(w io.Writer) error {
	c := csv.NewWriter(w)
	header := textCells(f.Keys)
	for _, part := range []string{"out_of_sample_", "in_sample_"} {
		for _, name := range []string{
			"net", "hold", "trades", "won", "max_drawdown_bps", "ended", "return", "sharpe", "sortino", "calmar",
		} {
			header = append(header, part+name)
		}
		for _, m := range f.WalkForward.parts() {
			header = append(header, part+"net_"+m.Name)
		}
	}
	header = append(header, "warning")
	rules := f.ruleNames()
	for _, name := range rules {
		header = append(header, "out_of_sample_blocked_buys_"+name, "out_of_sample_sales_"+name,
			"in_sample_blocked_buys_"+name, "in_sample_sales_"+name)
	}
	_ = c.Write(append(header, "probed", "probe_warning")) // Flush keeps the error
	for _, t := range f.Tried {
		row := textCells(t.Values)
		for _, r := range []*Result{&t.OutOfSample, &t.InSample} {
			row = append(row, r.Net.String(), field(&r.BuyAndHold), strconv.Itoa(r.Trades), strconv.Itoa(r.Won),
				strconv.FormatInt(r.MaxDrawdownBps, 10), strconv.Itoa(r.Ended), field(&r.Return), field(r.Sharpe),
				field(r.Sortino), field(r.Calmar))
			for i := range r.parts() {
				row = append(row, r.Markets[i].Net.String())
			}
		}
		row = append(row, joinCodes(t.InSample.Warning, t.OutOfSample.Warning))
		for _, name := range rules {
			row = slices.Concat(row, t.OutOfSample.ruleFields(name), t.InSample.ruleFields(name))
		}
		probed := ""
		if t.Probed != nil {
			probed = strconv.FormatBool(*t.Probed)
		}
		_ = c.Write(append(row, probed, trades.Cell(t.ProbeWarning)))
	}
	c.Flush()
	return c.Error()
}

// String returns both ends in UTC as --from and --to read them, with seconds only if they have any.
func (p Period) String() string {
	exact := func(ms int64) string {
		return strings.TrimSuffix(time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05.999"), ":00")
	}
	return exact(p.FromMS) + " to " + exact(p.ToMS)
}

// describePeriod returns the --from and --to that select exactly the rows of a part of the search.
func (f *SearchResult) describePeriod(p Period) string {
	if f.endsAtRow {
		p.ToMS++ // --to stops before its time
	}
	return p.String()
}

// describe returns a candidate's settings on one line.
func describe(keys, values []string) string {
	all := make([]string, len(keys))
	for i, key := range keys {
		all[i] = key + "=" + inLine(values[i])
	}
	return strings.Join(all, " ")
}

// inLine escapes all that would let a value leave its line or its cell.
func inLine(text string) string { return strings.ReplaceAll(terminal.Line(text), "\t", `\t`) }

// gain formats a net result for a sentence, with its currency if that is known.
func (f *SearchResult) gain(v fixed.Value) string {
	if f.units.Quote == "" {
		return signed(v)
	}
	return f.units.PnL(v.String())
}

// signed formats a net result in cents, or with three digits if it is below 1.
func signed(v fixed.Value) string {
	net := float(v)
	return sign(net) + trades.Decimal(net, 100*math.Abs(net))
}
