// Package check is the command taud check. It validates a file, and says in money what its agents can
// lose. Other commands use its figures and warnings.
package check
