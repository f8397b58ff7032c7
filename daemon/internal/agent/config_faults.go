package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

// This file handles configuration faults that do not prevent a sell, such as a missing strategy
// program. Without a position, such a fault halts startup. With one, the daemon starts in order to
// guard it, and buys nothing while the fault lasts. Credentials are also checked at each use, so
// only the feature that needs a faulty one fails.

// findFault returns why the daemon may not buy with this configuration, or nil.
func (d *daemon) findFault(c *config.Config) error {
	return errors.Join(d.member.Fault, d.refusal.why, c.CheckFiles(), checkSandbox(c, d.sandboxErr))
}

// heldEdit returns why a daemon on a host runs an earlier manifest, earlier rules or earlier specs
// than the configured ones, or nil. In a cluster, the operator reports on edits.
func (d *daemon) heldEdit(active settings) error {
	if _, pod := d.platform.(inPod); pod {
		return nil
	}
	return cmp.Or(d.member.Fault, d.refusal.why, active.configDeferred, d.badSpecs)
}

// mayGuard reports whether the daemon should start despite a fault: a ledger exists or may be
// restored, so there may be a position, and the files that a sell needs are valid.
func mayGuard(c *config.Config) bool {
	// A folder that can't be read counts as having no ledger.
	entries, _ := os.ReadDir(state.LedgerOf(c))
	return (len(entries) > 0 || mayRestore(c)) && c.CheckFilesForExit() == nil
}

// readSetupToGuard returns a Setup with the bundled specs, because the configured ones fail with cause.
// The position runs the specs of its ledger anyway. If the specs are not the problem, it returns cause.
func readSetupToGuard(c *config.Config, cause error) (*Setup, error) {
	bundled := *c
	bundled.Paths.KernelSpec = ""
	bundled.Paths.SpecsRoot = ""
	s, err := readSetup(&bundled)
	if err != nil {
		return nil, cause
	}
	s.badSpecs = fmt.Errorf("the specs can't be used, so correct them and restart: %w", cause)
	return s, nil
}

// AnnounceFailedStart notifies the owner that the agent can't start because of err. An agent without a
// position does so only if it has run before. However often a supervisor
// repeats the start, the owner is notified once.
func AnnounceFailedStart(ctx context.Context, c *config.Config, shared *notify.Shared, log logr.Logger, err error) {
	head, unreadable := replay.Head(state.LedgerOf(c)) //nolint:contextcheck // a partial replay is of no use
	flat := unreadable == nil && head.State.Position.Qty == 0 && head.State.Open == nil
	if flat && head.State.Tick == 0 {
		return
	}
	n := notify.New(ctx, c, shared, log)
	defer n.Close() //nolint:contextcheck // It has a time limit of its own.
	if unreadable == nil && !ledger.Provisional(state.LedgerOf(c)) {
		n.Resume(&head.State, false)
	}
	n.Stopped(nil, &loop.HaltError{Reason: fault.HaltInvalidConfig, Err: err})
}

func mayRestore(c *config.Config) bool {
	if c.Ledger.Archive == "" {
		return false
	}
	_, err := c.Ledger.Archive.Archive()
	return err == nil
}

// requirePosition returns a halt if the configuration has a fault, and s has no position or open
// order that would justify starting anyway.
func (d *daemon) requirePosition(s *core.State) error {
	if d.fault == nil {
		return nil
	}
	if s.Position.Qty == 0 && s.Open == nil {
		return &loop.HaltError{Reason: fault.HaltInvalidConfig, Err: d.fault}
	}
	d.log.Error(d.fault, "the agent only guards its position, and buys nothing until you correct this error")
	return nil
}

// currentFault returns the configuration problem that blocks buys, or nil. It rechecks the files
// after a fault, so that a corrected Secret needs no restart.
func (d *daemon) currentFault(active settings) error {
	if active.configDeferred != nil {
		return cmp.Or(d.fault, active.configDeferred)
	}
	if d.fault == nil {
		return nil
	}
	d.fault = bounded.Run("check of "+d.Config.Paths.SecretsDir, bounded.FileTime,
		func() error { return errors.Join(d.CheckPolicy(), d.badSpecs, d.findFault(d.Config)) })
	if d.fault == nil {
		d.log.Info("the fault is corrected; buys are allowed again")
	}
	return d.fault
}
