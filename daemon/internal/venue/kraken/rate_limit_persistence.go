package kraken

import (
	"encoding/binary"
	"errors"
	"os"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// countFile passes the rate-limit counter on to the next process. The file holds the time at which
// the counter reaches 0, as 8 bytes of Unix nanoseconds. One write replaces them in place, so a crash
// can't leave a part. The file's modification time would not do, because a sandboxed strategy can set
// it. The zero value saves nothing.
type countFile struct {
	path    string
	writing *task.Future[error]
	// inherited is true from loading an earlier process's count until the first AwaitRoom for a
	// buy.
	inherited bool
}

// KeepCount continues the count of calls that an earlier process has left in a file, and keeps it
// there. Call it before any request. If the file can't be read, the count starts at 0.
func (v *Venue) KeepCount(path string) {
	v.driver.client.countFile.path = path
	v.InheritCount(path)
}

// InheritCount is like KeepCount, but only reads the file.
func (v *Venue) InheritCount(path string) {
	c := v.driver.client
	saved, err := os.ReadFile(path)
	if err != nil || len(saved) != 8 {
		return
	}
	zeroAt := time.Unix(0, int64(binary.BigEndian.Uint64(saved)))
	left := min(zeroAt.Sub(c.machine.Wall()), counterMax*counterDecay) // the clock may have been set back
	if left > 0 {
		c.counter.add(c.now().Add(left), 0)
		c.countFile.inherited = true
	}
}

// saveCount saves the rate-limit counter in the background, including a call about to be sent.
// Errors are ignored: the next process would merely undercount.
func (c *client) saveCount(cost int) {
	if cost == 0 || c.countFile.path == "" || c.countFile.busy() {
		return
	}
	zeroAt := c.machine.Wall().Add(max(c.counter.left(c.now()), travel) + time.Duration(cost)*counterDecay)
	path := c.countFile.path
	c.countFile.writing = task.Async(func() error {
		f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o600)
		if err != nil {
			return err
		}
		_, err = f.Write(binary.BigEndian.AppendUint64(nil, uint64(zeroAt.UnixNano())))
		return errors.Join(err, f.Close())
	})
}

func (f *countFile) busy() bool {
	if f.writing == nil {
		return false
	}
	select {
	case <-f.writing.Done():
		return false
	default:
		return true
	}
}
