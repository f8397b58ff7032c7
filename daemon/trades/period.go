package trades

import (
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// This file holds the rule for the trades of a period.
//
//   - A trade belongs to the period in which it ended. It has its buy, even if that came before.
//   - The position at the end of the period is listed as open.
//   - A partial exit belongs to the period of its sale, and a later period lists the trade without it.
//   - The sums are what the books gained within the period, so those of adjacent periods add up.

// Walk calls visit with the records that the trades of a period need, and fails as [records.ReadPeriod]
// does. The records before the period have Early set. They reach back to the buy of a position that is
// held when the period begins.
func Walk(ctx context.Context, dir string, period records.Period, visit func(*records.Record) error) error {
	if period.SinceMS == 0 {
		return records.ReadPeriod(ctx, dir, period, visit)
	}
	var entryTick uint64
	err := records.ReadPeriod(ctx, dir, records.Period{SinceMS: period.SinceMS}, func(rec *records.Record) error {
		books, err := rec.Books()
		if books == nil {
			return err
		}
		if books.Position.Qty > 0 {
			entryTick = books.Position.EntryTick
		} else if books.Open != nil {
			entryTick = books.Tick
		}
		return records.Stop
	})
	if err != nil {
		return err
	}
	start := records.Start{MS: period.SinceMS}
	if entryTick > 0 {
		start = records.Start{Tick: entryTick}
	}
	return records.Read(ctx, dir, start, func(rec *records.Record) error {
		if period.EndsBefore(rec.MS) {
			return records.Stop
		}
		rec.Early = rec.MS < period.SinceMS
		return visit(rec)
	})
}

// ReadPeriod returns the trades of a period of the ledger in dir. It takes no lock, so the agent may be
// running. It fails as [Walk] does, and if a record can't be decoded.
func ReadPeriod(ctx context.Context, dir string, period records.Period) (*List, error) {
	var r Reader
	begun := period.SinceMS == 0
	err := Walk(ctx, dir, period, func(rec *records.Record) error {
		if !begun && !rec.Early {
			begun = true
			r.BeginPeriod(period.SinceMS)
		}
		return r.Take(rec)
	})
	if err != nil {
		return nil, err
	}
	if !begun {
		r.BeginPeriod(period.SinceMS)
	}
	if err := r.NameAgent(ctx, dir); err != nil {
		return nil, err
	}
	list := r.List()
	list.Period = period
	return list, nil
}

// NameAgent gives a Reader that has taken no record the agent's name and market, from the first record of the
// ledger in dir. Call it after a [Walk], whose period may have ended before that record.
func (r *Reader) NameAgent(ctx context.Context, dir string) error {
	if r.next > 0 {
		return nil
	}
	return records.Read(ctx, dir, records.Start{}, func(rec *records.Record) error {
		r.boot = rec.Boot()
		return records.Stop
	})
}

// opening is what a Journal knew when its period began. It is zero for a whole ledger.
type opening struct {
	ms               int64
	realized, burned fixed.Value
}

// BeginPeriod forgets the finished rows and the sums, and keeps the open trade. Call it before the first
// record of a period that begins at the Unix time ms.
func (j *Journal) BeginPeriod(ms int64) {
	j.opening = opening{ms, j.books.realized, j.books.burned}
	j.rows = nil
	j.dropped = 0
	j.totals = Totals{}
	j.Rules = RuleCounter{sold: j.Rules.sold}
}

// since returns the trade without its partial exits before the Unix time ms.
func (t *Trade) since(ms int64) Trade {
	rest := *t
	for len(rest.PartialExits) > 0 && rest.PartialExits[0].ExitMS < ms {
		later := slices.Clip(rest.PartialExits[1:])
		rest = rest.less(&rest.PartialExits[0])
		rest.PartialExits = later
		rest.note("without the parts that were sold before this period")
	}
	return rest
}

// DescribePeriod returns a period in words, or "" if both of its ends are open.
func DescribePeriod(p records.Period) string {
	clock := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.DateTime) }
	switch {
	case p == records.Period{}:
		return ""
	case p.UntilMS == 0:
		return "since " + clock(p.SinceMS) + " UTC"
	case p.SinceMS == 0:
		return "until " + clock(p.UntilMS) + " UTC"
	}
	return "from " + clock(p.SinceMS) + " to " + clock(p.UntilMS) + " UTC"
}
