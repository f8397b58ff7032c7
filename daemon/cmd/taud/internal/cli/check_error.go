package cli

import (
	"errors"

	"github.com/taudaemon/taudaemon/daemon/audit"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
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
