// Package trades turns an agent's orders into a list of trades. Backtests, taud trades, taud
// report, the dashboard and MCP all use it. A [Journal] does the accounting, and a [Reader] gives
// it the records of a ledger.
//
// Begin reading at [Journal], whose file has the rule by which orders become trades. The file of
// [ReadPeriod] says to which period a trade belongs.
//
// # Guarantees
//
// PnL is never recomputed, because a second computation could disagree with the one that the loss
// limits use. Every change of the books' realized PnL goes to exactly one row, so the rows sum to
// the ledger's total, to the last digit. The same holds for burns. Fees and gas sum to those of the
// outcome records. A change that belongs to no trade has a row of its own, and so do records that
// are missing.
//
// It reads the books, which every logic version states alike: see core.Books.
//
// # Limitations
//
// A time is when the daemon booked a fill. That is later than the fill if the daemon was down,
// except for a manual sale and for the exchange stop, which have the venue's time.
// Reading checks the hash chain but no signature: see [ledger.Verify].
package trades
