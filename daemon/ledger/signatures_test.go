package ledger

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/mod/sumdb/note"
)

func testKey(seed byte) signingKey {
	return signingKey{ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, 32))}
}

func verifierKey(t testing.TB, k signingKey, origin string) string {
	t.Helper()
	key, err := k.verifierKey(origin)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// TestSignatureIsTheOneOfSumdb checks that sumdb's own verifier accepts the ledger's signatures.
// So any reader of notes can check them.
func TestSignatureIsTheOneOfSumdb(t *testing.T) {
	origin := Origin(Hash{1})
	k := testKey(1)
	verifier, err := note.NewVerifier(verifierKey(t, k, origin))
	if err != nil {
		t.Fatal(err)
	}
	if got := k.signer(origin).KeyHash(); got != verifier.KeyHash() {
		t.Errorf("key hash: expected %08x, found %08x", verifier.KeyHash(), got)
	}
	c := Checkpoint{Origin: origin, Size: 7, Root: Hash{2}}
	signed, err := c.sign(k)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := ParseCheckpoint(signed, verifierKey(t, k, origin)); err != nil || got != c {
		t.Errorf("expected %+v, found %+v, %v", c, got, err)
	}
	for name, key := range map[string]string{
		"another key": verifierKey(t, testKey(2), origin), "another origin": verifierKey(t, k,
			Origin(Hash{3})), "no key": "", "half a key": origin,
	} {
		var bad *SignatureError
		if _, err := ParseCheckpoint(signed, key); !errors.As(err, &bad) || bad.Expected == "" || bad.Found == "" {
			t.Errorf("%s: %v", name, err)
		}
	}
	back, err := parseSigningKey(k.text())
	if err != nil || !back.private.Equal(k.private) {
		t.Error(err)
	}
}

// FuzzCheckpoint: what is accepted has the signed text's one spelling.
func FuzzCheckpoint(f *testing.F) {
	origin := Origin(Hash{1})
	k := testKey(1)
	key := verifierKey(f, k, origin)
	c := Checkpoint{Origin: origin, Size: 7, Root: Hash{2}}
	signed, err := c.sign(k)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(signed, c.text())
	f.Add([]byte("a\n1\n\n"), "a\n01\nAAAA\n")
	f.Fuzz(func(t *testing.T, signed []byte, text string) {
		if got, err := ParseCheckpoint(signed, key); err == nil && got != c {
			t.Fatalf("a checkpoint that nobody signed: %+v", got)
		}
		if got, err := parseCheckpointText(text); err == nil && got.text() != text {
			t.Fatalf("%q is read as %+v, which is written otherwise", text, got)
		}
	})
}

// FuzzProof: what parses is written as it was, and only a proof of the record verifies.
func FuzzProof(f *testing.F) {
	dir := f.TempDir()
	buildSealed(f, dir, 45, 2000)
	key, err := FolderKey(dir)
	if err != nil {
		f.Fatal(err)
	}
	lines := map[uint64]string{}
	for _, r := range records(f, dir, 0) {
		lines[r.Seq] = string(r.Line)
	}
	for _, seq := range []uint64{0, 17, 44} {
		p, err := Prove(dir, seq)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(p.Marshal())
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := ParseProof(text)
		if err != nil {
			return
		}
		if !bytes.Equal(p.Marshal(), text) {
			t.Fatalf("%q is written as %q", text, p.Marshal())
		}
		if r, _, err := p.Verify(key); err == nil && lines[r.Seq] != string(r.Line) {
			t.Fatalf("a proof of what is not in the ledger: %s", r.Line)
		}
	})
}

// FuzzManifest: what is accepted has one spelling.
func FuzzManifest(f *testing.F) {
	dir := f.TempDir()
	buildSealed(f, dir, 45, 2000)
	found, err := openFolder(dir)
	if err != nil {
		f.Fatal(err)
	}
	origin := found.checkpoint.Origin
	f.Add(string(manifestText(origin, found.entries)))
	f.Fuzz(func(t *testing.T, text string) {
		entries, err := parseManifestText([]byte(text), origin)
		if err == nil && string(manifestText(origin, entries)) != text {
			t.Fatalf("%q is read as %q", text, manifestText(origin, entries))
		}
	})
}

// FuzzPacked: damage of a packed segment is an error, never a panic or another record.
func FuzzPacked(f *testing.F) {
	dir := f.TempDir()
	buildSealed(f, dir, 45, 2000)
	b, err := os.ReadFile(filepath.Join(dir, mustList(f, dir).packed[0].name))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	path := filepath.Join(f.TempDir(), packedName(0))
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		in, err := openPacked(path, nil)
		if err != nil {
			return
		}
		defer in.Close()
		var last Hash
		c := chain{}
		_, _, _ = readSegment(bufio.NewReaderSize(in, readBuffer), "packed", &c, func(r *Record) error {
			if r.Prev != last || r.Leaf != leafHash(r.Line) {
				t.Fatalf("a record that does not follow: %s", r.Line)
			}
			last = r.Leaf
			return nil
		})
	})
}
