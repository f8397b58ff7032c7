package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/recovery"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
)

// leaseHistory is what the Lease's annotations held when the run started.
type leaseHistory struct {
	// lease says whether there is a Lease, and whether it has a head. uid identifies it.
	lease recovery.Lease
	uid   string
	// report is the last report of an earlier daemon.
	report v1alpha1.Report
	// witnessed is the ledger head that the operator witnessed, if any.
	witnessed v1alpha1.Witnessed
	// halt is the operator's reason for ordering a halt, or "" if it orders none.
	halt string
	// uncleared is set until the operator has confirmed that no other agent uses the API key.
	uncleared bool
	// records is the size of the highest known head.
	records uint64
}

func (onHost) loadHistory(context.Context, *daemon) error { return nil }

// loadHistory reads the Lease into d.known. It waits until the API server responds and the Lease
// exists. Without a Lease this daemon could not trade, so it must not take the ledger's lock from a
// daemon that can.
func (p inPod) loadHistory(ctx context.Context, d *daemon) error {
	// The ledger is not open yet, so its files are read for this, but only after a failure.
	mayHold := sync.OnceValue(func() bool { return state.Of(d.Config).Holding() != "" })
	var retry lease.Retry
	l, err := retry.Await(ctx, p.api, func(err error) {
		retry.MayHold = mayHold()
		d.waitingFor(fmt.Sprintf("the Lease can't be used yet: %v", err))
	})
	if err != nil {
		return err
	}
	d.known, err = readLease(l)
	return err
}

// readLease parses the annotations. One that can't be read is an error that halts the daemon.
func readLease(l *coordinationv1.Lease) (k leaseHistory, err error) {
	unreadable := func(reason fault.HaltReason, annotation string, err error) error {
		return &loop.HaltError{Reason: reason, Err: fmt.Errorf("annotation %s of the Lease: %w", annotation, err)}
	}
	if text := l.Annotations[v1alpha1.AnnotationReport]; text != "" {
		if err := json.Unmarshal([]byte(text), &k.report); err != nil {
			return leaseHistory{}, unreadable(fault.HaltUndecodableReport, v1alpha1.AnnotationReport, err)
		}
	}
	if k.report.Position.Quantity == "0" && mayHaveBought(l, &k.report) {
		// The reported quantity of 0 may be out of date. Mark it as unknown, or the operator would
		// take a halt report that repeats it as proof that there is no position.
		k.report.Position.Quantity = ""
	}
	k.witnessed, err = lease.WitnessedOn(l)
	if err != nil {
		return leaseHistory{}, unreadable(fault.HaltUndecodableWitness, v1alpha1.AnnotationWitnessed, err)
	}
	var c v1alpha1.Commands
	if text := l.Annotations[v1alpha1.AnnotationCommands]; text != "" {
		if err := json.Unmarshal([]byte(text), &c); err != nil {
			return leaseHistory{}, unreadable(fault.HaltUndecodableCommands, v1alpha1.AnnotationCommands, err)
		}
	}
	k.uid = string(l.UID)
	k.uncleared = needsClearance(l, "")
	k.halt = c.Halt
	if k.halt != "" {
		// The operator may have ordered the halt because it rejected the last reported ledger head.
		// So that head is neither compared with the ledger nor reported again.
		k.report.Ledger = nil
		k.report.Proof = nil
		k.report.Books = ""
	}
	k.report.Books = cmp.Or(k.report.Books, c.Books)
	head, _, err := k.head() // openLedger reports the error.
	k.records = head.Size
	k.lease = recovery.NoHead
	if err != nil || head.Size > 0 {
		k.lease = recovery.HasHead
	}
	return k, nil
}

// mayHaveBought reports whether a daemon may have bought after the report: the one that wrote it,
// or a later one.
func mayHaveBought(l *coordinationv1.Lease, r *v1alpha1.Report) bool {
	later := l.Spec.LeaseTransitions != nil && int64(*l.Spec.LeaseTransitions) > r.Epoch
	return later || r.Phase == v1alpha1.PhaseRunning && !r.ReduceOnly && !r.Draining
}

// head returns the highest externally known ledger head, and its origin. That is the head that the
// operator witnessed, unless an earlier daemon reported a later one of the same ledger.
func (k *leaseHistory) head() (h ledger.Head, origin string, err error) {
	r := k.report.Ledger
	w := k.witnessed
	if w.Size > 0 && (r == nil || r.Origin != w.Origin || r.Size <= w.Size) {
		r = &v1alpha1.LedgerReport{Origin: w.Origin, Size: w.Size, Head: w.Head, Root: w.Root}
	}
	if r == nil || r.Size <= 0 {
		return h, "", nil
	}
	h.Size = uint64(r.Size)
	h.Leaf, err = ledger.ParseHash(r.Head)
	if err == nil && r.Root != "" {
		h.Root, err = ledger.ParseHash(r.Root)
	}
	if err != nil {
		return ledger.Head{}, "", fmt.Errorf("the ledger's head on the Lease: %w", err)
	}
	return h, r.Origin, nil
}

// lostLedger returns the head known from the Lease if its origin differs from open, the open
// ledger's origin. Otherwise it returns zero.
func (k *leaseHistory) lostLedger(open string) core.LostLedger {
	h, origin, err := k.head()
	if err != nil || h.Size == 0 || origin == open {
		return core.LostLedger{}
	}
	return core.LostLedger{Origin: origin, Size: h.Size, Head: h.Leaf.String()}
}

// hasHead reports whether an earlier daemon has had a ledger.
func (k *leaseHistory) hasHead() bool { return k.lease == recovery.HasHead }

// onLease reports whether the history was read from a Lease.
func (k *leaseHistory) onLease() bool { return k.lease != recovery.NoLease }

// openedLedger is the result of an attempt to open the ledger. A failed attempt also returns one,
// for the halt that follows.
type openedLedger struct {
	ledger   *ledger.Ledger // ledger is nil if it could not be opened.
	recovery *ledger.Recovery
	// locked is set if this run has the ledger's lock, or had it and found the ledger unusable.
	locked bool
	// foreignOrigin is the origin of the ledger in the folder, if that is not the expected ledger
	// and the user has not accepted it.
	foreignOrigin string
}

// waitForLedger opens the ledger, and waits for as long as recovery.Choose says so. Each attempt begins
// with the Lease as it is then. A pod that is being replaced frees the lock within a minute, so after
// that minute the attempts back off.
func (d *daemon) waitForLedger(ctx context.Context) (openedLedger, error) {
	defer d.closers.close(d.log, notices, notices)
	var retry lease.Retry
	for late := after(time.Minute); ; {
		if err := d.platform.loadHistory(ctx, d); err != nil {
			return openedLedger{}, err
		}
		d.server.Waiting("opening the ledger")
		opened, wait, err := d.findLedger(ctx)
		if !wait {
			return opened, err
		}
		why := fault.HaltArchiveUnusable
		if haltReason(err) == fault.HaltLedgerLocked {
			why = fault.HaltLedgerLocked
			err = fmt.Errorf("another process has the ledger open, and this one starts when it is closed: %w", err)
		}
		d.waitingFor(err.Error())
		d.announce(ctx, v1alpha1.Report{
			Reason: string(why), Message: d.lastWait, Retrying: true,
			Halt: &v1alpha1.HaltReport{By: v1alpha1.HaltByDaemon, EndsWith: v1alpha1.HaltEndsWithRetry},
		})
		rest := pause
		if late() {
			rest = retry.Wait
		}
		if !rest(ctx) {
			return openedLedger{}, ctx.Err()
		}
	}
}

// findLedger carries out the steps of recovery.Choose until the ledger is open, or the start must halt or
// wait. With wait, the error says for what.
func (d *daemon) findLedger(ctx context.Context) (opened openedLedger, wait bool, err error) {
	dir := d.Config.Paths.LedgerDir
	if err := checkNotSuperseded(dir); err != nil {
		return opened, false, err
	}
	if err := os.MkdirAll(dir, 0o750); err != nil {
		err = fmt.Errorf("--data-dir: expected a folder that this user may write to: %w", err)
		return opened, false, asUnreadable(err)
	}
	s := recovery.Situation{Volume: volumeIn(dir), Archive: archiveOf(d.Config), Lease: d.known.lease}
	for {
		switch step := recovery.Choose(s); step {
		case recovery.Open, recovery.Replace:
			opened, err = d.openLedger(ctx, step == recovery.Replace)
			if !noteOpening(&s, err) {
				return opened, false, err
			}
		case recovery.Restore:
			opened.locked, err = d.tryRestore(ctx, &s, err)
			if s.Archive == recovery.Untried && s.Volume != recovery.Locked {
				return opened, false, err
			}
		case recovery.HaltForArchive:
			return opened, false, restoreError(archive.ErrEmpty)
		case recovery.HaltForRecovery:
			err = fmt.Errorf("%w. %s", errors.Unwrap(err), recovery.WayOut(d.Config, d.known.hasHead()))
			return opened, false, &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: err}
		default:
			return opened, step == recovery.Wait, err
		}
	}
}

// volumeIn returns what the ledger's folder shows without being opened.
func volumeIn(dir string) recovery.Volume {
	_, err := os.Stat(dir)
	switch {
	case ledger.Provisional(dir):
		return recovery.Provisional
	case errors.Is(err, os.ErrNotExist) || hasNoRecords(dir):
		return recovery.Empty
	}
	return recovery.Unopened
}

// noteOpening updates s with the result of opening the ledger, and reports whether another step may help.
func noteOpening(s *recovery.Situation, err error) (again bool) {
	switch haltReason(err) {
	case fault.HaltLedgerDamaged:
		s.Volume = recovery.Damaged
	case fault.HaltLedgerLocked:
		s.Volume = recovery.Locked
	default:
		return false
	}
	return true
}

// haltReason returns the reason of a *loop.HaltError, or "" for any other error.
func haltReason(err error) fault.HaltReason {
	if halt, ok := errors.AsType[*loop.HaltError](err); ok {
		return halt.Reason
	}
	return ""
}

// resume decides how the replayed ledger continues, given the last reported books.
func (d *daemon) resume(books string) (recovery.Result, error) {
	start := &recovery.Start{
		Config:  d.Config,
		Ledger:  d.replayed.Replayer,
		Books:   books,
		Lost:    d.known.lostLedger(d.ledger.Origin()).Size > 0,
		Archive: archiveOf(d.Config),
		Lease:   d.known.lease,
		MS:      d.host.clock().Wall().UnixMilli(),
	}
	if d.restoring() {
		start.Archive = recovery.Restored
	}
	return recovery.Resume(start)
}

// unbookedLoss returns why nothing is bought while the ledger lacks a loss of the reported books, or nil.
func (d *daemon) unbookedLoss() error {
	books := d.reporter.Unbooked
	if books == nil {
		return nil
	}
	return fmt.Errorf("the ledger lacks a loss that was reported at %s, and has not found its sale yet. %s",
		time.UnixMilli(books.MS).UTC().Format(time.RFC3339), recovery.WayOut(d.Config, true))
}

// waitingFor shows in /readyz why startup is waiting, and logs the reason when it changes.
func (d *daemon) waitingFor(why string) {
	d.server.Waiting(why)
	if why != d.lastWait {
		d.lastWait = why
		d.log.Info("waiting", "why", why)
	}
}

// pause waits for a second, and returns false if ctx ends.
func pause(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(time.Second):
		return true
	}
}

// openLedger opens the ledger, which must be consistent with the head that is known from the Lease.
// There are two exceptions. One is a different ledger whose origin the user has accepted. The other
// is a new ledger that may replace a lost one.
func (d *daemon) openLedger(ctx context.Context, replace bool) (openedLedger, error) {
	dir := d.Config.Paths.LedgerDir
	if err := d.adoptArchive(ctx); err != nil {
		return openedLedger{}, err
	}
	known, origin, err := d.known.head()
	if err != nil {
		return openedLedger{}, &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: err}
	}
	key, err := ledger.FolderKey(dir)
	if err != nil {
		return openedLedger{}, &loop.HaltError{Reason: fault.HaltLedgerUnreadable, Err: err}
	}
	name, _, _ := strings.Cut(key, "+")
	accepted := known.Size > 0 && name != origin && name != "" && name == d.known.witnessed.AcceptOrigin
	if accepted {
		known = ledger.Head{}
		d.known.report.Ledger = nil
		d.known.report.Proof = nil
		d.log.Info("opening a ledger of another origin, which the user has accepted", "known", origin, "origin", name)
	}
	if replace && name != origin {
		known = ledger.Head{}
		d.log.Info("the ledger is lost, so a new one takes its place", "lost", origin)
	}
	opened, found, err := ledger.Open(dir, ledger.Options{
		SegmentBytes: d.Config.Ledger.SegmentBytes, Known: known, Space: diskThresholds(d.Config),
		Warn: func(text string) { logging.Warn(d.log, text) },
	})
	damaged := errors.As(err, new(*ledger.CorruptionError))
	result := openedLedger{locked: err == nil || damaged}
	if damaged && known.Size > 0 && name != "" && name != origin {
		result.foreignOrigin = name
		return result, &loop.HaltError{
			Reason: fault.HaltLedgerNewOrigin,
			Err: fmt.Errorf("expected the ledger %s, found %s; if that is intended, "+
				"such as after a restore, accept it by the annotation %s=%s on the TauDaemon: %w",
				origin, name, v1alpha1.AnnotationAcceptLedger, name, err),
		}
	}
	if err != nil {
		return result, &loop.HaltError{Reason: ledgerReason(err), Err: err}
	}
	result.ledger = opened
	result.recovery = found
	d.closers.add(ledgerFiles, "the ledger", opened.Close)
	if accepted && opened.Origin() != name {
		return result, &loop.HaltError{Reason: fault.HaltLedgerDamaged,
			Err: fmt.Errorf("the ledger's origin: expected %s, as in its ledger.pub, found %s", name, opened.Origin())}
	}
	return result, nil
}

// replayedLedger is what a replay of the ledger shows of earlier daemons.
type replayedLedger struct {
	*replay.Replayer
	// epoch is the highest epoch in the ledger.
	epoch int64
	// lastBoot is the last boot record, or an empty one if the ledger has none.
	lastBoot *core.Boot
}

// replayLedger recovers the agent's state from the open ledger.
func (d *daemon) replayLedger() (*replayedLedger, error) {
	d.server.Waiting("replaying the ledger")
	recovered, err := replay.Recover(d.Config.Paths.LedgerDir, d.recovery)
	if err != nil {
		return nil, &loop.HaltError{Reason: ledgerReason(err), Err: err}
	}
	return &replayedLedger{
		Replayer: recovered,
		epoch:    int64(d.recovery.HighestEpoch),
		lastBoot: cmp.Or(recovered.Boot, &core.Boot{}),
	}, nil
}

// notePosition copies the ledger's position and orders into the last known report. A daemon that
// halts before its first tick publishes that report, which must not hide them.
func (k *leaseHistory) notePosition(r *replayedLedger) {
	s := &r.State
	if s.Tick == 0 {
		return
	}
	k.report.Position.Quantity = s.Position.Qty.String()
	k.report.OpenIntent = report.OpenIntent(s)
	k.report.ExchangeStop = report.ExchangeStop(&r.lastBoot.Params, s)
	if s.Open == nil {
		k.report.UnresolvedOrder = nil
	}
}

// hasNoRecords reports whether a ledger's folder can be read, and has no segment with content. A start
// that halts before its boot record leaves an empty one.
func hasNoRecords(dir string) bool {
	entries, err := os.ReadDir(dir)
	return err == nil && !slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		info, err := e.Info()
		return strings.Contains(e.Name(), ".log") && (err != nil || info.Size() > 0)
	})
}

// accepted reports whether the Lease records that the user has accepted the ledger of that origin.
func (p inPod) accepted(ctx context.Context, origin string) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	l, err := p.api.Get(ctx)
	if err != nil {
		return false
	}
	w, err := lease.WitnessedOn(l)
	return err == nil && w.AcceptOrigin == origin
}
