// Package tier assigns tests to the tiers that CONTRIBUTING.md describes, and decides whether a
// test may skip on a machine that lacks something. It also tells Go's test cache about the files
// that a test's other programs read.
//
// Begin reading at [Long] and [Full].
package tier
