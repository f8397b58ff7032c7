// Package report publishes the daemon's state. A [Server] serves /livez, /readyz, /statusz and
// /metrics over HTTP. A [Reporter] subscribes to the loop and feeds the server, the log and the
// operator. The report to the operator goes through package lease, in the same write that renews
// the Lease.
//
// Start reading at [Reporter], and at [Status] for what is published.
//
// # Usage
//
//	srv, err := report.Listen(report.Options{Listen: address, Interval: interval, Log: log})
//	go srv.Serve(ctx)                     // before recovery: /livez must respond during it
//	srv.Waiting("recovering the ledger")  // shown by /readyz until the first tick
//	srv.SetFence(leadership)
//
//	r := report.NewReporter(srv, leadership, ledger, &recovered.State, log)
//	parts.Observers = append(parts.Observers, r.Observer())
//
// # Guarantees
//
// Set takes no lock and does no I/O, so a slow reader of /statusz can't hold up a tick.
//
// /livez fails only if a restart would help: the process runs, but the loop has had no heartbeat
// for a minute, or ten tick deadlines if that is longer. Waiting, quarantine and a halt do not fail
// it.
//
// /readyz returns a one-line reason when it is not 200. It does not fail in quarantine, because the
// daemon is still working.
//
// On a host, only the probes and /metrics can be read without a token: see [RequireLink].
//
// Numbers in /metrics are floats for dashboards and alerts. No decision reads them.
//
// # Limitations
//
// The server has no authentication and exposes the position. Restrict access to it at the network
// level.
package report
