package backtest

import (
	"cmp"
	"fmt"
	"math"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// part has each market's data for one period. A market with fewer than two rows in it is nil.
type part []*Data

func (p part) period() Period {
	all := Period{FromMS: math.MaxInt64, ToMS: math.MinInt64}
	for _, d := range p {
		if d != nil {
			all = all.union(periodOf(d))
		}
	}
	return all
}

// parts splits the time of all recordings: first the in-sample part, then the folds. The lead-in of
// each is all that comes before it. The times are the same for all candidates.
func (s *Search) parts(c *Candidate) ([]part, error) {
	whole := Period{FromMS: math.MaxInt64, ToMS: math.MinInt64}
	for _, m := range s.Markets {
		rows := m.Data.Rows[m.Data.LeadIn:]
		whole = whole.union(Period{rows[0].MS, rows[len(rows)-1].MS})
	}
	span := whole.ToMS - whole.FromMS
	searched := span * (100 - s.HoldoutPercent) / 100
	var parts []part
	begin := whole.FromMS
	for i := range s.Folds + 1 {
		end := whole.FromMS + searched + (span-searched)*int64(i)/int64(s.Folds)
		if i == s.Folds {
			end++ // it includes the last row
		}
		p := make(part, len(s.Markets))
		most := 0
		for j, m := range s.Markets {
			d := cmp.Or(c.Agents[j].Data, m.Data)
			from := max(d.rowAt(begin-1)+1, d.LeadIn)
			to := d.rowAt(end-1) + 1
			most = max(most, to-from)
			if to-from >= 2 {
				p[j] = d.slice(0, to)
				p[j].LeadIn = from
			}
		}
		if most < 2 {
			return nil, fmt.Errorf("part %d of %d of the recording: expected at least 2 rows, found %d; "+
				"change the out-of-sample share, or use fewer folds",
				i+1, s.Folds+1, most)
		}
		parts = append(parts, p)
		begin = end
	}
	return parts, nil
}

// withWarmUp shortens the warm-up rows to what a newly started agent needs: the strategy's history,
// or the windows of the built-in signal. Otherwise every fold would run over all earlier data
// again.
func (d *Data) withWarmUp(c *config.Config) *Data {
	ticks := warmUpTicks(c)
	first := d.LeadIn - int(ticks)
	if d.Kind == Trades {
		first = d.rowAt(d.Rows[d.LeadIn].MS - ticks*c.Tick.Interval.Milliseconds())
	}
	first = min(max(first, 0), d.LeadIn)
	part := d.slice(first, len(d.Rows))
	part.LeadIn = d.LeadIn - first
	return part
}

// warmUpTicks returns the number of ticks that fill the strategy's history, or the windows of the
// built-in signal.
func warmUpTicks(c *config.Config) int64 {
	signal := &c.Params.Signal
	return max((c.Strategy.History+1)*max(c.Strategy.Every, 1),
		int64(max(signal.BandWindow, signal.TrendWindow, signal.VolumeWindow)))
}
