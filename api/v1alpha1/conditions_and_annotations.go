package v1alpha1

import "time"

// Condition types of a TauDaemon. Ready, Reconciling and Stalled follow kstatus, so GitOps tools
// wait for the declared state, not for trading.
const (
	// ConditionReady: the agent runs as its manifest asks. A pause, a quarantine or a suspension
	// does not change that. If Ready is not True, its reason says what the agent waits for, or what
	// you must correct.
	ConditionReady = "Ready"
	// ConditionReconciling: the operator is still applying the manifest. The condition is present
	// only while it is True, and usually has the reason of Ready.
	ConditionReconciling = "Reconciling"
	// ConditionStalled: the agent is Stalled or Halted, and needs you to act. The condition is
	// present only while it is True, and has the reason of Ready.
	ConditionStalled = "Stalled"
	// ConditionUpToDate: the pod runs your latest edit, with the wanted version of the daemon. If
	// an error in the manifest holds an edit back, the reason is that of Ready.
	ConditionUpToDate = "UpToDate"
	// ConditionHealthy: the last tick had no fault, no quarantine waits for you, and
	// status.problems is empty. If Healthy is False, its reason is usually the code of the fault,
	// such as OracleStale.
	ConditionHealthy = "Healthy"
	// ConditionCanBuy: nothing blocks a buy. Otherwise its reason is the code of the first block,
	// which may be a routine one such as PositionOpen or Cooldown. Its message lists every block that
	// is not routine, or else the first one.
	ConditionCanBuy = "CanBuy"
	// ConditionLedgerConsistent: the ledger has this agent's signature, and no record that the
	// operator has verified was changed or removed. If the check fails, the operator halts the
	// agent.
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
	// ConditionStopDelayed: the agent is deleted or suspended, and may still hold a position. The
	// message names the position and how to end the wait, and kubectl get shows it in the column
	// NOTE. The condition is present only while it is True.
	ConditionStopDelayed = "StopDelayed"
)

// Condition reasons that clients may wait for. hack/reference copies their comments into the page about
// the status. A reason belongs to Ready, unless its comment names other conditions in parentheses.
const (
	// ReasonReady: the agent runs as its manifest asks.
	ReasonReady = "Ready"
	// ReasonAnotherAccount (Ready, Healthy): the API key in the Secret belongs to another account
	// than the position, so the daemon can't sell.
	ReasonAnotherAccount = "AnotherAccount"
	// ReasonStrategyDown (Ready, Healthy, CanBuy): the daemon runs, but its strategy's pod has
	// failed, or the strategy has given no valid response for two minutes. Ready is False, unless
	// only the exchange's candles are missing.
	ReasonStrategyDown = "StrategyDown"
	// ReasonWaitingForStrategy (Ready, CanBuy): the daemon runs, and its strategy's pod is not
	// ready yet, or the strategy has yet to answer its first request.
	ReasonWaitingForStrategy = "WaitingForStrategy"
	// ReasonSourceExcluded (Healthy): a price source has failed, but enough other sources agree, so
	// Healthy stays True.
	ReasonSourceExcluded = "SourceExcluded"
	// ReasonPaused: a user or the RiskPolicy has forbidden buys.
	ReasonPaused = "Paused"
	// ReasonQuarantined: the agent has stopped trading after a fault: see status.quarantine.
	ReasonQuarantined = "Quarantined"
	// ReasonHalted: the daemon neither buys nor sells. The message says who has halted it, and what
	// ends the halt.
	ReasonHalted = "Halted"
	// ReasonSuspended: the agent is stopped on request, and has no pod.
	ReasonSuspended = "Suspended"
	// ReasonPositionUnguarded (Ready, StopDelayed): a Live agent is stopped although it may hold a
	// position, because it was suspended while its daemon was halted or failing.
	ReasonPositionUnguarded = "PositionUnguarded"
	// ReasonManualReleaseRequired (Healthy): the fault is over, but its quarantine lasts until you
	// release the agent.
	ReasonManualReleaseRequired = "ManualReleaseRequired"
	// ReasonNoCandles (Healthy, CanBuy): the strategy can't be asked, because the exchange's
	// candles do not arrive.
	ReasonNoCandles = "NoCandles"
	// ReasonCandlesLate (Healthy, CanBuy): the exchange's candles arrive too late for a buy.
	ReasonCandlesLate = "CandlesLate"
	// ReasonNoReport: the pod has not reported yet.
	ReasonNoReport = "NoReport"
	// ReasonNoArchivedHead (LedgerConsistent): the operator checks the ledger once its first
	// records have reached the archive.
	ReasonNoArchivedHead = "NoArchivedHead"
	// ReasonStaleReport: the daemon has stopped reporting to the operator.
	ReasonStaleReport = "StaleReport"
	// ReasonUndecodableReport: the operator can't read the daemon's report. If the daemon is newer
	// than the operator, upgrade the operator.
	ReasonUndecodableReport = "UndecodableReport"
	// ReasonNameTaken: an object that the agent needs already exists, and belongs to something
	// else.
	ReasonNameTaken = "NameTaken"
	// ReasonAccountInUse: another Live agent trades on the same exchange account.
	ReasonAccountInUse = "AccountInUse"
	// ReasonOnTrial (Ready, UpToDate): an edit is being tried in a separate pod, and the old pod
	// still runs.
	ReasonOnTrial = "OnTrial"
	// ReasonTrialFailed (Ready, UpToDate): an edit or a new version has failed its trial, and the
	// old pod still runs.
	ReasonTrialFailed = "TrialFailed"
	// ReasonPodRejected (Ready, UpToDate): the daemon has no pod, because the API server rejects
	// it.
	ReasonPodRejected = "PodRejected"
	// ReasonPodFailed: the pod keeps crashing, or has not come to run in time.
	ReasonPodFailed = "PodFailed"
	// ReasonInvalidConfig (Ready, SpecsProven): a value in the manifest is invalid. The message
	// names the field.
	ReasonInvalidConfig = "InvalidConfig"
	// ReasonProving (Ready, UpToDate, SpecsProven): the proof of the user's specs has not ended
	// yet.
	ReasonProving = "Proving"
	// ReasonSpecsNotProven: the proof of a Live agent's specs has ended without success.
	ReasonSpecsNotProven = "SpecsNotProven"
	// ReasonChangingMode (Ready, UpToDate): the agent is switching mode or market. A live position
	// is sold first.
	ReasonChangingMode = "ChangingMode"
	// ReasonRolling (Ready, UpToDate): the pod is being replaced.
	ReasonRolling = "Rolling"
	// ReasonWaitingForPod (Ready, UpToDate): the pod is not running yet.
	ReasonWaitingForPod = "WaitingForPod"
	// ReasonUpToDate (UpToDate): the pod runs the current spec.
	ReasonUpToDate = "UpToDate"
	// ReasonFlat (Protected): there is no position for an exchange stop to protect.
	ReasonFlat = "Flat"
	// ReasonNoExchangeStop (Protected): a position is open, and has no stop order at the exchange.
	ReasonNoExchangeStop = "NoExchangeStop"
	// ReasonExchangeStopSkipped (Protected): a position is open without a stop order, which the
	// agent's settings allow.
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
	// AnnotationAcceptLimits lists new limits of a Live agent that apply although they look like
	// percentages, such as "stopLossBps=30,maxDrawdownBps=50".
	AnnotationAcceptLimits = "taudaemon.io/accept-limits"
	// AnnotationHoldUpgrades keeps the agent's pod through upgrades of the operator and changes of its
	// settings. Any value but "" and "false" holds the pod.
	AnnotationHoldUpgrades = "taudaemon.io/hold-upgrades"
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

// GracePeriod returns the time that a daemon with that lease duration gets to stop. That is enough to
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
