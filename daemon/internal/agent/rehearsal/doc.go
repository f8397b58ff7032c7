// Package rehearsal makes one small, attended trade through the daemon's order execution, so that a
// surprise shows before an agent depends on that exchange. It also tries the streams and the
// candles.
//
// Start reading at [Run].
//
// # Guarantees
//
// Nothing is submitted without the user's consent. Each order and each change is written to a
// journal and printed first; only a plain sell goes ahead if that write fails. A sell is for no
// more than the rehearsal's fills have bought. The journal is removed once the fills, the balance
// and the open orders all show that at most dust is left. Until then, a run only cleans up.
//
// The stop is moved and turned into the sale by a change. If the exchange rejects the change, or
// the sale rests for three seconds, the stop is cancelled and a new order follows.
//
// As in the daemon, no read lies between the buy and its stop, or between a cancel and the next
// order. But if the owner has enough coins for an order, a misread status could sell them. Then
// each order waits until the balance and the open orders confirm the one before.
//
// # Limitations
//
// The orders' sizes, prices and timeouts are the rehearsal's, not the manifest's.
// The coins are kept for the sale by a change, so no stop is meant to trigger by a fall in price. A
// sale that misses is cancelled, where an agent would change it again. Nothing is sold while an
// order has an unknown status. The trade is in no ledger, so no loss limit counts it. It has a file
// in the state folder, from which taud trades lists it.
package rehearsal
