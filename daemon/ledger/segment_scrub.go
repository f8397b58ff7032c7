package ledger

import (
	"context"
	"encoding/binary"
)

// Scrub reads every sealed segment once and checks it as Verify does. It limits reads to
// bytesPerSecond of lines, so that ticks are not starved of disk I/O. It returns nil after a
// complete scrub, a [*CorruptionError] for the first corruption found, and ctx's error if ctx is
// done. It also fails on a file system error. Call it regularly to detect bit rot in files that are
// otherwise never read.
//
// It begins at a segment that the ledger's root selects, and wraps around. So a daemon that
// restarts more often than a scrub takes does not check the same segments each time.
func (l *Ledger) Scrub(ctx context.Context, bytesPerSecond int64) error {
	f := l.sealed()
	if len(f.entries) == 0 {
		return ctx.Err()
	}
	root := l.Head().Root
	start := f.entries[binary.BigEndian.Uint64(root[:])%uint64(len(f.entries))].First
	end := f.sealedEnd()
	slow := slowly(ctx, max(bytesPerSecond, 1))
	if err := l.scrubRange(ctx, start, end, slow); err != nil {
		return err
	}
	return l.scrubRange(ctx, 0, start, slow)
}

// scrubRange checks the sealed segments that hold the records from seq to end-1. It looks each one
// up when its turn comes, because Prune may run concurrently.
func (l *Ledger) scrubRange(ctx context.Context, seq, end uint64, slow func(int) error) error {
	for seq < end && ctx.Err() == nil {
		f := l.sealed()
		i := entryOf(f.entries, seq)
		if err := f.checkSealed(i, slow); err != nil {
			now := l.sealed().entries
			prunedMeanwhile := now[entryOf(now, seq)].Pruned
			if !prunedMeanwhile {
				return err
			}
		}
		seq = f.entries[i].next()
	}
	return ctx.Err()
}

// sealed returns the ledger's sealed segments as they are now.
func (l *Ledger) sealed() *folder {
	l.state.Lock()
	defer l.state.Unlock()
	return &folder{dir: l.dir, entries: l.entries}
}
