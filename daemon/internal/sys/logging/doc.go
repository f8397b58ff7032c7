// Package logging sets up the daemon's log: one JSON object per line, or plain lines on a terminal,
// with times in UTC. It uses log/slog behind logr, which the Kubernetes libraries expect.
//
// Levels are debug, info, warn and error. logr's V(1) to V(4) are debug. The first of --log-level,
// TAUD_LOG_LEVEL and spec.logLevel that is set wins. The level can change while the daemon runs.
// A [Queue] keeps a log that nobody reads from holding up the daemon.
// The log is for diagnosis; the ledger holds what must be proven later.
//
// Start reading at [New].
package logging
