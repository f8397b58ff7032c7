package proposal

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// SeriesSource is implemented by Candles that also deliver strategy.series.
type SeriesSource interface {
	// SeriesCandles returns the closed candles of series i, oldest first. They are immutable, and
	// some may be newer than the tick. err is why the newest may be missing. It must not block.
	SeriesCandles(i int) (closed []candle.Candle, err error)
}

// takeSeries gives each additional series the candles that had closed when the tick's own candle
// closed. If a series lacks one, the tick's candles are marked stale, which blocks a buy. Live
// agents and backtests share this code.
func (c *Collector) takeSeries(own *core.Candles) {
	closeMS := own.MS + c.IntervalMS
	late := ""
	for i := range c.Series {
		s := &c.Series[i]
		var err error
		if source, ok := c.Candles.(SeriesSource); ok {
			s.Bars, err = source.SeriesCandles(i)
		}
		*s = s.At(closeMS)
		if late != "" || !candle.Overdue(s.Bars, s.IntervalMS, closeMS) {
			continue
		}
		late = s.Name
		own.Stale = true
		own.Late = "the series " + s.Name + " lacks its latest candle"
		if err != nil {
			own.Late = core.Clip(fmt.Sprintf("%s (%v)", own.Late, err))
		}
	}
	if late != "" && late != c.lateSeries {
		logging.Warn(c.Log, "not buying while "+own.Late)
	}
	c.lateSeries = late
}
