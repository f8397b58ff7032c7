// Package picture downsamples a run into a bounded number of columns, and provides the script that
// draws them. The report of a backtest and the page of a running daemon look the same, because both
// use it.
package picture

import (
	_ "embed"
	"encoding/json"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Style is the CSS of a page with charts.
//
//go:embed picture.css
var Style string

// Charts is the HTML inside the element with the ID charts.
//
//go:embed picture.html
var Charts string

// Script has the function charts, which draws a Picture from its JSON into that element.
//
//go:embed picture.js
var Script string

// Columns is the maximum number of points in a series. A wide chart has about as many pixels.
const Columns = 1200

// Picture is a run as a chart shows it. A column summarizes several ticks by their lowest and
// highest values, and keeps one order of each side. So neither memory nor page grows with the run.
// New makes a Picture.
type Picture struct {
	// Hold is the quantity of the buy-and-hold benchmark. A line shows what equity would be if it
	// had been bought at the first price, and then held. With 0 there is no such line.
	Hold fixed.Value

	columns int
	rolling bool
	first   uint64 // the first column's first tick
	width   uint64
	last    uint64

	times       []int64 // each column's first tick, in Unix milliseconds
	counts      []int64 // ticks by column
	price       band
	equity      band
	drawdown    []int64    // each column's largest, in millionths of the peak
	set         [][]int64  // by strip and column: the ticks in which the bit was set
	marks       []Mark     // the oldest first
	quarantines []interval // the oldest first
	incident    string
}

// New returns an empty picture with at most the given number of columns. With a rolling picture a
// column is one tick, and the oldest makes room for the newest. Otherwise two columns are merged
// whenever all are full.
func New(columns int, rolling bool) *Picture {
	return &Picture{columns: columns, rolling: rolling, width: 1, set: make([][]int64, len(strips))}
}

// Mark is an order in the picture. The JSON names are short, because there may be many marks.
type Mark struct {
	Tick   uint64    `json:"t"`
	Side   core.Side `json:"s"`
	Price  number    `json:"p"`
	Qty    number    `json:"q"`
	Reason string    `json:"w"`
}

// number is a Value that is written as a JSON number. It is only for drawing.
type number fixed.Value

// MarshalJSON writes the exact decimal.
func (n number) MarshalJSON() ([]byte, error) { return []byte(fixed.Value(n).String()), nil }

// band holds a series' lowest and highest value by column.
type band struct {
	Low  []number `json:"low"`
	High []number `json:"high"`
}

// interval is a range of ticks, with both ends included.
type interval struct {
	From   uint64 `json:"from"`
	To     uint64 `json:"to"`
	Reason string `json:"why"`
}

// strips are the bits that are shown over time. A good bit marks a healthy state, and the others
// are warnings.
var strips = []struct {
	name string
	good bool
	bit  func(*Tick) bool
}{
	{"fresh", true, func(t *Tick) bool { return t.Facts.Fresh.OK }},
	{"profit", true, func(t *Tick) bool { return t.Facts.Profit.OK }},
	{"cooldown", true, func(t *Tick) bool { return t.Facts.Cooldown }},
	{"risk", true, func(t *Tick) bool { return t.Facts.Risk.OK }},
	{"echo", false, func(t *Tick) bool { return t.Facts.Echo }},
	{"quarantine", false, func(t *Tick) bool { return t.Quarantine.Active }},
	{"holding", true, func(t *Tick) bool { return t.Holding }},
}

// Tick is what a picture shows of a tick.
type Tick struct {
	Tick uint64
	// MS is the tick's time in Unix milliseconds.
	MS         int64
	Facts      *core.Facts
	Quarantine *core.Quarantine
	Holding    bool
	Equity     fixed.Value
	// Drawdown is in millionths of the peak of equity.
	Drawdown int64
}

// Empty reports whether no tick was added.
func (p *Picture) Empty() bool { return len(p.counts) == 0 }

// Add adds the next tick. Ticks before the first price are left out. After a gap in the ticks'
// numbers the picture starts over.
func (p *Picture) Add(t *Tick) {
	if p.Empty() && t.Facts.Price == 0 {
		return
	}
	if !p.Empty() && t.Tick != p.last+1 {
		hold := p.Hold
		*p = *New(p.columns, p.rolling)
		p.Hold = hold
	}
	if p.Empty() {
		p.first = t.Tick
	}
	p.last = t.Tick
	if p.column(t.Tick) == p.columns {
		p.makeRoom()
	}
	c := p.column(t.Tick)
	if c == len(p.counts) {
		p.begin(t)
	}
	p.counts[c]++
	p.price.add(c, t.Facts.Price)
	p.equity.add(c, t.Equity)
	p.drawdown[c] = max(p.drawdown[c], t.Drawdown)
	for i := range strips {
		if strips[i].bit(t) {
			p.set[i][c]++
		}
	}
	p.quarantine(t)
}

// begin begins a column.
func (p *Picture) begin(t *Tick) {
	p.times, p.counts, p.drawdown = append(p.times, t.MS), append(p.counts, 0), append(p.drawdown, 0)
	p.price.begin(t.Facts.Price)
	p.equity.begin(t.Equity)
	for i := range p.set {
		p.set[i] = append(p.set[i], 0)
	}
}

func (b *band) begin(v fixed.Value) {
	b.Low, b.High = append(b.Low, number(v)), append(b.High, number(v))
}

func (b *band) add(c int, v fixed.Value) {
	b.Low[c], b.High[c] = min(b.Low[c], number(v)), max(b.High[c], number(v))
}

func (p *Picture) column(tick uint64) int { return int((tick - p.first) / p.width) }

// quarantine records a tick in quarantine. Quarantines that share a column are merged.
func (p *Picture) quarantine(t *Tick) {
	before := p.incident
	if p.incident = t.Quarantine.Incident; !t.Quarantine.Active {
		return
	}
	if n := len(p.quarantines); n > 0 && (t.Quarantine.Incident == before || p.column(p.quarantines[n-1].To) == p.column(t.Tick)) {
		p.quarantines[n-1].To = t.Tick
		return
	}
	p.quarantines = append(p.quarantines, interval{From: t.Tick, To: t.Tick, Reason: string(t.Quarantine.Reason)})
}

// Mark adds an order of the last tick. A column keeps the first one of each side.
func (p *Picture) Mark(side core.Side, price, qty fixed.Value, reason string) {
	if !p.Empty() {
		p.mark(Mark{Tick: p.last, Side: side, Price: number(price), Qty: number(qty), Reason: reason})
	}
}

func (p *Picture) mark(m Mark) {
	for i := len(p.marks) - 1; i >= 0 && p.column(p.marks[i].Tick) == p.column(m.Tick); i-- {
		if p.marks[i].Side == m.Side {
			return
		}
	}
	p.marks = append(p.marks, m)
}

// makeRoom makes room for a column.
func (p *Picture) makeRoom() {
	if p.rolling {
		p.drop()
		return
	}
	p.width *= 2
	least, most := func(a, b number) number { return min(a, b) }, func(a, b number) number { return max(a, b) }
	sum := func(a, b int64) int64 { return a + b }
	p.times = halve(p.times, func(a, _ int64) int64 { return a })
	p.counts = halve(p.counts, sum)
	p.drawdown = halve(p.drawdown, func(a, b int64) int64 { return max(a, b) })
	p.price = band{halve(p.price.Low, least), halve(p.price.High, most)}
	p.equity = band{halve(p.equity.Low, least), halve(p.equity.High, most)}
	for i := range p.set {
		p.set[i] = halve(p.set[i], sum)
	}
	marks, quarantines := p.marks, p.quarantines
	p.marks, p.quarantines = p.marks[:0], p.quarantines[:0]
	for _, m := range marks {
		p.mark(m)
	}
	for _, q := range quarantines {
		if n := len(p.quarantines); n > 0 && p.column(p.quarantines[n-1].To) == p.column(q.From) {
			p.quarantines[n-1].To = q.To
			continue
		}
		p.quarantines = append(p.quarantines, q)
	}
}

// halve merges adjacent columns, in place.
func halve[T any](s []T, join func(a, b T) T) []T {
	half := s[:0]
	for i := 0; i < len(s); i += 2 {
		if i+1 == len(s) {
			half = append(half, s[i])
			break
		}
		half = append(half, join(s[i], s[i+1]))
	}
	return half
}

// drop removes the oldest column, with what it marks.
func (p *Picture) drop() {
	p.first += p.width
	p.times, p.counts, p.drawdown = shift(p.times), shift(p.counts), shift(p.drawdown)
	p.price, p.equity = band{shift(p.price.Low), shift(p.price.High)}, band{shift(p.equity.Low), shift(p.equity.High)}
	for i := range p.set {
		p.set[i] = shift(p.set[i])
	}
	for len(p.marks) > 0 && p.marks[0].Tick < p.first {
		p.marks = shift(p.marks)
	}
	if len(p.quarantines) > 0 && p.quarantines[0].To < p.first {
		p.quarantines = shift(p.quarantines)
	}
	if len(p.quarantines) > 0 {
		p.quarantines[0].From = max(p.quarantines[0].From, p.first)
	}
}

// shift removes the first element, in place.
func shift[T any](s []T) []T { return append(s[:0], s[1:]...) }

// MarshalJSON writes the picture as the script reads it.
func (p *Picture) MarshalJSON() ([]byte, error) {
	type strip struct {
		Name string `json:"name"`
		Good bool   `json:"good"`
		// Share is the part of each column's ticks in which the bit was set, in percent.
		Share []int64 `json:"share"`
	}
	shown := make([]strip, len(strips))
	for i := range strips {
		shown[i] = strip{strips[i].name, strips[i].good, make([]int64, len(p.counts))}
		for c, n := range p.set[i] {
			shown[i].Share[c] = (n*100 + p.counts[c] - 1) / p.counts[c] // rounded up, so that one tick of many is still visible
		}
	}
	return json.Marshal(struct {
		First       uint64     `json:"first"`
		Last        uint64     `json:"last"`
		Width       uint64     `json:"width"`
		Times       []int64    `json:"times"`
		Price       band       `json:"price"`
		Equity      band       `json:"equity"`
		Drawdown    []int64    `json:"drawdown"`
		Strips      []strip    `json:"strips"`
		Marks       []Mark     `json:"marks"`
		Quarantines []interval `json:"quarantines"`
		Hold        number     `json:"hold"`
	}{p.first, p.last, p.width, p.times, p.price, p.equity, p.drawdown, shown, p.marks, p.quarantines, number(p.Hold)})
}
