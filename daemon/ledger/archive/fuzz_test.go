package archive

import (
	"bytes"
	"crypto/ed25519"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// signedHeader adds to h the head of a ledger with one record, which key signs.
func signedHeader(t testing.TB, key ed25519.PrivateKey, h header) header {
	dir := t.TempDir()
	if err := ledger.UseKey(dir, key, nil); err != nil {
		t.Fatal(err)
	}
	l, _, err := ledger.Open(dir, ledger.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if _, err := l.Commit(ledger.KindBoot, 1, 1, nil); err != nil {
		t.Fatal(err)
	}
	h.Origin = l.Origin()
	h.Head, h.Files, err = l.Signed(1)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// TestObjectIsReadOnlyAsFarAsItIsSigned appends to an object, as whoever can write to the bucket may.
func TestObjectIsReadOnlyAsFarAsItIsSigned(t *testing.T) {
	const name = "log/00000000000000000000"
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	valid, err := encode(key, signedHeader(t, key, header{Name: name}), []byte("line\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, start := range [][]byte{nil, valid} {
		r := bytes.NewReader(append(start, make([]byte, 1<<20)...))
		_, err := decode(key, name, r)
		if read := r.Size() - int64(r.Len()); err == nil || read != 64<<10 {
			t.Errorf("junk after %d bytes: expected an error after 64 KiB, found %v after %d", len(start), err, read)
		}
	}
}

// FuzzObject checks that no object, as an auditor reads it without a key, causes a panic.
func FuzzObject(f *testing.F) {
	const name = "log/00000000000000000000"
	files, err := toTar(ledger.Files{"manifest": []byte("text")})
	if err != nil {
		f.Fatal(err)
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	valid, err := encode(key, signedHeader(f, key, header{Name: name, Base: true}), files)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(valid)
	f.Add(files)
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = untar(b)
		if o, err := decode(nil, name, bytes.NewReader(b)); err == nil && o.Name != name {
			t.Errorf("expected the name %s, found %q", name, o.Name)
		}
	})
}
