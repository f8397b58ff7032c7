// Package lease implements leader election and fencing: it decides whether, and until when, this
// process may act. In Kubernetes, a daemon may act while it holds the Lease NAME-taud. The same
// Lease carries the daemon's reports to the operator and the operator's commands to the daemon.
// Outside Kubernetes the ledger's file lock is sufficient, and Unfenced is used instead.
//
// Start reading at [Acquire]. The function classify decides when a daemon may take the Lease.
//
// # Guarantees
//
// Two daemons of one resource never act at the same time, because each would buy a position of its
// own:
//
//   - A daemon acts until its deadline: the time at which it SENT its last successful renewal, plus
//     the lease duration. Margin is the time remaining. The clock is CLOCK_BOOTTIME, which keeps
//     running while the machine is suspended.
//   - Until its deadline, the holder renews the Lease even if it was edited, or deleted and
//     recreated. After the deadline, leadership is permanently lost and the daemon starts over.
//   - Another daemon acquires the Lease immediately in two cases: the last holder left the release
//     mark and the ledger has no later epoch; or the last holder was an earlier process of the same
//     pod and this process has the ledger's lock.
//   - Any other Lease must first stay unchanged for W = 1.1 L + 2 s. L is the longest known lease
//     duration: the daemon's own, the one in the ledger's last boot record, and the one on the
//     Lease, capped at 10 minutes. If the configuration or the ledger cannot be read, L is 10
//     minutes. A command is no change, nor is the report of an [Announcer].
//   - Each term of leadership has an epoch higher than all earlier ones, which is the fencing
//     token. It is stored in the annotation taudaemon.io/epoch. The field leaseTransitions mirrors
//     it, but saturates at 2147483647.
//   - A Lease without an owner is neither acquired nor renewed.
//
// A daemon renews the Lease only after its tick loop has made progress (Progress, Publish), so a
// hung daemon loses it. Reports are sent with renewals, at most one write per second; if they
// arrive faster, the latest wins. The daemon never changes the operator's annotations.
//
// The ledger head in a report is signed when the report is sent. Its consistency proof starts from
// the size that the operator requests, or else from the size in the report being replaced.
//
// # Load on the API server
//
// A daemon that waits for the Lease reads it every second only while a holder may release it, and
// otherwise every 5 s. After a failure it backs off, unless it may have a position: see [Retry].
//
// # Limitations
//
// The guarantees assume that the clock rates of two machines differ by at most 4 %, and that the
// exchange's clock is off by at most 2 s. A request sent before the deadline cannot be recalled, so
// give each request its own deadline within Margin. Forging the release mark or a holder, or
// restoring etcd from a backup, can make two daemons act. A Lease does not fence processes outside
// this cluster.
package lease
