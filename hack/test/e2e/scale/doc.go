// Package scale compares the operator with the StatefulSet controller of Kubernetes: how long a
// number of resources takes, and how much processor and memory. `make bench-scale` runs it.
//
// Both programs run against an API server without kubelets. Then a simulated daemon for each agent
// renews its Lease and reports signed heads, and the operator is measured at rest.
package scale
