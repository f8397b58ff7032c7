package loop

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// HaltError means that the daemon must not tick. Err describes what was expected and what was
// found.
type HaltError struct {
	Reason fault.HaltReason
	Err    error
}

// Error returns reason and cause.
func (e *HaltError) Error() string { return string(e.Reason) + ": " + e.Err.Error() }

// Unwrap returns the cause.
func (e *HaltError) Unwrap() error { return e.Err }

// recordedHaltError is the cause of a halt that the ledger records, and that only the command resume ends.
type recordedHaltError struct {
	why    string
	byUser bool
}

func (h *recordedHaltError) Error() string {
	if h.byUser {
		return h.why + "; the command resume ends this manual halt"
	}
	return h.why + ". Then the command resume ends this halt"
}

// haltOf returns the error for the halt with the reason why, which s records or will record.
func haltOf(s *core.State, why string) error {
	byDaemon := s.Halted == why && !s.Latch.ManualHalt
	return &HaltError{fault.HaltOrdered, &recordedHaltError{why: why, byUser: !byDaemon}}
}

// Describe sets the reason, the message and the halt of r. It leaves Halt.EndsWith empty unless the halt was
// ordered.
func (e *HaltError) Describe(r *v1alpha1.Report) {
	r.Reason = string(e.Reason)
	r.Message = e.Err.Error()
	r.Halt = &v1alpha1.HaltReport{By: v1alpha1.HaltByDaemon}
	recorded, isRecorded := errors.AsType[*recordedHaltError](e.Err)
	switch {
	case isRecorded:
		r.Message = recorded.why
		r.Halt.EndsWith = v1alpha1.HaltEndsWithResume
		if recorded.byUser {
			r.Halt.By = v1alpha1.HaltByUser
		}
		if recorded.byUser && recorded.why != controlcmd.NoReason {
			const longest = 256 // bytes; the message has all of it
			r.Halt.Note = clip.Bytes(recorded.why, longest)
		}
	case e.Reason == fault.HaltOrdered:
		r.Halt.By = v1alpha1.HaltByOperator
		r.Halt.EndsWith = v1alpha1.HaltEndsWithOperator
	}
}

// asHalt converts the Executor's own error to a *HaltError. A failed commit is one already.
func asHalt(err error) error {
	if inconsistent, ok := errors.AsType[*execution.InconsistentError](err); ok {
		return &HaltError{fault.HaltOutcomeMismatch, inconsistent}
	}
	return err
}

// isFailedWrite reports whether err is the halt for a record that could not be written.
func isFailedWrite(err error) bool {
	halt, ok := errors.AsType[*HaltError](err)
	return ok && (halt.Reason == fault.HaltCommitFailed || halt.Reason == fault.HaltLedgerPoisoned)
}

// haltIsOrdered reports whether the user or the operator has forbidden every order.
func (l *Loop) haltIsOrdered() bool {
	return l.control.Halt() != "" || l.Leadership.Commands().Halt != ""
}

// exitIfLedgerFailed submits the fallback exit if err is a failed ledger write, and adds the result
// to the returned error for the halt report. The next process reconciles the exit with the venue.
func (l *Loop) exitIfLedgerFailed(err error) error {
	if !isFailedWrite(err) {
		return err
	}
	halt, _ := errors.AsType[*HaltError](err)
	result := l.Executor.ExitWithoutLedger(l.haltIsOrdered())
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
	if next := command.AfterQueue(c.Paths.StateDir, *s); err == nil && next.Halted != "" {
		return haltOf(&next, next.Halted)
	}
	return err
}

func checkMarket(market string, last *core.Boot) error {
	if last == nil || last.Market == market {
		return nil
	}
	return &HaltError{fault.HaltAnotherMarket, fmt.Errorf(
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
	return &HaltError{fault.HaltAnotherSecret, fmt.Errorf("spec.venue.%s.secretRef.name: expected %s, "+
		"whose account has the ledger's position or open order, found %s; set it back until the agent is flat. "+
		"To replace a key, put the new key into the old Secret",
		c.Venue.Kind, last.Secret, secret)}
}
