package backtest

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// printedDifferences is how many differences a terminal gets. The report and the JSON have all.
const printedDifferences = 10

// comparisonView is a Comparison in words, for the terminal and the report. Each table begins with its header.
type comparisonView struct {
	// Market is empty if there is only one.
	Market, Headline   string
	Sides, Differences [][]string
	Facts, Notes       []string
}

// comparisons returns the comparison of each market that has one.
func (s *Summary) comparisons() (all []comparisonView) {
	if s.Comparison != nil {
		return []comparisonView{s.Comparison.view()}
	}
	for _, m := range s.Markets {
		if m.Comparison != nil {
			all = append(all, m.Comparison.view())
			all[len(all)-1].Market = m.Name
		}
	}
	return all
}

func (c *Comparison) view() comparisonView {
	v := comparisonView{Headline: c.headline(), Notes: c.Notes}
	v.Sides = [][]string{
		{"", "trades", "result", "fees", "slippage"},
		c.sideRow("recorded", &c.Recorded),
		c.sideRow("backtest", &c.Backtest),
	}
	if c.Changed != "" {
		v.Facts = append(v.Facts, "Compared with the recorded settings, this run has "+c.Changed+".")
	}
	if c.Live && c.Recorded.Traded > 0 {
		v.Facts = append(v.Facts, c.realCosts())
	}
	// Other decisions come first, because one of them changes the size of every later buy.
	for _, decisions := range []bool{true, false} {
		for i := range c.Differences {
			d := &c.Differences[i]
			if d.decidedOtherwise() != decisions {
				continue
			}
			bought := "unknown"
			if ms := cmp.Or(d.Recorded, d.Backtest).EntryMS; ms != 0 {
				bought = strings.TrimSuffix(second(ms), "Z")
			}
			v.Differences = append(v.Differences, []string{
				bought, strconv.FormatUint(d.Tick(), 10), string(d.Kind), c.cell(d.Recorded), c.cell(d.Backtest), d.Why,
			})
		}
	}
	if v.Differences != nil {
		header := []string{"bought (UTC)", "tick", "difference", "recorded", "backtest", "why"}
		v.Differences = slices.Insert(v.Differences, 0, header)
	}
	return v
}

func (c *Comparison) headline() string {
	switch {
	case len(c.Differences) > 0:
	case c.Same == 0:
		return "Neither the agent nor the backtest has traded in this period."
	case c.Same == 1:
		return "The backtest makes the same trade as the agent."
	default:
		return "The backtest makes the same " + explain.Count(c.Same) + " trades as the agent."
	}
	decided := 0
	for i := range c.Differences {
		if c.Differences[i].decidedOtherwise() {
			decided++
		}
	}
	return fmt.Sprintf("The backtest's result differs by %s. Trades: %s the same, %s with other fills, "+
		"%s decided otherwise.", c.units.PnL((c.Backtest.Net - c.Recorded.Net).String()),
		explain.Count(c.Same), explain.Count(len(c.Differences)-decided), explain.Count(decided))
}

func (c *Comparison) sideRow(name string, s *Side) []string {
	u := c.units
	return []string{
		name, explain.Count(s.Trades), u.PnL(s.Net.String()), u.Money((s.Fees + s.Gas).String()),
		u.Money(s.Slippage.String()),
	}
}

// realCosts returns the costs of a Live agent in the unit of the manifest's settings.
func (c *Comparison) realCosts() string {
	bps := func(s *Side, cost fixed.Value) float64 { return float(cost) / float(s.Traded) * fixed.BpsScale }
	was := &c.Recorded
	text := fmt.Sprintf("The real orders cost %.1f bps of their value in fees, and %.1f bps in slippage.",
		bps(was, was.Fees+was.Gas), bps(was, was.Slippage))
	if is := &c.Backtest; is.Traded > 0 {
		text += fmt.Sprintf(" The backtest assumes %.1f and %.1f, from economics.feeBpsBuy, economics.feeBpsSell "+
			"and venue.paper.slippageBps.", bps(is, is.Fees+is.Gas), bps(is, is.Slippage))
	}
	return text
}

func (c *Comparison) cell(t *trades.Trade) string {
	if t == nil {
		return "-"
	}
	u := c.units
	price := func(v fixed.Value) string { return u.Bare(u.Price(v.String())) }
	if t.Status == trades.Open {
		return price(t.Entry) + ", still open"
	}
	return fmt.Sprintf("%s to %s, %s", price(t.Entry), price(t.Exit), u.Bare(u.PnL(t.Net.String())))
}

// printComparisons writes the comparisons, each followed by an empty line.
func (s *Summary) printComparisons(b *strings.Builder) {
	for _, v := range s.comparisons() {
		if v.Market != "" {
			b.WriteString(v.Market + ": ")
		}
		b.WriteString(v.Headline + "\n")
		for _, fact := range v.Facts {
			b.WriteString(terminal.Line(fact) + "\n")
		}
		b.WriteString("\n" + strings.Join(aligned(v.Sides), "") + "\n")
		v.printDifferences(b)
		for _, note := range v.Notes {
			b.WriteString("note: " + terminal.Line(note) + "\n")
		}
		if len(v.Notes) > 0 {
			b.WriteString("\n")
		}
	}
}

// printDifferences writes the first differences, each with its explanation on a line of its own.
func (v *comparisonView) printDifferences(b *strings.Builder) {
	if v.Differences == nil {
		return
	}
	shown := v.Differences[:min(len(v.Differences), 1+printedDifferences)]
	why := len(shown[0]) - 1
	var table [][]string
	for _, row := range shown {
		table = append(table, row[:why])
	}
	for i, line := range aligned(table) {
		b.WriteString(line)
		if i > 0 {
			b.WriteString("  " + terminal.Line(shown[i][why]) + "\n")
		}
	}
	if len(shown) < len(v.Differences) {
		fmt.Fprintf(b, "to see all %s differences, add --html FILE or --json\n", explain.Count(len(v.Differences)-1))
	}
	b.WriteString("\n")
}

// aligned returns the lines of a table, each with its line break.
func aligned(table [][]string) []string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, row := range table {
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	_ = w.Flush() // A Builder never fails.
	return slices.Collect(strings.Lines(b.String()))
}
