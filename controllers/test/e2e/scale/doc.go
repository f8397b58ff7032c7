// Package scale measures what a fleet costs the operator and the control plane, and fails if the
// fleet misses a goal. `make bench-scale` runs it.
//
// The operator runs against an API server without kubelets. Each StatefulSet gets a pod, and a
// simulated daemon with its own token and connections. The daemon polls its RiskPolicy and holds
// its Lease with the real daemon's code, so the timeouts and retries are real. Its ticks are made
// up, and it does not wait for the operator to clear its API key.
//
// All daemons start within ten seconds, and the kill switch is set meanwhile. Then the fleet is
// measured at rest, during an upgrade, and after the API server was frozen. Last, some agents are
// deleted. Two floors are measured too: an informer that only watches the Leases, and a plain
// client that creates the same objects.
//
// Begin reading at TestFleetCost.
package scale
