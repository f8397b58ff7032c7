// Package signal turns prices and volumes into the market bits that the kernel trades on.
//
// There are four bits: price low, target of the held position reached, volume high, and trend up.
// They come from integer arithmetic over past ticks.
//
// The signal is warm when its windows are full. It buys nothing before that, because a few prices
// say little about a trend. Ticks without fresh prices leave the windows as they are. The functions
// are pure: Next returns a new State and never changes the old one.
//
// Begin reading at [Next].
package signal
