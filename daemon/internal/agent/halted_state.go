package agent

import (
	"context"
	"errors"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// halted holds what a halted daemon reports, and the conditions that end the halt.
type halted struct {
	// Report is the last known state. Its Reason is one word, such as LedgerDamaged. Its Message
	// states what was expected and found, where, and what to do. stayHalted sets phase, health and
	// time.
	Report v1alpha1.Report
	// Ordered is set if a command on the Lease requested the halt. The halt ends when the command
	// is withdrawn.
	Ordered bool
	// Released, if set, reports whether the halt is over. A manual command, a change to a Secret or
	// a retry timer can end it.
	Released func() bool
	// Delivers, if set, reports whether the operator's commands include a new pause, flatten, halt
	// or resume. The daemon must start over to apply it.
	Delivers func(v1alpha1.Commands) bool
	// Server keeps serving during the halt. Required.
	Server *report.Server
	// Leadership is set if the daemon already holds the Lease.
	Leadership lease.Leadership
	// Acquire obtains Leadership if the daemon has none or lost it, so that the halt can be
	// reported to the operator. Acquire is nil outside Kubernetes, and if the daemon leaves the
	// Lease to another pod.
	Acquire func(context.Context) (lease.Leadership, error)
	Log     logr.Logger
}

const (
	// haltHeartbeat is how often a halted daemon refreshes its report. The Leadership limits how
	// often that is written to the Lease.
	haltHeartbeat = time.Second
	// releaseTime bounds the release of the Lease.
	releaseTime = 5 * time.Second
)

// stayHalted keeps serving and reporting until ctx is done, and does nothing else. Because the
// process does not exit, the reason stays visible and the user can exec into the pod. stayHalted
// holds the Lease, so that no other daemon takes over the account during the investigation, and
// releases it on return.
//
// An ordered halt ends when the command is withdrawn, and any other when Released returns true.
// stayHalted then returns true, and the daemon must start over.
func stayHalted(ctx context.Context, h halted) (again bool) {
	h.show()
	h.Log.Error(errors.New(h.Report.Message), "halted: no tick and no ledger write",
		"reason", h.Report.Reason)

	waiting, stop := context.WithCancel(ctx)
	defer stop()
	beat := time.NewTicker(haltHeartbeat)
	defer beat.Stop()
	// acquired delivers the result of the attempt to get the Lease. It is nil between attempts.
	var acquired chan lease.Leadership
	for ctx.Err() == nil && !again {
		if acquired == nil && h.Acquire != nil && (h.Leadership == nil || h.Leadership.Err() != nil) {
			acquired = make(chan lease.Leadership, 1)
			task.Go(task.Supervisor(ctx), func() { acquired <- h.acquire(waiting) })
		}
		r := h.show()
		if h.Leadership != nil {
			h.Leadership.Publish(r)
		}
		if again = h.over(); again {
			break
		}
		select {
		case t := <-acquired:
			if acquired = nil; t == nil {
				h.Acquire = nil
				break
			}
			h.Leadership = t
			h.Report.Epoch = t.Epoch()
			h.Server.SetFence(t)
		case <-beat.C:
		case <-ctx.Done():
		}
	}

	stop()
	if acquired != nil {
		if t := <-acquired; t != nil {
			h.Leadership = t
		}
	}
	h.release(ctx)
	return again
}

// release releases the Lease with the report, if the daemon holds it.
func (h *halted) release(ctx context.Context) {
	if h.Leadership == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTime)
	defer cancel()
	if err := h.Leadership.Release(ctx, h.show()); err != nil {
		h.Log.Error(err, "the Lease was not released")
	}
}

// show completes the report, passes it to the HTTP server, and returns it.
func (h *halted) show() v1alpha1.Report {
	h.Report.Phase = v1alpha1.PhaseHalted
	h.Report.Healthy = false
	h.Report.UnixMilli = time.Now().UnixMilli()
	h.Server.Set(report.Snapshot{Report: h.Report})
	return h.Report
}

// acquire returns a Leadership, or nil if none can be obtained.
func (h *halted) acquire(ctx context.Context) lease.Leadership {
	t, err := h.Acquire(ctx)
	if err != nil {
		if ctx.Err() == nil {
			h.Log.Error(err, "halted without a Lease: only /statusz and this log show why")
		}
		return nil
	}
	return t
}

// over reports whether the halt has ended.
func (h *halted) over() bool {
	switch {
	case h.Ordered && h.Leadership != nil && h.Leadership.Err() == nil && h.Leadership.Commands().Halt == "":
		h.Log.Info("the halt command was withdrawn: starting over")
		return true
	case h.Delivers != nil && h.Leadership != nil && h.Leadership.Err() == nil && h.Delivers(h.Leadership.Commands()):
		h.Log.Info("a command has arrived: starting over")
		return true
	case h.Released != nil && h.Released():
		h.Log.Info("the halt is over: starting over")
		return true
	}
	return false
}
