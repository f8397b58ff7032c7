package oracle

import (
	"hash/maphash"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/market/oracle/remote"
)

// This file holds the rule for the age of a response whose document has no time. A price that is too old
// can cause a sale, so the age is never the difference between a server's clock and ours. It is the
// longer of these two durations:
//
//   - The header Age. A cache may compute that from the Date of a server whose clock is slow. So if the Date
//     is as old as the Age, the Age counts only for as long as the document has not changed.
//   - The time for which the header Date and the document have both stayed the same. A wrong clock still
//     advances, and a server whose Date is stuck still changes its prices.

// dateResolution is how long a Date may stay the same at a server that caches nothing. The header has whole
// seconds, and some servers format it only once a second.
const dateResolution = 2 * time.Second

// cacheAge follows the responses of one source. It is safe for concurrent use.
type cacheAge struct {
	mu     sync.Mutex
	digest uint64
	date   string
	// repeatedSince is when this digest and date first came together. changedAt is when the digest last
	// changed, or zero if it never has.
	repeatedSince, changedAt time.Time
}

var documentSeed = maphash.MakeSeed()

// of returns the age of a document that has just arrived. receivedMS is the Unix time in milliseconds.
func (c *cacheAge) of(d remote.Document, receivedMS int64) time.Duration {
	digest := maphash.Bytes(documentSeed, d.Body)
	date := d.Header.Get("Date")
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if digest != c.digest && !c.repeatedSince.IsZero() {
		c.changedAt = now
	}
	if digest != c.digest || date != c.date || date == "" {
		c.repeatedSince = now
	}
	c.digest = digest
	c.date = date

	seconds, _ := strconv.ParseUint(d.Header.Get("Age"), 10, 32) // It is 0 if malformed, and capped if huge.
	age := time.Duration(seconds) * time.Second
	sent, err := http.ParseTime(date)
	clockMayExplain := err == nil && time.UnixMilli(receivedMS).Sub(sent) >= age-dateResolution
	if clockMayExplain && !c.changedAt.IsZero() {
		age = min(age, now.Sub(c.changedAt))
	}
	return max(age, now.Sub(c.repeatedSince)-dateResolution)
}
