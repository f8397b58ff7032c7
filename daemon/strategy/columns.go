package strategy

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"fmt"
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

// priceColumn packs the float that a JSON parser makes of the text, so that a strategy computes
// with the same numbers as live.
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

// writeColumns writes the request for the signals of all bars. w.Flush returns any error.
func writeColumns(w *bufio.Writer, args []string, bars []Bar, packed bool) {
	fmt.Fprint(w, "{")
	if args != nil {
		list, _ := json.Marshal(args) // strings never fail
		fmt.Fprintf(w, `"args":%s,`, list)
	}
	if packed {
		writePacked(w, bars)
	} else {
		writeLists(w, bars)
	}
}

// writePacked ends the line with the number of bars. Each column follows, with 8 bytes for a bar.
func writePacked(w *bufio.Writer, bars []Bar) {
	fmt.Fprintf(w, "\"packed\":%d}\n", len(bars))
	field := make([]byte, 8)
	for _, c := range columns {
		for i := range bars {
			binary.NativeEndian.PutUint64(field, c.bits(&bars[i]))
			_, _ = w.Write(field)
		}
	}
}

// writeLists ends the line with a JSON list for each column. There is at least one bar.
func writeLists(w *bufio.Writer, bars []Bar) {
	var field []byte
	before := `"candles":{`
	for _, c := range columns {
		fmt.Fprintf(w, "%s%q:", before, c.name)
		separator := byte('[')
		for i := range bars {
			field = c.text(append(field[:0], separator), &bars[i])
			_, _ = w.Write(field)
			separator = ','
		}
		before = "],"
	}
	fmt.Fprint(w, "]}}\n")
}
