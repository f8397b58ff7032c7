// Package notify posts what happens to an agent to a service of its trader, such as Slack.
//
// It promises that nobody waits for it. [Notifier.Send] puts the news into a queue, and drops them
// if the queue is full. No log shows the service's URL, which is a credential.
//
// What was not posted when the process ends is lost. The ledger has it.
package notify
