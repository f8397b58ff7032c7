package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/recovery"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
)

// This file holds the steps by which a restored ledger takes over. ledger_archive.go has the rules.

// restoring reports whether the ledger is restored or about to be, and has not taken over yet.
func (d *daemon) restoring() bool { return d.provisional.Load() }

// needsRestore reports whether a start would have to fill the ledger's folder from the archive.
func needsRestore(c *config.Config) bool {
	s := recovery.Situation{Volume: volumeIn(c.Paths.LedgerDir), Archive: archiveOf(c)}
	return recovery.Choose(s) == recovery.Restore
}

// checkNotMoved halts if another cluster or host has written to the archive since the last report
// on this Lease. To move the agent back here, the user must delete the ledger's folder after this
// halt.
func (d *daemon) checkNotMoved(ctx context.Context, a *archive.Archive, known ledger.Head) error {
	last := d.known.report
	if !d.known.onLease() || last.Ledger == nil || last.Reason == string(fault.HaltSuperseded) {
		return nil
	}
	moved, err := a.ContinuedElsewhere(ctx, known.Size, d.known.uid)
	if !moved {
		return err
	}
	dir := d.Config.Paths.LedgerDir
	if err := os.WriteFile(filepath.Join(dir, supersededName), nil, 0o600); err != nil {
		return err
	}
	return supersededHalt(dir, archive.ErrSuperseded)
}

// givesWay reports whether err is a halt that leaves the Lease and the archive to another pod. An
// ordered halt holds for every pod, and the command that ends it reaches only the Lease's holder.
func (d *daemon) givesWay(err error) bool {
	halt, ok := errors.AsType[*loop.HaltError](err)
	if !ok || halt.Reason == fault.HaltOrdered {
		return false
	}
	return d.restoring() || halt.Reason == fault.HaltSuperseded || halt.Reason == fault.HaltArchiveUnusable
}

// errTakeoverLate marks the halt after takeoverTime.
var errTakeoverLate = errors.New("the restored ledger can't take over yet")

// retryTakeover repeats a step of a takeover until it succeeds, halts or is superseded. In a pod it
// halts with reason after takeoverTime.
func (d *daemon) retryTakeover(ctx context.Context, reason fault.HaltReason, awaited string, step func() error) error {
	for late := after(takeoverTime); ; {
		err := step()
		if err == nil || errors.As(err, new(*loop.HaltError)) || errors.Is(err, archive.ErrSuperseded) {
			return err
		}
		err = fmt.Errorf("%w, and waits for %s: %w", errTakeoverLate, awaited, err)
		if d.known.onLease() && late() {
			return &loop.HaltError{Reason: reason, Err: err}
		}
		d.waitingFor(err.Error())
		d.leadership.Progress()
		if !pause(ctx) {
			return ctx.Err()
		}
	}
}

// checkAccount returns a *loop.HaltError unless the restored ledger belongs to the venue's account.
// Any other error means that the venue has not responded.
//
// An exchange account is the ledger's if the API key is that of the last boot, or if it has the
// last filled order or the open one. A flat agent may change its account, but only a head on its
// Lease shows that the ledger is its own, and not that of another agent with the same name. A wallet
// is part of the market, which loop.New compares.
func (s *Setup) checkAccount(
	ctx context.Context, v venue.Venue, r *replay.Replayer, headOnLease bool, l lease.Leadership,
) error {
	read, cancel := beginSeries(ctx, v, s.Config.Tick.Deadline, l)
	defer cancel()
	if why := v.Account(read).Err; why != "" {
		return errors.New(why)
	}
	exchange, isExchange := v.(venue.OrderFinder)
	sameKey := r.Boot != nil && r.Boot.KeyDigest != "" && r.Boot.KeyDigest == s.keyDigest()
	mayChange := r.State.Position.Qty == 0 && r.State.Open == nil && headOnLease
	if !isExchange || sameKey || mayChange {
		return nil
	}
	ctx, cancel = beginSeries(ctx, v, 2*s.Config.Tick.Deadline, l)
	defer cancel()
	for _, id := range []string{r.LastFilled, cmp.Or(r.State.Open, &core.Intent{}).ID} {
		if id == "" {
			continue
		}
		if found, err := exchange.HasOrder(ctx, id); found || err != nil {
			return err
		}
	}
	return &loop.HaltError{Reason: fault.HaltAnotherAccount, Err: fmt.Errorf("the archived ledger was written "+
		"with another API key, and no order of it was found on this account. If this is a new agent, give the "+
		"archive's url another prefix, and delete %s (in a cluster, the volume claim and the pod). If it "+
		"continues that ledger, use a key of the ledger's account", s.Config.Paths.LedgerDir)}
}

// beginSeries returns the context for several requests, so that a slow exchange prevents no takeover.
func beginSeries(
	ctx context.Context, v venue.Venue, timeout time.Duration, l lease.Leadership,
) (context.Context, context.CancelFunc) {
	exchange, isExchange := v.(venue.LatencyReporter)
	if !isExchange {
		return context.WithTimeout(ctx, timeout)
	}
	series := venue.Series{
		Exchange: exchange, Timeout: timeout, Margin: l.Margin, Renew: l.Progress, Within: context.WithTimeout,
	}
	return series.Begin(ctx)
}

// awaitArchive waits briefly for the archive's first attempt, before the boot record is written.
// After a restore it first waits for the venue: a copy that can't reach it, as in a recovery drill,
// must not supersede the daemon that can. v is nil on paper.
func (d *daemon) awaitArchive(ctx context.Context, v venue.Venue) error {
	if v != nil && d.restoring() {
		d.member.Keys.share(d.Config, v)
		err := d.retryTakeover(ctx, fault.HaltVenueUnreachable, "the venue", func() error {
			return d.checkAccount(ctx, v, d.replayed.Replayer, d.known.hasHead(), d.leadership)
		})
		if err != nil {
			return err
		}
	}
	a := d.archive
	if a == nil {
		return nil
	}
	wait := firstAttemptHolding
	if s := &d.replayed.State; s.Position.Qty == 0 && s.Open == nil {
		wait = firstAttemptFlat
	}
	ctx, cancel := context.WithDeadline(ctx, a.begun.Add(wait))
	defer cancel()
	a.AwaitFirstAttempt(ctx)
	return a.superseded()
}

// claimArchive makes a restored ledger the archive's only writer. The boot record must be committed.
func (d *daemon) claimArchive(ctx context.Context) error {
	if !d.restoring() {
		return nil
	}
	err := d.retryTakeover(ctx, fault.HaltArchiveUnusable, "the archive to store its boot record", func() error {
		if d.archive == nil { // it was removed from the spec after the restore
			return nil
		}
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return d.archive.Await(ctx, d.ledger.Head().Size)
	})
	if err != nil {
		return err
	}
	d.provisional.Store(false)
	return asUnreadable(ledger.Confirm(d.Config.Paths.LedgerDir))
}
