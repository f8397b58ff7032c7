// Package gate holds the built-in gates: checks that block buys for a reason outside the tick, such
// as a failed preflight. See [loop.Gate] for what a gate may do. The daemon and the test harness
// both call [Add], so a gate that is listed there is in force in every test of an agent.
//
// A gate never sells, and never delays a sell, so a fault in a gate can cost a buy but can't trap a
// position. It sees neither the price nor the signal.
//
// Start reading at [Add].
package gate
