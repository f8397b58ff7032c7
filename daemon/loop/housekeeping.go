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
	// scrubRate bounds what the scrubber reads, in bytes a second, so that the ticks keep the disk.
	scrubRate = 4 << 20
	// scrubPause is the time between two passes over the sealed segments.
	scrubPause = time.Hour
)

// checkSpace notes a disk that fills: once at the warning mark, and at every tick below the stop
// mark. So no new risk is taken on while there may be no room for the records of its exit.
func (l *Loop) checkSpace() {
	if !l.WatchDisk {
		return
	}
	s, err := l.Ledger.Space()
	switch {
	case err != nil:
		l.event(core.DiskLow, "free space of the ledger's disk: "+err.Error())
	case s.Stop:
		l.event(core.DiskLow, fmt.Sprintf("%d MiB free for the ledger, below the stop mark", s.Free>>20))
	case s.Warn && !l.diskLow:
		l.event(core.DiskLow, fmt.Sprintf("%d MiB free for the ledger, below the warning mark", s.Free>>20))
	}
	l.diskLow = err != nil || s.Warn
}

// event notes an anomaly for the next tick.
func (l *Loop) event(c core.Code, detail string) {
	l.events = append(l.events, core.Anomaly{Code: c, Detail: detail})
}

// keepHouse scrubs and prunes the ledger beside the ticks, until ctx ends or stop is called. stop
// waits for both.
func (l *Loop) keepHouse(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { l.scrub(ctx) })
	running.Go(func() { l.retain(ctx) })
	return func() { cancel(); running.Wait() }
}

// sendDamage hands damage to the next tick.
func (l *Loop) sendDamage(ctx context.Context, damage error) {
	select {
	case l.damage <- damage:
	case <-ctx.Done():
	}
}

// scrub reads the sealed segments again and again until ctx ends: disks lose bits in what nobody
// reads.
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

// takeDamage takes up what the scrubber found, and logs a segment that could not be compressed.
func (l *Loop) takeDamage() {
	select {
	case err := <-l.damage:
		l.event(core.LedgerDamaged, err.Error())
	default:
	}
	if err := l.Ledger.SealError(); err != nil && !errors.Is(err, l.sealError) {
		l.sealError = err
		l.Log.Error(err, "full segments stay uncompressed; their records are safe")
	}
}

// leastRetention is the shortest retention that a configuration and the resource's schema allow. A
// command for less is a mistake, and deleted records are gone.
const leastRetention = time.Hour

// retention says what may be deleted of the ledger now.
type retention struct {
	keepMS int64 // how long records are kept, in milliseconds; 0: for good
	anchor ledger.Checkpoint
}

// pruneBehind tells the pruner of a snapshot at that Unix time in milliseconds. It does not wait: a
// pruner that is still busy goes on at the next snapshot.
func (l *Loop) pruneBehind(ms int64) {
	select {
	case l.snapshots <- ms:
	default:
	}
}

// retain deletes old sealed segments after each snapshot, beside the ticks. It deletes only records
// before a checkpoint that is kept elsewhere. Ages are measured at the snapshot, on the records'
// clock. retain ends with ctx, or when it finds a damaged segment: the rest is then evidence.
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

// retention returns the operator's command, if there is one. Its anchor is the head that the
// operator witnessed: see controllers/head.go. Otherwise retention returns the
// configuration's, whose anchor is a file. Only records before the anchor may be deleted.
func (l *Loop) retention() (r retention, err error) {
	if c := l.Leadership.Commands().Retention; c.KeepMillis != 0 {
		if c.KeepMillis < leastRetention.Milliseconds() {
			return r, fmt.Errorf("retention: expected a command for at least %d ms, found one for %d", leastRetention.Milliseconds(), c.KeepMillis)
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
		return r, fmt.Errorf("retention: ledger.anchor: expected a checkpoint of this ledger: %w", err)
	}
	key, err := l.Ledger.Key()
	if err == nil {
		r.anchor, err = ledger.ParseCheckpoint(text, key)
	}
	if err != nil {
		err = fmt.Errorf("retention: ledger.anchor %s: %w", l.Config.Ledger.Anchor, err)
	}
	return r, err
}
