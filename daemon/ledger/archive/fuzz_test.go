package archive

import (
	"crypto/ed25519"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// FuzzObject checks that no object, as an auditor reads it without a key, causes a panic.
func FuzzObject(f *testing.F) {
	const name = "log/00000000000000000000"
	files, err := toTar(ledger.Files{"manifest": []byte("text")})
	if err != nil {
		f.Fatal(err)
	}
	valid, err := encode(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), header{Name: name, Base: true}, files)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(valid)
	f.Add(files)
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = untar(b)
		if o, err := decode(nil, name, b); err == nil && o.Name != name {
			t.Errorf("expected the name %s, found %q", name, o.Name)
		}
	})
}
