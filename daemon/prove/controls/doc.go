// Package controls checks every limit and gate of core on single ticks and steps. Core enforces them
// whatever the specs say, so no history is needed, and the result holds for any specs.
//
// It starts from a calm tick, at which every limit is just short of being reached. A cause is one
// change of that tick. The table in causes.go states each cause in literal numbers, with its effect
// and its reason code. That table is the judge, and calls no guard. Check runs core's Assess, Decide
// and Execute on every small set of causes, flat and holding, against every verdict of an adversary.
// It expects no forbidden buy, every required exit, and nothing blocked or sold without a cause.
//
// The result is checked, not proven: it covers one point on each side of a limit. Gaps lists what no
// cause covers. A test fails for a new setting, input or reason code until it has a cause or is
// listed there.
package controls
