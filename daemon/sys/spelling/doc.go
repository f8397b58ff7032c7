// Package spelling finds the name that a user meant, for errors that end in "did you mean".
//
// Begin reading at [Closest]. It suggests nothing if no name is close.
package spelling
