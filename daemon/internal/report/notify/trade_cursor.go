package notify

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// delivered states which trades of a ledger have reached one receiver: those in the first Size records,
// except the Waiting ones. A size alone would not do, because a later trade can arrive before an earlier one.
type delivered struct {
	Origin string `json:"origin"`
	Size   uint64 `json:"size"`
	// Waiting has the sequence numbers of outcome records, in ascending order.
	Waiting []uint64 `json:"waiting,omitempty"`
}

// lacks reports whether a trade in record seq has yet to arrive.
func (d *delivered) lacks(seq uint64) bool { return seq >= d.Size || slices.Contains(d.Waiting, seq) }

// first returns the first record that may have such a trade.
func (d *delivered) first() uint64 { return slices.Min(append([]uint64{d.Size}, d.Waiting...)) }

// cursor is a receiver's position in an agent's ledger, which a file in the state folder keeps for the next
// process. It is safe for concurrent use.
type cursor struct {
	file string
	// writing is held while the file is replaced, so that an older position never overwrites a newer one.
	writing sync.Mutex

	// mu guards all that follows. It is never held during a write, because the loop takes it.
	mu sync.Mutex
	delivered
	// complete is false until the trades of earlier runs are queued. To save the cursor sooner would mark
	// them as delivered.
	complete bool
}

// cursorFile returns the path of a destination's cursor. The name has a digest, because a URL is a secret.
func cursorFile(stateDir, destination string) string {
	digest := sha256.Sum256([]byte(destination))
	return filepath.Join(stateDir, fmt.Sprintf("notified-trades-%x.json", digest[:8]))
}

// load returns the saved position, which is zero if there is none.
func (c *cursor) load() (saved delivered, err error) {
	text, err := bounded.Do(c.file, bounded.FileTime, func() ([]byte, error) { return os.ReadFile(c.file) })
	if errors.Is(err, fs.ErrNotExist) {
		return delivered{}, nil
	}
	if err != nil {
		return delivered{}, err
	}
	if err := stored.Unmarshal(text, &saved); err != nil {
		return delivered{}, fmt.Errorf("%s: %w", c.file, err)
	}
	return saved, nil
}

// save replaces the file atomically. A failure is ignored, because it only makes the next start repeat
// some trades, and a full disk has a warning of its own. The loop must not call save.
func (c *cursor) save() {
	_ = bounded.Run(c.file, bounded.FileTime, func() error {
		c.writing.Lock()
		defer c.writing.Unlock()
		c.mu.Lock()
		text, err := stored.Marshal(c.delivered)
		due := c.complete && c.Origin != ""
		c.mu.Unlock()
		if err != nil || !due {
			return err
		}
		return durable.Replace(c.file, text)
	})
}

// suspend ends the saves until the next call of markComplete. It returns the position, and whether that
// position was complete.
func (c *cursor) suspend() (origin string, size uint64, complete bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	complete = c.complete
	c.complete = false
	return c.Origin, c.Size, complete
}

func (c *cursor) markComplete() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.complete = true
}

// advance notes that each trade in the first size records is queued, or has arrived.
func (c *cursor) advance(origin string, size uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Origin = origin
	c.Size = max(c.Size, size)
}

// queued notes that the trade in a record waits for the receiver. A trade that the queue drops stays waiting,
// so that the next process sends it.
func (c *cursor) queued(r outcomeRecord) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Origin = r.origin
	c.Size = max(c.Size, r.seq+1)
	at, _ := slices.BinarySearch(c.Waiting, r.seq)
	c.Waiting = slices.Insert(c.Waiting, at, r.seq)
	c.Waiting = c.Waiting[max(len(c.Waiting)-queueSize, 0):]
}

// arrived notes that the receiver has accepted the trade in a record.
func (c *cursor) arrived(r outcomeRecord) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Waiting = slices.DeleteFunc(c.Waiting, func(seq uint64) bool { return seq == r.seq })
}

// saveArrivals saves the cursors of the trades in a batch that has arrived.
func saveArrivals(batch []*queued) {
	var changed []*cursor
	for _, m := range batch {
		if m.cursor == nil {
			continue
		}
		m.cursor.arrived(m.record)
		if !slices.Contains(changed, m.cursor) {
			changed = append(changed, m.cursor)
		}
	}
	for _, c := range changed {
		c.save()
	}
}
