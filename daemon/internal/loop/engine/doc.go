// Package engine runs the nine specs of a tick, each in the configured engine: the embedded one,
// the user's Tau binary, or both in shadow mode.
//
// A tick is atomic: if any verdict is missing, the engines that already stepped are rolled back. A
// Set is not safe for concurrent use.
//
// While the Tau binary is unavailable, the embedded engine runs the specs: see
// tau_binary_restart.go.
//
// Start reading at [Set]. [Set.Away] and [Set.Revive] handle a Tau binary that is starting, dead or
// hung, and Set.renew decides when one of its processes is replaced.
package engine
