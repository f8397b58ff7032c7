package credential

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"strings"
)

// SigningKey is the key that signs an exchange's requests. One of its fields is set.
type SigningKey struct {
	// HMAC is a secret that the exchange has issued.
	HMAC string
	// Ed25519 is a key whose public half the exchange has.
	Ed25519 ed25519.PrivateKey
}

// SigningKey is like Token, but also accepts an Ed25519 private key in PKCS #8 PEM. For any other key
// the error names its type.
func (f File) SigningKey(address string, usual ...string) (Hidden[SigningKey], error) {
	text, err := f.For(address, usual...)
	if err != nil {
		return Hidden[SigningKey]{}, err
	}
	key, found := parseSigningKey(text.Reveal())
	if found != "" {
		return Hidden[SigningKey]{}, fmt.Errorf("%s: expected an Ed25519 private key in PKCS #8 PEM, "+
			"or an HMAC secret, found %s", f, found)
	}
	return Hide(key), nil
}

// unsupportedBlocks describes the types of PEM blocks that users may have at hand.
var unsupportedBlocks = map[string]string{
	"RSA PRIVATE KEY":       "an RSA key, which is not supported",
	"EC PRIVATE KEY":        "an ECDSA key, which is not supported",
	"OPENSSH PRIVATE KEY":   "an OpenSSH key: create one with openssl genpkey -algorithm ed25519",
	"ENCRYPTED PRIVATE KEY": "an encrypted key: decrypt it with openssl pkey",
	"PUBLIC KEY":            "a public key, which belongs to the exchange",
}

// parseSigningKey returns the key, or else a description of the text that leaks none of it.
func parseSigningKey(text string) (key SigningKey, found string) {
	block, _ := pem.Decode([]byte(text))
	switch {
	case block == nil && (!isLine(text) || strings.HasPrefix(text, "-----")):
		return key, otherForm(text)
	case block == nil && isBareKey(text):
		return key, "a private key without its BEGIN and END lines"
	case block == nil:
		return SigningKey{HMAC: text}, ""
	case unsupportedBlocks[block.Type] != "":
		return key, unsupportedBlocks[block.Type]
	}
	parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes) // nil after an error
	switch parsed := parsed.(type) {
	case ed25519.PrivateKey:
		return SigningKey{Ed25519: parsed}, ""
	case *rsa.PrivateKey:
		return key, unsupportedBlocks["RSA PRIVATE KEY"]
	case *ecdsa.PrivateKey:
		return key, unsupportedBlocks["EC PRIVATE KEY"]
	}
	return key, "a PEM block that is damaged, or of another type"
}

// isBareKey reports whether text is a PEM key's base64 without the BEGIN and END lines. For Ed25519
// that has 64 characters, so it looks like an HMAC secret.
func isBareKey(text string) bool {
	der, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return false
	}
	_, err = x509.ParsePKCS8PrivateKey(der)
	return err == nil
}
