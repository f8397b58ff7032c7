// Package status derives the status, conditions and Events of a TauDaemon from one reconcile: what
// was observed, what was planned, and the [Result] of applying the plan.
//
// [Compute] returns the new status. The same input gives the same status, so an idle resource
// causes no write. A stale report, or one from another pod, never makes the agent Ready, because a
// dead daemon would otherwise keep looking healthy. [Transitions] returns the Events for the change
// between two statuses.
//
// The package is pure: it imports no Kubernetes client and reads no clock. Package controllers
// writes what it returns.
//
// Begin reading at [Compute]. The table states says what each state of an agent means. [SameState]
// tells the state from the figures, whose write may wait a minute. [Trading] and blockNotice decide
// which trades and limits become Events.
package status
