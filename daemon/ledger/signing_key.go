package ledger

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"

	"golang.org/x/mod/sumdb/note"
)

// keyHeader begins the file of the signing key. The Ed25519 seed follows in base64.
const keyHeader = "taudaemon ledger key v1 "

// signingKey is the ledger's Ed25519 key. It signs under the ledger's origin, which is known only
// after record 0.
type signingKey struct{ private ed25519.PrivateKey }

func newSigningKey() (signingKey, error) {
	_, private, err := ed25519.GenerateKey(nil)
	return signingKey{private}, err
}

// keyForm describes the file of a signing key.
var keyForm = fmt.Sprintf("%q, 32 bytes in base64 and a newline", keyHeader)

func parseSigningKey(text []byte) (signingKey, error) {
	line, ended := strings.CutSuffix(string(text), "\n")
	encoded, ours := strings.CutPrefix(line, keyHeader)
	seed, err := base64.StdEncoding.Strict().DecodeString(encoded)
	if !ended || !ours || err != nil || len(seed) != ed25519.SeedSize {
		// The error omits the file's content, because that may be most of a key.
		return signingKey{}, fmt.Errorf("expected %s", keyForm)
	}
	return signingKey{ed25519.NewKeyFromSeed(seed)}, nil
}

func (k signingKey) text() []byte {
	return []byte(keyHeader + base64.StdEncoding.EncodeToString(k.private.Seed()) + "\n")
}

func (k signingKey) public() ed25519.PublicKey { return k.private.Public().(ed25519.PublicKey) }

// verifierKey returns the public key as a note verifier key with the name origin.
func (k signingKey) verifierKey(origin string) (string, error) {
	return note.NewEd25519VerifierKey(origin, k.public())
}

// signer returns a signer of notes with the name origin.
func (k signingKey) signer(origin string) note.Signer { return originSigner{origin, k} }

type originSigner struct {
	origin string
	key    signingKey
}

func (s originSigner) Name() string { return s.origin }

// KeyHash returns the first four bytes of SHA-256(name LF 0x01 public key), as C2SP signed-note
// defines it.
func (s originSigner) KeyHash() uint32 {
	h := sha256.Sum256(append([]byte(s.origin+"\n\x01"), s.key.public()...))
	return binary.BigEndian.Uint32(h[:])
}

// Sign implements note.Signer. It never fails.
func (s originSigner) Sign(msg []byte) ([]byte, error) { return ed25519.Sign(s.key.private, msg), nil }
