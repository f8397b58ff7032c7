// Package report serves the daemon's state: /livez, /readyz, /statusz and /metrics over HTTP. If
// the daemon must not tick, Halt keeps these endpoints up. The daemon's report to the operator goes
// through package lease, in the same write that renews the Lease.
//
// # Usage
//
//	srv, err := report.Listen(report.Options{Listen: address, Interval: interval, Log: log})
//	go srv.Serve(ctx)                       // before recovery: /livez must respond during it
//	srv.Waiting("recovering the ledger")    // shown by /readyz until the first Set
//
//	api, podUID, err := lease.FromEnv(os.Getenv)
//	leader, err := lease.Acquire(ctx, options)  // or lease.NewUnfenced without an api
//	srv.SetFence(leader)
//
//	for tick := range ticks {
//		if leader.Err() != nil { return }   // lost: close the ledger and start over
//		// ... decide; act only while leader.Margin() covers the action's own deadline; commit ...
//		srv.Metrics().Tick(took, healthy)
//		srv.Set(report.Snapshot{Report: r, Equity: equity, Sources: sources, Detail: facts})
//		leader.Publish(r)                   // without it the Lease is not renewed
//	}
//	err = leader.Release(ctx, last)         // last.Phase is v1alpha1.PhaseStopped
//
// If the daemon must not tick, it calls Halt instead of the loop. That happens if the ledger is
// corrupt, a commit failed, or an engine can't start.
//
// # Guarantees
//
// Set takes no lock and does no I/O, so a slow reader of /statusz can't hold up a tick.
//
// /livez fails only if a restart would help: the process runs, but no tick has ended for ten
// intervals, and for at least a minute. Waiting, quarantine and a halt do not fail it.
//
// /readyz returns a one-line reason when it is not 200. It does not fail in quarantine, because the
// daemon is still working.
//
// Numbers in /metrics are floats for dashboards and alerts. No decision reads them.
//
// # Limitations
//
// The server has no authentication and exposes the position. Restrict access to it at the network
// level.
package report
