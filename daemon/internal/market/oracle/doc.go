// Package oracle polls the price sources concurrently under one deadline, and returns each source's
// quote.
//
// A [Source] returns a [Quote]: a price above zero with its publish time, or a reason why there is
// none. [Gather] returns one quote for each source, in the configured order. A source that did not
// respond in time has the reason "deadline". Prices are read exactly from the digits that the
// source printed. Digits beyond the ninth after the point are truncated. A running agent uses a
// [Poller], which need not wait for every source.
//
// No quote or error contains a credential or text from a server. Numbers are included only after
// they have been parsed. A source whose URL points at a service inside the cluster therefore
// reveals nothing of that service's responses except the number at the price path.
//
// The kinds are http, pyth, chainlink, uniswapV2, replay and simulated. Network sources are
// wrapped by package remote, which adds retries with backoff and Retry-After
// handling. A new kind is a type that is a remote.Fetcher, a remote.Listener or a Source, and a
// case in New. Its credentials are credential.Files.
//
// An entry of oracle.exchanges is a [Streamer]: the feed of package stream, with an http source as
// its fallback.
//
// The package does not evaluate prices. Age, median, quorum and freshness belong to
// daemon/core/guard, so that a replay can judge the recorded quotes again.
//
// Start reading at [Source] and [Gather].
package oracle
