package v1alpha1

import "time"

// Condition types of a TauDaemon. Ready, Reconciling and Stalled follow kstatus, so GitOps tools
// wait for the declared state, not for trading.
const (
	// ConditionReady: the agent runs as declared. A pause or a suspension does not change that.
	ConditionReady = "Ready"
	// ConditionReconciling: the operator is still converging on the spec. It is present only while
	// True.
	ConditionReconciling = "Reconciling"
	// ConditionStalled: the operator cannot make progress without manual intervention. It is present
	// only while True.
	ConditionStalled = "Stalled"
	// ConditionUpToDate: the pod runs the current generation of the spec.
	ConditionUpToDate = "UpToDate"
	// ConditionHealthy: at the last reported tick all invariants held, with known balances, no stall
	// and no anomaly. No quarantine waits for a manual release, and status.problems is empty.
	ConditionHealthy = "Healthy"
	// ConditionCanBuy: nothing blocks buys, except routine blocks such as an open position or a
	// cooldown. Otherwise its reason is the code of the first block, and its message lists them
	// all.
	ConditionCanBuy = "CanBuy"
	// ConditionLedgerConsistent: the reported ledger head is signed by the pinned key and proven
	// consistent with the last witnessed head.
	ConditionLedgerConsistent = "LedgerConsistent"
	// ConditionProtected: a stop order for the position is working at the exchange. It is present
	// only with status.exchangeStop. While an order is open, its reason is that order's state.
	ConditionProtected = "Protected"
	// ConditionSpecsProven: the specs in spec.engine.specs are proven for the agent's limits. It is
	// present only with that field. Once the proof has ended, its reason is status.proof.outcome.
	ConditionSpecsProven = "SpecsProven"
	// ConditionVolumeKept: a failover has left a volume claim, which only the user deletes. It is present
	// only while True.
	ConditionVolumeKept = "VolumeKept"
)

// Condition reasons that clients may wait for.
const (
	// ReasonReady: the agent runs as declared.
	ReasonReady = "Ready"
	// ReasonAnotherAccount: the API key in the Secret belongs to another account than the position, so the
	// daemon can't sell.
	ReasonAnotherAccount = "AnotherAccount"
	// ReasonStrategyDown: the daemon runs, but its strategy's pod has failed, or the strategy has given
	// no valid response for two minutes. Ready is False, unless only the exchange's candles are missing.
	ReasonStrategyDown = "StrategyDown"
	// ReasonWaitingForStrategy: the daemon runs, and its strategy's pod is not ready yet, or the
	// strategy has yet to answer its first request.
	ReasonWaitingForStrategy = "WaitingForStrategy"
	// ReasonSourceExcluded: Healthy is True, but only because the other price sources form a quorum.
	ReasonSourceExcluded = "SourceExcluded"
	// ReasonPaused: the state is Paused.
	ReasonPaused = "Paused"
	// ReasonQuarantined: the state is Quarantined.
	ReasonQuarantined = "Quarantined"
	// ReasonHalted: the daemon refuses to tick.
	ReasonHalted = "Halted"
	// ReasonSuspended: scaled to zero on request.
	ReasonSuspended = "Suspended"
	// ReasonFlattenIncomplete: the agent is stopped with Flatten, but no daemon has confirmed that
	// nothing is held or open.
	ReasonFlattenIncomplete = "FlattenIncomplete"
	// ReasonManualReleaseRequired: the last tick had no anomaly, but a quarantine waits for the user.
	ReasonManualReleaseRequired = "ManualReleaseRequired"
	// ReasonNoCandles: the strategy can't be asked, because the exchange's candles do not arrive.
	ReasonNoCandles = "NoCandles"
	// ReasonNoReport: the pod has not reported yet.
	ReasonNoReport = "NoReport"
	// ReasonNoArchivedHead: the daemon reports only archived heads, and has none yet.
	ReasonNoArchivedHead = "NoArchivedHead"
	// ReasonStaleReport: the last report has expired.
	ReasonStaleReport = "StaleReport"
	// ReasonUndecodableReport: the report on the Lease cannot be decoded.
	ReasonUndecodableReport = "UndecodableReport"
	// ReasonNameTaken: a child's name is taken by an object that this resource does not own.
	ReasonNameTaken = "NameTaken"
	// ReasonAccountInUse: another Live resource trades on the same venue account.
	ReasonAccountInUse = "AccountInUse"
	// ReasonOnTrial: an edit is being tried in a separate pod, and the old pod still runs.
	ReasonOnTrial = "OnTrial"
	// ReasonTrialFailed: an edit or a new version has failed its trial, and the old pod still runs.
	ReasonTrialFailed = "TrialFailed"
	// ReasonPodRejected: the daemon has no pod, because the API server rejects it.
	ReasonPodRejected = "PodRejected"
	// ReasonPodFailed: the pod keeps crashing, or has not come to run in time.
	ReasonPodFailed = "PodFailed"
	// ReasonInvalidConfig: the spec can't be decoded, or the configuration rendered from it failed
	// validation in daemon/config.
	ReasonInvalidConfig = "InvalidConfig"
	// ReasonProving: the proof of the user's specs has not ended yet.
	ReasonProving = "Proving"
	// ReasonSpecsNotProven: the proof of a Live agent's specs has ended without success.
	ReasonSpecsNotProven = "SpecsNotProven"
	// ReasonChangingMode: the agent is switching mode or market. A live position is sold first.
	ReasonChangingMode = "ChangingMode"
	// ReasonRolling: the pod is being replaced.
	ReasonRolling = "Rolling"
	// ReasonWaitingForPod: the pod is not running yet.
	ReasonWaitingForPod = "WaitingForPod"
	// ReasonUpToDate: the pod runs the current spec.
	ReasonUpToDate = "UpToDate"
	// ReasonFlat: there is no position for an exchange stop to protect.
	ReasonFlat = "Flat"
	// ReasonNoExchangeStop: a position is open, and has no stop order at the exchange.
	ReasonNoExchangeStop = "NoExchangeStop"
	// ReasonExchangeStopSkipped: a position is open, and does without an optional stop order.
	ReasonExchangeStopSkipped = "ExchangeStopSkipped"
	// ReasonDeleting: the resource is being deleted.
	ReasonDeleting = "Deleting"
)

// Annotations on a TauDaemon that act as commands. They do not change the resource's generation.
// Write them with --field-manager=taudaemon-cli, because Flux reverts changes made by kubectl's
// default field managers.
const (
	// AnnotationAcceptLedger names a ledger that may replace the witnessed one without extending it.
	// Take the value from status.rejectedHead.origin.
	AnnotationAcceptLedger = "taudaemon.io/accept-ledger"
)

// LabelAccount holds, on the Lease of a Live resource, the digest of its venue account.
const LabelAccount = "taudaemon.io/account"

// LongestRenewal is the longest interval at which a daemon renews its Lease and reports.
const LongestRenewal = 10 * time.Second

// TakeoverWait returns how long a Lease with that duration must stay unchanged before another daemon
// takes it. It allows for clocks whose rates differ by 10%, and for an exchange whose clock lags by 2 s, and
// which may therefore accept an order that long after its deadline.
func TakeoverWait(duration time.Duration) time.Duration {
	return duration + duration/10 + 2*time.Second
}

// GracePeriod returns the time that a daemon with that lease duration gets to stop. If its resource is
// deleted with onStop: Flatten, the daemon first sells for as long as its Lease lasts. It then has 30 s to
// settle its orders and write its shutdown record. After a kill, the next start recovers from the ledger.
func GracePeriod(duration time.Duration) time.Duration { return duration + 30*time.Second }

// Annotations on the Lease NAME-taud, the only object that the operator and the daemon share.
const (
	// AnnotationReport holds the daemon's Report, as JSON. The daemon writes it, the operator reads
	// it.
	AnnotationReport = "taudaemon.io/report"
	// AnnotationTrades holds the latest TradeEvents, as a JSON list. The daemon writes it, the operator
	// reads it.
	AnnotationTrades = "taudaemon.io/trades"
	// AnnotationCommands holds the operator's Commands, as JSON. The operator writes it, the daemon
	// reads it.
	AnnotationCommands = "taudaemon.io/commands"
	// AnnotationWitnessed holds a Witnessed, as JSON. The operator writes it, the daemon reads it.
	AnnotationWitnessed = "taudaemon.io/witnessed"
	// AnnotationKeyDigest holds a digest of a Live daemon's API key and its exchange's URL. The daemon
	// writes it, the operator reads it.
	AnnotationKeyDigest = "taudaemon.io/key-digest"
	// AnnotationEpoch holds the latest epoch (the fencing token) as a 64-bit decimal number. The
	// Lease's leaseTransitions mirrors it, but saturates at its maximum.
	AnnotationEpoch = "taudaemon.io/epoch"
	// AnnotationReleased is the release mark: the epoch that the last holder released, as a decimal
	// number. Without it, another daemon may not acquire the Lease immediately.
	AnnotationReleased = "taudaemon.io/released"
)
