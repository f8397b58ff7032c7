package loop

// HaltReason says in one word why the daemon must not tick. Reports show it.
type HaltReason string

// The reasons of a halt.
const (
	// HaltOrdered: the operator or a person ordered it.
	HaltOrdered HaltReason = "HaltOrdered"

	// The pod's environment or configuration can't be used.
	HaltNoLease       HaltReason = "NoLease"
	HaltInvalidConfig HaltReason = "InvalidConfig"

	// What the Lease says can't be understood.
	HaltUndecodableReport   HaltReason = "UndecodableReport"
	HaltUndecodableWitness  HaltReason = "UndecodableWitness"
	HaltUndecodableCommands HaltReason = "UndecodableCommands"

	// The ledger can't be opened.
	HaltLedgerUnreadable HaltReason = "LedgerUnreadable"
	HaltLedgerDamaged    HaltReason = "LedgerDamaged"
	HaltLedgerLocked     HaltReason = "LedgerLocked"
	HaltReplayDiverged   HaltReason = "ReplayDiverged"
	// HaltRulesMismatch: the ledger is intact, but was written under another version of core.Rules.
	HaltRulesMismatch HaltReason = "RulesMismatch"
	// HaltLedgerNewOrigin: the folder has another ledger, such as a restored one, and lacks records
	// that are known. It ends when a person accepts that ledger.
	HaltLedgerNewOrigin HaltReason = "LedgerNewOrigin"
	// HaltAnotherMarket: the ledger's position is held at another market than the configured one.
	HaltAnotherMarket HaltReason = "AnotherMarket"

	// The folder of people's requests can't be read.
	HaltCommandsUnreadable HaltReason = "CommandsUnreadable"

	// The specs do not take their saved state.
	HaltEngineState HaltReason = "EngineState"

	// The venue can't be set up, or does not answer at a ledger's first boot.
	HaltVenueFailed      HaltReason = "VenueFailed"
	HaltVenueUnreachable HaltReason = "VenueUnreachable"

	// A record could not be written.
	HaltCommitFailed   HaltReason = "CommitFailed"
	HaltLedgerPoisoned HaltReason = "LedgerPoisoned"
	// HaltOutcomeRefused: the venue's answer does not fit what the ledger says was ordered.
	HaltOutcomeRefused HaltReason = "OutcomeRefused"
)

// HaltError says that the daemon must not tick. Err says what was expected and found.
type HaltError struct {
	Reason HaltReason
	Err    error
}

// Error returns reason and cause.
func (e *HaltError) Error() string { return string(e.Reason) + ": " + e.Err.Error() }

// Unwrap returns the cause.
func (e *HaltError) Unwrap() error { return e.Err }
