// Package notify tells an agent's owner what it does, through the receivers and the heartbeat of
// spec.notifications. It works in the same way on a host and in a cluster.
//
// Start reading at [Notifier]. An owner who gets too many messages stops reading them. So a problem
// has a beginning and an end, and all that an outage causes in the agents of a process is one
// problem.
//
// # Guarantees
//
// The loop never waits for a receiver, and no receiver waits for another. A chat service that hangs
// must not delay a sell. [Notifier.Close] waits for five seconds at most. No log line or error has
// a part of a URL, because a webhook's URL is its credential. sender.go has the rule for delivery.
//
// # Limitations
//
// The queues are in memory. A restart loses them, except for the buys and sales: see
// undelivered_trades.go. A full queue drops its least urgent notifications. A notification may
// arrive twice if its response is lost, or if the process ends before it has saved the arrival. The
// ledger is the complete record.
package notify
