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
//
// # Where each rule is
//
// The comment at the top of the file that declares each name states the whole rule.
//
//	when a pod may be replaced                               Observed.ChooseWanted
//	how a new template is tried first                        decideTrial
//	when a failing pod makes its agent Stalled               Observed.Stalls
//	when a daemon's problem is shown, and forgotten          Observed.trackProblems
//	when a drain or a new version waits                      Observed.SoleGuard
//	which agent may use an API key                           decideAPIKey
//	which of two agents gets a venue account                 Observed.accountInUse
//	what happens when an agent is stopped or deleted         StopOf
//	when an earlier agent's losses block a new one's buys    Observed.ObserveEarlierLosses
//	when a standby pod starts, and which claims are deleted  decideFailover
//	a deleted node under an agent without a standby pod      Observed.LostVolume
package plan
