package loop

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/loop/command"
	"github.com/taudaemon/taudaemon/daemon/loop/execution"
)

// HaltReason is a machine-readable code for why the daemon is halted. It appears in reports.
type HaltReason string

// These are the reasons for which a daemon halts.
const (
	// HaltOrdered means that the operator or the user ordered the halt.
	HaltOrdered HaltReason = "HaltOrdered"

	// The pod's environment or configuration is invalid.
	HaltNoLease       HaltReason = "NoLease"
	HaltInvalidConfig HaltReason = "InvalidConfig"

	// An annotation on the Lease cannot be decoded.
	HaltUndecodableReport   HaltReason = "UndecodableReport"
	HaltUndecodableWitness  HaltReason = "UndecodableWitness"
	HaltUndecodableCommands HaltReason = "UndecodableCommands"

	// The ledger can't be opened.
	HaltLedgerUnreadable HaltReason = "LedgerUnreadable"
	HaltLedgerDamaged    HaltReason = "LedgerDamaged"
	HaltLedgerLocked     HaltReason = "LedgerLocked"
	HaltReplayDiverged   HaltReason = "ReplayDiverged"
	// HaltLedgerNewOrigin: the folder contains a different ledger, such as a restored one, that
	// lacks known records. The halt ends when the user accepts that ledger.
	HaltLedgerNewOrigin HaltReason = "LedgerNewOrigin"
	// HaltArchiveUnusable: the folder must be restored, and the archive can't be read or is refused.
	HaltArchiveUnusable HaltReason = "ArchiveUnusable"
	// HaltSuperseded: another daemon has continued the ledger's archive.
	HaltSuperseded HaltReason = "Superseded"
	// HaltAnotherMarket: the ledger's market differs from the configured one.
	HaltAnotherMarket HaltReason = "AnotherMarket"
	// HaltAnotherAccount: nothing shows that a restored ledger belongs to the API key's account.
	HaltAnotherAccount HaltReason = "AnotherAccount"
	// HaltAnotherSecret: the ledger's position or open order is on the account of another Secret.
	HaltAnotherSecret HaltReason = "AnotherSecret"

	// The folder of manual requests cannot be read.
	HaltCommandsUnreadable HaltReason = "CommandsUnreadable"

	// The engines cannot restore the specs' saved state.
	HaltEngineState HaltReason = "EngineState"

	// The venue cannot be set up, or is unreachable after a restore.
	HaltVenueFailed      HaltReason = "VenueFailed"
	HaltVenueUnreachable HaltReason = "VenueUnreachable"

	// A record could not be written.
	HaltCommitFailed   HaltReason = "CommitFailed"
	HaltLedgerPoisoned HaltReason = "LedgerPoisoned"
	// HaltOutcomeMismatch: the venue's report is inconsistent with the order in the ledger.
	HaltOutcomeMismatch HaltReason = "OutcomeMismatch"

	// HaltPanicked: a bug has ended the run of an agent that shares its process.
	HaltPanicked HaltReason = "Panicked"
)

// HaltError means that the daemon must not tick. Err describes what was expected and what was
// found.
type HaltError struct {
	Reason HaltReason
	Err    error
}

// Error returns reason and cause.
func (e *HaltError) Error() string { return string(e.Reason) + ": " + e.Err.Error() }

// Unwrap returns the cause.
func (e *HaltError) Unwrap() error { return e.Err }

// asHalt converts the Executor's own error to a *HaltError. A failed commit is one already.
func asHalt(err error) error {
	if inconsistent, ok := errors.AsType[*execution.InconsistentError](err); ok {
		return &HaltError{HaltOutcomeMismatch, inconsistent}
	}
	return err
}

// exitIfLedgerFailed submits the fallback exit if err is a failed ledger write, and adds the result
// to the returned error for the halt report. The next process reconciles the exit with the venue.
func (l *Loop) exitIfLedgerFailed(err error) error {
	halt, ok := errors.AsType[*HaltError](err)
	if !ok || halt.Reason != HaltCommitFailed && halt.Reason != HaltLedgerPoisoned {
		return err
	}
	result := l.Executor.ExitWithoutLedger(l.control.Halt() != "" || l.Leadership.Commands().Halt != "")
	if result == "" {
		return err
	}
	l.Log.Error(err, "the ledger failed", "then", result)
	return &HaltError{halt.Reason, fmt.Errorf("%w; %s", halt.Err, result)}
}

// CheckLedger runs those of New's checks that need no venue, and returns a *HaltError or nil. last
// is the ledger's last boot record, or nil.
func CheckLedger(c *config.Config, last *core.Boot, s *core.State) error {
	err := cmp.Or(checkMarket(c.Venue.Market(), last), checkSecret(c, last, s))
	if why := command.HaltAfterQueue(c.Paths.StateDir, s.Halted); err == nil && why != "" {
		return manualHaltError(why)
	}
	return err
}

func checkMarket(market string, last *core.Boot) error {
	if last == nil || last.Market == market {
		return nil
	}
	return &HaltError{HaltAnotherMarket, fmt.Errorf(
		"the ledger's trades are at %s, and the configuration names %s; set the venue back, "+
			"or give the agent another name",
		cmp.Or(last.Market, "the paper venue"), cmp.Or(market, "the paper venue"))}
}

// checkSecret returns a *HaltError if the position or an open order may be on another account. last
// is the previous boot record, or nil.
func checkSecret(c *config.Config, last *core.Boot, s *core.State) error {
	secret := c.Venue.Secret
	if last == nil || last.Secret == "" || last.Secret == secret || s.Position.Qty == 0 && s.Open == nil {
		return nil
	}
	return &HaltError{HaltAnotherSecret, fmt.Errorf("spec.venue.%s.secretRef.name: expected %s, "+
		"whose account has the ledger's position or open order, found %s; set it back until the agent is flat. "+
		"To replace a key, put the new key into the old Secret",
		c.Venue.Kind, last.Secret, secret)}
}
