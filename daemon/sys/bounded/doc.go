// Package bounded puts a time limit on calls that no context can interrupt, such as those to a file
// system. A network volume that hangs must not stop the goroutine that guards a position.
//
// Begin reading at [Do]. While a call on a resource hangs, further calls on it fail at once.
//
// # Limitations
//
// A call that is given up keeps running, and may still take effect.
package bounded
