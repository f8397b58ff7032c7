// Package crash runs the ledger on a disk that loses power at every moment. The disk is a FUSE
// file system that loses everything that was not synced, and cuts the last writes short.
//
// Begin reading at [Disk].
package crash
