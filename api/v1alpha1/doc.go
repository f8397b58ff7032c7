// Package v1alpha1 is the API of taudaemon.io. It defines the TauDaemon and RiskPolicy resources,
// their condition types and reasons, and the Report that a daemon publishes on its Lease.
//
// A TauDaemon declares one trading agent. The operator (package controllers) turns it into one pod
// that runs taud. Only the operator writes the status, and only taud writes the Report.
//
// The schema validates what it can with CEL rules; there is no webhook. daemon/agentspec
// validates the rest before a pod is changed, and failures appear in the Stalled condition.
//
// Begin reading at [TauDaemonSpec], and then at [TauDaemonStatus] and [Report].
// +kubebuilder:object:generate=true
// +groupName=taudaemon.io
package v1alpha1
