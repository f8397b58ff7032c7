package maintenance

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// Ledger is the subset of *ledger.Ledger that is maintained.
type Ledger interface {
	Scrub(ctx context.Context, bytesPerSecond int64) error
	Space() (ledger.Space, error)
	SealError() error
	Prune(ctx context.Context, o ledger.PruneOptions) (ledger.Pruned, error)
}

// Deps is what a Maintainer needs.
type Deps struct {
	Ledger Ledger
	Config *config.Ledger
	// Commands returns the operator's commands. It is called from another goroutine.
	Commands func() v1alpha1.Commands
	// Archived returns the archived head. It is nil without an archive, and is called from another
	// goroutine.
	Archived func() ledger.Checkpoint
	// WatchDisk makes low disk space an anomaly.
	WatchDisk bool
	Log       logr.Logger
}

// Maintainer maintains one ledger. Create one with New.
type Maintainer struct {
	Deps
	// Damage passes corruption that was found in the background to the next tick.
	Damage chan error
	// snapshots tells the pruner the time of each snapshot, in Unix milliseconds.
	snapshots chan int64

	// Only the loop's goroutine uses the fields below, so they need no lock.
	// diskLow is set if free space was below the warning threshold at the last tick.
	diskLow   bool
	diskFull  string // diskFull is the result of DiskFull.
	sealError error  // sealError is the last logged failure to compress a ledger segment.
}

// New returns a Maintainer. Nothing runs in the background until Start is called.
func New(d Deps) *Maintainer {
	return &Maintainer{Deps: d, Damage: make(chan error, 1), snapshots: make(chan int64, 1)}
}

const (
	// scrubRate throttles the scrubber, in bytes per second, to leave disk bandwidth for ticks.
	scrubRate = 4 << 20
	// scrubPause is the time between two passes over the sealed segments.
	scrubPause = time.Hour
)

// minRetention is the minimum retention that the configuration and the resource's schema allow. A
// command for less is rejected, because pruning is irreversible.
const minRetention = time.Hour

// retention is the current policy for pruning the ledger.
type retention struct {
	keepMS int64 // keepMS is how long records are kept, in milliseconds, or 0 for forever.
	anchor ledger.Checkpoint
}

// Start scrubs and prunes the ledger in the background until ctx is done or stop is
// called. stop waits for both goroutines.
func (m *Maintainer) Start(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	running := task.Group{OnPanic: task.Supervisor(ctx)}
	running.Go(func() { m.scrub(ctx) })
	running.Go(func() { m.Retain(ctx) })
	return func() { cancel(); running.Wait() }
}

// sendDamage passes a corruption error to the next tick.
func (m *Maintainer) sendDamage(ctx context.Context, damage error) {
	select {
	case m.Damage <- damage:
	case <-ctx.Done():
	}
}

// scrub periodically verifies the sealed segments until ctx is done, to detect bit rot in data that
// is otherwise never read.
func (m *Maintainer) scrub(ctx context.Context) {
	for {
		err := m.Ledger.Scrub(ctx, scrubRate)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			m.Log.Error(err, "the scrubber found damage in the ledger")
			m.sendDamage(ctx, err)
			return
		}
		select {
		case <-time.After(scrubPause):
		case <-ctx.Done():
			return
		}
	}
}

// Snapshot notifies the pruner of a snapshot taken at ms, in Unix milliseconds. It does not
// block: a busy pruner catches up at the next snapshot.
func (m *Maintainer) Snapshot(ms int64) {
	select {
	case m.snapshots <- ms:
	default:
	}
}

// Retain runs in the background and deletes old sealed segments after each snapshot. It deletes
// only records that precede an externally stored checkpoint. Ages are measured at the snapshot, by
// the records' timestamps. It returns when ctx is done, or when it finds a corrupt segment, to
// preserve the remaining records as evidence.
func (m *Maintainer) Retain(ctx context.Context) {
	lastError := ""
	for {
		var ms int64
		select {
		case <-ctx.Done():
			return
		case ms = <-m.snapshots:
		}
		done, err := m.Prune(ctx, ms)
		switch {
		case ctx.Err() != nil:
			return
		case errors.As(err, new(*ledger.CorruptionError)):
			m.Log.Error(err, "a segment that was to be pruned is damaged; nothing more is pruned")
			m.sendDamage(ctx, err)
			return
		case err != nil && err.Error() != lastError:
			m.Log.Error(err, "the ledger is not pruned")
		case done.Segments > 0:
			m.Log.Info("pruned the ledger", "segments", done.Segments, "records", done.Records, "bytes", done.Bytes)
		}
		if lastError = ""; err != nil {
			lastError = err.Error()
		}
	}
}

// Prune deletes the records that are too old at a snapshot's time, a Unix time in milliseconds.
func (m *Maintainer) Prune(ctx context.Context, ms int64) (ledger.Pruned, error) {
	r, err := m.retention()
	if err != nil || r.keepMS == 0 {
		return ledger.Pruned{}, err
	}
	return m.Ledger.Prune(ctx, ledger.PruneOptions{
		BeforeMS:       ms - r.keepMS,
		Anchor:         r.anchor,
		BytesPerSecond: scrubRate,
	})
}

// retention returns the policy from the operator's command, if there is one. Its anchor is the head
// that the operator witnessed: see controllers/plan/ledger_head_and_retention.go. Otherwise it returns the configured
// policy, whose anchor is the archived head. Only records before the anchor may be deleted.
func (m *Maintainer) retention() (r retention, err error) {
	if c := m.Commands().Retention; c.KeepMillis != 0 {
		if c.KeepMillis < minRetention.Milliseconds() {
			return r, fmt.Errorf("retention: expected a command for at least %d ms, found one for %d",
				minRetention.Milliseconds(), c.KeepMillis)
		}
		r.keepMS = c.KeepMillis
		r.anchor.Origin = c.Origin
		r.anchor.Size = uint64(max(c.Size, 0))
		r.anchor.Root, err = ledger.ParseHash(c.Root)
		if err != nil {
			return r, fmt.Errorf("retention: the root of the witnessed head: %w", err)
		}
		return r, nil
	}
	if m.Archived != nil {
		r.anchor = m.Archived()
	}
	if r.anchor.Size > 0 {
		r.keepMS = m.Config.Retention.Milliseconds()
	}
	return r, nil
}
