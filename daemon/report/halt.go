package report

import (
	"context"
	"errors"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/lease"
)

// Halted is a daemon that must not tick.
type Halted struct {
	// Report is what is known. Its Reason is one word, such as LedgerDamaged. Its Message says what
	// was expected and found, where, and what to do. Halt sets phase, health and time.
	Report v1alpha1.Report
	// Detail for /statusz.
	Detail any
	// Ordered: a command on the Lease ordered the halt. The halt ends when the command is taken
	// back.
	Ordered bool
	// Released, if set, reports whether the halt is over. A person's command or a change to a Secret
	// ends it, or it is time to try again.
	Released func() bool
	// Server goes on answering. Required.
	Server *Server
	// Leadership that is held already; nil if there is none.
	Leadership lease.Leadership
	// Acquire gets a tenure if there is none, or if it was lost, so that the operator hears of the
	// halt. Acquire is nil outside Kubernetes.
	Acquire func(context.Context) (lease.Leadership, error)
	// Log. The zero Logger discards.
	Log logr.Logger
}

const (
	// haltBeat is how often a halted daemon renews its report. The tenure decides how often it is
	// sent.
	haltBeat = time.Second
	// releaseTime bounds the release of the Lease.
	releaseTime = 5 * time.Second
)

// Halt goes on answering and reporting until ctx ends, and does nothing else. So no restart hides
// the reason, and a person can enter the pod. Halt holds the Lease, so that no other daemon takes
// the account while a person looks, and releases it at the end.
//
// An ordered halt ends when the order is taken back, and another one when Released says so. Halt
// then returns true, and the daemon must begin anew.
func Halt(ctx context.Context, h Halted) (again bool) {
	if h.Log.GetSink() == nil {
		h.Log = logr.Discard()
	}
	h.Report.Phase, h.Report.Healthy = v1alpha1.PhaseHalted, false
	h.show()
	h.Log.Error(errors.New(h.Report.Message), "halted: no tick, no ledger write, no venue call", "reason",
		h.Report.Reason)

	waiting, stop := context.WithCancel(ctx)
	defer stop()
	beat := time.NewTicker(haltBeat)
	defer beat.Stop()
	var acquired chan lease.Leadership // not nil while acquire runs
	for ctx.Err() == nil && !again {
		if acquired == nil && h.Acquire != nil && (h.Leadership == nil || h.Leadership.Err() != nil) {
			acquired = make(chan lease.Leadership, 1)
			go func() { acquired <- h.acquire(waiting) }()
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
			h.Leadership, h.Report.Epoch = t, t.Epoch()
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
	if h.Leadership == nil {
		return again
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTime)
	defer cancel()
	if err := h.Leadership.Release(ctx, h.show()); err != nil {
		h.Log.Error(err, "the Lease was not released")
	}
	return again
}

// show gives the server the report as of now, and returns it.
func (h *Halted) show() v1alpha1.Report {
	h.Report.UnixMilli = time.Now().UnixMilli()
	h.Server.Set(Snapshot{Report: h.Report, Detail: h.Detail})
	return h.Report
}

// acquire returns a tenure, or nil if there is none to be had.
func (h *Halted) acquire(ctx context.Context) lease.Leadership {
	t, err := h.Acquire(ctx)
	if err != nil {
		if ctx.Err() == nil {
			h.Log.Error(err, "halted without a Lease: only /statusz and this log say why")
		}
		return nil
	}
	return t
}

// over reports whether the halt has ended.
func (h *Halted) over() bool {
	switch {
	case h.Ordered && h.Leadership != nil && h.Leadership.Err() == nil && h.Leadership.Commands().Halt == "":
		h.Log.Info("the order to halt was taken back: the daemon begins anew")
		return true
	case h.Released != nil && h.Released():
		h.Log.Info("the halt is over: the daemon begins anew")
		return true
	}
	return false
}
