// Package archive copies a ledger to an S3-compatible store as it is written, and restores it from
// there. daemon/internal/agent/ledger_archive.go says when a daemon does which.
//
// Begin reading at [Open], and then at [Writer] and [Archive.Fetch].
//
// # Objects
//
// Each agent has a prefix of its own. N is a record's number in 20 decimal digits.
//
//	log/N    the lines of the records from N on. The next object is named after the record that follows
//	base/N   a tar file of the smallest folder that can continue the first N records
//	probe    shows whether the store honours conditional creates
//
// If a ledger was pruned before it got an archive, log/0 holds a base.
//
// An object is two zstd frames, so `zstd -d` prints its content. The first is a skippable frame
// with an Ed25519 signature and the JSON header that it signs: the object's name, the length and
// SHA-256 of the second frame, the head that the object leads to, and the ledger's files that sign
// that head. The key is the ledger's. It is derived from the Secret's ledger-key and the agent's
// path by HKDF-SHA-256 (RFC 5869), so nothing secret is in the store.
//
// # Guarantees
//
// Every object is written by a conditional create (If-None-Match: *), and none is overwritten or
// deleted. Two writers with the same records compete for one name, and only one can continue. The
// other gets [ErrSuperseded]. A store that ignores or rejects the condition gets no records.
//
// An archive that has a gap, or an object that is misplaced, edited or signed by another key, is a
// [*RefusedError]. So is one that contradicts a head that the caller knows.
//
// A ledger is rebuilt by appending only. A base can only be the first object, a header's files only
// sign its head, and all objects have one key. After each object, the ledger must have the head
// that the object states. So not even the key's holder can change a record by adding a log object.
//
// [Archive.Audit] also reads a versioned bucket's history, which shows an object that was replaced
// or deleted, and when each record arrived.
//
// # Limitations
//
// A restore must be quick, so it reads only one object before its base. It trusts the key's holder
// for the older ones, which only [Archive.Fetch] and Audit compare with the ledger.
//
// The probe writes twice in turn, so it can't show that the store lets only one of two simultaneous
// creates succeed. If both succeed, one object replaces the other, which can break the chain.
//
// Whoever can write to the bucket can block a writer and a restore, and can delete the newest
// objects. Only a head that is known from elsewhere shows that. A deleted name can be created
// again, so a lifecycle rule must keep objects for longer than a superseded daemon may be
// suspended.
package archive
