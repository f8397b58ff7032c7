package agent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/recovery"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the complete rule for a ledger with an archive:
//
//  1. Every record goes to the store. Ticks and snapshots wait for up to a minute.
//  2. A buy or a burn waits until its intent is archived, and an exit never waits. So the archive can
//     lack only sells. See execution.Executor.Submit.
//  3. An empty or damaged folder is restored, and must agree with the head on the Lease. It stays
//     provisional until the venue has responded and the archive has the new boot record. Until then
//     no order is sent, and each start restores it again. While the store is down an empty folder
//     waits, because it can't tell a lost ledger from a new agent.
//  4. Lost sells are booked from the venue's list of orders: see package execution.
//  5. The newest writer wins. A daemon that finds a successor's object sends nothing more, not even an
//     exit, and halts until its folder is deleted. But a successor with the same Lease may have been a
//     standby that has died since, so after that one the folder is restored, like a damaged one.
//  6. Only archived heads are reported, and never one below the last report. So a restore is no
//     rollback.
//  7. A restored ledger takes over only on its own account, and only if the agent has not moved: see
//     checkAccount and checkNotMoved.
//  8. Two pods with their own volumes may share the Lease. One that can't continue the ledger leaves
//     the Lease to the other: see givesWay. If the other led meanwhile, it reopens its ledger, and
//     looks for lost sells as after a restore: it may not reach the store that has them.

const (
	// Startup waits this long for the archive to show whether another daemon has taken over, so as
	// not to sell that daemon's position. A flat agent can wait longer, which lets its first tick
	// buy.
	firstAttemptHolding = time.Second
	firstAttemptFlat    = 5 * time.Second
	// takeoverTime is how long a daemon with a restored ledger holds the Lease while waiting for
	// the venue or the store. It then yields, because the original pod may be back and able to
	// trade.
	takeoverTime = 20 * time.Second
	// keyChangeTime is how long a start waits to learn whether the archive accepts a new ledger-key.
	keyChangeTime = 5 * time.Second
	// flushTime is how long the end of a run waits for its last records to be archived.
	flushTime = 2 * time.Second
	// supersededName is the file that marks a ledger folder after another daemon has taken over its
	// archive. It keeps the halt in force while the store is down.
	supersededName = "SUPERSEDED"
	// overtakenName is the file that marks a takeover by a daemon with the same Lease. A restore
	// removes it.
	overtakenName = "OVERTAKEN"
)

// archiving is a run's use of the archive.
type archiving struct {
	*archive.Writer
	ledger *ledger.Ledger
	begun  time.Time
	// reported is the highest head that was reported. Only the loop's goroutine uses it.
	reported ledger.Head
	// held is nil until the daemon has the Lease.
	held atomic.Pointer[lease.Held]
}

func agentPath(c *config.Config) string { return agentspec.IdentityOf(c.Resource).Path() }

// OpenArchive returns the archive of a configuration that has one.
func OpenArchive(c *config.Config) (*archive.Archive, error) {
	return archive.Open(c.Ledger.Archive, agentPath(c))
}

// archiveOf returns what is known of the archive before a restore is tried.
func archiveOf(c *config.Config) recovery.Archive {
	if c.Ledger.Archive == "" {
		return recovery.NoArchive
	}
	return recovery.Untried
}

// tryRestore restores the folder, and updates s with the result. If it leaves s as it is, the error is a
// halt. damage is why the ledger could not be opened, or nil. It is returned if the archive has nothing
// better, and locked is then set.
func (d *daemon) tryRestore(ctx context.Context, s *recovery.Situation, damage error) (locked bool, _ error) {
	keepIn := ""
	if damage != nil {
		d.closers.close(d.log, ledgerFiles, ledgerFiles)
		keepIn = "damaged-" + time.Now().UTC().Format("20060102-150405")
	}
	err := d.restore(ctx, keepIn)
	switch {
	case err == nil:
		if damage != nil {
			d.log.Error(damage, "the ledger was damaged", "kept", filepath.Join(d.Config.Paths.LedgerDir, keepIn))
		}
		s.Archive = recovery.Restored
		s.Volume = recovery.Provisional
		return false, nil
	case errors.Is(err, archive.ErrEmpty):
		s.Archive = recovery.Vacant
		return damage != nil, damage
	case damage != nil:
		err = fmt.Errorf("%w; the folder needs it: %w", err, errors.Unwrap(damage))
	}
	err = restoreError(err)
	if errors.Is(err, errArchiveDown) {
		s.Archive = recovery.Unreachable
	}
	if haltReason(err) == fault.HaltLedgerLocked {
		s.Volume = recovery.Locked
	}
	return false, err
}

// adoptArchive gives the ledger the archive's key before it is opened. Without that key the ledger still
// opens, because it may have a position to guard. The writer then reports the problem, and so blocks buys.
// A ledger that another daemon has overtaken counts as damaged.
func (d *daemon) adoptArchive(ctx context.Context) error {
	if d.Config.Ledger.Archive == "" {
		return nil
	}
	if _, err := os.Stat(filepath.Join(d.Config.Paths.LedgerDir, overtakenName)); err == nil {
		return &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: archive.ErrOvertaken}
	}
	ctx, cancel := context.WithTimeout(ctx, keyChangeTime)
	defer cancel()
	if a, err := OpenArchive(d.Config); err == nil {
		defer a.Close()
		if err := a.SignLedger(ctx, d.Config.Paths.LedgerDir); err != nil {
			d.log.Info("the ledger keeps its signing key", "why", err.Error())
		}
	}
	return nil
}

// restore fills the folder from the archive. The old files are kept in the subfolder keepIn, unless
// that is "".
func (d *daemon) restore(ctx context.Context, keepIn string) error {
	known, origin, err := d.known.head()
	if err != nil {
		return err
	}
	// If the operator missed reports, it needs a consistency proof from the older head that it last
	// witnessed.
	var proveFrom uint64
	if w := d.known.witnessed; w.Origin == origin {
		proveFrom = uint64(max(w.Size, 0))
	}
	a, err := OpenArchive(d.Config)
	if err != nil {
		return err
	}
	defer a.Close()
	if err := d.checkNotMoved(ctx, a, known); err != nil {
		return err
	}
	begun := time.Now()
	restored, err := a.Restore(ctx, d.Config.Paths.LedgerDir, keepIn, known, proveFrom)
	if err == nil {
		d.log.Info("restored the ledger from its archive", "took", time.Since(begun).Round(time.Millisecond).String(),
			"checkedHeads", restored.Checked, "uncheckedBeforeRecord", restored.Base)
	}
	return err
}

// errArchiveDown marks a failed restore that is tried again.
var errArchiveDown = errors.New("the ledger must be restored, and its archive can't be read yet")

// restoreError maps a failed restore to a halt, or to an error on which waitForLedger retries.
func restoreError(err error) error {
	switch halt, is := errors.AsType[*loop.HaltError](err); {
	case is && halt.Reason == fault.HaltSuperseded:
		return halt
	case errors.Is(err, archive.ErrEmpty):
		err = fmt.Errorf("%w, but this agent has had a ledger: correct the url in the archive's Secret, "+
			"or remove spec.ledger.archive to recover without it", err)
	case errors.As(err, new(*archive.RefusedError)):
		err = fmt.Errorf("spec.ledger.archive: %w", err)
	case errors.As(err, new(*ledger.LockedError)):
		return &loop.HaltError{Reason: fault.HaltLedgerLocked, Err: err}
	default:
		return fmt.Errorf("%w: %w", errArchiveDown, err)
	}
	return &loop.HaltError{Reason: fault.HaltArchiveUnusable, Err: err}
}

func asUnreadable(err error) error {
	if err == nil {
		return nil
	}
	return &loop.HaltError{Reason: fault.HaltLedgerUnreadable, Err: err}
}

func checkNotSuperseded(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, supersededName)); err == nil {
		return supersededHalt(dir, archive.ErrSuperseded)
	}
	return nil
}

func supersededHalt(dir string, cause error) error {
	return &loop.HaltError{Reason: fault.HaltSuperseded, Err: fmt.Errorf("%w, and has the position now. "+
		"To take it back, stop that daemon, and delete %s (in a cluster, the volume claim and the pod)", cause, dir)}
}

// startArchive begins to copy the open ledger. It returns nil without an archive.
func (d *daemon) startArchive(ctx context.Context) *archiving {
	c := d.Config
	if c.Ledger.Archive == "" {
		return nil
	}
	a := &archiving{
		Writer: archive.NewWriter(c.Ledger.Archive, agentPath(c), d.ledger, d.log), ledger: d.ledger, begun: time.Now(),
	}
	first := d.known.uid
	a.Lease = func() string {
		if held := a.held.Load(); held != nil {
			return held.UID()
		}
		return first
	}
	if known, origin, _ := d.known.head(); origin == d.ledger.Origin() { // openLedger has checked it
		a.reported = known
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx)) // The shutdown record follows the end of ctx.
	done := make(chan struct{})
	task.Go(task.Supervisor(ctx), func() {
		defer close(done)
		if a.Run(ctx) == nil || d.restoring() {
			return
		}
		mark := supersededName
		if a.overtaken() {
			mark = overtakenName
		}
		if err := os.WriteFile(filepath.Join(c.Paths.LedgerDir, mark), nil, 0o600); err != nil {
			d.log.Error(err, "the folder was not marked as superseded")
		}
	})
	d.closers.addStop(ledgerArchive, func() {
		cancel()
		select {
		case <-done:
		case <-time.After(flushTime): // The disk may hang.
		}
	})
	return a
}

// endArchive archives a run's last records and returns err. If another daemon has taken over the
// archive, it returns a halt or errRestart instead.
func (d *daemon) endArchive(ctx context.Context, err error) error {
	a := d.archive
	switch {
	case a == nil:
	case a.superseded() != nil && d.restoring(), a.overtaken():
		d.log.Info("the archive has records that this ledger lacks: starting over")
		d.yield(ctx, d.leadership)
		return errRestart
	case a.superseded() != nil:
		return supersededHalt(d.Config.Paths.LedgerDir, a.superseded())
	case d.givesWay(err), d.restoring() && ctx.Err() != nil:
		// Stop archiving now. If our boot record were archived later, the Lease's next holder would
		// see itself as superseded.
		d.closers.close(d.log, ledgerArchive, ledgerArchive)
	case a.Err() == nil:
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTime)
		defer cancel()
		if err := a.Await(ctx, d.ledger.Head().Size); err != nil {
			d.log.Error(err, "the last records are not archived yet")
		}
	}
	return err
}

// connect makes a loop use the archive. last is the highest epoch in the ledger, or 0.
func (a *archiving) connect(deps *loop.Deps, r *report.Reporter, last int64) {
	deps.Archive = a
	deps.Ledger = archivedLedger{deps.Ledger, a.Writer}
	deps.Leadership = archiveFence{deps.Leadership, a}
	deps.Boot.Archive = filepath.Base(string(deps.Config.Ledger.Archive))
	deps.Boot.Restored = deps.Boot.Restored || last > 0 && deps.Leadership.Epoch() > last+1
	r.Archive = a.report
	r.ArchiveRefused = func() bool { return errors.As(a.Err(), new(*archive.RefusedError)) }
}

// Err implements loop.Archive.
func (a *archiving) Err() error { return a.Status().Err }

// Archived implements loop.Archive.
func (a *archiving) Archived() ledger.Checkpoint {
	head := a.Status().Head
	return ledger.Checkpoint{Origin: a.Origin(), Size: head.Size, Root: head.Root}
}

// Head implements report.Ledger.
func (a *archiving) Head() ledger.Head {
	if head := a.Status().Head; head.Size > a.reported.Size {
		a.reported = head
	}
	return a.reported
}

// Origin implements report.Ledger.
func (a *archiving) Origin() string { return a.ledger.Origin() }

func (a *archiving) report() *v1alpha1.ArchiveReport {
	s := a.Status()
	r := &v1alpha1.ArchiveReport{PendingRecords: int64(s.Pending), PendingSince: metav1.NewTime(s.Since)}
	if s.Err != nil {
		r.Error = s.Err.Error()
	}
	return r
}

// superseded returns an error that wraps archive.ErrSuperseded, or nil.
func (a *archiving) superseded() error {
	if err := a.Err(); errors.Is(err, archive.ErrSuperseded) {
		return err
	}
	return nil
}

func (a *archiving) overtaken() bool { return errors.Is(a.Err(), archive.ErrOvertaken) }

// reportedLedger returns the ledger whose head is reported.
func (d *daemon) reportedLedger() report.Ledger {
	if d.archive != nil {
		return d.archive
	}
	return d.ledger
}

// archivedLedger wraps a ledger, and notifies the archive writer of each new record.
type archivedLedger struct {
	loop.Ledger
	writer *archive.Writer
}

func (l archivedLedger) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	receipt, err := l.Ledger.Commit(kind, ms, epoch, body)
	if err == nil {
		l.writer.Committed(kind, receipt.Seq)
	}
	return receipt, err
}

// archiveFence wraps Leadership to stop the loop once another daemon has taken over the archive. As
// with an operator's halt, the loop submits no order and records a halt.
type archiveFence struct {
	lease.Leadership
	archive *archiving
}

func (f archiveFence) Margin() time.Duration {
	if f.archive.superseded() != nil {
		return 0
	}
	return f.Leadership.Margin()
}

func (f archiveFence) Commands() v1alpha1.Commands {
	c := f.Leadership.Commands()
	if err := f.archive.superseded(); err != nil {
		c.Halt = err.Error()
	}
	return c
}
