// Package usage runs a tree of cobra commands, and words what the libraries report for a beginner.
// A mistake on the command line gets one line: what is wrong, and what was probably meant.
//
// Begin reading at [Execute].
package usage
