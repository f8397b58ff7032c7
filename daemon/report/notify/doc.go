// Package notify posts notifications about an agent to the user's webhook, such as Slack.
//
// It never blocks the caller. A [Notifier] queues each notification, and drops it if the queue is
// full. The service's URL is a credential and is never logged.
//
// Notifications still queued when the process exits are lost. The ledger still records the events.
package notify
