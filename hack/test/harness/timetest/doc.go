// Package timetest checks the relations between the times of a package, such as an order's life and
// the timeout of its request.
//
// Begin reading at [Below].
package timetest
