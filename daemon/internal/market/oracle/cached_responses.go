package oracle

import (
	"hash/maphash"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// This file holds the rule for the age of a response whose document has no time. A price that is too old
// can cause a sale, so the age is never the difference between a server's clock and ours. It is the
// longer of these two durations:
//
//   - The header Age. A cache may compute that from the Date of a server whose clock is slow. So if the Date
//     is as old as the Age, the Age counts only for as long as the response has not changed. A cached copy also
//     gets older, so an Age that has been seen to stand still does not count at all.
//   - The time for which the header Date and the document have both stayed the same. A wrong clock still
//     advances. A Date that has been seen to stand still while the document changed does not count, because
//     a quiet market would look like a cache.

// dateResolution is how long a Date may stay the same at a server that caches nothing. The header has whole
// seconds, and some servers format it only once a second. The same holds for an Age.
const dateResolution = 2 * time.Second

// cacheAge follows the responses of one source. It is safe for concurrent use.
type cacheAge struct {
	mu     sync.Mutex
	digest uint64
	date   header[string]
	age    header[time.Duration]
	// repeatedSince is when this digest and date first came together. changed is false for the first such pair.
	repeatedSince time.Time
	changed       bool
}

// header is the latest value of a header, and when that value first came.
type header[T comparable] struct {
	value T
	since time.Time
	// stuck is set once that value is known to say nothing about a response's age.
	stuck bool
}

// note takes a response's value, and returns for how long the header has had it.
func (h *header[T]) note(value T, now time.Time) time.Duration {
	if value != h.value || h.since.IsZero() {
		*h = header[T]{value: value, since: now}
	}
	return now.Sub(h.since)
}

var documentSeed = maphash.MakeSeed()

// of returns the age of a document that has just arrived. receivedMS is the Unix time in milliseconds.
func (c *cacheAge) of(d remote.Document, receivedMS int64) time.Duration {
	digest := maphash.Bytes(documentSeed, d.Body)
	date := d.Header.Get("Date")
	seconds, _ := strconv.ParseUint(d.Header.Get("Age"), 10, 32) // It is 0 if malformed, and capped if huge.
	age := time.Duration(seconds) * time.Second
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if digest != c.digest || date != c.date.value {
		c.changed = !c.repeatedSince.IsZero()
		c.repeatedSince = now
	}
	if c.date.note(date, now) > dateResolution && digest != c.digest {
		c.date.stuck = true
	}
	c.digest = digest
	// A cache can show an Age again only once that much time has passed, with a newer copy.
	if lasted := c.age.note(age, now); lasted > dateResolution && lasted < age {
		c.age.stuck = true
	}

	unchanged := now.Sub(c.repeatedSince)
	sent, err := http.ParseTime(date)
	clockMayExplain := err == nil && time.UnixMilli(receivedMS).Sub(sent) >= age-dateResolution
	switch {
	case c.age.stuck:
		age = 0
	case clockMayExplain && c.changed:
		age = min(age, unchanged)
	}
	if date == "" || c.date.stuck {
		return age
	}
	return max(age, unchanged-dateResolution)
}
