// Package plan decides what one reconcile of a TauDaemon does. Package controllers reads the
// cluster into an [Observed], [Decide] turns that into a [Plan], and package controllers applies
// the Plan.
//
// Replacing or stopping a pod at the wrong moment can leave a position unguarded. Those decisions
// are kept apart from the I/O so that a test can state any such moment as a value, without a
// cluster. Start reading at [Decide].
//
// The package is pure: it imports no Kubernetes client and reads no clock. The time is
// Observed.Now, and all state between reconciles is in the resource, its children or [Memory].
// Decisions that involve several resources (venue accounts, rollout slots) are made in package
// controllers, and arrive here as fields of Observed.
package plan
