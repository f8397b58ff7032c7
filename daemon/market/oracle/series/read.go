package series

import (
	"io"
	"time"

	"github.com/taudaemon/taudaemon/daemon/market/candle"
)

// Read reads a price file in any format that a backtest accepts: see candle.Read for those, and for
// the errors. A trade is a row. A candle is a row with its close, at its open time. Trades of one
// millisecond may become one row.
func Read(name string, r io.Reader) (*Series, error) {
	file, err := candle.Read(name, r, time.Millisecond)
	if err != nil {
		return nil, err
	}
	s := &Series{Name: name}
	for _, t := range file.Trades {
		s.Rows = append(s.Rows, Row{MS: t.MS, Price: t.Price, Volume: t.Quantity.Clamped()})
	}
	for _, c := range file.Candles {
		s.Rows = append(s.Rows, Row{MS: c.MS, Price: c.Close, Volume: c.Volume.Clamped()})
	}
	return s, nil
}
