// Package tessera checks the ledger's exports with a program that is not ours: the fsck of
// Tessera, a client of C2SP tlog-tiles.
package tessera
