package evm

import (
	"crypto/aes"
	"encoding/hex"
	"encoding/json"
	"errors"

	"github.com/ethereum/go-ethereum/accounts/keystore"
)

var (
	// ErrPassword means that the keystore's password is wrong.
	ErrPassword = errors.New("the password is not the keystore's")

	errKeystore = errors.New("expected a keystore file (Web3 Secret Storage, version 3), " +
		"found one that cannot be read; geth account update rewrites a file of version 1")
)

// OpenKeystore returns the key in an encrypted keystore (Web3 Secret Storage, version 3). The error
// is ErrPassword if the password is wrong. No error includes any part of the file.
func OpenKeystore(text []byte, password string) (*Key, error) {
	// The file is parsed once, so the parameters that were validated are the ones that are used.
	var file struct {
		Version int                 `json:"version"`
		Crypto  keystore.CryptoJSON `json:"crypto"`
	}
	if json.Unmarshal(text, &file) != nil || file.Version != 3 || !safeToDecrypt(&file.Crypto) {
		return nil, errKeystore
	}
	secret, err := keystore.DecryptDataV3(file.Crypto, password)
	switch {
	case errors.Is(err, keystore.ErrDecrypt):
		return nil, ErrPassword
	case err != nil:
		return nil, errKeystore // go-ethereum's error may quote the file
	}
	return NewKey(secret)
}

// safeToDecrypt rejects the parameters on which go-ethereum panics, and those that need more than
// about 256 MiB or a few seconds.
func safeToDecrypt(c *keystore.CryptoJSON) bool {
	// number returns a parameter if it is in the range, and else 0.
	number := func(name string, low, high float64) int {
		if n, ok := c.KDFParams[name].(float64); ok && low <= n && n <= high {
			return int(n)
		}
		return 0
	}
	_, hasSalt := c.KDFParams["salt"].(string)
	if !hasSalt || len(c.CipherParams.IV) != hex.EncodedLen(aes.BlockSize) || number("dklen", 32, 64) == 0 {
		return false
	}
	switch c.KDF {
	case "scrypt":
		// It allocates 128*r*n bytes, and 128*r*p more.
		r := number("r", 1, 1024)
		return r > 0 && number("n", 2, float64((1<<21)/r)) > 0 && number("p", 1, 16) > 0
	case "pbkdf2":
		return c.KDFParams["prf"] == "hmac-sha256" && number("c", 1, 10_000_000) > 0
	}
	return false
}
