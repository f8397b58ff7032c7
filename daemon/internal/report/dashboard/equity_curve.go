package dashboard

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// curvePoints bounds the points of a curve.
const curvePoints = 600

type point struct {
	ms     int64
	equity fixed.Value
}

// curve is equity over time. It keeps its first point, and the last of each period. The period
// doubles whenever the curve is full. Unlike charts, whose columns count ticks, curves can be
// summed across agents.
type curve struct {
	points []point
	shift  int // a period has 1<<shift ms
}

func (c *curve) tick(t *core.Tick) {
	if t.Facts.Fresh.OK || t.Position == 0 && t.Facts.Equity > 0 {
		c.add(point{t.Obs.MS, t.Facts.Equity})
	}
}

// rebase moves the equity that has been drawn so far by a change of capital, so that a deposit does
// not look like a gain. A capital of 0 is unknown. The caller holds p.mu.
func (p *Page) rebase(before, after fixed.Value) {
	if before == after || before == 0 || after == 0 {
		return
	}
	deposit := after - before
	for i := range p.equity.points {
		p.equity.points[i].equity += deposit
	}
	p.plots.newest.Equity += deposit
	p.plots.latest.ShiftEquity(deposit)
	p.plots.whole.ShiftEquity(deposit)
	p.plots.sampled.ShiftEquity(deposit)
}

// add appends a point. It drops later ones, which exist if the clock was set back.
func (c *curve) add(p point) {
	n := len(c.points)
	for n > 0 && c.points[n-1].ms >= p.ms {
		n--
	}
	if n > 1 && c.points[n-1].ms>>c.shift == p.ms>>c.shift {
		n--
	}
	c.points = append(c.points[:n], p)
	if len(c.points) > curvePoints {
		coarser := curve{shift: c.shift + 1}
		for _, kept := range c.points {
			coarser.add(kept)
		}
		*c = coarser
	}
}

// sumCurves adds up equity curves through the time until, carrying each curve's last value forward.
// The sum starts where the newest curve starts, so that a new agent's capital does not look like a
// gain.
func sumCurves(curves [][]point, until int64) []point {
	var times []int64
	var begin int64
	for _, points := range curves {
		if len(points) == 0 {
			return nil
		}
		begin = max(begin, points[0].ms)
		for _, p := range points {
			times = append(times, p.ms)
		}
	}
	times = slices.DeleteFunc(times, func(ms int64) bool { return ms < begin || ms > until })
	slices.Sort(times)
	latest := make([]int, len(curves))
	var sum curve
	for _, ms := range times {
		var total fixed.Value
		for i, points := range curves {
			for latest[i]+1 < len(points) && points[latest[i]+1].ms <= ms {
				latest[i]++
			}
			var err error
			if total, err = total.Add(points[latest[i]].equity); err != nil {
				return nil
			}
		}
		sum.add(point{ms, total})
	}
	return sum.points
}
