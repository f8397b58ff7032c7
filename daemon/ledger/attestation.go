package ledger

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strconv"

	"golang.org/x/mod/sumdb/tlog"
)

// Attestation is a signed statement about the first Size records of a ledger, with what a reader
// needs to check it.
type Attestation struct {
	Checkpoint
	// Leaf is the leaf hash of the last of these records.
	Leaf Hash
	// Key is the ledger's note verifier key. Signature is a C2SP signed-note signature line over
	// Text by this key, in base64.
	Key, Signature string
	// Rotation is the signature by which the ledger's previous key named this key, in the same form.
	// It is "" if there was no previous key. See [RotateKey].
	Rotation string
	// Proof is the RFC 6962 consistency proof from the requested size.
	Proof []Hash
}

// Text returns the text that the signature covers: the C2SP checkpoint, and an extension line with
// the last record's leaf hash. The signature therefore cannot be presented with a different last
// record.
func (a *Attestation) Text() string { return a.text() + "leaf " + a.Leaf.String() + "\n" }

// Attest signs the state of the first size records, which must be durable. It also proves that they
// extend the first from records; from is 0 to size. It reads O(log size) hashes and writes nothing.
// It returns a [*PrunedError] if retention has deleted hashes that it needs. It returns a
// [*RecordError] if size is 0, or if size or from is too large. It also fails if a tree file can't
// be read.
func (l *Ledger) Attest(size, from uint64) (*Attestation, error) {
	head, origin := l.durable()
	if size == 0 || size > head.Size || from > size {
		return nil, &RecordError{"size", fmt.Sprintf("1 to %d (the durable records), and at least %d", head.Size, from),
			strconv.FormatUint(size, 10)}
	}
	l.treeFiles.RLock()
	defer l.treeFiles.RUnlock()
	h, err := l.tree(size)
	if err != nil {
		return nil, err
	}
	a := &Attestation{Checkpoint: Checkpoint{Origin: origin, Size: size}, Rotation: l.rotation}
	a.Leaf, err = h.leaf(size - 1)
	if err != nil {
		return nil, err
	}
	a.Root, err = h.root(size)
	if err != nil {
		return nil, err
	}
	a.Key, err = l.key.verifierKey(origin)
	if err != nil {
		return nil, err
	}
	if from > 0 && from < size {
		proof, err := tlog.ProveTree(int64(size), int64(from), h)
		if err != nil {
			return nil, err
		}
		a.Proof = toHashes(proof)
	}
	a.Signature, err = l.key.line(origin, []byte(a.Text()))
	return a, err
}

// line returns a note's signature line for text: the key's hash and the signature, in base64.
func (k signingKey) line(origin string, text []byte) (string, error) {
	s := k.signer(origin)
	sig, err := s.Sign(text)
	if err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(append(binary.BigEndian.AppendUint32(nil, s.KeyHash()), sig...)), nil
}
