package notify

import (
	"cmp"
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// This file holds the rule that carries the messages of trades across a restart.
//
//  1. Each receiver of an agent has a cursor into its ledger.
//  2. A start sends the trades that the cursor lacks, with their times. It reads them in the background, so
//     that the first tick does not wait.
//  3. Without a cursor, a start sends none. That is so for a new receiver, and for a new or restored ledger.

const (
	// A start sends at most the last mostResent trades of the last resentAge.
	mostResent = 10
	resentAge  = 7 * 24 * time.Hour
	// cursorTicks is how often the cursors advance without a trade. It bounds what a start must read.
	cursorTicks = 1000
)

// Ledger is the agent's open ledger.
type Ledger interface {
	Origin() string
	Head() ledger.Head
}

// outcomeRecord identifies the record of a trade. It is zero for any other notification.
type outcomeRecord struct {
	origin string
	seq    uint64
}

// ResendTrades begins to queue the trades of the ledger in dir that have not reached a receiver, and returns
// at once. Call it once, before this run writes a record.
func (n *Notifier) ResendTrades(ctx context.Context, dir string, l Ledger) {
	if n == nil || len(n.receivers) == 0 {
		return
	}
	n.ledger = l
	origin := l.Origin()
	size := l.Head().Size
	ctx, n.endResending = context.WithCancel(context.WithoutCancel(ctx))
	begun := map[string]*cursor{} // A manifest may list one receiver twice.
	for _, r := range n.receivers {
		file := cursorFile(n.stateDir, r.destination())
		if r.cursor = begun[file]; r.cursor != nil {
			continue
		}
		var known *delivered
		r.cursor, known = n.shared.takeCursor(file, origin)
		r.cursor.advance(origin, size)
		begun[file] = r.cursor
		n.resending = append(n.resending, task.Async(func() error {
			err := n.resend(ctx, r, known, dir, origin, size)
			if err != nil && ctx.Err() == nil {
				logging.Warn(r.log, "the trades of earlier runs may not all be announced", "why", err.Error())
			}
			return err
		}))
	}
}

// takeCursor returns a new run's cursor. If an earlier run of this process has left a complete cursor, the
// undelivered trades of that run are still in the sender's queue, and known states how far they reach.
func (s *Shared) takeCursor(file, origin string) (c *cursor, known *delivered) {
	c = entry(s, &s.cursors, file, func() *cursor { return &cursor{file: file} })
	if was, size, complete := c.suspend(); complete && was == origin {
		return c, &delivered{Origin: origin, Size: size}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cursors[file] = &cursor{file: file}
	return s.cursors[file], nil
}

// resend queues the trades in the first size records that r lacks. If known is nil, the cursor's file says
// which those are. After an error, what could be read is still queued.
func (n *Notifier) resend(
	ctx context.Context, r *receiver, known *delivered, dir, origin string, size uint64,
) (err error) {
	if known == nil {
		known = new(delivered)
		*known, err = r.cursor.load()
	}
	var missed []Notification
	if known.Origin == origin && known.first() < size {
		oldest := time.Now().Add(-resentAge)
		err = walkTrades(ctx, dir, known.first(), size, oldest, func(rec *records.Record, t trade, after *core.State) {
			if !known.lacks(rec.Seq) {
				return
			}
			t.record = outcomeRecord{origin, rec.Seq}
			m := n.complete(n.withResult(n.tradeMessage(t), after))
			m.Time = time.UnixMilli(rec.MS).UTC()
			m.resent = true
			missed = append(missed, m)
		})
	}
	if ctx.Err() != nil { // The run has ended, and the next one finds the file as it was.
		return ctx.Err()
	}
	if len(missed) > mostResent {
		text := "Of the buys and sales that were not announced, only the last " + explain.Count(mostResent) +
			" of " + explain.Count(len(missed)) + " follow. The agent's list of trades has them all."
		missed = missed[len(missed)-mostResent:]
		r.send(n.complete(Notification{Event: Delivery, Text: text}))
	}
	for _, m := range missed {
		r.send(m)
	}
	r.cursor.markComplete()
	r.cursor.save()
	return err
}

// walkTrades calls visit for each outcome with fills in the records from first to before end, unless it is
// older than oldest. after has the books after that outcome.
func walkTrades(
	ctx context.Context, dir string, first, end uint64, oldest time.Time,
	visit func(rec *records.Record, t trade, after *core.State),
) error {
	var books trades.Reader // An outcome does not repeat its order.
	silent := false
	return records.Read(ctx, dir, records.Start{Seq: first, MS: oldest.UnixMilli()}, func(rec *records.Record) error {
		if rec.Seq >= end {
			return records.Stop
		}
		if rec.Kind == ledger.KindTick && rec.HasBooks() {
			tick, err := rec.Tick()
			if err != nil {
				return err
			}
			silent = tick.Facts.WantWhy == reason.StrategySilent
		}
		if rec.Kind != ledger.KindOutcome || rec.Early {
			return books.Take(rec)
		}
		before := books.State
		out, err := records.As[core.Outcome](rec)
		if err := cmp.Or(err, books.Take(rec)); err != nil {
			return err
		}
		if t := tradeOf(orderOf(&before, out), out); t.quantity > 0 {
			visit(rec, t.explained(&books.State, silent), &books.State)
		}
		return nil
	})
}

// orderOf returns the order of an outcome, from the books before it.
func orderOf(before *core.State, out *core.Outcome) venue.Order {
	switch {
	case before.Fallback != nil && before.Fallback.ID == out.ID:
		return venue.Order{Action: before.Fallback.Action()}
	case before.Open != nil:
		return venue.OrderOf(before.Open)
	}
	return venue.Order{}
}

// newestRecord returns the record that the loop has just written.
func (n *Notifier) newestRecord() outcomeRecord {
	if n.ledger == nil {
		return outcomeRecord{}
	}
	return outcomeRecord{n.ledger.Origin(), n.ledger.Head().Size - 1}
}

// advanceCursors moves the cursors to the end of the ledger, but not past a trade that is yet to be queued.
func (n *Notifier) advanceCursors() {
	if n.ledger == nil {
		return
	}
	size := n.ledger.Head().Size
	if len(n.trades) > 0 {
		size = n.trades[0].record.seq
	}
	for _, r := range n.receivers {
		r.cursor.advance(n.ledger.Origin(), size)
		n.background.Go(r.cursor.save)
	}
}

// awaitResending waits until the trades of earlier runs are queued, and gives that up once ctx is done.
func (n *Notifier) awaitResending(ctx context.Context) {
	for _, reading := range n.resending {
		select {
		case <-reading.Done():
			_ = reading.Wait() // It raises a panic again. An error is logged already.
		case <-ctx.Done():
		}
	}
	if n.endResending != nil {
		n.endResending()
	}
}
