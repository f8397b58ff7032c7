// Package records reads a ledger for everyone but the audit. The replay and the recovery use it
// only for the records of other releases, because they check every byte of the others.
//
// [Read] seeks by time, tick or record, stops when its context ends, and decodes nothing. The
// caller asks a [Record] for the part that it needs. No summary file is kept: the ledger's signed
// manifest has each segment's times, and snapshots have the books.
//
// A changed byte in a segment that is read is reported as damage: see [ledger.Skim]. A segment
// before the start is not read, so only taud ledger verify vouches for a whole ledger.
//
// [Decoder.Note] gives a record of any release today's form: see older_releases.go. A member of
// another type is forgiven in the records of another release, where it stays empty. In a record of
// this release it is an error.
//
// Begin reading at [Read], as every reader of a ledger does.
package records
