package chart

import (
	"cmp"
	"encoding/json"
	"slices"
	"sort"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
)

// Point is one candle, with the agent's state at its close.
type Point struct {
	// Tick and Equity are 0 for a candle from before the agent's first tick.
	Tick uint64
	// MS is the open time, in Unix milliseconds.
	MS                     int64
	Open, High, Low, Close fixed.Value
	Equity                 fixed.Value
	// Volume is in base units; 0 if it is unknown.
	Volume float64
	// Drawdown is in millionths of the peak of equity.
	Drawdown int64
	// Stop and TakeProfit are the position's exit levels; 0 for none.
	Stop, TakeProfit fixed.Value
	// Quarantine is the reason of the active quarantine, or empty.
	Quarantine core.AnomalyCode
	// Paused is set if a loss limit allowed no buy, and Blocked if the strategy wanted one in vain.
	Paused, Blocked bool
}

// Order is a filled order. A burn has no price.
type Order struct {
	Side   core.Side   `json:"side"`
	Price  fixed.Value `json:"price"`
	Qty    fixed.Value `json:"qty"`
	Reason string      `json:"reason"`
}

// column is one or more consecutive points, merged.
type column struct {
	Point
	lastMS int64   // the open time of the last point, if there are several
	orders []Order // the first of each side
}

func (c *column) merge(next *column) {
	c.High = max(c.High, next.High)
	c.Low = min(c.Low, next.Low)
	c.Close = next.Close
	c.lastMS = max(next.MS, next.lastMS)
	c.Equity = next.Equity
	c.Drawdown = max(c.Drawdown, next.Drawdown)
	c.Volume += next.Volume
	c.Stop = cmp.Or(next.Stop, c.Stop)
	c.TakeProfit = cmp.Or(next.TakeProfit, c.TakeProfit)
	c.Quarantine = cmp.Or(c.Quarantine, next.Quarantine)
	c.Paused = c.Paused || next.Paused
	c.Blocked = c.Blocked || next.Blocked
	for _, o := range next.orders {
		c.mark(o)
	}
}

func (c *column) mark(o Order) {
	if !slices.ContainsFunc(c.orders, func(had Order) bool { return had.Side == o.Side }) {
		c.orders = append(c.orders, o)
	}
}

// Chart is the data of a run's charts. Use [New], [NewRolling] or [NewPeriodic].
type Chart struct {
	// BuyAndHold, if set, adds the buy-and-hold benchmark to the equity chart.
	BuyAndHold *BuyAndHold
	// Levels, if set, are drawn across the prices.
	Levels *Levels
	// Units label the amounts.
	Units Units
	// Lines are the strategy's. A column shows their values at its last point.
	Lines indicator.Table
	// Note, if set, is a sentence about the lines that is shown below them.
	Note string

	capacity int
	rolling  bool
	periodMS int64 // of a column; 0 unless the points are merged by time
	columns  []column
	width    int // points per column
	points   int // added so far
	last     uint64
}

// Units are what the script needs to show amounts as [explain.Units] does. The currencies may be "".
type Units struct {
	Base  string `json:"base"`
	Quote string `json:"quote"`
	// Decimals is the maximum number of decimal places in an amount of money.
	Decimals int `json:"decimals"`
}

// UnitsOf returns u for the script.
func UnitsOf(u explain.Units) Units {
	return Units{Base: u.Base, Quote: u.Quote, Decimals: u.Decimals()}
}

// Levels are the open position's price levels, as decimals. A level that is not set is empty.
type Levels struct {
	Entry  string `json:"entry"`
	Stop   string `json:"stop"`
	Target string `json:"target"`
	Floor  string `json:"floor"`
}

// BuyAndHold is a benchmark that buys Qty at the price Entry, out of Capital.
type BuyAndHold struct {
	Capital fixed.Value `json:"capital"`
	Qty     fixed.Value `json:"qty"`
	Entry   fixed.Value `json:"entry"`
}

// New returns a chart of a whole run. Whenever all columns are full, it merges them in pairs.
func New(columns int) *Chart { return &Chart{capacity: columns + columns%2, width: 1} }

// NewRolling returns a chart of the latest points, one per column.
func NewRolling(columns int) *Chart { return &Chart{capacity: columns, rolling: true, width: 1} }

// NewPeriodic returns a chart of the latest periods, which merges the points of each into a column.
func NewPeriodic(columns int, periodMS int64) *Chart {
	return &Chart{capacity: columns, rolling: true, periodMS: periodMS, width: 1}
}

// Add appends a point. Points without a price are left out.
func (c *Chart) Add(p *Point) {
	if p.Close == 0 {
		return
	}
	c.last = p.Tick
	next := column{Point: *p}
	if c.periodMS > 0 {
		next.MS -= next.MS % c.periodMS
		if n := len(c.columns); n > 0 && next.MS <= c.columns[n-1].MS {
			c.columns[n-1].merge(&next)
			return
		}
	}
	if c.points%c.width != 0 {
		c.columns[len(c.columns)-1].merge(&next)
	} else {
		c.makeRoom()
		c.columns = append(c.columns, next)
	}
	c.points++
}

// ShiftEquity adds an amount to the equity of all points that have one.
func (c *Chart) ShiftEquity(amount fixed.Value) {
	for i := range c.columns {
		if c.columns[i].Equity != 0 {
			c.columns[i].Equity += amount
		}
	}
}

// After returns a copy of c with the points of earlier prepended, up to c's capacity. Points that
// overlap c are skipped. earlier must be sorted oldest first.
func (c *Chart) After(earlier []Point) *Chart {
	if len(c.columns) > 0 {
		earlier = earlier[:sort.Search(len(earlier), func(i int) bool { return earlier[i].MS >= c.columns[0].MS })]
	}
	room := max(c.capacity-c.points, 0)
	earlier = earlier[max(len(earlier)-room, 0):]
	longer := *c
	longer.columns = nil
	for _, p := range earlier {
		longer.columns = append(longer.columns, column{Point: p})
	}
	longer.columns = append(longer.columns, c.columns...)
	longer.points += len(earlier)
	return &longer
}

// Closes returns the closing prices of the columns since a Unix time in milliseconds, oldest first.
func (c *Chart) Closes(since int64) []fixed.Value {
	first := sort.Search(len(c.columns), func(i int) bool { return c.columns[i].MS >= since })
	return series(c.columns[first:], func(k *column) fixed.Value { return k.Close })
}

// Times returns the open time of each column's last point.
func (c *Chart) Times() []int64 {
	return series(c.columns, func(k *column) int64 { return max(k.MS, k.lastMS) })
}

func (c *Chart) makeRoom() {
	switch {
	case len(c.columns) < c.capacity:
	case c.rolling:
		c.columns = slices.Delete(c.columns, 0, 1)
	default:
		for i := range c.capacity / 2 {
			c.columns[i] = c.columns[2*i]
			c.columns[i].merge(&c.columns[2*i+1])
		}
		c.columns = c.columns[:c.capacity/2]
		c.width = 2 * c.width
	}
}

// Mark adds an order to the last column that opened at or before ms, if there is one.
func (c *Chart) Mark(ms int64, o Order) {
	if after := sort.Search(len(c.columns), func(i int) bool { return c.columns[i].MS > ms }); after > 0 {
		c.columns[after-1].mark(o)
	}
}

// number is a Value that is written as a JSON number.
type number fixed.Value

// MarshalJSON writes the exact decimal.
func (n number) MarshalJSON() ([]byte, error) { return fixed.Value(n).AppendText(nil) }

func series[T any](columns []column, of func(*column) T) []T {
	all := make([]T, len(columns))
	for i := range columns {
		all[i] = of(&columns[i])
	}
	return all
}

// MarshalJSON writes one array per series, as chart.js reads them. Ticks and times are differences
// from the previous column, which compress to almost nothing.
func (c *Chart) MarshalJSON() ([]byte, error) {
	type placed struct {
		Column int `json:"column"`
		Order
	}
	orders := []placed{}
	meanings := map[core.AnomalyCode]string{}
	for i := range c.columns {
		if code := c.columns[i].Quarantine; code != "" {
			meanings[code] = explain.Meaning(code)
		}
		for _, o := range c.columns[i].orders {
			orders = append(orders, placed{i, o})
		}
	}
	differences := func(of func(*column) int64) []int64 {
		all := series(c.columns, of)
		for i := len(all) - 1; i > 0; i-- {
			all[i] -= all[i-1]
		}
		return all
	}
	numbers := func(of func(*column) fixed.Value) []number {
		return series(c.columns, func(k *column) number { return number(of(k)) })
	}
	return json.Marshal(map[string]any{
		"last":       c.last,
		"width":      c.width,
		"dropped":    (c.points+c.width-1)/c.width - len(c.columns),
		"hold":       c.BuyAndHold,
		"levels":     c.Levels,
		"lines":      c.Lines.At(c.Times()),
		"note":       c.Note,
		"units":      c.Units,
		"meanings":   meanings,
		"orders":     orders,
		"tick":       differences(func(k *column) int64 { return int64(k.Tick) }),
		"time":       differences(func(k *column) int64 { return k.MS }),
		"open":       numbers(func(k *column) fixed.Value { return k.Open }),
		"high":       numbers(func(k *column) fixed.Value { return k.High }),
		"low":        numbers(func(k *column) fixed.Value { return k.Low }),
		"close":      numbers(func(k *column) fixed.Value { return k.Close }),
		"equity":     numbers(func(k *column) fixed.Value { return k.Equity }),
		"stop":       numbers(func(k *column) fixed.Value { return k.Stop.Rounded() }),
		"takeProfit": numbers(func(k *column) fixed.Value { return k.TakeProfit.Rounded() }),
		"drawdown":   series(c.columns, func(k *column) int64 { return k.Drawdown }),
		"volume":     series(c.columns, func(k *column) float64 { return k.Volume }),
		"paused":     series(c.columns, func(k *column) bool { return k.Paused }),
		"blocked":    series(c.columns, func(k *column) bool { return k.Blocked }),
		"quarantine": series(c.columns, func(k *column) core.AnomalyCode { return k.Quarantine }),
	})
}
