package replay

import (
	"errors"
	"io/fs"
	"os"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Head is like Recover, for a ledger that is not open. It takes no lock and writes nothing. Without
// a ledger in dir, it returns the zero Replayer.
func Head(dir string) (*Replayer, error) {
	if entries, err := os.ReadDir(dir); len(entries) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist)) {
		return &Replayer{}, nil
	}
	from, err := ledger.LastSegment(dir)
	if err != nil {
		return nil, err
	}
	var found ledger.Recovery
	if err := findSnapshot(dir, from, &found); err != nil {
		return nil, err
	}
	if found.Snapshot == nil && from > 0 {
		if err := findSnapshot(dir, 0, &found); err != nil {
			return nil, err
		}
	}
	return Recover(dir, &found)
}

// findSnapshot sets the Last and the Snapshot of found, reading from that sequence number.
func findSnapshot(dir string, from uint64, found *ledger.Recovery) error {
	for rec, err := range ledger.Scan(dir, from) {
		if gap, ok := errors.AsType[*ledger.PrunedError](err); ok {
			return findSnapshot(dir, gap.To, found)
		}
		if err != nil {
			return err
		}
		if found.Last = rec; rec.Kind == ledger.KindSnapshot {
			found.Snapshot = rec
		}
	}
	return nil
}
