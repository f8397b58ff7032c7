// Package cli holds what the commands of taud share: the flags that name an agent, the arguments that
// name a ledger, the edited specs, the rule for --json, and the error that gives exit code 1.
package cli
