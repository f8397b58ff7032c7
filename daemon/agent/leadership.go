package agent

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/lease"
)

// acquire takes the Lease. Outside Kubernetes it takes the ledger's next epoch, because the
// ledger's lock is what grants Leadership there.
func (d *daemon) acquire(ctx context.Context) error {
	if d.api == nil {
		d.leadership = lease.NewUnfenced(d.epoch + 1)
		d.server.SetFence(d.leadership)
		return nil
	}
	held, err := lease.Acquire(ctx, d.leaseOptions())
	if err != nil {
		return err
	}
	d.leadership = held
	d.activeLevel.leadership.Store(held)
	d.server.SetFence(held)
	return nil
}

// leaseOptions returns how this run takes the Lease, with all that it knows of earlier daemons. If
// it could not read its configuration or the ledger, it assumes that an earlier daemon may act for
// the maximum possible time.
func (d *daemon) leaseOptions() lease.Options {
	o := lease.Options{
		API: d.api, PodUID: d.podUID, BootID: d.bootID, Duration: 30 * time.Second, ReportInterval: 10 * time.Second,
		LedgerLocked: d.locked, LedgerEpoch: d.epoch, OtherDuration: lease.MaxDuration,
		Clock: d.host.clock().Boot, Attest: d.attest, KeyDigest: d.keyDigest, Log: d.log.WithName("lease"), Waiting: d.server.Waiting,
	}
	if d.Setup != nil {
		o.Duration, o.ReportInterval = d.Config.Report.LeaseDuration, d.Config.Report.Interval
	}
	if d.lastBoot != nil {
		o.OtherDuration = time.Duration(d.lastBoot.LeaseMS) * time.Millisecond
	}
	return o
}
