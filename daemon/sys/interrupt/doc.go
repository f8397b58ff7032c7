// Package interrupt ends a command within a second of Ctrl-C or SIGTERM, whatever the command is
// doing.
//
// The signal cancels the command's context. If the command has not returned after a short grace
// period, for example because it waits for input, the process removes its half-written files and
// exits. A command that must complete something first, such as an order, calls [Postpone].
//
// Signals belong to the whole process, and so does this package's state. In a program that never
// calls [Context], the other functions have no effect.
//
// Begin reading at [Context].
package interrupt
