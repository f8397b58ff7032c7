package credential_test

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"os"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func pkcs8(tb testing.TB, key any) []byte {
	tb.Helper()
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		tb.Fatal(err)
	}
	return der
}

func asPEM(kind string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// signingKey reads text as a key, and returns the error without the file's name.
func signingKey(t *testing.T, text string) (credential.SigningKey, string) {
	t.Helper()
	file := credential.Dir(t.TempDir()).File(credential.PrivateKey)
	if err := os.WriteFile(string(file), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	key, err := file.SigningKey("https://api.example", "api.example")
	if err != nil {
		return key.Reveal(), strings.TrimPrefix(err.Error(), string(file))
	}
	return key.Reveal(), ""
}

var edKey = ed25519.NewKeyFromSeed([]byte("a seed of thirty-two bytes, once"))

func TestSigningKeyIsEd25519OrHMAC(t *testing.T) {
	text := asPEM("PRIVATE KEY", pkcs8(t, edKey))
	for _, text := range []string{text, strings.ReplaceAll(text, "\n", "\r\n")} {
		if key, why := signingKey(t, text); !edKey.Equal(key.Ed25519) || key.HMAC != "" {
			t.Errorf("expected the Ed25519 key, found another, or %q", why)
		}
	}
	if key, why := signingKey(t, "c2VjcmV0\n"); key.HMAC != "c2VjcmV0" || key.Ed25519 != nil {
		t.Errorf("expected the HMAC secret, found another, or %q", why)
	}
}

func TestAnotherKeyIsRefusedByName(t *testing.T) {
	rsaKey, errRSA := rsa.GenerateKey(rand.Reader, 1024) //nolint:gosec // it signs nothing
	ecKey, errEC := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if errRSA != nil || errEC != nil {
		t.Fatal(errRSA, errEC)
	}
	der := pkcs8(t, edKey)
	for _, c := range [][2]string{
		{asPEM("PRIVATE KEY", pkcs8(t, rsaKey)), "an RSA key"},
		{asPEM("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(rsaKey)), "an RSA key"},
		{asPEM("PRIVATE KEY", pkcs8(t, ecKey)), "an ECDSA key"},
		{asPEM("ENCRYPTED PRIVATE KEY", der), "an encrypted key"},
		{asPEM("OPENSSH PRIVATE KEY", der), "an OpenSSH key"},
		{asPEM("PUBLIC KEY", der), "a public key"},
		{asPEM("PRIVATE KEY", der[:40]), "a PEM block that is damaged"},
		{base64.StdEncoding.EncodeToString(der), "a private key without its BEGIN and END lines"},
		{strings.ReplaceAll(asPEM("PRIVATE KEY", der), "\n", `\n`), "a text of another form"},
		{"", "no text"},
	} {
		if _, why := signingKey(t, c[0]); !strings.Contains(why, "found "+c[1]) {
			t.Errorf("expected an error with %q, found %q", c[1], why)
		}
	}
}

// FuzzSigningKey checks that no file causes a panic, or is quoted in an error.
func FuzzSigningKey(f *testing.F) {
	const marker = "s3cr3t"
	f.Add(asPEM("PRIVATE KEY", pkcs8(f, edKey)))
	f.Add(asPEM(marker, []byte(marker)))
	f.Add(marker + " " + marker)
	f.Fuzz(func(t *testing.T, text string) {
		key, why := signingKey(t, text)
		if strings.Contains(why, marker) || (why == "") != (key.HMAC != "" || key.Ed25519 != nil) {
			t.Errorf("expected either a key or an error that quotes nothing, found %q", why)
		}
	})
}
