// Package controls checks every limit and gate of core on single ticks and steps. Core enforces
// them whatever the specs say, so no history is needed, and the result holds for any specs.
//
// It starts from a baseline tick, called calm, at which every limit is just short of being reached.
// A cause is one change to that tick, such as a breached limit. The table in causes.go states each
// cause in literal numbers, with its expected effect and reason code, and calls no guard. Check
// runs core's Assess, Decide and Execute on every small set of causes, with and without a position,
// against adversarial spec outputs. It expects no forbidden buy, every required exit, and nothing
// blocked or sold without a cause.
//
// The result is checked, not proven: it covers one point on each side of a limit. Gaps lists what
// no cause covers. A test fails for a new setting, input or reason code until it has a cause or is
// listed there.
package controls
