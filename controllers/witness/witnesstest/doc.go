// Package witnesstest provides a fake ledger for tests. It signs and proves like package
// daemon/ledger, over synthetic records.
//
// Begin reading at [New], which returns a [Book].
package witnesstest
