package httpx

import "time"

// This file holds the times of connections and requests. A caller's own deadline always applies too.

const (
	// connectTimeout bounds a TCP connection's setup. A server's kernel answers that even under load,
	// and a longer wait would delay the attempt at the host's next address.
	connectTimeout = 5 * time.Second
	// HandshakeTimeout bounds a TLS handshake, which an overloaded server answers as slowly as a request.
	HandshakeTimeout = 12 * time.Second
	// orderIdleTimeout is how long an exchange's idle connection may be reused. If the exchange
	// closed it during a submission, the order's status would be unknown.
	orderIdleTimeout = 15 * time.Second
	// LongestRequest bounds each request of a [Once], also one that its caller has given up.
	LongestRequest = 30 * time.Second
	// warmEvery is how often Once.Warm must be called to keep a connection open.
	warmEvery = 5 * time.Second
	// renewAge is the idle time after which Warm replaces a connection. It leaves a second for the
	// handshake before the old one expires.
	renewAge = orderIdleTimeout - warmEvery - time.Second

	// slowRequest is the time from which a request counts as slow. It is several times a round trip
	// around the world, and no longer than the shortest timeout of a request for a sale.
	slowRequest = time.Second
	// slowMemory is how long a server counts as slow after such a request. It outlasts the pause
	// between two tries of a sale.
	slowMemory = time.Minute
	// ResponseMemory is how long the time of a slow response is reported. It outlasts the pause between
	// two probes of an idle agent.
	ResponseMemory = 36 * time.Second
)
