package cli

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// CheckError marks a check that ran and failed, as opposed to an inconclusive one.
type CheckError struct{ Err error }

// Error returns the text of Err.
func (e CheckError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e CheckError) Unwrap() error { return e.Err }

// AsCheckFailure turns an error of reading a ledger into an exit code: 1 for corruption, 2 for everything
// else.
func AsCheckFailure(err error) error {
	if errors.As(err, new(*ledger.CorruptionError)) || errors.As(err, new(*ledger.SignatureError)) ||
		errors.As(err, new(*ledger.RecordError)) || errors.As(err, new(*ledger.MismatchError)) ||
		errors.As(err, new(*replay.DivergedError)) || errors.As(err, new(*audit.Error)) {
		return CheckError{Err: err}
	}
	return err
}

// WithLedgerRemedy adds the next step to an error that keeps an agent on a host from using its ledger.
func WithLedgerRemedy(err error) error {
	halt, ok := errors.AsType[*loop.HaltError](err)
	if !ok || halt.Reason != fault.HaltLedgerDamaged && halt.Reason != fault.HaltReplayDiverged {
		return err
	}
	return fmt.Errorf("%w\nKeep the ledger's folder as it is, and follow "+
		"docs/kubernetes/recovery.md#restore-a-ledger. Until then, the agent can't sell a position", err)
}
