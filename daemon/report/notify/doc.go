// Package notify tells an agent's owner what it does, through the receivers and the heartbeat of
// spec.notifications. It works in the same way on a host and in a cluster.
//
// events.go lists the events, problems.go decides when a problem begins and ends, format.go has the
// body that each service expects, and sender.go delivers it. buttons.go has ntfy's Approve and Deny.
// outage.go makes one problem of all that an outage causes in the agents of a process.
//
// # Guarantees
//
// The loop never waits for a receiver, and no receiver waits for another. [Notifier.Close] waits for
// five seconds at most. No log line or error has a part of a URL or of a response.
//
// # Limitations
//
// The queues are in memory. A crash loses them, and a full one drops new notifications. One whose
// response is lost may arrive twice. The ledger is the complete record.
package notify
