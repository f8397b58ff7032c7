package plan

// Condition reasons, in addition to those in package v1alpha1.
const (
	// ReasonVolumeMismatch: an existing volume claim differs from the spec in an immutable field.
	ReasonVolumeMismatch = "VolumeMismatch"
	// ReasonVolumeDeleting: the volume claim was deleted, but the running pod still holds it.
	ReasonVolumeDeleting = "VolumeDeleting"
	// ReasonVolumeLost: the volume claim of a stopped agent was deleted, and its ledger with it.
	ReasonVolumeLost = "VolumeLost"
	// ReasonNodeDeleted: the only node that could mount the volume was deleted.
	ReasonNodeDeleted = "NodeDeleted"
	// ReasonFailingOver: the daemon is silent, and a standby competes for the Lease.
	ReasonFailingOver = "FailingOver"
	// ReasonFailedOver: a standby has taken over, or may have.
	ReasonFailedOver = "FailedOver"
	// ReasonFailoverLimit: the daemon is silent, and too many recent failovers prevent a standby.
	ReasonFailoverLimit = "FailoverLimit"
	// ReasonVolumeTooSmall: the volume cannot be expanded to the requested size.
	ReasonVolumeTooSmall = "VolumeTooSmall"
	// ReasonBudgetRejected: the API server rejects the PodDisruptionBudget, so a drain can evict a sole guard.
	ReasonBudgetRejected = "BudgetRejected"
	// ReasonNotAllowed: the spec needs an entry in one of the operator's allow lists.
	ReasonNotAllowed = "NotAllowed"
	// ReasonApplyRejected: the API server rejects a child.
	ReasonApplyRejected = "ApplyRejected"
	// ReasonWaitingForDeletion: children of an earlier resource of the name are being deleted.
	ReasonWaitingForDeletion = "WaitingForDeletion"
	// ReasonFlattening: a stop waits until the position is sold.
	ReasonFlattening = "Flattening"
	// ReasonStopping: the pod is terminating.
	ReasonStopping = "Stopping"
	// ReasonStopped: the daemon has shut down gracefully.
	ReasonStopped = "Stopped"
	// ReasonWitnessed: the reported head is signed and extends the witnessed one.
	ReasonWitnessed = "Witnessed"
	// ReasonLeaseNotHeld: the daemon that reports does not hold the Lease.
	ReasonLeaseNotHeld = "LeaseNotHeld"
	// ReasonWaitingForLease: the daemon has started, and waits until no earlier daemon can act.
	ReasonWaitingForLease = "WaitingForLease"
	// ReasonNoQuorum: the daemon has not had a quorum of fresh sources yet.
	ReasonNoQuorum = "NoQuorum"
	// ReasonApplyFailed: the last apply failed and will be retried.
	ReasonApplyFailed = "ApplyFailed"
	// ReasonBundled: the user's specs equal the bundled ones, which need no proof.
	ReasonBundled = "Bundled"
	// ReasonAsReported: the condition reflects the daemon's last report.
	ReasonAsReported = "AsReported"
	// ReasonHoldsPosition: an upgrade waits, because only the daemon guards a Live position.
	ReasonHoldsPosition = "HoldsPosition"
	// ReasonWaitingForRolloutSlot: a new version of the daemon waits for a rollout slot.
	ReasonWaitingForRolloutSlot = "WaitingForRolloutSlot"
	// ReasonUpdateStopped: another agent became unhealthy with the new version of the daemon.
	ReasonUpdateStopped = "UpdateStopped"
	// ReasonOutdatedCRD: the cluster's CRD lacks fields of the status.
	ReasonOutdatedCRD = "OutdatedCRD"
	// ReasonUpdating: a new version of the daemon is rolling out, and has not been healthy yet.
	ReasonUpdating = "Updating"
	// ReasonUpdateFailed: the agent became unhealthy with a new version of the daemon.
	ReasonUpdateFailed = "UpdateFailed"
)
