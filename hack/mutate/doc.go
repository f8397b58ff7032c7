// Command mutate finds code that can be broken without a test failing. It is `make mutate`.
//
// A mutant is one small change: a condition or an operand of && or || becomes constant, a
// comparison moves its boundary or is negated, + and - are swapped, or a statement is deleted. A
// mutant survives if no test fails with it.
//
// Tools that compile once for each mutant are too slow for this repository. Here all mutants go
// into one build, each behind a switch, through go's -overlay: the working tree is never edited.
// Each test first runs alone with every switch off, and records the mutants that would have changed
// a value. A mutant then meets only those tests, fastest first, until one fails twice. The tests of
// its own package come first, then those of its direct importers, and then all others. A test
// package is built only if a mutant that it links is still alive. One that can start an API
// server must also import the mutant's package directly, unless -tests names it.
//
// Only tests that pass under -short without a mutant count. A test that hangs with one has failed.
// A program that a test builds for itself has no mutants.
//
// Survivors do not change the exit status, because some mutants do not change behaviour.
//
// Begin reading at main.
package main
