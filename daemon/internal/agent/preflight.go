package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/gate"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
)

// Preflight runs the checks of a start, and then the preflight checks, once. It leaves the ledger
// as it is. No daemon may use the venue's API key meanwhile, because their request nonces would
// collide.
func (s *Setup) Preflight(ctx context.Context, siblings *Siblings) (preflight.Result, error) {
	v, err := siblings.newVenue(s.Config)
	if err != nil {
		return nil, err
	}
	head, err := s.checkStart(ctx, v)
	if err != nil { // The other checks would judge the account by books that are not its own.
		return RefusedStart(err.Error()), ctx.Err()
	}
	awaitRoom(ctx, v)
	a := s.withQuotes(ctx, preflight.Agent{Params: &s.Config.Params, State: &head.State})
	a.RequireExchangeStop = s.Config.PolicyRequiresExchangeStop()
	a.LedgerElsewhere = head.Boot == nil && s.InCluster
	a.Timing = gate.TimingOf(&s.Config.Tick, s.Specs.LongHold())
	a.Market = s.Config.Venue.Symbol()
	if v == nil {
		return preflight.Paper(a), ctx.Err()
	}
	a.Siblings = siblings.of(s.Config)
	a.Boot = siblings.Clock.Boot
	a.Timeout = func(ctx context.Context) (context.Context, context.CancelFunc) {
		return context.WithTimeout(ctx, s.Config.Tick.Deadline)
	}
	return preflight.Live(ctx, a, v), ctx.Err()
}

// RefusedStart returns the preflight result for an agent that would fail to start.
func RefusedStart(why string) preflight.Result {
	return preflight.Result{{Name: "start", Verdict: preflight.Fail, Text: strings.ReplaceAll(why, "\n", "; ")}}
}

func awaitRoom(ctx context.Context, v venue.Venue) {
	if pacer, ok := v.(venue.Pacer); ok {
		pacer.AwaitRoom(ctx, true)
	}
}

// checkStart returns the ledger that a start would continue, or why it would not. v is nil on
// paper.
//
//nolint:contextcheck // a partial replay is of no use
func (s *Setup) checkStart(ctx context.Context, v venue.Venue) (*replay.Replayer, error) {
	c := s.Config
	if _, err := logging.ParseLevel(c.Log.Level); err != nil {
		return nil, fmt.Errorf("--log-level: %w", err)
	}
	if s.InCluster {
		return replay.Head(c.Paths.LedgerDir)
	}
	_, strays := state.CheckStrays(c)
	unwritable := cmp.Or(checkWritable(c.Paths.StateDir), checkWritable(c.Paths.LedgerDir))
	if err := errors.Join(strays, state.CheckBudget(c), unwritable, checkNotSuperseded(c.Paths.LedgerDir)); err != nil {
		return nil, err
	}
	head, restored, err := previewLedger(ctx, c)
	if err != nil {
		return nil, err
	}
	if restored && v != nil {
		awaitRoom(ctx, v)
		if err := s.checkAccount(ctx, v, head, false, lease.NewUnfenced(0)); err != nil {
			return nil, err
		}
	}
	return head, loop.CheckLedger(c, head.Boot, &head.State)
}

// checkWritable returns an error if this user can neither write to dir nor create it.
func checkWritable(dir string) error {
	err := unix.Access(dir, unix.W_OK)
	if parent := filepath.Dir(dir); errors.Is(err, os.ErrNotExist) && parent != dir {
		return checkWritable(parent)
	}
	if err != nil {
		return fmt.Errorf("--data-dir: expected a folder that this user may write to: %s: %w", dir, err)
	}
	return nil
}

// previewLedger replays the ledger that findLedger would open, and reports whether it is
// a restored one that has not taken over yet.
//
//nolint:contextcheck // a partial replay is of no use
func previewLedger(ctx context.Context, c *config.Config) (head *replay.Replayer, restored bool, err error) {
	dir := state.LedgerOf(c)
	running := ledger.Locked(dir)
	head, damage := replay.Head(dir)
	if _, err := os.Stat(dir); err == nil && !running {
		damage = cmp.Or(ledger.Examine(dir, ledger.Head{}), damage)
	}
	if damage != nil {
		damage = &loop.HaltError{Reason: ledgerReason(damage), Err: damage}
	}
	if c.Ledger.Archive == "" || running {
		return head, ledger.Provisional(dir), damage
	}
	a, err := OpenArchive(c)
	if err != nil {
		return nil, false, err
	}
	defer a.Close()
	if !needsRestore(c) && ledgerReason(damage) != fault.HaltLedgerDamaged {
		err := cmp.Or(damage, a.CheckFolder(ctx, dir))
		if errors.Is(err, archive.ErrSuperseded) {
			err = supersededHalt(dir, err)
		}
		return head, false, err
	}
	scratch, err := os.MkdirTemp("", "taud-check")
	if err != nil {
		return nil, false, err
	}
	defer interrupt.Remove(scratch)()
	defer os.RemoveAll(scratch) //nolint:errcheck // it is a temporary folder
	switch _, err := a.Restore(ctx, scratch, "", ledger.Head{}, 0); {
	case errors.Is(err, archive.ErrEmpty) && !ledger.Provisional(dir):
		return head, false, damage
	case err != nil:
		return nil, false, restoreError(err)
	}
	head, err = replay.Head(scratch)
	return head, true, err
}
