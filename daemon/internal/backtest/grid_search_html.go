package backtest

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
)

var (
	//go:embed search.html
	searchPage string
	//go:embed search.css
	searchStyle string
)

// searchView is a SearchResult as search.html shows it.
type searchView struct {
	*SearchResult
	Name, Headline, Advice, Policy string
	Style                          template.CSS
	// Figure names the figure of Rank, with its unit.
	Figure string

	Choice   []string
	Compared [][3]string

	Pictures             []*picture
	RowKey, ColumnKey    string
	CellMeaning          []string
	AxisKeys             []fact
	HasLaterMark         bool
	Neighbors            []resultRow
	Folds, Top           []resultRow
	Parameters, Periods  []fact
	Caveats, Assumptions []string
}

// resultRow is a row of a table that sets a result in sample beside one out of sample.
type resultRow struct {
	Heading               string
	Values, Tags          []string
	IsChosen              bool
	InSample, OutOfSample resultCell
}

type resultCell struct{ Figure, Detail string }

type fact struct{ Name, Text string }

// WriteHTML writes the result of [Search.Run] as one page, which has no script and needs no other file.
// Its size grows with the cells of its maps, of which each has at most 10,000.
func (f *SearchResult) WriteHTML(w io.Writer) error {
	page, err := template.New("search").Funcs(template.FuncMap{
		"n":     func(v float64) string { return strconv.FormatFloat(math.Round(v*100)/100, 'f', -1, 64) },
		"rules": describeRule,
		"count": explain.Count[int],
		"table": func(first, in, out string, rows []resultRow) any {
			return map[string]any{"First": first, "In": in, "Out": out, "Rows": rows}
		},
	}).Parse(searchPage)
	if err != nil {
		return err
	}
	return page.Execute(w, f.view())
}

func (f *SearchResult) view() *searchView {
	style := chart.Style(searchStyle)
	v := &searchView{
		SearchResult: f,
		Headline:     f.headline(),
		Advice:       f.advice(),
		Policy:       chart.Policy(style, ""),
		Style:        template.CSS(style),
		Figure:       f.figureName(),
		Choice:       f.assignments(f.Chosen[0].Values),
		Compared:     f.compared(&f.Tried[f.Chosen[0].Row-1]),
		Caveats:      f.caveats(),
		Assumptions:  notes,
	}
	var names []string
	for _, market := range f.Markets {
		names = append(names, market.Name)
	}
	v.Name = strings.Join(names, ", ")
	m := newSearchMap(f)
	v.addMaps(m)
	v.addNeighbors(m)
	v.addTables()
	for _, p := range m.parameters {
		v.Parameters = append(v.Parameters, fact{f.Keys[p.key], listValues(p.values)})
	}
	return v
}

func (f *SearchResult) figureName() string {
	if f.Rank == "net" && f.units.Quote != "" {
		return "net profit (" + f.units.Quote + ")"
	}
	return map[Rank]string{
		"net": "net profit", "return": "return", "drawdown": "max drawdown",
		"sharpe": "Sharpe ratio", "sortino": "Sortino ratio", "calmar": "Calmar ratio",
	}[f.Rank]
}

// assignments returns a candidate's values with their short keys, such as stopLossBps=400.
func (f *SearchResult) assignments(values []string) []string {
	all := shortKeys(f.Keys)
	for i := range all {
		all[i] += "=" + values[i]
	}
	return all
}

// compared returns the figures of a candidate: each has a name, and its values in and out of sample.
func (f *SearchResult) compared(t *Tried) (rows [][3]string) {
	add := func(name string, text func(*Result) string) {
		rows = append(rows, [3]string{name, text(&t.InSample), text(&t.OutOfSample)})
	}
	add("Net profit", func(r *Result) string { return f.gain(r.Net) })
	for i, market := range t.InSample.parts() {
		add("Net profit of "+market.Name, func(r *Result) string { return f.gain(r.Markets[i].Net) })
	}
	add("Holding one buy", func(r *Result) string { return strings.TrimSpace(r.holding() + " " + f.units.Quote) })
	add("Return", Rank("return").text)
	add("Max drawdown", Rank("drawdown").text)
	add("Sharpe ratio", Rank("sharpe").text)
	if f.Rank == "sortino" || f.Rank == "calmar" {
		add(f.figureName(), f.Rank.text)
	}
	add("Closed trades", func(r *Result) string { return explain.Count(r.Trades) })
	add("Won trades", func(r *Result) string { return explain.Count(r.Won) })
	if t.InSample.Ended+t.OutOfSample.Ended > 0 {
		add("Runs ended by a limit", func(r *Result) string { return explain.Count(r.Ended) })
	}
	return rows
}

func (v *searchView) addMaps(m *searchMap) {
	in := m.draw(func(t *Tried) *Result { return &t.InSample }, v.Chosen)
	in.Title = "In sample"
	in.Period = v.describePeriod(v.InSample)
	out := m.draw(func(t *Tried) *Result { return &t.OutOfSample }, v.Chosen)
	out.Title = "Out of sample"
	out.Period = v.describePeriod(v.OutOfSample[0].union(v.OutOfSample[len(v.OutOfSample)-1]))
	v.Pictures = []*picture{in, out}
	v.HasLaterMark = len(in.Marks)+len(in.Rings) > 1

	keys := shortKeys(v.Keys)
	v.RowKey = keys[m.rows.key]
	if !m.hasBars() {
		v.ColumnKey = keys[m.columns.key]
	}
	var others, merged []string
	for i := range m.parameters {
		p := &m.parameters[i]
		if p != m.rows && p != m.columns {
			others = append(others, keys[i])
			continue
		}
		if p.perStep() > 1 {
			merged = append(merged, fmt.Sprintf("%s has %s values, so a cell covers up to %d neighboring values.",
				keys[i], explain.Count(len(p.values)), p.perStep()))
		}
		if _, key := p.ticks(); key != nil {
			v.AxisKeys = append(v.AxisKeys, fact{keys[i], strings.Join(key, "; ")})
		}
	}
	if others != nil {
		v.CellMeaning = append(v.CellMeaning, fmt.Sprintf(
			"Of the %d parameters, %s and %s explain the in-sample results best. Within a cell, the others vary: %s.",
			len(keys), v.RowKey, v.ColumnKey, strings.Join(others, ", ")))
	}
	v.CellMeaning = append(v.CellMeaning, merged...)
	if v.CellMeaning == nil {
		v.CellMeaning = []string{"Each cell shows the " + v.Figure + " of one combination."}
		return
	}
	v.CellMeaning = append(v.CellMeaning, "Each cell shows the median "+v.Figure+" of its combinations, "+
		"so the marked cell need not show the result of the chosen setting itself.",
		"A combination that made no trade, or that a limit ended, counts as the worst in its cell.")
}

// addNeighbors lists the chosen setting, and each setting that is one step away from it. Unlike the
// map, this list covers every parameter, and has no median that could hide a peak.
func (v *searchView) addNeighbors(m *searchMap) {
	chosen := m.tried[v.Chosen[0].candidate]
	row := v.row(chosen)
	row.Heading = "The chosen setting"
	row.IsChosen = true
	v.Neighbors = []resultRow{row}
	for i := range m.parameters {
		before, after := m.neighbors(chosen.candidate, &m.parameters[i])
		for _, t := range []*Tried{before, after} {
			if t != nil {
				row := v.row(t)
				row.Values = []string{row.Values[i] + " in place of " + chosen.Values[i]}
				v.Neighbors = append(v.Neighbors, row)
			}
		}
	}
}

func (v *searchView) addTables() {
	v.Periods = []fact{{"In sample", v.describePeriod(v.InSample)}}
	for i := range v.Chosen {
		c := &v.Chosen[i]
		v.Periods = append(v.Periods, fact{fmt.Sprint("Out of sample, fold ", i+1), v.describePeriod(c.Period)})
		v.Folds = append(v.Folds, resultRow{
			Heading:     fmt.Sprintf("Fold %d, %s", i+1, v.describePeriod(c.Period)),
			Values:      v.assignments(c.Values),
			InSample:    v.cell(&c.Before),
			OutOfSample: v.cell(&c.InFold),
		})
	}
	for _, i := range v.shown() {
		row := v.row(&v.Tried[i])
		row.Heading = "Row " + explain.Count(i+1)
		if mark := v.choiceMark(i); mark != "" {
			row.Heading += ", " + mark
			row.IsChosen = true
		}
		v.Top = append(v.Top, row)
	}
}

func (f *SearchResult) row(t *Tried) resultRow {
	row := resultRow{
		Values:      f.assignments(t.Values),
		InSample:    f.cell(&t.InSample),
		OutOfSample: f.cell(&t.OutOfSample),
	}
	if codes := joinCodes(t.InSample.Warning, t.OutOfSample.Warning); codes != "" {
		row.Tags = append(row.Tags, "warning: "+codes)
	}
	if t.ProbeWarning != "" {
		row.Tags = append(row.Tags, "warning from its probes")
	}
	if t.Probed != nil && !*t.Probed {
		row.Tags = append(row.Tags, "not probed")
	}
	return row
}

func (f *SearchResult) cell(r *Result) resultCell {
	if flaw := f.Rank.flaw(r); flaw != "" {
		return resultCell{f.Rank.text(r), string(flaw)}
	}
	if r.Trades == 0 {
		return resultCell{f.Rank.text(r), "open position"}
	}
	return resultCell{f.Rank.text(r), counted(r.Trades, "trade")}
}

// caveats returns what the probes of single candidates found, or did not cover.
func (f *SearchResult) caveats() (all []string) {
	if warning := f.Tried[f.Chosen[0].Row-1].ProbeWarning; warning != "" {
		all = append(all, "The probes of the chosen setting warn: "+warning)
	}
	warned := 0
	unprobed := 0
	for i := range f.Tried {
		t := &f.Tried[i]
		if t.ProbeWarning != "" {
			warned++
		}
		if t.Probed != nil && !*t.Probed {
			unprobed++
		}
	}
	if warned > 0 {
		all = append(all, fmt.Sprintf("The probes warn of %s. The tables mark them, and --csv and --json have "+
			"each warning.", counted(warned, "combination")))
	}
	if unprobed > 0 {
		all = append(all, fmt.Sprintf("The maps include %s that the search did not probe for look-ahead bias.",
			counted(unprobed, "combination")))
	}
	return all
}

// listValues returns a parameter's values, or the ends of a long list.
func listValues(values []string) string {
	const ends = 6
	if len(values) <= 2*ends {
		return strings.Join(values, ", ")
	}
	return fmt.Sprintf("%s, …, %s (%s values)", strings.Join(values[:ends], ", "),
		strings.Join(values[len(values)-ends:], ", "), explain.Count(len(values)))
}
