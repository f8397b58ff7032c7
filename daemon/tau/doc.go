// Package tau defines what the daemon expects from an engine, and contains the embedded engine.
//
// An [Engine] runs one Tau spec. Each [Engine.Step] is one tick. The embedded evaluator (package
// lang), the real Tau binary, and both together are engines. They all give the same outputs for the
// same spec, state and inputs.
//
// An error from Step means "no verdict". No verdict never counts as "yes": the caller raises an
// anomaly.
//
// An engine can stop after any tick and resume from its snapshot, even in another kind of engine. A
// snapshot holds only the past outputs that the spec looks back at.
//
// The package does not know whether a spec does what its author intended. taud spec prove and the
// recorded test vectors check that.
//
// Begin reading at [Engine], and then at [NewEmbedded].
package tau
