package backtest

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Print lists this many of the latest trades and years. The report and the JSON have all.
const (
	printedTrades = 5
	printedYears  = 2
)

// Print writes the result of [Run] or [FromLedger] for a terminal, so that it fits on a screen. It begins
// with the headline. Several markets get a row each, in place of the latest trades and months.
func (s *Summary) Print(w io.Writer) error {
	var b strings.Builder
	if s.Agent != "" {
		b.WriteString(terminal.Line(s.Agent) + "\n")
	}
	s.printComparisons(&b)
	b.WriteString(s.headline() + "\n\n")
	for _, part := range []struct {
		write func(io.Writer)
		flags uint
	}{
		{s.printMarkets, tabwriter.AlignRight},
		{s.printFigures, 0},
		{s.printTrades, tabwriter.AlignRight},
		{s.printMonths, tabwriter.AlignRight},
		{s.printRun, 0},
	} {
		before := b.Len()
		t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', part.flags)
		part.write(t)
		if err := t.Flush(); err != nil {
			return err
		}
		if b.Len() > before {
			b.WriteByte('\n')
		}
	}
	_, err := io.WriteString(w, strings.TrimSuffix(b.String(), "\n"))
	return err
}

func (s *Summary) printTrades(w io.Writer) {
	if len(s.Trades) == 0 || len(s.Markets) > 1 {
		return
	}
	from := max(0, len(s.Trades)-printedTrades)
	fmt.Fprintln(w, "trade\tentry (UTC)\texit (UTC)\tbought at\tsold at\tnet\treturn\t  exit reason")
	for i, t := range s.Trades[from:] {
		t.Reason = trades.ExitLabel(t.Reason)
		if t.Warning != "" {
			t.Reason += " (warning: " + t.Warning + ")"
		}
		label := strings.TrimSpace(fmt.Sprint(t.Agent, " ", from+i+1))
		own := s.runOf(&t)
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t  %s\n", label, s.clock(t.EntryMS), s.clock(t.ExitMS),
			own.price(t.Entry), own.price(t.Exit), s.gain(t.Net), change(t.Return), t.Reason)
	}
	if from > 0 && s.Agent != "" {
		fmt.Fprintf(w, "  taud trades lists all %s trades\n", explain.Count(len(s.Trades)))
	} else if from > 0 {
		fmt.Fprintf(w, "  to see all %s trades, add --html FILE or --json\n", explain.Count(len(s.Trades)))
	}
}

func (s *Summary) printMonths(w io.Writer) {
	if len(s.Statistics.Months) < 2 || len(s.Markets) > 1 {
		return
	}
	fmt.Fprintln(w, "%\tJan\tFeb\tMar\tApr\tMay\tJun\tJul\tAug\tSep\tOct\tNov\tDec\tyear\t")
	years := s.years()
	for _, y := range years[max(0, len(years)-printedYears):] {
		fmt.Fprint(w, y.Name, "\t")
		for _, m := range append(y.Months[:], &y.PeriodReturn) {
			if m != nil {
				fmt.Fprint(w, strings.TrimSuffix(change(m.Return), " %"))
			}
			fmt.Fprint(w, "\t")
		}
		fmt.Fprintln(w)
	}
}

// rows returns a function that writes a named row.
func rows(w io.Writer) func(name, format string, args ...any) {
	return func(name, format string, args ...any) { fmt.Fprintf(w, name+"\t"+format+"\n", args...) }
}

func (s *Summary) printRun(w io.Writer) {
	row := rows(w)
	for i, line := range s.describeTested() {
		row(first(i, "tested"), "%s", terminal.Line(line))
	}
	data := s.describeMarkets()
	if s.Markets == nil {
		data = []string{s.describeData()}
	}
	for i, n := range data {
		row(first(i, "data"), "%s", n)
	}
	if notes := s.dataNotes(); len(notes) > 0 {
		row("", "%s", strings.Join(notes, "; "))
	}
	if s.FreshTicks < s.Ticks || s.QuarantinedTicks > 0 {
		row("time", "%s with fresh prices, %s in quarantine",
			share(s.FreshTicks, s.Ticks), share(s.QuarantinedTicks, s.Ticks))
	}
	for i, q := range s.Quarantines {
		row(first(i, "quarantines"), "%d, because %s (%s); that was %s of the run",
			q.Incidents, explain.Meaning(q.Reason), v1alpha1.FaultReason(string(q.Reason)), share(q.Ticks, s.Ticks))
		if q.Setting != "" {
			row("", "%s", q.Setting)
		}
	}
	if s.Releases > 0 {
		row("", "%d released manually", s.Releases)
	}
	if a := s.Strategy; a != nil && a.Missing > 0 {
		row("strategy", "%s requests, %s without a response", explain.Count(a.Requests), explain.Count(a.Missing))
		row("", "the first one because %s", a.Why)
	}
	if s.Ledger != nil {
		row("ledger", "%d records, %s", s.Ledger.Records, s.Ledger.Origin)
		row("head", "%s is the hash of the last record", s.Ledger.Head)
	}
	for _, n := range s.Notes {
		row("note", "%s", n)
	}
}

func (s *Summary) printFigures(w io.Writer) {
	row := rows(w)
	if s.Ended != "" {
		row("ended early", "%s; use --release-after to continue", s.Ended)
	}
	row("period", "%s", s.describePeriod())
	row("trades", "%s closed, %s won", explain.Count(len(s.Trades)), explain.Count(s.Won))
	for i, e := range s.Exits {
		row(first(i, "  exits"), "%s: %s closed, %s won, net %s",
			trades.ExitLabel(e.Reason), explain.Count(e.Trades), explain.Count(e.Won), s.gain(e.Net))
	}
	if s.RejectedOrders > 0 {
		row("orders", "%s filled, %s rejected", explain.Count(s.Buys+s.Sells), explain.Count(s.RejectedOrders))
	}
	for i, r := range s.Rejections {
		row(first(i, "  rejected"), "%s", r)
	}
	for i, m := range s.MissedEntries {
		row(first(i, "skipped buys"), "%s", m)
	}
	printRules(w, "rules", s.Rules)
	if s.OpenQty > 0 {
		row("open position", "%s", s.describePosition())
	}
	row("costs", "%s", s.describeCosts())
	row("net", "%s, from %s before costs", s.gain(s.PnL.Net), s.gain(s.PnL.Gross))
	if terms := s.terms(); len(terms) > 1 {
		for _, t := range terms {
			row("", "%s %s", s.gain(t.Amount), t.Name)
		}
	}
	if s.Burned != 0 {
		row("burned", "%s", s.money(s.Burned))
	}
	for _, f := range slices.Concat(s.keyFigures(), s.budgetFigures()) {
		if f.Detail != "" {
			f.Value += " (" + f.Detail + ")"
		}
		row(f.Name, "%s", f.Value)
		if f.Name == "return" {
			for _, warning := range s.Warnings {
				row("  WARNING", "%s", terminal.Line(warning.String()))
			}
		}
	}
}

// figure is a key figure, as the terminal and the report show it. Class is the CSS class of its
// value.
type figure struct{ Name, Value, Detail, Class string }

// figureOf returns a figure. The detail of an undefined one is the reason.
func figureOf(name string, v *float64, format func(*float64) string, detail, undefined string) figure {
	if v == nil {
		detail = undefined
	}
	return figure{Name: name, Value: format(v), Detail: detail}
}

const noTrade = "no closed trade"

// whyNotAnnual returns why an annualized figure is undefined.
func (s *Summary) whyNotAnnual(otherwise string) string {
	if s.Statistics.PeriodsPerYear == nil {
		return "less than a day of data"
	}
	return otherwise
}

// keyFigures returns the figures by which a result is judged, besides its headline.
func (s *Summary) keyFigures() []figure {
	st := s.Statistics
	perYear := ""
	if st.PeriodsPerYear != nil {
		perYear = fmt.Sprintf("annualized from %.0f periods a year", *st.PeriodsPerYear)
	}
	sharpe := figureOf("Sharpe", st.Sharpe, plain, perYear, s.whyNotAnnual("daily returns do not vary"))
	sharpe.Detail += "; buy and hold " + plain(s.BuyAndHold.Sharpe)
	return []figure{
		{"return", change(st.Return), fmt.Sprintf("equity %s to %s", s.money(s.EquityStart), s.money(s.EquityEnd)),
			tone(st.Return)},
		s.benchmark(),
		{Name: "max drawdown", Value: percent(s.MaxDrawdownBps),
			Detail: "at most " + s.money(s.MaxDrawdown) + "; buy and hold " + fall(s.BuyAndHold.MaxDrawdown)},
		sharpe,
		figureOf("win rate", st.WinRate, rate,
			explain.Count(s.Won)+" of "+explain.Count(len(s.Trades))+" trades", noTrade),
	}
}

// tiles returns the six figures at the top of a report.
func (s *Summary) tiles() []figure {
	fees := figure{Name: "fees", Value: s.money(s.PnL.Fees), Detail: s.gain(s.PnL.Gross) + " before all costs"}
	return slices.Insert(s.keyFigures(), 1, fees)
}

// otherFigures returns those that only the report and the JSON have.
func (s *Summary) otherFigures() []figure {
	st := s.Statistics
	expectancy := fixed.Value(0)
	if st.Expectancy != nil {
		expectancy = fixed.Value(math.Round(*st.Expectancy * float64(fixed.One)))
	}
	noCalmar := "no drawdown"
	if st.CAGR == nil {
		noCalmar = "no CAGR"
	}
	return []figure{
		figureOf("CAGR", st.CAGR, change, "", s.whyNotAnnual("out of range")),
		figureOf("Sortino", st.Sortino, plain, "", s.whyNotAnnual("no losing day, or only one day")),
		figureOf("Calmar", st.Calmar, plain, "", s.whyNotAnnual(noCalmar)),
		figureOf("profit factor", st.ProfitFactor, plain, "", "no losing trade"),
		figureOf("expectancy", st.MeanTrade, change, s.gain(expectancy)+" per trade", noTrade),
		figureOf("best trade", st.BestTrade, change, "", noTrade),
		figureOf("worst trade", st.WorstTrade, change, "", noTrade),
	}
}

// benchmark returns the market's change, and the result of holding the quantity of one buy. Several
// markets have no common change, so their figure is the result of holding.
func (s *Summary) benchmark() figure {
	st := s.Statistics
	net := sign(s.BuyAndHold.Net) + s.inQuote(s.BuyAndHold.Net)
	detail := "buy and hold with the same order size: " + change(st.HoldReturn) + ", or " + net
	switch {
	case !s.hasBenchmark():
		detail = "no buy is possible at the first price"
	case st.MarketChange == nil:
		detail = net + " from holding the same quantity as one buy in each market"
		return figure{"holding", change(st.HoldReturn), detail, tone(st.HoldReturn)}
	}
	return figure{"market", change(st.MarketChange), detail, tone(st.MarketChange)}
}

// year is a row of the monthly table. A month without a candle is nil.
type year struct {
	PeriodReturn
	Months [12]*PeriodReturn
}

func (s *Summary) years() (all []year) {
	months := s.Statistics.Months
	for _, p := range s.periods(yearLayout) {
		y := year{PeriodReturn: p}
		for ; len(months) > 0 && strings.HasPrefix(months[0].Name, p.Name); months = months[1:] {
			if t, err := time.Parse(monthLayout, months[0].Name); err == nil {
				y.Months[t.Month()-1] = &months[0]
			}
		}
		all = append(all, y)
	}
	return all
}

// describeCosts names gas only if some was paid.
func (s *Summary) describeCosts() string {
	text := "fees " + s.money(s.PnL.Fees) + ", slippage " + s.money(s.PnL.Slippage)
	if s.PnL.Gas != 0 {
		text += ", gas " + s.money(s.PnL.Gas)
	}
	return text
}

func (s *Summary) describePosition() string {
	return fmt.Sprintf("%s bought at %s, valued at the last price of the period",
		s.units.Quantity(s.OpenQty.String()), strings.TrimSpace(s.price(s.OpenEntry)+" "+s.units.Quote))
}

func (s *Summary) describeData() string {
	if s.Markets != nil {
		return fmt.Sprint(len(s.Markets), " markets")
	}
	kind := string(s.Data.Kind)
	if s.Data.SpacingMS > 0 {
		kind += " of " + span(s.Data.SpacingMS)
	}
	// Show the candles' open times. FirstMS and LastMS are their close times.
	begin := s.Data.FirstMS - s.Data.SpacingMS
	end := s.Data.LastMS - s.Data.SpacingMS
	return fmt.Sprintf("%s %s, %s to %s UTC", explain.Count(s.Data.Rows), kind, s.clock(begin), s.clock(end))
}

// dataNotes returns the notes on the data. Those of an agent's ledger are among the warnings already.
func (s *Summary) dataNotes() []string {
	if s.Agent != "" {
		return nil
	}
	return s.Data.Notes
}

// describeTested returns a line for each market of a backtest, with its data, and its strategy's command and
// variables.
func (s *Summary) describeTested() (lines []string) {
	for _, m := range s.Markets {
		for _, line := range m.describeTested() {
			lines = append(lines, m.Name+": "+line)
		}
	}
	if s.Markets != nil || s.Data.Files == nil {
		return lines
	}
	const listed = 3
	files := s.Data.Files
	text := strings.Join(files[:min(listed, len(files))], ", ")
	if len(files) > listed {
		text += fmt.Sprintf(" and %d more", len(files)-listed)
	}
	if s.units.Quote != "" {
		text = s.units.Base + "/" + s.units.Quote + " on " + text
	}
	for _, set := range s.Settings {
		if name, ok := strings.CutPrefix(set.Path, envPath); ok {
			text += ", " + strings.TrimSuffix(name, envPathEnd) + "=" + set.Value
		} else if set.Path == programPath {
			text += ", with " + set.Value
		}
	}
	return []string{text}
}

func (s *Summary) describePeriod() string {
	return fmt.Sprintf("%s to %s UTC", s.clock(s.Period.FromMS), s.clock(s.Period.ToMS-s.Data.SpacingMS))
}

// clock formats a UTC time as finely as the data needs.
func (s *Summary) clock(ms int64) string {
	if ms == 0 && (s.Agent != "" || s.Data.Kind == Ticks) {
		return "unknown"
	}
	layout := time.DateTime
	if spacing := s.Data.SpacingMS; spacing >= dayMS {
		layout = time.DateOnly
	} else if spacing >= 60_000 {
		layout = "2006-01-02 15:04"
	}
	return time.UnixMilli(ms).UTC().Format(layout)
}

// span formats a duration by its two largest units, such as "3d 4h".
func span(ms int64) string {
	units := []struct {
		name string
		ms   int64
	}{{"d", dayMS}, {"h", 3_600_000}, {"m", 60_000}, {"s", 1000}, {"ms", 1}}
	for i, u := range units {
		if ms < u.ms {
			continue
		}
		text := fmt.Sprint(ms/u.ms, u.name)
		if rest := ms % u.ms; rest > 0 && rest >= units[i+1].ms {
			text += fmt.Sprint(" ", rest/units[i+1].ms, units[i+1].name)
		}
		return text
	}
	return "0s"
}

// first returns name for the first of several rows, and nothing for the others.
func first(i int, name string) string {
	if i > 0 {
		return ""
	}
	return name
}

func amount(v fixed.Value) string { return explain.Amount(v.String()) }

func (s *Summary) money(v fixed.Value) string { return s.inQuote(float(v)) }

// inQuote formats a sum of money. Without a currency, the size of a buy decides the decimals.
func (s *Summary) inQuote(v float64) string {
	if s.units.Quote == "" {
		return trades.Decimal(v, s.typical())
	}
	return s.units.Money(fmt.Sprintf("%.9f", v))
}

// typical returns the value of one buy, summed over all markets.
func (s *Summary) typical() float64 {
	worth := float(s.BuyAndHold.Entry) * float(s.BuyAndHold.Qty)
	for _, m := range s.Markets {
		worth += m.typical()
	}
	return worth
}

// price formats a price, with the same number of decimals throughout a result.
func (s *Summary) price(v fixed.Value) string {
	return trades.Decimal(float(v), float(min(s.BuyAndHold.Entry, s.BuyAndHold.Exit))/10)
}

// gain is money with a sign.
func (s *Summary) gain(v fixed.Value) string { return sign(float(v)) + s.money(v) }

// sign returns the plus of a gain. A loss has its minus already.
func sign(v float64) string {
	if v > 0 {
		return "+"
	}
	return ""
}

// number formats a figure times scale, or "n/a" if it is undefined.
func number(f *float64, scale float64, format string) string {
	switch {
	case f == nil:
		return "n/a"
	case math.Abs(*f*scale) < 0.005: // it rounds to 0, which has no sign
		return fmt.Sprintf(strings.Replace(format, "+", "", 1), 0.0)
	case math.Abs(*f*scale) >= 1e6:
		format = strings.Replace(format, ".2f", ".1e", 1)
	}
	return fmt.Sprintf(format, *f*scale)
}

func plain(f *float64) string  { return number(f, 1, "%.2f") }
func rate(f *float64) string   { return number(f, 100, "%.1f %%") }
func fall(f *float64) string   { return number(f, 100, "%.2f %%") }
func change(f *float64) string { return number(f, 100, "%+.2f %%") }
