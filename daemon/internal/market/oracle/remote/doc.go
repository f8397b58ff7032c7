// Package remote polls price sources over the network. It provides an HTTP client and retries.
// Its errors never contain a URL, because a URL may hold credentials.
//
// A [Fetcher] makes a single request. It returns a quote or a [Failure]. [New] wraps it in a source
// with these rules:
//
//   - Transient failures, such as a broken connection or a server error, are retried within the
//     same tick, with exponential backoff and jitter. Retries stop after [MaxTries] attempts, or
//     at the tick's deadline.
//   - A server may request a delay, with Retry-After or in a way that package ratelimit knows. The
//     source then waits that long, but at most [LongestWait].
//
// Nothing else rests a source, because a position is blind without its prices. A source that hangs
// costs at most the time that the caller allows.
//
// The package makes no trading decisions. The guards, the record and users read the reason in a
// quote. Replay does not use this package, so jitter does not affect determinism.
//
// Start reading at [New].
package remote
