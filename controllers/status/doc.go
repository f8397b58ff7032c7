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
package status
