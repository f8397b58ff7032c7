package ledger

import "context"

// Scrub reads every sealed segment once and checks it as Verify does. It limits reads to
// bytesPerSecond of lines, so that ticks are not starved of disk I/O. It returns nil after a
// complete scrub, a [*CorruptionError] for the first corruption found, and ctx's error if ctx is
// done. Call it regularly to detect bit rot in files that are otherwise never read.
func (l *Ledger) Scrub(ctx context.Context, bytesPerSecond int64) error {
	l.state.Lock()
	f := &folder{dir: l.dir, entries: l.entries}
	l.state.Unlock()
	slow := slowly(ctx, max(bytesPerSecond, 1))
	for i := range f.entries {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := f.checkSealed(i, slow); err != nil {
			return err
		}
	}
	return ctx.Err()
}
