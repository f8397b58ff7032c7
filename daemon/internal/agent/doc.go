// Package agent is the lifecycle of the daemon's process. [Run] loads the configuration, recovers
// the ledger, takes the Lease, runs the loop, and then stops or stays halted. Start reading at
// daemon.run, which has the phases in their order.
//
// Package recovery chooses between the ledger on the volume, its archive and the reported books,
// and ledger_recovery.go carries that out. The type archiving has the rules for when a ledger is
// archived or restored, and Setup.checkAccount decides whether a restored ledger may take over. If
// an agent of a portfolio panics, daemon.supervise and daemon.contain handle it. What differs
// between a pod and a host is behind the interface in pod_or_host.go.
//
// # Guarantees
//
// No record is written and no order is submitted before the Lease is held, because another daemon
// may still be trading. The ledger is opened only if it is consistent with the highest head known
// outside it, unless the user has accepted another ledger. An older copy would have forgotten
// losses, and could buy a position twice.
//
// In a pod, the process does not exit on an error that a restart cannot fix. It halts, keeps
// serving, and reports why. After losing the Lease it closes the ledger and starts over within the
// process, which avoids the container's restart backoff. See docs/internals/fencing.md for the
// fencing rules.
//
// # Limitations
//
// Outside Kubernetes, only the ledger's file lock keeps a second daemon from trading.
package agent
