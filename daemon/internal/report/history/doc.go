// Package history keeps a summary of an agent's most recent ticks, and serves it as JSON at /ticks
// on the status port. The MCP tools read candles, explanations and the outcomes of proposals
// from it.
//
// Everything in it comes from committed ledger records, and may lag behind them for a moment. It is
// a view for display: the ledger is the record of what happened.
//
// Start reading at [Log], which holds the last [MaxTicks] ticks.
package history
