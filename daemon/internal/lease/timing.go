package lease

import "time"

// This file holds the timeouts of the requests to the API server.

// requestTimeout returns the timeout of a Lease request. It is short enough for several attempts
// between a renewal's due time and the Lease's expiry.
func requestTimeout(duration time.Duration) time.Duration {
	return min(max(duration/6, time.Second), 5*time.Second)
}

// attemptTimeout returns the timeout of a request that is repeated until it succeeds. The first
// attempt is short, to get rid of a dead connection. With a Lease of 30 s or more, a retry waits 12 s,
// and so outlasts an admission webhook that hangs for its default of 10 s.
func attemptTimeout(duration time.Duration, retry bool) time.Duration {
	if retry {
		return requestTimeout(duration) * 12 / 5
	}
	return requestTimeout(duration)
}
