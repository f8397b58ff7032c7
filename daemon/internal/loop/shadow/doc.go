// Package shadow runs a spec in two engines and compares their outputs at every tick.
//
// The first engine decides; usually it is the real Tau binary. The second one, usually the embedded
// engine, must agree with it on every output. Otherwise there is no verdict, and Step returns a
// [*DisagreementError]. Both engines then roll back to the state before the tick.
//
// A disagreement does not show which engine is wrong. The daemon therefore stays in quarantine
// until it is released manually.
//
// Two engines can agree and still be wrong: they share the spec. They also share the code that
// writes the spec for the binary.
//
// Start reading at [Engine].
package shadow
