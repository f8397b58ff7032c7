// Package gitops tests what GitOps tools make of a TauDaemon's status. It runs config/health in the
// interpreters of Argo CD and Flux, and asks kstatus.
//
// Begin reading at TestEveryToolJudgesAStateAlike.
package gitops
