// Package status returns the rows that taud status and kubectl tau status have in common, and the
// wording of the loss limits for every screen.
//
// It is a package of its own because it needs the API types, which the pure package explain must
// not import.
//
// Begin reading at [Judge], which decides for every screen whether the user must act.
package status
