// Package cli holds what the commands of taud share: the flags that name an agent, the arguments
// that name a ledger, the edited specs, the rule for --json, and the error that gives exit code 1.
//
// Start reading at [AgentFlags]. [OnLedger] gives a command its ledger argument. A failed check is
// a [CheckError], and any other error gives exit code 2.
package cli
