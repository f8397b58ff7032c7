// Package oracle asks the sources of a price, all at the same time under one deadline, and returns
// what each of them said.
//
// A [Source] answers with a [Quote]: a price above zero with its publish time, or a reason why
// there is none. [Gather] returns one quote for each source, in the configured order. A source that
// did not answer in time has the reason "deadline". Prices are read exactly from the digits that
// the source printed. Digits beyond the ninth after the point are dropped, toward zero.
//
// No quote and no error holds a credential, or a text that a server sent. Numbers are shown once
// they were read as what they should be. So a source whose URL points at a service inside the
// cluster shows nothing of that service's documents but the number at its price's path.
//
// The kinds are http, pyth, chainlink, uniswap_v2, replay and simulated. What asks over the network
// stands behind package remote: tries that back off, a circuit breaker, and the server's own wish
// to be asked later. A new kind is a type that is a remote.Asker, a remote.Listener or a Source,
// and a case in New. Its credentials are credential.Files.
//
// The package judges nothing: ages, median, quorum and freshness are daemon/core/guard's.
package oracle
