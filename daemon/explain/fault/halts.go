package fault

// HaltReason is the code for why a daemon is halted. It appears in reports.
type HaltReason string

// These are the reasons for which a daemon halts. HaltOrdered stands for a halt of the operator, and for
// any halt that the ledger records. v1alpha1.HaltReport says who has caused it.
const (
	HaltOrdered             HaltReason = "HaltOrdered"
	HaltNoLease             HaltReason = "NoLease"
	HaltInvalidConfig       HaltReason = "InvalidConfig"
	HaltUndecodableReport   HaltReason = "UndecodableReport"
	HaltUndecodableWitness  HaltReason = "UndecodableWitness"
	HaltUndecodableCommands HaltReason = "UndecodableCommands"
	HaltLedgerUnreadable    HaltReason = "LedgerUnreadable"
	HaltLedgerDamaged       HaltReason = "LedgerDamaged"
	HaltLedgerLocked        HaltReason = "LedgerLocked"
	HaltReplayDiverged      HaltReason = "ReplayDiverged"
	HaltLedgerNewOrigin     HaltReason = "LedgerNewOrigin"
	HaltArchiveUnusable     HaltReason = "ArchiveUnusable"
	HaltSuperseded          HaltReason = "Superseded"
	HaltAnotherMarket       HaltReason = "AnotherMarket"
	HaltOtherPrices         HaltReason = "OtherPrices"
	HaltAnotherAccount      HaltReason = "AnotherAccount"
	HaltAnotherSecret       HaltReason = "AnotherSecret"
	HaltCommandsUnreadable  HaltReason = "CommandsUnreadable"
	HaltEngineState         HaltReason = "EngineState"
	HaltVenueFailed         HaltReason = "VenueFailed"
	HaltVenueUnreachable    HaltReason = "VenueUnreachable"
	HaltCommitFailed        HaltReason = "CommitFailed"
	HaltLedgerPoisoned      HaltReason = "LedgerPoisoned"
	HaltOutcomeMismatch     HaltReason = "OutcomeMismatch"
	HaltPanicked            HaltReason = "Panicked"
)

// OfHalt returns the row of a halt. An unknown reason has no cause and no remedy.
func OfHalt[R ~string](reason R) Row {
	row := halts[HaltReason(reason)]
	row.Consequence = Consequence{Clause: "the agent neither buys nor sells", Endangers: true, StopsHeartbeat: true}
	return row
}

// halts has the rows of Report.Reason. The daemon reports what ends a halt, because that also depends on the
// position.
var halts = map[HaltReason]Row{
	HaltOrdered: {
		Cause:  "it is halted",
		Remedy: "review the reason for the halt",
		Help: "The status says who halted the agent. If a user ran `halt`, run `resume` to continue. If the daemon " +
			"halted itself, [compare the agent with your " +
			"account](../trading/stops.md#when-the-ledger-lacks-an-order) first. The operator also orders a halt " +
			"when it [rejects the agent's ledger](../kubernetes/recovery.md#if-the-operator-rejects-a-ledger).",
	},
	HaltNoLease: {
		Cause:  "the daemon can't find its Lease, the Kubernetes lock that lets it trade",
		Remedy: "find out who has changed the pod or deleted the Lease",
	},
	HaltInvalidConfig: {
		Cause:  "a setting or a Secret is wrong",
		Remedy: "correct the setting or the Secret",
		Help: "In a cluster, a path such as `/secrets/kraken/api-key` means the key `api-key` of the Secret " +
			"`kraken`. If the Tau binary is missing, see [Put the binary into a " +
			"pod](../trust/tau-binary.md#put-the-binary-into-a-pod).",
	},
	HaltUndecodableReport: {
		Cause:  "the daemon can't read the last report on its Lease",
		Remedy: "find out who has edited the Lease, and undo that edit",
	},
	HaltUndecodableWitness: {
		Cause:  "the daemon can't read the ledger's hash on its Lease",
		Remedy: "find out who has edited the Lease, and undo that edit",
	},
	HaltUndecodableCommands: {
		Cause:  "the daemon can't read the operator's commands on its Lease",
		Remedy: "find out who has edited the Lease, and undo that edit",
	},
	HaltLedgerUnreadable: {
		Cause:  "the daemon can't open its ledger",
		Remedy: "check the disk, and that the daemon's user may write to the ledger's folder",
		Help: "After \"permission denied\", let the user ID that the message names write to the volume, as a " +
			"`hostPath` or NFS volume may need. Then run `kubectl tau restart NAME`. After a disk error, [restore " +
			"the ledger](../kubernetes/recovery.md).",
	},
	HaltLedgerDamaged: {
		Cause:     "its ledger is damaged or incomplete",
		Remedy:    "keep the volume, and restore the ledger as described in docs/kubernetes/recovery.md",
		HasHashes: true,
		Help:      "The volume or folder may hold the only copy of the latest records.",
	},
	HaltLedgerLocked: {
		Cause:  "another daemon is using its ledger",
		Remedy: "stop that daemon",
	},
	HaltReplayDiverged: {
		Cause:     "its ledger has a decision that this daemon would not have made",
		Remedy:    "keep the volume, and restore the ledger as described in docs/kubernetes/recovery.md",
		HasHashes: true,
	},
	HaltLedgerNewOrigin: {
		Cause: "its volume holds a different ledger than before",
		Remedy: "if the old volume is lost, use the command recover. If you have restored a backup, accept it " +
			"as described in docs/kubernetes/recovery.md",
		HasHashes: true,
		Help: "See [If the operator rejects a " +
			"ledger](../kubernetes/recovery.md#if-the-operator-rejects-a-ledger).",
	},
	HaltArchiveUnusable: {
		Cause:  "the daemon can't restore its ledger from the archive",
		Remedy: "check the object store and the archive's Secret",
		Help:   "If you changed `ledger-key` in the archive's Secret, put the old key back.",
	},
	HaltSuperseded: {
		Cause: "a copy of this agent has taken over elsewhere",
		Remedy: "delete this copy, because the other one has the position now. To move the agent back, stop the " +
			"other copy, and delete the ledger's folder or volume here",
	},
	HaltAnotherMarket: {
		Cause:  "its ledger belongs to another market or venue",
		Remedy: "set the earlier market and venue again, or give the agent another name",
		Help:   "To change `market`, sell the position first.",
	},
	HaltOtherPrices: {
		Cause:  "simulated and real prices can't share its ledger",
		Remedy: "give the agent another name, or set the earlier price sources again",
		Help: "A Paper agent with an archive can't switch between [simulated and real " +
			"prices](../trading/prices.md#from-simulated-to-real-prices). In a cluster, an agent without an " +
			"archive usually needs nothing, because the operator restarts its pod with another ledger.",
	},
	HaltAnotherAccount: {
		Cause:  "its ledger seems to belong to another exchange account",
		Remedy: "put an API key of the ledger's account into the Secret",
		Help: "The agent has recorded and sold nothing. To start afresh, change the path in the archive's `url`, " +
			"and delete the agent's local ledger folder or volume.",
	},
	HaltAnotherSecret: {
		Cause:  "its secretRef was changed while a position or an order is open",
		Remedy: "set secretRef back until the position is sold",
		Help: "The new Secret might belong to another account. To replace a key during a trade, edit the contents " +
			"of the old Secret.",
	},
	HaltCommandsUnreadable: {
		Cause:  "the daemon can't read the folder of its commands",
		Remedy: "check the owner and the permissions of that folder",
		Help: "That folder is `commands`, next to the ledger. It must be on [a disk](../kubernetes/install.md), " +
			"and not on an SMB share.",
	},
	HaltEngineState: {
		Cause:  "the daemon can't restore the saved state of its Tau specs",
		Remedy: "please report this as a bug",
	},
	HaltVenueFailed: {
		Cause:  "the daemon can't use its exchange or wallet",
		Remedy: "check spec.venue and the key in its Secret",
		Help:   "Usually the key is missing or malformed.",
	},
	HaltVenueUnreachable: {
		Cause:  "the daemon can't check its orders at the exchange",
		Remedy: "check the network and the API key",
		Help:   "The daemon must make this check at an agent's very first start, and after a restore.",
	},
	HaltCommitFailed: {
		Cause:  "the daemon can't write its ledger",
		Remedy: "repair or enlarge the disk",
		Help:   retriedAfterFailedWrite,
	},
	HaltLedgerPoisoned: {
		Cause:  "the daemon can't write its ledger",
		Remedy: "repair or enlarge the disk",
		Help:   retriedAfterFailedWrite,
	},
	HaltOutcomeMismatch: {
		Cause:  "the exchange's report of an order does not match that order",
		Remedy: "check the exchange's order history, and please report this as a bug",
	},
	HaltPanicked: {
		Cause:  "the daemon has hit an internal error",
		Remedy: "please report this as a bug",
	},
}

const retriedAfterFailedWrite = "The daemon tries again every 10 seconds, and continues by itself. See [If the " +
	"ledger can't be written](../trading/stops.md#if-the-ledger-cant-be-written)."
