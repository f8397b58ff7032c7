package backtest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// A picture is an SVG without a viewBox, so its text keeps its size on any screen. Horizontal
// positions are percentages of its width, and vertical positions are pixels.
const (
	// phoneWidth and wideWidth are the least widths of a picture, in pixels. What fits only into
	// wideWidth gets the class wide, which search.css hides in a narrower picture.
	phoneWidth = 250
	wideWidth  = 490

	maxRowHeight = 40
	maxHeight    = 440
	lineHeight   = 18
	charWidth    = 7.5
	figureWidth  = 48
	outlineWidth = 3
	// maxLabel is the most characters beside an axis. Longer values get a number and a key.
	maxLabel = 7
	// barShare is the percentage of the width that bars may take. Their figures take the rest.
	barShare = 78
	// shades is the number of colors for gains, and for losses.
	shades = 5
)

// picture is the map of the results in one part of the data.
type picture struct {
	Title, Period string
	Height        float64
	Cells         []box
	// Marks outline the cells of the walk-forward choices, and Rings point to those that are tiny.
	Marks, Rings               []box
	Figures, RowTicks, Columns []label
	// Scale has the classes of the colors from Worst to Best. It is empty if no cell has a color.
	Scale       []string
	Worst, Best string
	// Flaws are those that a cell shows. HasGaps is set if a cell is empty.
	Flaws   []flaw
	HasGaps bool
}

type box struct {
	X, Y, Width, Height float64
	Class, Title        string
}

type label struct {
	X, Y        float64
	Class, Text string
}

func (m *searchMap) rowHeight() float64 { return min(maxRowHeight, maxHeight/float64(m.rows.steps())) }

// hasBars reports whether the map has one parameter, so that a cell's width is free to show its figure.
func (m *searchMap) hasBars() bool { return m.columns.key < 0 }

func (m *searchMap) box(row, column int) box {
	width := 100 / float64(m.columns.steps())
	return box{X: float64(column) * width, Y: float64(row) * m.rowHeight(), Width: width, Height: m.rowHeight()}
}

// draw returns the picture of one result of each candidate. Its colors have their own scale, because
// the parts of the data differ in length.
func (m *searchMap) draw(of func(*Tried) *Result, chosen []Chosen) *picture {
	p := &picture{Height: m.rowHeight() * float64(m.rows.steps())}
	cells := m.cells(of)
	scale := m.scale(p, cells)
	for at, cell := range cells {
		if len(cell) == 0 {
			p.HasGaps = true
			continue
		}
		m.drawCell(p, at/m.columns.steps(), at%m.columns.steps(), cell, scale)
	}
	m.drawTicks(p)
	m.drawMarks(p, chosen)
	return p
}

// colorScale is the range of a picture's scores, widened to include 0.
type colorScale struct{ low, high float64 }

// shade returns -shades to shades. A gain and a loss of equal size are equally strong.
func (s colorScale) shade(score float64) int {
	if score == 0 {
		return 0
	}
	return int(math.Copysign(math.Ceil(shades*(math.Abs(score)/max(-s.low, s.high))), score))
}

func shadeClass(shade int) string {
	if shade < 0 {
		return fmt.Sprint("loss", -shade)
	}
	return fmt.Sprint("gain", shade)
}

// scale returns the scale of the cells, and sets the picture's legend.
func (m *searchMap) scale(p *picture, cells [][]*Result) colorScale {
	var colored []*Result
	for _, cell := range cells {
		if len(cell) > 0 && m.rank.flaw(median(cell)) == "" {
			colored = append(colored, median(cell))
		}
	}
	if colored == nil {
		return colorScale{}
	}
	best := slices.MinFunc(colored, m.rank.compare)
	worst := slices.MaxFunc(colored, m.rank.compare)
	p.Worst = m.rank.text(worst)
	p.Best = m.rank.text(best)
	s := colorScale{low: min(m.score(worst), 0), high: max(m.score(best), 0)}
	for shade := s.shade(m.score(worst)); shade <= s.shade(m.score(best)); shade++ {
		p.Scale = append(p.Scale, shadeClass(shade))
	}
	return s
}

func (m *searchMap) drawCell(p *picture, row, column int, cell []*Result, scale colorScale) {
	r := median(cell)
	b := m.box(row, column)
	b.Title = m.describeCell(row, column, cell)
	figure := label{X: b.X + b.Width/2, Y: b.Y + b.Height/2}
	if flaw := m.rank.flaw(r); flaw != "" {
		b.Class = flaw.Class()
		if !slices.Contains(p.Flaws, flaw) {
			p.Flaws = append(p.Flaws, flaw)
		}
		p.Cells = append(p.Cells, b)
		return
	}
	score := m.score(r)
	b.Class = shadeClass(scale.shade(score))
	figure.Text = m.rank.shortText(r)
	figure.Class = "on-" + b.Class
	if m.hasBars() {
		unit := barShare / max(scale.high-scale.low, 1e-12)
		b.X = (min(score, 0) - scale.low) * unit
		b.Width = max(math.Abs(score)*unit, 0.5)
		figure.X = (100 + barShare) / 2
		figure.Class = ""
	}
	p.Cells = append(p.Cells, b)
	if m.rowHeight() < lineHeight || m.columns.steps()*figureWidth > wideWidth {
		return
	}
	if m.columns.steps()*figureWidth > phoneWidth {
		figure.Class += " wide"
	}
	p.Figures = append(p.Figures, figure)
}

// describeCell returns a cell's tooltip: the values of its row and column, and its result.
func (m *searchMap) describeCell(row, column int, cell []*Result) string {
	text := m.rows.describe(row)
	if !m.hasBars() {
		text += ", " + m.columns.describe(column)
	}
	if len(cell) == 1 {
		return text + ": " + m.rank.describe(cell[0])
	}
	return fmt.Sprintf("%s: %s, the median of %d from %s to %s", text, m.rank.describe(median(cell)), len(cell),
		m.rank.describe(cell[0]), m.rank.describe(cell[len(cell)-1]))
}

func (p *parameter) describe(step int) string {
	values := p.valuesAt(step)
	if len(values) == 1 {
		return values[0]
	}
	return values[0] + " to " + values[len(values)-1]
}

// ticks returns a label for each step, which is its first value. If a value is too long for an axis,
// the labels are numbers, and key has the values that they stand for.
func (p *parameter) ticks() (labels, key []string) {
	for step := range p.steps() {
		labels = append(labels, p.valuesAt(step)[0])
	}
	if longest(labels) <= maxLabel {
		return labels, nil
	}
	for step := range labels {
		labels[step] = fmt.Sprint("#", step+1)
		key = append(key, labels[step]+" is "+p.describe(step))
	}
	return labels, key
}

func longest(texts []string) (runes int) {
	for _, text := range texts {
		runes = max(runes, utf8.RuneCountInString(text))
	}
	return runes
}

// drawTicks labels as many rows and columns as have room.
func (m *searchMap) drawTicks(p *picture) {
	rows, _ := m.rows.ticks()
	for row := 0; row < len(rows); row += int(math.Ceil(lineHeight / m.rowHeight())) {
		p.RowTicks = append(p.RowTicks, label{Y: (float64(row) + 0.5) * m.rowHeight(), Text: rows[row]})
	}
	if m.hasBars() {
		return
	}
	columns, _ := m.columns.ticks()
	needed := float64(len(columns)) * charWidth * float64(longest(columns)+1)
	stride := int(math.Ceil(needed / wideWidth))
	phoneStride := stride * int(math.Ceil(needed/phoneWidth/float64(stride)))
	for column := 0; column < len(columns); column += stride {
		b := m.box(0, column)
		tick := label{X: b.X + b.Width/2, Y: p.Height + lineHeight*0.75, Text: columns[column]}
		if column%phoneStride != 0 {
			tick.Class = "wide"
		}
		p.Columns = append(p.Columns, tick)
	}
}

// drawMarks marks the cell of each choice once. The first choice is drawn last, and so on top.
func (m *searchMap) drawMarks(p *picture, chosen []Chosen) {
	var marked []box
	for fold, c := range chosen {
		b := m.box(m.rows.stepOf(c.candidate), m.columns.stepOf(c.candidate))
		if slices.Contains(marked, b) {
			continue
		}
		marked = append(marked, b)
		b.Class = "later"
		if fold == 0 {
			b.Class = "first"
		}
		isFlat := b.Height < lineHeight
		if isFlat && b.Width*phoneWidth/100 < lineHeight {
			b.X += b.Width / 2
			b.Y += b.Height / 2
			p.Rings = slices.Insert(p.Rings, 0, b)
			continue
		}
		if isFlat { // The outline would cover the cell.
			b.Y -= outlineWidth
			b.Height += 2 * outlineWidth
		}
		p.Marks = slices.Insert(p.Marks, 0, b)
	}
}

// shortText formats the figure with at most three digits, so that it fits into a cell.
func (k Rank) shortText(r *Result) string {
	score, _ := k.of(r)
	switch k {
	case "net":
		return sign(*score) + threeDigits(*score)
	case "return":
		return sign(*score) + threeDigits(100**score) + "%"
	case "drawdown":
		return threeDigits(float64(r.MaxDrawdownBps)/100) + "%"
	}
	return threeDigits(*score)
}

// threeDigits formats 1311.01 as 1.31k, and 0.4412 as 0.44.
func threeDigits(v float64) string {
	for _, suffix := range []string{"", "k", "M", "B"} {
		switch size := math.Abs(v); {
		case size >= 999.5:
			v /= 1000
		case size >= 0.995:
			return strconv.FormatFloat(v, 'g', 3, 64) + suffix
		case size >= 0.01:
			return strconv.FormatFloat(v, 'f', 2, 64) + suffix
		default:
			return strings.Replace(strconv.FormatFloat(v, 'g', 1, 64), "e-0", "e-", 1)
		}
	}
	return strconv.FormatFloat(v, 'g', 3, 64) + "T"
}
