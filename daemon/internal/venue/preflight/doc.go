// Package preflight checks an agent's configuration against its venue before money moves. taud
// check --venue prints the result, and a Live daemon buys nothing until it has passed. Too little
// cash is only a warning.
//
// A venue reports facts (see venue.Inspector), and this package judges and words them. It trades
// nothing. A check fails if a buy would be rejected, could not be sold again, or would cost more
// than the guards assume. It also fails if a request did, so that the request is repeated. What a
// venue cannot tell is Unknown, which blocks nothing and is never shown as passed.
//
// The result describes one moment. The checks of every tick do not depend on it.
//
// Start reading at [Live].
package preflight
