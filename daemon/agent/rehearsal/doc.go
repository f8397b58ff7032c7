// Package rehearsal makes one small, attended trade through the daemon's order execution, so that a
// surprise shows before an agent depends on that exchange. It also tries the streams and the candles.
//
// # Guarantees
//
// Nothing is submitted without the user's consent. Each order is written to a journal and printed
// first; only a plain sell goes ahead if that write fails. A sell is for no more than the rehearsal's
// fills have bought, and no more than the balance has grown. The journal is removed once the fills,
// the balance and the open orders all show that at most dust is left. Until then, a run only cleans up.
//
// # Limitations
//
// The orders' sizes, prices and timeouts are the rehearsal's, not the manifest's.
// The stop is never triggered. Nothing is sold while an order has an unknown status. The trade is in
// no ledger, so no loss limit counts it.
package rehearsal
