package agent

import (
	"context"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// acquire returns at once. The ledger's file lock excludes other daemons, and the epoch is one above the
// ledger's highest.
func (onHost) acquire(_ context.Context, d *daemon) (lease.Leadership, error) {
	unfenced := lease.NewUnfenced(d.replayed.epoch + 1)
	d.server.SetFence(unfenced)
	return unfenced, nil
}

// acquire takes the Lease, once the operator has cleared the API key.
func (p inPod) acquire(ctx context.Context, d *daemon) (lease.Leadership, error) {
	if err := p.awaitClearance(ctx, d); err != nil {
		return nil, err
	}
	held, err := lease.Acquire(ctx, p.leaseOptions(d))
	if err != nil {
		return nil, err
	}
	if now, err := readLease(held.Found); d.archive != nil && (err != nil || now.records > d.known.records) {
		d.log.Info("another daemon has led while this one waited: reopening the ledger")
		d.yield(ctx, held)
		return nil, errRestart
	}
	if d.archive != nil {
		d.archive.held.Store(held)
	}
	d.level.leadership.Store(held)
	d.server.SetFence(held)
	return held, nil
}

// yield releases the Lease before a restore, so that another pod can take over if the restore never
// finishes.
func (d *daemon) yield(ctx context.Context, l lease.Leadership) {
	held, ok := l.(*lease.Held)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTime)
	defer cancel()
	if err := held.Yield(ctx); err != nil {
		d.log.Error(err, "the Lease was not released")
	}
}

// announce keeps reporting to the operator why this daemon does not run, without holding the Lease,
// until d.closers[notices] is closed. Only the reason, the message, Halt and Retrying are taken from why.
// The rest stays as the last daemon reported it, because that may be newer than this run's ledger.
func (d *daemon) announce(ctx context.Context, why v1alpha1.Report) {
	d.announced.Store(&why)
	if d.closers[notices] == nil {
		d.platform.announce(ctx, d)
	}
}

func (onHost) announce(context.Context, *daemon) {}

func (p inPod) announce(ctx context.Context, d *daemon) {
	a := lease.Announcer{API: p.api, PodUID: p.uid, Quiet: 3 * v1alpha1.LongestRenewal, Notice: d.notice}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	task.Go(task.Supervisor(ctx), func() {
		defer close(done)
		for ctx.Err() == nil {
			if err := a.Poll(ctx); err != nil {
				d.log.V(1).Info("reporting to the operator failed", "error", err.Error())
			}
			pause(ctx)
		}
	})
	d.closers.addStop(notices, func() {
		cancel()
		<-done
	})
}

// notice implements lease.Announcer.Notice.
func (d *daemon) notice(l *coordinationv1.Lease) *v1alpha1.Report {
	last, err := readLease(l)
	if err != nil {
		return nil // It may hold a head, which must not be lost.
	}
	why := d.announced.Load()
	r := d.asNotice(last.report)
	r.Reason = why.Reason
	r.Message = why.Message
	r.Retrying = why.Retrying
	r.Halt = why.Halt
	return &r
}

func (onHost) acquireForHalt(*daemon, v1alpha1.Report) func(context.Context) (lease.Leadership, error) {
	return nil
}

func (p inPod) acquireForHalt(d *daemon, r v1alpha1.Report) func(context.Context) (lease.Leadership, error) {
	if p.api == nil {
		return nil
	}
	return func(ctx context.Context) (lease.Leadership, error) {
		// Report the halt now, because the wait for the Lease may take eleven minutes.
		if d.leadership == nil {
			if err := lease.ReportOnce(ctx, p.api, d.asNotice(r)); err != nil {
				d.log.Info("reporting the startup failure to the operator failed", "error", err.Error())
			}
		}
		o := p.leaseOptions(d)
		o.OnlyReports = true
		return lease.Acquire(ctx, o)
	}
}

// leaseOptions returns the options for acquiring the Lease. If the ledger was not replayed, the
// previous holder's lease duration is unknown, so the longest possible one is assumed.
func (p inPod) leaseOptions(d *daemon) lease.Options {
	o := lease.Options{
		API:            p.api,
		PodUID:         p.uid,
		BootID:         d.bootID,
		Duration:       30 * time.Second,
		ReportInterval: 10 * time.Second,
		LedgerLocked:   d.locked,
		OtherDuration:  lease.MaxDuration,
		Clock:          d.host.clock().Boot,
		Attest:         d.attest,
		KeyDigest:      d.keyDigest,
		Log:            d.log.WithName("lease"),
		Waiting:        d.server.Waiting,
	}
	if d.Setup != nil {
		o.Duration = d.Config.Report.LeaseDuration
		o.ReportInterval = d.Config.Report.Interval
	}
	if d.replayed != nil {
		o.MayHold = d.replayed.State.Holds()
		o.LedgerEpoch = d.replayed.epoch
		o.OtherDuration = time.Duration(d.replayed.lastBoot.LeaseMS) * time.Millisecond
	}
	return o
}
