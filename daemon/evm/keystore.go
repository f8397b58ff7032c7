package evm

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"slices"

	"golang.org/x/crypto/scrypt"
)

var (
	// ErrPassword means that the keystore's password is wrong.
	ErrPassword = errors.New("the password is not the keystore's")

	errKeystore = errors.New("expected a keystore file (Web3 Secret Storage, version 3), found one that cannot be read; " +
		"geth account update rewrites a file of version 1")
)

// keystore is a file with an encrypted key (Web3 Secret Storage, version 3).
type keystore struct {
	Version int `json:"version"`
	Crypto  struct {
		Cipher       string `json:"cipher"`
		CipherText   digits `json:"ciphertext"`
		CipherParams struct {
			IV digits `json:"iv"`
		} `json:"cipherparams"`
		KDF       string `json:"kdf"`
		KDFParams struct {
			Salt digits `json:"salt"`
			// N, R and P are scrypt's cost.
			N int `json:"n"`
			R int `json:"r"`
			P int `json:"p"`
			// C is the number of rounds of PBKDF2, and PRF its hash.
			C   int    `json:"c"`
			PRF string `json:"prf"`
		} `json:"kdfparams"`
		MAC digits `json:"mac"`
	} `json:"crypto"`
}

// digits are bytes that the file encodes in hex.
type digits []byte

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *digits) UnmarshalText(text []byte) (err error) {
	*d, err = hex.AppendDecode(nil, text)
	return err
}

// OpenKeystore returns the key in an encrypted keystore. The error is ErrPassword if the password
// is wrong. No error includes any part of the file.
func OpenKeystore(text []byte, password string) (*Key, error) {
	var k keystore
	c := &k.Crypto
	if json.Unmarshal(text, &k) != nil || k.Version != 3 || c.Cipher != "aes-128-ctr" || len(c.CipherParams.IV) != aes.BlockSize {
		return nil, errKeystore
	}
	derived, err := k.derive(password)
	if err != nil {
		return nil, errKeystore
	}
	if mac := Keccak(slices.Concat(derived[16:], c.CipherText)); !bytes.Equal(mac[:], c.MAC) {
		return nil, ErrPassword
	}
	block, err := aes.NewCipher(derived[:16])
	if err != nil {
		return nil, err
	}
	secret := make([]byte, len(c.CipherText))
	cipher.NewCTR(block, c.CipherParams.IV).XORKeyStream(secret, c.CipherText)
	return NewKey(secret)
}

// derive derives a 32-byte key from the password. It rejects parameters that need more than about
// 256 MiB or a few seconds.
func (k *keystore) derive(password string) ([]byte, error) {
	switch p := &k.Crypto.KDFParams; {
	case k.Crypto.KDF == "scrypt" && p.R > 0 && p.N <= (1<<21)/p.R && p.P > 0 && p.P <= 16:
		return scrypt.Key([]byte(password), p.Salt, p.N, p.R, p.P, 32)
	case k.Crypto.KDF == "pbkdf2" && p.PRF == "hmac-sha256" && p.C > 0 && p.C <= 10_000_000:
		return pbkdf2.Key(sha256.New, password, p.Salt, p.C, 32)
	}
	return nil, errKeystore
}
