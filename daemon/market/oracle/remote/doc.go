// Package remote polls price sources over the network. It provides an HTTP client, retries and a
// circuit breaker. Its errors never contain a URL, because a URL may hold credentials.
//
// A [Fetcher] makes a single request. It returns a quote or a [Failure]. [New] wraps it in a source
// with these rules:
//
//   - Transient failures, such as a broken connection or a server error, are retried within the
//     same tick, with exponential backoff and jitter. Retries stop at the tick's deadline.
//   - After [TripAfter] consecutive failed polls the breaker opens. For [OpenFor] every poll then
//     returns the last reason immediately. The next poll is a half-open probe that either closes or
//     reopens the breaker.
//   - A server may request a delay, with HTTP 429 or Retry-After. The source then waits that long,
//     but at most [LongestWait].
//
// So a source that is down costs a tick almost nothing. A source that hangs costs at most the time
// that the caller allows. A source may also be healthy but return an unusable price, for example
// one with too wide a confidence interval. The breaker does not count that as a failure.
//
// The package makes no trading decisions. The guards, the record and users read the reason in a
// quote. Replay does not use this package, so jitter does not affect determinism.
package remote
