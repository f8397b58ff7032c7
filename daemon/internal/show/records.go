package show

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// Filter selects records for Records. The zero value shows all records as a table.
type Filter struct {
	Kinds []ledger.Kind // empty means every kind
	From  uint64        // the first sequence number to look at
	Limit uint64        // at most that many records; 0 means no limit
	// FromTick and ToTick select records whose body has a member "tick" from FromTick to ToTick. If
	// both are 0, records without a tick are shown too.
	FromTick uint64
	ToTick   uint64 // 0 means no upper bound
	records.Period
	JSON bool // write the exact lines of the segments instead of a table
}

// Records writes records of the ledger in dir to w, oldest first. It skips pruned records, and notes
// that in the table. It returns the error that reading ends with, after it has written all records
// before it. It also fails if a write to w does.
func Records(ctx context.Context, w io.Writer, dir string, filter Filter) error {
	s := recordPrinter{filter: filter, out: bufio.NewWriter(w), next: filter.From}
	s.header()
	return errors.Join(s.all(ctx, dir), s.out.Flush())
}

// Follow does what Records does, and then writes new records until ctx is done. It polls for them at
// the interval every. It fails as [Records] does. The end of ctx is not an error.
func Follow(ctx context.Context, w io.Writer, dir string, filter Filter, every time.Duration) error {
	s := recordPrinter{filter: filter, out: bufio.NewWriter(w), next: filter.From}
	s.header()
	look := time.NewTicker(every)
	defer look.Stop()
	for {
		err := s.all(ctx, dir)
		if errors.Is(err, ctx.Err()) {
			err = nil
		}
		if err := errors.Join(err, s.out.Flush()); err != nil || s.done {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-look.C:
		}
	}
}

// recordPrinter writes the records that a filter selects.
type recordPrinter struct {
	filter Filter
	out    *bufio.Writer
	shown  uint64
	next   uint64 // the sequence number after the last record looked at
	done   bool   // the limit or the last tick is reached
}

func (s *recordPrinter) header() {
	if !s.filter.JSON {
		fmt.Fprintf(s.out, "%8s  %-24s  %-8s  %5s  %8s  %-16s  %s\n",
			"SEQ", "TIME", "KIND", "EPOCH", "TICK", "LEAF", "BODY")
	}
}

// all writes the records from s.next on. A clock may have been set back, so a record after the period
// ends nothing. Only the sealed segments that have no earlier record are skipped.
func (s *recordPrinter) all(ctx context.Context, dir string) error {
	if s.filter.UntilMS == 0 {
		return s.upTo(ctx, dir, math.MaxUint64)
	}
	index, err := ledger.ReadIndex(dir)
	if err != nil {
		return err
	}
	later, unsealed := index.Later(s.filter.UntilMS)
	if s.next < later && later < unsealed {
		if err := s.upTo(ctx, dir, later); err != nil || s.done {
			return err
		}
	}
	if s.next >= later || later < unsealed {
		s.next = max(s.next, unsealed)
	}
	return s.upTo(ctx, dir, math.MaxUint64)
}

// upTo writes the records from s.next to before end, and notes pruned ones.
func (s *recordPrinter) upTo(ctx context.Context, dir string, end uint64) error {
	f := &s.filter
	start := records.Start{Seq: s.next, Tick: f.FromTick, MS: f.SinceMS, Bare: true}
	return records.Read(ctx, dir, start, func(rec *records.Record) error {
		if rec.Pruned != nil && !f.JSON {
			fmt.Fprintf(s.out, "%8d  %s\n", rec.Pruned.From, rec.Pruned)
		}
		tick := records.TickNumber(rec.Body)
		if f.ToTick > 0 && tick > f.ToTick {
			s.done = true
		}
		if rec.Seq >= end || s.done {
			return records.Stop
		}
		s.next = rec.Seq + 1
		if !f.admits(rec.Raw, tick) {
			return nil
		}
		return s.write(rec.Raw, tick)
	})
}

// write writes a record. It returns records.Stop after the last one that the limit allows.
func (s *recordPrinter) write(r *ledger.Record, tick uint64) (err error) {
	if s.filter.JSON {
		_, err = fmt.Fprintf(s.out, "%s\n", r.Line)
	} else {
		err = writeRow(s.out, r, tick)
	}
	s.shown++
	s.done = s.shown == s.filter.Limit
	if s.done && err == nil {
		return records.Stop
	}
	return err
}

func (f *Filter) admits(r *ledger.Record, tick uint64) bool {
	if len(f.Kinds) > 0 && !slices.Contains(f.Kinds, r.Kind) {
		return false
	}
	if !f.Contains(r.UnixMilli) {
		return false
	}
	if f.FromTick == 0 && f.ToTick == 0 {
		return true
	}
	return tick >= max(f.FromTick, 1)
}

func writeRow(w io.Writer, r *ledger.Record, tick uint64) error {
	number := "-"
	if tick > 0 {
		number = strconv.FormatUint(tick, 10)
	}
	at := time.UnixMilli(r.UnixMilli).UTC().Format("2006-01-02T15:04:05.000Z")
	_, err := fmt.Fprintf(w, "%8d  %-24s  %-8s  %5d  %8s  %-16.16s  %s\n",
		r.Seq, at, r.Kind, r.Epoch, number, ledger.LeafOf(r.Line), shorten(r.Body(), 100))
	return err
}

// shorten cuts b to at most n bytes, but never within a character.
func shorten(b []byte, n int) string {
	if len(b) <= n {
		return string(b)
	}
	for n > 0 && !utf8.RuneStart(b[n]) {
		n--
	}
	return string(b[:n]) + "..."
}
