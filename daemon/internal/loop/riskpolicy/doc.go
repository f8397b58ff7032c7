// Package riskpolicy compares the latest copy of the RiskPolicy with the one in force. It holds the
// rule for when a policy takes effect:
//
//  1. A changed policy is recorded at once, and at the latest before the next tick's record. If it
//     requires an exit, an execution step follows without waiting for a tick.
//  2. A tick buys only if the copy is valid for at least 5 s more.
//  3. A buy expires no later than that copy. It is dropped before submission if the copy has
//     expired, or if the policy has changed since it was recorded.
//
// Nothing here waits for the API server, so no exit does.
//
// Start reading at [Tracker].
package riskpolicy
