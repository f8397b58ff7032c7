// Package scale measures what a fleet costs the operator and the control plane. `make bench-scale` runs it.
//
// The operator runs against an API server without kubelets. Each StatefulSet gets a pod, and a simulated
// daemon that watches and renews its Lease, reports signed heads and polls its RiskPolicy. The daemons are
// administrators, so their authorization is not measured. Two floors are measured too: an informer that
// only watches the Leases, and a plain client that creates the same objects.
package scale
