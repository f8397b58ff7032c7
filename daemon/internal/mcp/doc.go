// Package mcp is TauDaemon's Model Context Protocol server. It lets a language model read a running
// agent's status, limits, trades, history and explanations and its exchange's candles, and propose
// a target position. taud mcp serves it on stdio with [New], and the daemon over HTTP with
// [NewEndpoint].
//
// Start reading at [New]. [NewEndpoint] and the type quota limit what a client may do over HTTP.
//
// # Guarantees
//
// The tools reach an agent only through a [Link], which reads its published views and its ledger,
// and pushes to its inbox. A model therefore trades with the powers of a webhook sender: it cannot
// place an order, change a limit or release a quarantine. The inbox's token appears in no result.
//
// A proposal's outcome is read from the record of the tick that decided it, so a model never hears
// of an order that was not made. The exception is a long that the status already shows as blocked.
// That long is denied at once and is not sent on, so it can't buy later: see buy_block_messages.go.
// An agent that is unreachable, halted or stale is an error. A flat is sent even then. With several
// markets, get_status and get_trades give that error in the market's row, and the total is unknown.
//
// Text from a sender or an exchange is returned in fields of its own, and never within a sentence
// of the daemon, where a model might take it for an instruction.
//
// # Limitations
//
// The server keeps no state. explain_tick knows only the ticks that package history holds. The
// server does not restrict the model's other tools, such as a shell. The endpoint recovers from a
// panic in any method, but not from one in the SDK's own goroutines.
package mcp
