// Package plan decides what one reconcile of a TauDaemon does. Package controllers reads the
// cluster into an [Observed], [Decide] turns that into a [Plan], and package controllers applies
// the Plan.
//
// Each concern has a file, such as update.go (when a pod is replaced), trial.go (how a new template is
// tried first), stall.go (when a pod has failed for too long), stop.go (when an agent stops), report.go
// (whether the daemon's report is current), head.go (the ledger head and its anchor) and requeue.go
// (when to reconcile again).
//
// The package is pure: it imports no Kubernetes client and reads no clock. The time is
// Observed.Now, and all state between reconciles is in the resource, its children or [Memory].
// Decisions that involve several resources (venue accounts, rollout slots) are made in package
// controllers, and arrive here as fields of Observed.
package plan
