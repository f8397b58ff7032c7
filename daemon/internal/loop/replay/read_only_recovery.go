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
	snapshot, err := ledger.Newest(dir, ledger.KindSnapshot, func(*ledger.Record) bool { return true })
	if err != nil {
		return nil, err
	}
	found := ledger.Recovery{Snapshot: snapshot}
	from := uint64(0)
	if snapshot != nil {
		from = snapshot.Seq
	}
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil {
			return nil, err
		}
		found.Last = rec
	}
	return Recover(dir, &found)
}
