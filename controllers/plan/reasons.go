package plan

// Reasons of conditions, besides those of package v1alpha1.
const (
	// ReasonVolumeMismatch: an existing volume claim differs from the spec where it can't be
	// changed.
	ReasonVolumeMismatch = "VolumeMismatch"
	// ReasonVolumeDeleting: somebody deleted the volume claim, which the running pod still holds.
	ReasonVolumeDeleting = "VolumeDeleting"
	// ReasonVolumeLost: the volume claim of a stopped agent was deleted, and its ledger with it.
	ReasonVolumeLost = "VolumeLost"
	// ReasonVolumeTooSmall: the volume can't get the size that the spec asks for.
	ReasonVolumeTooSmall = "VolumeTooSmall"
	// ReasonImageNotAllowed: the operator's settings don't allow the image that the spec names.
	ReasonImageNotAllowed = "ImageNotAllowed"
	// ReasonApplyRefused: the API server refuses a child.
	ReasonApplyRefused = "ApplyRefused"
	// ReasonWaitingForDeletion: children of an earlier resource of the name are being deleted.
	ReasonWaitingForDeletion = "WaitingForDeletion"
	// ReasonFlattening: a stop waits until the position is sold.
	ReasonFlattening = "Flattening"
	// ReasonStopping: the pod is terminating.
	ReasonStopping = "Stopping"
	// ReasonStopped: the daemon has shut down in order.
	ReasonStopped = "Stopped"
	// ReasonWitnessed: the reported head is signed and continues what was witnessed.
	ReasonWitnessed = "Witnessed"
	// ReasonLeaseNotHeld: the daemon that reports does not hold the Lease.
	ReasonLeaseNotHeld = "LeaseNotHeld"
	// ReasonNoQuorum: the daemon has no quorum of fresh sources.
	ReasonNoQuorum = "NoQuorum"
	// ReasonApplyFailed: the last apply failed and is tried again.
	ReasonApplyFailed = "ApplyFailed"
	// ReasonAsReported: the condition says what the daemon's last report says.
	ReasonAsReported = "AsReported"
	// ReasonHoldsPosition: a new version of the daemon waits until the position is sold.
	ReasonHoldsPosition = "HoldsPosition"
	// ReasonOthersFirst: a new version of the daemon reaches other agents first.
	ReasonOthersFirst = "OthersFirst"
	// ReasonUpdateStopped: another agent became unhealthy with the new version of the daemon.
	ReasonUpdateStopped = "UpdateStopped"
	// ReasonUpdating: the agent gets a new version of the daemon, and was not healthy with it yet.
	ReasonUpdating = "Updating"
	// ReasonUpdatingUnhealthy: as ReasonUpdating, but the agent was unhealthy before. So its health
	// says nothing about the new version.
	ReasonUpdatingUnhealthy = "UpdatingUnhealthy"
	// ReasonUpdateFailed: the agent became unhealthy with a new version of the daemon.
	ReasonUpdateFailed = "UpdateFailed"
)
