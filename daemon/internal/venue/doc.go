// Package venue defines the interface that every trading venue implements: read the balances,
// submit an order, and query its status.
//
// A venue reports only what it knows. A timeout is not a rejection: the result is Ambiguous, and
// the order stays open until Query resolves it. An order carries our client order ID and is
// executed at most once. Query may resubmit the same bytes if the venue cannot execute them twice.
//
// Start reading at [Venue]. Package spot implements it for exchanges, and the packages uniswapv2
// and paper for a chain and for paper trading.
package venue
