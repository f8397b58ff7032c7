package strategy

import (
	"context"
	"encoding/json"
	"math"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
)

// Plotter is a strategy that can draw lines while the agent runs.
type Plotter interface {
	PlotTo(show func(indicator.Table), tick time.Duration)
}

// plotter collects the lines of a running strategy. It asks for each candle once, so a line shows
// what the strategy saw at the time. The zero value asks for none.
type plotter struct {
	show   func(indicator.Table)
	tickMS int64
	newest int64 // the open time of the last bar that has values
	table  indicator.Table
}

// PlotTo makes each request ask for the strategy's lines. show gets them, and must not block. tick
// is the time between ticks if a bar is sampled from several of them, and otherwise 0.
func (p *plotter) PlotTo(show func(indicator.Table), tick time.Duration) {
	*p = plotter{show: show, tickMS: tick.Milliseconds(), newest: math.MinInt64}
}

// unplotted returns the times of the request's bars that have no values yet.
func (p *plotter) unplotted(q *Request) (times []int64) {
	if p.show == nil {
		return nil
	}
	last := p.newest
	for _, bar := range slices.Concat(q.History[max(len(q.History)+1-indicator.MaxLive, 0):], []Bar{q.Bar}) {
		if bar.MS > last {
			last = bar.MS
			times = append(times, last)
		}
	}
	return times
}

// plotted shows the lines of the response to q.
func (p *plotter) plotted(q *Request, text []byte) {
	if len(q.plot) == 0 {
		return
	}
	p.newest = q.plot[len(q.plot)-1]
	p.table = p.table.Then(indicator.Parse(text, p.drawnAt(q)))
	p.show(p.table)
}

// drawnAt returns the time from which each value is drawn. The value of a bar of several ticks
// belongs on the last of them. On the first, the line would seem to know the future.
func (p *plotter) drawnAt(q *Request) (times []int64) {
	if p.tickMS == 0 {
		return q.plot
	}
	for i, next := range q.plot[1:] {
		// A bar ends one tick before the next begins. Half a tick more allows for uneven ticks.
		times = append(times, max(q.plot[i], next-p.tickMS*3/2))
	}
	return append(times, q.Time.UnixMilli())
}

func appendPlot(b []byte, times []int64) []byte {
	if len(times) == 0 {
		return b
	}
	list, _ := json.Marshal(times) // integers never fail
	return append(append(b, `,"plot":`...), list...)
}

// Lines computes the strategy once more, and returns its lines at the candles that open at times.
// Call it after the run, and before the Batch is closed.
func (s *Signals) Lines(ctx context.Context, times []int64) (indicator.Table, error) {
	if s.lines == nil {
		return indicator.Table{}, nil
	}
	return s.lines(ctx, times)
}

func (b *Batch) lines(
	ctx context.Context, p *Program, key string, all recording, times []int64,
) (indicator.Table, error) {
	w, err := b.worker(ctx, p, key, all)
	if err != nil {
		return indicator.Table{}, err
	}
	defer w.busy.Store(false)
	w.loaded = ""
	all.plot = times
	got, err := w.sendColumns(ctx, all)
	return indicator.Parse(got.Plot, times), err
}
