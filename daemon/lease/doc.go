// Package lease decides whether, and until when, this process may act. In Kubernetes a daemon may
// act while it holds one Lease, NAME-taud. The same Lease carries its reports to the operator, and
// the operator's commands to the daemon. Outside Kubernetes the ledger's lock is enough, and
// Unfenced stands in.
//
// # What it promises
//
// Two daemons of one resource never act at the same time:
//
//   - A daemon acts until its deadline: the time at which it SENT its last successful renewal, plus
//     the lease's duration. Margin is the time left. The clock is CLOCK_BOOTTIME, which goes on
//     while the machine is suspended.
//   - Until its deadline, the holder renews the Lease whatever somebody wrote to it, also one that
//     was deleted and made anew. Past its deadline the tenure is lost for good, and the daemon
//     begins anew.
//   - Another daemon takes the Lease at once in two cases. The last holder left the release mark,
//     and the ledger knows no later epoch. Or an earlier process of the same pod held the Lease
//     last, and this process has the ledger's lock.
//   - Any other Lease must stay unchanged for W = 1.1 L + 2 s first. L is the longest lease
//     duration that is known: the daemon's own, that of the ledger's last boot record, and that on
//     the Lease, which counts as 10 minutes at most. If configuration or ledger can't be read, L is
//     10 minutes.
//   - Each tenure has an epoch above all before it. The annotation taudaemon.io/epoch holds the
//     epoch. The field leaseTransitions shows it too, but ends at 2147483647.
//   - A Lease without an owner is neither taken nor renewed.
//
// A daemon renews the Lease only after its tick loop made progress (Progress, Publish), so a daemon
// that hangs loses it. A report is sent with a renewal, at most one write a second. If reports come
// faster, the last one is sent. The daemon never changes the operator's annotations.
//
// The ledger head in a report is signed and proven when the report is sent. The proof leads from
// the size that the operator asks for, or else from that of the report that is replaced.
//
// # Where that ends
//
// The clocks of two machines may differ by 4 %, and that of the exchange by 2 s. A request that was
// sent before the deadline can't be called back: give each request a deadline of its own, no later
// than Margin. A person who forges the release mark or a holder, or restores etcd from a backup,
// can make two daemons act. A Lease says nothing about a process outside this cluster.
package lease
