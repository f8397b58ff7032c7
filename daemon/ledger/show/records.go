// Package show prints the records of a ledger, as a table or as the lines of its segments.
package show

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/taudaemon/taudaemon/daemon/ledger"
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
	SinceMS  int64  // only records of this time (Unix milliseconds) and later
	UntilMS  int64  // only records of this time and earlier; 0 means no upper bound
	JSON     bool   // write the exact lines of the segments instead of a table
}

// Records writes records of the ledger in dir to w, oldest first. It skips pruned records, and notes
// that in the table. It returns the error that Scan ends with, after it has written all records
// before it. It also fails if a write to w does.
func Records(w io.Writer, dir string, filter Filter) error {
	s := recordPrinter{filter: filter, out: bufio.NewWriter(w)}
	s.header()
	return errors.Join(s.all(dir, filter.From), s.out.Flush())
}

// Follow does what Records does, and then writes new records until ctx is done. It polls for them at
// the interval every. It fails as [Records] does. The end of ctx is not an error.
func Follow(ctx context.Context, w io.Writer, dir string, filter Filter, every time.Duration) error {
	s := recordPrinter{filter: filter, out: bufio.NewWriter(w), next: filter.From}
	s.header()
	look := time.NewTicker(every)
	defer look.Stop()
	for {
		if err := errors.Join(s.all(dir, s.next), s.out.Flush()); err != nil || s.full() {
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
}

func (s *recordPrinter) header() {
	if !s.filter.JSON {
		fmt.Fprintf(s.out, "%8s  %-24s  %-8s  %5s  %8s  %-16s  %s\n",
			"SEQ", "TIME", "KIND", "EPOCH", "TICK", "LEAF", "BODY")
	}
}

func (s *recordPrinter) full() bool { return s.filter.Limit > 0 && s.shown == s.filter.Limit }

// all writes the records from sequence number from on, and skips pruned ones.
func (s *recordPrinter) all(dir string, from uint64) error {
	for {
		err := s.some(dir, from)
		var pruned *ledger.PrunedError
		if !errors.As(err, &pruned) {
			return err
		}
		if !s.filter.JSON {
			fmt.Fprintf(s.out, "%8d  %s\n", pruned.From, pruned)
		}
		from = pruned.To
	}
}

func (s *recordPrinter) some(dir string, from uint64) error {
	for r, err := range ledger.Scan(dir, from) {
		if err != nil {
			return err
		}
		s.next = r.Seq + 1
		tick := tickOf(r)
		if !s.filter.admits(r, tick) {
			continue
		}
		if s.filter.JSON {
			_, err = s.out.Write(append(r.Line, '\n'))
		} else {
			err = writeRow(s.out, r, tick)
		}
		if err != nil {
			return err
		}
		if s.shown++; s.full() {
			break
		}
	}
	return nil
}

// tickOf returns the tick number in the body's member "tick", or nil if there is none.
func tickOf(r *ledger.Record) *uint64 {
	var body struct {
		Tick json.RawMessage `json:"tick"`
	}
	if json.Unmarshal(r.Line, &body) != nil {
		return nil
	}
	tick, err := strconv.ParseUint(string(body.Tick), 10, 64)
	if err != nil {
		return nil
	}
	return &tick
}

func (f *Filter) admits(r *ledger.Record, tick *uint64) bool {
	if len(f.Kinds) > 0 && !slices.Contains(f.Kinds, r.Kind) {
		return false
	}
	if r.UnixMilli < f.SinceMS || f.UntilMS > 0 && r.UnixMilli > f.UntilMS {
		return false
	}
	if f.FromTick == 0 && f.ToTick == 0 {
		return true
	}
	return tick != nil && *tick >= f.FromTick && (f.ToTick == 0 || *tick <= f.ToTick)
}

func writeRow(w io.Writer, r *ledger.Record, tick *uint64) error {
	number := "-"
	if tick != nil {
		number = strconv.FormatUint(*tick, 10)
	}
	at := time.UnixMilli(r.UnixMilli).UTC().Format("2006-01-02T15:04:05.000Z")
	_, err := fmt.Fprintf(w, "%8d  %-24s  %-8s  %5d  %8s  %-16.16s  %s\n",
		r.Seq, at, r.Kind, r.Epoch, number, r.Leaf, shorten(r.Body(), 100))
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
