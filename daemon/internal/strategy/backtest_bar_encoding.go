package strategy

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// column is a field of all bars in a backtest's request.
type column struct {
	name string
	// text appends the field as a JSON number.
	text func([]byte, *Bar) []byte
	// bits returns the field as an int64 or a float64.
	bits func(*Bar) uint64
}

// columns are in the order of a packed request.
var columns = []column{
	{
		name: "time",
		text: func(b []byte, bar *Bar) []byte { return strconv.AppendInt(b, bar.MS, 10) },
		bits: func(bar *Bar) uint64 { return uint64(bar.MS) },
	},
	priceColumn("open", func(bar *Bar) fixed.Value { return bar.Open }),
	priceColumn("high", func(bar *Bar) fixed.Value { return bar.High }),
	priceColumn("low", func(bar *Bar) fixed.Value { return bar.Low }),
	priceColumn("close", func(bar *Bar) fixed.Value { return bar.Close }),
	{
		name: "volume",
		text: func(b []byte, bar *Bar) []byte { return append(b, bar.Volume.String()...) },
		bits: func(bar *Bar) uint64 { return floatBits(bar.Volume.String()) },
	},
}

// priceColumn returns a column of prices. Its binary form is the float64 that parsing the JSON text
// would give, so that a strategy sees the same numbers as in live trading.
func priceColumn(name string, price func(*Bar) fixed.Value) column {
	return column{
		name: name,
		text: func(b []byte, bar *Bar) []byte { return Number(price(bar)).append(b, "") },
		bits: func(bar *Bar) uint64 {
			v := price(bar)
			if v > 1<<53 { // the conversion would round, and the division again
				return floatBits(v.String())
			}
			return math.Float64bits(float64(v) / float64(fixed.One))
		},
	}
}

func floatBits(decimal string) uint64 {
	f, _ := strconv.ParseFloat(decimal, 64) // infinite if it is out of range
	return math.Float64bits(f)
}

// writeColumns writes the request for the signals of all candles. out.Flush returns any error.
func (w *worker) writeColumns(out *bufio.Writer, r recording) {
	packed := w.last.Packed
	line := []byte{'{'}
	if w.args != nil {
		list, _ := json.Marshal(w.args) // strings never fail
		line = fmt.Appendf(line, `"args":%s,`, list)
	}
	if w.kept {
		line = fmt.Appendf(line, `"from":%d,`, r.first)
	} else if packed && r.offerKeep {
		line = append(line, `"keep":true,`...)
	}
	line = appendColumns(line, r.candles, packed)
	line = appendSeries(line, r.intervalMS, r.series, packed)
	line = appendPlot(line, r.plot)
	_, _ = out.Write(append(line, "}\n"...))
	if packed && !w.kept {
		writePacked(out, r.candles)
	}
	if packed {
		for _, s := range r.series {
			writePacked(out, s.Bars)
		}
	}
}

// writePacked writes each column, with 8 bytes for a bar.
func writePacked(w io.Writer, bars []Bar) {
	fields := make([]byte, 8*len(bars))
	for _, c := range columns {
		for i := range bars {
			binary.NativeEndian.PutUint64(fields[8*i:], c.bits(&bars[i]))
		}
		_, _ = w.Write(fields)
	}
}

// appendSeries appends the members that a request has if there are further series.
func appendSeries(b []byte, intervalMS int64, series []Series, packed bool) []byte {
	if len(series) == 0 {
		return b
	}
	b = fmt.Appendf(b, `,"interval":%d,"series":[`, intervalMS)
	for i, s := range series {
		if i > 0 {
			b = append(b, ',')
		}
		name, _ := json.Marshal(s.Name) // a string never fails
		b = fmt.Appendf(b, `{"name":%s,"interval":%d,`, name, s.IntervalMS)
		b = append(appendColumns(b, s.Bars, packed), '}')
	}
	return append(b, ']')
}

// appendColumns appends a member with a JSON list for each column, or with the number of packed bars.
func appendColumns(b []byte, bars []Bar, packed bool) []byte {
	if packed {
		return fmt.Appendf(b, `"packed":%d`, len(bars))
	}
	before := `"candles":{`
	for _, c := range columns {
		b = fmt.Appendf(b, "%s%q:[", before, c.name)
		for i := range bars {
			if i > 0 {
				b = append(b, ',')
			}
			b = c.text(b, &bars[i])
		}
		before = "],"
	}
	return append(b, "]}"...)
}
