package backtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// recording is the ledger behind a [Data] of the kind Ticks.
type recording struct {
	dir string
	// boot is the last boot record of the period.
	boot *core.Boot
	// end is the sequence number after the period. It stays fixed, although the agent may be running.
	end uint64
	// pruned is true if records of the period are missing, so that it begins later.
	pruned bool
}

// ReadLedger returns the ticks of the ledger in dir, from the time from to before the time to. A zero time is
// no limit. It takes no lock, so the agent may be running. If retention has deleted records of that period, the
// result begins at the first snapshot after the last of them.
//
// It fails if the ledger is damaged, or if the period has no tick with a price.
func ReadLedger(ctx context.Context, dir string, from, to time.Time) (*Data, error) {
	index := ledgerIndex{Data: &Data{Kind: Ticks, ledger: &recording{dir: dir}}, to: to}
	var start records.Start
	if !from.IsZero() {
		start.MS = from.UnixMilli()
	}
	if err := records.Read(ctx, dir, start, index.take); err != nil {
		return nil, err
	}
	d := index.Data
	if last := len(d.Rows) - 1; index.ordering && last >= 0 && d.seqs[last] == d.ledger.end-1 {
		d.Rows = d.Rows[:last]
	}
	if index.ordering { // The running agent is about to record that order's outcome.
		d.ledger.end--
	}
	if len(d.Rows) == 0 {
		return nil, index.whyEmpty(from)
	}
	d.seqs = append(d.seqs[:len(d.Rows)], d.ledger.end)
	return d, nil
}

// Boot returns the last boot record of a ledger's period, and nil for other data.
func (d *Data) Boot() *core.Boot {
	if d.ledger == nil {
		return nil
	}
	return d.ledger.boot
}

// ledgerIndex lists the ticks of a ledger at which a run can begin.
type ledgerIndex struct {
	*Data
	to time.Time
	// known is true while the state follows from the records so far.
	known bool
	// ordering is true if the last record has ordered or cancelled something.
	ordering bool
	// lastMS is the time of the last record, or 0 before the first.
	lastMS int64
}

func (x *ledgerIndex) take(rec *records.Record) error {
	l := x.ledger
	respondsToOrder := x.ordering && rec.Kind == ledger.KindOutcome
	if !x.to.IsZero() && rec.MS >= x.to.UnixMilli() && !respondsToOrder {
		x.lastMS = rec.MS
		return records.Stop
	}
	if rec.Seq != l.end {
		l.pruned = l.pruned || rec.Pruned != nil && !rec.Early
		l.boot = nil
		x.Rows = nil
		x.seqs = nil
		x.known = false
	}
	l.end = rec.Seq + 1
	x.lastMS = rec.MS
	x.known = x.known || rec.Seq == 0 || rec.Kind == ledger.KindSnapshot && rec.Boot() != nil
	ordering, err := ordersSomething(rec)
	if err != nil {
		return err
	}
	x.ordering = ordering
	if rec.Kind != ledger.KindTick || !x.known || rec.Early && x.Rows == nil {
		return nil
	}
	return x.addTick(rec)
}

func ordersSomething(rec *records.Record) (bool, error) {
	if rec.Kind != ledger.KindTick && rec.Kind != ledger.KindStep || !rec.HasBooks() {
		return false, nil
	}
	var decided struct {
		Act    *struct{}
		Cancel string
	}
	err := rec.Decode(&decided)
	return decided.Act != nil || decided.Cancel != "", err
}

func (x *ledgerIndex) addTick(rec *records.Record) error {
	t, err := rec.Glance()
	if err != nil {
		return err
	}
	row := Row{MS: rec.MS, Price: t.Facts.Price}
	if n := len(x.Rows); n > 0 {
		row.MS = max(row.MS, x.Rows[n-1].MS) // A clock may step back.
		row.Price = cmp.Or(row.Price, x.Rows[n-1].Price)
	}
	if row.Price == 0 {
		return nil
	}
	x.Rows = append(x.Rows, row)
	x.seqs = append(x.seqs, rec.Seq)
	x.ledger.boot = rec.Boot()
	return nil
}

func (x *ledgerIndex) whyEmpty(from time.Time) error {
	switch {
	case x.lastMS == 0:
		return errors.New("expected a ledger, found no records")
	case !from.IsZero() && x.lastMS < from.UnixMilli():
		return fmt.Errorf("--from: expected a time before the ledger's end, which is %s, found %s",
			second(x.lastMS), second(from.UnixMilli()))
	case x.ledger.pruned && !x.known:
		return errors.New("expected a snapshot and a tick after the pruned records, found none; " +
			"if the agent has an archive, fetch the whole ledger from there")
	case from.IsZero() && x.to.IsZero():
		return errors.New("expected a tick with a price in the ledger, found none yet")
	}
	return errors.New("--from and --to: expected a tick with a price in that period, found none")
}

// second formats a Unix time in milliseconds to the second.
func second(ms int64) string { return moment(ms - ms%1000) }
