// Package check is the command taud check. It validates a file, and says in money what its agents
// can lose. Other commands use its figures and warnings.
//
// Start reading at [Command]. [StakesOf] computes the figures, and [Warnings] lists the warnings.
package check
