// Package screentest has the reports of agents in trouble, on which both status commands must tell
// the cause once.
//
// Begin reading at [Cases].
package screentest
