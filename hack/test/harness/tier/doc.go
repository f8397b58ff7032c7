// Package tier assigns tests to the tiers of docs/internals/testing.md, and decides whether a
// test may skip on a machine that lacks something. It also tells Go's test cache about the files
// that a test's other programs read.
//
// Begin reading at [Long] and [Full].
package tier
