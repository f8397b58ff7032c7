// Package ledger is the daemon's append-only, tamper-evident log of every decision and action.
//
// A third party can verify a ledger with standard tools, without trusting the daemon.
// docs/trust/verify.py is a complete verifier in a few pages of Python. It was written from this
// specification alone.
//
// Begin reading at [Open] and [Ledger.Commit], and at [Verify] for the checks.
//
// # Format
//
// A ledger is a directory. A segment is a file whose name is the sequence number of its first
// record, in 20 decimal digits, and ".log". The first segment is 00000000000000000000.log.
//
// A segment is UTF-8 text with one record a line. Each line ends with a single LF and is a JSON
// object without insignificant whitespace. Without its LF, a record has at most 256,000 bytes
// (250 KiB). The line begins with these members, in this order and this exact spelling:
//
//	{"v":1,"seq":7,"prev":"<64 hex digits>","kind":"tick","ms":1767225600000,"epoch":3
//
//	v      format version, 1
//	seq    position in the ledger, from 0, without gaps
//	prev   leaf hash of record seq-1 in lowercase hexadecimal; 64 zeros for record 0
//	kind   boot, tick, step, outcome, command, snapshot or shutdown; record 0 is a boot
//	ms     Unix time in milliseconds by the writer's clock, which may step back
//	epoch  the writer's fencing epoch; it never decreases from one record to the next
//
// The header's numbers are decimal, without sign or leading zeros, and at most 2^53-1, so that
// every JSON reader reads them exactly. The body's members follow, if there are any, and the
// closing brace.
//
// The body's top-level names are unique, and none of the six names above. They are plain ASCII
// without escapes, and there are at most 256. This keeps JSON parsers from disagreeing about a
// line. A record nests less than 64 levels deep.
//
// The leaf hash of a record is SHA-256(0x00 || line without LF), as in RFC 6962. It is not stored
// in the record but in the next one, as prev. The root over the first n records is the RFC 6962
// Merkle tree hash of their leaf hashes. A [Head] identifies a ledger's state: size, last leaf
// hash, root.
//
// The [Origin] of a ledger is "taudaemon.io/ledger/" and the leaf hash of its founding record, in
// 64 hex digits. The founding record is record 0. In a restored ledger it is the newest command
// record whose body begins with the member "restore" (see [Restored]).
//
// # Sealed segments
//
// A full segment is sealed: two files replace N.log. N.log is authoritative until the manifest
// lists N.log.zst. The last segment is never sealed.
//
//   - N.log.zst has the same lines as one zstd frame with a checksum. The window is at most 8 MiB.
//   - N.tree has the tree's hashes that are stored with these records, 32 bytes each. They have the
//     order of golang.org/x/mod/sumdb/tlog: the leaf, then each subtree that it completes, smallest
//     first. [tlog.StoredHashIndex] returns the index in the whole tree.
//
// manifest is a signed note (C2SP signed-note). Its first two lines are the origin and "ledger
// manifest v1". A line of JSON follows for each sealed segment, in order and without gaps from
// record 0:
//
//	first, records      sequence number of the first record, number of records
//	leaf, epoch         of the last record
//	from_ms, to_ms      lowest and highest time
//	boot, snapshot      the newest such record, if there is one
//	founder             the newest founding record, if there is one
//	bytes               of the lines
//	packed, sha256      length and hash of N.log.zst
//	pruned              true if retention deleted the records
//	tree                what is kept of their hashes
//
// Consecutive pruned segments collapse into one line, and have no files. That line has no packed
// and no sha256. Its tree has these members:
//
//	subtrees            the roots of the subtrees that cover the records, in order
//	founder_leaf        leaf hash of the founder, if there is one
//
// Each subtree is the largest one of 256^k records that begins at a multiple of its size and does
// not end after the range.
//
// checkpoint is a signed note with the body of C2SP tlog-checkpoint: the origin, the size in
// decimal, the root in base64. It covers only durable records. It is written after each snapshot
// record, before a segment is sealed, at Close, and on request, as when a daemon starts.
//
// ledger.key is the Ed25519 key: "taudaemon ledger key v1 " and the seed in base64. It is generated
// with the ledger, or given by [UseKey], and never copied. ledger.pub is the note verifier key with
// the origin as its name. Both signed files are always replaced atomically. [RotateKey] generates a
// new key. The old key signs for the new one in ledger.rotation. This signed note has three lines:
// the origin, "ledger key rotation v1" and the new verifier key.
//
// The daemon's reports about its ledger ([Ledger.Attest]) are signed in the same way. They have
// one C2SP extension line after the root: "leaf " and the last record's leaf hash.
//
// The directory also holds LOCK (see below), and reserve and reserve.N, which hold back space and
// inodes for the final records on a full disk. Files in .broken are torn tails that were truncated.
// Files in .tmp were left half-written by a crash, and the next Open removes them. Other names that
// look like segments are rejected; all remaining files are ignored.
//
// A backup also holds backup.length: the number of its records in decimal, and an LF. [Verify]
// rejects a directory with fewer records. The file is not signed, so it reveals a copy that was cut
// off, and not an attack. A backup without the file is accepted.
//
// A proof ([Proof]) is a C2SP tlog-proof with the record's line as extra data.
//
// # Guarantees
//
// Durability. [Ledger.Commit] returns without an error only when the record is on the disk, after a
// write and an fdatasync. Before a segment's first record, the segment and its directory are
// fsynced. After a failed write or sync the content on disk is unknown. The ledger is then
// poisoned: no later Commit retries that file. Reopening the ledger resolves the uncertainty: Open
// copies the last segment to a new file, and fsyncs and renames that file before it relies on any
// record in it. With [AtSeal] (backtests), records become durable only when a segment is full and
// at Close.
//
// Commit also checks that the segment is still in the directory. It writes back a segment that was
// deleted or replaced. It fails if the segment's length was changed, or LOCK is gone too.
//
// Corruption. [Verify] checks every byte. [Open] checks the signatures and all records from the
// newest snapshot on, and that these records are the end of the tree that the checkpoint signs.
// [Ledger.Scrub] checks the sealed segments before them. A last line that lacks its LF or has NUL
// bytes is a torn tail, left by a crash during a write, unless a checkpoint or a known head covers
// it. Open truncates it, saves it to a file and reports it. Open also continues without a
// checkpoint that is empty or has NUL bytes, which Verify rejects until the next one is written.
// Anything else is a [CorruptionError], and Open then changes nothing on disk. Examples are a wrong
// hash, a gap, and a reordered or malformed line. Others are a missing, duplicated or misnamed
// segment, and a ledger shorter than an externally known head.
//
// Retention. [Ledger.Prune] deletes sealed segments that an externally stored checkpoint covers,
// and never those that startup needs. Of their hashes, only O(log n) stay, for a ledger of n
// records. The root is unchanged, and every retained record can still be proven. So can
// consistency with every head that does not end inside a pruned range, which includes that
// checkpoint and all later ones. The signed manifest attests that retention deleted the records,
// not an attacker.
//
// Two things can no longer be proven from the directory: that a pruned record was in the ledger,
// and that the ledger extends a head that ends inside a pruned range. [Open] and [Verify] never
// accept such a head unchecked; they return a [PrunedError]. Proofs and backups that were made
// earlier stay valid. If the founding record is pruned, only the manifest's signature ties the
// origin to the records.
//
// One writer. Open takes an exclusive flock on LOCK, and a second opener gets a [LockedError].
// Readers need no lock and may run concurrently with the writer. They see a consistent prefix of
// the ledger, perhaps with a last record whose Commit has not returned yet.
//
// # Limitations
//
// A hash chain protects only records that have a successor. Beyond the checkpoint, an attacker can
// change the last record's time, epoch and body, or truncate the newest records at a line boundary.
//
// An attacker with the signing key, which is stored in the directory, can forge an entire ledger.
// One with an older copy of the volume can roll the ledger back. Neither is detectable from the
// directory alone. To detect both, keep a head, a checkpoint and the verifier key externally, and
// pass them to [Open] and [Verify]. docs/internals/ledger.md lists the cases.
//
// Disk space. A segment's space is preallocated before its first record, so a full disk is detected
// between two segments. The reserve is then released, and [Ledger.Space] sets Stop. When that space
// is used up too, Commit fails.
//
// flock does not work across machines on every file system; there the epoch and the Lease fence
// writers. A disk that acknowledges a sync without performing it can lose the affected records.
package ledger
