package kraken

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the rule for a key that the exchange calls invalid. Too many requests with a
// deleted or expired key lock out every key at the IP address, so that no other agent there can
// sell. But Kraken also gives that error briefly to good keys, so a key is never given up.
//
//  1. After freeRejections in a row, each request waits for a pause, which doubles with each
//     further rejection.
//  2. An order that would sell may skip that pause, once in exitProbeAge.
//  3. Any response that shows the key to be valid ends the pauses, and so does another key.
//  4. Such a request counts as rejected from when it is sent, because a lockout, a lost response or
//     a crash may hide the rejection. But until sureRejections, an outage does not lengthen the
//     pause, or a good key's exit would wait long after it.
//
// So a rejected key is sent at most ten times in ten minutes: at 0, 0, 0, 5, 15, 35, 75, 155 and
// 315 s, and once for an exit. Only a response that is lost in the first 35 s adds another.

const (
	freeRejections  = 3
	sureRejections  = 6
	firstKeyPause   = 5 * time.Second
	longestKeyPause = 5 * time.Minute
	exitProbeAge    = 10 * time.Minute
)

// rejectedKey applies that rule. It is safe for concurrent use, and its zero value is ready.
type rejectedKey struct {
	mu sync.Mutex
	keyRecord
	// files pass the record on to the next process. Each market of a shared key has one.
	files   []string
	writing *task.Future[error]
}

// keyRecord is what is known of a rejected key. It is zero for any other.
type keyRecord struct {
	Digest     string `json:"digest"`
	Rejections int    `json:"rejections"`
	// SentAt is when the key was last sent, and ExitAt when an order last skipped the pause. They
	// are on the monotonic clock, except in a file.
	SentAt time.Time `json:"sentAt"`
	ExitAt time.Time `json:"exitAt,omitzero"`
}

// pause returns how long after SentAt the key may be sent again.
func (r *keyRecord) pause() time.Duration {
	if r.Rejections < freeRejections {
		return 0
	}
	const mostDoublings = 6 // more would only overflow
	return min(firstKeyPause<<min(r.Rejections-freeRejections, mostDoublings), longestKeyPause)
}

// onClock returns the record with its times on another clock. from and to are the present time on
// both. No time ends up in the future, although a wall clock may have been set back.
func (r *keyRecord) onClock(from, to time.Time) keyRecord {
	moved := *r
	moved.SentAt = to.Add(-max(from.Sub(r.SentAt), 0))
	if !r.ExitAt.IsZero() {
		moved.ExitAt = to.Add(-max(from.Sub(r.ExitAt), 0))
	}
	return moved
}

// KeepRejections continues what an earlier process has left in a file about a rejected key, and
// keeps it there. Call it after Share, and before any request. Without the file, a rejected key is
// sent as often as a new one.
func (v *Venue) KeepRejections(path string) {
	c := v.driver.client
	var saved keyRecord
	text, err := os.ReadFile(path)
	found := err == nil && stored.Unmarshal(text, &saved) == nil

	r := c.rejected
	r.mu.Lock()
	defer r.mu.Unlock()
	if found && len(r.files) == 0 { // Otherwise another market of the key knows better.
		r.keyRecord = saved.onClock(c.machine.Wall(), c.now())
	}
	if !slices.Contains(r.files, path) {
		r.files = append(r.files, path)
	}
}

// keyDigest identifies the API key in use, without revealing it.
func (c *client) keyDigest() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte("taudaemon rejected key\n"+c.last.key.Reveal())))
}

// maySell reports whether a call is an order that may sell.
func maySell(method string, form url.Values) bool {
	return method == "AmendOrder" || isOrder(method, form) && form.Get("type") == "sell"
}

// admitKey returns why a call must not be sent with the key now, or nil. probe reports that the call
// has been counted as rejected.
func (c *client) admitKey(method string, form url.Values) (probe bool, _ error) {
	r := c.rejected
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pause() == 0 || r.Digest != c.keyDigest() {
		return false, nil
	}
	now := c.now()
	if left := r.SentAt.Add(r.pause()).Sub(now); left > 0 {
		probedLately := !r.ExitAt.IsZero() && now.Sub(r.ExitAt) <= exitProbeAge
		if probedLately || !maySell(method, form) {
			return false, fmt.Errorf("%s (to avoid a lockout, this key is not sent again until %s)",
				invalidKey, c.machine.Wall().Add(left).UTC().Format(time.TimeOnly))
		}
		r.ExitAt = now
	}
	r.Rejections++
	r.SentAt = now // before the response, so that no other market and no next process probes too
	c.saveRejections()
	return true, nil
}

// noteKeyResult takes the result of a signed call, and what admitKey has returned for it.
func (c *client) noteKeyResult(f *failure, probe bool) {
	r := c.rejected
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case f != nil && f.invalidKey:
		if digest := c.keyDigest(); digest != r.Digest {
			r.keyRecord = keyRecord{Digest: digest}
		}
		if !probe {
			r.Rejections++
		}
		r.SentAt = c.now()
	case r.Rejections == 0:
		return
	case f.showsValidKey():
		r.keyRecord = keyRecord{}
	case probe && (!f.sent || r.Rejections <= sureRejections && !strings.Contains(f.text, lockout)):
		r.Rejections--
	default:
		return
	}
	c.saveRejections()
}

// showsValidKey reports whether the exchange has judged the request itself. f is nil for a success.
func (f *failure) showsValidKey() bool {
	return f == nil || f.gone || f.replay || f.refused() || strings.HasPrefix(f.text, nothingToAmend)
}

// saveRejections writes the files in the background, so that no order waits for the disk. Errors
// are ignored, because they only let the next process send the key sooner. The caller holds the lock.
func (c *client) saveRejections() {
	r := c.rejected
	record := r.onClock(c.now(), c.machine.Wall())
	files := slices.Clone(r.files)
	earlier := r.writing
	r.writing = task.Async(func() error {
		if earlier != nil {
			_ = earlier.Wait()
		}
		text, err := stored.Marshal(record)
		for _, path := range files {
			if err != nil || record.Rejections == 0 {
				_ = os.Remove(path)
			} else {
				_ = durable.Replace(path, text)
			}
		}
		return err
	})
}
