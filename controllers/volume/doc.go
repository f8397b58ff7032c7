// Package volume finds out whether a ledger's volume went with its node. The operator and
// kubectl tau recover share this rule.
//
// Begin reading at [Node]. It names no node for a volume that may follow a pod to another one.
package volume
