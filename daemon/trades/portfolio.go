package trades

import (
	"cmp"
	"fmt"
	"io"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Portfolio is the trades of several agents.
type Portfolio struct {
	Agents []*List `json:"agents"`
	// Unread names the agents whose trades are unknown.
	Unread []string `json:"unread,omitempty"`
	// RealizedPnL and Fees are the sums over all agents. They are nil if an agent is unread or behind,
	// or if the modes or quote currencies differ.
	RealizedPnL *fixed.Value `json:"realized_pnl"`
	Fees        *fixed.Value `json:"fees"`
}

// Merge returns the portfolio of the agents that were read, and of those that were not.
func Merge(agents []*List, unread ...string) *Portfolio {
	a := &Portfolio{Agents: agents, Unread: unread}
	var m checked
	var pnl, fees fixed.Value
	for _, l := range agents {
		if l.Behind || l.Quote != agents[0].Quote || l.Mode != agents[0].Mode {
			return a
		}
		pnl = m.add(pnl, l.RealizedPnL)
		fees = m.add(fees, l.Fees)
	}
	if len(agents) > 0 && len(unread) == 0 && m.err == nil {
		a.RealizedPnL = &pnl
		a.Fees = &fees
	}
	return a
}

// merged returns the rows of all agents in the order in which they ended, with the open positions
// last, and the agent of each. An agent's own rows keep their order, even if its clock stepped back.
func (p *Portfolio) merged() (all *List, of []*List) {
	type row struct {
		trade *Trade
		of    *List
		ended int64
	}
	var rows []row
	for _, l := range p.Agents {
		var ended int64
		for i := range l.Rows {
			t := &l.Rows[i]
			ended = max(ended, t.EntryMS, t.ExitMS)
			if t.Status == Open {
				ended = math.MaxInt64
			}
			rows = append(rows, row{t, l, ended})
		}
	}
	slices.SortStableFunc(rows, func(x, y row) int { return cmp.Compare(x.ended, y.ended) })
	all = &List{Rows: slices.Grow([]Trade(nil), len(rows))}
	for _, r := range rows {
		all.Rows = append(all.Rows, *r.trade)
		of = append(of, r.of)
	}
	return all, of
}

// Rows yields the rows of all agents in the order of the table and the CSV, each with its agent.
func (p *Portfolio) Rows() iter.Seq2[*List, *Trade] {
	return func(yield func(*List, *Trade) bool) {
		all, of := p.merged()
		for i, l := range of {
			if !yield(l, &all.Rows[i]) {
				return
			}
		}
	}
}

// market returns BASE/QUOTE, or the agent's name if its ledger names no market.
func (l *List) market() string {
	if l.Quote == "" {
		return line(l.Name)
	}
	return line(l.Base + "/" + l.Quote)
}

// label returns an agent's market, with its name if another agent has that market too.
func (p *Portfolio) label(l *List) string {
	if slices.ContainsFunc(p.Agents, func(other *List) bool { return other != l && other.market() == l.market() }) {
		return l.market() + " (" + line(l.Name) + ")"
	}
	return l.market()
}

func (p *Portfolio) mixesModes() bool {
	return slices.ContainsFunc(p.Agents, func(l *List) bool { return l.Mode != p.Agents[0].Mode })
}

func (p *Portfolio) heading() string {
	var text strings.Builder
	for _, l := range p.Agents {
		text.WriteString(l.heading())
	}
	return text.String()
}

// Table is [List.Table] for all agents, with the market in the first column. If the agents differ in their
// mode, that is the second column.
func (p *Portfolio) Table() [][]string {
	all, of := p.merged()
	table := all.table(of)
	if p.mixesModes() {
		table[0] = slices.Insert(table[0], 0, "mode")
		for i, l := range of {
			table[i+1] = slices.Insert(table[i+1], 0, line(status.Mode(l.Mode)))
		}
	}
	table[0] = slices.Insert(table[0], 0, "market")
	for i, l := range of {
		table[i+1] = slices.Insert(table[i+1], 0, p.label(l))
	}
	return table
}

// Print writes the trades for a terminal, with the sums of each market and their total.
func (p *Portfolio) Print(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, p.heading())
	for _, row := range p.Table() {
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	fmt.Fprintln(w)
	all, _ := p.merged()
	money := all.money()
	for _, l := range p.Agents {
		fmt.Fprintf(w, "%s\t%s\n", p.label(l), l.sums(money))
	}
	for _, name := range p.Unread {
		fmt.Fprintf(w, "%s\tunknown\n", line(name))
	}
	for _, part := range p.parts() {
		total := "unknown"
		if part.RealizedPnL != nil {
			total = (&List{Quote: part.Agents[0].Quote, RealizedPnL: *part.RealizedPnL, Fees: *part.Fees}).sums(money)
		}
		if len(p.Unread) > 0 && part.RealizedPnL != nil {
			total += " (without " + line(strings.Join(p.Unread, ", ")) + ")"
		}
		fmt.Fprintf(w, "%s\t%s\n", p.totalLabel(part), total)
	}
	return w.Flush()
}

// totalLabel names the total of one of the parts by what sets that part apart from the others.
func (p *Portfolio) totalLabel(part *Portfolio) string {
	label := "total"
	if p.mixesModes() {
		label += " " + line(status.Mode(part.Agents[0].Mode))
	}
	switch {
	case !slices.ContainsFunc(p.Agents, func(l *List) bool { return l.Quote != p.Agents[0].Quote }):
		return label
	case part.Agents[0].Quote == "":
		return label + " without a market"
	}
	return label + " in " + line(part.Agents[0].Quote)
}

// parts returns a portfolio for each mode and quote currency, or only a if all agents are unread.
func (p *Portfolio) parts() (parts []*Portfolio) {
	if len(p.Agents) == 0 && len(p.Unread) > 0 {
		return []*Portfolio{p}
	}
	lists := map[string][]*List{}
	for _, l := range p.Agents {
		key := l.Mode + " " + l.Quote
		lists[key] = append(lists[key], l)
	}
	for _, key := range slices.Sorted(maps.Keys(lists)) {
		parts = append(parts, Merge(lists[key]))
	}
	return parts
}
