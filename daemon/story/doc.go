// Package story tells what an agent did in a period, for taud history, kubectl tau history and MCP.
// [Read] turns each change in the ledger into an [Entry], and [Story.Lines] folds the entries to
// fit a screen.
//
// # Guarantees
//
// An event that also has a notification or a Kubernetes Event has the same sentence here, from
// package explain. The trades and the result are those of taud trades, because the same reader of
// package trades computes them. Every change of the realized PnL belongs to exactly one entry.
//
// An entry's Message has only the daemon's words and the names in the manifest. Text from an
// exchange, a price source, a strategy or a sender is in its Detail.
//
// # Limitations
//
// A fault or a block is seen only at ticks. Its duration is therefore as exact as the tick
// interval, and includes any time in which the daemon was not running. A tick records only the
// first of the blocks that depend on the size of a buy, so such a block counts as lasting while
// another one hides it.
//
// A boot record has only the settings that affect decisions, so an edit of another one is not
// named.
package story
