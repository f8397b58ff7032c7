//go:build !linux

package ledger

// datasync is a full sync. On macOS, os.File.Sync uses F_FULLFSYNC, which unlike fsync also flushes
// the drive's cache.
func (f osFile) datasync() error { return f.sync() }

// allocate does nothing, so the reserve file holds no space. The low-disk-space thresholds still
// stop buys.
func (osFile) allocate(int64) error { return nil }
