// Package witness verifies the ledger head that a daemon reports against the last witnessed head. A
// ledger that was rolled back still verifies by itself, but has forgotten orders and losses. Only a
// head that is kept elsewhere shows that. The package is pure, without a client, a clock or state.
//
// Begin reading at [Judge], which decides when a ledger head is rejected.
//
// # Requirements for a head
//
// The pinned key must have signed the head's C2SP checkpoint. That is its origin, size and root,
// with the leaf hash in an extension line:
//
//	taudaemon.io/ledger/<64 hex digits>
//	<size, decimal>
//	<root, base64>
//	leaf <head, 64 hex digits>
//
// The signature is an Ed25519 signature in C2SP signed-note format. The head must also come with an
// RFC 6962 consistency proof from the last witnessed size, which shows that the ledger begins with
// exactly the witnessed records. So within one origin nobody can retract a witnessed record, not
// even the key holder. The proof may also start at a later head of the [Trail]. A first head needs
// only its signature, and its key is pinned.
//
// A head without a signature or proof, or with a proof from another size, is Unproven. The previous
// head remains, and the daemon is sent the size to prove from (v1alpha1.Witnessed). After
// MaxUnproven more reports without that proof, the head is rejected. The file of [Judge] lists all
// reasons for a rejection.
//
// # Key rotation
//
// Within one origin, the key changes only with a rotation. That is the old key's signature, as in
// C2SP signed-note, of
//
//	taudaemon.io/ledger/<64 hex digits>
//	ledger key rotation v1
//	<the new key, as a note verifier key>
//
// A rotation only links the pinned key to the next one, so the operator must see every key.
//
// # Change of origin
//
// A ledger that was restored from a backup has a new origin and a new key. No backup contains the
// old key, so there is no rotation. The restored ledger may begin with the witnessed records, but
// so does every other restore of that backup, and anyone who can read the backup can make one. So a
// new origin is rejected until the user names it in the annotation taudaemon.io/accept-ledger. The
// rejection states whether the ledger contains the witnessed records. After acceptance the new
// ledger is witnessed and the old one is rejected, so two copies never both pass as the original.
//
// # Limitations
//
// The key holder of a ledger that was never witnessed can present any first head. The rest of a
// report (tick, position, health) is not signed. The operator detects a fork only if it sees both
// heads. Independent C2SP witnesses can cosign the same text.
package witness
