// Package terminal makes untrusted text safe to print. Ledgers, annotations and a pod's output can
// hold escape sequences that retitle a window, overwrite earlier lines or reverse a text's
// direction. taud and kubectl-tau therefore pass all that they print through a [Writer].
//
// An unprintable character is written as \uXXXX, so JSON keeps its meaning. Characters that merely
// look like others are not detected.
//
// The package also draws the one line that shows a long command's progress: see [Progress].
//
// Begin reading at [Clean].
package terminal
