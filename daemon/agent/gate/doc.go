// Package gate holds the gates that ship: the reasons not to buy that lie outside a tick. See
// [loop.Gate] for what a gate may do. The daemon and the test harness both call [Add], so a gate
// that is listed there is in force in every test of an agent.
//
// A gate never sells, and never delays a sell. It sees neither the price nor the signal.
package gate
