package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// errRestart ends a run after which the same process must start over.
var errRestart = errors.New("the daemon must start over")

// retriedLater are the halts whose cause is outside the pod. The daemon starts over after retryDelay.
var retriedLater = []fault.HaltReason{
	fault.HaltVenueUnreachable, fault.HaltArchiveUnusable, fault.HaltAnotherAccount,
}

const retryDelay = time.Minute

// reopenDelay is how long a daemon that halted for a disk failure or a late takeover waits before
// it reopens its ledger.
const reopenDelay = 10 * time.Second

// retriesHalt reports whether a halt is retried automatically. A failed write always is. A ledger that
// can't be opened is retried after such a halt, or if the report r does not rule out a position. If no
// daemon has ever reported, no position is assumed, and the cause is probably a wrong permission.
//
// The retry is a full restart within the process. So the Lease is acquired again, ledger.Open
// rewrites the records that a failed sync may have left only in the page cache, and startup
// reconciliation queries the fallback exit before any other order is submitted.
func retriesHalt(reason fault.HaltReason, r *v1alpha1.Report) bool {
	switch reason {
	case fault.HaltCommitFailed, fault.HaltLedgerPoisoned:
		return true
	case fault.HaltLedgerUnreadable, fault.HaltCommandsUnreadable:
		return r.Retrying || r.KnownQuantity() != "0" && (r.Position.Quantity != "" || r.Epoch > 0)
	default:
		return false
	}
}

// after returns a function that reports whether the pause has elapsed since now.
func after(pause time.Duration) func() bool {
	begun := time.Now()
	return func() bool { return time.Since(begun) >= pause }
}

// acceptanceInterval is how often a daemon with a foreign ledger reads whether the user has accepted it.
const acceptanceInterval = 3 * time.Second

// every returns a function that calls check at most once in each interval, and is false in between.
func every(interval time.Duration, check func() bool) func() bool {
	due := after(0)
	return func() bool {
		if !due() {
			return false
		}
		due = after(interval)
		return check()
	}
}

// exitsCleanly reports whether a run outside a pod ended with a recorded halt. That is a clean
// exit, as after a signal. In a pod the process keeps running, because it would only be restarted.
func (d *daemon) exitsCleanly(err error) bool {
	return haltReason(err) == fault.HaltOrdered && !d.staysHalted(fault.HaltOrdered)
}

// failStart ends a run that could not read its configuration or find its Lease. In a pod the daemon
// stays halted, and serves the reason. Outside a pod failStart returns the error.
func (d *daemon) failStart(ctx context.Context, reason fault.HaltReason, err error) error {
	if c, invalid := d.load(); invalid == nil && reason == fault.HaltInvalidConfig {
		AnnounceFailedStart(ctx, c, d.notifications, d.log, err)
	}
	if d.platform.podUID() == "" {
		return err
	}
	var listenErr error
	d.web, listenErr = d.listen(ctx, defaultListen, config.Tick{Interval: time.Second})
	if listenErr != nil {
		return errors.Join(err, listenErr)
	}
	return d.end(ctx, nil, &loop.HaltError{Reason: reason, Err: err})
}

// end shuts a run down after a request to stop, the loss of the Lease, or a halt. l is nil if
// startup failed before the loop was created. end closes all but the background jobs, and returns
// errRestart if the daemon must start over.
func (d *daemon) end(ctx context.Context, l *loop.Loop, err error) error {
	var halt *loop.HaltError
	failedAgain := d.known.report.Retrying && l == nil && errors.As(err, &halt) &&
		retriesHalt(halt.Reason, &d.known.report)
	if !failedAgain {
		d.notifier.Stopped(l, err)
		d.logUnfinished(l)
	}
	if !l.WatchesWithoutLedger() {
		d.closers.close(d.log, priceSources, priceRequests)
	}
	d.closers.close(d.log, sourceProbe, proposalInbox)
	defer d.closers.close(d.log, priceSources, notifications)
	switch {
	case errors.As(err, &halt):
		return d.halt(ctx, l, halt)
	case errors.Is(err, lease.ErrLost) || errors.Is(err, lease.ErrUnreachable):
		// Another daemon may need the ledger's lock. And a container that exited would restart only
		// after Kubernetes' back-off, with the position unguarded.
		d.log.Info("closing the ledger and starting over", "why", err.Error())
		return errRestart
	case err != nil && ctx.Err() != nil && l == nil:
		d.log.Info("asked to stop before the first tick")
		err = nil
	case err != nil:
		return err
	}
	if d.leadership == nil {
		return err
	}
	// If the loop never started, the previous daemon's report is still the latest state.
	last := d.known.report
	last.Phase = v1alpha1.PhaseStopped
	last.Reason = ""
	last.Message = ""
	last.Halt = nil
	last.Retrying = false
	if l != nil {
		last = d.reporter.Report(l.Status(), v1alpha1.PhaseStopped)
	}
	if d.appliesEdit {
		last.Reason = string(reason.EditWaits)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	return d.leadership.Release(ctx, last)
}

// logUnfinished logs the sale and the order that the loop l leaves at the exchange. l may be nil, and has
// no executor if it has started during a halt.
func (d *daemon) logUnfinished(l *loop.Loop) {
	if l == nil || l.Config.Venue.Live == nil {
		return
	}
	s := l.State()
	if s.Exit != "" && s.Position.Qty > 0 {
		logging.Warn(d.log, "the sale of the position is not complete, and continues when the agent runs again",
			"position", s.Position.Qty.String())
	}
	if s.Open != nil && l.Config.Params.Pool {
		d.log.Info("a transaction is not final yet, and is booked when the agent runs again", "id", s.Open.ID)
	} else if s.Open != nil {
		d.log.Info("an order stays open at the exchange. If this agent will not run again, cancel the order there",
			"id", s.Open.ID)
	}
}

// halt blocks while the daemon is halted, and returns errRestart once the halt is over. Outside a
// pod it returns the halt at once as an error, unless the halt is retried.
func (d *daemon) halt(ctx context.Context, l *loop.Loop, halt *loop.HaltError) error {
	h := d.halted(ctx, l, halt)
	if l.WatchesWithoutLedger() {
		defer func() { d.loweredStop = l.Executor.LoweredStop }()
	}
	if h.Report.Retrying {
		d.retried = h.Report
	}
	if d.givesWay(halt) {
		h.release(ctx)
		h.Leadership = nil
		h.Acquire = nil
		d.announce(ctx, h.Report)
	}
	switch {
	case (d.staysHalted(halt.Reason) || h.Report.Retrying) && stayHalted(ctx, h):
		return errRestart
	case d.staysHalted(halt.Reason):
		return nil
	}
	return halt
}

// halted returns what to report during a halt, and the conditions that end it. If the loop never
// started, the report keeps the last reported ledger head, so that a corrupt ledger's head is never
// accepted. If the operator ordered the halt, the report shows the current head, which the operator
// must see before it withdraws the order.
func (d *daemon) halted(ctx context.Context, l *loop.Loop, halt *loop.HaltError) halted {
	r := d.known.report
	// The operator may have withdrawn its halt command by now. So only the recorded state shows
	// whether this halt was manual.
	manual := l != nil && l.State().Halted != ""
	ordered := halt.Reason == fault.HaltOrdered && d.leadership != nil &&
		(!manual || d.leadership.Commands().Halt != "")
	switch {
	case l != nil:
		r = d.reporter.Report(l.Status(), v1alpha1.PhaseHalted)
	case ordered:
		r.Ledger = cmp.Or(report.LedgerHead(d.reportedLedger()), r.Ledger)
	}
	halt.Describe(&r)
	if errors.Is(halt, fs.ErrPermission) {
		r.Message += fmt.Sprintf("; the daemon runs with the user ID %d", os.Getuid())
	}
	r.Retrying = retriesHalt(halt.Reason, &r) || errors.Is(halt, errTakeoverLate)
	if r.Retrying {
		r.Message += fmt.Sprintf("; reopening the ledger every %v", reopenDelay)
	}
	h := halted{Report: r, Server: d.server, Log: d.log, Leadership: d.leadership, Ordered: ordered}
	end := v1alpha1.HaltEndsWithRetry
	switch pod, inCluster := d.platform.(inPod); {
	case l.WatchesWithoutLedger():
		h.Released = l.WatchWithoutLedger(ctx, reopenDelay)
	case r.Retrying:
		h.Released = after(reopenDelay)
	case halt.Reason == fault.HaltPanicked:
		h.Released = after(panicDelay)
	case slices.Contains(retriedLater, halt.Reason):
		h.Released = after(retryDelay)
	case halt.Reason == fault.HaltInvalidConfig || halt.Reason == fault.HaltVenueFailed:
		h.Released = secretsChanged(d.load)
		end = v1alpha1.HaltEndsWithEdit
	case inCluster && halt.Reason == fault.HaltLedgerNewOrigin:
		h.Released = every(acceptanceInterval, func() bool { return pod.accepted(ctx, d.foreignOrigin) })
		end = v1alpha1.HaltEndsWithOperator
	case ordered:
		end = v1alpha1.HaltEndsWithOperator
	case l != nil && halt.Reason == fault.HaltOrdered:
		h.Released = d.inbox.Waiting
		h.Delivers = l.Delivers
		end = v1alpha1.HaltEndsWithResume
	default:
		end = v1alpha1.HaltEndsWithRestart
	}
	h.Report.Halt.EndsWith = end
	h.Acquire = d.platform.acquireForHalt(d, h.Report)
	return h
}

// secretsChanged returns a function that reports whether a Secret has changed since this call. That
// ends a halt for a missing or disallowed credential. secretsChanged returns nil if the
// configuration can't be loaded, because that never changes during a pod's life.
func secretsChanged(load func() (*config.Config, error)) func() bool {
	c, err := load()
	if err != nil {
		return nil
	}
	stamp := func() string {
		var all strings.Builder
		for _, each := range c.Credentials() {
			dir := filepath.Dir(string(each.File))
			entries, _ := os.ReadDir(dir) // A missing folder of Secrets counts as empty.
			for _, e := range entries {
				if info, err := os.Stat(filepath.Join(dir, e.Name())); err == nil {
					fmt.Fprintln(&all, dir, e.Name(), info.Size(), info.ModTime().UnixNano())
				}
			}
		}
		return all.String()
	}
	before := stamp()
	return func() bool { return stamp() != before }
}

// asNotice returns r as the report of this daemon, which is halted without the Lease.
func (d *daemon) asNotice(r v1alpha1.Report) v1alpha1.Report {
	r.PodUID = d.platform.podUID()
	r.BootID = d.bootID
	r.Phase = v1alpha1.PhaseHalted
	r.Healthy = false
	r.UnixMilli = time.Now().UnixMilli()
	return r
}
