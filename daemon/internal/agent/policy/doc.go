// Package policy reads the RiskPolicy of a namespace or a file, and judges the configuration
// that the daemon runs against it.
//
// Each daemon asks the API server itself with a consistent read, and never the operator. So a
// policy and its kill switch hold while the operator is down, or no longer serves the agent.
//
// A fetched copy of the policy is valid for [Validity] from the moment its request was sent, on a
// monotonic clock that includes suspends. So a daemon that can no longer read the policy stops
// buying within Validity of a kill switch being set. "Not found" counts as a valid copy, also if
// the CRD is not installed. No other error does.
//
// A Paper agent needs a valid copy only once it has seen an allocation for itself.
//
// Package loop decides when a copy takes effect, and package core what it forbids.
//
// Start reading at [Poller].
package policy
