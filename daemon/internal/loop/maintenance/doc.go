// Package maintenance scrubs and prunes a ledger in the background, and watches its disk. What it
// finds reaches the loop as anomalies. It can't read or change the loop's state.
//
// Start reading at [Maintainer.Start]. The type retention decides when records are deleted.
package maintenance
