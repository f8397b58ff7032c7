package loop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

const (
	// scrubRate throttles the scrubber, in bytes per second, to leave disk bandwidth for ticks.
	scrubRate = 4 << 20
	// scrubPause is the time between two passes over the sealed segments.
	scrubPause = time.Hour
)

// checkSpace raises DiskLow once at the warning threshold, and on every tick below the stop
// threshold. That prevents an entry when there may be no room to record its exit.
func (l *Loop) checkSpace() {
	if !l.WatchDisk {
		return
	}
	s, err := l.Ledger.Space()
	switch {
	case err != nil:
		l.raise(core.DiskLow, "free space of the ledger's disk: "+err.Error())
	case s.Stop:
		l.raise(core.DiskLow, fmt.Sprintf("%d MiB free for the ledger, below the stop threshold", s.Free>>20))
	case s.Warn && !l.diskLow:
		l.raise(core.DiskLow, fmt.Sprintf("%d MiB free for the ledger, below the warning threshold", s.Free>>20))
	}
	l.diskLow = err != nil || s.Warn
}

// raise queues an anomaly for the next tick.
func (l *Loop) raise(c core.Code, detail string) {
	l.events = append(l.events, core.Anomaly{Code: c, Detail: detail})
}

// startMaintenance scrubs and prunes the ledger in the background until ctx is done or stop is
// called. stop waits for both goroutines.
func (l *Loop) startMaintenance(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { l.scrub(ctx) })
	running.Go(func() { l.retain(ctx) })
	return func() { cancel(); running.Wait() }
}

// sendDamage passes a corruption error to the next tick.
func (l *Loop) sendDamage(ctx context.Context, damage error) {
	select {
	case l.damage <- damage:
	case <-ctx.Done():
	}
}

// scrub periodically verifies the sealed segments until ctx is done, to detect bit rot in data that
// is otherwise never read.
func (l *Loop) scrub(ctx context.Context) {
	for {
		err := l.Ledger.Scrub(ctx, scrubRate)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			l.Log.Error(err, "the scrubber found damage in the ledger")
			l.sendDamage(ctx, err)
			return
		}
		select {
		case <-time.After(scrubPause):
		case <-ctx.Done():
			return
		}
	}
}

// takeDamage raises LedgerDamaged for corruption found in the background, and logs compression
// failures.
func (l *Loop) takeDamage() {
	select {
	case err := <-l.damage:
		l.raise(core.LedgerDamaged, err.Error())
	default:
	}
	if err := l.Ledger.SealError(); err != nil && !errors.Is(err, l.sealError) {
		l.sealError = err
		l.Log.Error(err, "full segments stay uncompressed; their records are safe")
	}
}

// minRetention is the minimum retention that the configuration and the resource's schema allow. A
// command for less is rejected, because pruning is irreversible.
const minRetention = time.Hour

// retention is the current policy for pruning the ledger.
type retention struct {
	keepMS int64 // how long records are kept, in milliseconds; 0: forever
	anchor ledger.Checkpoint
}

// pruneBehind notifies the pruner of a snapshot taken at ms, in Unix milliseconds. It does not
// block: a busy pruner catches up at the next snapshot.
func (l *Loop) pruneBehind(ms int64) {
	select {
	case l.snapshots <- ms:
	default:
	}
}

// retain runs in the background and deletes old sealed segments after each snapshot. It deletes
// only records that precede an externally stored checkpoint. Ages are measured at the snapshot, by
// the records' timestamps. It returns when ctx is done, or when it finds a corrupt segment, to
// preserve the remaining records as evidence.
func (l *Loop) retain(ctx context.Context) {
	lastError := ""
	for {
		var ms int64
		select {
		case <-ctx.Done():
			return
		case ms = <-l.snapshots:
		}
		done, err := l.prune(ctx, ms)
		switch {
		case ctx.Err() != nil:
			return
		case errors.As(err, new(*ledger.CorruptionError)):
			l.Log.Error(err, "a segment that was to be pruned is damaged; nothing more is pruned")
			l.sendDamage(ctx, err)
			return
		case err != nil && err.Error() != lastError:
			l.Log.Error(err, "the ledger is not pruned")
		case done.Segments > 0:
			l.Log.Info("pruned the ledger", "segments", done.Segments, "records", done.Records, "bytes", done.Bytes)
		}
		if lastError = ""; err != nil {
			lastError = err.Error()
		}
	}
}

// prune deletes the records that are too old at a snapshot's time, a Unix time in milliseconds.
func (l *Loop) prune(ctx context.Context, ms int64) (ledger.Pruned, error) {
	r, err := l.retention()
	if err != nil || r.keepMS == 0 {
		return ledger.Pruned{}, err
	}
	return l.Ledger.Prune(ctx, ledger.PruneOptions{BeforeMS: ms - r.keepMS, Anchor: r.anchor, BytesPerSecond: scrubRate})
}

// retention returns the policy from the operator's command, if there is one. Its anchor is the head
// that the operator witnessed: see controllers/plan/head.go. Otherwise it returns the configured
// policy, whose anchor is a checkpoint file. Only records before the anchor may be deleted.
func (l *Loop) retention() (r retention, err error) {
	if c := l.Leadership.Commands().Retention; c.KeepMillis != 0 {
		if c.KeepMillis < minRetention.Milliseconds() {
			return r, fmt.Errorf("retention: expected a command for at least %d ms, found one for %d", minRetention.Milliseconds(), c.KeepMillis)
		}
		r.keepMS = c.KeepMillis
		r.anchor.Origin, r.anchor.Size = c.Origin, uint64(max(c.Size, 0))
		if r.anchor.Root, err = ledger.ParseHash(c.Root); err != nil {
			return r, fmt.Errorf("retention: the root of the witnessed head: %w", err)
		}
		return r, nil
	}
	if r.keepMS = l.Config.Ledger.Retention.Milliseconds(); r.keepMS == 0 {
		return r, nil
	}
	text, err := os.ReadFile(l.Config.Ledger.Anchor)
	if err != nil {
		return r, fmt.Errorf("retention: --ledger-anchor: expected a checkpoint of this ledger: %w", err)
	}
	key, err := l.Ledger.Key()
	if err == nil {
		r.anchor, err = ledger.ParseCheckpoint(text, key)
	}
	if err != nil {
		err = fmt.Errorf("retention: --ledger-anchor %s: %w", l.Config.Ledger.Anchor, err)
	}
	return r, err
}
