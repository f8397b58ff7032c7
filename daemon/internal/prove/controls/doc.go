// Package controls has only tests. They try every limit and gate of core on single ticks and steps.
// Core enforces those whatever the specs say, so no history is needed, and the result holds for any
// specs. They are no part of taud spec prove.
//
// The tests start from a baseline tick, at which every limit is just short of being
// reached. A cause is one change to that tick, such as a breached limit. The table in
// causes_test.go states each cause in literal numbers, with its expected effect and reason code,
// and calls no guard. Core's Assess, Decide and Execute run on every small set of causes, with and
// without a position, against adversarial spec outputs. The tests expect no forbidden buy, every
// required exit, and nothing blocked or sold without a cause.
//
// That covers one point on each side of a limit. known_gaps_test.go lists what no cause covers. A
// test fails for a new setting, input or reason code until it has a cause or is listed there.
//
// Start reading at the table causes.
package controls
