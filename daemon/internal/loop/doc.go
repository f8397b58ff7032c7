// Package loop is the I/O shell around package core. It gathers a tick's inputs, runs the specs,
// commits records and has package execution submit orders. Start reading at Loop.tick, which has
// the nine steps. All risk decisions are made in core. Every tick ends with a [TickEvent], from
// which status, metrics, notifications and backtest results are derived.
//
//	recovered, err := replay.Recover(dir, found)  // rebuild the state from the ledger
//	l, err := loop.New(ctx, deps, recovered)      // boot record and startup reconciliation
//	err = l.Run(ctx)                              // or Drive, for a backtest
//
// Between ticks, the loop polls orders, checks the stops and retries a pending exit: see
// work_schedule.go. It runs extra ticks during an outage and after a transient fault: see
// price_outage_timer.go and transient_fault_recheck.go. Probes keep the status current between
// ticks that are far apart: see dependency_probes.go.
//
// The file of each function or type below states the whole rule:
//
//   - When a pushed proposal starts a tick: the types pushes and pushBudget.
//   - How long a reading waits for a late source: lateSources.
//   - How long each step of a sale waits: timing.go, from gracePeriod on. The packages execution
//     and venue each have a file of that name too.
//   - Which price values a position on every screen: [RunStatus.PnL].
//
// # Guarantees
//
// The ledger is a write-ahead log: an intent is durable before its order is submitted, and the
// outcome is a separate record. So after a crash, the daemon knows which order to ask the venue
// about. No order is submitted after the Lease expires. Every tick writes a record, even if it is
// idle, denied or failed. A normal start and crash recovery use the same code path.
//
// Exits do not depend on the engine. An order's time to live starts after the specs have run, and
// the embedded engine stands in for a Tau binary that is away: see tau_engine_fallback.go.
//
// A failed ledger write halts the daemon, after at most one pre-authorized exit. The Lease is
// renewed only while the loop's goroutine makes progress, so that a hung daemon can be replaced.
//
// A daemon that is asked to stop keeps its position. Only a command makes it sell first.
//
// Commands are recorded before they take effect. An operator halt is the last record: the operator
// has rejected the ledger, so no order is queried or settled. A manual halt shuts down gracefully
// and keeps the position. It lasts until a manual release, across restarts. A manual request gets
// its response once its effect is durable; after a crash before that, it is applied again.
//
// The same configuration, data and clock produce the same ledger bytes on any number of CPUs.
// Sources and the venue are queried concurrently, and their responses are merged in a fixed order.
//
// # Limitations
//
// An observer that blocks holds up the loop. See package execution for what is and is not
// guaranteed about orders.
package loop
