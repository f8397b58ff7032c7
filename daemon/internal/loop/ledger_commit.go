package loop

import (
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// recorder writes the loop's records to the ledger.
type recorder struct {
	*Deps
	// took is how long the last write took.
	took time.Duration
	// body is a buffer that is reused to encode each record.
	body []byte
}

// commit makes a record durable. If books is not nil, it is appended to the body. After a failure,
// the state on disk is unknown until the ledger is reopened, so the error is a *HaltError.
func (r *recorder) commit(kind ledger.Kind, ms int64, body any, books *core.Books) (ledger.Receipt, error) {
	if err := r.encode(body, books); err != nil {
		return ledger.Receipt{}, &HaltError{fault.HaltCommitFailed, err}
	}
	begun := r.Clock.Boot()
	receipt, err := r.Ledger.Commit(kind, ms, uint64(r.Leadership.Epoch()), r.body)
	if err != nil {
		reason := fault.HaltCommitFailed
		if errors.Is(err, ledger.ErrPoisoned) {
			reason = fault.HaltLedgerPoisoned
		}
		return receipt, &HaltError{reason, fmt.Errorf("%s record: %w", kind, err)}
	}
	r.took = r.Clock.Boot() - begun
	for _, o := range r.Observers {
		if o.Commit != nil {
			o.Commit(r.took)
		}
	}
	return receipt, nil
}

// encode sets r.body to a record's encoded body. It does nothing if Deps.Unrecorded is set.
func (r *recorder) encode(body any, books *core.Books) (err error) {
	if r.Unrecorded {
		return nil
	}
	r.body, err = core.Append(r.body[:0], body)
	if err == nil {
		r.body, err = core.AppendBooks(r.body, books)
	}
	return err
}

// snapshot commits core's state every SnapshotTicks ticks.
func (l *Loop) snapshot() error {
	if l.state.Tick%uint64(l.Config.Ledger.SnapshotTicks) != 0 {
		return nil
	}
	return l.commitSnapshot()
}

// commitSnapshot commits core's state, except during startup reconciliation. Recovery starts at the
// latest snapshot, and would then miss the records that identify the orders to query.
func (l *Loop) commitSnapshot() error {
	if l.Executor.Reconciling() != "" {
		return nil
	}
	ms := l.Clock.Wall().UnixMilli()
	snapshot := core.Snapshot{Boot: l.bootSeq, State: l.state}
	if l.boot.KeyDigest != "" {
		snapshot.LastFilled = l.account.lastFilled
		snapshot.FilledKey = l.account.key
	}
	_, err := l.records.commit(ledger.KindSnapshot, ms, snapshot, nil)
	if err == nil {
		l.maintenance.Snapshot(ms)
	}
	return err
}

// commitOutcome commits an outcome record for the Executor, which has applied it already.
func (l *Loop) commitOutcome(out *core.Outcome) (seq uint64, err error) {
	if len(out.Fills) > 0 && out.Resolution == nil && !out.Manual {
		l.account.noteFill(l.Executor.Venue, out)
	}
	var books *core.Books
	if !l.Unrecorded {
		books = l.state.BooksToRecord()
	}
	receipt, err := l.records.commit(ledger.KindOutcome, out.MS, out, books)
	return receipt.Seq, err
}

// commitStep commits a step record for the Executor.
func (l *Loop) commitStep(step *core.Step, next *core.State) (seq uint64, orderID string, err error) {
	ms := l.Clock.Wall().UnixMilli()
	receipt, err := l.records.commit(ledger.KindStep, ms, step, core.ChangedBooks(&l.state, next))
	if err != nil {
		return 0, "", err
	}
	l.due.step = step
	if step.Began {
		logging.Narrated(l.Log).Info("an exit began between ticks",
			"why", string(step.Exit), "price", step.Price.String())
	}
	// Signal liveness at each execution step, because several in a row may take a long time.
	l.Leadership.Progress()
	return receipt.Seq, core.OrderID(receipt.Leaf), nil
}

// commitCommand commits and applies a command record for the Executor.
func (l *Loop) commitCommand(c *core.Command) error {
	return l.command(l.Clock.Wall().UnixMilli(), c)
}

// commitShutdown commits the last record of a run.
func (l *Loop) commitShutdown(reason string) error {
	end := core.Shutdown{Reason: reason, Position: l.state.Position.Qty, Reconciling: l.Executor.Reconciling()}
	end.Clip()
	_, err := l.records.commit(ledger.KindShutdown, l.Clock.Wall().UnixMilli(), end, nil)
	return err
}
