// Package strategy gets the target position from a user-supplied strategy.
//
// A strategy is a program (Exec) or a service (HTTP). Both receive a request as a JSON document,
// and respond with a proposal:
//
//	{"tick": 4711, "price": 1667.25, "bar": {...}, "position": {...}, "may": {...}}
//	{"tick": 4711, "want": "long", "why": "ema 12 crossed ema 48"}
//
// A program that declares a window can be asked for all signals of a backtest at once: see [Batch].
// If it also reviews them, it is asked again wherever a run has a position or a long.
// A strategy that cannot be asked, such as a TradingView alert, pushes its proposals to an [Inbox].
// docs/reference/protocol.md specifies the protocol.
//
// Start reading at [Exec], which runs a program, or at [HTTP].
//
// # Guarantees
//
// Ask returns by its deadline, whatever the strategy does, because the tick that waits for it also
// enforces the stops. A response that is late, malformed, or for another tick yields no proposal. A
// response is only a signal: the specs decide what may be bought and what must be sold.
//
// # Limitations
//
// A program is confined by package sandbox, whose limitations apply. An unconfined one can read
// what the daemon can.
package strategy
