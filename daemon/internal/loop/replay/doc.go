// Package replay re-executes a ledger: it feeds the recorded inputs to core and the specs, and
// checks that they reproduce each record byte for byte. The daemon uses it to recover its state at
// startup, and anyone can use it to audit a ledger.
//
// A ledger that does not replay was either written by different logic or tampered with, and the
// daemon does not continue it. Replay needs no network, venue or strategy.
//
// Records of another logic version cannot be recomputed. They are "followed" instead: the balances
// that they contain, the books, are trusted. See other_logic_versions.go.
//
// A replay uses the embedded engine. [InTau] also has the Tau binary repeat each step of that
// engine.
//
// Start reading at [Replayer]. [Recover] finds the state of a daemon again after a restart.
package replay
