// Package command delivers manual requests to a daemon on the same machine, or in the same pod via
// kubectl exec. They are the control commands pause, flatten, halt and resume, and approve, deny
// and resolve.
//
// A request is a file in the "commands" subfolder of the daemon's state folder, which only the
// daemon's user can access. The file is created atomically, by a rename. If no daemon is running,
// the request stays queued, so a flatten that is sent during a restart is not lost.
//
// Start reading at [Submit] for the sender, and at [Inbox] for the daemon.
//
// # Guarantees
//
// The daemon processes requests in the order in which they were made. It commits a ledger record
// for each request before acting on it, and then replaces the request file with the response.
// Delivery is at least once: after a crash in between, the daemon processes the request again.
// A disk without a free block or inode still takes requests, in files that the daemon keeps spare.
//
// # Limitations
//
// Anyone with write access to the state folder can make requests. Requests never expire. The daemon
// ignores pipes, folders and files with other extensions, so that they cannot block a tick.
package command
