package v1alpha1

// The types of a TauDaemon's conditions. Ready, Reconciling and Stalled follow kstatus, so GitOps
// tools wait for what the spec declares, not for trading.
const (
	// ConditionReady: the agent runs as declared. A quarantine or a suspension does not change that.
	ConditionReady = "Ready"
	// ConditionReconciling: the operator is bringing the cluster to what the spec says. It exists only
	// while it is True.
	ConditionReconciling = "Reconciling"
	// ConditionStalled: the operator cannot go on without a change by a person. It exists only while
	// it is True.
	ConditionStalled = "Stalled"
	// ConditionUpToDate: the pod runs the current generation of the spec.
	ConditionUpToDate = "UpToDate"
	// ConditionHealthy: the last reported tick had all invariants, no stall and no anomaly.
	ConditionHealthy = "Healthy"
	// ConditionQuarantined: the daemon takes on no risk.
	ConditionQuarantined = "Quarantined"
	// ConditionOracleFresh: the last reported tick had a quorum of fresh sources.
	ConditionOracleFresh = "OracleFresh"
	// ConditionLedgerConsistent: the reported ledger head is signed by the pinned key and proven to
	// continue the head last witnessed.
	ConditionLedgerConsistent = "LedgerConsistent"
)

// Reasons of conditions that others may wait for.
const (
	// ReasonReady: all is well.
	ReasonReady = "Ready"
	// ReasonStrategyDown: the daemon runs, but the container of its strategy does not.
	ReasonStrategyDown = "StrategyDown"
	// ReasonQuarantined: the daemon takes on no risk.
	ReasonQuarantined = "Quarantined"
	// ReasonHalted: the daemon refuses to tick.
	ReasonHalted = "Halted"
	// ReasonSuspended: scaled to zero on request.
	ReasonSuspended = "Suspended"
	// ReasonNoReport: the pod has not reported yet.
	ReasonNoReport = "NoReport"
	// ReasonStaleReport: the last report is older than it may be.
	ReasonStaleReport = "StaleReport"
	// ReasonUndecodableReport: the report on the Lease cannot be read.
	ReasonUndecodableReport = "UndecodableReport"
	// ReasonNameTaken: an object of a child's name exists that the resource does not control.
	ReasonNameTaken = "NameTaken"
	// ReasonAccountInUse: another Live resource trades on the same venue account.
	ReasonAccountInUse = "AccountInUse"
	// ReasonInvalidConfig: the configuration made from the spec was refused by daemon/config.
	ReasonInvalidConfig = "InvalidConfig"
	// ReasonChangingMode: the agent sells its live position before it trades on paper.
	ReasonChangingMode = "ChangingMode"
	// ReasonRolling: the pod is being replaced.
	ReasonRolling = "Rolling"
	// ReasonWaitingForPod: the pod is not running yet.
	ReasonWaitingForPod = "WaitingForPod"
	// ReasonUpdateHeld: a new template waits for what updatePolicy asks.
	ReasonUpdateHeld = "UpdateHeld"
	// ReasonUpToDate: nothing is left to do.
	ReasonUpToDate = "UpToDate"
	// ReasonDeleting: the resource is being deleted.
	ReasonDeleting = "Deleting"
)

// Annotations on a TauDaemon that are commands. They make no new generation of the resource. Write
// them with --field-manager=taudaemon-cli: Flux takes back what kubectl's own managers wrote.
const (
	// AnnotationRelease names the incident to release, from status.quarantine.incident.
	AnnotationRelease = "taudaemon.io/release"
	// AnnotationAcceptLedger names the ledger that may take the place of the witnessed one without
	// continuing it, from status.refusedHead.origin.
	AnnotationAcceptLedger = "taudaemon.io/accept-ledger"
	// AnnotationStop stops the agent until the annotation is removed. Its value is a StopPolicy: Keep
	// keeps a position, Flatten sells it first.
	AnnotationStop = "taudaemon.io/stop"
)

// Annotations on the Lease NAME-taud, the one object that operator and daemon share.
const (
	// AnnotationReport holds the daemon's Report, as JSON. The daemon writes it, the operator reads
	// it.
	AnnotationReport = "taudaemon.io/report"
	// AnnotationCommands holds the operator's Commands, as JSON. The operator writes it, the daemon
	// reads it.
	AnnotationCommands = "taudaemon.io/commands"
	// AnnotationWitnessed holds what the operator Witnessed, as JSON. The operator writes it, the
	// daemon reads it.
	AnnotationWitnessed = "taudaemon.io/witnessed"
	// AnnotationEpoch holds the epoch that was taken last, as a decimal number of 64 bits. The
	// field leaseTransitions shows the same number, but stays at its largest value once it is
	// reached.
	AnnotationEpoch = "taudaemon.io/epoch"
	// AnnotationReleased is the release mark: the epoch that the last holder gave back, as a
	// decimal number. Only with a release mark may another daemon take the Lease at once.
	AnnotationReleased = "taudaemon.io/released"
)
