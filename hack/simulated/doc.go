// Package simulated is a simulated Kubernetes node, which runs each pod as a process of this
// machine. It needs no root and no container engine. `make demo` and the tests of the alerts use it
// with a real API server.
//
// The node stands in for everything in a cluster except the API server:
//
//   - The controllers and the scheduler (controller_manager.go). Deployments, StatefulSets and Jobs
//     get their pods, claims are bound, and an object is deleted when its owner is gone.
//   - The kubelet (kubelet.go, container_process.go and volumes.go). A pod's one container is a
//     program in [Options.Programs], and its volumes are folders. The paths and ports in its
//     arguments and variables are replaced by local ones. It has the rights of its ServiceAccount
//     at the API server.
//   - The kubelet's server (kubelet_api.go), for kubectl exec, logs and port-forward.
//   - The network (dns_and_proxy.go). Pods reach Services through an HTTP proxy, which refuses
//     every other host. So a daemon on this node reaches no real exchange.
//
// The node isolates nothing: each pod can read and write whatever the user can. Never give it a
// real key. It ignores images, security contexts, resource limits, liveness probes and
// NetworkPolicies. It can't drain a node or delete a namespace.
//
// Begin reading at [Start].
package simulated
